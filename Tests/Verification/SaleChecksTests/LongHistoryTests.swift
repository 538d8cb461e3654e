import Primitives
import RandomSales
import SaleChecks
import SystemIO
import Testing

@Suite struct LongHistoryTests {
    #if DEBUG
        private static let operationCount = 4_000
    #else
        private static let operationCount = 50_000
    #endif

    @Test(arguments: [1, 2, 3] as [UInt64])
    func aLongSaleWithLostAnswersIsDecidedInAMinute(seed: UInt64) {
        let history = RandomSale(
            RandomSale.Plan(seed: seed, operationCount: Self.operationCount)
        ).history
        var verdict: Verdict?
        // Measures processor time, because other load on the machine is not the checker's fault.
        let start = ProcessUsage.threadCPUNanoseconds()
        verdict = LinearizabilityCheck.verdict(of: history)
        let time = Duration.nanoseconds(ProcessUsage.threadCPUNanoseconds() - start)
        print("\(Self.operationCount) operations, seed \(seed): \(time)")
        #expect(verdict?.judgement == .linearizable)
        #expect(time < .seconds(60))
    }

    @Test(arguments: 0..<5 as Range<UInt64>)
    func oneFalseAnswerInALongSaleIsFound(seed: UInt64) throws {
        var history = RandomSale(
            RandomSale.Plan(seed: seed, operationCount: 2_000)
        ).history
        var random = PRNG(seed: seed)
        let indexes = history.operations.indices.filter { index in
            if case .readHold(_, _, .ok(let view, _)) = history.operations[index].action {
                return view.status == .held
            }
            return false
        }
        let index = indexes[random.next(in: 0...(indexes.count - 1))]
        guard
            case .readHold(let hold, let consistency, .ok(var view, let returned)) =
                history.operations[index].action
        else {
            Issue.record("the operation reads no hold")
            return
        }
        view.status = .expired
        history.operations[index].action = .readHold(
            hold: hold, consistency, .ok(view, at: returned))
        guard case .contradictory(let found) = LinearizabilityCheck.verdict(of: history).judgement
        else {
            Issue.record("the false answer passed")
            return
        }
        #expect(found.contains { $0.operations.contains(index) })
        #expect(found.allSatisfy { $0.operations.count <= 4 }, "\(found)")
    }
}
