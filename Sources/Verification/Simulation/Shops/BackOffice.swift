import Inventory
import NodeCore
import Primitives

/// The staff of a `HostedCheckout`, who are often faster than its provider's notices. They mark
/// payments as paid without a reference, and settle some reviews as the same money. They also end
/// and postpone shows, so that much of the shop's money arrives after its show.
///
/// `LateMoneyCheck` and `Books` judge what becomes of that money.
struct BackOffice {
    private var random: PRNG
    private var showCount = 0
    /// The requests that staff are about to make.
    private var planned: [WriteOperation] = []

    init(_ random: PRNG) { self.random = random }

    mutating func notice(_ payment: PaymentView) {
        guard random.next(below: 2) == 0 else { return }
        let methods = ["cash", HostedCheckout.method, "transfer", nil]
        let report = SettlePayment(
            payment: payment.id, isPaid: true, reference: "", method: methods.pick(&random))
        planned.append(.by(HostedCheckout.office, .settlePayment(report)))
    }

    mutating func notice(_ refund: OpenRefund, of order: OrderView) {
        let first = order.payments.first { $0.status == .succeeded && !$0.isSurplus }
        guard refund.wait == .review, first?.reference == "", random.next(below: 3) > 0 else {
            return
        }
        // The shop uses this reference, too, so some of these payouts are reported as failed.
        let payout = WriteOperation.payOutRefund(
            refund.id, reference: "re 1", method: ObserveRefund.sameMoney)
        planned.append(.by(HostedCheckout.office, payout))
    }

    /// - Parameter now: the log's clock, which may be far from true time.
    mutating func requests(_ sales: ArraySlice<NodeSale>, at now: WallTime) -> [WriteOperation] {
        defer { planned = [] }
        // When a new show opens, the one before it gets its end. The run needs the first show.
        guard sales.count > showCount, let sale = sales.dropFirst().dropLast().last else {
            return planned
        }
        showCount = sales.count
        var change = AmendEvent(event: sale.event)
        change.endsAt = now + Milliseconds(400)
        if random.next(below: 4) == 0 {
            change.startsAt = now + Milliseconds(300)
            change.status = .paused
        }
        return planned + [.amendEvent(change)]
    }
}

extension NodeHistory {
    /// The refunds that staff have tried to settle as the same money.
    var sameMoneyRefunds: Set<RefundID> {
        var found: Set<RefundID> = []
        for call in calls {
            guard case .write(.by(_, .payOutRefund(let id, _, let method, _))) = call.operation,
                method == ObserveRefund.sameMoney
            else { continue }
            found.insert(id)
        }
        return found
    }
}
