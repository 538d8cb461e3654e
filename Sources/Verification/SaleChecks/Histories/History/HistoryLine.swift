import HTTPProtocol
import Primitives

/// A line's object, or a nested one. Reads fields by name, and its errors name the invalid field.
struct HistoryLine {
    struct Fault: Error {
        var message: String
    }

    let object: JSONValue

    init(_ object: JSONValue) { self.object = object }

    init(_ bytes: [UInt8]) throws(Fault) {
        do {
            object = try JSONValue(parsing: bytes)
        } catch {
            throw Fault(message: "\(error.path) \(error.message)")
        }
        guard case .object = object else { throw Fault(message: "is not a JSON object") }
    }

    /// Nil when the field is missing or null.
    func optional<Value>(
        _ name: String, _ read: (JSONValue) throws(Fault) -> Value?
    ) throws(Fault) -> Value? {
        guard let field = object[name], field != .null else { return nil }
        guard let value = try read(field) else {
            var text: [UInt8] = []
            field.appendJSON(to: &text)
            throw Fault(message: "\(name) is \(String(decoding: text, as: UTF8.self))")
        }
        return value
    }

    func required<Value>(
        _ name: String, _ read: (JSONValue) throws(Fault) -> Value?
    ) throws(Fault) -> Value {
        guard let value = try optional(name, read) else {
            throw Fault(message: "\(name) is missing")
        }
        return value
    }
}

extension JSONValue {
    /// 1970 to 2200, in nanoseconds.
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

    /// Distinct strings, at most as many as a hold can have seats.
    var strings: [String]? {
        guard case .array(let elements) = self else { return nil }
        let strings = elements.compactMap(\.text)
        let isSound = strings.count == elements.count && strings.count <= Body.seatsMax
        return isSound && Set(strings).count == strings.count ? strings : nil
    }

    /// Parses one of an enum's raw values.
    func word<Word: RawRepresentable<String>>() -> Word? { text.flatMap(Word.init(rawValue:)) }
}
