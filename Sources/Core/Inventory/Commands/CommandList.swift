package import Primitives

/// A command in the form that the log has.
package protocol CommandRecord: Sendable {
    /// The kind that has room for all of the command's fields.
    var kind: CommandKind { get }
    /// An empty value, used before its fields are read.
    static var blank: Self { get }
    /// Passes the fields of this kind to the visitor, in the log's order.
    mutating func visitFields<Visitor: FieldVisitor>(
        of kind: CommandKind, _ visitor: inout Visitor) throws(Visitor.Fault)
}

/// A visitor that receives a command's kind and then its fields.
package protocol CommandVisitor: FieldVisitor where Fault == Never {
    mutating func begin(_ kind: CommandKind, of shard: ShardID)
}

// Every command has a line in both lists. Visitors that write or show commands use the first list,
// and those that read them use the second.

extension Command {
    package func visit(_ visitor: inout some CommandVisitor) {
        switch self {
        case .system(.importVenuePart(let part)): visitor.visit(part, .system)
        case .system(.publishVenue(let venue)): visitor.visit(venue, .system)
        case .system(.amendVenue(let change)): visitor.visit(change, .system)
        case .system(.drawingPart(let part)): visitor.visit(part, .system)
        case .system(.keepWebhook(let webhook)): visitor.visit(webhook, .system)
        case .system(.expireDue(let step)): visitor.visit(step, as: .expireSystem, .system)
        case .system(.keys(let command)): command.visit(&visitor)
        case .signed(var owner, let shard, let command):
            visitor.begin(.signed, of: shard)
            visitor.field("key", &owner)
            Command.shard(shard, command).visit(&visitor)
        case .shard(let shard, .createEvent(let event)): visitor.visit(event, shard)
        case .shard(let shard, .amendEvent(let change)): visitor.visit(change, shard)
        case .shard(let shard, .setBlocked(let block)): visitor.visit(block, shard)
        case .shard(let shard, .feature(let command)): command.visit(&visitor, shard)
        case .shard(let shard, .hold(let hold)):
            if hold.isBySeller { visitor.begin(.bySeller, of: shard) }
            visitor.visit(hold, shard)
        case .shard(let shard, .amendHold(let amendment)):
            if amendment.isBySeller { visitor.begin(.bySeller, of: shard) }
            visitor.visit(amendment, shard)
        case .shard(let shard, .releaseHold(let hold)): visitor.visit(hold, shard)
        case .shard(let shard, .beginPayment(let payment)): visitor.visit(payment, shard)
        case .shard(let shard, .bookPaid(let payment)): visitor.visit(payment, shard)
        case .shard(let shard, .trackPayment(let payment)): visitor.visit(payment, shard)
        case .shard(let shard, .observePayment(let payment)): visitor.visit(payment, shard)
        case .shard(let shard, .observeDispute(let dispute)): visitor.visit(dispute, shard)
        case .shard(let shard, .settlePayment(let payment)): visitor.visit(payment, shard)
        case .shard(let shard, .cancelOrder(let order)): visitor.visit(order, shard)
        case .shard(let shard, .cancelSeats(let seats)): visitor.visit(seats, shard)
        case .shard(let shard, .giveOrder(let order)): visitor.visit(order, shard)
        case .shard(let shard, .moveStep(let step)): visitor.visit(step, shard)
        case .shard(let shard, .erasePersonalData(let step)): visitor.visit(step, shard)
        case .shard(let shard, .observeRefund(let refund)): visitor.visit(refund, shard)
        case .shard(let shard, .expireDue(let step)): visitor.visit(step, shard)
        case .shard(let shard, .archiveEvent(let step)): visitor.visit(step, shard)
        case .shard(let shard, .purgeEvent(let step)): visitor.visit(step, as: .purgeEvent, shard)
        }
    }
}

extension SystemCommand {
    /// Reads the fields of a command of the system shard.
    package init<Reader: FieldVisitor>(
        _ kind: CommandKind, from reader: inout Reader
    ) throws(Reader.Fault) {
        switch kind {
        case .importVenuePart: self = .importVenuePart(try reader.read(kind))
        case .publishVenue, .publishZonedVenue: self = .publishVenue(try reader.read(kind))
        case .amendVenue: self = .amendVenue(try reader.read(kind))
        case .drawingPart: self = .drawingPart(try reader.read(kind))
        case .keepWebhook: self = .keepWebhook(try reader.read(kind))
        case .issueKey: self = .keys(.issue(try reader.read(kind)))
        case .revokeKey: self = .keys(.revoke(try reader.read(kind)))
        case _: self = .expireDue(try reader.read(kind, isOwnKind: false))
        }
    }
}

extension ShardCommand {
    /// Reads the fields of a command of an event shard.
    package init<Reader: FieldVisitor>(
        _ kind: CommandKind, from reader: inout Reader
    ) throws(Reader.Fault) {
        switch kind {
        case .createEvent, .createEventWithTerms: self = .createEvent(try reader.read(kind))
        case .amendEvent, .amendShow: self = .amendEvent(try reader.read(kind))
        case .setBlocked, .allotSeats: self = .setBlocked(try reader.read(kind))
        case .setAllotment: self = .feature(.allotments(try reader.read(kind)))
        case .admitGuests: self = .feature(.door(.admit(try reader.read(kind))))
        case .letOut: self = .feature(.door(.letOut(try reader.read(kind))))
        case .issueCertificate: self = .feature(.certificate(try reader.read(kind)))
        case .setQueue, .setDraw, .setRejoin, .joinQueue, .admitNext:
            self = .feature(.waitingRoom(try WaitingRoomCommand(kind, from: &reader)))
        case .setWishes, .makeWish, .withdrawWish:
            self = .feature(.wishes(try WishCommand(kind, from: &reader)))
        case .hold, .pricedHold, .admittedHold, .wishedHold, .handoverHold, .detailedHold:
            self = .hold(try reader.read(kind))
        case .amendHold, .growHold, .detailHold: self = .amendHold(try reader.read(kind))
        case .releaseHold: self = .releaseHold(try reader.read(kind))
        case .beginPayment, .beginCheckout, .annotatedPayment:
            self = .beginPayment(try reader.read(kind))
        case .bookPaid, .annotatedBooking: self = .bookPaid(try reader.read(kind))
        case .trackPayment: self = .trackPayment(try reader.read(kind))
        case .observePayment, .declinePayment: self = .observePayment(try reader.read(kind))
        case .observeDispute: self = .observeDispute(try reader.read(kind))
        case .settlePayment: self = .settlePayment(try reader.read(kind))
        case .cancelOrder, .cancelOrderFor: self = .cancelOrder(try reader.read(kind))
        case .cancelSeats, .cancelSeatsFor: self = .cancelSeats(try reader.read(kind))
        case .giveOrder, .annotateOrder: self = .giveOrder(try reader.read(kind))
        case .pledgeSeats, .releasePledge, .finishMove, .refundMove:
            self = .moveStep(try reader.read(kind))
        case .erasePersonalData: self = .erasePersonalData(try reader.read(kind))
        case .observeRefund, .settleRefund: self = .observeRefund(try reader.read(kind))
        case .expireShard: self = .expireDue(try reader.read(kind, isOwnKind: false))
        case .expireHolds, .expireAll: self = .expireDue(try reader.read(kind))
        case .archiveEvent: self = .archiveEvent(try reader.read(kind))
        case .purgeEvent: self = .purgeEvent(try reader.read(kind, isOwnKind: false))
        case .bySeller, .signed, .importVenuePart, .publishVenue, .keepWebhook, .expireSystem,
            .issueKey, .revokeKey, .amendVenue, .publishZonedVenue, .drawingPart:
            invariantFailure("\(kind) is not a command of an event shard")
        }
    }
}

extension CommandVisitor {
    mutating func visit(
        _ command: consuming some CommandRecord, as kind: CommandKind? = nil, _ shard: ShardID
    ) {
        let kind = kind ?? command.kind
        begin(kind, of: shard)
        command.visitFields(of: kind, &self)
    }
}

extension FieldVisitor {
    /// - Parameter isOwnKind: whether the command is written with the same kind. If so, a command
    ///   that would fit a kind with fewer fields is refused, because each command must have only
    ///   one encoding.
    mutating func read<Record: CommandRecord>(
        _ kind: CommandKind, isOwnKind: Bool = true
    ) throws(Fault) -> Record {
        var record = Record.blank
        try record.visitFields(of: kind, &self)
        try require(!isOwnKind || record.kind == kind)
        return record
    }
}
