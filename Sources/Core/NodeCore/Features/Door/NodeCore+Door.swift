package import Inventory

package enum DoorRead: Sendable {
    case attendance
    case tickets(fromSeat: Int, limit: Int)
    case search(OrderSearch, skipped: Int)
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
