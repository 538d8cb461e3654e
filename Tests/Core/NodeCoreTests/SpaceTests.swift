import Inventory
import NodeCore
import Primitives
import Raft
import Simulation
import Testing

/// A filling disk first stops new work, then all writes, but never the node.
@Suite struct SpaceTests {
    private static let freeBytesMin = 8_000

    private static func cluster(_ nodes: Int = 3) -> (NodeCluster, NodeSale) {
        var cluster = NodeCluster(nodes: nodes) { $0.freeBytesMin = freeBytesMin }
        let sale = cluster.openSale()
        cluster.run(for: .seconds(1))
        return (cluster, sale)
    }

    private static func leave(_ bytes: Int, to ids: [NodeID], _ cluster: inout NodeCluster) {
        for id in ids { cluster.handle(.freeSpace(bytes: bytes), at: id) }
        // Wait until all members have heard of it.
        cluster.run(for: Milliseconds(500))
    }

    @Test func aLeaderWithoutSpaceHandsOverToAMemberWithSpace() throws {
        for odd in 1...3 as ClosedRange<UInt16> {
            var (cluster, sale) = Self.cluster()
            let leader = try #require(cluster.leader)
            let short = [leader, NodeID(odd)]
            Self.leave(5_000, to: short, &cluster)
            cluster.run(for: .seconds(1))
            #expect(cluster.leader.map { !short.contains($0) } == true)
            // The hold succeeds only if a majority still has space.
            let answer = cluster.answer(to: sale.hold([0], key: "k", number: 1)).summary
            #expect(answer == (Set(short).count == 1 ? "held" : "storageFull"))
        }
    }

    /// Each has heard that the others have space.
    @Test func disksThatFillUpTogetherDoNotRotateLeadership() throws {
        var (cluster, _) = Self.cluster()
        let leader = try #require(cluster.leader)
        let leaderships = Self.leaderships(cluster)
        for id in [leader] + cluster.ids.filter({ $0 != leader }) {
            cluster.handle(.freeSpace(bytes: 5_000), at: id)
            cluster.run(for: Milliseconds(30))
        }
        cluster.run(for: .seconds(4))
        #expect(cluster.leader != nil)
        #expect(Self.leaderships(cluster) <= leaderships + 1)
    }

    private static func leaderships(_ cluster: NodeCluster) -> Int {
        cluster.ids.reduce(0) { count, id in
            count
                + cluster[id].events.count {
                    if case .becameLeader = $0 { true } else { false }
                }
        }
    }

    @Test(arguments: [1, 3])
    func lowDiskSpaceRefusesNewHoldsButFinishesOpenOnes(_ nodes: Int) {
        var (cluster, sale) = Self.cluster(nodes)
        let hold = sale.hold([0], key: "k", number: 1)
        #expect(cluster.answer(to: hold).summary == "held")
        #expect(cluster.answer(to: sale.hold([1], key: "l", number: 2)).summary == "held")
        Self.leave(5_000, to: cluster.ids, &cluster)
        #expect(cluster.answer(to: sale.hold([2], key: "m", number: 3)).summary == "storageFull")
        // Requests that need no write are still answered.
        #expect(cluster.answer(to: hold).summary == "held again")
        let taken = sale.hold([0], key: "n", number: 4)
        #expect(cluster.answer(to: taken).summary == "seats unavailable")
        #expect(
            cluster.answer(to: sale.purchase(sale.holdID(1), key: "p", number: 5)).summary
                == "order confirmed")
        #expect(cluster.answer(to: .releaseHold(sale.holdID(2))).summary == "released")
        Self.leave(.max, to: cluster.ids, &cluster)
        #expect(cluster.answer(to: sale.hold([2], key: "m", number: 3)).summary == "held")
    }

    @Test func membersWithFullDisksAcceptNoEntriesAndRecover() throws {
        var (cluster, sale) = Self.cluster()
        let leader = try #require(cluster.leader)
        let others = cluster.ids.filter { $0 != leader }
        Self.leave(500, to: [others[0]], &cluster)
        let before = cluster.core(others[0]).raft.lastPosition
        #expect(cluster.answer(to: sale.hold([0], key: "k", number: 1)).summary == "held")
        #expect(cluster.core(others[0]).raft.lastPosition == before)
        #expect(cluster.leader == leader)
        Self.leave(500, to: [others[1]], &cluster)
        #expect(cluster.answer(to: .releaseHold(sale.holdID(1))).summary == "storageFull")
        Self.leave(.max, to: others, &cluster)
        cluster.run(for: .seconds(2))
        #expect(cluster.answer(to: .releaseHold(sale.holdID(1))).summary == "released")
        cluster.run(for: .seconds(1))
        #expect(Set(cluster.ids.map { cluster.core($0).inventory.digest }).count == 1)
        #expect(cluster.safety.violations == [])
    }

    /// Commands queue up behind the entries in flight, and no entry will carry them.
    @Test func queuedCommandIsRefusedWhenTheDiskFills() {
        var cluster = NodeCluster(nodes: 1) {
            $0.freeBytesMin = Self.freeBytesMin
            $0.proposalsInFlightMax = 1
        }
        let sale = cluster.openSale()
        let id = NodeID(1)
        let hold = cluster.submit(sale.hold([0], key: "k", number: 1), to: id)
        cluster.run(for: .zero)
        let late = cluster.submit(sale.hold([1], key: "l", number: 2), to: id)
        cluster.handle(.freeSpace(bytes: 500), at: id)
        cluster.run(for: .seconds(1))
        #expect(cluster.replies[hold]?.answer.summary == "held")
        #expect(cluster.replies[late]?.answer.summary == "storageFull")
    }

    /// Otherwise each retry would write a layout of several megabytes.
    @Test func aVenueThatIsRefusedLeavesNothingInTheLog() {
        var (cluster, _) = Self.cluster()
        Self.leave(5_000, to: cluster.ids, &cluster)
        guard let leader = cluster.leader, case .createVenue(var venue) = NodeSale.newVenue else {
            Issue.record("no leader, or no venue")
            return
        }
        venue.content.venue = VenueID.derived(owner: "organizer", key: "another", in: .first)
        let before = cluster.core(leader).raft.lastPosition
        #expect(cluster.answer(to: .createVenue(venue)).summary == "storageFull")
        cluster.run(for: .seconds(1))
        #expect(cluster.core(leader).raft.lastPosition == before)
    }

    /// A node that refuses some requests must not report itself as healthy.
    @Test func everyNodeReportsItsImpairments() throws {
        var (cluster, _) = Self.cluster()
        #expect(cluster.ids.map { Self.impairments(of: $0, &cluster) } == [[], [], []])
        Self.leave(5_000, to: Array(cluster.ids.prefix(2)), &cluster)
        for id in cluster.ids {
            let own: [Impairment] = id == cluster.ids[2] ? [] : [.diskFull]
            #expect(Self.impairments(of: id, &cluster) == [.storageFull] + own)
        }
        Self.leave(500, to: cluster.ids, &cluster)
        let leader = try #require(cluster.leader)
        #expect(
            Self.impairments(of: leader, &cluster) == [.storageFull, .writesStalled, .diskFull])
        Self.leave(.max, to: cluster.ids, &cluster)
        cluster.handle(.impaired([.filesDamaged]), at: leader)
        #expect(Self.impairments(of: leader, &cluster) == [.filesDamaged])
    }

    private static func impairments(
        of id: NodeID, _ cluster: inout NodeCluster
    ) -> [Impairment]? {
        let request = cluster.submit(.administer(.status), to: id)
        cluster.run(for: .zero)
        guard case .status(let status)? = cluster.replies[request]?.answer else { return nil }
        return status.impairments
    }

    /// The system reports free space, but the disk rejects writes.
    @Test func zeroFreeBytesRefusesWritesEvenWithoutALimit() {
        var cluster = NodeCluster(nodes: 1)
        let sale = cluster.openSale()
        cluster.handle(.freeSpace(bytes: 0), at: NodeID(1))
        #expect(cluster.answer(to: sale.hold([0], key: "k", number: 1)).summary == "storageFull")
        cluster.handle(.freeSpace(bytes: 1), at: NodeID(1))
        #expect(cluster.answer(to: sale.hold([0], key: "k", number: 1)).summary == "held")
    }

    /// Another leader could do no better, and this one answers reads.
    @Test func withoutSpaceAnywhereTheLeaderStays() {
        var (cluster, sale) = Self.cluster(1)
        let id = NodeID(1)
        #expect(cluster.answer(to: sale.hold([0], key: "k", number: 1)).summary == "held")
        cluster[id].logSyncing = .manual
        let late = cluster.submit(sale.hold([1], key: "l", number: 2), to: id)
        cluster.run(for: .zero)
        cluster.handle(.freeSpace(bytes: 0), at: id)
        cluster.run(for: .seconds(8))
        #expect(cluster.leader == id)
        #expect(cluster.replies[late]?.answer.summary == "unknown outcome")
        #expect(cluster.answer(to: sale.hold([0], key: "k", number: 1)).summary == "held again")
        cluster.syncAutomatically(id)
        cluster.handle(.freeSpace(bytes: .max), at: id)
        #expect(cluster.answer(to: sale.hold([1], key: "l", number: 2)).summary == "held again")
    }

    /// A disk at its limit must not flap with every file.
    @Test func diskSpaceRecoversOnlyWellAboveTheLimit() {
        var (cluster, _) = Self.cluster(1)
        let id = NodeID(1)
        func spaces() -> [Headroom] {
            cluster[id].events.compactMap {
                if case .diskSpace(let space, _) = $0 { space } else { nil }
            }
        }
        for bytes in [8_000, 7_999, 8_001, 8_999, 2_000, 1_999, 2_249, 2_250, 9_000] {
            cluster.handle(.freeSpace(bytes: bytes), at: id)
        }
        #expect(spaces() == [.scarce, .exhausted, .scarce, .ample])
    }
}
