// The node's part of waiting rooms, which the API and many names here call queues. A buyer who
// joins one gets a place, and a ticket that proves it. This file answers reads about them, passes
// the ticket on with a hold, and lets the leader admit more buyers four times a second.

package import Inventory
import Primitives
import Raft

package enum WaitingRoomRead: Sendable {
    case queue(EventID)
    case ticket(TicketID, of: EventID)
    /// A page of the entries in the draw that orders the early arrivals, starting at a place.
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

// How the leader admits people from waiting rooms.
extension NodeCore {
    /// Proposes a command for each waiting room that may admit buyers now. The command only says
    /// how much load the cluster can bear. How many buyers are admitted is decided when it is
    /// applied.
    mutating func proposeAdmissions(_ effects: inout Effects) {
        guard isLeading,
            let slice = features.admission.nextSlice(
                of: inventory.waitingRoomCount, at: now.monotonic),
            let clock = clocks.log, raft.hasCommittedInTerm, space.ofCluster != .exhausted
        else { return }
        let due = inventory.dueAdmissions(
            at: clock.stamp(at: now.monotonic), percent: sparePercent, by: members.featureLevel,
            in: slice)
        for command in due { enqueue(command, &effects) }
    }

    /// The percentage of the usual admission rate that the cluster can serve. It falls as more
    /// requests wait, so fewer people are admitted before any request has to be refused. At a
    /// constant rate, the number of waiting requests is proportional to their latency (Little's
    /// law), so this also reacts to slow disks and networks.
    private var sparePercent: UInt32 {
        // Admissions stop when waiting requests fill a quarter of the node's queue, or when the
        // storage thread's backlog is at its limit. Requests to join a waiting room don't count.
        let waiting = queueDepth - proposals.backgroundCount
        let queuePercent = waiting * 100 / max(1, configuration.queueDepthMax / 4)
        let backlogPercent =
            writeBehind.backlogRows * 100 / max(1, configuration.writeBehindRowsMax)
        return UInt32(100 - min(100, max(queuePercent, backlogPercent)))
    }
}

/// When the leader checks whom to admit next.
struct AdmissionSchedule: Sendable {
    static let interval = Milliseconds(250)
    /// The most rooms that one tick looks at. Up to 3,200 rooms are checked in each interval.
    private static let roomsPerTickMax = 128
    /// When the last check began. Nil if the leader should check immediately.
    private var checkedAt: MonotonicTime?
    /// The rooms that this check has yet to look at.
    private var rest = 0..<0

    /// The rooms to look at now. Nil if the last check is over, and the next isn't due.
    mutating func nextSlice(of roomCount: Int, at now: MonotonicTime) -> Range<Int>? {
        if rest.isEmpty {
            if let checkedAt, now.milliseconds(since: checkedAt) < Self.interval { return nil }
            checkedAt = now
            rest = 0..<roomCount
        }
        defer { rest = rest.dropFirst(Self.roomsPerTickMax) }
        return rest.prefix(Self.roomsPerTickMax)
    }
}
