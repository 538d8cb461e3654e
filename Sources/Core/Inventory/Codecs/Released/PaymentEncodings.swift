// How the log encodes the commands for payments, cancellations, refunds and disputes.
//
// `kindInLog` chooses the simplest `CommandKind` for a value, and `visitFields` lists that kind's
// fields in order. A field with an empty name is left out of `holdfast log dump`. These bytes are
// released and must never change.

import Primitives

extension BeginPayment: CommandRecord {
    package var kindInLog: CommandKind {
        if annotations != nil { return .annotatedPayment }
        return deadlineRule == .cancel ? .beginPayment : .beginCheckout
    }
    package static var blank: Self {
        BeginPayment(
            hold: .blank, key: "", token: "", provider: "", payment: .blank, order: .blank,
            deadline: .zero)
    }
    package mutating func visitFields<Visitor: FieldVisitor>(
        of kind: CommandKind, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("hold_id", &hold)
        try visitor.field("idempotency_key", &key)
        // Not shown, because anyone who knows the token could pay with it.
        try visitor.field("", &token)
        try visitor.field("provider", &provider)
        try visitor.field("payment_id", &payment)
        try visitor.field("order_id", &order)
        try visitor.field("", &deadline.rawValue)
        guard kind != .beginPayment else { return }
        try visitor.field("", &deadlineRule)
        if kind == .annotatedPayment { try visitor.present("", &annotations) }
    }
}

extension TrackPayment: CommandRecord {
    package var kindInLog: CommandKind { .trackPayment }
    package static var blank: Self {
        TrackPayment(payment: .blank, reference: "", actionTimeout: .zero)
    }
    package mutating func visitFields<Visitor: FieldVisitor>(
        of _: CommandKind, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("payment_id", &payment)
        try visitor.field("reference", &reference)
        try visitor.field("", &actionTimeout.rawValue)
    }
}

extension ObservePayment: CommandRecord {
    package var kindInLog: CommandKind {
        if isPledged { return .bookPledged }
        // `.declined` is the default cause, which every payment has unless a reason is known.
        return cause == .declined ? .observePayment : .declinePayment
    }
    package static var blank: Self {
        ObservePayment(
            payment: .blank, status: .declined, amount: 0, currency: "", reference: "",
            refund: .blank)
    }
    package mutating func visitFields<Visitor: FieldVisitor>(
        of kind: CommandKind, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("payment_id", &payment)
        try visitor.field("", &status)
        try visitor.field("amount", &amount)
        try visitor.field("currency", &currency)
        try visitor.field("reference", &reference)
        try visitor.field("", &refund)
        isPledged = kind == .bookPledged
        guard kind == .declinePayment else { return }
        try visitor.field("reason", &cause)
        try visitor.require(status == .declined)
    }
}

extension CancelOrder: CommandRecord {
    package var kindInLog: CommandKind { amount == nil ? .cancelOrder : .cancelOrderFor }
    package static var blank: Self { CancelOrder(order: .blank, refund: .blank) }
    package mutating func visitFields<Visitor: FieldVisitor>(
        of kind: CommandKind, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("order_id", &order)
        try visitor.field("", &refund)
        if kind == .cancelOrderFor { try visitor.present("refund", &amount) }
    }
}

extension CancelSeats: CommandRecord {
    package var kindInLog: CommandKind { amount == nil ? .cancelSeats : .cancelSeatsFor }
    package static var blank: Self { CancelSeats(order: .blank, seats: [], refund: .blank) }
    package mutating func visitFields<Visitor: FieldVisitor>(
        of kind: CommandKind, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("order_id", &order)
        try visitor.seats("seat_ids", &seats)
        try visitor.field("", &refund)
        if kind == .cancelSeatsFor { try visitor.present("refund", &amount) }
    }
}

extension ObserveRefund: CommandRecord {
    package var kindInLog: CommandKind { status == .succeeded ? .observeRefund : .settleRefund }
    package static var blank: Self { ObserveRefund(refund: .blank, reference: "") }
    package mutating func visitFields<Visitor: FieldVisitor>(
        of kind: CommandKind, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("refund_id", &refund)
        try visitor.field("reference", &reference)
        guard kind == .settleRefund else { return }
        try visitor.field("", &status)
    }
}

extension BookPaid: CommandRecord {
    package var kindInLog: CommandKind { annotations == nil ? .bookPaid : .annotatedBooking }
    package static var blank: Self {
        BookPaid(
            hold: .blank, key: "", payment: .blank, order: .blank, method: "", reference: "",
            amount: 0, currency: "")
    }
    package mutating func visitFields<Visitor: FieldVisitor>(
        of kind: CommandKind, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("hold_id", &hold)
        try visitor.field("idempotency_key", &key)
        try visitor.field("payment_id", &payment)
        try visitor.field("order_id", &order)
        try visitor.field("method", &method)
        try visitor.field("reference", &reference)
        try visitor.field("amount", &amount)
        try visitor.field("currency", &currency)
        if kind == .annotatedBooking { try visitor.present("", &annotations) }
    }
}

extension SettlePayment: CommandRecord {
    package var kindInLog: CommandKind { .settlePayment }
    package static var blank: Self { SettlePayment(payment: .blank, isPaid: false, reference: "") }
    package mutating func visitFields<Visitor: FieldVisitor>(
        of _: CommandKind, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("payment_id", &payment)
        try visitor.field("", &isPaid)
        try visitor.field("reference", &reference)
    }
}

extension ObserveDispute: CommandRecord {
    package var kindInLog: CommandKind { .observeDispute }
    package static var blank: Self { ObserveDispute(payment: .blank, dispute: .blank) }
    package mutating func visitFields<Visitor: FieldVisitor>(
        of _: CommandKind, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("payment_id", &payment)
        try visitor.field("", &dispute)
    }
}
