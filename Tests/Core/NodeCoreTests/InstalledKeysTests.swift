import Inventory
import NodeCore
import Primitives
import Simulation
import Testing
import Wire

/// The installer replaces the key 1 with the key 2, and may leave machines out.
struct InstalledKeysTests {
    private static let newKeys = InstalledKeys(version: 1, fingerprints: [2])
    private var cluster = NodeCluster(nodes: 1)

    private mutating func begin(nodes: Int, seed: UInt64 = 1) {
        cluster = NodeCluster(nodes: nodes, seed: seed) { $0.keys = .init(fingerprints: [1]) }
        cluster.elect()
        cluster.run(for: .seconds(1))
    }

    private mutating func restart(_ id: NodeID, with keys: InstalledKeys? = nil) {
        cluster.crash(id)
        cluster.configure(id) { $0.keys = keys ?? $0.keys }
        cluster.start(id)
        cluster.run(for: .seconds(3))
    }

    private var outdated: [NodeID] {
        cluster.ids.filter {
            cluster[$0].isUp && cluster.core($0).keyStanding == .outdated(valid: [2])
        }
    }

    @Test(arguments: [3, 5, 7])
    mutating func anInstallationOutdatesNodesOnlyOnceAMajorityHasTheNewKeys(nodes: Int) {
        begin(nodes: nodes)
        for (count, id) in cluster.ids.enumerated() {
            #expect(outdated == (count > nodes / 2 ? Array(cluster.ids[count...]) : []))
            restart(id, with: Self.newKeys)
        }
        #expect(cluster.ids.allSatisfy { cluster.core($0).keyStanding == .current })
    }

    @Test mutating func keysThatAreChangedByHandOutdateNoNode() {
        begin(nodes: 3)
        for id in cluster.ids { restart(id, with: Self.newKeys) }
        for id in cluster.ids {
            restart(id, with: InstalledKeys(version: 1, fingerprints: [3]))
            #expect(cluster.ids.allSatisfy { cluster.core($0).keyStanding == .current })
        }
    }

    @Test mutating func aNodeThatIsGivenTheNewKeysByHandIsCurrent() {
        begin(nodes: 3)
        for id in cluster.ids.dropLast() { restart(id, with: Self.newKeys) }
        restart(NodeID(3), with: InstalledKeys(fingerprints: [2]))
        #expect(cluster.core(NodeID(3)).keyStanding == .current)
    }

    @Test mutating func aNodeWithoutAMajorityDoesNotKnowWhetherItsKeysAreCurrent() {
        begin(nodes: 3)
        cluster.isolate(NodeID(3))
        cluster.run(for: .seconds(3))
        let standings = cluster.ids.map { cluster.core($0).keyStanding }
        #expect(standings == [.current, .current, .unknown])
    }

    /// A machine may have been off, cut off, or running with a full disk.
    @Test(arguments: UInt64(1)...12)
    mutating func nodesThatWereLeftOutVoteButDoNotLead(seed: UInt64) throws {
        let (nodes, absence) = (seed % 2 == 0 ? 5 : 3, seed % 3 + 1)
        begin(nodes: nodes, seed: seed)
        let leftOut = Array(cluster.ids.suffix(nodes / 2))
        for id in leftOut where absence <= 1 { cluster.crash(id) }
        for id in leftOut where absence == 2 { cluster.isolate(id) }
        for id in cluster.ids where !leftOut.contains(id) { restart(id, with: Self.newKeys) }
        for id in leftOut where absence <= 1 { cluster.start(id) }
        cluster.healNetwork()
        cluster.run(for: .seconds(2))
        for _ in 0..<3 {
            let former = try #require(cluster.leader)
            cluster.crash(former)
            cluster.elect()
            let leader = try #require(cluster.leader)
            #expect(outdated == leftOut && !leftOut.contains(leader))
            cluster.start(former)
            cluster.run(for: .seconds(2))
        }
    }

    @Test mutating func aLeaderHandsOverToANodeWithCurrentKeys() throws {
        begin(nodes: 3)
        for id in cluster.ids.dropFirst() { restart(id, with: Self.newKeys) }
        let former = try #require(cluster.leader)
        _ = cluster.answer(to: .administer(.transferLeadership(to: nil)), at: former)
        cluster.run(for: Milliseconds(100))
        #expect(cluster.leader == cluster.ids.dropFirst().first { $0 != former })
    }

    @Test mutating func anOutdatedNodeWithTheLongestLogLeadsUntilAnotherHasCaughtUp() throws {
        begin(nodes: 3)
        for id in cluster.ids.dropLast() { restart(id, with: Self.newKeys) }
        let former = try #require(cluster.leader)
        let other = try #require(cluster.ids.first { $0 != former })
        cluster.crash(other)
        let sale = cluster.openSale()
        cluster.crash(former)
        cluster.start(other)
        cluster.run(for: .seconds(10))
        #expect(cluster.leader == other && outdated == [NodeID(3)])
        #expect(cluster.core(other).inventory.counts(of: sale.event) != nil)
    }
}
