import Inventory
import Primitives
import Testing

/// Staff mark a payment as paid without a reference, and then the shop reports a charge for it.
struct StaffWereFirstTests {
    /// Staff's method and the shop's, and what the second charge's refund waits for.
    @Test(
        arguments: [
            ("cash", "card", "payout"), ("cash", "cash", "payout"), ("transfer", "card", "review"),
            (nil, "card", "review"), ("card", nil, "review"), (nil, nil, "review"),
        ] as [(String?, String?, String)], ["staff", "shop"])
    func chargeByAnotherMethodIsASecondCharge(
        row: (recorded: String?, reported: String?, wait: String), key: String
    ) throws {
        var sale = try HostedSale()
        sale.markPaid(method: row.recorded, by: key)
        #expect(sale.charge(method: row.reported) == "order confirmed")
        #expect(sale.charge(method: row.reported) == "order confirmed again")
        #expect(sale.references == ["", "pi_1"])
        #expect(sale.owed == ["\(row.wait) pi_1"])
    }

    @Test(arguments: [false, true])
    func chargeByTheSameMethodGivesThePaymentItsReference(isPayLater: Bool) throws {
        var sale = try HostedSale(isPayLater: isPayLater)
        sale.markPaid(method: "card")
        let ledger = sale.ledger
        sale.charge()
        try sale.world.expectSameAfterRestart()
        sale.world.inventory = try sale.world.restored()
        #expect(sale.references == ["pi_1"])
        #expect(sale.ledger == ledger)
        // Neither staff nor the shop may be told to return the money.
        #expect(sale.markPaid(method: "card") == "order confirmed again")
        #expect(sale.markPaid("pi_1", method: "card", by: "shop") == "order confirmed again")
        #expect(sale.charge() == "order confirmed again")
        _ = sale.world.cancel(sale.payment.order)
        #expect(sale.owed == ["payout pi_1"])
        let refund = try #require(sale.world.inventory.dueRefunds().first)
        #expect(refund.paymentReference == "pi_1")
        #expect(sale.world.inventory.mayBePaidOut(refund.id, by: "shop") == true)
        #expect(sale.world.inventory.mayBePaidOut(refund.id, by: "other") == false)
    }

    @Test func referenceReachesARefundThatIsAlreadyDue() throws {
        var sale = try HostedSale()
        sale.markPaid(method: "card")
        try sale.world.letPass(sale.event)
        _ = sale.world.archive(sale.event)
        _ = sale.world.cancel(sale.payment.order)
        sale.charge()
        #expect(sale.owed == ["payout pi_1"])
        try sale.world.expectSameAfterRestart()
    }

    @Test func chargeAfterTheAddedOneIsDueWithoutAReview() throws {
        var sale = try HostedSale()
        sale.markPaid(method: "card")
        sale.charge()
        #expect(sale.dispute(.lost, of: "pi_2") == "refused no payment")
        sale.charge("pi_2")
        #expect(sale.owed == ["payout pi_2"])
    }

    @Test func releasedLevelTakesTheChargeForARepetition() throws {
        var sale = try HostedSale(level: .v14)
        sale.markPaid(method: "cash")
        #expect(sale.charge() == "order confirmed again")
    }

    // MARK: a review finds that it was the same money

    private func inReview(staffsReference: String = "") throws -> (HostedSale, RefundID) {
        var sale = try HostedSale()
        sale.markPaid(staffsReference, method: nil)
        sale.charge()
        return (sale, try #require(sale.order?.openRefunds.first).id)
    }

    @Test(arguments: ["", "R-17"], [nil, Payout.Status.succeeded])
    func sameMoneyLeavesOneChargeThatRefundsAndDisputesReach(
        staffsReference: String, status: Payout.Status?
    ) throws {
        var (sale, refund) = try inReview(staffsReference: staffsReference)
        for _ in 1...2 { #expect(sale.payOut(refund, status, method: "same_money") == "done") }
        #expect(sale.ledger.map(\.amount) == [500, 500, -500])
        #expect(sale.ledger.first?.reference == staffsReference)
        #expect(sale.charge() == "order confirmed again")
        _ = sale.world.cancel(sale.payment.order)
        #expect(sale.owed == ["payout pi_1"])
        sale.dispute(.lost, of: "pi_1")
        #expect(sale.owed == [])
        #expect(sale.order?.hasLostDispute == true)
        try sale.world.expectSameAfterRestart()
    }

    @Test func sameMoneyReachesAPaymentThatStaffHaveBegun() throws {
        var sale = try HostedSale()
        _ = sale.world.settle(sale.payment.id, isPaid: false)
        sale.world.signer = "staff"
        let begun = sale.world.begin(sale.payment.hold, key: "desk", provider: PaymentRow.external)
        _ = sale.world.settle(try #require(begun.payment).id, isPaid: true)
        sale.charge()
        sale.payOut(try #require(sale.order?.openRefunds.first).id, method: "same_money")
        sale.dispute(.open, of: "pi_1")
        #expect(sale.order?.payments.map(\.disputes.count) == [0, 1])
        // A till that has lost its idempotency key must not be told to return the money.
        let repeated = sale.world.sell(sale.payment.hold, for: 500, reference: "INV-1")
        #expect(repeated.tag == "order confirmed again")
    }

    @Test func failingThePayoutTakesSameMoneyBack() throws {
        var (sale, refund) = try inReview()
        sale.payOut(refund, method: "same_money")
        #expect(sale.references == ["pi_1", "pi_1"])
        sale.payOut(refund, .failed, method: "same_money")
        #expect(sale.references == ["", "pi_1"])
        #expect(sale.owed == ["review pi_1"])
    }

    @Test func secondChargeStillWaitsForReviewAfterALostDisputeIsWon() throws {
        var (sale, _) = try inReview()
        sale.dispute(.lost, of: "pi_1")
        sale.dispute(.won, of: "pi_1")
        #expect(sale.owed == ["review pi_1"])
    }

    @Test func ordinaryPayoutOfASecondChargeMovesNoReference() throws {
        var (sale, refund) = try inReview()
        sale.payOut(refund, method: "card")
        #expect(sale.references == ["", "pi_1"])
    }

    @Test func sameMoneyIsRefusedUnlessItCanBeTrue() throws {
        let refused = "refused notSameMoney"
        var (sale, refund) = try inReview()
        #expect(sale.payOut(refund, .pending, method: "same_money") == refused)
        sale.charge("pi_2")
        sale.payOut(refund, method: "same_money")
        let third = try #require(sale.order?.openRefunds.first).id
        #expect(sale.payOut(third, method: "same_money") == refused)

        (sale, refund) = try inReview()
        sale.dispute(.open, of: "pi_1")
        #expect(sale.payOut(refund, method: "same_money") == refused)

        sale = try HostedSale()
        sale.markPaid(method: "cash")
        sale.charge()
        _ = sale.world.cancel(sale.payment.order)
        for open in try #require(sale.order).openRefunds {
            #expect(sale.payOut(open.id, method: "same_money") == refused)
        }
    }
}
