// Reads a record's fields from the JSON that `FieldsJSON` has written. SQLite stores wishes that
// way, and the fields that were added to released rows.

import HTTPProtocol
import Inventory
import Primitives

/// A field that can't be read, because this program never writes such a value, or does not know the
/// field.
struct StoredFieldError: Error {
    let name: String
}

extension FieldsJSON {
    init() { self.init { $0.appendJSON(to: &$1) } }
}

/// Fields of a record as members of a JSON object.
struct FieldObject {
    private let members: [JSONValue.Member]

    init(_ members: [JSONValue.Member]) { self.members = members }

    /// Sets the row's added fields. All members must be among them.
    func read<Row: ExtensibleRow>(_ row: inout Row) throws(StoredFieldError) {
        var reader = FieldObjectReader(members)
        try row.visitAddedFields(&reader)
        if let unknown = reader.unread.first { throw StoredFieldError(name: unknown.key) }
    }

    /// A whole record of several fields, as JSON.
    static func text(of record: some FieldValue) -> [UInt8] {
        var json = FieldsJSON()
        json.appendValue("", record)
        return json.text
    }

    /// Nil unless the text has exactly the record's fields.
    static func record<Record: FieldValue>(in text: [UInt8]) -> Record? {
        guard let json = try? JSONValue(parsing: text) else { return nil }
        let reader = FieldObjectReader([])
        do throws(StoredFieldError) { return try reader.value("", json) as Record } catch {
            return nil
        }
    }
}

/// Reads what `FieldsJSON` writes.
private struct FieldObjectReader: AddedFieldVisitor, FieldVisitor {
    typealias Failure = StoredFieldError
    /// Members that no field has asked for yet.
    private(set) var unread: [JSONValue.Member]
    private var lastFieldName: StaticString = ""

    init(_ members: [JSONValue.Member]) { unread = members }

    /// A plain value, such as a number, is read like an object with one member of this name.
    private init(_ name: StaticString, _ json: JSONValue) {
        unread =
            if case .object(let members) = json { members } else {
                [JSONValue.Member(name.description, json)]
            }
    }

    private mutating func take(_ name: StaticString) -> JSONValue? {
        lastFieldName = name
        let bytes = UnsafeBufferPointer(start: name.utf8Start, count: name.utf8CodeUnitCount)
        let index = unread.firstIndex {
            $0.key.utf8.count == bytes.count && $0.key.utf8.elementsEqual(bytes)
        }
        return index.map { unread.remove(at: $0).value }
    }

    private mutating func take<Value>(
        _ name: StaticString, _ read: (JSONValue) -> Value?
    ) throws(StoredFieldError) -> Value {
        guard let value = take(name).flatMap(read) else { throw StoredFieldError(name: "\(name)") }
        return value
    }

    func value<Value: FieldValue>(
        _ name: StaticString, _ json: JSONValue
    ) throws(StoredFieldError) -> Value {
        var reader = FieldObjectReader(name, json)
        var value = Value.blank
        try value.visit(name, &reader)
        guard reader.unread.isEmpty else { throw StoredFieldError(name: "\(name)") }
        return value
    }

    mutating func added<Value: FieldValue>(
        _ name: StaticString, _ value: inout Value?, since _: FeatureLevel
    ) throws(StoredFieldError) { try optional(name, &value) }

    mutating func optional<Value: FieldValue>(
        _ name: StaticString, _ value: inout Value?
    ) throws(StoredFieldError) {
        guard let json = take(name) else {
            value = nil
            return
        }
        let present: Value = try self.value(name, json)
        value = present
    }

    mutating func list<Value: FieldValue>(
        _ name: StaticString, _ values: inout [Value], count _: Int?
    ) throws(StoredFieldError) {
        guard case .array(let elements)? = take(name) else {
            throw StoredFieldError(name: "\(name)")
        }
        values = []
        for element in elements { values.append(try value(name, element)) }
    }

    mutating func number<Number: FixedWidthInteger>(
        _ name: StaticString, _ value: inout Number
    ) throws(StoredFieldError) {
        let json = take(name)
        // A number beyond `Int64` is stored as a string.
        let number =
            if let integer = json?.integer { Number(exactly: integer) } else {
                Self.largeNumber(json).flatMap(Number.init(exactly:))
            }
        guard let number else { throw StoredFieldError(name: "\(name)") }
        value = number
    }

    /// Parsing is much faster if the type isn't generic.
    private static func largeNumber(_ json: JSONValue?) -> UInt128? {
        json?.text.flatMap { UInt128($0) }
    }

    mutating func flag(_ name: StaticString, _ value: inout Bool) throws(StoredFieldError) {
        value = try take(name) { if case .boolean(let flag) = $0 { flag } else { nil } }
    }
    mutating func time(_ name: StaticString, _ value: inout WallTime) throws(StoredFieldError) {
        value = WallTime(try take(name, \.integer))
    }
    mutating func text(_ name: StaticString, _ value: inout String) throws(StoredFieldError) {
        value = try take(name, \.text)
    }
    mutating func bytes(_ name: StaticString, _ value: inout [UInt8]) throws(StoredFieldError) {
        value = try take(name) { $0.text.flatMap { Hex.decode($0.utf8) } }
    }
    mutating func digest(_ name: StaticString, _ value: inout Digest256) throws(StoredFieldError) {
        value = try take(name) {
            $0.text.flatMap { Hex.decode($0.utf8) }.flatMap { Digest256($0) }
        }
    }
    mutating func id<Kind>(
        _ name: StaticString, _ value: inout ResourceID<Kind>
    ) throws(StoredFieldError) {
        value = try take(name) { $0.text.flatMap { ResourceID<Kind>($0) } }
    }

    mutating func seats(_ name: StaticString, _ value: inout [SeatIndex]) throws(StoredFieldError) {
        guard case .array(let elements)? = take(name) else {
            throw StoredFieldError(name: "\(name)")
        }
        value = elements.compactMap { $0.integer.flatMap { UInt32(exactly: $0) } }
            .map { SeatIndex($0) }
        try require(value.count == elements.count)
    }
    mutating func enumCase<Case: RawRepresentable<UInt8>>(
        _ name: StaticString, _ value: inout Case
    ) throws(StoredFieldError) {
        value = try take(name) {
            $0.integer.flatMap { UInt8(exactly: $0) }.flatMap { Case(rawValue: $0) }
        }
    }
    mutating func require(_ isValid: Bool) throws(StoredFieldError) {
        guard isValid else { throw StoredFieldError(name: "\(lastFieldName)") }
    }
}
