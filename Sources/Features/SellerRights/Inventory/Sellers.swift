// A payment remembers the key that began it, if that key may sell. That key has sold the order.

extension EventShard {
    /// Called after a signed command has added a payment.
    mutating func noteSeller(_ owner: String, ofPayment index: Int) {
        updatePayment(index) { $0.seller = owner }
    }

    /// The key that began the payment that paid for the order, or else its last payment.
    func seller(ofOrder index: Int) -> String? {
        let payment =
            payingPayment(ofOrder: index) ?? orders[index].payments.last.map { Int($0) - 1 }
        return payment.flatMap { payments[$0].row.seller }
    }

    /// The sellers of the order, and of the exchanged seats whose money it has.
    fileprivate func sellers(ofOrder index: Int) -> [String?] {
        let credits = orders[index].row.terms?.credits ?? []
        return [seller(ofOrder: index)]
            + credits.map { payments[Int($0.paymentNumber) - 1].row.seller }
    }
}

extension Inventory {
    /// Whether this key has sold the order. Nil if there is no such order. The key must also have
    /// sold the seats that were exchanged for it. Otherwise a seller could cancel any order by
    /// exchanging it first.
    package func wasSold(_ id: OrderID, by owner: String) -> Bool? {
        guard let place = place(id.shard), let index = eventShards[place].orderIndex(id) else {
            return nil
        }
        return eventShards[place].sellers(ofOrder: index).allSatisfy {
            $0?.hasSameUTF8(as: owner) ?? false
        }
    }

    /// Whether this key began the payment that is refunded. Nil if there is no such refund.
    package func wasTaken(_ id: RefundID, by owner: String) -> Bool? {
        guard let place = place(id.shard), let index = eventShards[place].refundIndex(id) else {
            return nil
        }
        let payment = Int(eventShards[place].refunds[index].row.paymentNumber) - 1
        return eventShards[place].payments[payment].row.seller?.hasSameUTF8(as: owner) ?? false
    }
}
