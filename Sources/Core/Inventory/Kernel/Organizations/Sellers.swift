import Primitives

// An order's seller. A *seller* is an API key that may sell, such as a box office's. A payment
// remembers the seller that began it, and that key counts as having sold the order. The API uses
// this to decide which orders a seller may change, and which refunds they may pay out.

extension EventShard {
    /// Called after a command that names its API key has added a payment.
    mutating func recordSeller(_ owner: String, ofPayment index: PaymentIndex) {
        // Money from another event keeps the seller that it had there.
        if payments[index].row.isMoved { return }
        updatePayment(index) { $0.seller = owner }
    }

    /// The key that began the payment that paid for the order, or else its last payment.
    func seller(ofOrder index: OrderIndex) -> String? {
        let payment = payingPayment(ofOrder: index) ?? orders[index].payments.last
        return payment.flatMap { payments[$0].row.seller }
    }

    /// The key that has sold the order, and also all seats that were exchanged for it.
    func onlySeller(ofOrder index: OrderIndex) -> String? {
        guard let seller = seller(ofOrder: index) else { return nil }
        var order = index
        while let former = formerOrder(ofHold: orders[order].row.holdNumber) {
            guard orders.contains(former),
                self.seller(ofOrder: former)?.hasSameUTF8(as: seller) == true
            else { return nil }
            order = former
        }
        guard let source = moveSource(ofHold: orders[order].row.holdNumber) else { return seller }
        return source.seller?.hasSameUTF8(as: seller) == true ? seller : nil
    }
}

extension Inventory {
    /// Whether this key has sold the order. Nil if there is no such order. The key must also have
    /// sold the seats that were exchanged for it. Otherwise a seller could cancel any order by
    /// exchanging it first.
    package func wasSold(_ id: OrderID, by owner: String) -> Bool? {
        guard let (shardNumber, index) = locate(id) else { return nil }
        return eventShards[shardNumber].onlySeller(ofOrder: index)?.hasSameUTF8(as: owner) ?? false
    }

    /// The key that began the payment. Nil if a buyer did, if it wasn't recorded, or for a
    /// pay-later order, which belongs to all tills.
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

    /// Whether a seller with this key may pay the refund out. Nil if there is no such refund.
    package func mayBePaidOut(_ id: RefundID, by owner: String) -> Bool? {
        guard let shardNumber = shardNumber(id.shard),
            let index = eventShards[shardNumber].refundIndex(id)
        else {
            return nil
        }
        let payment = eventShards[shardNumber].refunds[index].row.paymentIndex
        return eventShards[shardNumber].payments[payment].row.mayBePaidBack(by: owner)
    }
}

extension PaymentRow {
    /// Whether this seller may pay out a refund of the payment. Any till may return cash. Other
    /// money is only returned by the seller who took it, because it may already be on its way back
    /// from that seller's own system.
    func mayBePaidBack(by owner: String) -> Bool {
        var isAllowed = method == "cash" || seller?.hasSameUTF8(as: owner) == true
        // A planted bug, which only the simulator can switch on.
        plant(.anyRefundPaidOut) { isAllowed = true }
        return isAllowed
    }
}

// An *attributed* command names the API key that asked for it. The rules apply the command as
// usual, and the key is recorded afterwards.

extension Command {
    /// The same command without its key.
    package var unattributed: Command {
        if case .attributed(_, let shard, let command) = self {
            .shard(shard, command)
        } else {
            self
        }
    }
}

extension Inventory {
    mutating func apply(
        _ command: ShardCommand, to shard: ShardID, by owner: String, at stamp: WallTime
    )
        -> Outcome
    {
        let shardNumber = shardIndex(shard)
        // Remembers the digest and the next payment's index, to see afterwards whether the command
        // has changed anything, and whether it has added a payment.
        let (digest, payment) = (
            eventShards[shardNumber].digest, eventShards[shardNumber].payments.endIndex
        )
        let intent = eventShards[shardNumber].prepareAttributed(command)
        eventShards[shardNumber].requestingKey = owner
        defer { eventShards[shardNumber].requestingKey = nil }
        let outcome = apply(.shard(shard, command))
        // Refusals, repeated requests, and entries that were already applied leave no trace.
        guard eventShards[shardNumber].digest != digest else { return outcome }
        if eventShards[shardNumber].payments.endIndex > payment, !command.isCorrection {
            eventShards[shardNumber].recordSeller(owner, ofPayment: payment)
        }
        let now = max(eventShards[shardNumber].clock, stamp)
        eventShards[shardNumber].finishAttributed(command, intent, outcome, at: now)
        return outcome
    }
}

extension ShardCommand {
    /// A correction leaves the order with its seller.
    fileprivate var isCorrection: Bool { if case .correctOrder = self { true } else { false } }
}
