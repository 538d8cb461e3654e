import HTTPProtocol

@testable import API

/// `GET /openapi.json` as a client reads it.
struct Description {
    let document: JSONValue

    /// The description of the configuration that the other tests use.
    static let ordinary = try? Description(Client.configuration)

    init(_ configuration: APIConfiguration, _ texts: Descriptions = Descriptions(parsing: []))
        throws
    {
        var client = Client()
        client.configuration = configuration
        client.key = nil
        let (incoming, _) = try client.decode("GET", "/openapi.json", body: [])
        let response = APIDescription(configuration, texts).response(to: incoming)
        document = try JSONValue(parsing: try Client.receive(response).bytes)
    }

    func operation(_ endpoint: Endpoint) -> JSONValue? {
        document["paths"]?["\(endpoint.path)"]?["\(endpoint.method.name)".lowercased()]
    }

    func schema(_ document: NamedSchema) -> JSONValue? {
        self.document["components"]?["schemas"]?[document.name]
    }

    /// Resolves a reference, and returns any other schema unchanged.
    func resolved(_ schema: JSONValue) -> JSONValue {
        guard let name = schema["$ref"]?.text?.split(separator: "/").last else { return schema }
        return document["components"]?["schemas"]?[String(name)] ?? .null
    }

    /// HTTP libraries and caches handle these, so the description leaves them out.
    private static let generalHeaders = [
        "Cache-Control", "Content-Length", "Content-Type", "Date", "Vary",
    ]

    /// How an answer differs from the endpoint's description.
    func findings(_ answer: Received, of endpoint: Endpoint) -> [String] {
        guard let described = operation(endpoint)?["responses"]?["\(answer.status)"] else {
            return ["status \(answer.status) is not described"]
        }
        if answer.status >= 400, let code = answer.code {
            let problems = endpoint.route.problems(Client.configuration)
            guard problems.contains(where: { $0.code.rawValue == code }) else {
                return ["\(code) is not described"]
            }
        }
        let known = (Self.generalHeaders + (described["headers"]?.keys ?? [])).map {
            $0.lowercased()
        }
        var unknown: [String] = []
        answer.fields.forEachText(except: []) { name, _ in
            let name = String(decoding: name, as: UTF8.self).lowercased()
            if !known.contains(name) { unknown.append("\(name) is not described") }
        }
        guard unknown.isEmpty else { return unknown }
        guard let type = answer["content-type"] else {
            return described["content"] == nil ? [] : ["has no body"]
        }
        guard let schema = described["content"]?[type]?["schema"] else {
            return ["\(type) is not described"]
        }
        return answer.document.map { findings($0, schema, at: "") } ?? ["is no JSON"]
    }

    /// How a value differs from its schema. A member that the schema lacks is a difference, too.
    func findings(_ value: JSONValue, _ schema: JSONValue, at path: String) -> [String] {
        let schema = resolved(schema)
        if let choices = schema["oneOf"]?.elements {
            let all = choices.map { findings(value, $0, at: path) }
            return all.contains([]) ? [] : all[0]
        }
        let isNumber = value.integer != nil && schema.types.contains("number")
        guard isNumber || schema.types.contains(value.type) || schema["type"] == nil else {
            return ["\(path) is \(value.type)"]
        }
        let words = schema["enum"] ?? schema["x-extensible-enum"]
        if words?.elements?.contains(value) == false, value != .null {
            return ["\(path) is none of the words"]
        }
        if let number = value.integer, let least = schema["minimum"]?.integer, number < least {
            return ["\(path) is below \(least)"]
        }
        if let text = value.text, let pattern = schema["pattern"]?.text,
            (try? Regex(pattern).wholeMatch(in: text)) == nil
        {
            return ["\(path) does not fit \(pattern)"]
        }
        if let elements = value.elements, let items = schema["items"] {
            return elements.flatMap { findings($0, items, at: path + "[]") }
        }
        guard case .object(let members) = value else { return [] }
        let missing = schema.required.filter { value[$0] == nil }.map {
            "\(path).\($0) is missing"
        }
        return missing
            + members.flatMap { member in
                let path = "\(path).\(member.key)"
                guard let schema = schema["properties"]?[member.key] ?? schema.mapValues
                else { return ["\(path) is not described"] }
                return findings(member.value, schema, at: path)
            }
    }
}

extension JSONValue {
    var elements: [JSONValue]? { if case .array(let elements) = self { elements } else { nil } }

    /// The keys of an object, in its order.
    var keys: [String] { if case .object(let members) = self { members.map(\.key) } else { [] } }

    /// The value's type, as JSON Schema names it.
    var type: String {
        switch self {
        case .object: "object"
        case .array: "array"
        case .string: "string"
        case .integer: "integer"
        case .number: "number"
        case .boolean: "boolean"
        case .null: "null"
        }
    }

    /// The types that a schema allows.
    var types: [String] { self["type"].map { $0.elements ?? [$0] }?.compactMap(\.text) ?? [] }
    /// The schema of a map's values. Nil for an object that only has room for later fields.
    var mapValues: JSONValue? { self["properties"] == nil ? self["additionalProperties"] : nil }
    var required: [String] { self["required"]?.elements?.compactMap(\.text) ?? [] }

    /// A copy of the object with this member replaced.
    func setting(_ key: String, _ value: JSONValue?) -> JSONValue {
        guard case .object(let members) = self else { return self }
        let others = members.filter { $0.key != key }
        return .object(others + (value.map { [Member(key, $0)] } ?? []))
    }
}
