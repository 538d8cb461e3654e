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
}
