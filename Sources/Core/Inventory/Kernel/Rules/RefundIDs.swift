import Primitives

/// The seats that money is refunded for.
struct ReturnedSeats {
    var seats: [SeatIndex]
    /// The seats' total price. Several payments may each hold a part of it.
    var worth: Int64
    /// Seats that were bought in their place.
    var others: [SeatIndex] = []
    /// Set for a goodwill refund, which gives no seat back. It is the digest of the request's
    /// idempotency key.
    var goodwill: UInt128?
}

/// Providers identify refunds by their ids, and make each refund only once. If a cluster was
/// restored from a backup, the provider also knows refunds that the cluster has forgotten. So the
/// id is derived from what is refunded. The same refund gets the same id again and isn't paid
/// twice, and no other refund can be mistaken for it. `ForgottenRefunds.swift` deals with a
/// cancellation that is repeated in another way.
///
/// For example, a payment has paid for A-1 and A-2. Cancelling A-2 always gives the id that is
/// derived from that payment and A-2. If a restore loses the cancellation and staff repeat it, the
/// provider recognises the id, and pays nothing more.
extension EventShard {
    /// The id for a new refund of the fund.
    /// - Parameter id: the id in the command. Only levels without `derivesRefundIDs` use it.
    func refundID(of fund: Fund, for returned: ReturnedSeats, as id: RefundID?) -> RefundID {
        let payment = payments[fund.payment].row
        guard level.derivesRefundIDs else {
            // The payment's own id is reserved for a command that cancels its whole order.
            return id
                ?? freeRefundID(of: RefundID(beside: payment.id, bits: payment.id.bits &+ 1))
        }
        // A refund of the whole payment needs nothing else to tell it apart.
        guard fund.amount < payment.amount else { return freeRefundID(of: payment.id.refund) }
        // The seats alone identify a plain cancellation. Other refunds add what makes them differ.
        var suffix = ""
        if !returned.others.isEmpty || fund.amount != returned.worth {
            let others = returned.others.sorted().map { "\($0.rawValue)" }
            suffix = "=\(fund.amount)>\(others.joined(separator: ","))"
        }
        if let key = returned.goodwill { suffix += "#\(key)" }
        return freeRefundID(of: payment.id.refund(of: returned.seats, suffix))
    }

    /// The first unused id, starting with this one.
    func freeRefundID(of first: RefundID) -> RefundID {
        var id = first
        while refundIndex(id) != nil { id = RefundID(beside: id, bits: id.bits &+ 1) }
        return id
    }
}
