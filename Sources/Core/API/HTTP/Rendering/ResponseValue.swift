import HTTPProtocol
import Inventory
import Primitives

/// A type that can be the value of a response's field. It knows how to write itself as JSON, and
/// its schema in `/openapi.json`.
protocol ResponseValue {
    static var schema: Schema { get }

    /// Appends `,"name":value`.
    func append(as name: StaticString, to bytes: inout [UInt8])
}

extension ResponseValue where Self: FixedWidthInteger {
    static var schema: Schema { .count }

    func append(as name: StaticString, to bytes: inout [UInt8]) {
        bytes.appendField(name, countMax: TextCursor.decimalLengthMax) { $0.put(decimal: self) }
    }
}

extension Int: ResponseValue {}
extension Int64: ResponseValue {}
extension UInt8: ResponseValue {}
extension UInt16: ResponseValue {}
extension UInt32: ResponseValue {}
extension UInt64: ResponseValue {}

extension Bool: ResponseValue {
    static var schema: Schema { .flag }

    func append(as name: StaticString, to bytes: inout [UInt8]) {
        bytes.appendField(name, literal: self ? "true" : "false")
    }
}

extension String: ResponseValue {
    static var schema: Schema { .string }

    func append(as name: StaticString, to bytes: inout [UInt8]) {
        var text = self
        text.withUTF8 { bytes.appendField(name, utf8: $0) }
    }

    /// Nil for an empty string, so that the field is omitted or `null`.
    var nilIfEmpty: String? { isEmpty ? nil : self }
}

extension ResourceID: ResponseValue {
    static var schema: Schema { .id(Self.self) }

    func append(as name: StaticString, to bytes: inout [UInt8]) {
        bytes.appendQuotedField(name, countMax: Self.textLength) { $0.put(self) }
    }
}

extension WallTime: ResponseValue {
    static var schema: Schema { .time }

    func append(as name: StaticString, to bytes: inout [UInt8]) {
        bytes.appendQuotedField(name, countMax: 24) { $0.put(self) }
    }
}

extension Digest256: ResponseValue {
    static var schema: Schema { .string }

    func append(as name: StaticString, to json: inout [UInt8]) {
        Hex.encode(bytes).append(as: name, to: &json)
    }
}

/// A value that writes its own JSON after the field's name. The types above write name and value in
/// one step, which is faster.
protocol EncodedValue: ResponseValue {
    func appendJSON(to bytes: inout [UInt8])
}

extension EncodedValue {
    func append(as name: StaticString, to bytes: inout [UInt8]) {
        bytes.appendName(name)
        appendJSON(to: &bytes)
    }
}

extension JSONValue: EncodedValue { static var schema: Schema { .any } }
extension JSONFragment: EncodedValue { static var schema: Schema { .any } }

extension Array: ResponseValue, EncodedValue where Element: ResponseValue & JSONEncodable {
    static var schema: Schema { .list(of: Element.schema) }

    func appendJSON(to bytes: inout [UInt8]) {
        bytes.appendJSONArray { for element in self { $0.element(element) } }
    }
}

extension [UInt8] {
    @inline(never) mutating func appendName(_ name: StaticString) {
        appendField(name, countMax: 0) { _ in }
    }

    @inline(never) mutating func appendField(_ name: StaticString, literal: StaticString) {
        appendField(name, countMax: literal.utf8CodeUnitCount) { $0.put(literal) }
    }

    @inline(never) mutating func appendField(_ name: StaticString, utf8: UnsafeBufferPointer<UInt8>)
    {
        guard utf8.needsJSONEscapes else {
            return appendQuotedField(name, countMax: utf8.count) { $0.put(utf8) }
        }
        appendName(name)
        appendJSONString(utf8)
    }

    /// Appends `,"name":` and a value of at most `countMax` bytes. It reserves space for both at
    /// once, because reserving costs more than writing.
    @inline(__always) fileprivate mutating func appendField(
        _ name: StaticString, countMax: Int, _ putValue: (inout TextCursor) -> Void
    ) {
        // The four extra bytes are the comma, two quotes and the colon.
        let count = name.utf8CodeUnitCount
        appendText(countMax: count &+ countMax &+ 4) { text in
            let head = text.next(count &+ 4)
            (head[0], head[1]) = (UInt8(ascii: ","), UInt8(ascii: "\""))
            (head[count &+ 2], head[count &+ 3]) = (UInt8(ascii: "\""), UInt8(ascii: ":"))
            head.put(name, at: 2)
            putValue(&text)
        }
    }

    /// The same for a text that needs no escapes.
    @inline(__always) fileprivate mutating func appendQuotedField(
        _ name: StaticString, countMax: Int, _ putValue: (inout TextCursor) -> Void
    ) {
        appendField(name, countMax: countMax + 2) { text in
            text.put("\"")
            putValue(&text)
            text.put("\"")
        }
    }
}
