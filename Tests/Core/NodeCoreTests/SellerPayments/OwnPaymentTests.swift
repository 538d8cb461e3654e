import Inventory
import NodeCore
import Primitives
import Simulation
import Testing

/// A cluster whose shop takes all money itself, and commits that say what they expect to pay.
@Suite struct OwnPaymentTests {
    private func purchase(
        _ hold: HoldID, _ form: PurchaseForm, expecting amount: Int64? = nil, number: Int = 2
    ) -> WriteOperation {
        var payment = NewPayment(
            hold: hold, key: "c", form, paymentBits: NodeSale.bits(number),
            orderBits: NodeSale.bits(number))
        payment.expectedAmount = amount
        return .purchase(payment)
    }

    /// Holds seat 5 for nothing.
    private func freeHold(in checkout: inout Checkout) throws -> HoldID {
        let hold = NewHold(
            event: checkout.sale.event, user: "guest", key: "free", seats: [NodeSale.seat(5)],
            ttlSeconds: nil, amounts: [NodeSale.seat(5): 0], holdBits: 77)
        return try #require(checkout.cluster.answer(to: .hold(hold))?.hold?.id)
    }

    @Test(arguments: ["tok_visa", ""])
    func withOwnACommitThatNeedsAProviderLeavesTheHoldAndItsKey(_ token: String) {
        var checkout = Checkout { $0.paymentProvider = PaymentRow.own }
        #expect(checkout.commit(token: token).summary == "no provider")
        #expect(checkout.hold == .held)
        let paying = purchase(checkout.sale.holdID(1), .paying(seconds: nil))
        #expect(checkout.cluster.answer(to: paying).summary == "seller takes money")
        #expect(checkout.cluster.provider.log.isEmpty)
    }

    @Test func withOwnAFreeHoldIsBookedWhateverItsToken() throws {
        var checkout = Checkout { $0.paymentProvider = PaymentRow.own }
        let commit = purchase(try freeHold(in: &checkout), .token("x"))
        #expect(checkout.cluster.answer(to: commit).summary == "order confirmed")
    }

    @Test func withOwnASeatThatOvertakesAFreeCommitIsNeitherBookedNorLocked() throws {
        var checkout = Checkout { $0.paymentProvider = PaymentRow.own }
        let hold = try freeHold(in: &checkout)
        var change = HoldAmendment(hold: hold, extendSeconds: nil, releaseSeats: [], key: nil)
        change.addSeats = [NodeSale.seat(6)]
        change.seatsMax = 10
        checkout.cluster.submit(.amendHold(change), to: checkout.leader)
        #expect(
            checkout.cluster.answer(to: purchase(hold, .token("x"))).summary == "no provider")
        #expect(checkout.inventory.hold(hold)?.status == .held)
        #expect(checkout.cluster.provider.log.isEmpty)
    }

    @Test(arguments: [
        PurchaseForm.token("tok_visa"), .paying(seconds: 60),
        .paid(method: "cash", reference: "r", amount: 5_000, currency: "EUR"),
    ])
    func aCommitThatExpectsAnotherAmountChargesNothingAndKeepsItsKey(_ form: PurchaseForm) {
        var checkout = Checkout()
        func summary(expecting amount: Int64) -> String {
            checkout.cluster.answer(to: purchase(checkout.sale.holdID(1), form, expecting: amount))
                .summary
        }
        #expect(summary(expecting: 2_500) == "amount changed to 5000")
        #expect(summary(expecting: 0) == "amount changed to 5000")
        #expect(["order confirmed", "seller takes money"].contains(summary(expecting: 5_000)))
        #expect(["order confirmed again", "seller takes money"].contains(summary(expecting: 1)))
    }
}
