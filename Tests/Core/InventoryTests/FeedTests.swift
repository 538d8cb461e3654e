import Inventory
import Primitives
import Testing

/// The feed of changes that a shop's own database follows.
struct FeedTests {
    private static let days = UInt32(86_400)

    private func expire(_ world: inout World, _ event: EventID, keeping seconds: UInt32) {
        let step = ExpireDue(limit: 1_000, feedSeconds: seconds)
        world.apply(.shard(event.shard, .expireDue(step)))
    }

    @Test func feedReaderThatKeepsItsCursorMissesNothing() throws {
        var world = World()
        world.makeVenue()
        // In different shards.
        let events = ["a", "b", "c", "d"].map { world.newEvent($0) }
        for event in events { _ = world.apply(event) }
        var sold: [OrderID] = []
        for seat in UInt32(0)..<3 {
            for event in events {
                let hold = try world.held(event.event, [seat])
                sold.append(try #require(world.sell(hold.id, for: 500, key: "\(seat)").order).id)
            }
        }
        var seen: [OrderID] = []
        var cursor: FeedPosition?
        while true {
            let page = try #require(world.inventory.changes(after: cursor, limit: 5))
            seen += page.changes.compactMap(\.order?.id)
            // Safe to skip: the pages are checked below.
            guard let last = page.last else { break }
            cursor = last
        }
        #expect(seen == sold)
        #expect(world.inventory.feedCount == 12)
    }

    @Test(arguments: [(FeatureLevel.v12, 0), (FeatureLevel.current, 1)])
    func feedReportsAnAmendedVenueFromLevelThirteen(level: FeatureLevel, count: Int) throws {
        var world = World()
        world.level = level
        world.makeVenue()
        let event = world.newEvent("e")
        _ = world.apply(event)
        let start = FeedPosition.end(of: world.index)
        world.now = world.now + .seconds(1)
        world.apply(.system(.amendVenue(AmendVenue(venue: World.venue, name: "Rose"))))
        let page = try #require(world.inventory.changes(after: start, limit: 9))
        #expect(page.changes.filter(\.changesVenue).count == count)
    }

    @Test func oldChangesExpireAndALaggingReaderIsTold() throws {
        var (world, event) = World.withEvent()
        _ = world.sell(try world.held(event, [1]).id, for: 500, key: "1")
        let first = try #require(world.inventory.changes(after: nil, limit: 1)?.last)
        world.now = world.now + .seconds(60)
        _ = world.sell(try world.held(event, [2]).id, for: 500, key: "2")
        let second = try #require(world.inventory.changes(after: first, limit: 1)?.last)
        world.now = world.now + .seconds(60)
        expire(&world, event, keeping: 61)
        #expect(world.inventory.feedCount == 1)
        #expect(world.inventory.changes(after: first, limit: 9)?.changes.count == 1)
        world.now = world.now + .seconds(60)
        expire(&world, event, keeping: 61)
        #expect(world.inventory.feedCount == 0)
        #expect(world.inventory.changes(after: first, limit: 9) == nil)
        #expect(world.inventory.changes(after: second, limit: 9)?.changes.isEmpty == true)
    }

    /// A cancellation is an entry with two changes, and a reader may stop between them.
    @Test(arguments: [(1, false), (2, true)])
    func changesOfOneEntryExpireTogether(read count: Int, missesNothing: Bool) throws {
        var (world, event) = World.withEvent()
        let hold = try world.held(event, [1])
        let order = try #require(world.sell(hold.id, for: 500, key: "1").order)
        let sold = try #require(world.inventory.changes(after: nil, limit: 9)?.last)
        _ = world.cancel(order.id)
        let page = try #require(world.inventory.changes(after: sold, limit: count))
        #expect(page.changes.count == count)
        world.now = world.now + .seconds(60)
        expire(&world, event, keeping: 59)
        #expect(world.inventory.feedCount == 0)
        #expect((world.inventory.changes(after: page.last, limit: 9) != nil) == missesNothing)
    }

    @Test func feedFollowsARefundToItsEnd() throws {
        var (world, event) = World.withEvent()
        let payment = try world.begun(try world.held(event, [1]).id)
        _ = world.observe(payment, .succeeded)
        _ = world.cancel(payment.order)
        let refund = try #require(world.inventory.dueRefunds().first)
        _ = world.refund(refund.id, .succeeded)
        #expect(world.refund(refund.id, .failed).tag == "done")
        #expect(world.inventory.refund(refund.id)?.isByHand == true)
        #expect(world.inventory.dueRefunds().count == 1)
        // A late message.
        _ = world.refund(refund.id, .succeeded)
        #expect(world.inventory.dueRefunds().count == 1)
        _ = world.refund(refund.id, .paidOut)
        #expect(world.inventory.dueRefunds().isEmpty)
        #expect(
            world.feed == [
                "orderConfirmed confirmed 500 0", "refundDue cancelled 500 500",
                "orderCancelled cancelled 500 500", "refundSucceeded cancelled 500 500",
                "refundFailed cancelled 500 500", "refundSucceeded cancelled 500 500",
            ])
    }

    /// Nodes of two versions apply one log.
    @Test func feedIsEmptyWhileMembersAreOlder() throws {
        var (world, event) = World.withEvent()
        world.level = .v4
        let payment = try world.begun(try world.held(event, [1]).id)
        _ = world.observe(payment, .succeeded)
        #expect(world.inventory.feedCount == 0)
    }

    @Test func freeOrderNeedsNoProvider() throws {
        var world = World()
        world.makeVenue()
        var free = world.newEvent("free")
        free.prices = [SectionPrice(section: "*", amount: 0)]
        _ = world.apply(free)
        let hold = try world.held(free.event, [1])
        #expect(world.begin(hold.id).tag == "order confirmed")
        #expect(world.begin(hold.id).tag == "order confirmed again")
        #expect(world.inventory.openPayments().isEmpty)
    }
}
