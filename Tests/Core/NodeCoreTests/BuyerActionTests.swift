import Inventory
import NodeCore
import PaymentProtocol
import Primitives
import Simulation
import Testing

/// Buyers keep their seats while they complete an action at the provider, such as 3-D Secure.
@Suite struct BuyerActionTests {
    private func action(_ answer: Answer?) -> (PaymentAction, WallTime)? {
        guard case .paymentAwaits(_, .buyer(let action, let until))? = answer else { return nil }
        return (action, until)
    }

    @Test func buyerLearnsOfTheActionAtOnceAndGetsMoreTime() throws {
        var checkout = Checkout { $0.paymentDeadline = .seconds(5) }
        let before = checkout.cluster.milliseconds
        let (_, until) = try #require(action(checkout.commit(token: "tok_3ds_60000")))
        #expect(checkout.cluster.milliseconds - before < 1_000)
        let payment = try #require(checkout.inventory.payment(checkout.sale.paymentID(2)))
        #expect(payment.deadline == until)
        #expect(!payment.reference.isEmpty)
        checkout.cluster.run(for: .seconds(50))
        #expect(checkout.hold == .paymentPending)
    }

    @Test func returningBuyerCompletesThePaymentWithTheSameKey() {
        var checkout = Checkout()
        #expect(checkout.commit(token: "tok_3ds_1000").summary == "buyer must act")
        #expect(checkout.commit(token: "tok_3ds_1000").summary == "buyer must act")
        checkout.cluster.run(for: .seconds(1))
        let before = checkout.cluster.milliseconds
        #expect(checkout.commit(token: "tok_3ds_1000").summary == "order confirmed again")
        #expect(checkout.cluster.milliseconds - before < 1_000)
        #expect(checkout.cluster.provider.charges.count == 1)
    }

    /// The buyer closes the shop's page after paying.
    @Test func orderIsConfirmedEvenIfTheBuyerNeverReturns() {
        var checkout = Checkout()
        #expect(checkout.commit(token: "tok_3ds_1000").summary == "buyer must act")
        checkout.cluster.run(for: .seconds(25))
        #expect(checkout.order() == .confirmed)
    }

    @Test func inactiveBuyerLosesTheSeatsOnceTheProviderCancels() {
        var checkout = Checkout { $0.paymentActionTimeout = .seconds(20) }
        #expect(checkout.commit(token: "tok_3ds_").summary == "buyer must act")
        checkout.cluster.run(for: .seconds(15))
        checkout.cluster.provider.isDown = true
        checkout.cluster.run(for: .seconds(15))
        #expect(checkout.payment() == .cancelling)
        #expect(checkout.hold == .paymentPending)
        checkout.cluster.provider.isDown = false
        checkout.cluster.run(for: .seconds(15))
        #expect(checkout.payment() == .cancelled)
        #expect(checkout.hold == .expired)
    }

    /// Otherwise a buyer could keep the seats forever by retrying.
    @Test func actionDeadlineIsExtendedOnlyOnce() throws {
        var checkout = Checkout { $0.paymentActionTimeout = .seconds(20) }
        let (_, first) = try #require(action(checkout.commit(token: "tok_3ds_")))
        checkout.cluster.run(for: .seconds(11))
        let (_, second) = try #require(action(checkout.commit(token: "tok_3ds_")))
        #expect(first == second)
    }

    /// The next leader looks the payment up, and never creates it again.
    @Test func nextLeaderContinuesWithTheProvidersID() throws {
        var checkout = Checkout()
        #expect(checkout.commit(token: "tok_3ds_2000").summary == "buyer must act")
        let calls = checkout.cluster.provider.log.count
        checkout.changeLeader()
        checkout.cluster.run(for: .seconds(15))
        #expect(checkout.order() == .confirmed)
        let later = checkout.cluster.provider.log.dropFirst(calls).map(\.summary)
        #expect(!later.contains("create"))
        #expect(later.contains("confirm"))
    }

    /// Hundreds act at once, and the provider allows few calls. A returning buyer needn't wait.
    @Test func providerIsPolledLessOftenUntilTheBuyerReturns() {
        var checkout = Checkout { $0.paymentActionTimeout = .seconds(600) }
        #expect(checkout.commit(token: "tok_3ds_").summary == "buyer must act")
        let begun = checkout.cluster.provider.log.count
        checkout.cluster.run(for: .seconds(120))
        let polls = checkout.cluster.provider.log.count - begun
        #expect(polls == 4)
        checkout.commit(token: "tok_3ds_")
        checkout.cluster.run(for: .seconds(1))
        #expect(checkout.cluster.provider.log.count == begun + polls + 1)
    }

    @Test func paymentTokenIsNotSentAgain() throws {
        var checkout = Checkout()
        checkout.commit(token: "tok_3ds_100")
        checkout.cluster.run(for: .seconds(15))
        let tokens = checkout.cluster.provider.log.compactMap { call -> String? in
            if case .confirm(let payment) = call.request { payment.token } else { nil }
        }
        #expect(tokens == ["tok_3ds_100", ""])
    }

    @Test func failedRefundIsLeftForManualPayout() throws {
        var checkout = Checkout()
        checkout.commit(token: "tok_refund_fails")
        let cancellation = WriteOperation.cancelOrder(checkout.sale.orderID(2), refundBits: 9)
        _ = checkout.cluster.answer(to: cancellation)
        checkout.cluster.run(for: .seconds(5))
        let refund = try #require(checkout.inventory.dueRefunds().first)
        #expect(refund.isByHand)
        #expect(checkout.cluster.provider.log.filter { $0.summary == "refund" }.count == 1)
        let payout = WriteOperation.payOutRefund(refund.id, reference: "bank transfer 7")
        #expect(checkout.cluster.answer(to: payout).summary == "done")
        #expect(checkout.inventory.dueRefunds().isEmpty)
        #expect(checkout.cluster.answer(to: payout).summary == "done")
    }
}
