import HTTPProtocol
import Inventory
import Primitives

// Writes and reads *tuples*: JSON arrays in which each position has its own meaning, such as
// `["hold_…",3,"ann"]`. Nulls at the end of a tuple are left out.

/// Writes the values in order into one buffer that is large enough for all of them, because a sale
/// writes thousands of these a second.
struct JSONTupleWriter {
    private let buffer: UnsafeMutableBufferPointer<UInt8>
    private var size = 0
    /// Postponed nulls, which are written only if another value follows.
    private var nullCount = 0

    // The maximum sizes of values, each with the comma before it. A number has up to 20 characters,
    // a seat 10, and an escaped byte 6 (`\u0000`). Quotes or brackets add 2.
    static func sizeMax(numbers: Int) -> Int { 21 * numbers }
    static func sizeMax(strings: Int, ofBytes bytes: Int) -> Int { 3 * strings + 6 * bytes }
    static func sizeMax(lists: Int, ofSeats seats: Int) -> Int { 3 * lists + 11 * seats }

    /// - Parameter sizeMax: the maximum size of all values together.
    static func writeTuple(
        sizeMax: Int, _ values: (inout JSONTupleWriter) -> Void
    ) -> [UInt8] {
        [UInt8](unsafeUninitializedCapacity: sizeMax + 2) { buffer, size in
            var writer = JSONTupleWriter(buffer: buffer)
            values(&writer)
            if writer.size == 0 { writer.put(UInt8(ascii: "[")) }
            writer.put(UInt8(ascii: "]"))
            size = writer.size
        }
    }

    private init(buffer: UnsafeMutableBufferPointer<UInt8>) { self.buffer = buffer }

    mutating func add<Kind>(_ id: ResourceID<Kind>) {
        let length = ResourceID<Kind>.textLength
        start(sizeMax: length + 2)
        put(UInt8(ascii: "\""))
        id.writeID(to: buffer.extracting(size..<size + length))
        size += length
        put(UInt8(ascii: "\""))
    }

    /// The bytes must be UTF-8.
    mutating func add(text: UnsafeRawBufferPointer) {
        text.withMemoryRebound(to: UInt8.self) { text in
            guard text.needsJSONEscapes else { return add(unescaped: text) }
            var escaped: [UInt8] = []
            escaped.appendJSONString(text)
            start(sizeMax: escaped.count)
            escaped.withUnsafeBufferPointer { buffer.put($0, at: size) }
            size += escaped.count
        }
    }

    mutating func add(_ status: some NamedStatus) {
        status.name.withUTF8Buffer { add(unescaped: $0) }
    }

    /// Text that needs no escapes.
    private mutating func add(unescaped: UnsafeBufferPointer<UInt8>) {
        start(sizeMax: unescaped.count + 2)
        put(UInt8(ascii: "\""))
        buffer.put(unescaped, at: size)
        size += unescaped.count
        put(UInt8(ascii: "\""))
    }

    mutating func add(_ number: Int64?) {
        guard let number else { return addNull() }
        start(sizeMax: 20)
        if number < 0 { put(UInt8(ascii: "-")) }
        put(number.magnitude)
    }

    mutating func add(_ seats: UnsafeBufferPointer<SeatIndex>) {
        start(sizeMax: 2 + 11 * seats.count)
        put(UInt8(ascii: "["))
        for (index, seat) in seats.enumerated() {
            if index > 0 { put(UInt8(ascii: ",")) }
            put(UInt64(seat.rawValue))
        }
        put(UInt8(ascii: "]"))
    }

    mutating func addNull() { nullCount += 1 }

    /// Writes what precedes a value: a bracket or a comma, and the postponed nulls.
    private mutating func start(sizeMax: Int) {
        let nulls: StaticString = "null,"
        invariant(
            size + 2 + nullCount * nulls.utf8CodeUnitCount + sizeMax <= buffer.count,
            "a value of \(sizeMax) bytes does not fit behind \(size) of \(buffer.count)")
        put(size == 0 ? UInt8(ascii: "[") : UInt8(ascii: ","))
        while nullCount > 0 {
            buffer.put(nulls, at: size)
            size += nulls.utf8CodeUnitCount
            nullCount -= 1
        }
    }

    private mutating func put(_ byte: UInt8) {
        buffer[size] = byte
        size &+= 1
    }

    private mutating func put(_ number: UInt64) {
        // Count the digits first, because they are written from the last one backwards.
        var rest = number
        repeat {
            size &+= 1
            rest /= 10
        } while rest > 0
        buffer.put(decimal: number, before: size)
    }
}

/// Reads the values in order; `null` is nil. Throws for a value of another type.
struct JSONTupleReader {
    private var reader: JSONReader
    private var isAtEnd = false

    init(_ json: [UInt8]) throws(JSONError) {
        reader = JSONReader(json)
        try reader.beginArray()
    }

    /// Reads the end of the tuple. Returns false if another value follows instead.
    mutating func readEnd() throws(JSONError) -> Bool {
        if !isAtEnd, try reader.nextElement() { return false }
        try reader.finish()
        return true
    }

    mutating func text() throws(JSONError) -> String? {
        try startValue() ? try reader.string() : nil
    }

    mutating func number<Number: FixedWidthInteger>() throws(JSONError) -> Number? {
        guard try startValue() else { return nil }
        let range = Int64(clamping: Number.min)...Int64(clamping: Number.max)
        return Number(truncatingIfNeeded: try reader.integer(in: range))
    }

    mutating func seats() throws(JSONError) -> [SeatIndex]? {
        try startValue() ? try reader.seats() : nil
    }

    /// Moves to the next value. False if it is `null`, or if the tuple has ended.
    private mutating func startValue() throws(JSONError) -> Bool {
        guard !isAtEnd else { return false }
        guard try reader.nextElement() else {
            isAtEnd = true
            return false
        }
        return try !reader.takeNull()
    }
}

extension JSONReader {
    /// Reads `[12,13]`.
    mutating func seats() throws(JSONError) -> [SeatIndex] {
        try beginArray()
        var seats: [SeatIndex] = []
        while try nextElement() {
            let seat = try integer(in: 0...Int64(UInt32.max))
            seats.append(SeatIndex(UInt32(truncatingIfNeeded: seat)))
        }
        return seats
    }
}
