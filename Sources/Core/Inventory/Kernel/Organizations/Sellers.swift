package import Primitives

// Records and looks up an order's seller. A *seller* is an API key that may sell, such as a box
// office's, and is stored as its `Owner.text`. A payment remembers the seller that began it, and
// that seller has sold the order. The API uses this to decide which orders a seller may change, and
// which refunds it may pay out.

extension EventShard {
    /// Records the seller whose command has added the payment.
    mutating func recordSeller(_ seller: String, ofPayment index: PaymentIndex) {
        // After an exchange between events, a stand-in payment (`isMoved`) represents the old
        // seats' money. `receiveMove` has already given it the old seats' seller.
        if payments[index].row.isMoved { return }
        updatePayment(index) { $0.seller = seller }
    }

    /// The seller of the payment that paid for the order. If none has, the seller of its last
    /// payment. A second charge doesn't count, because any seller may report one.
    func seller(ofOrder index: OrderIndex) -> String? {
        let payment =
            payingPayment(ofOrder: index)
            ?? orders[index].payments.last { payment in
                !level.recordsAllCharges
                    || !payments[payment].refunds.contains {
                        refunds[$0].row.reason == RefundReason.secondPayment.rawValue
                    }
            }
        return payment.flatMap { payments[$0].row.seller }
    }

    /// The order's seller, if it has also sold all seats that were exchanged for this order. For
    /// example, if A sold order 1, and B exchanged it for order 2, the result for order 2 is nil.
    func onlySeller(ofOrder index: OrderIndex) -> String? {
        guard let seller = seller(ofOrder: index) else { return nil }
        // Follows the exchanges within this event back to the first order.
        var order = index
        while let former = formerOrder(ofHold: orders[order].row.holdNumber) {
            guard orders.contains(former),
                self.seller(ofOrder: former)?.hasSameUTF8(as: seller) == true
            else { return nil }
            order = former
        }
        // That order may have replaced seats of another event.
        guard let source = moveSource(ofHold: orders[order].row.holdNumber) else { return seller }
        return source.seller?.hasSameUTF8(as: seller) == true ? seller : nil
    }
}

extension Inventory {
    /// Whether this seller has sold the order. Nil if there is no such order. It must also have
    /// sold the seats that were exchanged for it. Otherwise a seller could cancel any order by
    /// exchanging it first.
    package func wasSold(_ id: OrderID, by seller: String) -> Bool? {
        guard let (shardNumber, index) = locate(id) else { return nil }
        return eventShards[shardNumber].onlySeller(ofOrder: index)?.hasSameUTF8(as: seller) ?? false
    }

    /// The seller that began the payment. Nil if a buyer did, if it wasn't recorded, or for a
    /// pay-later order, whose money any seller may collect.
    package func seller(of id: PaymentID) -> String? {
        read(id.shard) { shard in
            let row = shard.paymentIndex(id).map { shard.payments[$0].row }
            let isPayLater = row?.reservedUntil != nil
            return isPayLater ? nil : row?.seller
        }
    }

    /// Whether the order is still to be paid later.
    package func isReserved(_ id: OrderID) -> Bool {
        read(id.shard) { $0.payLaterPayment(ofOrder: $0.orderIndex(id)) } != nil
    }

    /// Whether this seller may pay the refund out. Nil if there is no such refund.
    package func mayBePaidOut(_ id: RefundID, by seller: String) -> Bool? {
        guard let shardNumber = shardNumber(id.shard),
            let index = eventShards[shardNumber].refundIndex(id)
        else {
            return nil
        }
        let payment = eventShards[shardNumber].refunds[index].row.paymentIndex
        return eventShards[shardNumber].payments[payment].row.mayBePaidBack(by: seller)
    }

    /// Whether this seller may make a report that changes what is owed. Such a report could make
    /// another seller pay, so it needs the same right as a payout. True if the rules will refuse
    /// the report anyway.
    package func mayReport(_ command: ShardCommand, in id: ShardID, by seller: String) -> Bool {
        read(id) { shard in
            var index: PaymentIndex?
            if case .settlePayment(let report) = command, report.refundsIfUnused == true {
                index = shard.paymentIndex(report.payment)
                if let index, shard.payments[index].row.reservedUntil != nil { return true }
            } else if case .observeDispute(let report) = command {
                index = shard.disputedPayment(report)
            } else if case .observeRefund(let report) = command, report.claimsSameMoney {
                index = shard.refundIndex(report.refund).flatMap { shard.firstPayment(beside: $0) }
            } else if case .observeRefund(let report) = command, report.payoutStatus == .failed {
                let payout = shard.refundIndex(report.refund)
                    .flatMap { shard.payouts(ofRefund: $0).first(named: report.reference) }
                guard let payout, payout.status != .failed else { return true }
                return payout.isReported(by: seller)
            }
            guard let row = index.map({ shard.payments[$0].row }) else { return true }
            return row.provider != PaymentRow.external || row.mayBePaidBack(by: seller)
        } ?? true
    }
}

extension PaymentRow {
    var isCash: Bool { method == "cash" }

    /// Whether this seller may pay out a refund of the payment. Any seller may return cash. Other
    /// money is only returned by the seller who took it, because it may already be on its way back
    /// from that seller's own system. A seller whose charge was added to the payment took it, too.
    func mayBePaidBack(by seller: String) -> Bool {
        let hasCharged = addedReference != nil && reporter?.hasSameUTF8(as: seller) == true
        var isAllowed = isCash || hasCharged || self.seller?.hasSameUTF8(as: seller) == true
        // A planted bug, which only the simulator can switch on.
        plant(.anyRefundPaidOut) { isAllowed = true }
        return isAllowed
    }
}

// An *attributed* command names the seller that sent it. The rules apply the command as usual, and
// the seller is recorded afterwards.

extension Command {
    /// The same command without its seller.
    package var unattributed: Command {
        if case .attributed(_, let shard, let command) = self {
            .shard(shard, command)
        } else {
            self
        }
    }
}

extension Inventory {
    /// Applies an attributed command. Then records its seller in the payment that it has added, if
    /// any, and in the event's log of who has changed what.
    mutating func apply(
        _ command: ShardCommand, to shard: ShardID, by seller: String, at stamp: WallTime
    )
        -> Outcome
    {
        let shardNumber = shardIndex(shard)
        // Every change of a row changes the shard's digest, and a new payment gets the index
        // `endIndex`. So these two values show afterwards what the command has done.
        let digestBefore = eventShards[shardNumber].digest
        let nextPayment = eventShards[shardNumber].payments.endIndex
        let intent = eventShards[shardNumber].willApplyAttributed(command)
        eventShards[shardNumber].requestingKey = seller
        defer { eventShards[shardNumber].requestingKey = nil }
        let outcome = apply(.shard(shard, command))
        // Refusals, repeated requests, and entries that were already applied leave no trace.
        guard eventShards[shardNumber].digest != digestBefore else { return outcome }
        if eventShards[shardNumber].payments.endIndex > nextPayment, !command.keepsSeller {
            eventShards[shardNumber].recordSeller(seller, ofPayment: nextPayment)
        }
        let now = max(eventShards[shardNumber].clock, stamp)
        eventShards[shardNumber].didApplyAttributed(command, intent, outcome, at: now)
        return outcome
    }
}

extension ShardCommand {
    /// Whether a payment that this command adds has its seller already. A reissue adds a payment of
    /// 0, which keeps the old order's seller (`performReissue`). A report may add a second charge.
    fileprivate var keepsSeller: Bool {
        if case .correctOrder = self { return true }
        if case .settlePayment = self { return true }
        if case .bookOrders = self { return true }
        return false
    }
}
