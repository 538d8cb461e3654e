import Inventory
import NodeCore
import Primitives
import Raft
import SaleChecks
import Simulation
import Testing
import Wire

/// Whole runs. Thousands of seeds are run by the program in an optimised build; these few show
/// that the tests' build agrees.
@Suite struct RunTests {
    /// A seed's scenario, shortened because steps are slow in an unoptimised build.
    private static func scenario(_ seed: UInt64) -> Scenario {
        var scenario = Scenario(seed: seed)
        scenario.span = .seconds(4)
        scenario.plan.faults.removeAll { $0.at >= scenario.span }
        return scenario
    }

    @Test(arguments: 0..<8)
    func whateverHappensNoPromiseIsBroken(_ part: Int) {
        for seed in UInt64(part * 3 + 1)...UInt64(part * 3 + 3) {
            var run = SimulationRun(Self.scenario(seed))
            #expect(run.run().violations == [], "holdfast-sim run \(seed) --span 4000")
        }
    }

    /// The seeds are worth something only if things happen in them.
    @Test func theSeedsAreNotIdle() {
        var served = 0
        var leaderships = 0
        var restarts = 0
        var charges = 0
        var refunds = 0
        for seed in 1...20 as ClosedRange<UInt64> {
            var run = SimulationRun(Self.scenario(seed))
            let report = run.run()
            served += report.served
            leaderships += report.leaderships
            restarts += report.restarts
            charges += report.charges
            refunds += report.refunds
        }
        #expect(served > 300)
        #expect(leaderships >= 9)
        #expect(restarts > 10)
        #expect(charges > 10)
        #expect(refunds > 0)
    }

    @Test func buyersBringProofsFromTheProvidersWindow() {
        var scenario = Self.scenario(6)
        scenario.plan = FaultPlan()
        scenario.clientLoad = ClientLoad()
        var run = SimulationRun(scenario)
        #expect(run.run().violations == [])
        #expect(run.cluster.provider.log.contains { $0.proof != nil })
    }

    @Test func seedsUpgradeFromTheOldestLevelThatIsWrittenAndFromNoOther() {
        let levels = Set((1...128).map { Scenario(seed: $0).limits.featureLevelAtFirst })
        #expect(levels == [.oldestWritten, .current])
    }

    @Test func logRisesToTheCurrentLevelOnceEveryNodeHasRestarted() throws {
        var scenario = Scenario.calm(seed: 1, span: .seconds(4))
        scenario.limits.featureLevelAtFirst = .oldestWritten
        scenario.plan = try FaultPlan(
            parsing: "at 500 kill 1 for 100; at 1500 kill 2 for 100; at 2500 kill 3 for 100")
        var run = SimulationRun(scenario)
        #expect(run.run().violations == [])
        let levels = run.cluster.safety.committed.filter { $0.kind == .commands }
            .compactMap { CommandBatch.head(of: $0.data)?.level }
        #expect(Set(levels) == [.oldestWritten, .current])
    }

    @Test func theSameScenarioIsTheSameRun() {
        for seed in 4...6 as ClosedRange<UInt64> {
            let hashes = (0..<2).map { _ in
                var run = SimulationRun(Self.scenario(seed))
                return run.run().hash
            }
            #expect(hashes[0] == hashes[1])
        }
    }

    @Test func anotherSeedIsAnotherRun() {
        let hashes = (1...5 as ClosedRange<UInt64>).map { seed in
            var run = SimulationRun(Self.scenario(seed))
            return run.run().hash
        }
        #expect(Set(hashes).count == 5)
    }

    @Test func aCalmClusterServesItsRequests() {
        var run = SimulationRun(.calm(seed: 1, span: .seconds(5)))
        let report = run.run()
        #expect(report.violations == [])
        #expect(report.leaderships == 1)
        #expect(report.restarts == 0)
        #expect(200...300 ~= report.served)
    }

    /// With this seed, no operation hits the fault. If it stayed, it would kill the leader later.
    @Test func aFaultThatHitsNothingEndsWithItsPlan() throws {
        var scenario = Scenario(seed: 2_566)
        scenario.plan = try FaultPlan(parsing: "at 10973 faildisk leader for 5603")
        var run = SimulationRun(scenario)
        #expect(run.run().violations == [])
    }

    @Test func anAmendmentThatChangesNothingIsExplainedByTheState() {
        for seed in [438, 813, 1_981, 2_477] as [UInt64] {
            var run = SimulationRun(Scenario(seed: seed))
            #expect(run.run().violations == [], "seed \(seed)")
        }
    }

    /// A client that asks during a leadership transfer is told to retry.
    @Test func aRunWaitsForAFinalLeadershipTransfer() {
        for node in 1...3 as ClosedRange<UInt16> {
            var scenario = Self.scenario(1)
            scenario.nodes = 3
            scenario.clientLoad = ClientLoad()
            scenario.span = .seconds(2)
            scenario.plan = FaultPlan([
                PlannedFault(at: .seconds(1), fault: .rot(NodeID(node))),
                PlannedFault(
                    at: Milliseconds(1_100), fault: .kill(.node(NodeID(node))),
                    span: Milliseconds(100)),
                PlannedFault(at: Milliseconds(1_999), fault: .transfer),
            ])
            var run = SimulationRun(scenario)
            #expect(run.run().violations == [])
        }
    }

    /// A sync that a slow disk began before the faults ended costs its leader the term, so the last
    /// client must retry. Also, a machine that loses power while its log is idle is gone.
    @Test(arguments: [1_555_200_000_021_862, 1_555_200_000_033_725] as [UInt64])
    func theAftermathOfFaultsIsNotTakenForARefusal(_ seed: UInt64) {
        var run = SimulationRun(Scenario(seed: seed))
        #expect(run.run().violations == [])
    }

    /// A cluster whose majority stays down can't converge, and the report says so.
    @Test func aClusterThatCanNotAgreeIsReported() {
        var scenario = Self.scenario(1)
        scenario.nodes = 3
        scenario.plan = FaultPlan(
            [1, 2].flatMap { node in
                [
                    PlannedFault(at: .seconds(2), fault: .rot(NodeID(node))),
                    PlannedFault(
                        at: .seconds(3), fault: .kill(.node(NodeID(node))),
                        span: Milliseconds(100)),
                ]
            })
        var run = SimulationRun(scenario)
        #expect(run.run().violations.map(\.rule) == [.convergence])
    }
}
