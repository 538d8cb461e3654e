import Primitives

/// The seats that money is refunded for.
struct ReturnedSeats {
    var seats: [SeatIndex]
    /// The seats' total price. Several payments may each hold a part of it.
    var worth: Int64
    /// Seats that were bought in their place.
    var others: [SeatIndex] = []
    /// If no seat is given back, the digest of the request's key.
    var goodwill: UInt128?
}

/// Providers identify refunds by their ids, and make each refund only once. If a cluster was
/// restored from a backup, the provider also knows refunds that the cluster has forgotten. So the
/// id is derived from what is refunded. The same refund gets the same id again and isn't paid
/// twice, and no other refund can be mistaken for it. `ForgottenRefunds.swift` deals with a
/// cancellation that is repeated in another way.
extension EventShard {
    /// - Parameter id: the id in the command, which an earlier rule uses.
    func refundID(of fund: Fund, for returned: ReturnedSeats, as id: RefundID?) -> RefundID {
        let payment = payments[fund.payment].row
        guard level.derivesRefundIDs else {
            // The payment's own id is reserved for a command that cancels its whole order.
            return id
                ?? freeRefundID(of: RefundID(beside: payment.id, bits: payment.id.bits &+ 1))
        }
        guard fund.amount < payment.amount else { return freeRefundID(of: payment.id.refund) }
        var terms = ""
        if !returned.others.isEmpty || fund.amount != returned.worth {
            let others = returned.others.sorted().map { "\($0.rawValue)" }
            terms = "=\(fund.amount)>\(others.joined(separator: ","))"
        }
        if let key = returned.goodwill { terms += "#\(key)" }
        return freeRefundID(of: payment.id.refund(of: returned.seats, terms))
    }

    /// The first unused id, starting with this one.
    func freeRefundID(of first: RefundID) -> RefundID {
        var id = first
        while refundIndex(id) != nil { id = RefundID(beside: id, bits: id.bits &+ 1) }
        return id
    }
}
