import HTTPProtocol
import Primitives

/// Values at which programs tend to break, to substitute for a valid value.
enum Boundaries {
    /// The limits of integer types, and sizes that are cheap to request but expensive to produce.
    private static let numbers = [
        "0", "1", "-1", "255", "256", "65535", "65536", "200000", "1000000", "2147483647",
        "2147483648", "-2147483648", "4294967295", "4294967296", "9007199254740992",
        "9223372036854775", "4611686018427387904", "9223372036854775806", "9223372036854775807",
        "9223372036854775808", "-9223372036854775808", "18446744073709551615",
        "18446744073709551616", "1e308", "-1e999999999999", "0.5",
    ]
    private static let times = [
        "0000-01-01T00:00:00Z", "1969-12-31T23:59:59Z", "1970-01-01T00:00:00Z",
        "2026-11-22T10:36:00Z", "2262-04-12T00:00:00Z", "9999-12-31T23:59:59.999Z",
        "9999-12-31T23:59:60-23:59",
    ]
    private static let texts = [
        "", " ", "\0", "*", "..", "\"", "\u{10FFFF}", "-1", "9223372036854775807",
        "18446744073709551615", "a" + String(repeating: "\u{301}", count: 30),
        // The character whose normalized form is longest.
        String(repeating: "\u{FDFA}", count: 20),
    ]
    private static let longText = String(repeating: "x", count: 4_000)
    private static let manyCount = 1_500

    /// - Returns: the values, including nil, which leaves the value out.
    static func values(for valid: JSONValue, _ schema: JSONValue) -> [JSONValue?] {
        var values: [JSONValue] = [valid, .null, .boolean(true), .array([]), .object([])]
        for form in schema.forms {
            values += form["enum"]?.elements ?? []
            for bound in [form["minimum"], form["maximum"]].compactMap({ $0?.integer }) {
                values += [bound &- 1, bound, bound &+ 1].map { .integer($0) }
            }
            for count in [form["maxLength"], form["maxItems"]].compactMap({ $0?.integer })
            where count <= 20_000 {
                values += [Int(count), Int(count) + 1].map { grown(valid, to: $0) }
            }
        }
        switch valid {
        case .integer, .number: values += numbers.map { .number($0) }
        case .string where schema["format"]?.text == "date-time":
            values += times.map { .string($0) }
        case .string(let text): values += (texts + variations(of: text)).map { .string($0) }
        case .object(let members):
            guard let first = members.first else { break }
            values += texts.map {
                .object([JSONValue.Member($0, first.value)] + members.dropFirst())
            }
        case .array(let elements): values.append(.array(elements + elements))
        case .boolean, .null: values.append(.boolean(false))
        }
        return values + large(for: valid) + [nil]
    }

    /// Values whose costs may multiply with those of another.
    static func large(for valid: JSONValue) -> [JSONValue] {
        switch valid {
        case .string(let text):
            let position = text.lastIndex(of: ",").map(text.index(after:)) ?? text.startIndex
            return [.string(text[..<position] + longText + text[position...])]
        case .integer, .number: return [.integer(200_000)]
        case .array(let elements):
            return [
                grown(valid, to: manyCount), grown(.array(elements.map(emptied)), to: manyCount),
            ]
        case .object(let members):
            guard let first = members.first else { return [] }
            let hollow = JSONValue.object([JSONValue.Member(first.key, emptied(first.value))])
            return [
                .object([JSONValue.Member(longText, first.value)] + members.dropFirst()),
                .object(members + grown(valid, to: manyCount).members.dropFirst()),
                .object(members + grown(hollow, to: manyCount).members.dropFirst()),
            ]
        case .boolean, .null: return []
        }
    }

    private static func emptied(_ value: JSONValue) -> JSONValue {
        value.elements.isEmpty ? value : .array([])
    }

    /// A text of this length, or this many distinct copies of the first element or member.
    private static func grown(_ value: JSONValue, to count: Int) -> JSONValue {
        if let first = value.elements.first {
            return .array(copies(of: first, count))
        }
        if let first = value.members.first {
            return .object((0..<count).map { JSONValue.Member("\(first.key)\($0)", first.value) })
        }
        return .string(String(repeating: "x", count: count))
    }

    /// Texts and ids end with their number.
    private static func copies(of value: JSONValue, _ count: Int) -> [JSONValue] {
        guard var stem = value.text ?? value["id"]?.text else {
            return Array(repeating: value, count: count)
        }
        while let last = stem.last, last.isNumber || last == "~" { stem.removeLast() }
        return (0..<count).map { number in
            var copy = value
            copy[value.text == nil ? [.field("id")] : []] = .string(stem + String(number + 1))
            return copy
        }
    }

    /// Cursors, tags and ids hide numbers: as digits, or as bytes in Base32.
    private static func variations(of text: String) -> [String] {
        let bytes = Array(text.utf8)
        guard bytes.count <= 200 else { return [] }
        let start = bytes.firstIndex(of: UInt8(ascii: "_")).map { $0 + 1 } ?? 0
        var variations: [[UInt8]] = []
        if start > 0, bytes.count > start + 8 {
            // An id begins with its group and its shard, and ends with random bits.
            for position in Array(start..<start + 5) + [bytes.count - 1] {
                variations += "01z".utf8.map {
                    bytes[..<position] + [$0] + bytes[(position + 1)...]
                }
            }
        } else if bytes.count >= 12, let hidden = Base32.decode(bytes) {
            variations += withExtremes(hidden).map { Array(Base32.encode($0).utf8) }
        } else {
            let digits = UInt8(ascii: "0")...UInt8(ascii: "9")
            for run in bytes.split(whereSeparator: { !digits.contains($0) }).suffix(3) {
                variations += numbers.map {
                    bytes[..<run.startIndex] + Array($0.utf8) + bytes[run.endIndex...]
                }
            }
        }
        return variations.map { String(decoding: $0, as: UTF8.self) }
    }

    /// The bytes with the limits of signed and unsigned integers at each offset, little-endian.
    private static func withExtremes(_ bytes: [UInt8]) -> [[UInt8]] {
        let ones = [UInt8](repeating: 0xFF, count: 8)
        let zeros = [UInt8](repeating: 0, count: 8)
        let extremes = [
            ones, ones.dropLast() + [0x7F], zeros, zeros.dropLast() + [0x80], Array(ones[..<4]),
        ]
        return extremes.flatMap { extreme in
            bytes.indices.dropLast(extreme.count - 1).map {
                bytes[..<$0] + extreme + bytes[($0 + extreme.count)...]
            }
        }
    }
}
