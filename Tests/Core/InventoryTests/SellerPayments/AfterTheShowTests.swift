import Inventory
import Primitives
import Testing

/// Money that arrives after its lock has ended doesn't buy a show that is over.
struct AfterTheShowTests {
    private static let day = Milliseconds.seconds(86_400)

    private func expectRefund(_ sale: HostedSale) throws {
        #expect(sale.order?.status == .failed)
        #expect(sale.world.state(sale.event, 1) == .available)
        #expect(sale.world.inventory.dueRefunds().map(\.reason) == ["seats_taken"])
        try sale.world.expectSameAfterRestart()
    }

    @Test(arguments: [false, true])
    func chargeAfterTheShowIsRefunded(isPayLater: Bool) throws {
        var sale = try HostedSale(
            lock: isPayLater ? Self.day : .seconds(20), isPayLater: isPayLater)
        sale.pass(to: HostedSale.endOfShow)
        #expect(sale.charge() == "order failed")
        #expect(sale.charge() == "order failed again")
        try expectRefund(sale)
    }

    @Test func lockEndsAtItsDeadlineEvenIfNoEntryHasEndedIt() throws {
        var sale = try HostedSale()
        sale.world.now = HostedSale.endOfShow
        #expect(sale.charge() == "order failed")
        try expectRefund(sale)
    }

    @Test(arguments: [false, true])
    func providersLateSuccessIsRefundedIfTheShowIsOver(isCancelled: Bool) throws {
        var sale = try HostedSale(provider: "simulated", .cancel)
        _ = sale.world.observe(sale.payment, .cancelled)
        if isCancelled {
            sale.world.change(sale.event) { $0.status = .cancelled }
        } else {
            sale.pass(to: HostedSale.endOfShow)
        }
        _ = sale.world.observe(sale.payment, .succeeded)
        try expectRefund(sale)
    }

    @Test func providersSuccessBooksWhileItsSeatsAreLocked() throws {
        var sale = try HostedSale(provider: "simulated", .cancel)
        sale.pass(to: HostedSale.endOfShow)
        _ = sale.world.observe(sale.payment, .succeeded)
        #expect(sale.order?.status == .confirmed)
    }

    @Test(arguments: [-1, 0] as [Int64])
    func showIsOverAtItsOwnEnd(offset: Int64) throws {
        var sale = try HostedSale()
        let end = WallTime(9_500_000)
        sale.world.change(sale.event) { $0.endsAt = end }
        sale.pass(to: end + Milliseconds(offset))
        #expect(sale.charge() == (offset < 0 ? "order confirmed" : "order failed"))
    }

    @Test func chargeBooksAPostponedShow() throws {
        var sale = try HostedSale()
        sale.world.change(sale.event) { $0.status = .paused }
        sale.pass(to: HostedSale.endOfShow + Self.day)
        #expect(sale.charge() == "order confirmed")
    }

    @Test(arguments: [DeadlineRule.free, .report], [FeatureLevel.v15, .current])
    func chargeWithinItsLockBooksAfterTheShowOnlyAtLevel15(rule: DeadlineRule, level: FeatureLevel)
        throws
    {
        var sale = try HostedSale(level: level, lock: rule == .free ? Self.day : .seconds(20), rule)
        sale.pass(to: HostedSale.endOfShow)
        #expect(sale.charge() == (level == .v15 ? "order confirmed" : "order failed"))
    }

    @Test func invoiceIsPaidAfterTheShow() throws {
        var sale = try HostedSale(.report)
        sale.pass(to: HostedSale.endOfShow)
        #expect(sale.markPaid("INV-1", method: "transfer") == "order confirmed")
        #expect(sale.charge("INV-1", method: "transfer") == "order confirmed again")
    }

    @Test(arguments: [FeatureLevel.v15, .current])
    func reportAfterItsLockAndItsShowIsRefusedFromLevel16(level: FeatureLevel) throws {
        var sale = try HostedSale(level: level)
        sale.pass(to: HostedSale.endOfShow)
        let tag = sale.markPaid("R-1", method: "card")
        #expect(tag == (level == .v15 ? "order confirmed" : "refused show over"))
    }

    @Test func chargeForAnArchivedShowKeepsItsOwnReason() throws {
        var sale = try HostedSale()
        try sale.world.letPass(sale.event)
        #expect(sale.world.archive(sale.event).tag == "done")
        #expect(sale.charge() == "order failed")
        #expect(sale.world.inventory.dueRefunds().map(\.reason) == ["event_archived"])
    }

    @Test func chargeForAnExchangeAfterTheShowLeavesTheOldSeat() throws {
        var sale = try HostedSale()
        sale.charge()
        let exchange = SeatExchange(order: sale.payment.order, seats: [SeatIndex(1)])
        let hold = try #require(sale.world.hold(sale.event, seats: [10], exchange: exchange).hold)
        let begun = sale.world.begin(hold.id, key: "more", provider: PaymentRow.external, .free)
        sale.pass(to: HostedSale.endOfShow)
        var report = SettlePayment(
            payment: try #require(begun.payment).id, isPaid: true, reference: "pi_2")
        report.refundsIfUnused = true
        let outcome = sale.world.apply(.shard(sale.event.shard, .settlePayment(report)))
        #expect(outcome.tag == "order failed")
        #expect(sale.world.state(sale.event, 1) == .booked)
        #expect(sale.world.inventory.dueRefunds().map(\.amount) == [400])
    }

    @Test(arguments: [PaymentRow.external, "simulated"])
    func releasedLevelBooksAfterTheShow(provider: String) throws {
        var sale = try HostedSale(level: .v14, provider: provider)
        sale.pass(to: HostedSale.endOfShow)
        if provider == PaymentRow.external {
            sale.charge()
        } else {
            _ = sale.world.observe(sale.payment, .succeeded)
        }
        #expect(sale.order?.status == .confirmed)
    }
}
