import HTTPProtocol
import Inventory
import Primitives

// How SQLite's columns hold the inventory's types: times as milliseconds, ids as clients see them,
// hashes as 16 bytes, lists of seats as JSON, and statuses by name.

/// A value that can be bound to a statement's next parameter.
protocol Parameter {
    func bind(to statement: Statement)
}

/// A value that can also be read from the next column of a statement's current row.
protocol ColumnValue: Parameter {
    /// Throws `damaged` for a value that this program never writes.
    init(from row: Statement) throws(StoreError)
}

extension Statement {
    func read<Value: ColumnValue>() throws(StoreError) -> Value { try Value(from: self) }

    /// - Returns: the number of changed rows.
    @discardableResult
    func run<each Value: Parameter>(with values: repeat each Value) throws(StoreError) -> Int {
        for value in repeat each values { value.bind(to: self) }
        return try run()
    }

    /// Runs a query for at most one row.
    func firstValue<Value: ColumnValue>(for key: some Parameter) throws(StoreError) -> Value? {
        key.bind(to: self)
        return try firstRow(Value.init(from:))
    }
}

extension ColumnValue where Self: FixedWidthInteger {
    /// SQLite's integers are signed, so this traps for a number from 2^63 on. Callers convert
    /// hashes first.
    func bind(to statement: Statement) { statement.bind(Int64(self)) }
    init(from row: Statement) throws(StoreError) {
        let value = row.int64()
        guard let number = Self(exactly: value) else { throw row.damaged("\(value) out of range") }
        self = number
    }
}
extension Int: ColumnValue {}
extension Int64: ColumnValue {}
extension UInt8: ColumnValue {}
extension UInt16: ColumnValue {}
extension UInt32: ColumnValue {}
extension UInt64: ColumnValue {}

/// A hash: sixteen bytes, big-endian.
extension UInt128: ColumnValue {
    func bind(to statement: Statement) { withUnsafeBytes(of: bigEndian, statement.bind(blob:)) }
    init(from row: Statement) throws(StoreError) {
        let bytes = row.blob()
        guard bytes.count == 16 else { throw row.damaged("a hash of \(bytes.count) bytes") }
        self = bytes.reduce(0) { $0 << 8 | UInt128($1) }
    }
}

extension Digest256: ColumnValue {
    func bind(to statement: Statement) { statement.bind(blob: bytes) }
    init(from row: Statement) throws(StoreError) {
        let bytes = row.blob()
        guard let digest = Self(bytes) else {
            throw row.damaged("a digest of \(bytes.count) bytes")
        }
        self = digest
    }
}

extension Bool: ColumnValue {
    func bind(to statement: Statement) { statement.bind(self ? 1 : 0) }
    init(from row: Statement) { self = row.int64() != 0 }
}

extension WallTime: ColumnValue {
    func bind(to statement: Statement) { statement.bind(rawValue) }
    init(from row: Statement) { self.init(row.int64()) }
}

extension String: ColumnValue {
    func bind(to statement: Statement) { statement.bind(text: self) }
    init(from row: Statement) { self = row.text() }
}

extension StaticString: Parameter {
    func bind(to statement: Statement) { statement.bind(constant: self) }
}

extension ResourceID: ColumnValue {
    func bind(to statement: Statement) {
        statement.bindText(size: Self.textLength) { writeID(to: $0) }
    }
    init(from row: Statement) throws(StoreError) {
        let text = row.text()
        guard let id = Self(text) else { throw row.damaged("no id: \(text)") }
        self = id
    }
}

extension ColumnValue where Self: NamedStatus {
    func bind(to statement: Statement) { statement.bind(constant: name) }
    init(from row: Statement) throws(StoreError) {
        guard let word = row.withText({ Self(name: $0) }) else { throw row.damaged("unknown word") }
        self = word
    }
}

extension Optional: Parameter, ColumnValue where Wrapped: ColumnValue {
    func bind(to statement: Statement) {
        if let self { self.bind(to: statement) } else { statement.bindNull() }
    }
    init(from row: Statement) throws(StoreError) {
        self = row.skipNull() ? .none : .some(try Wrapped(from: row))
    }
}

/// A text column's UTF-8 bytes.
struct TextBytes: ColumnValue {
    var bytes: [UInt8] = []
    init(_ bytes: [UInt8]) { self.bytes = bytes }
    func bind(to statement: Statement) { bytes.withUnsafeBytes(statement.bind(text:)) }
    init(from row: Statement) { bytes = row.withText { Array($0) } }
}

/// An element of a list that fits in one column.
protocol ColumnElement {
    static func bind(_ list: [Self], to statement: Statement)
    static func list(from row: Statement) throws(StoreError) -> [Self]
}

extension Array: Parameter, ColumnValue where Element: ColumnElement {
    func bind(to statement: Statement) { Element.bind(self, to: statement) }
    init(from row: Statement) throws(StoreError) { self = try Element.list(from: row) }
}

extension UInt8: ColumnElement {
    static func bind(_ list: [UInt8], to statement: Statement) { statement.bind(blob: list) }
    static func list(from row: Statement) -> [UInt8] { row.blob() }
}

/// `[12,13]`.
extension Int64: ColumnElement {
    static func bind(_ list: [Int64], to statement: Statement) {
        let size = JSONTupleWriter.sizeMax(numbers: list.count)
        let text = JSONTupleWriter.writeTuple(sizeMax: size) { text in
            for number in list { text.add(number) }
        }
        TextBytes(text).bind(to: statement)
    }
    static func list(from row: Statement) throws(StoreError) -> [Int64] {
        guard case .array(let values)? = try? JSONValue(parsing: TextBytes(from: row).bytes) else {
            throw row.damaged("no list of amounts")
        }
        let amounts = values.compactMap(\.integer)
        guard amounts.count == values.count else {
            throw row.damaged("an amount is not an integer")
        }
        return amounts
    }
}

extension SeatIndex: ColumnElement {
    static func bind(_ list: [SeatIndex], to statement: Statement) {
        guard !list.isEmpty else { return statement.bind(constant: "[]") }
        list.map { Int64($0.rawValue) }.bind(to: statement)
    }
    static func list(from row: Statement) throws(StoreError) -> [SeatIndex] {
        do throws(JSONError) {
            var reader = JSONReader(TextBytes(from: row).bytes)
            let seats = try reader.seats()
            try reader.finish()
            return seats
        } catch {
            throw row.damaged("no list of seats")
        }
    }
}

/// An SQL expression for a view: a column of milliseconds as RFC 3339 text.
func rfc3339(_ column: String) -> String {
    "strftime('%Y-%m-%dT%H:%M:%fZ', \(column) / 1000.0, 'unixepoch')"
}
