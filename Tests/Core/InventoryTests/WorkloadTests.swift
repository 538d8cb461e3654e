import RandomSales
import SaleChecks
import Testing

/// Random sales, judged by their rows and by the answers that buyers get.
@Suite struct WorkloadTests {
    private static func sale(seed: UInt64) -> RandomSale {
        var plan = RandomSale.Plan(seed: seed, operationCount: 2_000)
        plan.clientCount = 6
        plan.seatCount = 30
        plan.maxSeatsPerUser = 3
        plan.foreignPercent = 20
        plan.pauseMicroseconds = 20...400_000
        plan.isAudited = true
        return RandomSale(plan)
    }

    @Test(arguments: 1...4 as ClosedRange<UInt64>)
    func aRandomSaleKeepsEveryRule(seed: UInt64) {
        let sale = Self.sale(seed: seed)
        #expect(sale.violations.first.map { "\($0.rule): \($0.what.suffix(180))" } == nil)
        let verdict = LinearizabilityCheck.verdict(of: sale.history)
        #expect(verdict.judgement == .linearizable, "\(verdict)")
    }

    /// A random sale is a useful test only if its buyers run into every refusal.
    @Test func randomSaleProducesEveryRefusal() {
        let text = "\(Self.sale(seed: 1).history)"
        var missing: [String] = []
        for code in [
            "seatsUnavailable", "holdExpired", "holdReleased", "holdCommitted", "paymentPending",
            "paymentDeclined", "idempotencyInProgress", "limitExceeded", "seatsPerUser",
        ] where !text.contains(code) { missing.append(code) }
        #expect(missing == [])
    }

    @Test func twoInventoriesOfOneLogAreEqual() {
        let (one, other) = (Self.sale(seed: 99), Self.sale(seed: 99))
        #expect(one.digest == other.digest)
        #expect(one.history == other.history)
    }
}
