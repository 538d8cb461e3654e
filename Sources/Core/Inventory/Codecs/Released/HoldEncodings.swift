// How the log encodes the commands that create, change and release holds.
//
// `kindInLog` chooses the simplest `CommandKind` for a value, and `visitFields` lists that kind's
// fields in order. The same function writes and reads. A field with an empty name is left out of
// `holdfast log dump`. These bytes are released and must never change.

import Primitives

extension HoldSeats: CommandRecord {
    package var kindInLog: CommandKind {
        // An exchange with ticket types has its own kind, which can carry annotations too.
        if isAnnotated, options?.exchangedTypes.isEmpty ?? true {
            return .createHoldWithDetails
        }
        if let options { return options.kindInLog }
        if ticketBits != nil { return .admittedHold }
        return amounts == nil ? .hold : .pricedHold
    }
    package static var blank: Self {
        HoldSeats(event: .blank, hold: .blank, HoldDetails(), ttlSeconds: nil)
    }
    package mutating func visitFields<Visitor: FieldVisitor>(
        of kind: CommandKind, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("event_id", &event)
        try visitor.field("hold_id", &hold)
        try visitor.details(&details)
        try visitor.field("ttl_seconds", &ttlSeconds)
        if kind == .pricedHold { try visitAmounts(&visitor) }
        if kind == .admittedHold {
            try visitor.present("", &ticketBits)
            var isPriced = amounts != nil
            try visitor.field("", &isPriced)
            if isPriced { try visitAmounts(&visitor) }
        }
        if HoldOptions.areIn(kind) { try visitOptions(of: kind, &visitor) }
    }
}

extension AmendHold: CommandRecord {
    package var kindInLog: CommandKind {
        if !fares.isEmpty || annotations != nil { return .amendHoldDetails }
        return addSeats.isEmpty ? .amendHold : .growHold
    }
    package static var blank: Self {
        AmendHold(hold: .blank, extendSeconds: nil, releaseSeats: [], key: nil)
    }
    package mutating func visitFields<Visitor: FieldVisitor>(
        of kind: CommandKind, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("hold_id", &hold)
        try visitor.field("extend_seconds", &extendSeconds)
        try visitor.seats("release_seat_ids", &releaseSeats)
        try visitor.field("idempotency_key", &key)
        guard kind != .amendHold else { return }
        try visitor.seats("add_seat_ids", &addSeats)
        try visitor.field("", &seatsMax)
        guard kind == .amendHoldDetails else { return }
        try visitor.field("fares", &fares)
        try visitor.field("", &annotations)
    }
}

/// The field of `releaseHold`.
extension ResourceID: CommandRecord where Kind == HoldKind {
    package var kindInLog: CommandKind { .releaseHold }
    package mutating func visitFields<Visitor: FieldVisitor>(
        of _: CommandKind, _ visitor: inout Visitor
    ) throws(Visitor.Failure) { try visitor.field("hold_id", &self) }
}

extension HoldOptions {
    /// The kind of a hold with these options.
    package var kindInLog: CommandKind {
        if !exchangedTypes.isEmpty { return .typedExchange }
        if move != nil || !fares.isEmpty || pick?.accessibleCount != nil {
            return .createHoldWithDetails
        }
        return exchange?.changesHands == true ? .handoverHold : .holdWithOptions
    }

    fileprivate static func areIn(_ kind: CommandKind) -> Bool {
        kind == .holdWithOptions || kind == .handoverHold || kind == .createHoldWithDetails
            || kind == .typedExchange
    }
}

// The optional fields, which follow those that every hold has. When reading, each local variable
// begins with a blank value, and the visitor replaces it.
extension HoldSeats {
    mutating func visitAmounts<Visitor: FieldVisitor>(
        _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        var list = amounts ?? []
        try visitor.list("amounts", &list, count: details.seatList.count)
        amounts = list
    }

    /// A byte of flags that says which optional parts follow, in the order of the flags.
    private struct OptionalParts: OptionSet {
        let rawValue: UInt8
        static let amounts = OptionalParts(rawValue: 1)
        static let ticket = OptionalParts(rawValue: 2)
        static let pick = OptionalParts(rawValue: 4)
        static let allotment = OptionalParts(rawValue: 8)
        static let exchange = OptionalParts(rawValue: 16)
        static let all = OptionalParts(rawValue: 31)
    }

    private var parts: OptionalParts {
        var parts: OptionalParts = []
        if amounts != nil { parts.insert(.amounts) }
        if ticketBits != nil { parts.insert(.ticket) }
        if options?.pick != nil { parts.insert(.pick) }
        if options?.allotment != nil { parts.insert(.allotment) }
        if options?.exchange != nil { parts.insert(.exchange) }
        return parts
    }

    mutating func visitOptions<Visitor: FieldVisitor>(
        of kind: CommandKind, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        var bits = parts.rawValue
        try visitor.field("", &bits)
        let parts = OptionalParts(rawValue: bits)
        try visitor.require(parts.isSubset(of: .all))
        var options = self.options ?? HoldOptions()
        if parts.contains(.amounts) { try visitAmounts(&visitor) }
        if parts.contains(.ticket) { try visitor.present("", &ticketBits) }
        if parts.contains(.pick) { try visitor.present("", &options.pick) }
        if parts.contains(.allotment) { try visitor.present("", &options.allotment) }
        if parts.contains(.exchange) { try visitor.present("", &options.exchange) }
        // Whether the exchanged seats go to another user. Older kinds say so by the kind itself.
        var changesHands = options.exchange?.changesHands ?? false
        if kind == .typedExchange { try visitor.field("", &options.exchangedTypes) }
        if kind == .createHoldWithDetails || kind == .typedExchange {
            try visitor.field("", &changesHands)
            try visitor.field("", &options.move)
            try visitor.field("", &options.inherited)
            try visitor.field("fares", &options.fares)
            // Only reading changes them, and assigning them allocates.
            var annotations = self.annotations
            try visitor.field("", &annotations)
            if !isAnnotated { self.annotations = annotations }
            try visitor.require(
                // Only a move to another event inherits annotations, and a move can't also be an
                // exchange.
                options.move == nil ? options.inherited == nil : options.exchange == nil)
            if var pick = options.pick {
                try visitor.field("accessible_count", &pick.accessibleCount)
                options.pick = pick
            }
        } else {
            changesHands = kind == .handoverHold
        }
        try visitor.require(options.exchange != nil || !changesHands)
        options.exchange?.changesHands = changesHands
        // A hold with annotations but without options is written as `createHoldWithDetails` too.
        // Reading it must give the same value again, so its `options` stay nil.
        let isOnlyAnnotated =
            parts.isDisjoint(with: [.pick, .allotment, .exchange]) && options.move == nil
            && options.fares.isEmpty && options.exchangedTypes.isEmpty && isAnnotated
        if !isOnlyAnnotated { self.options = options }
    }
}

extension TicketHolder: FieldValue {
    package static var blank: Self { TicketHolder() }
    package mutating func visit<Visitor: FieldVisitor>(
        _: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("name", &name)
        // Released commands and rows have no field for the language, so it follows the address
        // after a tab, which no address can have.
        let packed = language.map { "\(email ?? "")\t\($0)" } ?? email
        var stored = packed
        try visitor.field("email", &stored)
        // Writing leaves the value as it was. Only after reading must it be split again.
        guard stored != packed else { return }
        email = stored
        language = nil
        stored?.withUTF8 { bytes in
            guard let tab = bytes.firstIndex(of: UInt8(ascii: "\t")) else { return }
            email = tab == 0 ? nil : String(decoding: bytes[..<tab], as: UTF8.self)
            language = String(decoding: bytes[(tab + 1)...], as: UTF8.self)
        }
    }
}
