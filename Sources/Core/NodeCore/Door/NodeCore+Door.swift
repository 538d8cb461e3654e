import Inventory

package enum DoorRead: Sendable {
    case attendance
    case tickets(fromSeat: Int, limit: Int)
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
            }
        }
    }
}
