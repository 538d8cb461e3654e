import Primitives
import Raft
import RaftClusters
import SimulatedDisks
import Testing

/// Seeded disasters. A failure names its seed; `RaftChaos(seed:)` replays it.
struct ChaosTests {
    @Test(arguments: 0..<20)
    func raftKeepsItsPromisesWhateverHappens(tens: Int) {
        for seed in UInt64(tens * 10)..<UInt64(tens * 10 + 10) {
            var chaos = RaftChaos(seed: seed)
            chaos.run(steps: 3_000)
            #expect(chaos.cluster.safety.violations == [], "seed \(seed)")
            chaos.heal()
            #expect(chaos.cluster.safety.violations == [], "seed \(seed), healing")
            expectAgreement(chaos, seed)
        }
    }

    private func expectAgreement(_ chaos: RaftChaos, _ seed: UInt64) {
        let cluster = chaos.cluster
        guard let leader = cluster.leader else {
            Issue.record("seed \(seed): no leader after healing")
            return
        }
        let voterSets = cluster.raft(leader).voterSets
        #expect(voterSets.outgoingVoters == [], "seed \(seed): a change that does not end")
        for id in voterSets.members {
            let raft = cluster.raft(id)
            let committed = cluster.safety.committed
            #expect(
                raft.commitIndex.rawValue == UInt64(committed.count)
                    && raft.lastPosition == committed.last?.position
                    && cluster[id].disk.entries == committed,
                "seed \(seed): node \(id) has \(raft.lastPosition), \(raft.commitIndex)")
        }
    }
}
