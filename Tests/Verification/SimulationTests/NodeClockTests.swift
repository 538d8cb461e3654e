import NodeCore
import Primitives
import Simulation
import Testing

/// Clocks that are set wrong, or run wrong.
@Suite struct NodeClockTests {
    private static func run(_ fault: Fault) -> SimulationRun {
        var scenario = Scenario(seed: 2)
        scenario.losses = 0
        scenario.nodes = 3
        scenario.span = .seconds(6)
        scenario.limits = NodeLimits()
        scenario.clientLoad = ClientLoad()
        scenario.plan = FaultPlan([
            PlannedFault(at: .seconds(1), fault: fault, span: .seconds(3))
        ])
        return SimulationRun(scenario)
    }

    @Test func aLeaderWhoseClockJumpsStepsDownAndNothingExpiresEarly() {
        var run = Self.run(.clockJump(.leader, .seconds(3_600)))
        let report = run.run()
        #expect(report.violations == [])
        #expect(report.leaderships == 2)
        let disagreed = run.cluster.machines.contains { machine in
            machine.events.contains { if case .clockDisagrees = $0 { true } else { false } }
        }
        #expect(disagreed)
    }

    @Test(arguments: [-20_000, 20_000])
    func twoPercentOfDriftDoNoHarm(_ ppm: Int) {
        var run = Self.run(.clockDrift(.node(NodeID(1)), ppm: ppm))
        #expect(run.run().violations == [])
        // The clock is set right at the end.
        let skew = run.cluster.wall(NodeID(1)) - run.cluster.wall(NodeID(2))
        #expect(abs(skew.rawValue) <= 1)
    }
}
