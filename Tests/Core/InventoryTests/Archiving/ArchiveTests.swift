import Inventory
import Primitives
import Testing

@Suite struct ArchiveTests {
    @Test func eventIsNeverArchivedEarly() throws {
        var (world, event) = World.withEvent()
        let startsAt = try #require(world.inventory.event(event)).content.event.startsAt
        _ = world.archive(event)
        world.now = startsAt + World.day + Milliseconds(-1)
        _ = world.archive(event)
        #expect(world.inventory.stage(of: event) == .live)
        world.now = startsAt + World.day
        _ = world.archive(event)
        #expect(world.inventory.stage(of: event) == .archived)
    }

    /// An organizer who creates an event with a start in the distant past still has time to sell.
    @Test func archiveAgeCountsFromCreationIfThatIsAfterTheStart() {
        var world = World()
        world.makeVenue()
        let late = world.newEvent("late", startsAt: WallTime(-9_000_000_000))
        _ = world.apply(late)
        _ = world.archive(late.event)
        #expect(world.inventory.stage(of: late.event) == .live)
        world.pass(World.day)
        _ = world.archive(late.event)
        #expect(world.inventory.stage(of: late.event) == .archived)
    }

    @Test func archivingWaitsForOpenHoldsAndPayments() throws {
        var (world, event) = World.withEvent()
        world.keepSelling(event)
        try world.letPass(event)
        let hold = try world.held(event, [0])
        _ = world.archive(event)
        #expect(world.inventory.stage(of: event) == .live, "a hold is live")
        let payment = try world.begun(hold.id)
        _ = world.archive(event)
        #expect(world.inventory.stage(of: event) == .live, "a payment is open")
        _ = world.observe(payment, .succeeded)
        _ = world.cancel(payment.order)
        _ = world.archive(event)
        #expect(world.inventory.stage(of: event) == .live, "a refund is due")
        world.confirmRefunds()
        _ = world.archive(event)
        #expect(world.inventory.stage(of: event) == .archived)
    }

    @Test func archivedEventRefusesEveryWrite() throws {
        var (world, event) = World.withEvent(maxSeatsPerUser: 9)
        world.keepSelling(event)
        try world.letPass(event)
        let paid = try world.booked(event, [0, 1])
        let ended = try world.held(event, [2], key: "ended")
        _ = world.release(ended.id)
        _ = world.archive(event)
        for hold in [paid.hold, ended.id] {
            #expect(world.release(hold).tag == "refused archived")
            #expect(world.amend(hold, extend: 5).tag == "refused archived")
            #expect(world.begin(hold).tag == "refused archived")
            #expect(world.inventory.hold(hold) == nil)
            #expect(world.inventory.refusal(ofMissing: hold) == .eventArchived)
        }
        #expect(world.hold(event, [3]).tag == "refused archived")
        #expect(world.hold(event, [2], key: "ended").tag == "refused archived")
        #expect(world.block(event, [4]).tag == "refused archived")
    }

    @Test func archivedEventStaysReadableWithItsOrders() throws {
        var (world, event) = World.withEvent()
        let payment = try world.booked(event, [0, 1])
        let before = try #require(world.inventory.order(payment.order))
        try world.letPass(event)
        _ = world.archive(event)
        for _ in 0..<2 {
            let order = try #require(world.inventory.order(payment.order))
            #expect(order.hold == before.hold && order.seats == before.seats)
            #expect(order.status == .confirmed && order.payments == before.payments)
            #expect(world.inventory.orders(ofUser: "u").map(\.id) == [payment.order])
            #expect(world.inventory.event(event)?.content.event.name == "The Show")
            #expect(world.inventory.eventCounts == EventCounts(live: 0, archived: 1))
            world.inventory = try world.tables.restarted()
        }
        #expect(world.tables[event.shard].holds.isEmpty)
        #expect(world.tables[event.shard].seats.isEmpty)
    }

    /// All orders that a page goes through must be in memory together.
    @Test func pageOfAnArchivedEventEndsEarlyIfItsOrdersAreLarge() throws {
        var (world, event) = World.withEvent()
        let annotations = Annotations(metadata: Array(repeating: .blank, count: 24_000))
        for seat in 0..<3 as Range<UInt32> {
            let order = try world.booked(event, [seat], key: "\(seat)").order
            let change = GiveOrder(order: order, user: nil, annotations: annotations)
            world.apply(.shard(event.shard, .giveOrder(change)))
        }
        try world.letPass(event)
        _ = world.archive(event)
        let page = world.inventory.orders(ofEvent: event, skipping: 0, status: .failed, limit: 9)
        #expect(page?.next == 2)
    }

    @Test func archivedEventStillRefundsOrders() throws {
        var (world, event) = World.withEvent()
        let payment = try world.booked(event, [0])
        let declined = try world.begun(try world.held(event, [1]).id, key: "other")
        _ = world.observe(declined, .declined)
        try world.letPass(event)
        _ = world.archive(event)
        #expect(world.cancel(payment.order).tag == "order cancelled")
        #expect(world.observe(declined, .succeeded).tag == "payment succeeded")
        #expect(world.inventory.dueRefunds().map(\.payment) == [payment.id, declined.id])
        // Nothing is purged until the refunds are confirmed.
        _ = world.purge(event)
        #expect(world.inventory.order(payment.order)?.status == .cancelled)
        world.confirmRefunds()
        _ = world.purge(event)
        #expect(world.inventory.order(payment.order) == nil)
    }

    @Test(arguments: [1, 2, 100] as [UInt32])
    func restartDoesNotDisturbArchivingSteps(limit: UInt32) throws {
        var (world, event) = World.withEvent(maxSeatsPerUser: 4)
        for seat in 0..<5 as Range<UInt32> {
            _ = try world.booked(event, [seat], user: "u\(seat % 2)", key: "k\(seat)")
        }
        try world.letPass(event)
        var restarted = world
        var steps = 0
        while world.inventory.stage(of: event) != nil {
            steps += 1
            let isArchived = world.inventory.stage(of: event) == .archived
            for isRestarted in [false, true] {
                var other = isRestarted ? restarted : world
                if isRestarted { other.inventory = try other.tables.restarted() }
                _ =
                    isArchived
                    ? other.purge(event, limit: limit) : other.archive(event, limit: limit)
                if isRestarted { restarted = other } else { world = other }
            }
            #expect(world.inventory.digest == restarted.inventory.digest)
            try #require(steps < 20)
        }
        #expect(steps == 2 * ((5 + Int(limit) - 1) / Int(limit)))
    }
}

@Suite struct PurgeTests {
    @Test func purgeRemovesTheEventAndAllItsRows() throws {
        var (world, event) = World.withEvent()
        let other = world.newEvent("other", startsAt: WallTime(.max))
        _ = world.apply(other)
        let payment = try world.booked(event, [0, 1])
        try world.letPass(event)
        #expect(world.purge(event).tag == "done")
        #expect(world.inventory.stage(of: event) == .live, "it is archived first")
        _ = world.archive(event)
        _ = world.purge(event)
        #expect(world.inventory.event(event) == nil)
        #expect(world.inventory.order(payment.order) == nil)
        #expect(world.inventory.payment(payment.id) == nil)
        #expect(world.inventory.orders(ofUser: "u").isEmpty)
        #expect(world.inventory.refusal(ofMissing: payment.hold) == .notFound(.hold))
        #expect(world.hold(event, [0]).tag == "refused no event")
        #expect(world.purge(event).tag == "refused no event")
        let listed = world.inventory.events(from: nil, to: nil, words: [], after: nil, limit: 9)
        #expect(listed.map(\.content.event.event) == [other.event])
        let shard = world.tables[event.shard]
        #expect(shard.orders.isEmpty && shard.payments.isEmpty && shard.refunds.isEmpty)
        #expect(shard.holds.isEmpty && shard.seats.isEmpty)
    }

    /// A client that reads the feed once a day must still get every change with its details.
    @Test func purgedEventsChangesStayInTheFeed() throws {
        var (world, event) = World.withEvent()
        let payment = try world.booked(event, [0, 1], user: "ann")
        _ = try world.booked(event, [2], user: "ben", key: "other")
        _ = world.cancel(payment.order, seats: [1])
        _ = world.cancel(payment.order)
        world.confirmRefunds()
        world.change(event) { $0.name = "The Last Show" }
        try world.letPass(event, isRead: false)
        _ = world.archive(event)
        let feedLines = world.feedLines
        #expect(feedLines.count == 9)
        _ = world.purge(event, limit: 1)
        for round in 0..<2 {
            #expect(world.feedLines == feedLines)
            #expect(world.inventory.event(event) == nil)
            #expect(world.inventory.order(payment.order) == nil)
            #expect(world.inventory.orders(ofUser: "ann").isEmpty)
            #expect(world.inventory.refusal(ofMissing: payment.hold) == .notFound(.hold))
            #expect(world.inventory.eventCounts.archived == 0)
            #expect(world.hold(event, [0]).tag == "refused no event")
            let listed = world.inventory.events(from: nil, to: nil, words: [], after: nil, limit: 9)
            #expect(listed.count == round)
            // Safe to skip: the rest prepares the second round.
            guard round == 0 else { break }
            world.inventory = try world.tables.restarted()
            world.pass(.zero)
            // A different event with the same id.
            _ = world.apply(world.newEvent("other", startsAt: WallTime(.max)))
        }
        #expect(world.apply(world.newEvent("e", startsAt: WallTime(.max))).tag == "event")
        #expect(world.inventory.event(event)?.content.event.name == "The Show")
        _ = try world.booked(event, [0], user: "ann")
        #expect(Array(world.feedLines.prefix(9)) == feedLines)
        world.inventory = try world.tables.restarted()
        world.pass(.zero)
        #expect(world.inventory.event(event)?.content.event.name == "The Show")
        // When the changes expire, the rows that they refer to are removed.
        world.forgetChanges()
        world.forgetChanges()
        #expect(world.feedLines.isEmpty)
        #expect(world.tables[event.shard].orders.count == 1)
        #expect(world.inventory.orders(ofUser: "ann").count == 1)
        let rows = world.tables[event.shard].events.values
        #expect(rows.filter { $0.content.event == event }.count == 1)
        #expect(try world.tables.restarted().digest == world.inventory.digest)
    }

    /// Banks report failed refunds days later.
    @Test func failedRefundOfAPurgedEventIsStillDue() throws {
        var (world, event) = World.withEvent()
        let payment = try world.booked(event, [0])
        _ = world.cancel(payment.order)
        world.confirmRefunds()
        try world.letPass(event, isRead: false)
        _ = world.archive(event)
        _ = world.purge(event)
        let refund = payment.id.refund
        #expect(world.refund(refund, .failed).tag == "done")
        #expect(world.feedLines.last?.hasPrefix("refundFailed") == true)
        world.forgetChanges()
        #expect(world.inventory.dueRefunds().map(\.id) == [refund], "somebody has to pay it out")
        _ = world.refund(refund, .paidOut)
        world.forgetChanges()
        world.forgetChanges()
        #expect(world.tables[event.shard].orders.isEmpty)
    }

    @Test func purgedEventsNumbersAreNotReused() throws {
        var (world, event) = World.withEvent()
        let payment = try world.booked(event, [0])
        _ = world.cancel(payment.order)
        world.confirmRefunds()
        try world.letPass(event)
        _ = world.archive(event)
        _ = world.purge(event)
        var restarted = world
        restarted.inventory = try world.tables.restarted()
        func goOn(_ world: inout World) throws -> Tables.Shard {
            world.pass(.zero)
            let next = world.newEvent("e", startsAt: world.now)
            #expect(world.apply(next).tag == "event")
            _ = world.cancel(try world.booked(next.event, [0]).order)
            return world.tables[event.shard]
        }
        let (one, two) = (try goOn(&world), try goOn(&restarted))
        #expect(one.digest == two.digest)
        for shard in [one, two] {
            #expect(shard.events.keys.sorted() == [2])
            #expect(shard.holds.keys.sorted() == [2])
            #expect(shard.orders.keys.sorted() == [2])
            #expect(shard.payments.keys.sorted() == [2])
            #expect(shard.refunds.keys.sorted() == [2])
        }
    }

    /// A node may remember an ended hold for longer than the cluster remembers its event.
    @Test func endedHoldMayOutliveItsPurgedEvent() throws {
        var (world, event) = World.withEvent()
        world.keepSelling(event)
        try world.letPass(event)
        let hold = try world.held(event, [0])
        _ = world.release(hold.id)
        _ = world.archive(event)
        _ = world.purge(event)
        for _ in 0..<2 {
            #expect(world.release(hold.id).tag == "refused no hold")
            #expect(world.inventory.hold(hold.id) == nil)
            world.inventory = try world.tables.restarted()
        }
        world.pass(.zero)
        _ = world.apply(world.newEvent("e", startsAt: world.now))
        _ = try world.held(event, [1])
        world.pass(World.replayWindow)
        #expect(world.tables[event.shard].holds.count == 1)
    }
}
