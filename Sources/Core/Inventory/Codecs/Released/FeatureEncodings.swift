// How the log encodes the commands of allotments, certificates, the door, waiting rooms and wishes.
//
// `kindInLog` chooses the simplest `CommandKind` for a value, and `visitFields` lists that kind's
// fields in order. A field with an empty name, such as a secret, is left out of `holdfast log
// dump`. These bytes are released and must never change.

import Primitives

extension SetAllotment: CommandRecord {
    package var kindInLog: CommandKind { afterClosing == nil ? .setAllotment : .setAllotmentEnd }
    package static var blank: Self { SetAllotment(event: .blank, name: "") }
    package mutating func visitFields<Visitor: FieldVisitor>(
        of kind: CommandKind, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("event_id", &event)
        try visitor.field("allotment", &name)
        try visitor.field("", &code)
        try visitor.field("opens_at", &opensAt)
        try visitor.field("closes_at", &closesAt)
        if kind == .setAllotmentEnd { try visitor.field("then", &afterClosing) }
    }
}

extension IssueCertificate: CommandRecord {
    package var kindInLog: CommandKind { .issueCertificate }
    package static var blank: Self { IssueCertificate(event: .blank, bits: 0, secret: 0) }
    package mutating func visitFields<Visitor: FieldVisitor>(
        of _: CommandKind, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("event_id", &event)
        try visitor.field("certificate_id", &certificate)
        try visitor.field("", &secret)
    }
}

extension AdmitGuests: CommandRecord {
    package var kindInLog: CommandKind { .admitGuests }
    package static var blank: Self { AdmitGuests(event: .blank, scans: []) }

    package mutating func visitFields<Visitor: FieldVisitor>(
        of _: CommandKind, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("event_id", &event)
        try visitor.field("admissions", &scans)
        try visitor.field("", &isBatch)
    }
}

extension LetOut: CommandRecord {
    package var kindInLog: CommandKind { .letOut }
    package static var blank: Self { LetOut(event: .blank, code: "") }

    package mutating func visitFields<Visitor: FieldVisitor>(
        of _: CommandKind, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("event_id", &event)
        try visitor.field("", &code)
    }
}

extension SetQueue: CommandRecord {
    package var kindInLog: CommandKind {
        if allowsRejoin != nil { return .setRejoin }
        return state == nil || beacon != nil || beaconValue != nil ? .setDraw : .setQueue
    }
    package static var blank: Self { SetQueue(event: .blank, state: nil, secret: .zero) }
    package mutating func visitFields<Visitor: FieldVisitor>(
        of kind: CommandKind, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("event_id", &event)
        // The oldest kind always has a state. In the later kinds it is optional.
        if kind == .setQueue {
            try visitor.present("state", &state)
        } else {
            try visitor.field("state", &state)
        }
        try visitor.field("rate_per_second", &ratePerSecond)
        try visitor.field("active_max", &activeMax)
        try visitor.field("session_seconds", &sessionSeconds)
        try visitor.field("draw", &hasDraw)
        try visitor.field("", &secret)
        guard kind != .setQueue else { return }
        try visitor.field("beacon", &beacon)
        try visitor.field("beacon_value", &beaconValue)
        if kind == .setRejoin { try visitor.present("rejoin", &allowsRejoin) }
    }
}

extension JoinQueue: CommandRecord {
    package var kindInLog: CommandKind { .joinQueue }
    package static var blank: Self { JoinQueue(event: .blank, user: "", ticketBits: 0) }
    package mutating func visitFields<Visitor: FieldVisitor>(
        of _: CommandKind, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("event_id", &event)
        try visitor.field("user_id", &user)
        // Not shown, because anybody who knows the ticket can buy when its turn comes.
        try visitor.field("", &ticketBits)
    }
}

extension AdmitNext: CommandRecord {
    package var kindInLog: CommandKind { .admitNext }
    package static var blank: Self { AdmitNext(event: .blank, limit: 0) }
    package mutating func visitFields<Visitor: FieldVisitor>(
        of _: CommandKind, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("event_id", &event)
        try visitor.field("limit", &limit)
    }
}

extension SetWishes: CommandRecord {
    package var kindInLog: CommandKind { .setWishes }
    package static var blank: Self { SetWishes(event: .blank, state: nil, secret: .zero) }
    package mutating func visitFields<Visitor: FieldVisitor>(
        of _: CommandKind, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("event_id", &event)
        try visitor.field("state", &state)
        try visitor.field("order", &order)
        try visitor.field("offer_seconds", &offerSeconds)
        try visitor.field("", &secret)
        try visitor.field("beacon", &beacon)
        try visitor.field("beacon_value", &beaconValue)
    }
}

extension MakeWish: CommandRecord {
    package var kindInLog: CommandKind { holder == nil ? .makeWish : .namedWish }
    package static var blank: Self {
        MakeWish(event: .blank, user: "", pick: .blank, randomBits: 0)
    }
    package mutating func visitFields<Visitor: FieldVisitor>(
        of kind: CommandKind, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("event_id", &event)
        try visitor.field("user_id", &user)
        try visitor.field("pick", &pick)
        try visitor.field("accessible_count", &pick.accessibleCount)
        try visitor.field("valid_until", &validUntil)
        try visitor.field("", &randomBits)
        if kind == .namedWish { try visitor.present("", &holder) }
    }
}

extension WithdrawWish: CommandRecord {
    package var kindInLog: CommandKind { .withdrawWish }
    package static var blank: Self { WithdrawWish(event: .blank, wish: .blank) }
    package mutating func visitFields<Visitor: FieldVisitor>(
        of _: CommandKind, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("event_id", &event)
        try visitor.field("wish_id", &wish)
    }
}
