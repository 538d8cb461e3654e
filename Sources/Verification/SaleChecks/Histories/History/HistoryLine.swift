import HTTPProtocol
import Primitives

/// The JSON object in one line of a history file, or an object nested in it. It reads fields by
/// name, and its errors name the invalid field.
struct HistoryLine {
    struct ParseError: Error {
        var message: String
    }

    let object: JSONValue

    init(_ object: JSONValue) { self.object = object }

    init(_ bytes: [UInt8]) throws(ParseError) {
        do {
            object = try JSONValue(parsing: bytes)
        } catch {
            throw ParseError(message: "\(error.path) \(error.message)")
        }
        guard case .object = object else { throw ParseError(message: "is not a JSON object") }
    }

    /// Nil when the field is missing or null.
    func optional<Value>(
        _ name: String, _ read: (JSONValue) throws(ParseError) -> Value?
    ) throws(ParseError) -> Value? {
        guard let field = object[name], field != .null else { return nil }
        guard let value = try read(field) else {
            var text: [UInt8] = []
            field.appendJSON(to: &text)
            throw ParseError(message: "\(name) is \(String(decoding: text, as: UTF8.self))")
        }
        return value
    }

    func required<Value>(
        _ name: String, _ read: (JSONValue) throws(ParseError) -> Value?
    ) throws(ParseError) -> Value {
        guard let value = try optional(name, read) else {
            throw ParseError(message: "\(name) is missing")
        }
        return value
    }
}

extension JSONValue {
    /// The value as a time from 1970 to 2200, in nanoseconds.
    var instant: History.Instant? {
        integer.flatMap {
            0...7_258_118_400_000_000_000 ~= $0 ? History.Instant(nanoseconds: $0) : nil
        }
    }

    /// A duration in whole seconds. More than ten years is rejected as a mistaken unit.
    var seconds: Milliseconds? {
        integer.flatMap { 0...315_360_000 ~= $0 ? .seconds($0) : nil }
    }

    var flag: Bool? {
        guard case .boolean(let flag) = self else { return nil }
        return flag
    }

    var time: WallTime? { text.flatMap { WallTime(rfc3339: $0.utf8) } }

    /// The value as a list of distinct strings, at most as many as a hold can have seats.
    var strings: [String]? {
        guard case .array(let elements) = self else { return nil }
        let strings = elements.compactMap(\.text)
        let isValid = strings.count == elements.count && strings.count <= Body.seatsMax
        return isValid && Set(strings).count == strings.count ? strings : nil
    }

    /// Parses one of an enum's raw values.
    func enumCase<Case: RawRepresentable<String>>() -> Case? { text.flatMap(Case.init(rawValue:)) }
}
