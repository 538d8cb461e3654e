import Primitives

// A payment remembers the key that began it, if that key may sell. That key has sold the order.

extension EventShard {
    /// Called after a signed command has added a payment.
    mutating func noteSeller(_ owner: String, ofPayment index: PaymentIndex) {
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
        guard let (place, index) = locate(id) else { return nil }
        return eventShards[place].onlySeller(ofOrder: index)?.hasSameUTF8(as: owner) ?? false
    }

    /// The key that began the payment. Nil if a buyer did, if it wasn't recorded, or for a
    /// pay-later order, which belongs to all tills.
    package func seller(of id: PaymentID) -> String? {
        read(id.shard) { shard in
            let row = shard.paymentIndex(id).map { shard.payments[$0].row }
            return row?.reservedUntil == nil ? row?.seller : nil
        }
    }

    /// Whether the order is still to be paid later.
    package func isReserved(_ id: OrderID) -> Bool {
        read(id.shard) { $0.laterPayment(ofOrder: $0.orderIndex(id)) } != nil
    }

    /// Whether a seller with this key may pay the refund out. Nil if there is no such refund.
    package func mayBePaidOut(_ id: RefundID, by owner: String) -> Bool? {
        guard let place = place(id.shard), let index = eventShards[place].refundIndex(id) else {
            return nil
        }
        let payment = eventShards[place].refunds[index].row.paymentIndex
        return eventShards[place].payments[payment].row.mayBePaidBack(by: owner)
    }
}

extension PaymentRow {
    /// Any till can hand out cash. Other money may be on its way back from its seller's own system.
    func mayBePaidBack(by owner: String) -> Bool {
        method == "cash" || seller?.hasSameUTF8(as: owner) == true
            || Mutant.anyRefundPaidOut.isPlanted
    }
}
