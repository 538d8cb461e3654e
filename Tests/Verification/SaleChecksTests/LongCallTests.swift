@testable import SaleChecks
import Primitives
import RandomSales
import Testing

/// Long calls are concurrent with many others. The search must place them without trying every
/// order, because the bystanders' holds alone can end in millions of ways.
@Suite struct LongCallTests {
    private let bystanders = (1...14).map { "B\($0)" }

    /// These holds can lapse after a second. Only a map at the end says whether they did.
    private var holdsOfBystanders: [Lines.Line] {
        bystanders.map { .held("k" + $0, [$0], id: "h" + $0, expires: 1_000).at(0, 10) }
    }

    /// Half of the bystanders' seats are shown as held.
    private func map(free seat: String) -> Lines.Line {
        .map(
            [(seat, "available")]
                + bystanders.enumerated().map { ($1, $0 % 2 == 0 ? "held" : "available") })
    }

    private func expectLinearizable(_ lines: [Lines.Line], stepsMax: Int) throws {
        let verdict = LinearizabilityCheck.verdict(
            of: try Lines.history(lines), limits: .init(stepsMax: stepsMax))
        #expect(verdict.judgement == .linearizable, "\(verdict)")
    }

    /// The map was read before the hold was made, so a lapsed hold's expiry must come before it.
    @Test func aMapThatIsOvertakenByAHoldIsExplainedFirst() throws {
        try expectLinearizable(
            holdsOfBystanders + [
                .held("k", ["A"], id: "h", expires: 1_000).at(0, 10),
                map(free: "A").at(1_100, 1_175),
                .held("l", ["A"], id: "i", expires: 11_130).at(1_130, 1_132),
                .refusedPurchase("i", "c", "payment_declined").at(1_170, 1_174),
            ], stepsMax: 10_000)
    }

    /// The payment was declined before the release, which only its answer reveals.
    @Test func aPaymentThatIsOvertakenByAReleaseIsExplainedFirst() throws {
        try expectLinearizable(
            holdsOfBystanders + [
                .held("k", ["A"], id: "h", expires: 20_000).at(1_000, 1_010),
                .refusedPurchase("h", "c", "payment_declined").at(1_020, 1_200),
                .released("h").at(1_050, 1_060),
                map(free: "A").at(1_210, 1_220),
            ], stepsMax: 10_000)
    }

    /// The extension's answer was lost, and only the very last answer shows that it was made.
    @Test func anExtensionThatIsSeenAtTheEndWasMadeInTime() throws {
        let lostExtension = Lines.Line(
            call: 20, returned: nil,
            fields: #""op": "amend", "hold_id": "h", "extend_seconds": 9, "outcome": "unknown""#)
        let read = Lines.Line(
            call: 1_300, returned: 1_310,
            fields: #"""
                "op": "read_hold", "hold_id": "h", "outcome": "ok", "answer": {"hold_id": "h", \#
                "status": "released", "expires_at": "\#(Lines.time(10_000))"}
                """#)
        try expectLinearizable(
            [
                .held("k", ["A"], id: "h", expires: 1_000).at(0, 10), lostExtension,
                .released("h").at(900, 910),
            ] + holdsOfBystanders + [map(free: "A").at(1_100, 1_175), read], stepsMax: 10_000)
    }

    /// A retry reveals the outcome of a commit whose answer was lost.
    @Test func aLostPaymentReportedAfterTheReleaseWasDeclinedBeforeIt() throws {
        let lostPurchase = Lines.Line(
            call: 20, returned: nil,
            fields: #""op": "commit", "hold_id": "h", "idempotency_key": "c", "outcome": "unknown""#
        )
        try expectLinearizable(
            [
                .held("k", ["A"], id: "h", expires: 20_000).at(0, 10), lostPurchase,
                .released("h").at(900, 910),
            ] + holdsOfBystanders + [
                map(free: "A").at(1_100, 1_175),
                .refusedPurchase("h", "c", "payment_declined").at(1_300, 1_310),
            ], stepsMax: 10_000)
    }

    /// An order of events that explains a history still does if some calls took longer.
    @Test(arguments: 0..<20 as Range<UInt64>)
    func aHistoryOfLongerCallsIsLinearizableToo(seed: UInt64) {
        var plan = RandomSale.Plan(seed: seed, operationCount: 500)
        plan.clientCount = 12
        plan.seatCount = 40
        plan.foreignPercent = 0
        plan.lateDecisionPercent = 0
        plan.lostPercent = 2
        var history = RandomSale(plan).history
        var random = PRNG(seed: seed)
        for index in history.operations.indices where random.next(below: 10) == 0 {
            let operation = history.operations[index]
            // Safe to skip: this loop only prepares the history.
            guard let returned = operation.action.returned else { continue }
            let (earlier, later) = (random.next(below: 100), random.next(below: 100))
            history.operations[index].call.nanoseconds -= Int64(earlier) * 1_000_000
            history.operations[index].action = operation.action.returning(
                at: .init(nanoseconds: returned.nanoseconds + Int64(later) * 1_000_000))
        }
        let verdict = LinearizabilityCheck.verdict(of: history)
        #expect(verdict.judgement == .linearizable, "\(verdict)")
    }
}
