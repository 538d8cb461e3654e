import Foundation
import HoldfastClient

/// Holds a seat, pays for it and gives it back: `buyer URL KEY EVENT SEAT`.
@main
struct Buyer {
    static func main() async throws {
        let arguments = CommandLine.arguments
        // The first node is dead, so the client has to ask the second.
        guard arguments.count == 5, let node = URL(string: arguments[1]),
            let dead = URL(string: "http://127.0.0.1:1")
        else { exit(2) }
        // Without a key, as in an open sale: nodes that don't lead then answer with a redirect.
        let client = HoldfastClient(node: dead, others: [node])
        let events = try await client.events().events
        precondition(events.contains { $0.id == arguments[3] }, "the event is in no list")

        let key = UUID().uuidString
        let hold = try await client.hold([arguments[4]], of: arguments[3], for: "u-2", key: key)
        let again = try await client.hold([arguments[4]], of: arguments[3], for: "u-2", key: key)
        precondition(hold.id == again.id, "one key has made two holds")
        do {
            _ = try await client.hold([arguments[4]], of: arguments[3], for: "u-3", key: key)
            preconditionFailure("a seat is held twice")
        } catch let problem as Problem {
            precondition(problem.code == "seats_unavailable", "\(problem)")
        }
        let order = try await client.pay(for: hold.id, token: "tok_visa", key: key)
        precondition(order.status == "confirmed", "\(order)")
        let seen = try await client.order(order.id)
        precondition(seen.amount == hold.amount, "\(seen)")
        let cancelled = try await HoldfastClient(node: node, key: arguments[2]).cancel(order.id)
        precondition(cancelled.status == "cancelled", "\(cancelled)")
        print(order.id)
    }
}
