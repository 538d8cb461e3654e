import Inventory
import NodeCore
import PaymentProtocol
import Primitives
import Simulation
import Testing

/// The provider has a payment with our payment's id but another amount. Either the key was used
/// before, or one side's books are wrong. The payments here are for 50.00 EUR.
@Suite struct PaymentMismatchTests {
    /// A commit in progress, whose payment's key was used before.
    private static func checkout(
        amount: Int64 = 7_000, currency: String = "EUR",
        status: ProviderPayment.Status = .requiresConfirmation,
        deadline: Milliseconds = .seconds(60)
    ) -> Checkout {
        var checkout = Checkout { $0.paymentDeadline = deadline }
        checkout.cluster.provider.storeForeignPayment(
            checkout.sale.paymentID(2), amount: amount, currency: currency, status: status)
        _ = checkout.beginPurchase()
        return checkout
    }

    /// Nobody else can have the seat, and no money has moved.
    private static func expectLocked(
        _ checkout: inout Checkout, sourceLocation: SourceLocation = #_sourceLocation
    ) {
        let rival = checkout.cluster.answer(to: checkout.sale.hold([0], key: "r", number: 9))
        #expect(rival.summary == "seats unavailable", sourceLocation: sourceLocation)
        #expect(checkout.order() == .pending, sourceLocation: sourceLocation)
        #expect(checkout.hold == .paymentPending, sourceLocation: sourceLocation)
        #expect(checkout.cluster.provider.charges.isEmpty, sourceLocation: sourceLocation)
    }

    private static func alerts(_ checkout: Checkout) -> Int {
        checkout.cluster[checkout.leader].events.count {
            if case .paymentMismatched = $0 { true } else { false }
        }
    }

    @Test(arguments: [(7_000, "EUR"), (4_999, "EUR"), (0, "EUR"), (5_000, "USD")])
    func mismatchedPaymentIsNeverConfirmed(amount: Int64, currency: String) {
        var checkout = Self.checkout(amount: amount, currency: currency)
        checkout.cluster.run(for: .seconds(30))
        Self.expectLocked(&checkout)
        #expect(!checkout.cluster.provider.log.contains { $0.summary == "confirm" })
        #expect(Self.alerts(checkout) == 1)
    }

    /// The next leader knows nothing of what the last one saw.
    @Test func laterLeaderDoesNotConfirmAMismatchedPayment() {
        var checkout = Self.checkout()
        checkout.cluster.run(for: .seconds(3))
        checkout.changeLeader()
        checkout.cluster.run(for: .seconds(10))
        Self.expectLocked(&checkout)
        #expect(!checkout.cluster.provider.log.contains { $0.summary == "confirm" })
        #expect(Self.alerts(checkout) == 1)
    }

    @Test func paymentContinuesOnceTheMismatchIsFixed() {
        var checkout = Self.checkout()
        checkout.cluster.run(for: .seconds(5))
        checkout.cluster.provider.storeForeignPayment(
            checkout.sale.paymentID(2), amount: 5_000, currency: "EUR",
            status: .requiresConfirmation)
        checkout.cluster.run(for: .seconds(5))
        #expect(checkout.order() == .confirmed)
        #expect(checkout.charged() == 5_000)
    }

    /// A result for another amount says nothing about our payment, which may still succeed.
    @Test(arguments: [ProviderPayment.Status.declined, .cancelled, .processing])
    func resultOfAMismatchedPaymentFreesNoSeats(status: ProviderPayment.Status) {
        var checkout = Self.checkout(status: status)
        checkout.cluster.run(for: .seconds(30))
        Self.expectLocked(&checkout)
        #expect(checkout.payment() == .pending)
        #expect(Self.alerts(checkout) == 1)
    }

    @Test(arguments: [ProviderPayment.Status.declined, .cancelled])
    func aWebhookOfAnotherAmountIsKeptAndFreesNothing(status: ProviderPayment.Status) {
        var checkout = Self.checkout(status: status)
        checkout.cluster.provider.isDown = true
        checkout.cluster.run(for: .seconds(1))
        #expect(checkout.payment() == .pending)
        #expect(checkout.cluster.answer(to: .webhook(checkout.webhook())).summary == "done")
        Self.expectLocked(&checkout)
        #expect(checkout.inventory.unmatchedWebhooks == 1)
    }

    /// A contradicting webhook frees no seat, because our payment may still succeed.
    @Test func mismatchedSuccessWebhookWaitsForTheProvidersConfirmation() {
        var checkout = Self.checkout(status: .succeeded)
        checkout.cluster.provider.isDown = true
        checkout.cluster.run(for: .seconds(1))
        #expect(checkout.cluster.answer(to: .webhook(checkout.webhook())).summary == "done")
        #expect(checkout.payment() == .pending)
        #expect(checkout.hold == .paymentPending)
        #expect(checkout.inventory.unmatchedWebhooks == 1)
        checkout.cluster.provider.isDown = false
        checkout.cluster.run(for: .seconds(10))
        #expect(checkout.order() == .failed)
        #expect(checkout.cluster.provider.refunds.map(\.value) == [7_000])
    }

    /// Once cancelled at our request, the payment can take no money, and our key can never create
    /// another. So this result is final.
    @Test func mismatchedPaymentIsCancelledAtTheDeadlineAndFreesTheSeats() {
        var checkout = Self.checkout(deadline: .seconds(5))
        checkout.cluster.run(for: .seconds(15))
        #expect(checkout.payment() == .cancelled)
        #expect(checkout.hold == .expired)
        #expect(checkout.cluster.provider.charges.isEmpty)
        #expect(!checkout.cluster.provider.log.contains { $0.summary == "confirm" })
        let rival = checkout.cluster.answer(to: checkout.sale.hold([0], key: "r", number: 9))
        #expect(rival.summary == "held")
    }

    @Test func whileTheProviderCannotBeAskedToCancelTheSeatsStayLocked() {
        var checkout = Self.checkout(deadline: .seconds(5))
        checkout.cluster.run(for: .seconds(3))
        checkout.cluster.provider.isDown = true
        checkout.cluster.run(for: .seconds(30))
        #expect(checkout.payment() == .cancelling)
        Self.expectLocked(&checkout)
    }

    /// A charge of any amount is recorded, reported and refunded.
    @Test func chargeOfAnotherAmountIsRefunded() {
        var checkout = Self.checkout(status: .succeeded)
        checkout.cluster.run(for: .seconds(5))
        #expect(checkout.order() == .failed)
        #expect(checkout.hold == .held)
        #expect(checkout.cluster.provider.refunds.map(\.value) == [7_000])
        #expect(checkout.charged() == 0)
        #expect(Self.alerts(checkout) == 1)
    }
}
