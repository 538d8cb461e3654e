package import Primitives

// The records of a *move*, which is an exchange for seats of another event. The two events may be
// in different shards, so a move takes several commands. `MoveRules.swift` has an example.
//
// While the new hold is being paid for, the old seats are *pledged* to it: nothing else may cancel,
// exchange or hand them over. The money for the old seats stays with the payment that took it. So a
// refund for the new seats is *passed on* to that payment.

/// The id of something that may be in another shard. The log stores other ids without their shard.
package struct RemoteID<Kind: ResourceKind>: Hashable, Sendable, FieldValue {
    package var id: ResourceID<Kind>
    package init(_ id: ResourceID<Kind>) { self.id = id }

    package static var blank: Self {
        RemoteID(ResourceID(group: .first, shard: ShardID(0), bits: 0))
    }
    package mutating func visit<Visitor: FieldVisitor>(
        _ name: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        var text = id.text
        try visitor.text(name, &text)
        let found = ResourceID<Kind>(text)
        try visitor.require(found?.text == text)
        id = found ?? id
    }
}

/// The seats of another event that a hold replaces, as the leader found them.
package struct MoveSource: Hashable, Sendable {
    package var order: RemoteID<OrderKind>
    package var seats: [SeatIndex]
    /// The seats' names, because the hold's own event may have another layout.
    package var names: [String]
    /// The price that was paid for the seats, in minor units.
    package var worth: Int64
    /// The old order's `ownershipDigest` when the hold was made.
    package var holder: UInt128
    /// The API key that has sold the seats. Nil if there is none, or several.
    package var seller: String?
    package init(order: OrderID, seats: [SeatIndex], names: [String], worth: Int64, holder: String)
    {
        self.order = RemoteID(order)
        self.seats = seats
        self.names = names
        self.worth = worth
        self.holder = Self.digest(of: holder)
    }

    package static func digest(of user: String) -> UInt128 { KeyDigest.of(.holder, user) }
}

extension MoveSource: FieldValue {
    package static var blank: Self {
        MoveSource(order: .blank, seats: [], names: [], worth: 0, holder: "")
    }
    package mutating func visit<Visitor: FieldVisitor>(
        _: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("exchanged_order_id", &order)
        var numbers = seats.map(\.rawValue)
        try visitor.field("exchanged_seat_nos", &numbers)
        seats = numbers.map { SeatIndex($0) }
        try visitor.field("exchanged_seat_ids", &names)
        try visitor.field("worth", &worth)
        try visitor.field("former_holder", &holder)
        try visitor.field("seller", &seller)
    }
}

/// Seats of an order that are pledged to a hold of another event, or have moved there.
package struct Move: Hashable, Sendable {
    package var hold: RemoteID<HoldKind>
    package var seats: [SeatIndex]
    /// The digest of the hold's user.
    package var newHolder: UInt128
    /// The key that sent the hold's commit. Nil if a buyer did.
    var requestingKey: String?
    /// The hold's order. Nil while the seats are only pledged.
    package var successor: RemoteID<OrderKind>?
    package var movedAt: WallTime?
    /// The money that pays for the new seats, and the payments here that still hold it.
    package var funds: [OrderCredit] = []
    /// Refunds in the other shard that have been passed on to these payments, by number.
    var refundsPassed: [UInt64] = []

    var isPledge: Bool { successor == nil }
}

extension Move: FieldValue {
    package static var blank: Self { Move(hold: .blank, seats: [], newHolder: 0) }
    package mutating func visit<Visitor: FieldVisitor>(
        _: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("hold_id", &hold)
        try visitor.seats("seats", &seats)
        try visitor.field("user", &newHolder)
        try visitor.field("key", &requestingKey)
        try visitor.field("moved_to", &successor)
        try visitor.field("moved_at", &movedAt)
        try visitor.field("funds", &funds)
        try visitor.field("refunds_passed", &refundsPassed)
    }
}

/// A payment that has succeeded after its hold had ended, when the hold's pledge may already have
/// been released. The old seats must be pledged again before it can book the hold.
package struct LatePayment: Hashable, Sendable {
    var hold: RemoteID<HoldKind>
    var payment: RemoteID<PaymentKind>
    var reference: String
    /// How a seller was paid.
    package var method: String?
    package init(hold: RemoteID<HoldKind>, payment: RemoteID<PaymentKind>, reference: String) {
        self.hold = hold
        self.payment = payment
        self.reference = reference
    }
}

extension LatePayment: FieldValue {
    package static var blank: Self { LatePayment(hold: .blank, payment: .blank, reference: "") }
    package mutating func visit<Visitor: FieldVisitor>(
        _: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitReleasedFields(&visitor)
        try visitor.gained("method", &method)
    }

    /// A `MoveStep` has only these in the log, and `method` as an added field.
    mutating func visitReleasedFields<Visitor: FieldVisitor>(
        _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("late_hold_id", &hold)
        try visitor.field("payment_id", &payment)
        try visitor.field("reference", &reference)
    }
}

/// A refund that another event has passed on to this one. `hold` and `number` identify it there,
/// and `refunds` has the numbers of the refunds here that pay it.
struct PassedRefund: Hashable, Sendable {
    var hold: RemoteID<HoldKind>
    var number: UInt64
    var refunds: [UInt64]
}

extension PassedRefund: FieldValue {
    static var blank: Self { PassedRefund(hold: .blank, number: 0, refunds: []) }
    mutating func visit<V: FieldVisitor>(_: StaticString, _ visitor: inout V) throws(V.Failure) {
        try visitor.field("hold_id", &hold)
        try visitor.field("refund_no", &number)
        try visitor.field("made_by", &refunds)
    }
}

extension OrderCredit: FieldValue {
    package static var blank: Self { OrderCredit(paymentNumber: 0, amount: 0) }
    package mutating func visit<Visitor: FieldVisitor>(
        _: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("payment_no", &paymentNumber)
        try visitor.field("amount", &amount)
    }
}

/// One step of a move, in the shard of the order that gives seats back. Leaders derive each step
/// from applied state, and may propose it any number of times.
package struct MoveStep: Hashable, Sendable {
    package enum Action: Hashable, Sendable {
        /// Locks the seats for the hold, so that it can be paid for. `holder` is the
        /// `ownershipDigest` that the order must still have, and `taker` is the digest of the
        /// hold's user.
        case pledge(seats: [SeatIndex], holder: UInt128, taker: UInt128)
        /// The hold has ended unpaid.
        case release
        /// The hold was booked. `credit` pays for its seats, and the rest is refunded.
        case finish(successor: OrderID, credit: Int64)
        /// New seats were cancelled, so a part of the credit is refunded. `number` is that of the
        /// refund in the other shard.
        case refund(number: UInt64, amount: Int64)
    }
    package var order: OrderID
    package var hold: HoldID
    package var action: Action
    /// Set if the seats are pledged for a late payment. The pledge then lasts until that payment
    /// has booked its hold, or its refund is due.
    package var latePayment: LatePayment?
    /// For a refund: whether it is a goodwill refund, for which no seat is given back.
    package var isGoodwill = false
    /// True if a refund that was passed on has *bounced*: it hasn't reached the buyer after all.
    /// Otherwise nil. Such a step goes in the opposite direction. `order` is then the new order,
    /// whose own refund with that number becomes due again.
    package var hasBounced: Bool?
    package init(order: OrderID, hold: HoldID, _ action: Action) {
        self.order = order
        self.hold = hold
        self.action = action
    }

    package mutating func visitAddedFields<Visitor: NumberedFieldVisitor>(
        _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.added(1, "bounced", &hasBounced, since: .v12)
        var method = latePayment?.method
        try visitor.added(2, "method", &method, since: .v14)
        latePayment?.method = method
    }
}

extension OrderRow {
    var moves: [Move] { terms?.moves ?? [] }

    var hasPledge: Bool { terms?.moves.contains(where: \.isPledge) ?? false }

    /// Whether a hold of another event that is being paid for will replace one of these seats.
    func hasPledged(anyOf seats: [SeatIndex]) -> Bool {
        moves.contains { $0.isPledge && $0.seats.contains(where: seats.contains) }
    }
}

extension RefundView {
    /// Whether a payment of another event makes this refund.
    package var isPassedOn: Bool { provider == PaymentRow.moved && failedAt == nil }
}

extension PaymentRow {
    /// The `provider` of a payment that stands for money which a payment of another event holds.
    /// Clients don't see it. No configured provider can have this name.
    package static let moved = "(moved)"

    package var isMoved: Bool { provider == Self.moved }
}
