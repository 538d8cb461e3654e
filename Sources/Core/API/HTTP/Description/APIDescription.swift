package import HTTPProtocol
import Inventory
import Primitives

/// The document that `GET /openapi.json` serves, in OpenAPI 3.1. It is built once, from the table
/// of routes, this configuration's limits, and the texts in `descriptions.txt`.
package struct APIDescription: Sendable {
    private let bytes: [UInt8]
    private let tag: EntityTag?

    package init(_ configuration: APIConfiguration, _ texts: Descriptions) {
        var bytes: [UInt8] = []
        Self.document(configuration, texts).appendJSON(to: &bytes)
        self.bytes = bytes
        tag = EntityTag(Hex.encode(SHA256.digest(bytes).high))
    }

    /// The description, or 304 if the client already has it.
    package func response(to incoming: Incoming) -> HTTPResponse {
        let isUnchanged =
            tag?.matches(ifNoneMatch: incoming.head.fields.values("if-none-match")) ?? false
        return incoming.response(isUnchanged ? .notModified : .ok, isUnchanged ? [] : bytes) {
            headers in
            if !isUnchanged { headers.add("Content-Type", "application/json") }
            if let tag { headers.add("ETag", tag.headerValue) }
            headers.add("Cache-Control", "public, max-age=300")
        }
    }
}

extension APIDescription {
    private static func document(
        _ configuration: APIConfiguration, _ texts: Descriptions
    ) -> JSONValue {
        let schemas = NamedSchema.all.map {
            let schema = texts.describeFields(of: $0.schema(configuration).value, named: $0.name)
            return JSONValue.Member($0.name, schema.described(as: texts[$0.name]))
        }
        let info = JSONValue.members([("title", .string("Holdfast")), ("version", .string("1"))])
        let key = JSONValue.members([("type", .string("http")), ("scheme", .string("bearer"))])
            .described(as: texts["info.key"])
        let tags = Route.tags.map {
            JSONValue.members([("name", .string($0))]).described(as: texts["tags.\($0)"])
        }
        let headers = texts.members(of: "headers").map {
            ($0, JSONValue.members([("schema", Schema.string.value)]).described(as: $1))
        }
        return .members([
            ("openapi", .string("3.1.0")), ("info", info.described(as: texts["info"])),
            ("servers", .array([.members([("url", .string("/"))])])), ("tags", .array(tags)),
            ("paths", paths(configuration, texts)), ("webhooks", webhooks(texts)),
            (
                "components",
                .members([
                    ("securitySchemes", .members([("key", key)])), ("schemas", .object(schemas)),
                    ("headers", .members(headers)),
                ])
            ),
        ])
    }

    /// Each path with its methods, in the table's order.
    private static func paths(
        _ configuration: APIConfiguration, _ texts: Descriptions
    ) -> JSONValue {
        var paths: [(path: String, operations: [JSONValue.Member])] = []
        for route in Route.all {
            let operation = JSONValue.Member(
                "\(route.method.name)".lowercased(), route.operation(configuration, texts))
            if let index = paths.firstIndex(where: { $0.path == "\(route.path)" }) {
                paths[index].operations.append(operation)
            } else {
                paths.append(("\(route.path)", [operation]))
            }
        }
        return .object(paths.map { JSONValue.Member($0.path, .object($0.operations)) })
    }
}

// MARK: webhooks

extension APIDescription {
    /// The messages that `holdfast webhooks` and `holdfast check-shop` post to a shop, by type.
    private static func webhooks(_ texts: Descriptions) -> JSONValue {
        let headers = ["webhook-id", "webhook-timestamp", "webhook-signature"].map {
            JSONValue.parameter("header", $0, .string, isRequired: true)
                .described(as: texts["webhook-delivery.\($0)"])
        }
        let responses = ["2XX", "410", "default"].map {
            ($0, JSONValue.object([]).described(as: texts["webhook-delivery.\($0)"]))
        }
        let webhooks = (FeedKind.apiNames + NamedSchema.noticeTypes).map { type in
            let message: NamedSchema =
                NamedSchema.noticeTypes.contains(type) ? .webhookNotice : .webhookMessage
            let parts = type.split { $0 == "." || $0 == "_" }
            let name = "on" + parts.map { $0.prefix(1).uppercased() + $0.dropFirst() }.joined()
            let body = JSONValue.members([
                ("required", .boolean(true)), ("content", .json(.named(message))),
            ])
            let operation = JSONValue.members([
                ("operationId", .string(name)), ("tags", .array([.string("webhooks")])),
                ("summary", .string("Receive \(type)")), ("parameters", .array(headers)),
                ("requestBody", body.described(as: texts["webhook-delivery.body"])),
                ("responses", .members(responses)), ("security", .array([])),
                // OpenAPI Generator skips such operations. Otherwise it makes methods that call a
                // webhook, and tests for them that don't compile.
                ("x-internal", .boolean(true)),
            ]).described(as: texts["webhooks.\(type)"])
            return (type, JSONValue.members([("post", operation)]))
        }
        return .members(webhooks)
    }
}

extension NamedSchema {
    /// The types of webhooks that report no change.
    fileprivate static let noticeTypes = ["cluster.restored", "webhooks.checked"]

    static let webhookMessage = webhook("WebhookMessage", FeedKind.apiNames, data: .named(.change))
    static let webhookNotice = webhook(
        "WebhookNotice", noticeTypes,
        data: .object([.always("cursor", .string), .always("at", .time), .always("type", .string)]))

    private static func webhook(_ name: String, _ types: [String], data: Schema) -> NamedSchema {
        NamedSchema(
            name,
            [.always("type", .oneOf(types)), .always("timestamp", .time), .always("data", data)])
    }

    static var all: [NamedSchema] { RouteGroup.all.flatMap(\.documents) + problems }
}

extension JSONValue {
    static func members(_ members: [(String, JSONValue)]) -> JSONValue {
        .object(members.map { Member($0.0, $0.1) })
    }
}
