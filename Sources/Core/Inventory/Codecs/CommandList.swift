// Connects commands with their encodings. One switch leads from a `Command` to the record that has
// its fields, and another from a `CommandKind` in the log back to the `Command`.

package import Primitives

/// A command's fields, and how the log encodes them.
package protocol CommandRecord: Sendable {
    /// The kind as which this value is written: the simplest one that has all fields that are set,
    /// not counting added fields.
    var kindInLog: CommandKind { get }
    /// An empty value, used before its fields are read.
    static var blank: Self { get }
    /// Passes the fields of this kind to the visitor, in the log's order.
    mutating func visitFields<Visitor: FieldVisitor>(
        of kind: CommandKind, _ visitor: inout Visitor) throws(Visitor.Failure)
    /// Lists the fields that the command has gained since its kinds were released.
    mutating func visitAddedFields<Visitor: NumberedFieldVisitor>(
        _ visitor: inout Visitor) throws(Visitor.Failure)
}

extension CommandRecord {
    package mutating func visitAddedFields<Visitor: NumberedFieldVisitor>(
        _: inout Visitor
    ) throws(Visitor.Failure) {}
}

/// A visitor that receives a command's kind and then its fields.
package protocol CommandVisitor: FieldVisitor, NumberedFieldVisitor where Failure == Never {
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
        case .system(.feature(.drawingPart(let part))): visitor.visit(part, .system)
        case .system(.keepWebhook(let webhook)): visitor.visit(webhook, .system)
        case .system(.expireDue(let step)): visitor.visit(step, as: .expireSystem, .system)
        case .system(.feature(.keys(let command))): command.visit(&visitor)
        case .system(.feature(.setShop(let shop))): visitor.visit(shop, .system)
        case .attributed(var owner, let shard, let command):
            visitor.begin(.signed, of: shard)
            visitor.field("key", &owner)
            Command.shard(shard, command).visit(&visitor)
        case .shard(let shard, .createEvent(let event)): visitor.visit(event, shard)
        case .shard(let shard, .amendEvent(let change)): visitor.visit(change, shard)
        case .shard(let shard, .setBlocked(let block)): visitor.visit(block, shard)
        case .shard(let shard, .feature(let command)): command.visit(&visitor, shard)
        case .shard(let shard, .hold(let hold)):
            // `bySeller` is a prefix that precedes the command, like `signed` above.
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
        case .shard(let shard, .correctOrder(let order)): visitor.visit(order, shard)
        case .shard(let shard, .bookOrders(let orders)): visitor.visit(orders, shard)
        case .shard(let shard, .moveStep(let step)): visitor.visit(step, shard)
        case .shard(let shard, .erasePersonalData(let step)): visitor.visit(step, shard)
        case .shard(let shard, .observeRefund(let refund)): visitor.visit(refund, shard)
        case .shard(let shard, .expireDue(let step)): visitor.visit(step, shard)
        case .shard(let shard, .archiveEvent(let step)): visitor.visit(step, shard)
        case .shard(let shard, .purgeEvent(let step)): visitor.visit(step, as: .purgeEvent, shard)
        }
    }
}

extension CommandReader {
    /// Reads the fields of a command whose kind is known.
    mutating func command(_ kind: CommandKind, of shard: ShardID) throws(Failure) -> Command {
        switch kind {
        case .importVenuePart: .system(.importVenuePart(try read(kind)))
        case .publishVenue, .publishZonedVenue, .publishAddressedVenue:
            .system(.publishVenue(try read(kind)))
        case .setShop: .system(.setShop(try read(kind)))
        case .amendVenue, .addressVenue: .system(.amendVenue(try read(kind)))
        case .drawingPart: .system(.drawingPart(try read(kind)))
        case .keepWebhook: .system(.keepWebhook(try read(kind)))
        case .issueKey, .issueEventKey: .system(.keys(.issue(try read(kind))))
        case .revokeKey: .system(.keys(.revoke(try read(kind))))
        case .expireSystem: .system(.expireDue(try read(kind, mustBeSimplestKind: false)))
        case .createEvent, .createEventWithTerms, .createDescribedEvent:
            .shard(shard, .createEvent(try read(kind)))
        case .amendEvent, .amendShow, .scheduleCancellation, .describeEvent:
            .shard(shard, .amendEvent(try read(kind)))
        case .setBlocked, .allotSeats: .shard(shard, .setBlocked(try read(kind)))
        case .setAllotment, .setAllotmentEnd: .shard(shard, .feature(.allotments(try read(kind))))
        case .admitGuests: .shard(shard, .feature(.door(.admit(try read(kind)))))
        case .letOut: .shard(shard, .feature(.door(.letOut(try read(kind)))))
        case .issueCertificate: .shard(shard, .feature(.certificate(try read(kind))))
        case .resendTickets: .shard(shard, .feature(.resend(try read(kind))))
        case .setQueue, .setDraw, .setRejoin:
            .shard(shard, .feature(.waitingRoom(.set(try read(kind)))))
        case .joinQueue: .shard(shard, .feature(.waitingRoom(.join(try read(kind)))))
        case .admitNext: .shard(shard, .feature(.waitingRoom(.admit(try read(kind)))))
        case .setWishes: .shard(shard, .feature(.wishes(.set(try read(kind)))))
        case .makeWish, .namedWish: .shard(shard, .feature(.wishes(.make(try read(kind)))))
        case .withdrawWish: .shard(shard, .feature(.wishes(.withdraw(try read(kind)))))
        case .hold, .pricedHold, .admittedHold, .holdWithOptions, .handoverHold,
            .createHoldWithDetails,
            .typedExchange:
            .shard(shard, .hold(try read(kind)))
        case .amendHold, .growHold, .amendHoldDetails: .shard(shard, .amendHold(try read(kind)))
        case .releaseHold: .shard(shard, .releaseHold(try read(kind)))
        case .beginPayment, .beginCheckout, .annotatedPayment:
            .shard(shard, .beginPayment(try read(kind)))
        case .bookPaid, .annotatedBooking: .shard(shard, .bookPaid(try read(kind)))
        case .trackPayment: .shard(shard, .trackPayment(try read(kind)))
        case .observePayment, .declinePayment, .bookPledged:
            .shard(shard, .observePayment(try read(kind)))
        case .observeDispute: .shard(shard, .observeDispute(try read(kind)))
        case .settlePayment: .shard(shard, .settlePayment(try read(kind)))
        case .cancelOrder, .cancelOrderFor: .shard(shard, .cancelOrder(try read(kind)))
        case .cancelSeats, .cancelSeatsFor: .shard(shard, .cancelSeats(try read(kind)))
        case .giveOrder, .annotateOrder: .shard(shard, .giveOrder(try read(kind)))
        case .reissueOrder, .refundOrder: .shard(shard, .correctOrder(try read(kind)))
        case .bookOrders: .shard(shard, .bookOrders(try read(kind)))
        case .pledgeSeats, .pledgeForPayment, .releasePledge, .finishMove, .refundMove,
            .passGoodwill:
            .shard(shard, .moveStep(try read(kind)))
        case .erasePersonalData: .shard(shard, .erasePersonalData(try read(kind)))
        case .observeRefund, .settleRefund: .shard(shard, .observeRefund(try read(kind)))
        case .expireShard: .shard(shard, .expireDue(try read(kind, mustBeSimplestKind: false)))
        case .expireHolds, .expireAll: .shard(shard, .expireDue(try read(kind)))
        case .archiveEvent: .shard(shard, .archiveEvent(try read(kind)))
        case .purgeEvent: .shard(shard, .purgeEvent(try read(kind, mustBeSimplestKind: false)))
        case .bySeller, .signed: invariantFailure("\(kind) only precedes a command")
        }
    }
}

extension CommandVisitor {
    package mutating func begin(_: CommandKind, of _: ShardID) {}

    package mutating func added<Value: FieldValue>(
        _ number: UInt8, _ name: StaticString, _ value: inout Value?, since _: FeatureLevel
    ) { numbered(tag(ofAddedField: number), name, &value) }

    mutating func visit(
        _ command: consuming some CommandRecord, as kind: CommandKind? = nil, _ shard: ShardID
    ) {
        let kind = kind ?? command.kindInLog
        begin(kind, of: shard)
        command.visitFields(of: kind, &self)
        command.visitAddedFields(&self)
    }
}

extension CommandReader {
    /// Reads a record of this kind.
    /// - Parameter mustBeSimplestKind: whether `kind` must be the record's `kindInLog`, so that
    ///   each command has only one encoding. It is false where one record serves several commands,
    ///   as `RetireEvent` does for archiving and purging, and for a kind that is no longer written.
    mutating func read<Record: CommandRecord>(
        _ kind: CommandKind, mustBeSimplestKind: Bool = true
    ) throws(Failure) -> Record {
        var record = Record.blank
        try record.visitFields(of: kind, &self)
        try record.visitAddedFields(&self)
        try require(!mustBeSimplestKind || record.kindInLog == kind)
        return record
    }
}
