import HTTPProtocol
import SystemIO

/// A payment that took money, as the provider lists it.
struct Charge: Hashable, Sendable {
    /// Holdfast's id of the payment attempt.
    var attemptID: String
    var amount: Int64
    var amountRefunded: Int64

    /// Asks the provider for all charges that it ever made.
    static func list(
        _ loop: EventLoop, _ provider: SocketAddress
    ) throws(BenchError) -> [Charge] {
        let client = BlockingClient(loop: loop, nodes: ClusterNodes([provider]))
        return try client.expect(
            200, "GET /charges of the provider", .leader, { $0.appendRequest("GET", "/charges") },
            reading: list)
    }

    /// Parses the answer to `GET /charges`. Returns nil if it is malformed.
    static func list(_ body: [UInt8]) -> [Charge]? {
        guard let data = (try? JSONValue(parsing: body))?["data"]?.elements else { return nil }
        let charges = data.compactMap { charge -> Charge? in
            guard let attempt = charge["attempt_id"]?.text, let amount = charge["amount"]?.integer,
                let refunded = charge["amount_refunded"]?.integer
            else { return nil }
            return Charge(attemptID: attempt, amount: amount, amountRefunded: refunded)
        }
        return charges.count == data.count ? charges : nil
    }
}
