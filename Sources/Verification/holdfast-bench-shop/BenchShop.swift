import Foundation
import HoldfastClient

/// A minimal shop with which `scripts/bench clients` measures the Swift client:
/// `holdfast-bench-shop URL KEY_FILE EVENT COUNT`. It makes `COUNT` purchases. Each holds two
/// seats, begins a payment in the shop's own checkout, and reports that it has succeeded.
@main
struct BenchShop {
    private static let buyersAtOnce = 8

    static func main() async throws {
        let arguments = CommandLine.arguments
        guard arguments.count == 5, let edge = URL(string: arguments[1]),
            let count = Int(arguments[4]),
            count >= 0
        else { exit(2) }
        let key = try String(contentsOfFile: arguments[2], encoding: .utf8).filter {
            !$0.isWhitespace
        }
        try await withThrowingTaskGroup(of: Void.self) { group in
            for first in 0..<buyersAtOnce {
                group.addTask {
                    for _ in stride(from: first, to: count, by: buyersAtOnce) {
                        try await purchase(arguments[3], with: HoldfastClient(node: edge, key: key))
                    }
                }
            }
            try await group.waitForAll()
        }
    }

    private static func purchase(_ event: String, with client: HoldfastClient) async throws {
        let key = UUID().uuidString
        let seats = HoldFields(user: key, pick: .init(quantity: 2))
        let hold = try await client.hold(fields: seats, of: event, key: key)
        let pending = try await client.pay(
            for: hold.id, fields: PaymentFields(paying: .init()), key: key)
        let order = try await client.reportPayment(pending.paymentID ?? "", succeeded: true)
        guard order.status == "confirmed" else { exit(1) }
    }
}
