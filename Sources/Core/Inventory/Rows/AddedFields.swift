import Primitives

/// A row whose type may gain fields after its table was released. These fields are optional, and a
/// row without them keeps its old digest and columns. To add a field, list it here. The digest, the
/// files and the tools that show rows need nothing else.
package protocol ExtensibleRow: Sendable {
    /// Its table in SQLite.
    static var table: StaticString { get }
    var rowNumber: UInt64 { get }
    mutating func visitAddedFields<Visitor: AddedFieldVisitor>(
        _ visitor: inout Visitor) throws(Visitor.Fault)
}

/// Visits the fields that were added to a row's type.
package protocol AddedFieldVisitor {
    associatedtype Fault: Error
    mutating func added<Value: FieldValue>(
        _ name: StaticString, _ value: inout Value?) throws(Fault)
}

extension AddedFieldVisitor {
    /// An empty list counts as no list.
    mutating func added<Value: FieldValue>(
        _ name: StaticString, _ values: inout [Value]
    ) throws(Fault) {
        var present = values.isEmpty ? nil : values
        try added(name, &present)
        values = present ?? []
    }

    mutating func added(_ name: StaticString, nonzero value: inout Int64) throws(Fault) {
        var present = value == 0 ? nil : value
        try added(name, &present)
        value = present ?? 0
    }
}

extension ExtensibleRow {
    /// The added fields' part of the row's hash. Zero if there are none.
    var addedFieldsHash: UInt64 {
        var (row, sum) = (self, AddedFieldsSum(table: Self.table, number: rowNumber))
        row.visitAddedFields(&sum)
        return sum.value
    }

    package var hasAddedFields: Bool {
        var (row, search) = (self, AddedFieldsSearch())
        row.visitAddedFields(&search)
        return search.hasFound
    }
}

extension FieldValue {
    /// Values have the same digest if their fields have the same bytes.
    var fieldsDigest: UInt64 {
        var (value, hash) = (self, FieldHash(StableHash(seed: 61)))
        value.visit("", &hash)
        return hash.state.value
    }
}

private struct AddedFieldsSearch: AddedFieldVisitor {
    var hasFound = false

    mutating func added<Value: FieldValue>(_: StaticString, _ value: inout Value?) {
        hasFound = hasFound || value != nil
    }
}

private struct AddedFieldsSum: AddedFieldVisitor {
    let table: StaticString
    let number: UInt64
    var value: UInt64 = 0

    init(table: StaticString, number: UInt64) {
        self.table = table
        self.number = number
    }

    mutating func added<Value: FieldValue>(_ name: StaticString, _ field: inout Value?) {
        guard var present = field else { return }
        var hash = FieldHash(StableHash(seed: 60))
        for word in [table, name] {
            hash.state.combine(
                UnsafeRawBufferPointer(start: word.utf8Start, count: word.utf8CodeUnitCount))
        }
        hash.state.combine(number)
        present.visit(name, &hash)
        value &+= hash.state.value
    }
}

/// Adds fields to a hash.
private struct FieldHash: FieldVisitor {
    typealias Fault = Never
    var state: StableHash

    init(_ state: StableHash) { self.state = state }

    mutating func number<Number: FixedWidthInteger>(_: StaticString, _ value: inout Number) {
        state.combine(UInt128(truncatingIfNeeded: value))
    }
    mutating func flag(_: StaticString, _ value: inout Bool) {
        state.combine(value ? 1 : 0 as UInt64)
    }
    mutating func time(_ name: StaticString, _ value: inout WallTime) {
        number(name, &value.rawValue)
    }
    mutating func text(_: StaticString, _ value: inout String) { state.combine(value) }
    mutating func bytes(_: StaticString, _ value: inout [UInt8]) { state.combine(value) }
    mutating func digest(_: StaticString, _ value: inout Digest256) {
        state.combine(value.high)
        state.combine(value.low)
    }
    mutating func id<Kind>(_: StaticString, _ value: inout ResourceID<Kind>) {
        state.combine(value.bits)
    }
    mutating func seats(_: StaticString, _ value: inout [SeatIndex]) {
        state.combine(UInt64(value.count))
        for seat in value { state.combine(UInt64(seat.rawValue)) }
    }
    mutating func word<Word: RawRepresentable<UInt8>>(_: StaticString, _ value: inout Word) {
        state.combine(UInt64(value.rawValue))
    }
    mutating func optional<Value: FieldValue>(_ name: StaticString, _ value: inout Value?) {
        state.combine(value == nil ? 0 : 1 as UInt64)
        value?.visit(name, &self)
    }
    mutating func gained<Value: FieldValue>(_ name: StaticString, _ value: inout Value?) {
        if value != nil { optional(name, &value) }
    }
    mutating func list<Value: FieldValue>(
        _ name: StaticString, _ values: inout [Value], count _: Int?
    ) {
        state.combine(UInt64(values.count))
        for place in values.indices { values[place].visit(name, &self) }
    }
    mutating func require(_: Bool) {}
}
