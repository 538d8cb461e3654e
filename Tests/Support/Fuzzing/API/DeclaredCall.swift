import HTTPProtocol
import Primitives

/// A call as `GET /openapi.json` describes it, and so as its route declares it.
///
/// A request is one JSON object with the members `path`, `query`, `header` and `body`, and `schema`
/// describes that object. So the same code changes a path's part, a parameter, a header or a field.
struct DeclaredCall: Sendable {
    let name: String
    let method: String
    let path: String
    let schema: JSONValue
    let exampleBodies: [JSONValue]
    let statuses: Set<Int>

    /// Headers that every call may get, whether it declares them or not.
    private static let commonHeaders = [
        "Accept", "Authorization", "Forwarded", "Content-Type", "Idempotency-Key", "If-Match",
        "Origin",
        "Prefer", "Stripe-Signature", "X-Forwarded-For", "X-Request-Id",
    ]
    /// Any request may get these, if it can't be read or its path matches no call.
    private static let commonStatuses = [400, 404, 408, 413, 414, 417, 431, 501, 505]

    static func all(in description: JSONValue) -> [DeclaredCall] {
        (description["paths"]?.members ?? []).flatMap { path in
            path.value.members.map { method in
                DeclaredCall(
                    method.key.uppercased(), path.key, method.value.resolved(in: description))
            }
        }
    }

    private init(_ method: String, _ path: String, _ operation: JSONValue) {
        name = operation["operationId"]?.text ?? ""
        self.method = method
        self.path = path
        var schema = JSONValue.object([])
        for header in Self.commonHeaders {
            schema[[.field("properties"), .field("header"), .field("properties"), .field(header)]] =
                .object([JSONValue.Member("type", .string("string"))])
        }
        for parameter in operation["parameters"]?.elements ?? [] {
            let part: [Step] = [.field("properties"), .field(parameter["in"]?.text ?? "")]
            let name = parameter["name"]?.text ?? ""
            // A staged node gives its request handler no stamps, so it would reject every attempt.
            if name == "Holdfast-Call" { continue }
            schema[part + [.field("properties"), .field(name)]] = parameter["schema"]
            guard parameter["required"] == .boolean(true) else { continue }
            let required = schema[part + [.field("required")]]?.elements ?? []
            schema[part + [.field("required")]] = .array(required + [.string(name)])
        }
        let media = operation["requestBody"]?["content"]?["application/json"]
        if let body = media?["schema"] { schema[[.field("properties"), .field("body")]] = body }
        let parts = schema["properties"]?.members.map { JSONValue.string($0.key) }
        schema[[.field("required")]] = .array(parts ?? [])
        self.schema = schema
        exampleBodies = media?["examples"]?.members.compactMap { $0.value["value"] } ?? []
        let declared = operation["responses"]?.members.compactMap { Int($0.key) } ?? []
        statuses = Set(declared + Self.commonStatuses)
    }

    /// The request's bytes. `~` in a text stands for `number`, so that keys and seats are new.
    /// A header that is `null` is left out.
    func bytes(of request: JSONValue, number: Int, at now: WallTime) -> [UInt8] {
        func numbered(_ text: [UInt8]) -> [UInt8] {
            let parts = text.split(separator: UInt8(ascii: "~"), omittingEmptySubsequences: false)
            return Array(parts.joined(separator: "\(number)".utf8))
        }
        var target = path.split(separator: "/", omittingEmptySubsequences: false).map { part in
            guard part.hasPrefix("{") else { return String(part) }
            return request["path"]?[String(part.dropFirst().dropLast())]?.inURL ?? ""
        }.joined(separator: "/")
        let query = (request["query"]?.members ?? []).map { "\($0.key)=\($0.value.inURL)" }
        if !query.isEmpty { target += "?" + query.joined(separator: "&") }
        let body = numbered(request["body"]?.json ?? [])
        var headers = JSONValue.object([
            JSONValue.Member("Authorization", .string("Bearer \(NodeStage.key)"))
        ])
        if !body.isEmpty { headers[[.field("Content-Type")]] = .string("application/json") }
        if path.hasPrefix("/payments/webhooks") {
            headers[[.field("Stripe-Signature")]] = .string(NodeStage.signature(of: body, at: now))
        }
        for header in request["header"]?.members ?? [] {
            headers[[.field(header.key)]] = header.value == .null ? nil : header.value
        }
        let head =
            "\(method) \(target) HTTP/1.1\r\nHost: a\r\nConnection: close\r\n"
            + headers.members.map { "\($0.key): \($0.value.plainText)\r\n" }.joined()
            + "Content-Length: \(body.count)\r\n\r\n"
        return numbered(Array(head.utf8)) + body
    }
}

extension JSONValue {
    /// The value with each `$ref` replaced by the schema that it names.
    fileprivate func resolved(in description: JSONValue) -> JSONValue {
        if let name = self["$ref"]?.text?.split(separator: "/").last {
            let schema = description["components"]?["schemas"]?[String(name)]
            return schema?.resolved(in: description) ?? .null
        }
        switch self {
        case .object(let members):
            return .object(
                members.map {
                    Member(
                        $0.key,
                        $0.key == "responses" ? $0.value : $0.value.resolved(in: description))
                })
        case .array(let elements): return .array(elements.map { $0.resolved(in: description) })
        case .string, .integer, .number, .boolean, .null: return self
        }
    }

    /// The value as it is written in a header or a parameter.
    fileprivate var plainText: String { text ?? String(decoding: json, as: UTF8.self) }

    fileprivate var inURL: String {
        var encoded: [UInt8] = []
        for byte in plainText.utf8 {
            if byte > 0x20, byte < 0x7F, !"%/?&#+".utf8.contains(byte) {
                encoded.append(byte)
            } else {
                encoded += "%\(Hex.encode([byte]))".utf8
            }
        }
        return String(decoding: encoded, as: UTF8.self)
    }
}
