import Primitives

// The command for two corrections that a box office can make, and how a repeated request is
// recognised. A *reissue* replaces an order's ticket codes, for example after a theft. A *goodwill
// refund* returns money while the buyer keeps the seats. `ReissueRules.swift` and
// `GoodwillRules.swift` have their rules.

/// A box office's change to an order that gives no seat back.
package struct OrderCorrection: Hashable, Sendable {
    package enum Action: Hashable, Sendable {
        case reissue(Reissue)
        /// In minor units.
        case refund(Int64)
    }
    package var order: OrderID
    /// The idempotency key, scoped to the order and the kind of action.
    package var key: String
    package var action: Action
    /// The only payment from which a refund may take its money. Nil for any.
    package var payment: PaymentID?
    /// Set if the refund has reached the buyer already, so that it never becomes due.
    package var paid: PaidRefund?
    package init(order: OrderID, key: String, _ action: Action) {
        self.order = order
        self.key = key
        self.action = action
    }

    package mutating func visitAddedFields<Visitor: NumberedFieldVisitor>(
        _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.added(1, "payment_id", &payment, since: .v15)
        try visitor.added(2, "paid", &paid, since: .v16)
    }

    fileprivate var record: CorrectionRecord {
        var record = CorrectionRecord(self)
        if let payment { record.body &+= KeyDigest.of(.correction, payment.text) }
        if let paid { record.body &+= UInt128(paid.fieldsDigest) << 64 }
        return record
    }
}

/// How a person has made a refund before it was recorded, such as in a provider's dashboard.
package struct PaidRefund: Hashable, Sendable, FieldValue {
    /// Nil if it is the payment's method.
    package var method: String?
    package var reference: String
    package init(method: String?, reference: String) {
        self.method = method
        self.reference = reference
    }

    package static var blank: Self { Self(method: nil, reference: "") }
    package mutating func visit<Visitor: FieldVisitor>(
        _: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("method", &method)
        try visitor.field("reference", &reference)
    }
}

/// Gives an order's seats a new order, and so a new link and new codes.
package struct Reissue: Hashable, Sendable {
    /// Both are drawn at random, because anyone who knows either id can read the new order.
    package var order: OrderID
    package var hold: HoldID
    /// Nil for the user who has the order.
    package var user: String?
    package var annotations: Annotations?
    package init(order: OrderID, hold: HoldID, user: String?, annotations: Annotations? = nil) {
        self.order = order
        self.hold = hold
        self.user = user
        self.annotations = annotations
    }
}

/// A correction that was made, so that a repeated request is recognised.
struct CorrectionRecord: Hashable, Sendable {
    var key: UInt128 = 0
    /// A refund's amount and payment, or a digest of a reissue's user and of whether it had a name.
    var body: UInt128 = 0

    /// The number of corrections after which an order takes no more goodwill refunds.
    static let countMax = 100
}

extension EventShard {
    /// The plan is the order's index.
    func decideCorrection(_ command: OrderCorrection) -> Decision<OrderIndex> {
        guard let index = orderIndex(command.order) else { return .refuse(.notFound(.order)) }
        let row = orders[index].row
        let record = command.record
        let earlier = row.terms?.corrections ?? []
        if let same = earlier.first(where: { $0.key == record.key }) {
            return same == record ? replay(command, ofOrder: index) : .refuse(.idempotencyKeyReused)
        }
        if row.status == .pending { return .refuse(.paymentPending) }
        if row.hasPledge { return .refuse(.optionRefused(.seatsPledged)) }
        let obstacle =
            switch command.action {
            case .reissue(let reissue): refusal(to: reissue, order: index)
            case .refund where earlier.count >= CorrectionRecord.countMax:
                Refusal.limitExceeded(.refunds(max: UInt32(CorrectionRecord.countMax)))
            case .refund(let amount):
                refusal(toRefund: amount, from: command.payment, index)
                    ?? command.paid.flatMap { refusal(toRecord: $0, from: command.payment, index) }
            }
        // If an exchange or a reissue has replaced the order, the refusal names the new order.
        return obstacle.map { .refuse(refusal(ifReplaced: index) ?? $0) } ?? .perform(index)
    }

    private func replay(
        _ command: OrderCorrection, ofOrder index: OrderIndex
    ) -> Decision<OrderIndex> {
        guard case .reissue(let reissue) = command.action else {
            return .answer(.order(view(ofOrder: index), .replayed))
        }
        // `successor` is the latest order that has replaced seats of this one. A reissue takes all
        // seats, so no later order can have done that.
        let new = orders[index].successor
        guard orders.contains(new) else { return .refuse(.notFound(.order)) }
        let hasSameAnnotations =
            holdTerms[orders[new].row.holdNumber]?.wasCreated(with: reissue.annotations) != false
        return hasSameAnnotations
            ? .answer(.order(view(ofOrder: new), .replayed)) : .refuse(.idempotencyKeyReused)
    }

    mutating func performCorrection(
        _ command: OrderCorrection, _ index: OrderIndex, at now: WallTime
    ) -> Outcome {
        let record = command.record
        updateOrder(index) { $0.changeTerms { $0.corrections.append(record) } }
        var result = index
        switch command.action {
        case .reissue(let reissue): result = performReissue(reissue, ofOrder: index, at: now)
        case .refund(let amount):
            var payment = command.payment
            // A planted bug, which only the simulator can switch on.
            plant(.namedPaymentIgnored) { payment = nil }
            let first = refunds.endIndex.number
            performRefund(amount, from: payment, key: record.key, ofOrder: index, at: now)
            if let paid = command.paid { recordPayouts(paid, ofRefundsFrom: first, at: now) }
        }
        advanceRevisions()
        return .order(view(ofOrder: result), .first)
    }
}
