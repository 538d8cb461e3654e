import NodeCore
package import Primitives
package import SaleChecks

/// The result of a run.
package struct SimulationReport: Sendable {
    package let seed: UInt64
    /// Empty when every promise was kept.
    package let violations: [Violation]
    /// Equal for equal runs.
    package let hash: UInt64
    /// Virtual time.
    package let span: Milliseconds
    /// The number of inputs to all nodes.
    package let steps: UInt64
    /// Answers that clients waited for.
    package let served: Int
    package let committed: Int
    package let leaderships: Int
    package let restarts: Int
    package let charges: Int
    package let refunds: Int

    init(_ scenario: Scenario, _ cluster: NodeCluster, served: Int) {
        seed = scenario.seed
        violations = cluster.safety.violations
        hash = cluster.trace.hash
        span = Milliseconds(cluster.milliseconds)
        steps = cluster.trace.steps
        self.served = served
        committed = cluster.safety.committed.count
        var (leaderships, restarts) = (0, 0)
        for machine in cluster.machines {
            restarts += machine.starts - 1
            for case .becameLeader(_) in machine.events { leaderships += 1 }
        }
        self.leaderships = leaderships
        self.restarts = restarts
        charges = cluster.provider.charges.count
        refunds = cluster.provider.refunds.count
    }
}
