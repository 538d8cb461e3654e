package import HTTPProtocol
import Primitives

/// The API's description for programs, `GET /openapi.json`, in OpenAPI 3.1. It is made from the
/// table of routes and this configuration's limits when a node starts.
package struct APIDescription: Sendable {
    private let bytes: [UInt8]
    private let tag: EntityTag?

    package init(_ configuration: APIConfiguration) {
        var bytes: [UInt8] = []
        Self.document(configuration).appendJSON(to: &bytes)
        self.bytes = bytes
        tag = EntityTag(Hex.encode(SHA256.digest(bytes).high))
    }

    /// The description, or 304 if the client already has it.
    package func response(to incoming: Incoming) -> HTTPResponse {
        let isKnown =
            tag?.isNamed(ifNoneMatch: incoming.head.fields.values("if-none-match")) ?? false
        return incoming.response(isKnown ? .notModified : .ok, isKnown ? [] : bytes) { headers in
            if !isKnown { headers.add("Content-Type", "application/json") }
            if let tag { headers.add("ETag", tag.headerValue) }
            headers.add("Cache-Control", "public, max-age=300")
        }
    }
}

extension APIDescription {
    private static func document(_ configuration: APIConfiguration) -> JSONValue {
        let schemas = NamedSchema.all.map {
            JSONValue.Member($0.name, $0.schema(configuration).value)
        }
        let key: JSONValue = .members([
            ("type", .string("http")), ("scheme", .string("bearer")),
            (
                "description",
                .string(
                    "An API key from the nodes' configuration. Its role decides what it may do.")
            ),
        ])
        return .members([
            ("openapi", .string("3.1.0")),
            (
                "info",
                .members([
                    ("title", .string("Holdfast")), ("version", .string("1")),
                    ("description", .string(about)),
                ])
            ), ("servers", .array([.members([("url", .string("/"))])])),
            ("paths", paths(configuration)),
            (
                "components",
                .members([
                    ("securitySchemes", .members([("key", key)])), ("schemas", .object(schemas)),
                ])
            ),
        ])
    }

    private static let about = """
        Holdfast sells seats. Sources/Documentation/Reference/API explains every call and code, \
        and how to retry. Any write may be redirected to the leader with 307, and any request that \
        can't be read is rejected with 400, 408, 413, 414, 417, 431, 501 or 505.
        """

    /// Each path with its methods, in the table's order.
    private static func paths(_ configuration: APIConfiguration) -> JSONValue {
        var paths: [(path: String, operations: [JSONValue.Member])] = []
        for route in Route.all {
            let operation = JSONValue.Member(
                "\(route.method.name)".lowercased(), route.operation(configuration))
            if let place = paths.firstIndex(where: { $0.path == "\(route.path)" }) {
                paths[place].operations.append(operation)
            } else {
                paths.append(("\(route.path)", [operation]))
            }
        }
        return .object(paths.map { JSONValue.Member($0.path, .object($0.operations)) })
    }
}

extension NamedSchema {
    static var all: [NamedSchema] { RouteGroup.all.flatMap(\.documents) + problems }
}

extension JSONValue {
    static func members(_ members: [(String, JSONValue)]) -> JSONValue {
        .object(members.map { Member($0.0, $0.1) })
    }
}
