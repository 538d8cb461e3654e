import Inventory
import Primitives
import Testing

@Suite struct EventChangeTests {
    @Test func eventTakesTheOrganizersChanges() throws {
        var (world, event) = World.withEvent()
        let outcome = world.change(event) {
            $0.name = "The Other Show"
            $0.startsAt = WallTime(8_000_000)
            $0.onSaleAt = .some(WallTime(1_000))
            $0.offSaleAt = .some(WallTime(7_000_000))
            $0.maxSeatsPerUser = .some(2)
            $0.isListed = false
        }
        #expect(outcome.tag == "event")
        let content = try #require(world.content(event))
        #expect(content.event.name == "The Other Show" && content.event.maxSeatsPerUser == 2)
        #expect(content.event.startsAt == WallTime(8_000_000) && !content.isListed)
        #expect(content.offSaleAt == WallTime(7_000_000) && content.status == .onSale)
        #expect(world.inventory.event(event)?.revision == Revision(1))
        let listed = { (world: World) in
            world.inventory.events(from: nil, to: nil, words: [], after: nil, limit: 9).count
        }
        #expect(listed(world) == 0)
        world.change(event) { $0.isListed = true }
        #expect(listed(world) == 1)
        try world.expectSameAfterRestart()
    }

    @Test func repeatedEventChangeIsAppliedOnce() throws {
        var (world, event) = World.withEvent()
        for _ in 0..<3 { world.change(event) { $0.status = .paused } }
        #expect(world.inventory.event(event)?.revision == Revision(1))
    }

    @Test func lookalikeEventNameCountsAsAChange() throws {
        var (world, event) = World.withEvent()
        world.change(event) { $0.name = "Cafe\u{301}" }
        #expect(world.change(event) { $0.name = "Caf\u{E9}" }.tag == "event")
        #expect(world.content(event)?.event.name.utf8.count == 5)
        #expect(world.change(event) { $0.name = "Caf\u{E9}" }.tag == "event again")
        world.level = .v8
        #expect(world.change(event) { $0.name = "Cafe\u{301}" }.tag == "event again")
        try world.expectSameAfterRestart()
    }

    @Test func eventChangeWithAStaleRevisionIsRefused() throws {
        var (world, event) = World.withEvent()
        _ = try world.held(event, [0])
        let seen = try #require(world.inventory.event(event)?.revision)
        world.change(event) { $0.name = "One" }
        let late = world.change(event) {
            $0.name = "Two"
            $0.seen = seen
        }
        #expect(late.tag == "refused event changedSince")
        // Seats that are sold meanwhile don't count as a change of the event.
        let now = try #require(world.inventory.event(event)?.revision)
        _ = try world.held(event, [1])
        let next = world.change(event) {
            $0.name = "Two"
            $0.seen = now
        }
        #expect(next.tag == "event" && world.content(event)?.event.name == "Two")
    }

    @Test func pausedOrEndedEventSellsNothing() throws {
        var (world, event) = World.withEvent()
        let hold = try world.held(event, [0])
        world.change(event) { $0.status = .paused }
        #expect(world.hold(event, [1]).tag == "refused closed paused")
        #expect(world.release(hold.id).tag == "released")
        world.change(event) { $0.status = .onSale }
        _ = try world.held(event, [1])
        let end = world.now + .seconds(60)
        world.change(event) { $0.offSaleAt = .some(end) }
        _ = try world.held(event, [2])
        world.now = end
        #expect(world.hold(event, [3]).tag == "refused closed onSale")
        world.change(event) { $0.status = .ended }
        #expect(
            world.change(event) { $0.status = .onSale }.tag
                == "refused event final(Inventory.EventStatus.ended)")
        #expect(
            world.change(event) { $0.name = "No" }.tag
                == "refused event final(Inventory.EventStatus.ended)")
        try world.expectSameAfterRestart()
    }

    @Test func eventChangeWithInconsistentTimesIsRefused() throws {
        var (world, event) = World.withEvent()
        let time = World.start + .seconds(60)
        let backwards = world.change(event) {
            $0.onSaleAt = .some(time)
            $0.offSaleAt = .some(time)
        }
        #expect(backwards.tag == "refused event saleWithoutTime")
        let late = world.change(event) { $0.onSaleAt = .some(WallTime(9_000_001)) }
        #expect(late.tag == "refused event saleAfterStart")
        #expect(world.change(event) { $0.prices = [] }.tag.hasPrefix("refused prices"))
        #expect(world.inventory.event(event)?.revision == .zero)
    }

    /// New prices apply only to later holds, even if an earlier hold then releases some seats.
    @Test func priceChangeLeavesEarlierHoldsAlone() throws {
        var (world, event) = World.withEvent()
        let first = try world.held(event, [0, 1, 10])
        #expect(first.amount == 1_900)
        world.change(event) { $0.prices = [SectionPrice(section: "*", amount: 700)] }
        let second = try world.held(event, [2, 3])
        #expect(second.amount == 1_400)
        world.change(event) { $0.prices = [SectionPrice(section: "*", amount: 100)] }
        #expect(world.inventory.hold(first.id)?.amount == 1_900)
        #expect(world.amend(first.id, drop: [1]).hold?.amount == 1_400)
        #expect(world.amend(second.id, drop: [3]).hold?.amount == 700)
        #expect(try world.held(event, [4]).amount == 100)
        try world.expectSameAfterRestart()
    }

    @Test func newSeatLimitCountsSeatsThatUsersAlreadyHave() throws {
        var (world, event) = World.withEvent()
        _ = try world.held(event, [0, 1, 2], user: "ann")
        world.change(event) { $0.maxSeatsPerUser = .some(4) }
        #expect(world.hold(event, [3, 4], user: "ann").tag.hasPrefix("refused limit"))
        _ = try world.held(event, [3], user: "ann")
        try world.expectSameAfterRestart()
        world.change(event) { $0.maxSeatsPerUser = .some(nil) }
        _ = try world.held(event, [4, 5], user: "ann")
        try world.expectSameAfterRestart()
    }
}

@Suite struct CancelledEventTests {
    @Test func cancelledEventReleasesHoldsAndRefundsInSteps() throws {
        var (world, event) = World.withEvent()
        let orders = try (0..<3).map { seat in
            try world.paid(event, [seat], user: "u\(seat)")
        }
        let held = try world.held(event, [7, 8])
        world.change(event) { $0.status = .cancelled }
        #expect(world.hold(event, [4]).tag == "refused closed cancelled")
        #expect(world.begin(held.id).tag == "refused released")
        let due = { (world: inout World) in
            world.inventory.nextDue(event.shard, for: ExpireDue(limit: 1), by: .current)
        }
        #expect(due(&world) == .zero)
        _ = world.expire(event, limit: 1)
        #expect(world.inventory.hold(held.id)?.status == .released)
        #expect(world.inventory.order(orders[0])?.status == .confirmed)
        try world.expectSameAfterRestart()
        _ = world.expire(event, limit: 2)
        _ = world.expire(event, limit: 2)
        #expect(orders.allSatisfy { world.inventory.order($0)?.status == .cancelled })
        #expect(world.inventory.event(event)?.refunds.due == 3)
        #expect(due(&world) != .zero)
        #expect(world.inventory.counts(of: event)?.available == 13)
        #expect(
            world.change(event) { $0.name = "No" }.tag
                == "refused event final(Inventory.EventStatus.cancelled)")
        try world.expectSameAfterRestart()
    }

    /// The organizer sees the total to refund at once, and the total stays correct.
    @Test func cancelledEventReportsItsRefundsFromTheStart() throws {
        var (world, event) = World.withEvent()
        let order = try world.paid(event, [0, 1], user: "ann")
        _ = try world.paid(event, [2], user: "ben")
        // After this exchange, one order has the money of two payments.
        let exchange = SeatExchange(order: order, seats: [SeatIndex(0)], changesHands: true)
        let dearer = try #require(world.hold(event, seats: [10], exchange: exchange).hold)
        _ = world.observe(try world.begun(dearer.id, key: "more"), .succeeded)
        let due = { (outcome: Outcome) -> Int? in
            if case .event(let event, _) = outcome { event.refunds.due } else { nil }
        }
        #expect(due(world.change(event) { $0.status = .cancelled }) == 4)
        for _ in 0..<3 {
            #expect(world.inventory.event(event)?.refunds.due == 4)
            #expect(try world.restored().event(event)?.refunds.due == 4)
            _ = world.expire(event, limit: 1)
        }
        #expect(world.inventory.dueRefundCount == 4)
        _ = world.refund(try #require(world.inventory.dueRefunds().first).id, .succeeded)
        let refunds = try #require(world.inventory.event(event)).refunds
        #expect(refunds.due == 3 && refunds.done == 1)
    }

    /// The provider reports a success after the event is cancelled.
    @Test func latePaymentForACancelledEventIsRefunded() throws {
        var (world, event) = World.withEvent()
        let hold = try world.held(event, [0])
        let payment = try world.begun(hold.id)
        world.change(event) { $0.status = .cancelled }
        _ = world.expire(event)
        #expect(world.inventory.order(payment.order)?.status == .pending)
        _ = world.observe(payment, .succeeded)
        _ = world.expire(event)
        #expect(world.inventory.order(payment.order)?.status == .cancelled)
        #expect(world.inventory.dueRefundCount == 1)
    }
}
