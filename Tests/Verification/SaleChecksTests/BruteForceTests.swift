import Primitives
import RandomSales
import SaleChecks
import Testing

/// Thousands of small histories, judged by the checker and by one that tries every order.
@Suite struct BruteForceTests {
    private static func history(seed: UInt64, operationCount: Int) -> History {
        var plan = RandomSale.Plan(seed: seed, operationCount: operationCount)
        plan.clientCount = Int(seed % 3) + 1
        plan.seatCount = 3
        // Long enough for holds to lapse.
        plan.pauseMicroseconds = 1_000...1_500_000
        plan.lostPercent = 20
        plan.foreignPercent = 40
        return RandomSale(plan).history
    }

    @Test(arguments: 0..<10) func aCorrectSalesHistoryIsLinearizable(part: UInt64) {
        for seed in part * 100..<part * 100 + 100 {
            let history = Self.history(seed: seed, operationCount: 7)
            #expect(expectSameVerdict(history, seed), "seed \(seed)\n\(history)")
        }
    }

    @Test(arguments: 0..<10) func bothCheckersAgreeOnAnAlteredHistory(part: UInt64) {
        var badCount = 0
        for seed in part * 300..<part * 300 + 300 {
            let history = Self.history(seed: seed, operationCount: 5 + Int(seed % 3))
            if !expectSameVerdict(Mutation.history(history, seed: seed), seed) { badCount += 1 }
        }
        // Otherwise only one of the two verdicts would be tried.
        #expect(30...270 ~= badCount)
    }

    /// - Returns: whether it is linearizable.
    private func expectSameVerdict(_ history: History, _ seed: UInt64) -> Bool {
        let expected = BruteForceCheck.isLinearizable(history)
        switch LinearizabilityCheck.verdict(of: history).judgement {
        case .linearizable: #expect(expected, "seed \(seed) was passed\n\(history)")
        case .contradictory(let contradictions):
            #expect(!expected, "seed \(seed) was accused: \(contradictions)\n\(history)")
            for contradiction in contradictions {
                #expect(!contradiction.operations.isEmpty && !contradiction.reason.isEmpty)
            }
        case .undecided(let doubts):
            Issue.record("seed \(seed) was not decided: \(doubts)\n\(history)")
        }
        return expected
    }
}
