package import Primitives

/// Does the same thing with every field of a record: writes it to the log, reads it from there, or
/// shows it to people. A record lists its fields once, in a function that passes each of them to a
/// visitor's `field`. Visitors that read replace the values.
///
/// Fields have the same names as in the HTTP API. A field without a name is never shown.
package protocol FieldVisitor {
    /// The error that can end a visit. `Never`, except for visitors that read.
    associatedtype Failure: Error
    mutating func number<Number: FixedWidthInteger>(
        _ name: StaticString, _ value: inout Number) throws(Failure)
    mutating func flag(_ name: StaticString, _ value: inout Bool) throws(Failure)
    mutating func time(_ name: StaticString, _ value: inout WallTime) throws(Failure)
    mutating func text(_ name: StaticString, _ value: inout String) throws(Failure)
    mutating func bytes(_ name: StaticString, _ value: inout [UInt8]) throws(Failure)
    mutating func digest(_ name: StaticString, _ value: inout Digest256) throws(Failure)
    mutating func id<Kind>(_ name: StaticString, _ value: inout ResourceID<Kind>) throws(Failure)
    mutating func seats(_ name: StaticString, _ value: inout [SeatIndex]) throws(Failure)
    /// A hold's user, idempotency key and seats. The log's visitors handle them without
    /// allocations.
    mutating func details(_ value: inout HoldDetails) throws(Failure)
    /// A case of an enumeration, by its raw value.
    mutating func enumCase<Case: FieldValue & RawRepresentable<UInt8>>(
        _ name: StaticString, _ value: inout Case) throws(Failure)
    mutating func optional<Value: FieldValue>(
        _ name: StaticString, _ value: inout Value?) throws(Failure)
    /// An optional field that takes no space in the log while it is nil. If it is set, a byte with
    /// its tag precedes it.
    mutating func numbered<Value: FieldValue>(
        _ tag: UInt8, _ name: StaticString, _ value: inout Value?) throws(Failure)
    /// An optional field that was added to a released record. It is hashed only if it is set, so
    /// records without it keep their digests.
    mutating func gained<Value: FieldValue>(
        _ name: StaticString, _ value: inout Value?) throws(Failure)
    /// - Parameter count: the list's length, if another field determines it. If nil, the length is
    ///   stored with the list.
    mutating func list<Value: FieldValue>(
        _ name: StaticString, _ values: inout [Value], count: Int?) throws(Failure)
    /// Rejects invalid data while reading. Writing visitors ignore it, because their data is valid.
    mutating func require(_ isValid: Bool) throws(Failure)
}

extension FieldVisitor {
    package mutating func field<Value: FieldValue>(
        _ name: StaticString, _ value: inout Value
    ) throws(Failure) { try value.visit(name, &self) }

    package mutating func numbered<Value: FieldValue>(
        _ tag: UInt8, _ name: StaticString, _ value: inout Value?
    ) throws(Failure) {
        guard value != nil else { return }
        var tag = tag
        try number("", &tag)
        try value?.visit(name, &self)
    }

    package mutating func gained<Value: FieldValue>(
        _ name: StaticString, _ value: inout Value?
    ) throws(Failure) { try optional(name, &value) }

    package mutating func details(_ value: inout HoldDetails) throws(Failure) {
        var fields = value.fields
        try text("user_id", &fields.user)
        try text("client_reservation_id", &fields.key)
        try seats("seat_ids", &fields.seats)
        value = HoldDetails(user: fields.user, key: fields.key, seats: fields.seats)
    }

    /// Visits an optional property that is never nil in this kind of command, so the log needs no
    /// flag for nil.
    package mutating func present<Value: FieldValue>(
        _ name: StaticString, _ value: inout Value?
    ) throws(Failure) {
        var present = value ?? Value.blank
        try present.visit(name, &self)
        value = present
    }
}

/// The possible types of a field: a number, a text, or a record of a few fields.
package protocol FieldValue {
    /// An empty value, used before the field is read.
    static var blank: Self { get }
    mutating func visit<Visitor: FieldVisitor>(
        _ name: StaticString, _ visitor: inout Visitor) throws(Visitor.Failure)
}

extension FieldValue where Self: FixedWidthInteger {
    package static var blank: Self { 0 }
    package mutating func visit<Visitor: FieldVisitor>(
        _ name: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) { try visitor.number(name, &self) }
}
extension UInt8: FieldValue {}
extension UInt32: FieldValue {}
extension UInt64: FieldValue {}
extension UInt128: FieldValue {}
extension Int64: FieldValue {}

extension FieldValue where Self: RawRepresentable<UInt8> {
    package mutating func visit<Visitor: FieldVisitor>(
        _ name: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) { try visitor.enumCase(name, &self) }
}

extension FieldValue where Self: RawRepresentable<String> {
    package mutating func visit<Visitor: FieldVisitor>(
        _ name: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        var text = rawValue
        try visitor.text(name, &text)
        let found = Self(rawValue: text)
        try visitor.require(found != nil)
        self = found ?? self
    }
}

extension Bool: FieldValue {
    package static var blank: Bool { false }
    package mutating func visit<Visitor: FieldVisitor>(
        _ name: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.flag(name, &self)
    }
}

extension String: FieldValue {
    package static var blank: String { "" }
    package mutating func visit<Visitor: FieldVisitor>(
        _ name: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) { try visitor.text(name, &self) }
}

extension WallTime: FieldValue {
    package static var blank: WallTime { .zero }
    package mutating func visit<Visitor: FieldVisitor>(
        _ name: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) { try visitor.time(name, &self) }
}

extension Revision: FieldValue {
    package static var blank: Revision { .zero }
    package mutating func visit<Visitor: FieldVisitor>(
        _ name: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) { try visitor.number(name, &rawValue) }
}

extension ResourceID: FieldValue {
    package static var blank: Self { ResourceID(group: .first, shard: .system, bits: 0) }
    package mutating func visit<Visitor: FieldVisitor>(
        _ name: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) { try visitor.id(name, &self) }
}

extension Digest256: FieldValue {
    package static var blank: Digest256 { .zero }
    package mutating func visit<Visitor: FieldVisitor>(
        _ name: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) { try visitor.digest(name, &self) }
}

extension Optional: FieldValue where Wrapped: FieldValue {
    package static var blank: Wrapped? { nil }
    package mutating func visit<Visitor: FieldVisitor>(
        _ name: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) { try visitor.optional(name, &self) }
}

extension Array: FieldValue where Element: FieldValue {
    package static var blank: [Element] { [] }
    package mutating func visit<Visitor: FieldVisitor>(
        _ name: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) { try visitor.list(name, &self, count: nil) }
}

// Enumerations that are fields of commands.

extension SetBlocked.Target: FieldValue { package static var blank: Self { .available } }
extension EventStatus: FieldValue { package static var blank: Self { .onSale } }
extension DeadlineRule: FieldValue { package static var blank: Self { .cancel } }
extension ObservePayment.Status: FieldValue { package static var blank: Self { .declined } }
extension ObserveRefund.Status: FieldValue { package static var blank: Self { .succeeded } }
extension DeclineCause: FieldValue { package static var blank: Self { .declined } }

extension Dispute: FieldValue {
    package static var blank: Self { Dispute(reference: "", status: .open, amount: 0) }
    package mutating func visit<Visitor: FieldVisitor>(
        _: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("reference", &reference)
        try visitor.field("status", &status)
        try visitor.field("amount", &amount)
    }
}
extension Dispute.Status: FieldValue { package static var blank: Self { .open } }
