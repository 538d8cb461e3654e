import Inventory
import NodeCore
import Primitives
import Raft
import SimulatedDisks
import Simulation
import Testing
import WriteAheadLog

/// The faults that a simulated node's log survives. It is the real log, on a disk that misbehaves.
@Suite struct NodeLogTests {
    private static func cluster(_ seed: UInt64 = 1) -> (NodeCluster, NodeSale) {
        var cluster = NodeCluster(nodes: 3, seed: seed)
        let sale = cluster.openSale()
        return (cluster, sale)
    }

    @Test(arguments: [NodeLog.Ending.killed, .powerLost])
    func syncedEntriesSurviveAnyCrash(_ ending: NodeLog.Ending) {
        for seed in 1...10 as ClosedRange<UInt64> {
            var (cluster, sale) = Self.cluster(seed)
            for number in 0..<10 {
                cluster.submit(
                    sale.hold([number], key: "k\(number)", number: number),
                    to: cluster.leader ?? NodeID(1))
                cluster.run(for: Milliseconds(Int64(seed)))
            }
            for id in cluster.ids { cluster.crash(id, ending) }
            for id in cluster.ids { cluster.start(id) }
            cluster.elect()
            cluster.run(for: .seconds(1))
            #expect(cluster.safety.violations == [])
            #expect(Set(cluster.ids.map { cluster.core($0).inventory.digest }).count == 1)
        }
    }

    @Test func aFailedSyncEndsTheNode() {
        var (cluster, _) = Self.cluster()
        let id = NodeID(2)
        let disk = cluster[id].log.disk.medium
        disk.disk.faults.failures = [.init(operation: disk.disk.operations + 1, errno: 5)]
        cluster.submitEvent(1, to: cluster.leader ?? id)
        cluster.run(for: .seconds(1))
        #expect(!cluster[id].isUp)
        guard case .disk(_)? = cluster[id].logError else {
            Issue.record("\(cluster[id].logError as Any)")
            return
        }
        cluster.start(id)
        cluster.run(for: .seconds(1))
        #expect(cluster[id].isUp)
        #expect(cluster.safety.violations == [])
    }

    /// The kernel considers the pages of a failed sync clean. The next process reads them and
    /// acknowledges them, so it must have rewritten them before the power fails.
    @Test func dataLeftByAFailedSyncIsRewrittenBeforeItIsAcknowledged() throws {
        var starts = 0
        for seed in 1...10 as ClosedRange<UInt64> {
            var scenario = Scenario(seed: seed)
            scenario.nodes = 3
            scenario.span = .seconds(3)
            scenario.clientLoad = ClientLoad()
            scenario.plan = try FaultPlan(
                parsing: "at 1000 failsync 2 for 900; at 2700 power 2 for 100")
            var run = SimulationRun(scenario)
            #expect(run.run().violations == [], "seed \(seed)")
            starts += run.cluster[NodeID(2)].starts
        }
        // Nearly always the sync failed, and then the power.
        #expect(starts > 25)
    }

    @Test func aNodeWithAFullDiskCatchesUpOnceThereIsSpace() {
        var (cluster, _) = Self.cluster()
        let id = NodeID(3)
        let disk = cluster[id].log.disk.medium
        disk.disk.faults.capacityBytes = disk.disk.usedBytes
        for number in 0..<20 {
            cluster.submitEvent(number, to: cluster.leader ?? NodeID(1))
            cluster.run(for: Milliseconds(100))
        }
        #expect(cluster[id].isUp)
        let leader = cluster.leader ?? NodeID(1)
        #expect(cluster.core(id).raft.durableIndex < cluster.core(leader).raft.commitIndex)
        disk.disk.faults.capacityBytes = nil
        cluster.run(for: .seconds(1))
        #expect(cluster.core(id).appliedIndex == cluster.core(leader).appliedIndex)
        #expect(cluster.safety.violations == [])
    }

    @Test(arguments: [Fault.rot(NodeID(2)), .misdirectedWrite(NodeID(2))])
    func aDamagedLogKeepsItsNodeDown(_ damage: Fault) {
        var scenario = Scenario(seed: 3)
        scenario.nodes = 3
        scenario.span = .seconds(4)
        scenario.clientLoad = ClientLoad()
        scenario.plan = FaultPlan([
            PlannedFault(at: .seconds(2), fault: damage),
            PlannedFault(
                at: .seconds(3), fault: .kill(.node(NodeID(2))), span: Milliseconds(200)),
        ])
        var run = SimulationRun(scenario)
        #expect(run.run().violations == [])
        #expect(!run.cluster[NodeID(2)].isUp)
        guard case .damaged(_, _, _)? = run.cluster[NodeID(2)].logError else {
            Issue.record("\(run.cluster[NodeID(2)].logError as Any)")
            return
        }
    }
}
