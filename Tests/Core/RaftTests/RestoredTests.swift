import Primitives
import Raft
import Testing

/// Nodes that bootstrap a cluster from a backup: the state of another cluster, and no entry yet.
struct RestoredTests {
    private static let bootstrapNodes = (1...3).map { NodeID($0) }

    /// Node 1, restored from a backup that ended with entry 40 of term 4.
    private func restored() throws -> Bench {
        let contact = Contact(raftAddress: "a:1", httpURL: "http://a:2")
        let bootstrap = try ClusterMembership.bootstrap(
            Dictionary(uniqueKeysWithValues: Self.bootstrapNodes.map { ($0, contact) }))
        return try Bench(term: 4, committed: 40, base: at(4, 40)) { $0.bootstrap = bootstrap }
    }

    /// The entry that the first leader of the three writes after the backup.
    private func firstEntry(_ term: UInt64) throws -> Message {
        let membership = ClusterMembership(try VoterSets(voters: Self.bootstrapNodes))
        return .appendRequest(
            AppendRequest(
                term: Term(term), previous: at(4, 40),
                entries: [
                    Entry(
                        index: LogIndex(41), term: Term(term), kind: .configuration,
                        data: membership.encoded)
                ], commit: LogIndex(40)))
    }

    @Test func restoredNodesBootstrapTogetherAfterTheBackup() throws {
        var bench = try restored()
        bench.perform { $0.campaign(effects: &$1) }
        for peer in [2, 3] as [UInt16] { bench.receive(.preVoteGrant(5), from: peer) }
        let requests = bench.sync().to(2)
        #expect(requests == [.ask(.vote, 5, last: .zero)])
        bench.receive(.voteGrant(5), from: 2)
        #expect(bench.raft.role == .candidate, "a majority is not enough")
        bench.receive(.voteGrant(5), from: 3)
        #expect(bench.raft.role == .leader)
        #expect(bench.raft.lastPosition == at(5, 41))
        #expect(bench.raft.membership.isBootstrapped)
    }

    @Test func aRestoredNodeFollowsTheFirstNodeToBootstrap() throws {
        var bench = try restored()
        #expect(bench.receive(.ask(.vote, 5, last: .zero), from: 2).isEmpty)
        #expect(bench.sync().to(2) == [.voteGrant(5)])
        #expect(bench.receive(try firstEntry(5), from: 2).isEmpty)
        #expect(bench.sync().to(2) == [.accepted(5, 41)])
        #expect(bench.raft.membership.isBootstrapped)
        // From then on, its log counts like any other.
        bench.receive(.ask(.transfer, 9, last: .zero), from: 3)
        #expect(bench.sync().to(3) == [.vote(.transfer, 9, .rejected)])
    }

    /// The node was restored by mistake, for an existing cluster whose log is shorter.
    @Test func aRestoredNodeIsNotTakenForUpToDateByAnotherLog() throws {
        for message in [
            Message.append(7, after: at(6, 12), [7], commit: 13),
            .snapshotOffer(SnapshotOffer(term: Term(7), base: at(6, 12))),
        ] {
            var bench = try restored()
            #expect(bench.receive(message, from: 2).isEmpty)
            #expect(bench.sync().isEmpty)
            #expect(bench.raft.commitIndex == LogIndex(40))
        }
        // A cluster with a longer log sends the node its whole state.
        var bench = try restored()
        var effects = RaftEffects()
        bench.raft.receive(
            .snapshotOffer(SnapshotOffer(term: Term(7), base: at(6, 90))),
            from: NodeInstance(NodeID(2)), effects: &effects)
        #expect(effects.snapshotSource == NodeID(2))
    }

    @Test func aRestoredNodeIsNotElectedByAnExistingCluster() throws {
        var established = try Bench(terms: [1, 1])
        established.receive(.ask(.preVote, 5, last: .zero), from: 2)
        let answer = established.receive(.ask(.vote, 5, last: .zero), from: 2)
        #expect((answer + established.sync()).to(2) == [.vote(.vote, 5, .rejected)])
    }
}
