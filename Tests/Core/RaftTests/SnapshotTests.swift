import Primitives
import Raft
import Testing

/// Raft paper, §7: when the log no longer has what a follower needs.
struct SnapshotTests {
    private static func offer(_ term: UInt64, after base: LogPosition) -> Message {
        .snapshotOffer(SnapshotOffer(term: Term(term), base: base))
    }

    /// A leader of term 2 whose log begins after entry 3.
    private func compactedLeader() throws -> Bench {
        var bench = try Bench(terms: [1, 1, 1, 1, 1], committed: 3)
        bench.lead()
        bench.raft.compact(to: at(1, 3))
        return bench
    }

    @Test func aFollowerBehindTheLogIsOfferedASnapshot() throws {
        var bench = try compactedLeader()
        #expect(bench.receive(.rejected(2, 5, hint: at(1, 4)), from: 2).appends(to: 2).count == 1)
        let answer = bench.receive(.rejected(2, 5, hint: at(1, 2)), from: 3)
        #expect(answer == [Outbound(3, Self.offer(2, after: at(1, 3)))])
        // The offer is repeated for each answer to a heartbeat, in case it was lost.
        #expect(try bench.propose().to(3).isEmpty)
        #expect(bench.receive(.beat(2), from: 3) == answer)
    }

    @Test func aFollowerThatNeedsNoSnapshotContinuesFromItsLog() throws {
        var bench = try compactedLeader()
        bench.receive(.rejected(2, 5, hint: at(1, 2)), from: 3)
        let appends = bench.receive(.accepted(2, 3), from: 3).appends(to: 3)
        #expect(appends.first?.previous == at(1, 3))
        #expect(appends.first?.entries.first?.index == LogIndex(4))
    }

    /// The follower was about to be sent entries that have since been compacted.
    @Test func aFollowerOvertakenByCompactionIsOfferedASnapshot() throws {
        var bench = try Bench(terms: [1, 1, 1, 1, 1], committed: 3, tailEntriesMax: 2)
        bench.lead()
        #expect(bench.receive(.rejected(2, 5, hint: at(1, 1)), from: 3).isEmpty)
        let fetch = try #require(bench.fetches.last)
        #expect(fetch.from == LogIndex(2))
        bench.raft.compact(to: at(1, 3))
        let nothing = bench.perform { $0.fetched(fetch, entries: [], effects: &$1) }
        #expect(nothing.isEmpty)
        #expect(bench.receive(.beat(2), from: 3).to(3) == [Self.offer(2, after: at(1, 3))])
    }

    @Test func aFollowerAsksForASnapshotOnlyWhenItLacksWhatIsCommitted() throws {
        var bench = try Bench(terms: [1, 1, 1], committed: 2)
        var effects = RaftEffects()
        bench.raft.receive(
            Self.offer(1, after: at(1, 4)), from: NodeInstance(NodeID(2)), effects: &effects)
        #expect(effects.snapshotSource == NodeID(2))
        #expect(effects.messages.isEmpty)
        effects.removeAll()
        bench.raft.receive(
            Self.offer(1, after: at(1, 2)), from: NodeInstance(NodeID(2)), effects: &effects)
        #expect(effects.snapshotSource == nil)
        #expect(effects.messages == [Outbound(2, .accepted(1, 2))])
    }

    /// The follower has everything that was compacted, but hasn't heard yet that it is committed.
    @Test func aFollowerWhoseLogReachesTheLeadersNeedsNoSnapshot() throws {
        var bench = try Bench(terms: [1, 1, 1], committed: 1)
        let answer = bench.receive(Self.offer(1, after: at(1, 3)), from: 2)
        #expect(answer == [Outbound(2, .accepted(1, 3))])
        // A follower with a different entry there does need one.
        var other = try Bench(terms: [1, 1, 1], term: 2, committed: 1)
        #expect(other.receive(Self.offer(2, after: at(2, 3)), from: 2).isEmpty)
    }

    /// A deposed leader's offer arrives late.
    @Test func anOfferOfAnOldTermIsIgnored() throws {
        var bench = try Bench(terms: [1], term: 3)
        var effects = RaftEffects()
        bench.raft.receive(
            Self.offer(2, after: at(1, 4)), from: NodeInstance(NodeID(2)), effects: &effects)
        #expect(effects.snapshotSource == nil)
        #expect(bench.raft.leader == nil)
    }

    @Test func aNodeContinuesAfterItsSnapshot() throws {
        var bench = try Bench(term: 5, committed: 40, base: at(4, 40))
        #expect(bench.raft.lastPosition == at(4, 40))
        let answer = bench.receive(.append(5, after: at(4, 40), [5], commit: 41), from: 2)
        #expect(answer.isEmpty)
        #expect(bench.sync().to(2) == [.accepted(5, 41)])
        // Everything below the snapshot was committed.
        #expect(
            bench.receive(.append(5, after: at(4, 30), [4]), from: 2).to(2) == [.accepted(5, 41)])
    }

    @Test func termsAreKnownFromTheBaseOn() throws {
        for base in UInt64(1)...6 {
            var bench = try Bench(terms: [1, 1, 2, 2, 2, 4], committed: 6)
            let terms = bench.raft.terms
            bench.raft.compact(to: at(terms[Int(base) - 1], base))
            for index in UInt64(1)...6 {
                let term = bench.raft.term(at: LogIndex(index))
                #expect(
                    term == (index < base ? nil : Term(terms[Int(index) - 1])), "\(base) \(index)")
            }
            #expect(bench.raft.firstCachedIndex == LogIndex(base + 1))
        }
    }
}
