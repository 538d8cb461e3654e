import Inventory
import Primitives
import Testing

// Disputes and decline reasons are both recorded permanently.

extension World {
    fileprivate mutating func dispute(
        _ payment: PaymentDetails, _ status: Dispute.Status, _ reference: String = "dp_1"
    ) -> String {
        let dispute = Dispute(reference: reference, status: status, amount: payment.amount)
        return apply(
            .shard(
                payment.id.shard,
                .observeDispute(ObserveDispute(payment: payment.id, dispute: dispute)))
        ).tag
    }

    fileprivate func disputes(_ payment: PaymentDetails) -> [Dispute.Status] {
        inventory.order(payment.order)?.payments.flatMap(\.disputes).map(\.status) ?? []
    }
}

/// Messages arrive twice, late, and out of order.
@Test(
    arguments: [
        ([.open], ["paymentDisputed"], .open),
        ([.open, .open, .won], ["paymentDisputed", "disputeWon"], .won),
        ([.lost, .open, .lost], ["disputeLost"], .lost),
        ([.lost, .won, .won, .open], ["disputeLost", "disputeWon"], .won),
    ] as [([Dispute.Status], [String], Dispute.Status)])
func disputeIsReportedOnceAndOnlyMovesForward(
    _ reports: [Dispute.Status], _ expectedFeed: [String], _ end: Dispute.Status
) throws {
    var (world, event) = World.withEvent()
    let hold = try world.held(event, [1])
    let payment = try world.begun(hold.id)
    _ = world.observe(payment, .succeeded)
    let money = world.inventory.money(of: event)
    for report in reports { #expect(world.dispute(payment, report) == "done") }
    #expect(world.disputes(payment) == [end])
    #expect(world.feed.dropFirst().map { String($0.prefix { $0 != " " }) } == expectedFeed)
    // The sale is unchanged.
    #expect(world.status(hold.id) == .booked && world.inventory.money(of: event) == money)
    let restored = try world.restored()
    #expect(restored.digest == world.inventory.digest)
    #expect(restored.order(payment.order)?.payments.map(\.disputes.count) == [1])
}

/// The order may have ended long before the bank reports a dispute.
@Test func everyPaymentThatIsKnownCanBeDisputed() throws {
    var (world, event) = World.withEvent()
    let payment = try world.begun(try world.held(event, [1]).id)
    _ = world.observe(payment, .succeeded)
    _ = world.cancel(payment.order)
    #expect(world.dispute(payment, .lost) == "done")
    #expect(world.dispute(payment, .open, "dp_2") == "done")
    #expect(world.disputes(payment) == [.lost, .open])
    var unknown = payment
    unknown.id = PaymentID(beside: event, bits: 99)
    #expect(world.dispute(unknown, .open) == "refused no payment")
}

@Test func disputesPerPaymentAreLimited() throws {
    var (world, event) = World.withEvent()
    let payment = try world.begun(try world.held(event, [1]).id)
    _ = world.observe(payment, .succeeded)
    for number in 1...Dispute.countMax {
        #expect(world.dispute(payment, .open, "dp_\(number)") == "done")
    }
    #expect(world.dispute(payment, .open, "more") == "refused limit disputes(max: 16)")
    #expect(world.dispute(payment, .lost, "dp_16") == "done")
}

/// A retried commit gets the same answer, whatever has happened since.
@Test(arguments: DeclineCause.allCases)
func aDeclinedPaymentKeepsItsReason(cause: DeclineCause) throws {
    var (world, event) = World.withEvent()
    let payment = try world.begun(try world.held(event, [1]).id)
    var report = ObservePayment(
        payment: payment.id, status: .declined, amount: 0, currency: "", reference: "",
        refund: payment.id.refund, cause: cause)
    _ = world.apply(.shard(payment.id.shard, .observePayment(report)))
    func reportedCause(_ inventory: Inventory) -> DeclineCause? {
        guard
            case .refused(.paymentDeclined(let payment))? =
                inventory.outcome(ofPurchase: payment.id, .replayed)
        else { return nil }
        return payment.cause
    }
    #expect(reportedCause(world.inventory) == cause)
    #expect(world.state(event, 1) == .held)
    #expect(reportedCause(try world.restored()) == cause)
    report.cause = .tryAgain
    _ = world.apply(.shard(payment.id.shard, .observePayment(report)))
    #expect(reportedCause(world.inventory) == cause)
    // A late payment for seats that are gone doesn't change the answer.
    _ = world.release(payment.hold)
    _ = try world.held(event, [1], user: "v")
    _ = world.observe(payment, .succeeded)
    #expect(world.inventory.order(payment.order)?.payments.map(\.cause) == [cause])
}
