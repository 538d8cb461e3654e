import Inventory
import Primitives
import Testing

/// Payments that a seller takes without a payment provider.
struct SellerPaymentTests {
    @Test func cashBooksAtOnce() throws {
        var (world, event) = World.withEvent()
        let hold = try world.held(event, [1, 10])
        let order = try #require(world.sell(hold.id, for: 1_400).order)
        #expect(order.status == .confirmed)
        #expect(order.payments.map(\.provider) == ["external"])
        #expect(order.payments.map(\.method) == ["cash"])
        #expect(order.payments.map(\.reference) == ["R-17"])
        #expect(world.state(event, 10) == .booked)
        #expect(world.inventory.openPayments().isEmpty)
        #expect(world.sell(hold.id, for: 1_400).tag == "order confirmed again")
        #expect(world.feed == ["orderConfirmed confirmed 1400 0"])
    }

    /// The buyer has paid twice, and the second payment would go unrecorded.
    @Test func moneyForPaidSeatsIsRefused() throws {
        var (world, event) = World.withEvent()
        let hold = try world.held(event, [1])
        let order = try #require(world.sell(hold.id, for: 500).order)
        let second = world.sell(hold.id, for: 500, key: "other", reference: "R-18")
        #expect(second.refusal == .holdCommitted(order.id))
        // A till that has lost its key reports the same payment again.
        #expect(world.sell(hold.id, for: 500, key: "third").tag == "order confirmed again")
    }

    @Test func anotherAmountOrCurrencyBooksNothing() throws {
        var (world, event) = World.withEvent()
        let hold = try world.held(event, [1])
        #expect(world.sell(hold.id, for: 501).tag == "refused costs 500 EUR")
        #expect(world.sell(hold.id, for: 500, "USD").tag == "refused costs 500 EUR")
        #expect(world.status(hold.id) == .held)
        #expect(world.sell(hold.id, for: 500).tag == "order confirmed")
    }

    @Test func aKeyPaysForOneHold() throws {
        var (world, event) = World.withEvent()
        _ = world.sell(try world.held(event, [1]).id, for: 500)
        let second = try world.held(event, [2])
        #expect(world.sell(second.id, for: 500).tag == "refused key reused")
    }

    @Test func aLapsedHoldIsNotSold() throws {
        var (world, event) = World.withEvent()
        let hold = try world.held(event, [1], ttl: 10)
        world.now = world.now + .seconds(10)
        #expect(world.sell(hold.id, for: 500).tag == "refused expired")
    }

    @Test func refundOfACashPaymentIsConfirmedByHand() throws {
        var (world, event) = World.withEvent()
        let order = try #require(world.sell(try world.held(event, [1]).id, for: 500).order)
        _ = world.cancel(order.id)
        let refund = try #require(world.inventory.dueRefunds().first)
        #expect(refund.isByHand)
        #expect(world.refund(refund.id, .paidOut).tag == "done")
        #expect(world.inventory.refund(refund.id)?.status == .confirmed)
    }

    // MARK: in two steps

    private func checkout(
        _ world: inout World, _ hold: HoldID, _ rule: DeadlineRule = .free
    ) throws -> PaymentDetails {
        try #require(
            world.begin(hold, provider: PaymentRow.external, deadline: .seconds(600), rule).payment)
    }

    @Test func sellersReportBooksTheSeats() throws {
        var (world, event) = World.withEvent()
        let hold = try world.held(event, [1], ttl: 10)
        let payment = try checkout(&world, hold.id)
        world.pass(.seconds(500))
        #expect(world.state(event, 1) == .paymentPending)
        #expect(world.settle(payment.id, isPaid: true).tag == "order confirmed")
        #expect(world.settle(payment.id, isPaid: true).tag == "order confirmed again")
        #expect(world.settle(payment.id, isPaid: false).tag == "refused committed")
        #expect(world.inventory.payment(payment.id)?.reference == "INV-1")
    }

    @Test func seatsAreFreedAtTheDeadlineWithoutASellersReport() throws {
        var (world, event) = World.withEvent()
        let payment = try checkout(&world, try world.held(event, [1]).id)
        world.pass(.seconds(600))
        #expect(world.state(event, 1) == .available)
        #expect(world.inventory.openPayments().isEmpty)
        // The report is late, but nobody has taken the seat.
        #expect(world.settle(payment.id, isPaid: true).tag == "order confirmed")
        #expect(world.state(event, 1) == .booked)
    }

    @Test func lateSellerReportDoesNotTakeAnotherBuyersSeats() throws {
        var (world, event) = World.withEvent()
        let payment = try checkout(&world, try world.held(event, [1, 2]).id)
        world.pass(.seconds(600))
        let other = try world.held(event, [2], user: "other")
        #expect(world.settle(payment.id, isPaid: true).tag == "refused seats unavailable")
        #expect(world.status(other.id) == .held)
        #expect(world.state(event, 1) == .available)
        #expect(world.inventory.dueRefunds().isEmpty)
    }

    @Test func failedSellerPaymentRestoresTheHold() throws {
        var (world, event) = World.withEvent()
        let hold = try world.held(event, [1])
        let payment = try checkout(&world, hold.id)
        #expect(world.settle(payment.id, isPaid: false).tag == "order failed")
        #expect(world.status(hold.id) == .held)
        #expect(world.settle(payment.id, isPaid: false).tag == "order failed again")
        #expect(world.settle(payment.id, isPaid: true).tag == "order confirmed")
    }

    @Test func overdueInvoiceKeepsItsSeatsAndIsReported() throws {
        var (world, event) = World.withEvent()
        let payment = try checkout(&world, try world.held(event, [1]).id, .report)
        world.pass(.seconds(600))
        #expect(world.inventory.totals(at: .zero).overduePayments == 1)
        #expect(world.state(event, 1) == .paymentPending)
        world.pass(.seconds(86_400))
        #expect(world.feed == ["paymentOverdue pending 500 0"])
        #expect(world.settle(payment.id, isPaid: true).tag == "order confirmed")
        #expect(world.inventory.totals(at: .zero).overduePayments == 0)
    }

    @Test func sellerCannotSettleAProvidersPayment() throws {
        var (world, event) = World.withEvent()
        let payment = try world.begun(try world.held(event, [1]).id)
        #expect(world.settle(payment.id, isPaid: true).tag == "refused no payment")
    }

    // MARK: the seller's own prices

    @Test func aSellerSetsWhatEachSeatCosts() throws {
        var (world, event) = World.withEvent()
        let hold = try world.held(event, [1, 2, 10], key: "k", amounts: [300, 0, 950])
        #expect(hold.amount == 1_250)
        #expect(
            world.hold(event, [1, 2, 10], key: "k", amounts: [300, 0, 950]).tag == "hold held again"
        )
        #expect(world.hold(event, [1, 2, 10], key: "k").tag == "refused key reused")
        #expect(world.amend(hold.id, drop: [10]).hold?.amount == 300)
        let order = try #require(world.sell(hold.id, for: 300).order)
        #expect(world.cancel(order.id, seats: [2]).order?.amount == 300)
        #expect(world.inventory.dueRefunds().isEmpty)
        #expect(world.cancel(order.id, seats: [1]).order?.refunded == 300)
    }
}
