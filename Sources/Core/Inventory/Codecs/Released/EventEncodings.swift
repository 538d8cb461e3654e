// How the log encodes the commands that create, change and retire events, and the expiry step.
//
// `kindInLog` chooses the simplest `CommandKind` for a value, and `visitFields` lists that kind's
// fields in order. A field with an empty name is left out of `holdfast log dump`. These bytes are
// released and must never change.

import Primitives

extension ExpireDue: CommandRecord {
    /// The kind in an event shard. In the system shard, `Command.visit` uses `expireSystem`
    /// instead.
    package var kindInLog: CommandKind { feedSeconds == nil ? .expireHolds : .expireAll }
    package static var blank: Self { ExpireDue(limit: 0) }
    package mutating func visitFields<Visitor: FieldVisitor>(
        of kind: CommandKind, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("limit", &limit)
        if kind == .expireSystem { return }
        // The replay window says how long ended holds are remembered. This old kind lacks it, so
        // the step forgets none of them, and leaves that to a later step.
        if kind == .expireShard {
            replayWindowSeconds = .max
            return
        }
        try visitor.field("replay_window_seconds", &replayWindowSeconds)
        if kind == .expireAll { try visitor.present("feed_seconds", &feedSeconds) }
    }
}

extension CreateEvent: CommandRecord {
    package var kindInLog: CommandKind {
        if description != nil || imageURL != nil { return .createDescribedEvent }
        return hasTerms ? .createEventWithTerms : .createEvent
    }
    package static var blank: Self {
        CreateEvent(
            event: .blank, owner: "", bodyHash: 0, name: "", venue: .blank, startsAt: .zero,
            onSaleAt: nil, currency: "", prices: [], ttl: .blank, maxSeatsPerUser: nil)
    }
    package mutating func visitFields<Visitor: FieldVisitor>(
        of kind: CommandKind, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("event_id", &event)
        try visitor.field("owner", &owner)
        try visitor.field("", &bodyHash)
        try visitor.field("name", &name)
        try visitor.field("venue_id", &venue)
        try visitor.field("starts_at", &startsAt)
        try visitor.field("on_sale_at", &onSaleAt)
        try visitor.field("currency", &currency)
        try visitor.field("prices", &prices)
        try visitor.field("", &ttl)
        try visitor.field("max_seats_per_user", &maxSeatsPerUser)
        guard kind != .createEvent else { return }
        try terms.visitFields(&visitor)
        try visitor.field("ends_at", &endsAt)
        try visitor.field("ticket_types", &ticketTypes)
        guard kind == .createDescribedEvent else { return }
        try visitor.field("description", &description)
        try visitor.field("image_url", &imageURL)
    }
}

extension SetBlocked: CommandRecord {
    package var kindInLog: CommandKind { allotment == nil ? .setBlocked : .allotSeats }
    package static var blank: Self { SetBlocked(event: .blank, seats: [], target: .available) }
    package mutating func visitFields<Visitor: FieldVisitor>(
        of kind: CommandKind, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("event_id", &event)
        try visitor.field("", &target)
        try visitor.seats("seat_ids", &seats)
        if kind == .allotSeats { try visitor.present("allotment", &allotment) }
    }
}

extension AmendEvent: CommandRecord {
    package var kindInLog: CommandKind {
        if description != nil || imageURL != nil { return .describeEvent }
        if cancelAt != nil { return .scheduleCancellation }
        return endsAt == nil && ticketTypes == nil ? .amendEvent : .amendShow
    }
    package static var blank: Self { AmendEvent(event: .blank) }
    package mutating func visitFields<Visitor: FieldVisitor>(
        of _: CommandKind, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("event_id", &event)
        try visitor.numbered(1, "seen_revision", &seen)
        try visitor.numbered(2, "name", &name)
        try visitor.numbered(3, "starts_at", &startsAt)
        try visitor.numbered(4, "on_sale_at", &onSaleAt)
        try visitor.numbered(5, "off_sale_at", &offSaleAt)
        try visitor.numbered(6, "prices", &prices)
        try visitor.numbered(7, "", &ttl)
        try visitor.numbered(8, "max_seats_per_user", &maxSeatsPerUser)
        try visitor.numbered(9, "listed", &isListed)
        try visitor.numbered(10, "status", &status)
        try visitor.numbered(11, "ends_at", &endsAt)
        try visitor.numbered(12, "ticket_types", &ticketTypes)
        try visitor.numbered(13, "cancel_at", &cancelAt)
        try visitor.numbered(14, "description", &description)
        try visitor.numbered(15, "image_url", &imageURL)
        // A zero byte ends the list of numbered fields.
        var end: UInt8 = 0
        try visitor.field("", &end)
        try visitor.require(end == 0)
    }
}

extension RetireEvent: CommandRecord {
    /// A purge has the same fields, and `Command.visit` writes it as `purgeEvent` instead.
    package var kindInLog: CommandKind { .archiveEvent }
    package static var blank: Self { RetireEvent(event: .blank, ageMinSeconds: 0, limit: 0) }
    package mutating func visitFields<Visitor: FieldVisitor>(
        of _: CommandKind, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("event_id", &event)
        try visitor.field("age_seconds", &ageMinSeconds)
        try visitor.field("limit", &limit)
    }
}
