import Inventory
import NodeCore
import Primitives
import Raft
import Simulation
import Testing

/// Five orders of an archived event, which nodes evict as soon as they can.
@Suite struct ColdOrderTests {
    private var cluster: NodeCluster
    private let sale: NodeSale
    private var orders: [OrderID] = []
    private let leader: NodeID

    init() throws {
        cluster = NodeCluster(nodes: 3) {
            $0.retirement = RetentionPolicy(
                archiveAge: .seconds(10), purgeAge: .seconds(40), stepMax: 2)
            $0.coldOrders.cachedBytesMax = 0
            $0.coldOrders.stepMax = 2
        }
        sale = cluster.openSale()
        for seat in 0..<5 {
            let hold = try #require(
                cluster.answer(to: sale.hold([seat], user: "ann", key: "\(seat)", number: seat))?
                    .hold)
            let answer = cluster.answer(to: sale.purchase(hold.id, key: "\(seat)", number: seat))
            orders.append(try #require(answer?.order).id)
        }
        cluster.run(for: .seconds(12))
        leader = try #require(cluster.leader)
    }

    private var ordersInMemory: [Int] {
        cluster.ids.map { cluster.core($0).inventory.orderCountInMemory }
    }

    @Test mutating func aRefundLoadsItsOrderOnEveryNodeAndEvictsItAgain() {
        #expect(ordersInMemory == [0, 0, 0])
        #expect(
            cluster.answer(to: .cancelOrder(orders[1], refundBits: 1)).summary == "order cancelled")
        cluster.run(for: .seconds(2))
        #expect(ordersInMemory == [0, 0, 0])
        for node in cluster.ids {
            let order = cluster.answer(to: .read(.order(orders[1]), .local), at: node)?.order
            #expect(order?.status == .cancelled && order?.refunded == order?.amount)
        }
        #expect(cluster.safety.violations == [])
    }

    @Test mutating func aUsersOrdersArePagedFromTheFile() throws {
        var found = [OrderID]()
        var query = OrderQuery(user: "ann", after: nil, limit: 2)
        repeat {
            let answer = cluster.answer(to: .read(.orders(query), .local), at: leader)
            guard case .orders(let page)? = answer else {
                Issue.record("the answer is no page of orders")
                return
            }
            found += page.orders.map(\.id)
            query.after = page.next
        } while query.after != nil
        #expect(found == orders)
    }

    @Test mutating func theSaleGoesOnWhileARefundWaitsForTheFile() {
        let live = NodeSale(shardCount: cluster.shardCount, key: "live")
        #expect(
            cluster.answer(to: NodeSale.newEvent(live.event, ttlSeconds: 60)).summary == "event")
        cluster[leader].isStoreStalled = true
        let refund = cluster.submit(.cancelOrder(orders[0], refundBits: 1), to: leader)
        cluster.run(for: Milliseconds(100))
        #expect(cluster.answer(to: live.hold([0], key: "k", number: 9)).summary == "held")
        #expect(cluster.replies[refund] == nil)
        cluster.run(for: .seconds(6))
        #expect(cluster.replies[refund]?.answer.summary == "overloaded")
        cluster[leader].isStoreStalled = false
        let order = cluster.answer(to: .read(.order(orders[0]), .linearizable), at: leader)?.order
        #expect(order?.status == .confirmed)
    }

    /// The sale must not stop while a healthy node and a quorum are there.
    @Test mutating func aLeaderThatCannotLoadTheNextEntrysOrderHandsOver() throws {
        let stuck = try #require(cluster.ids.first { $0 != leader })
        cluster[stuck].hasUnreadableColdOrders = true
        #expect(
            cluster.answer(to: .cancelOrder(orders[0], refundBits: 1)).summary == "order cancelled")
        _ = cluster.answer(to: .administer(.transferLeadership(to: stuck)), at: leader)
        cluster.run(for: .seconds(3))
        #expect(
            cluster[stuck].events.contains { if case .becameLeader = $0 { true } else { false } })
        let live = NodeSale(shardCount: cluster.shardCount, key: "live")
        #expect(
            cluster.answer(to: NodeSale.newEvent(live.event, ttlSeconds: 60)).summary == "event")
    }

    @Test mutating func anUnreadableOrderOfAForgottenEventLetsHoldsExpire() throws {
        let event = sale.event
        for _ in 0..<400 where cluster.core(leader).inventory.stage(of: event) != nil {
            cluster.run(for: Milliseconds(100))
        }
        // A restart leaves the forgotten event's orders in the files.
        for node in cluster.ids {
            cluster.crash(node, .killed)
            cluster[node].hasUnreadableColdOrders = true
        }
        for node in cluster.ids { cluster.start(node) }
        cluster.elect()
        let next = try #require(cluster.leader)
        let sales = (0..<9).map { NodeSale(shardCount: cluster.shardCount, key: "\($0)") }
        let live = sales.filter { $0.event.shard == event.shard }[0]
        _ = cluster.answer(to: NodeSale.newEvent(live.event, ttlSeconds: 1))
        #expect(cluster.answer(to: live.hold([0], key: "k", number: 9)).summary == "held")
        cluster.run(for: .seconds(3))
        #expect(cluster.core(next).inventory.stage(of: event) == nil)
        #expect(cluster.core(next).inventory.activeHolds == 0)
    }
}

@Test func cacheOfColdOrdersCountsTheirMetadata() throws {
    var cluster = NodeCluster(nodes: 1) {
        $0.retirement = RetentionPolicy(archiveAge: .seconds(3), purgeAge: .seconds(99), stepMax: 9)
        $0.coldOrders.cachedBytesMax = 12 << 10
        $0.coldOrders.stepMax = 1
        $0.coldOrders.idleTime = .seconds(99)
    }
    let sale = cluster.openSale()
    let node = NodeID(1)
    let text = String(repeating: "x", count: 100)
    let notes = Annotations(metadata: (10..<30).map { MetadataEntry(key: "\($0)", value: text) })
    for seat in 0..<5 {
        let hold = cluster.answer(to: sale.hold([seat], key: "\(seat)", number: seat))?.hold
        let purchase = sale.purchase(try #require(hold).id, key: "\(seat)", number: seat)
        let order = try #require(cluster.answer(to: purchase)?.order)
        _ = cluster.answer(
            to: .giveOrder(GiveOrder(order: order.id, user: nil, annotations: notes)))
    }
    cluster.run(for: .seconds(5))
    let query = EventOrderQuery(event: sale.event, skipped: 0, status: nil, limit: 9)
    _ = cluster.answer(to: .read(.eventOrders(query), .local), at: node)
    cluster.run(for: Milliseconds(200))
    #expect(cluster.core(node).inventory.coldOrderCount == 5)
    #expect(1...2 ~= cluster.core(node).inventory.orderCountInMemory)
}
