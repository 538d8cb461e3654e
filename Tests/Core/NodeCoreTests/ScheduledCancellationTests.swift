import Inventory
import NodeCore
import Primitives
import Simulation
import Testing

struct ScheduledCancellationTests {
    private static func change(_ sale: NodeSale, to time: WallTime?) -> WriteOperation {
        var change = AmendEvent(event: sale.event)
        change.cancelAt = .some(time)
        return .amendEvent(change)
    }

    @Test func nextLeaderOfAQuietClusterCancelsTheEvent() throws {
        var cluster = NodeCluster(nodes: 3)
        let sale = cluster.openSale()
        let time = cluster.safety.sale.inventory.clock + .seconds(8)
        #expect(cluster.answer(to: Self.change(sale, to: time)).summary == "event")
        cluster.crash(try #require(cluster.leader))
        cluster.run(for: .seconds(6))
        #expect(cluster.safety.sale.inventory.event(sale.event)?.content.status == .paused)
        cluster.run(for: .seconds(3))
        #expect(cluster.safety.sale.inventory.event(sale.event)?.content.status == .cancelled)
    }

    @Test func schedulingWaitsForOlderMembersButSendingAnEventBackDoesNot() {
        var cluster = NodeCluster(nodes: 3) { $0.featureLevel = .v9 }
        let sale = cluster.openSale()
        let time = NodeCluster.epoch + .seconds(600)
        #expect(cluster.answer(to: Self.change(sale, to: time)).summary == "membersAreOlder")
        var sentBack = AmendEvent(event: sale.event)
        sentBack.name = "Other"
        sentBack.endsAt = .some(nil)
        sentBack.cancelAt = .some(nil)
        #expect(cluster.answer(to: .amendEvent(sentBack)).summary == "event")
        let past = cluster.answer(to: Self.change(sale, to: .zero))
        guard case .outcome(.refused(.eventInvalid(.cancellationInThePast)))? = past else {
            Issue.record("\(past.summary)")
            return
        }
    }
}
