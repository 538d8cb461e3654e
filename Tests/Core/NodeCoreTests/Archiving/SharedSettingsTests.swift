import Inventory
import NodeCore
import Primitives
import Raft
import Simulation
import Testing
import Wire

/// One node keeps everything for ten times as long as the others.
@Suite struct SharedSettingsTests {
    private static let careful = NodeID(3)
    private var cluster = NodeCluster(nodes: 3) {
        let factor: Int64 = $0.raft.id == careful ? 10 : 1
        $0.retirement = RetentionPolicy(
            archiveAge: .seconds(2 * factor), purgeAge: .seconds(4 * factor), stepMax: 2)
        $0.feedAge = .seconds(3 * factor)
    }

    private mutating func sellASeat() throws -> NodeSale {
        let sale = cluster.openSale()
        let hold = try #require(cluster.answer(to: sale.hold([0], key: "k", number: 0))?.hold)
        _ = try #require(cluster.answer(to: sale.purchase(hold.id, key: "k", number: 0))?.order)
        return sale
    }

    private mutating func state(of sale: NodeSale, after seconds: Int64) throws -> String {
        cluster.run(for: .seconds(seconds))
        let inventory = cluster.core(try #require(cluster.leader)).inventory
        let feed = inventory.changes(after: nil, limit: 9)?.changes ?? []
        let stage = inventory.stage(of: sale.event).map { "\($0)" } ?? "forgotten"
        return stage + (feed.contains { $0.kind == .orderConfirmed } ? ", in the feed" : "")
    }

    @Test mutating func leaderUsesTheLongestValueOfAnyMemberEvenWhileItIsDown() throws {
        let sale = try sellASeat()
        cluster.crash(Self.careful)
        cluster.elect()
        let states = try [12, 12, 12, 12].map { try state(of: sale, after: $0) }
        #expect(states == ["live, in the feed", "archived, in the feed", "archived", "forgotten"])
    }

    @Test mutating func nodeLearnsWhetherOthersHearAMemberThatItDoesNot() throws {
        cluster.elect()
        cluster.cut(from: NodeID(2), to: NodeID(1))
        cluster.run(for: .seconds(5))
        let heard = try #require(cluster.core(NodeID(1)).memberNews[1].silenceAtOthers)
        cluster.crash(NodeID(2))
        cluster.run(for: .seconds(5))
        let unheard = try #require(cluster.core(NodeID(1)).memberNews[1].silenceAtOthers)
        #expect(heard < .seconds(1) && unheard > .seconds(4))
    }

    @Test mutating func leaderDeletesNothingButHoldsUntilItKnowsEveryMembersValue() throws {
        let sale = try sellASeat()
        _ = try #require(cluster.answer(to: sale.hold([1], key: "other", number: 1))?.hold)
        for node in cluster.ids { cluster.crash(node) }
        for node in cluster.ids where node != Self.careful { cluster.start(node) }
        cluster.elect()
        #expect(try state(of: sale, after: 70) == "live, in the feed")
        let leader = cluster.core(try #require(cluster.leader))
        #expect(leader.inventory.counts(of: sale.event)?.held == 0)
        #expect(leader.memberNews.map { $0.settings?.lacksTimes } == [true, true, nil])
        cluster.start(Self.careful)
        #expect(try state(of: sale, after: 5) == "forgotten")
    }
}
