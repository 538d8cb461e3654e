import Primitives

// Makes strings, numbers, Booleans, optionals and `JSONValue` writable as JSON. The protocol itself
// is in `JSONWriter.swift`.

extension String: JSONEncodable {
    /// Quotes, backslashes and control characters are escaped, nothing else (RFC 8259 §7).
    package func appendJSON(to bytes: inout [UInt8]) {
        var copy = self
        copy.withUTF8 { bytes.appendJSONString($0) }
    }
}

extension [UInt8] {
    /// Appends UTF-8 text as a JSON string.
    package mutating func appendJSONString(_ text: UnsafeBufferPointer<UInt8>) {
        var end = text.span.firstJSONEscape(from: 0)
        guard end < text.count else { return appendQuoted(text) }
        append(ASCII.quote)
        var start = 0
        while end < text.count {
            append(contentsOf: UnsafeBufferPointer(rebasing: text[start..<end]))
            appendJSONEscape(text[end])
            start = end + 1
            end = text.span.firstJSONEscape(from: start)
        }
        append(contentsOf: UnsafeBufferPointer(rebasing: text[start...]))
        append(ASCII.quote)
    }
}

extension UnsafeBufferPointer<UInt8> {
    /// Whether some bytes must be escaped in a JSON string.
    package var needsJSONEscapes: Bool { span.firstJSONEscape(from: 0) < count }
}

extension Span<UInt8> {
    /// The first byte at or after `start` that must be escaped, or the end if there is none.
    fileprivate func firstJSONEscape(from start: Int) -> Int {
        var index = start
        while index + 8 <= count {
            // Test eight bytes at once. `plain` counts those before the first that needs an escape.
            let eight = EightBytes(self, at: index)
            let plain = EightBytes.count(
                before: eight.equal(to: ASCII.quote) | eight.equal(to: ASCII.backslash)
                    | eight.below(0x20))
            index += plain
            if plain < 8 { return index }
        }
        while index < count, !self[index].needsJSONEscape { index += 1 }
        return index
    }
}

extension UInt8 {
    fileprivate var needsJSONEscape: Bool {
        self < 0x20 || self == ASCII.quote || self == ASCII.backslash
    }
}

extension [UInt8] {
    /// Appends text that needs no escapes.
    fileprivate mutating func appendQuoted(_ text: UnsafeBufferPointer<UInt8>) {
        appendText(count: text.count + 2) { buffer in
            buffer[0] = ASCII.quote
            buffer.put(text, at: 1)
            buffer[text.count + 1] = ASCII.quote
        }
    }

    fileprivate mutating func appendJSONEscape(_ byte: UInt8) {
        append(ASCII.backslash)
        switch byte {
        case ASCII.quote, ASCII.backslash: append(byte)
        case ASCII.lineFeed: append(UInt8(ascii: "n"))
        case ASCII.carriageReturn: append(UInt8(ascii: "r"))
        case ASCII.tab: append(UInt8(ascii: "t"))
        default:
            let digits: StaticString = "0123456789abcdef"
            append("u00")
            append(digits.utf8Start[Int(byte >> 4)])
            append(digits.utf8Start[Int(byte & 15)])
        }
    }
}

extension Int64: JSONEncodable {
    package func appendJSON(to bytes: inout [UInt8]) { bytes.appendDecimal(self) }
}

extension Int: JSONEncodable {
    package func appendJSON(to bytes: inout [UInt8]) { bytes.appendDecimal(Int64(self)) }
}

extension UInt64: JSONEncodable {
    package func appendJSON(to bytes: inout [UInt8]) { bytes.appendDecimal(self) }
}

extension Bool: JSONEncodable {
    package func appendJSON(to bytes: inout [UInt8]) { bytes.append(self ? "true" : "false") }
}

/// Nil is `null`.
extension Optional: JSONEncodable where Wrapped: JSONEncodable {
    package func appendJSON(to bytes: inout [UInt8]) {
        switch self {
        case .some(let value): value.appendJSON(to: &bytes)
        case .none: bytes.append("null")
        }
    }
}

/// Rendered JSON text, which is written unchanged. It must be well formed.
package struct JSONFragment: JSONEncodable, Hashable, Sendable {
    package let bytes: [UInt8]
    package init(_ bytes: [UInt8]) { self.bytes = bytes }
    package func appendJSON(to bytes: inout [UInt8]) { bytes.append(contentsOf: self.bytes) }
}

extension JSONValue: JSONEncodable {
    package func appendJSON(to bytes: inout [UInt8]) {
        switch self {
        case .object(let members):
            bytes.appendJSONObject { object in
                for member in members { object.field(key: member.key, member.value) }
            }
        case .array(let elements):
            bytes.appendJSONArray { array in
                for element in elements { array.element(element) }
            }
        case .string(let text): text.appendJSON(to: &bytes)
        case .integer(let integer): integer.appendJSON(to: &bytes)
        case .number(let text): bytes.append(contentsOf: text.utf8)
        case .boolean(let boolean): boolean.appendJSON(to: &bytes)
        case .null: bytes.append("null")
        }
    }
}
