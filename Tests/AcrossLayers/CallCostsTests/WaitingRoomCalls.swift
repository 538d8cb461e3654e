import API
import Inventory
import Primitives

extension Fixture {
    mutating func fillWaitingRoom(of show: Show) {
        // This room stops no hold, but it makes the event count its seats by price.
        let priced = Show.priced.id(shardCount)
        apply(.setQueue(SetQueue(event: priced, state: .off, secret: .zero)), to: priced)
        let event = show.id(shardCount)
        apply(
            .setQueue(
                SetQueue(
                    event: event, state: .open, ratePerSecond: 1,
                    secret: Digest256(high: 1, low: 2))), to: event)
        for number in 0..<size.orders {
            apply(
                .joinQueue(
                    JoinQueue(event: event, user: "u\(number)", ticketBits: UInt128(number) << 32)),
                to: event)
        }
    }
}

extension WorstCalls {
    func waitingRoom(_ endpoint: Endpoint) -> [Call] {
        let path = path(.queued, "/queue")
        return switch endpoint {
        case .setQueue:
            [
                Call(
                    endpoint, "unknown fields", path,
                    Self.unknownFields(behind: #""state":"open","active_max":@"#))
            ]
        case .readQueue:
            [
                Call(endpoint, "many who wait", path),
                Call(endpoint, "many prices", self.path(.priced, "/queue")),
            ]
        case .listDrawEntries: [Call(endpoint, "many who wait", path + "/entries")]
        case .joinQueue:
            [
                Call(
                    endpoint, "unknown fields", path,
                    Self.unknownFields(behind: #""user_id":"new @""#))
            ]
        case .readTicket:
            [
                Call(endpoint, "many who wait") {
                    let ticket = TicketID(
                        group: .first, shard: Show.queued.id(8).shard,
                        bits: UInt128($0) << 32 | UInt128($0))
                    return "\(path)/\(ticket.text)"
                }
            ]
        default: []
        }
    }
}
