package import Primitives

// The ledger has no table of its own. Its rows, the *movements*, are derived from each payment and
// its refunds. For example, a payment of 100 EUR with a confirmed refund of 40 EUR has two
// movements, of +100 EUR and -40 EUR. A refund that is still due has none.

/// Money that has come in or gone out for a payment.
package struct Movement: Hashable, Sendable {
    package enum Kind: String, CaseIterable, Sendable, FieldValue {
        case payment, refund
        /// The money of a refund or a payout has come back.
        case refundReturned = "refund_returned"
        /// A refund that a person has paid.
        case payout
        case disputeLost = "dispute_lost"
        /// The money of a lost dispute has come back.
        case disputeWon = "dispute_won"
        package static var blank: Kind { .payment }
    }

    package var kind = Kind.payment
    package var at = WallTime.zero
    /// In minor units, and negative if the money went out.
    package var amount: Int64 = 0
    /// The reference of the refund or the dispute. It is empty for a payment.
    package var reference = ""
    /// The refund's number, or 0.
    var refund: UInt64 = 0
    /// The API key that has handled the money, if that isn't the payment's seller.
    var seller: String?
    /// Orders movements with the same time. It is the log entry's index if an earlier entry has the
    /// same time, and otherwise 0. Without it, a movement could sort before one that somebody has
    /// already read.
    var entry: UInt64 = 0

    /// Before payouts had a `method`, their reference began with this, followed by the method.
    static let methodPrefix = "box office: "

    var formerMethod: String? {
        reference.hasPrefix(Self.methodPrefix)
            ? String(reference.dropFirst(Self.methodPrefix.count)) : nil
    }
}

extension [Movement] {
    /// The money that has moved for this refund. It is negative if the buyer has got some.
    func total(of refund: RefundRow) -> Int64 {
        reduce(0) { $0 + ($1.refund == refund.number ? $1.amount : 0) }
    }
}

extension Movement: FieldValue {
    package static var blank: Self { Self() }
    package mutating func visit<V: FieldVisitor>(
        _: StaticString, _ visitor: inout V
    ) throws(V.Failure) {
        try visitor.field("type", &kind)
        try visitor.field("at", &at)
        try visitor.field("amount", &amount)
        try visitor.field("reference", &reference)
        try visitor.field("refund_no", &refund)
        try visitor.field("seller", &seller)
        try visitor.field("log_index", &entry)
    }
}

extension PaymentRow {
    /// The payment's movements, oldest first. Everything that shows money begins here.
    ///
    /// Derived movements only have times at which the payment or a refund was settled. The files'
    /// index of cold orders by time relies on that.
    func movements(with refunds: [RefundRow]) -> [Movement] {
        if let storedMovements { return storedMovements }
        let paidAt = settledAt ?? createdAt
        // Money that didn't pay for the order (surplus) is refunded in full. It may differ from the
        // payment's amount, so the refund says how much was taken.
        let taken = refunds.last(where: \.isSurplus)?.amount ?? (status == .succeeded ? amount : 0)
        let losses = disputes.filter { $0.status == .lost && $0.amount > 0 }.map { dispute in
            let confirmation = refunds.first { $0.reference == dispute.reference }
            return Movement(
                kind: .disputeLost, at: confirmation?.settledAt ?? paidAt, amount: -dispute.amount,
                reference: dispute.reference)
        }
        let capture = Movement(at: paidAt, amount: taken, entry: UInt64(clamping: paidEntry))
        // After an exchange between events, a stand-in payment (`isMoved`) represents money that
        // the old event's payment took, so it has no movement of its own.
        return (taken > 0 && !isMoved ? [capture] : [])
            + (refunds.compactMap(movement) + losses).sorted { $0.at < $1.at }
    }

    /// Nil if the refund is still due, was paid by another event's payment, or was settled by a
    /// dispute.
    private func movement(of refund: RefundRow) -> Movement? {
        guard let time = refund.settledAt, !isMoved || refund.failedAt != nil,
            !hasDispute(refund.reference)
        else { return nil }
        let isByHand =
            provider == Self.external || refund.failedAt != nil
            || refund.reference.hasPrefix(Movement.methodPrefix)
        return Movement(
            kind: isByHand ? .payout : .refund, at: time, amount: -refund.amount,
            reference: refund.reference, refund: refund.number)
    }

    /// Whether the reference is that of one of the payment's disputes. A refund that is confirmed
    /// with such a reference has moved no money of its own.
    func hasDispute(_ reference: String) -> Bool { disputes.contains { $0.reference == reference } }
}

extension ColdOrder {
    /// The times of the order's movements, rising and without duplicates.
    package var movementTimes: [WallTime] {
        let all = payments.flatMap { payment in
            payment.movements(with: refunds.filter { $0.paymentNumber == payment.number })
        }
        return Set(all.map(\.at)).sorted()
    }
}
