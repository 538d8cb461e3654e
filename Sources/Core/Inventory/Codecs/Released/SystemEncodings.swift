// How the log encodes the commands of the system shard: venues, drawings, unmatched webhooks, API
// keys and shops.
//
// `kindInLog` chooses the simplest `CommandKind` for a value, and `visitFields` lists that kind's
// fields in order. A field with an empty name is left out of `holdfast log dump`. These bytes are
// released and must never change.

import Primitives

extension ImportVenuePart: CommandRecord {
    package var kindInLog: CommandKind { .importVenuePart }
    package static var blank: Self { ImportVenuePart(venue: .blank, part: 0, count: 0, bytes: []) }
    package mutating func visitFields<Visitor: FieldVisitor>(
        of _: CommandKind, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("venue_id", &venue)
        try visitor.field("part", &part)
        try visitor.field("parts", &count)
        try visitor.bytes("bytes", &bytes)
    }
}

extension PublishVenue: CommandRecord {
    package var kindInLog: CommandKind {
        if address != nil { return .publishAddressedVenue }
        return timeZone == nil ? .publishVenue : .publishZonedVenue
    }
    package static var blank: Self {
        PublishVenue(
            venue: .blank, owner: "", name: "", partCount: 0, layoutHash: 0, bodyHash: 0)
    }
    package mutating func visitFields<Visitor: FieldVisitor>(
        of kind: CommandKind, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("venue_id", &venue)
        try visitor.field("owner", &owner)
        try visitor.field("name", &name)
        try visitor.field("parts", &partCount)
        try visitor.field("layout_hash", &layoutHash)
        try visitor.field("", &bodyHash)
        if kind == .publishZonedVenue { try visitor.present("time_zone", &timeZone) }
        guard kind == .publishAddressedVenue else { return }
        try visitor.field("time_zone", &timeZone)
        try visitor.present("address", &address)
    }
}

extension KeepWebhook: CommandRecord {
    package var kindInLog: CommandKind { .keepWebhook }
    package static var blank: Self { KeepWebhook(provider: "", bodyHash: 0, body: []) }
    package mutating func visitFields<Visitor: FieldVisitor>(
        of _: CommandKind, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("provider", &provider)
        try visitor.field("", &bodyHash)
        try visitor.bytes("bytes", &body)
    }
}

extension AmendVenue: CommandRecord {
    package var kindInLog: CommandKind { address == nil ? .amendVenue : .addressVenue }
    package static var blank: Self { AmendVenue(venue: .blank) }
    package mutating func visitFields<Visitor: FieldVisitor>(
        of kind: CommandKind, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("venue_id", &venue)
        try visitor.field("name", &name)
        try visitor.field("time_zone", &timeZone)
        if kind == .addressVenue { try visitor.present("address", &address) }
    }
}

extension DrawingPart: CommandRecord {
    package var kindInLog: CommandKind { .drawingPart }

    package static var blank: Self {
        DrawingPart(venue: .blank, hash: 0, number: 0, count: 0, bytes: [])
    }

    package mutating func visitFields<Visitor: FieldVisitor>(
        of _: CommandKind, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("venue_id", &venue)
        try visitor.field("hash", &hash)
        try visitor.field("part", &number)
        try visitor.field("parts", &count)
        try visitor.field("replaces", &replaces)
        try visitor.bytes("bytes", &bytes)
    }
}

extension IssueKey: CommandRecord {
    package var kindInLog: CommandKind { event == nil ? .issueKey : .issueEventKey }

    package static var blank: Self { IssueKey(digest: .zero, name: "", role: "", issuer: "") }

    package mutating func visitFields<Visitor: FieldVisitor>(
        of kind: CommandKind, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("name", &name)
        try visitor.field("role", &role)
        try visitor.field("organization", &organization)
        try visitor.field("expires_at", &expiresAt)
        try visitor.field("created_by", &issuer)
        try visitor.field("", &digest)
        guard kind == .issueEventKey else { return }
        // The event is in another shard than the key.
        var remote = event.map { RemoteID($0) }
        try visitor.present("event_id", &remote)
        event = remote?.id
    }
}

extension RevokeKey: CommandRecord {
    package var kindInLog: CommandKind { .revokeKey }

    package static var blank: Self { RevokeKey(key: .blank) }

    package mutating func visitFields<Visitor: FieldVisitor>(
        of _: CommandKind, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("key_id", &key)
    }
}

extension Shop: CommandRecord, FieldValue {
    package var kindInLog: CommandKind { .setShop }
    package static var blank: Self { Shop(of: nil) }

    package mutating func visitFields<Visitor: FieldVisitor>(
        of _: CommandKind, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visit("", &visitor)
    }

    package mutating func visit<Visitor: FieldVisitor>(
        _: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("organization", &organization)
        try visitor.field("name", &name)
        try visitor.field("contact", &contact)
        try visitor.field("terms_url", &termsURL)
        try visitor.field("privacy_url", &privacyURL)
        try visitor.field("price_note", &priceNote)
        try visitor.field("logo_url", &logoURL)
        try visitor.field("color", &color)
        try visitor.field("email_required", &requiresEmail)
    }
}
