import HTTPConnections
import HTTPProtocol
import Inventory
import NodeCore
import PaymentProtocol
import TestSupport
import Testing

/// A restored cluster refunds 1,000 through a payment program that ignores `settled_refunds`.
struct OlderProgramTests {
    private let refund = RefundView.sample(of: .sample(), reference: "pi_1", amount: 1_000)

    /// The program's refunds are pending at first, and it counts them as refunded.
    @Test(arguments: [0, 800, 1_000] as [Int64])
    func providerRefundsOnlyWhatIsMissing(forgotten: Int64) throws {
        var made: [String: Int64] = [:]
        let loop = try makeLoop()
        let program = try StubServer(loop: loop) { request in
            guard let body = try? JSONValue(parsing: request.body),
                let id = body["refund_id"]?.text,
                let amount = body["amount"]?.integer
            else {
                let total = made.values.reduce(forgotten, +)
                return .json(
                    .ok,
                    #"{"payment_id":"pi_1","attempt_id":"pay_1","status":"succeeded","#
                        + #""amount":4500,"currency":"EUR","amount_refunded":\#(total)}"#)
            }
            let status = made.updateValue(amount, forKey: id) == nil ? "pending" : "succeeded"
            return .json(
                .ok,
                #"{"refund_id":"\#(id)","refund_reference":"re_1","amount":\#(amount),"#
                    + #""status":"\#(status)"}"#)
        }
        let client = try ClientFixture(to: program, loop: loop)
        let results = try (1...2).map { _ in
            try client.call(.refund(refund), settled: []).refundReference
        }
        #expect(made.values.reduce(forgotten, +) == 1_000)
        let expected: [Int64: [String?]] = [
            0: [nil, "re_1"], 800: [nil, "earlier refund and re_1"],
            1_000: ["earlier refund", "earlier refund"],
        ]
        #expect(results == expected[forgotten])
    }
}
