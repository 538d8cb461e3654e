// How the log encodes the commands that change an order after its purchase: corrections, handovers,
// moves to another event, erasure of personal data, and resending tickets.
//
// `kindInLog` chooses the `CommandKind` for a value, and `visitFields` lists that kind's fields in
// order. The same function writes and reads, so it unpacks an enum's payload into variables, visits
// them, and packs them again. These bytes are released and must never change.

import Primitives

extension OrderCorrection: CommandRecord {
    package var kindInLog: CommandKind {
        switch action {
        case .reissue: .reissueOrder
        case .refund: .refundOrder
        }
    }
    package static var blank: Self { OrderCorrection(order: .blank, key: "", .refund(0)) }
    package mutating func visitFields<Visitor: FieldVisitor>(
        of kind: CommandKind, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("order_id", &order)
        try visitor.field("idempotency_key", &key)
        var reissue = Reissue(order: .blank, hold: .blank, user: nil)
        var amount = Int64(0)
        switch action {
        case .reissue(let fields): reissue = fields
        case .refund(let field): amount = field
        }
        if kind != .reissueOrder {
            try visitor.field("amount", &amount)
            action = .refund(amount)
            return
        }
        try visitor.field("moved_to", &reissue.order)
        try visitor.field("hold_id", &reissue.hold)
        try visitor.field("user_id", &reissue.user)
        try visitor.field("", &reissue.annotations)
        action = .reissue(reissue)
    }
}

extension GiveOrder: CommandRecord {
    package var kindInLog: CommandKind { annotations == nil ? .giveOrder : .annotateOrder }
    package static var blank: Self { GiveOrder(order: .blank, user: "") }
    package mutating func visitFields<Visitor: FieldVisitor>(
        of kind: CommandKind, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("order_id", &order)
        // `present` encodes an optional that this kind always has.
        if kind == .annotateOrder {
            try visitor.field("user_id", &user)
            try visitor.present("", &annotations)
        } else {
            try visitor.present("user_id", &user)
        }
    }
}

extension MoveStep: CommandRecord {
    package var kindInLog: CommandKind {
        switch action {
        case .pledge: latePayment == nil ? .pledgeSeats : .pledgeForPayment
        case .release: .releasePledge
        case .finish: .finishMove
        case .refund: isGoodwill ? .passGoodwill : .refundMove
        }
    }
    package static var blank: Self { MoveStep(order: .blank, hold: .blank, .release) }
    package mutating func visitFields<Visitor: FieldVisitor>(
        of kind: CommandKind, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("order_id", &order)
        // The log writes an ordinary id without its group and shard, which are the command's. The
        // new hold is in another event, so `RemoteID` writes them too.
        var remote = RemoteID(hold)
        try visitor.field("new_hold_id", &remote)
        hold = remote.id
        if kind == .pledgeForPayment {
            var late = latePayment ?? .blank
            try late.visitReleasedFields(&visitor)
            latePayment = late
        }
        if kind == .pledgeSeats || kind == .pledgeForPayment {
            var seats: [SeatIndex] = []
            var holder: UInt128 = 0
            var taker: UInt128 = 0
            if case .pledge(let list, let user, let other) = action {
                seats = list
                holder = user
                taker = other
            }
            try visitor.seats("seat_ids", &seats)
            try visitor.field("", &holder)
            try visitor.field("", &taker)
            action = .pledge(seats: seats, holder: holder, taker: taker)
        } else if kind == .finishMove {
            var (successor, credit): (RemoteID<OrderKind>, Int64) = (.blank, 0)
            if case .finish(let id, let amount) = action { (successor.id, credit) = (id, amount) }
            try visitor.field("moved_to", &successor)
            try visitor.field("amount", &credit)
            action = .finish(successor: successor.id, credit: credit)
        } else if kind == .refundMove || kind == .passGoodwill {
            isGoodwill = kind == .passGoodwill
            var (number, amount): (UInt64, Int64) = (0, 0)
            if case .refund(let refund, let part) = action { (number, amount) = (refund, part) }
            try visitor.field("", &number)
            try visitor.field("amount", &amount)
            action = .refund(number: number, amount: amount)
        }
    }
}

extension ErasePersonalData: CommandRecord {
    package var kindInLog: CommandKind { .erasePersonalData }
    package static var blank: Self { ErasePersonalData(user: "") }
    package mutating func visitFields<Visitor: FieldVisitor>(
        of _: CommandKind, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("", &user)
        try visitor.field("organization", &organization)
    }
}

extension ResendTickets: CommandRecord {
    package var kindInLog: CommandKind { .resendTickets }
    package static var blank: Self { ResendTickets(event: .blank, email: "") }
    package mutating func visitFields<Visitor: FieldVisitor>(
        of _: CommandKind, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("event_id", &event)
        try visitor.field("", &address)
    }
}

extension CorrectionRecord: FieldValue {
    /// The hashes by which a retry of the correction is recognised.
    init(_ command: OrderCorrection) {
        key = KeyDigest.of(.correction, command.key, "\(command.kindInLog.rawValue)")
        switch command.action {
        case .reissue(let reissue):
            // Only the presence of annotations counts, not their content.
            body = KeyDigest.of(.holder, reissue.user ?? "") &+ (reissue.annotations == nil ? 0 : 1)
        case .refund(let amount): body = UInt128(truncatingIfNeeded: amount)
        }
    }

    static var blank: Self { Self() }
    mutating func visit<V: FieldVisitor>(_: StaticString, _ visitor: inout V) throws(V.Failure) {
        try visitor.field("key", &key)
        try visitor.field("body", &body)
    }
}

extension BookOrders: CommandRecord {
    package var kindInLog: CommandKind { .bookOrders }

    package static var blank: Self { BookOrders(event: .blank, orders: []) }

    package mutating func visitFields<V: FieldVisitor>(of _: CommandKind, _ visitor: inout V)
        throws(V.Failure)
    {
        try visitor.field("event_id", &event)
        try visitor.field("orders", &orders)
    }
}
