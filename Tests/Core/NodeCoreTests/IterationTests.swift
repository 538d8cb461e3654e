@testable import NodeCore
import Primitives
import Simulation
import Testing

/// A host may skip an iteration that the core doesn't need, except for ticks.
@Suite struct IterationTests {
    @Test func unneededCoreIterationOnlyTicks() {
        var cluster = NodeCluster(nodes: 3)
        let sale = cluster.openSale(ttlSeconds: 1)
        var asked = 0
        for number in 0..<1_000 {
            if number % 20 == 0, let leader = cluster.leader {
                let hold = sale.hold([number / 40], key: "k\(number)", number: number)
                cluster.submit(.write(hold), to: leader)
            }
            cluster.run(for: Milliseconds(1))
            for id in cluster.ids {
                var core = cluster.core(id)
                let now = Instant(monotonic: cluster.monotonic(id), wall: cluster.wall(id))
                let isTickDue =
                    now.monotonic.milliseconds(since: core.lastTickAt)
                    >= NodeCoreConfiguration.tick
                // Safe to skip: `asked` is checked below.
                guard !isTickDue, !core.needsIteration(at: now.monotonic) else { continue }
                asked += 1
                var effects = Effects()
                core.handle(.iteration, at: now, effects: &effects)
                #expect(effects.isEmpty)
            }
        }
        // Otherwise the test has proved nothing.
        #expect(asked > 100)
    }

    /// Skipping iterations delays nothing, because any queued work needs an iteration.
    @Test func requestMakesTheCoreNeedAnIteration() {
        var cluster = NodeCluster(nodes: 1)
        let sale = cluster.openSale()
        cluster.run(for: .seconds(1))
        var core = cluster.core(NodeID(1))
        let now = Instant(monotonic: cluster.monotonic(NodeID(1)), wall: cluster.wall(NodeID(1)))
        var effects = Effects()
        core.handle(.iteration, at: now, effects: &effects)
        let neededBefore = core.needsIteration(at: now.monotonic)
        let hold = sale.hold([0], key: "k", number: 1)
        let request = ClientRequest(id: RequestID(.max), operation: .write(hold))
        core.handle(.request(request), at: now, effects: &effects)
        let neededAfter = core.needsIteration(at: now.monotonic)
        #expect(!neededBefore && neededAfter)
    }
}

extension Effects {
    fileprivate var isEmpty: Bool {
        messages.isEmpty && gossip == nil && writes.isEmpty && fetches.isEmpty && replies.isEmpty
            && deltas.isEmpty && flushMarks.isEmpty && providerCalls.isEmpty && events.isEmpty
            && halt == nil
    }
}
