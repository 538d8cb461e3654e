import HTTPProtocol

/// A response of a route, as `/openapi.json` describes it.
struct DescribedAnswer: Hashable, Sendable {
    /// One format of the body.
    struct Content: Hashable, Sendable {
        var type: String
        var schema: Schema
    }

    var status: HTTPStatus
    /// Empty if there is no body.
    var contents: [Content]
    /// The schemas of a JSON body's fields, by their names.
    var fields: JSONValue?

    static func json(_ status: HTTPStatus, _ name: NamedSchema) -> DescribedAnswer {
        DescribedAnswer(
            status: status, contents: [Content(type: "application/json", schema: .named(name))],
            fields: name.answer?.value["properties"])
    }

    static func other(_ type: String, _ schema: Schema = .string) -> DescribedAnswer {
        DescribedAnswer(status: .ok, contents: [Content(type: type, schema: schema)])
    }

    /// An answer without a body.
    static func bare(_ status: HTTPStatus) -> DescribedAnswer {
        DescribedAnswer(status: status, contents: [])
    }

    static let empty = bare(.noContent)

    /// The same answer, also available in another format.
    func or(_ type: String, _ schema: Schema = .string) -> DescribedAnswer {
        DescribedAnswer(
            status: status, contents: contents + [Content(type: type, schema: schema)],
            fields: fields)
    }
}

/// A query parameter or header of a route, as `/openapi.json` describes it.
struct DescribedParameter: Sendable {
    var name: StaticString
    var schema: Schema
    var isRequired = false

    init(_ name: StaticString, _ schema: Schema, isRequired: Bool = false) {
        self.name = name
        self.schema = schema
        self.isRequired = isRequired
    }

    static let consistency = DescribedParameter("consistency", .oneOf(["local", "linearizable"]))
    static let cursor = DescribedParameter("cursor", .string)

    static func limit(_ counts: ClosedRange<Int>) -> DescribedParameter {
        DescribedParameter("limit", .integer(counts))
    }

    static let idempotencyKey = DescribedParameter("Idempotency-Key", .text())
    static let prefer = DescribedParameter("Prefer", .string.withExample("handling=strict"))

    /// The same parameter, but required.
    var required: DescribedParameter {
        DescribedParameter(name, schema, isRequired: true)
    }
}
