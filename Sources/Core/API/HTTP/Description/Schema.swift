import HTTPProtocol
import Inventory

/// A JSON Schema (draft 2020-12), with only the keywords that `/openapi.json` needs.
struct Schema: Hashable, Sendable {
    private(set) var keywords: [JSONValue.Member]

    init(_ type: String, _ keywords: [JSONValue.Member] = []) {
        self.keywords = [JSONValue.Member("type", .string(type))] + keywords
    }

    private init(keywords: [JSONValue.Member]) { self.keywords = keywords }

    var value: JSONValue { .object(keywords) }

    /// For answers with values of several types. Even clients from generators that handle
    /// alternatives badly can read it.
    static let any = Schema(keywords: [])

    /// A reference to the schema with this name in the description.
    static func named(_ document: NamedSchema) -> Schema {
        Schema(keywords: [
            JSONValue.Member("$ref", .string("#/components/schemas/\(document.name)"))
        ])
    }

    /// Adds a keyword.
    func with(_ keyword: String, _ value: JSONValue) -> Schema {
        Schema(keywords: keywords + [JSONValue.Member(keyword, value)])
    }

    /// Adds an example value.
    func withExample(_ example: String) -> Schema { with("examples", .array([.string(example)])) }

    /// The same, or `null`.
    var orNull: Schema {
        guard let type = keywords.first, type.key == "type" else {
            let null = Schema("null")
            return Schema(keywords: [JSONValue.Member("oneOf", .array([value, null.value]))])
        }
        let types = JSONValue.Member("type", .array([type.value, .string("null")]))
        return Schema(keywords: [types] + keywords.dropFirst())
    }
}

// MARK: room for later versions

extension Schema {
    /// The schema for an answer, in which a later version may have new codes, types and statuses.
    /// Generated clients throw at a word that an `enum` lacks. So today's words become `examples`
    /// for readers, and `x-extensible-enum` (from Zalando's API guidelines) for tools and tests.
    fileprivate var allowingNewWords: Schema { Schema(keywords: Self.opened(keywords)) }

    private static func opened(_ members: [JSONValue.Member]) -> [JSONValue.Member] {
        members.flatMap { member in
            if case .object(let inner) = member.value {
                return [JSONValue.Member(member.key, .object(opened(inner)))]
            }
            let keys = member.key == "enum" ? ["x-extensible-enum", "examples"] : [member.key]
            return keys.map { JSONValue.Member($0, member.value) }
        }
    }
}

// MARK: kinds of values

extension Schema {
    static let flag = Schema("boolean")
    static let bytes = Schema("string").with("format", .string("binary"))

    /// A string that a client chooses: printable, with limits in bytes of UTF-8.
    ///
    /// Generated clients enforce the pattern, so it must reject nothing that a node accepts, in any
    /// language's library:
    /// - It has `\x`, because PCRE and RE2 lack `\u`.
    /// - It allows tabs and line breaks, which some fields keep and others turn into spaces.
    /// - It allows the control characters U+0080 to U+009F, because PHP's client matches bytes, and
    ///   would take the second byte of "ß" for one of them.
    static func text(bytesMin: Int = 1, bytesMax: Int = FieldRule.idBytesMax) -> Schema {
        anyText(bytesMin: bytesMin, bytesMax: bytesMax)
            .with("pattern", .string(#"^[^\x00-\x08\x0E-\x1F\x7F]*$"#))
    }

    /// A string that may have any characters, such as the words of a search.
    static func anyText(bytesMin: Int = 0, bytesMax: Int) -> Schema {
        Schema("string").with("minLength", .integer(Int64(bytesMin)))
            .with("maxLength", .integer(Int64(bytesMax)))
    }

    /// Any string, without limits.
    static let string = Schema("string")

    /// A value that matches exactly one of them.
    static func either(_ choices: [Schema]) -> Schema {
        Schema(keywords: [JSONValue.Member("oneOf", .array(choices.map(\.value)))])
    }

    static func oneOf(_ names: [String]) -> Schema {
        Schema("string").with("enum", .array(names.map { .string($0) }))
    }

    static func oneOf<Choice: CaseIterable & RawRepresentable<String>>(_: Choice.Type) -> Schema {
        oneOf(Choice.allCases.map { $0.rawValue })
    }

    static func integer(_ range: ClosedRange<Int64>? = nil) -> Schema {
        let schema = Schema("integer").with("format", .string("int64"))
        guard let range else { return schema }
        return schema.with("minimum", .integer(range.lowerBound))
            .with("maximum", .integer(range.upperBound))
    }

    static func integer(_ range: ClosedRange<some BinaryInteger>) -> Schema {
        let bounds: ClosedRange<Int64>? = Int64(range.lowerBound)...Int64(range.upperBound)
        return integer(bounds)
    }

    static let count = integer().with("minimum", .integer(0))

    static let time = Schema("string").with("format", .string("date-time"))
        .withExample("2026-11-22T19:30:00Z")

    static let currency = Schema("string").with("pattern", .string("^[A-Z]{3}$")).withExample("EUR")

    static let price = integer(0...SectionPrice.amountMax)

    /// A node's id.
    static let nodeID = Schema("string").with("pattern", .string("^[1-9][0-9]{0,4}$"))
        .withExample("4")

    static func id<Kind>(_: ResourceID<Kind>.Type) -> Schema {
        let digits = ResourceID<Kind>.textLength - Kind.prefix.utf8CodeUnitCount
        let example = "\(Kind.prefix)" + String(repeating: "0", count: digits)
        return Schema("string")
            .with("pattern", .string("^\(Kind.prefix)[0-9a-z]{\(digits)}$")).withExample(example)
    }

    static func list(of element: Schema, _ counts: ClosedRange<Int>? = nil) -> Schema {
        let schema = Schema("array").with("items", element.value)
        guard let counts else { return schema }
        return schema.with("minItems", .integer(Int64(counts.lowerBound)))
            .with("maxItems", .integer(Int64(counts.upperBound)))
    }

    /// No seat may occur twice.
    static func seats(max: Int) -> Schema {
        list(of: text(), 1...max).with("uniqueItems", .boolean(true))
    }

    /// An object whose keys are data.
    static func map(to value: Schema) -> Schema {
        Schema("object").with("additionalProperties", value.value)
    }

    /// - Parameter allowsOthers: whether the object may have other members too. JSON Schema assumes
    ///   that anyway, but the clients that OpenAPI Generator makes for Go and Java reject a new
    ///   field unless the schema says so.
    static func object(_ fields: [Field], allowsOthers: Bool = true) -> Schema {
        let properties = fields.map { JSONValue.Member($0.name, $0.schema.value) }
        let required = fields.filter(\.isRequired).map { JSONValue.string($0.name) }
        let schema = Schema("object").with("properties", .object(properties))
            .with("additionalProperties", .boolean(allowsOthers))
        return required.isEmpty ? schema : schema.with("required", .array(required))
    }

    /// Also requires this member, even if its reader doesn't need it.
    func requiring(_ name: String) -> Schema {
        var names: [JSONValue] = []
        if case .array(let others)? = value["required"] { names = others }
        return Schema(keywords: keywords.filter { $0.key != "required" })
            .with("required", .array(names + [.string(name)]))
    }

    /// Also requires exactly one of these two members. With `oneOf`, generators would not make a
    /// type that has all members.
    func withEither(_ first: String, _ second: String) -> Schema {
        with("if", Self.having(first))
            .with("then", .object([JSONValue.Member("not", Self.having(second))]))
            .with("else", Self.having(second))
    }

    func requiring(only names: [String]) -> Schema {
        Schema(keywords: keywords.filter { $0.key != "required" })
            .with("required", .array(names.map(JSONValue.string)))
    }

    /// The same, but both may be missing beside the third.
    func withEither(_ first: String, _ second: String, unless third: String) -> Schema {
        let other = JSONValue.object([
            JSONValue.Member("if", Self.having(second)),
            JSONValue.Member("else", Self.having(third)),
        ])
        return with("if", Self.having(first))
            .with("then", .object([JSONValue.Member("not", Self.having(second))]))
            .with("else", other)
    }

    /// Requires the first of these members unless the second is a string. Both are allowed.
    func requiring(_ first: String, orText second: String) -> Schema {
        let text = JSONValue.object([JSONValue.Member(second, Schema.string.value)])
        return with("if", Self.having(first))
            .with("else", Self.having(second, JSONValue.Member("properties", text)))
    }

    private static func having(_ name: String, _ others: JSONValue.Member...) -> JSONValue {
        .object([JSONValue.Member("required", .array([.string(name)]))] + others)
    }

    struct Field {
        var name: String
        var schema: Schema
        var isRequired: Bool

        /// A member that is always there.
        static func always(_ name: String, _ schema: Schema) -> Field {
            Field(name: name, schema: schema, isRequired: true)
        }

        /// A member that may be missing.
        static func optional(_ name: String, _ schema: Schema) -> Field {
            Field(name: name, schema: schema, isRequired: false)
        }
    }
}

/// The schema of a request or response body, with the name under which `/openapi.json` and
/// generated clients know it. It is immutable, but `Sendable` is unchecked because Swift checks it
/// only for classes without subclasses.
class NamedSchema: @unchecked Sendable {
    let name: String
    /// An answer's schema. Nil for request bodies, because they depend on the configuration.
    let answer: Schema?
    private let request: @Sendable (APIConfiguration) -> Schema
    /// Complete bodies that can be sent. Empty for an answer.
    let examples: [(name: String, body: String)]

    init(
        _ name: String, examples: [(name: String, body: String)] = [],
        request: @escaping @Sendable (APIConfiguration) -> Schema
    ) {
        self.name = name
        self.examples = examples
        self.request = request
        answer = nil
    }

    init(_ name: String, _ fields: [Schema.Field]) {
        let schema = Schema.object(fields).allowingNewWords
        self.name = name
        examples = []
        answer = schema
        request = { _ in schema }
    }

    /// The schema of a field that contains this document.
    final var reference: Schema { name.isEmpty ? answer ?? .any : .named(self) }

    /// The document's schema in a cluster with this configuration.
    func schema(_ configuration: APIConfiguration) -> Schema { request(configuration) }
}
