import Inventory
import Primitives

extension Sale {
    /// Settles every payment, cancels everything that can be cancelled, lets time pass, and
    /// archives and purges the events.
    mutating func finish(_ events: [EventID]) {
        for payment in inventory.openPayments() {
            guard payment.provider == PaymentRow.external else {
                apply(.observePayment(payment.observation(.succeeded)))
                continue
            }
            for isPaid in [true, false] {
                apply(
                    .settlePayment(
                        SettlePayment(payment: payment.id, isPaid: isPaid, reference: "end")))
            }
        }
        var search = MoveSearch()
        for _ in 0..<2 {
            for case .shard(_, let step) in inventory.moveSteps(&search, lookingAt: 1_000) {
                apply(step)
            }
        }
        for event in events {
            var change = AmendEvent(event: event)
            change.status = .cancelled
            apply(.amendEvent(change))
        }
        pass(.seconds(100_000))
        expire()
        for refund in inventory.dueRefunds() {
            let reference = inventory.openRefund(refund.id)?.payoutReference ?? "r"
            let report = ObserveRefund(refund: refund.id, reference: reference, status: .paidOut)
            apply(.observeRefund(report))
        }
        for event in events { forget(event) }
        pass(.seconds(1))
        // Each step purges one event's rows, once the feed no longer refers to the event.
        let step = ExpireDue(limit: .max, replayWindowSeconds: 0, feedSeconds: 0)
        var written: Int
        repeat {
            written = deltas.count
            apply(.expireDue(step))
        } while deltas.count > written
    }

    /// Archives and purges the event as far as possible.
    private mutating func forget(_ event: EventID) {
        let step = RetireEvent(event: event, ageMinSeconds: 0, limit: 50)
        while let stage = inventory.stage(of: event) {
            let written = deltas.count
            apply(stage == .archived ? .purgeEvent(step) : .archiveEvent(step))
            if deltas.count == written { return }
        }
    }
}
