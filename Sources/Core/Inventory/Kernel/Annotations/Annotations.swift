import Primitives

// *Annotations* are the facts that a shop attaches to a hold and its order: its own reference,
// free-form metadata, and the person whom the tickets are for.

/// The person whom a hold's or an order's tickets are for.
package struct TicketHolder: Hashable, Sendable {
    package var name: String?
    package var email: String?
    /// A tag such as `de-CH`, for mail.
    package var language: String?
    package init(name: String? = nil, email: String? = nil, language: String? = nil) {
        self.language = language
        self.name = name
        self.email = email
    }

    package var namesSomebody: Bool { name != nil || email != nil }
}

/// One of a shop's own texts about a hold or an order.
package struct MetadataEntry: Hashable, Sendable {
    package var key: String
    package var value: String
    package init(key: String, value: String) {
        self.key = key
        self.value = value
    }
}

extension MetadataEntry: FieldValue {
    package static var blank: Self { MetadataEntry(key: "", value: "") }
    package mutating func visit<Visitor: FieldVisitor>(
        _: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("key", &key)
        try visitor.field("value", &value)
    }
}

/// Facts that a shop attaches to a hold, and that its order keeps. No rule depends on them. In a
/// command, nil leaves a field as it is, and an empty value removes it.
package struct Annotations: Hashable, Sendable {
    /// Links the hold and its order to the shop's own record.
    package var reference: String?
    /// Sorted by the keys' bytes.
    package var metadata: [MetadataEntry]?
    package var holder: TicketHolder?
    package init(
        reference: String? = nil, metadata: [MetadataEntry]? = nil, holder: TicketHolder? = nil
    ) {
        self.reference = reference
        self.metadata = metadata
        self.holder = holder
    }

    package var isEmpty: Bool { reference == nil && !arePersonal }

    /// The annotations as level 9 stored them.
    var withoutLanguage: Annotations {
        var annotations = self
        annotations.holder?.language = nil
        return annotations
    }

    /// Whether an erasure has something to remove.
    var arePersonal: Bool { metadata != nil || holder != nil }

    /// These annotations after a change, in which nil keeps a field and an empty value removes it.
    package func changed(by change: Annotations?) -> Annotations {
        func value<Value: FieldValue & Equatable>(_ old: Value?, _ new: Value?) -> Value? {
            new == Value.blank ? nil : new ?? old
        }
        return Annotations(
            reference: value(reference, change?.reference),
            metadata: value(metadata, change?.metadata), holder: value(holder, change?.holder))
    }
}

extension Annotations: FieldValue {
    package static var blank: Self { Annotations() }
    package mutating func visit<Visitor: FieldVisitor>(
        _: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("reference", &reference)
        try visitor.field("metadata", &metadata)
        try visitor.field("holder", &holder)
    }
}

/// The users whose data a hold's annotations may contain. An erasure finds the hold by it.
package struct DataSubjects: Hashable, Sendable {
    /// Stored here because holds that have ended can't be found by their number.
    var eventNumber: UInt32
    /// The digests of all users who have had the hold or its order since its metadata was set. The
    /// last one has it now, so `holder` is theirs.
    var users: [UInt128]
}

extension DataSubjects: FieldValue {
    package static var blank: Self { DataSubjects(eventNumber: 0, users: []) }
    package mutating func visit<Visitor: FieldVisitor>(
        _: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("event_no", &eventNumber)
        try visitor.field("users", &users)
    }
}
