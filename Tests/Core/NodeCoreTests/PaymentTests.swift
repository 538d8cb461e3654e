import Inventory
import NodeCore
import PaymentProtocol
import Primitives
import Simulation
import Testing

/// Commits, as the node's core handles them.
@Suite struct PaymentTests {
    @Test func aCommitThatIsPaidConfirmsTheOrder() {
        var checkout = Checkout()
        let answer = checkout.commit()
        #expect(answer.summary == "order confirmed")
        #expect(answer?.order?.amount == 5_000)
        #expect(checkout.charged() == 5_000)
        #expect(checkout.hold == .booked)
        #expect(checkout.cluster.safety.violations == [])
    }

    @Test func thePaymentIsCreatedThenConfirmed() {
        var checkout = Checkout()
        checkout.commit()
        let calls = checkout.cluster.provider.log.map(\.summary)
        #expect(calls == ["create", "confirm"])
    }

    @Test func aDeclinedPaymentLeavesTheHold() {
        var checkout = Checkout()
        #expect(checkout.commit(token: "tok_declined").summary == "payment declined")
        #expect(checkout.hold == .held)
        #expect(checkout.commit(token: "tok_declined").summary == "payment declined")
        #expect(checkout.cluster.provider.payments.count == 1)
        #expect(checkout.commit(key: "d", number: 3).summary == "order confirmed")
        #expect(checkout.charged(3) == 5_000)
    }

    @Test func aSlowProviderIsAnswered202AndSettlesLater() {
        var checkout = Checkout()
        let before = checkout.cluster.milliseconds
        #expect(checkout.commit(token: "tok_slow_6000").summary == "under way")
        let waited = checkout.cluster.milliseconds - before
        #expect(2_000...2_200 ~= waited)
        #expect(checkout.order() == .pending)
        checkout.cluster.run(for: .seconds(6))
        #expect(checkout.order() == .confirmed)
        #expect(checkout.cluster.provider.charges.count == 1)
    }

    @Test func purchasesThatWaitForTheBankDoNotFillTheQueue() {
        var checkout = Checkout { $0.queueDepthMax = 4 }
        for _ in 0..<4 {
            _ = checkout.beginPurchase(token: "tok_slow_6000")
            checkout.cluster.run(for: Milliseconds(100))
        }
        #expect(checkout.cluster.core(checkout.leader).requestsInFlight == 4)
        let hold = checkout.sale.hold([2], key: "other", number: 9)
        #expect(checkout.cluster.answer(to: hold).summary == "held")
    }

    @Test func theSameKeyWaitsForItsPayment() {
        var checkout = Checkout()
        let first = checkout.beginPurchase(token: "tok_slow_1000")
        checkout.cluster.run(for: Milliseconds(500))
        let second = checkout.beginPurchase(token: "tok_slow_1000")
        checkout.cluster.run(for: .seconds(3))
        #expect(checkout.summary(first) == "order confirmed")
        #expect(checkout.summary(second) == "order confirmed again")
        #expect(checkout.cluster.provider.charges.count == 1)
        #expect(checkout.commit().summary == "order confirmed again")
    }

    @Test func secondCommitKeyIsRefusedInProgressThenGetsTheSameOrder() {
        var checkout = Checkout()
        let first = checkout.beginPurchase(token: "tok_slow_1000")
        checkout.cluster.run(for: Milliseconds(500))
        #expect(checkout.commit(key: "d", number: 3).summary == "key in progress")
        checkout.cluster.run(for: .seconds(3))
        #expect(checkout.summary(first) == "order confirmed")
        #expect(checkout.commit(key: "d", number: 3).summary == "order confirmed again")
        #expect(checkout.cluster.provider.charges.count == 1)
    }

    @Test func aPendingPaymentLocksTheSeats() {
        var checkout = Checkout(ttlSeconds: 2)
        _ = checkout.beginPurchase(token: "tok_slow_8000")
        checkout.cluster.run(for: .seconds(4))
        #expect(checkout.hold == .paymentPending)
        let release = checkout.cluster.answer(to: .releaseHold(checkout.sale.holdID(1)))
        #expect(release.summary == "payment pending")
        let rival = checkout.cluster.answer(to: checkout.sale.hold([0], key: "r", number: 9))
        #expect(rival.summary == "seats unavailable")
        checkout.cluster.run(for: .seconds(6))
        #expect(checkout.hold == .booked)
    }

    @Test func cancelledOrderIsRefundedOnce() {
        var checkout = Checkout()
        checkout.commit()
        let order = checkout.sale.orderID(2)
        let cancel = WriteOperation.cancelOrder(order, refundBits: 77)
        #expect(checkout.cluster.answer(to: cancel).summary == "order cancelled")
        #expect(checkout.cluster.answer(to: cancel).summary == "order cancelled again")
        checkout.cluster.run(for: .seconds(2))
        #expect(checkout.charged() == 0)
        // The refund has the payment's id, so a restored cluster that cancels again pays nothing.
        #expect(
            checkout.cluster.provider.refunds.keys.map(\.bits)
                == checkout.inventory.order(order)?.payments.map(\.id.bits))
        #expect(checkout.inventory.dueRefunds().isEmpty)
        #expect(checkout.commit().summary == "hold released")
        let again = checkout.cluster.answer(to: checkout.sale.hold([0], key: "n", number: 9))
        #expect(again.summary == "held")
    }

    @Test func aRefundIsTriedUntilTheProviderConfirmsIt() {
        var checkout = Checkout()
        checkout.commit()
        checkout.cluster.provider.isDown = true
        let order = checkout.sale.orderID(2)
        #expect(
            checkout.cluster.answer(to: .cancelOrder(order, refundBits: 7)).summary
                == "order cancelled")
        checkout.cluster.run(for: .seconds(30))
        #expect(checkout.inventory.dueRefunds().count == 1)
        checkout.cluster.provider.isDown = false
        checkout.changeLeader()
        checkout.cluster.run(for: .seconds(10))
        #expect(checkout.inventory.dueRefunds().isEmpty)
        #expect(checkout.charged() == 0)
    }

    /// A flood of lost answers must not become a flood of calls or of memory.
    @Test func callsToAnUnreachableProviderBackOff() {
        var checkout = Checkout()
        checkout.cluster.provider.isDown = true
        checkout.cluster.timings.providerTimeout = Milliseconds(10)
        _ = checkout.beginPurchase()
        checkout.cluster.run(for: .seconds(30))
        let reported = checkout.cluster[checkout.leader].events.compactMap {
            if case .providerUnreachable(let subject, _) = $0 { subject } else { nil }
        }
        #expect(reported == checkout.inventory.openPayments().map { .payment($0.id) })
        #expect(reported.count == 1)
        checkout.cluster.provider.isDown = false
        checkout.cluster.run(for: .seconds(5))
        #expect(checkout.order() == .confirmed)
    }
}

/// Commits that wait for their payment.
@Suite struct PaymentWaiterTests {
    private static func payment(_ number: UInt128) -> PaymentID {
        PaymentID(group: .first, shard: ShardID(0), bits: number)
    }
    private static func time(_ nanoseconds: UInt64) -> MonotonicTime {
        MonotonicTime(nanoseconds: nanoseconds)
    }

    @Test func waitersForAPaymentAreAnsweredTogetherAndOnce() {
        var waiters = PaymentWaiters()
        for (number, replay, payment) in [(1, Replay.first, 1), (2, .first, 2), (3, .replayed, 1)]
            as [(UInt64, Replay, UInt128)]
        {
            let waits = waiters.append(
                (RequestID(number), replay, .zero), payment: Self.payment(payment),
                until: Self.time(9 + number))
            #expect(waits)
        }
        let settled = waiters.removeAll(for: Self.payment(1))
        #expect(settled.map(\.request) == [RequestID(1), RequestID(3)])
        #expect(settled.map(\.replay) == [.first, .replayed])
        #expect(waiters.removeAll(for: Self.payment(1)).isEmpty)
        #expect(waiters.count == 1)
        #expect(waiters.expire(at: Self.time(20)).map(\.0.request) == [RequestID(2)])
        #expect(waiters.count == 0)
    }

    @Test func paymentWaitersTimeOutInOrder() {
        var waiters = PaymentWaiters()
        for number in 1...100 as ClosedRange<UInt64> {
            let waits = waiters.append(
                (RequestID(number), .first, .zero), payment: Self.payment(UInt128(number % 7)),
                until: Self.time(number))
            #expect(waits)
        }
        #expect(waiters.expire(at: Self.time(50)).map(\.0.request.rawValue) == Array(1...50))
        #expect(waiters.count == 50)
        #expect(
            waiters.removeAll(for: Self.payment(0)).map(\.request.rawValue)
                == [56, 63, 70, 77, 84, 91, 98])
        #expect(waiters.expire(at: Self.time(500)).count == 43)
        #expect(waiters.count == 0)
    }

    @Test func onePaymentCannotTakeAllWaiterSlots() {
        var waiters = PaymentWaiters()
        func add(payment: UInt128, until: UInt64) -> Bool {
            waiters.append(
                (RequestID(1), .replayed, .zero), payment: Self.payment(payment),
                until: Self.time(until))
        }
        #expect((1...1_000).count { _ in add(payment: 1, until: 5) } == 16)
        #expect(waiters.count == 16)
        #expect(add(payment: 2, until: 5))
        #expect(waiters.expire(at: Self.time(5)).count == 17)
        #expect(add(payment: 1, until: 6))
    }
}
