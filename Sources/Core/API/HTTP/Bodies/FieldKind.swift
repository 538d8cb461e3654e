import HTTPProtocol
import Inventory
import Primitives

/// The kind of value that a field of a request's body may have: how to read it, and its schema in
/// the API's description.
protocol FieldKind {
    associatedtype Value

    var schema: Schema { get }

    /// Reads the next value. If it has the right JSON type but isn't allowed, this calls
    /// `body.reject` and returns a placeholder, which is never used.
    func read(_ body: inout BodyReader) throws(JSONError) -> Value
}

// MARK: scalars

/// Text that a client chooses: 1 to 128 printable bytes.
struct IDKind: FieldKind {
    var mayBeEmpty = false
    /// Whether different spellings that look the same are stored as one.
    var isNormalized = false
    var schema: Schema { .text(bytesMin: mayBeEmpty ? 0 : 1) }

    func read(_ body: inout BodyReader) throws(JSONError) -> String {
        let sent = try body.json.string()
        let text = isNormalized ? sent.normalized : sent
        // Only the first problem is reported, so skip the check if there already is one: finding a
        // value's path reads the whole body again.
        if (mayBeEmpty && text.isEmpty) || body.firstProblem != nil { return text }
        do throws(Problem) { try FieldRule.requireID(text, body.json.path) } catch {
            body.reject(error)
        }
        return text
    }
}

extension FieldKind where Self == IDKind {
    static var id: Self { IDKind() }
    static var idOrEmpty: Self { IDKind(mayBeEmpty: true) }
    static var label: Self { IDKind(isNormalized: true) }
}

/// Like `IDKind`, but the text stays in the request's bytes and isn't copied.
struct SharedIDKind: FieldKind {
    var schema: Schema { IDKind().schema }

    func read(_ body: inout BodyReader) throws(JSONError) -> SharedText {
        let text = try body.json.sharedText()
        guard body.firstProblem == nil, !text.utf8.withUnsafeBufferPointer(\.isID) else {
            return text
        }
        body.reject(.invalidID(text.wrappedValue, body.json.path))
        return text
    }
}

/// An id that Holdfast has made, such as `pay_…`.
struct ResourceIDKind<Kind: ResourceKind>: FieldKind {
    var schema: Schema { .id(ResourceID<Kind>.self) }

    func read(_ body: inout BodyReader) throws(JSONError) -> ResourceID<Kind> {
        if let id = ResourceID<Kind>(try body.json.string()) { return id }
        guard body.firstProblem == nil else { return .blank }
        body.reject(.invalid(body.json.path, "must be an id such as \(Kind.prefix)…"))
        return .blank
    }
}

/// Any string. The body checks it itself, and `schema` only describes it.
struct TextKind: FieldKind {
    let schema: Schema

    func read(_ body: inout BodyReader) throws(JSONError) -> String { try body.json.string() }
}

extension FieldKind where Self == TextKind {
    static var string: Self { text(.string) }
    static func text(_ schema: Schema) -> Self { TextKind(schema: schema) }
}

/// An ISO 4217 code, such as `EUR`.
struct CurrencyKind: FieldKind {
    /// Whether to remove outer blanks and invisible characters.
    let isNormalized: Bool
    var schema: Schema { .currency }

    func read(_ body: inout BodyReader) throws(JSONError) -> String {
        let sent = try body.json.string()
        let currency = isNormalized ? sent.normalized : sent
        do throws(Problem) { try FieldRule.requireCurrency(currency, body.json.path) } catch {
            body.reject(error)
        }
        return currency
    }
}

struct FlagKind: FieldKind {
    var schema: Schema { .flag }

    func read(_ body: inout BodyReader) throws(JSONError) -> Bool { try body.json.boolean() }
}

extension FieldKind where Self == FlagKind {
    static var flag: Self { FlagKind() }
}

struct IntegerKind<Number: FixedWidthInteger>: FieldKind {
    let range: ClosedRange<Int64>
    var schema: Schema { .integer(range) }

    init(_ range: ClosedRange<Number>) {
        self.range = Int64(range.lowerBound)...Int64(range.upperBound)
    }

    func read(_ body: inout BodyReader) throws(JSONError) -> Number {
        Number(try body.json.integer(in: range))
    }
}

/// An RFC 3339 time.
struct TimeKind: FieldKind {
    var schema: Schema { .time }

    func read(_ body: inout BodyReader) throws(JSONError) -> WallTime {
        let text = try body.json.string().normalized.utf8
        if let time = WallTime(rfc3339: text) { return time }
        guard body.firstProblem == nil else { return .zero }
        // `WallTime(bound:)` also accepts years outside the range, so it tells the two errors
        // apart.
        let rule =
            WallTime(bound: text) == nil
            ? "must be an RFC 3339 time, such as 2026-11-22T10:15:30Z or 2026-11-22T11:15:30+01:00"
            : "must be from 1970 to 9999"
        body.reject(.invalid(body.json.path, rule))
        return .zero
    }
}

extension FieldKind where Self == TimeKind {
    static var time: Self { TimeKind() }
}

/// One of several fixed strings, each of which stands for a value.
struct ChoiceKind<Value>: FieldKind {
    let choices: [(name: String, value: Value)]
    /// The error message, without the field's name: "must be open, paused or off".
    let rule: String
    var schema: Schema { .oneOf(choices.map(\.name)) }

    func read(_ body: inout BodyReader) throws(JSONError) -> Value {
        let name = try body.json.string()
        if let choice = choices.first(where: { $0.name == name }) { return choice.value }
        body.reject(.invalid(body.json.path, rule))
        return choices[0].value
    }
}

extension FieldKind {
    static func choice<Value>(
        _ choices: [(name: String, value: Value)], _ rule: String
    ) -> Self where Self == ChoiceKind<Value> {
        ChoiceKind(choices: choices, rule: rule)
    }
}

// MARK: lists and objects

/// Names of seats. At least one, without duplicates.
struct InlineSeatsKind: FieldKind {
    let countMax: Int
    var schema: Schema { .seats(max: countMax) }

    func read(_ body: inout BodyReader) throws(JSONError) -> InlineTexts {
        let seats = try body.json.texts(countMax: countMax)
        do throws(Problem) { try FieldRule.requireSeats(seats, body.json.path) } catch {
            body.reject(error)
        }
        return seats
    }
}

/// Like `InlineSeatsKind`, but the result is an array.
struct SeatsKind: FieldKind {
    let countMax: Int
    var schema: Schema { .seats(max: countMax) }

    func read(_ body: inout BodyReader) throws(JSONError) -> [String] {
        try InlineSeatsKind(countMax: countMax).read(&body).wrappedValue
    }
}

extension FieldKind where Self == SeatsKind {
    static func seats(max countMax: Int) -> Self { SeatsKind(countMax: countMax) }
}

/// An object with fields of its own.
struct ObjectKind<Value: RequestBody>: FieldKind {
    /// The value if the client omits all fields.
    let empty: Value
    /// The name of its schema. Nil if it has none.
    let name: NamedSchema?
    var schema: Schema { name.map { .named($0) } ?? empty.schema }

    func read(_ body: inout BodyReader) throws(JSONError) -> Value {
        var object = empty
        try body.readObject(into: &object)
        do throws(Problem) { try object.check() } catch { body.reject(error) }
        return object
    }
}

extension FieldKind {
    static func object<Value>(_ empty: Value, _ name: NamedSchema? = nil) -> Self
    where Self == ObjectKind<Value> {
        ObjectKind(empty: empty, name: name)
    }
}

/// A list of objects with fields of their own.
struct ObjectsKind<Element: RequestBody>: FieldKind {
    let empty: Element
    let name: NamedSchema
    /// The lengths that the schema allows. Reading doesn't check them, because the body rejects a
    /// list that is too long with its own error code.
    let counts: ClosedRange<Int>
    var schema: Schema { .list(of: .named(name), counts) }

    func read(_ body: inout BodyReader) throws(JSONError) -> [Element] {
        var elements: [Element] = []
        try body.json.beginArray()
        while try body.json.nextElement() {
            var element = empty
            try body.readObject(into: &element)
            elements.append(element)
        }
        return elements
    }
}

extension FieldKind {
    static func objects<Element>(
        _ empty: Element, _ name: NamedSchema, _ counts: ClosedRange<Int>
    ) -> Self where Self == ObjectsKind<Element> {
        ObjectsKind(empty: empty, name: name, counts: counts)
    }
}
