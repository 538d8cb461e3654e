import Primitives
import Testing

@testable import Simulation

/// How much time a cluster gets to recover.
@Suite struct DeadlineTests {
    private var deadline = Deadline(
        1_000, roundNanoseconds: 10, backlog: 300, logLengths: [300, 49, 80])

    /// Node 2 was removed, and gets no more entries.
    @Test mutating func nodeThatCatchesUpEarnsTimeAlthoughAnotherIsFurtherBehind() {
        deadline.followCatchUp([300, 49, 286])
        #expect(deadline.end == 1_000 + 206 * 10)
    }

    @Test mutating func nodesThatCatchUpSideBySideEarnTimeOnce() {
        deadline.followCatchUp([300, 149, 80])
        deadline.followCatchUp([300, 149, 180])
        #expect(deadline.end == 1_000 + 100 * 10)
    }

    @Test mutating func entriesFromAfterTheWaitBeganEarnNoTime() {
        deadline.followCatchUp([900, 49, 80])
        #expect(deadline.end == 1_000)
    }

    @Test mutating func nodeThatLosesTheSameEntriesAgainAndAgainEarnsTimeOnce() {
        for length in [0, 100, 0, 100] { deadline.followCatchUp([300, 49, length]) }
        #expect(deadline.end == 1_000 + 100 * 10)
    }

    @Test mutating func eachStepThatEndsHoldsEarnsOneRound() {
        deadline.cleanupSteps = 7
        #expect(deadline.end == 1_000 + 7 * 10)
    }

    @Test mutating func eachLeaderThatWaitsForASnapshotEarnsOneWaitUpToThree() {
        for _ in 1...2 { deadline.allowAnotherWait(of: Milliseconds(1), after: Term(1)) }
        #expect(deadline.end == 1_000 + 1_000_000)
        for term in 2...9 as ClosedRange<UInt64> {
            deadline.allowAnotherWait(of: Milliseconds(1), after: Term(term))
        }
        #expect(deadline.end == 1_000 + 3_000_000)
    }

    @Test func roundIsLongOnlyIfTheDisksAreSlow() {
        var scenario = Scenario.calm(seed: 1, span: .seconds(1))
        #expect(scenario.roundNanoseconds < 100_000_000)
        scenario.timings.logSyncMicroseconds = 50_000...300_000
        #expect(scenario.roundNanoseconds > 900_000_000)
    }
}
