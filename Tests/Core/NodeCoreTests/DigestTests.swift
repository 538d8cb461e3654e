import Inventory
import NodeCore
import Primitives
import Raft
import Simulation
import Testing
import Wire

/// Nodes whose state differs are detected, and unreadable entries are never skipped.
@Suite struct DigestTests {
    private static func lie(_ cluster: inout NodeCluster, to id: NodeID, from peers: [NodeID]) {
        let index = cluster.core(id).appliedIndex
        let times = RetentionTimes(
            liveEventSeconds: 0, eventSeconds: 0, changeSeconds: 0, endedHoldSeconds: 0)
        let gossip = Gossip(
            state: StateDigest(index: index, digest: 666),
            memberList: MemberList(
                sentAt: MonotonicTime(nanoseconds: 1), index: .zero, members: []),
            settings: SharedSettings(times: times, lacksTimes: false, digests: []),
            log: LogReport(LogClaim(last: .zero, standing: LogClaim.Standing(term: .zero))))
        for peer in peers {
            cluster.handle(
                .gossip(gossip, from: NodeInstance(peer), clock: cluster.wall(id)), at: id)
        }
    }

    @Test func aNodeThatDiffersFromTheMajorityStops() throws {
        var cluster = NodeCluster(nodes: 3)
        _ = cluster.openSale()
        cluster.run(for: .seconds(1))
        let odd = try #require(cluster.ids.first { $0 != cluster.leader })
        cluster.isolate(odd)
        cluster.run(for: .seconds(1))
        let index = cluster.core(odd).appliedIndex
        Self.lie(&cluster, to: odd, from: cluster.ids.filter { $0 != odd })
        cluster.run(for: Milliseconds(100))
        guard case .stateDiverged(index, _, 666)? = cluster[odd].halted else {
            Issue.record("\(cluster[odd].halted as Any)")
            return
        }
        #expect(cluster.leader != nil)
    }

    @Test func singleDifferingDigestDoesNotStopTheLeader() throws {
        var cluster = NodeCluster(nodes: 3)
        let sale = cluster.openSale()
        cluster.run(for: .seconds(1))
        let leader = try #require(cluster.leader)
        let odd = try #require(cluster.ids.first { $0 != leader })
        cluster.crash(odd)
        cluster.run(for: Milliseconds(200))
        Self.lie(&cluster, to: leader, from: [odd])
        cluster.run(for: .seconds(1))
        #expect(cluster.leader == leader)
        #expect(cluster.answer(to: sale.hold([0], key: "k", number: 1)).summary == "held")
    }

    /// With one against one, nobody can tell which is right, so neither sells.
    @Test func withoutAMajorityOfEqualStatesNobodyLeads() throws {
        var cluster = NodeCluster(nodes: 2)
        _ = cluster.openSale()
        cluster.run(for: .seconds(1))
        let leader = try #require(cluster.leader)
        let other = try #require(cluster.ids.first { $0 != leader })
        cluster.isolate(other)
        cluster.run(for: Milliseconds(100))
        Self.lie(&cluster, to: leader, from: [other])
        Self.lie(&cluster, to: other, from: [leader])
        cluster.healNetwork()
        cluster.run(for: Milliseconds(20))
        cluster.isolate(other)
        cluster.run(for: Milliseconds(80))
        #expect(
            cluster[leader].events.contains { if case .stateDisputed = $0 { true } else { false } })
        #expect(cluster.leader == nil)
        #expect(cluster[leader].halted == nil)
    }

    private static func core(readingEntry data: [UInt8]) -> NodeCore {
        let id = NodeID(1)
        guard let voterSets = try? VoterSets(voters: [id]) else {
            preconditionFailure("one voter")
        }
        let entry = Entry(index: LogIndex(1), term: Term(1), kind: .commands, data: data)
        let log = RestoredLog(
            hardState: HardState(term: Term(1), vote: nil),
            terms: LogTerms(base: .zero, entries: [entry]), tail: [entry], committed: .zero)
        return NodeCore(
            NodeCoreConfiguration(raft: RaftConfiguration(id: id, voterSets: voterSets)),
            inventory: Inventory(shardCount: 1), log: log,
            random: PRNG(seed: 1), at: instant(0))
    }

    private static func instant(_ milliseconds: Int64) -> Instant {
        Instant(
            monotonic: MonotonicTime(nanoseconds: UInt64(milliseconds) * 1_000_000),
            wall: WallTime(milliseconds))
    }

    /// A node must never skip an entry that it doesn't understand.
    @Test func anUnknownCommandOrLevelStopsTheNode() {
        let empty = CommandBatch(stamp: WallTime(1), level: .v1, commands: [])
        let unknownCommand = empty.encoded() + [99, 0, 0]
        let unknownLevel = CommandBatch(
            stamp: WallTime(1), level: FeatureLevel(rawValue: FeatureLevel.current.rawValue + 1),
            commands: []
        ).encoded()
        for data in [unknownCommand, unknownLevel] {
            var core = Self.core(readingEntry: data)
            var effects = Effects()
            var halts = 0
            for tick in 1...20 as ClosedRange<Int64> {
                core.handle(.iteration, at: Self.instant(tick * 10), effects: &effects)
                if let write = effects.writes.last {
                    effects.removeAll()
                    core.handle(
                        .durable(DurabilityReport(syncedUpTo: write.id)),
                        at: Self.instant(tick * 10), effects: &effects)
                }
                if let write = effects.writes.last {
                    core.handle(
                        .durable(DurabilityReport(syncedUpTo: write.id)),
                        at: Self.instant(tick * 10), effects: &effects)
                }
                if case .unreadableEntry(LogIndex(1), _)? = effects.halt { halts += 1 }
                effects.removeAll()
            }
            // It reports the halt on every input.
            #expect(halts > 10)
            #expect(core.appliedIndex == .zero)
            #expect(!core.hasWorkLeft)
        }
    }
}
