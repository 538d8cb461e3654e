// The reads of the smaller features: allotments, certificates, the door, a seat's history, the
// shop's settings and the list of venues. `Features.swift` sends each read here. Each function
// looks up its answer in the inventory, and `found` turns a nil result into the refusal "not
// found".

package import Inventory
import Primitives

extension ReadOperation {
    package static func allotments(_ event: EventID) -> Self { .feature(.allotments(event)) }
}

extension WriteOperation {
    package static func setAllotment(_ command: SetAllotment) -> Self {
        .feature(.allotments(command))
    }
}

extension NodeCore {
    func read(allotmentsOf event: EventID) -> Answer {
        found(event, .event) {
            let layout = inventory.event(event)?.content.layout
            return inventory.allotments(of: event).map {
                .feature(.allotments($0, awaited: inventory.awaitedSeats(of: event), in: layout))
            }
        }
    }

    /// The seat map for a buyer who has the key of an allotment, which is a named set of seats that
    /// are set aside, for example for a presale.
    func seatMap(of event: EventID, named allotment: AllotmentKey) -> Answer? {
        do throws(Refusal) {
            return try inventory.seatMap(event, for: allotment).map { .seatMap($0) }
        } catch {
            return .outcome(.refused(error))
        }
    }
}

extension NodeCore {
    /// Reads one page of a certificate, which is the public list of who got an event's seats and
    /// how. An unknown event gets the same answer as an unknown certificate. Otherwise the answer
    /// would reveal that an unpublished event exists.
    func read(_ id: CertificateID, of event: EventID, from offset: Int) -> Answer {
        guard isOurs(event), let page = inventory.certificate(id, of: event, from: offset) else {
            return .outcome(.refused(.feature(.certificate(.notFound))))
        }
        let next = page.next.map { ReadOperation.feature(.certificate(id, of: event, from: $0)) }
        return .feature(.listPage(ListPage(lines: page.lines, next: next)))
    }
}

/// What the staff who scan tickets at an event's door can ask for.
package enum DoorRead: Sendable {
    case attendance
    case tickets(fromSeat: Int, limit: Int)
    case ticketsOfOrder(OrderID)
    case search(OrderSearch, skipped: Int)
    /// The event that a ticket's code belongs to.
    case event(ofCode: String)
}

extension NodeCore {
    func read(_ operation: DoorRead, at event: EventID) -> Answer {
        found(event, .event) {
            guard let stage = inventory.stage(of: event) else { return nil }
            guard stage == .live else { return .outcome(.refused(.eventArchived)) }
            return switch operation {
            case .attendance: inventory.attendance(at: event).map { .feature(.attendance($0)) }
            case .tickets(let seat, let limit):
                inventory.tickets(of: event, from: seat, limit: limit).map {
                    .feature(.tickets($0))
                }
            case .ticketsOfOrder(let order):
                inventory.tickets(of: event, inOrder: order).map { .feature(.tickets($0)) }
            case .search(let search, let skipped):
                inventory.tickets(of: event, matching: search, skipping: skipped).map {
                    .feature(.tickets($0))
                }
            case .event(let code):
                inventory.event(ofCode: code, near: event).map { .feature(.eventOfTicket($0)) }
                    ?? .outcome(.feature(.door(.verdict(.unknown))))
            }
        }
    }
}

extension ReadOperation {
    package static func seatHistory(seat: String, of event: EventID) -> Self {
        .feature(.seatHistory(seat: seat, of: event))
    }
}

extension NodeCore {
    func read(historyOfSeat name: String, at event: EventID) -> Answer {
        found(event, .event) { history(ofSeat: name, at: event) }
    }

    func seat(named name: String, at id: EventID) -> SeatIndex? {
        let layout = inventory.event(id)?.content.layout
        return layout?.index(ofSeat: name) ?? layout?.seat(lookingLike: name)
    }

    private func history(ofSeat name: String, at id: EventID) -> Answer? {
        guard inventory.event(id) != nil else { return nil }
        // The URL's path names only one seat, so the unknown one is at position 0.
        guard let seat = seat(named: name, at: id) else { return .unknownSeats([0], .path) }
        return inventory.history(of: seat, at: id).map { .feature(.seatHistory($0)) }
    }
}

extension NodeCore {
    /// The shop's settings of the organization that owns the event. Without an event, those of the
    /// requester's organization.
    func read(shopOf event: EventID?, in organization: String?) -> Answer {
        func shop(_ organization: String?) -> Answer {
            .outcome(.feature(.shop(inventory.shop(of: organization))))
        }
        guard let event else { return shop(organization) }
        return found(event, .event) {
            inventory.owner(of: event).map { shop(Owner($0).organization) }
        }
    }
}

extension NodeCore {
    func read(venuesAfter skipped: Int, limit: Int, in organization: String?) -> Answer {
        let page = inventory.venues(skipping: skipped, limit: limit, in: organization)
        return .feature(.venues(page.venues, next: page.next))
    }
}
