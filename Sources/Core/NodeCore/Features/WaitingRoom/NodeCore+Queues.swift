package import Inventory
import Primitives

package enum WaitingRoomRead: Sendable {
    case queue(EventID)
    case ticket(TicketID, of: EventID)
    /// A draw's entries, starting at a place.
    case drawEntries(EventID, from: UInt32)

}

extension ReadOperation {
    package static func queue(_ event: EventID) -> Self { .feature(.waitingRoom(.queue(event))) }
    package static func ticket(_ ticket: TicketID, of event: EventID) -> Self {
        .feature(.waitingRoom(.ticket(ticket, of: event)))
    }
    package static func drawEntries(_ event: EventID, from place: UInt32) -> Self {
        .feature(.waitingRoom(.drawEntries(event, from: place)))
    }
}

extension WriteOperation {
    package static func setQueue(_ command: SetQueue) -> Self {
        .feature(.waitingRoom(.set(command)))
    }
    package static func joinQueue(_ command: JoinQueue) -> Self {
        .feature(.waitingRoom(.join(command)))
    }
}

extension NodeCore {
    func read(_ operation: WaitingRoomRead) -> Answer {
        switch operation {
        case .queue(let event): read(queueOf: event)
        case .ticket(let ticket, let event): read(ticket, of: event)
        case .drawEntries(let event, let place): read(drawEntriesOf: event, from: place)
        }
    }

    private func read(queueOf event: EventID) -> Answer {
        found(event, .event) {
            inventory.event(event).map { _ in
                found(inventory.queue(of: event).map { .outcome(.queue($0)) }, .queue)
            }
        }
    }

    private func read(_ ticket: TicketID, of event: EventID) -> Answer {
        found(event, .ticket) {
            inventory.ticket(ticket, of: event).map { .outcome(.ticket($0, .first)) }
        }
    }

    private func read(drawEntriesOf event: EventID, from place: UInt32) -> Answer {
        found(event, .event) {
            guard let entries = inventory.drawEntries(of: event, from: place) else {
                return .outcome(.refused(inventory.refusal(ofMissingEntries: event)))
            }
            let next = entries.next.map { ReadOperation.drawEntries(event, from: $0) }
            return .feature(.listPage(ListPage(lines: entries.lines, next: next)))
        }
    }
}

// The ticket that a hold is made with.
extension NodeCore {
    /// Whether the log may have a waiting room that isn't in the applied state yet.
    func mayLackQueue(of hold: NewHold) -> Bool {
        hold.ticket != nil && !members.featureLevel.hasWaitingRooms && !knowsAllCommitted
    }

    /// A new leader may not know the other members' feature levels yet, so this also looks for the
    /// event's waiting room. While any member can't read tickets, no event has a waiting room that
    /// would require one, so the ticket can be dropped.
    func ticketBits(of hold: NewHold) -> UInt128? {
        guard let ticket = hold.ticket else { return nil }
        let isKnown =
            members.featureLevel.hasWaitingRooms || inventory.queue(of: hold.event) != nil
        return isKnown ? ticket.bits : nil
    }
}
