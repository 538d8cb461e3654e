import Inventory
import Primitives
import Testing

/// Exchanges between events. The tests take the steps that a leader would.
struct MoveTests {
    private var world: World
    /// The first two are in different shards, and the third is in the first one's.
    private let events: [EventID]
    /// Seats 0 and 1 of the first event, which cost 500 each. Seats from 10 on cost 900.
    private let former: OrderView

    init() throws {
        var (world, first) = World.withEvent()
        let others = (0..<30).map { world.newEvent("other \($0)") }
        let second = try #require(others.first { $0.event.shard != first.shard })
        let third = try #require(others.first { $0.event.shard == first.shard })
        for event in [second, third] { #expect(world.apply(event).tag == "event") }
        events = [first, second.event, third.event]
        former = try #require(try world.paidOrder(first, [0, 1]))
        self.world = world
    }

    private mutating func hold(
        _ seats: [UInt32], at event: Int = 1, for old: [UInt32] = [0], of order: OrderID? = nil
    ) throws -> HoldView {
        let bits = world.bits()
        let exchange = SeatExchange(order: order ?? former.id, seats: old.map(SeatIndex.init))
        var options = HoldOptions()
        (options.move, options.inherited) = try world.inventory.moveSource(
            exchange, to: events[event], for: ("u", "\(bits)"))
        let command = HoldSeats(
            event: events[event],
            hold: HoldID(group: .first, shard: events[event].shard, bits: bits), user: "u",
            key: "\(bits)", seats: seats.map(SeatIndex.init), ttlSeconds: nil, options: options)
        return try #require(world.apply(.shard(events[event].shard, .hold(command))).hold)
    }

    @discardableResult
    private mutating func pledge(_ hold: HoldView) throws -> String {
        world.apply(try #require(world.inventory.pledge(for: hold.id)).command).tag
    }

    /// Takes all steps. Each comes from a node that has just restarted, and is applied twice.
    private mutating func settle() throws {
        for _ in 0..<20 {
            var search = MoveSearch()
            let steps = try world.restored().moveSteps(&search, lookingAt: 100)
            if steps.isEmpty { return }
            for step in steps + steps { world.apply(step) }
        }
        Issue.record("the steps don't end")
    }

    private mutating func move(
        _ seats: [UInt32], at event: Int = 1, for old: [UInt32] = [0], of order: OrderID? = nil
    ) throws -> OrderID {
        let hold = try hold(seats, at: event, for: old, of: order)
        try pledge(hold)
        let outcome = world.begin(hold.id, key: hold.key)
        if let payment = outcome.payment { _ = world.observe(payment, .succeeded) }
        try settle()
        return try #require(world.inventory.hold(hold.id)?.order)
    }

    private var refunds: [Int64] { world.inventory.dueRefunds().map(\.amount).sorted() }

    private func expectBalance(sold: Int64, retained: Int64 = 0) throws {
        for inventory in [world.inventory, try world.restored()] {
            let (total, unbalanced) = inventory.ledger()
            #expect(unbalanced == 0 && total.moved == 0)
            #expect(total.sold == sold && total.retained == retained)
            #expect(total.captured - total.due - total.refunded == sold + retained)
        }
        try world.expectSameAfterRestart()
    }

    @Test mutating func newOrderStaysHotWhileTheOldSeatsArePledgedToIt() throws {
        let hold = try hold([0])
        try pledge(hold)
        #expect(world.begin(hold.id, key: hold.key).tag == "order confirmed")
        world.now = WallTime(20_000_000)
        _ = world.archive(events[1], after: .zero)
        for coldCount in [0, 1] {
            var inventory = try world.restored()
            _ = inventory.makeOrdersCold(in: events[1].shard, atMost: 10)
            #expect(inventory.coldOrderCount == coldCount)
            try settle()
        }
    }

    @Test mutating func oldEventIsPurgedOnlyOnceTheNewOneKnowsOfItsRefund() throws {
        _ = world.cancel(try move([0]))
        try settle()
        _ = world.refund(try #require(world.inventory.dueRefunds().first).id, .succeeded)
        world.now = world.now + .seconds(100 * 365 * 86_400)
        let ages = RetentionPolicy(archiveAge: .zero, purgeAge: .zero, stepMax: 9)
        for stage in [.archived, nil] as [EventStage?] {
            var cursor = 0
            for _ in 0..<20 {
                let step = world.inventory.nextRetirement(ages, from: &cursor, at: world.now)
                if let step { world.apply(step) }
            }
            #expect(world.inventory.stage(of: events[0]) == stage)
            try settle()
            #expect(refunds.isEmpty)
        }
    }

    /// The money has passed all three events. After the payout, the feed lets go of the forgotten
    /// events before the others have learned of it.
    @Test(arguments: [[0], [1], [2], [0, 1], [1, 2], [0, 2]])
    mutating func bouncedRefundCountsOnceWhicheverEventsAreForgotten(forgotten: [Int]) throws {
        let second = try move([2])
        let orders = [former.id, second, try move([3], at: 2, for: [2], of: second)]
        _ = world.cancel(orders[2])
        try settle()
        let refund = try #require(world.inventory.dueRefunds().first).id
        _ = world.refund(refund, .succeeded)
        try settle()
        world.now = WallTime(20_000_000)
        for event in forgotten.map({ events[$0] }) {
            let step = RetireEvent(event: event, ageMinSeconds: 1, limit: 100)
            world.apply(.shard(event.shard, .archiveEvent(step)))
            world.apply(.shard(event.shard, .purgeEvent(step)))
        }
        _ = world.refund(refund, .failed)
        try settle()
        let known = orders.compactMap { world.inventory.order($0) }
        #expect(known.map(\.refundOwed) == [0, 500].suffix(3 - forgotten.count))
        let page = world.inventory.openRefunds(OpenRefundQuery(after: nil, limit: 9), in: nil)
        #expect(page.rows.map(\.refund.creditor?.order) == [known.last?.id])
        try world.expectSameAfterRestart()

        _ = world.refund(refund, .paidOut)
        world.now = world.now + .seconds(60)
        for event in events + events {
            world.apply(.shard(event.shard, .expireDue(ExpireDue(limit: 100, feedSeconds: 1))))
        }
        #expect((world.inventory.refund(refund) == nil) == forgotten.contains(0))
        try settle()
        #expect(refunds.isEmpty)
        #expect(orders.allSatisfy { world.inventory.order($0)?.refundOwed ?? 0 == 0 })
    }

    @Test mutating func removingTheHolderErasesACreditorOfAnotherUser() throws {
        _ = world.cancel(former.id, seats: [0])
        let (ann, nobody) = (TicketHolder(name: "Ann"), TicketHolder())
        // The handover is sent twice.
        let changes =
            [(nil, ann, ann), ("v", nobody, ann), ("v", nobody, ann), (nil, nobody, nil)]
            as [(String?, TicketHolder, TicketHolder?)]
        for (user, holder, creditor) in changes {
            let change = GiveOrder(
                order: former.id, user: user, annotations: Annotations(holder: holder))
            world.apply(.shard(former.id.shard, .giveOrder(change)))
            let refund = try #require(try world.restored().order(former.id)?.openRefunds.first)
            #expect(refund.creditor?.holder == creditor)
        }
    }

    @Test(arguments: [1, 2])
    func moveChargesTheDifference(event: Int) throws {
        var test = self
        let new = try test.move([10], at: event)
        let order = try #require(test.world.inventory.order(new))
        #expect(order.amount == 900 && order.payments.map(\.amount) == [400])
        #expect(order.terms?.move?.order == former.id && order.terms?.move?.seats == ["S-A-1"])
        let old = try #require(try test.world.restored().order(former.id))
        #expect(old.seats == [SeatIndex(1)] && old.successor?.order == new && old.refunded == 0)
        #expect(test.world.state(events[0], 0) == .available)
        #expect(test.world.inventory.changes(after: nil, limit: 99)?.changes.last?.movedTo == new)
        try test.expectBalance(sold: 1_400)

        _ = test.world.cancel(new)
        try test.settle()
        #expect(test.refunds == [400, 500])
        #expect(test.world.inventory.order(new)?.refunded == 900)
        #expect(test.world.inventory.order(former.id)?.refunded == 0)
        #expect(test.world.feed.count { $0.hasPrefix("refund") } == 2)
        try test.expectBalance(sold: 500)
    }

    @Test mutating func disputeMarksEveryOrderThatHasItsMoney() throws {
        let third = try move([3], at: 2, for: [2], of: move([2]))
        let payment = former.payments[0].id
        for status in [Dispute.Status.open, .won] {
            let dispute = Dispute(reference: "dp", status: status, amount: 1_000)
            let report = ObserveDispute(payment: payment, dispute: dispute)
            world.apply(.shard(payment.shard, .observeDispute(report)))
            #expect(world.inventory.order(third)?.isDisputed == (status == .open))
        }
    }

    /// If the new seat is sold between the two steps, the old one stays, and the money is due back.
    @Test(arguments: [false, true])
    func latePaymentPledgesAgain(isSeatTaken: Bool) throws {
        var test = self
        let hold = try test.hold([10])
        try test.pledge(hold)
        let payment = try test.world.begun(hold.id)
        _ = test.world.observe(payment, .cancelled)
        try test.settle()
        let step = test.world.inventory.pledge(forLate: payment.id, reference: "r", by: .current)
        test.world.apply(try #require(step).command)
        if isSeatTaken { _ = try test.world.held(events[1], [10], user: "other") }
        try test.settle()
        #expect(test.refunds == (isSeatTaken ? [400] : []))
        #expect(test.world.state(events[0], 0) == (isSeatTaken ? .booked : .available))
        try test.expectBalance(sold: isSeatTaken ? 1_000 : 1_400)
    }

    @Test mutating func moveRefundsTheSurplus() throws {
        let new = try move([10], for: [0, 1])
        #expect(refunds == [100])
        #expect(world.inventory.order(former.id)?.status == .cancelled)
        #expect(world.inventory.order(former.id)?.successor?.order == new)
        try expectBalance(sold: 900)
    }

    /// The refund goes back through every event and order that the money has passed.
    @Test mutating func refundTracesBackThroughSeveralMoves() throws {
        let second = try move([2, 3], for: [0, 1])
        let exchange = SeatExchange(order: second, seats: [SeatIndex(2)])
        let local = try #require(world.hold(events[1], seats: [4], exchange: exchange).hold)
        let third = try #require(world.begin(local.id, key: "even").order).id
        let fourth = try move([5], at: 2, for: [4], of: third)
        let fifth = try move([6], at: 0, for: [5], of: fourth)
        try expectBalance(sold: 1_000)
        let part = CancelOrder(
            order: fifth, refund: RefundID(beside: fifth, bits: 1), amount: 120)
        world.apply(.shard(fifth.shard, .cancelOrder(part)))
        try settle()
        #expect(world.inventory.dueRefunds().map(\.payment) == former.payments.map(\.id))
        #expect(refunds == [120])
        try expectBalance(sold: 500, retained: 380)
    }

    @Test mutating func pledgedSeatsCannotBeCancelledOrExchanged() throws {
        let (first, second) = (try hold([10]), try hold([11]))
        let exchange = SeatExchange(order: former.id, seats: [SeatIndex(0)])
        let local = try #require(world.hold(events[0], seats: [4], exchange: exchange).hold)
        try pledge(first)
        let refusal = "refused wish seatsPledged"
        #expect(try pledge(second) == refusal)
        #expect(world.cancel(former.id).tag == refusal)
        #expect(world.cancel(former.id, seats: [0]).tag == refusal)
        let gift = GiveOrder(order: former.id, user: "v")
        #expect(world.apply(.shard(former.id.shard, .giveOrder(gift))).tag == refusal)
        #expect(world.begin(local.id, key: "local").tag == "refused released")
        #expect(world.cancel(former.id, seats: [1]).tag == "order confirmed")
        _ = world.release(first.id)
        try settle()
        #expect(try pledge(second) == "done")
    }

    @Test mutating func aPaymentForACancelledShowLeavesTheOldSeats() throws {
        let hold = try hold([10])
        try pledge(hold)
        let payment = try world.begun(hold.id, key: "slow")
        world.change(events[1]) { $0.status = .cancelled }
        _ = world.observe(payment, .succeeded)
        try settle()
        #expect(refunds == [400] && world.state(events[0], 0) == .booked)
        try expectBalance(sold: 1_000)
    }

    @Test mutating func anOrdersNextUserDoesNotLearnWhereSeatsHaveMoved() throws {
        _ = try move([2])
        #expect(world.inventory.order(former.id)?.successor?.changesHands == false)
        world.apply(.shard(former.id.shard, .giveOrder(GiveOrder(order: former.id, user: "v"))))
        #expect(world.inventory.order(former.id)?.successor?.changesHands == true)
    }

    @Test mutating func eachSeatRemembersItsFee() throws {
        for (seat, amount) in [(1, 500), (0, 100)] as [(UInt32, Int64)] {
            let part = CancelSeats(
                order: former.id, seats: [SeatIndex(seat)],
                refund: RefundID(beside: former.id, bits: 1), amount: amount)
            world.apply(.shard(former.id.shard, .cancelSeats(part)))
        }
        let page = try world.restored().orders(
            ofEvent: events[0], skipping: 0, status: nil, limit: 1)
        #expect(
            page?.orders.first?.seats.map { [Int64($0.index.rawValue), $0.refunded] } == [
                [0, 100], [1, 500],
            ])
        try expectBalance(sold: 0, retained: 400)
    }

    @Test mutating func cancelledSeatsCannotBePledged() throws {
        let hold = try hold([10])
        _ = world.cancel(former.id, seats: [0])
        #expect(try pledge(hold) == "refused released")
    }

    /// The old seats are free for other uses once the hold has ended.
    @Test mutating func latePaymentForAMoveIsRefunded() throws {
        let hold = try hold([10])
        try pledge(hold)
        let payment = try world.begun(hold.id, key: "late")
        _ = world.observe(payment, .cancelled)
        try settle()
        _ = world.observe(payment, .succeeded)
        try settle()
        #expect(refunds == [400] && world.state(events[1], 10) == .available)
        try expectBalance(sold: 1_000)
    }

    @Test(arguments: [true, false])
    func aCancelledEventWaitsForThePledge(isPaid: Bool) throws {
        var test = self
        let hold = try test.hold([10])
        try test.pledge(hold)
        let payment = try test.world.begun(hold.id, key: "slow")
        test.world.change(events[0]) { $0.status = .cancelled }
        _ = test.world.expire(events[0])
        #expect(test.refunds == [])
        _ = test.world.observe(payment, isPaid ? .succeeded : .cancelled)
        try test.settle()
        _ = test.world.expire(events[0])
        #expect(test.refunds == [isPaid ? 500 : 1_000])
        try test.expectBalance(sold: isPaid ? 900 : 0)
    }

    @Test(arguments: [false, true])
    func cancellingAMovesNewEventWorksAfterTheOldOneIsArchived(isPurged: Bool) throws {
        var test = self
        _ = try test.move([2])
        test.world.now = WallTime(20_000_000)
        let step = RetireEvent(event: events[0], ageMinSeconds: 1, limit: 100)
        test.world.apply(.shard(events[0].shard, .archiveEvent(step)))
        if isPurged { test.world.apply(.shard(events[0].shard, .purgeEvent(step))) }
        test.world.change(events[1]) { $0.status = .cancelled }
        _ = test.world.expire(events[1])
        try test.settle()
        let refund = try #require(test.world.inventory.dueRefunds().first)
        #expect(test.refunds == [500] && refund.isByHand == isPurged)
        #expect(test.world.inventory.ledger().unbalancedEvents == 0)
        try test.world.expectSameAfterRestart()
    }
}
