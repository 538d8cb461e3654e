import Foundation
import HTTPProtocol
import Testing

@testable import ProviderStandIns

/// The stand-in accepts the parameters in Stripe's description, and no others.
struct ParameterRulesTests {
    private static let operations: [(StripeEndpoint, path: String, method: String)] = [
        (.createIntent, "/v1/payment_intents", "post"),
        (.listIntents, "/v1/payment_intents", "get"),
        (.searchIntents, "/v1/payment_intents/search", "get"),
        (.fetchIntent(""), "/v1/payment_intents/{intent}", "get"),
        (.confirmIntent(""), "/v1/payment_intents/{intent}/confirm", "post"),
        (.cancelIntent(""), "/v1/payment_intents/{intent}/cancel", "post"),
        (.createRefund, "/v1/refunds", "post"), (.listRefunds, "/v1/refunds", "get"),
        (.fetchRefund(""), "/v1/refunds/{refund}", "get"), (.listEvents, "/v1/events", "get"),
        (.fetchEvent(""), "/v1/events/{id}", "get"),
    ]

    /// The parameters' schemas by name, and which parameters are required.
    private func described(
        _ operation: JSONValue
    ) -> (schemas: [String: JSONValue], required: Set<String>) {
        let type = "application/x-www-form-urlencoded"
        if let body = operation["requestBody"]?["content"]?[type]?["schema"] {
            guard case .object(let members)? = body["properties"] else { return ([:], []) }
            let required = body["required"]?.formElements?.compactMap(\.text) ?? []
            return (
                Dictionary(uniqueKeysWithValues: members.map { ($0.key, $0.value) }), Set(required)
            )
        }
        let query = (operation["parameters"]?.formElements ?? []).filter {
            $0["in"]?.text == "query"
        }
        let named = query.compactMap { parameter in
            parameter["name"]?.text.map { ($0, parameter["schema"] ?? .null) }
        }
        let required = query.filter { $0["required"] == .boolean(true) }
        return (
            Dictionary(uniqueKeysWithValues: named), Set(required.compactMap { $0["name"]?.text })
        )
    }

    @Test func theStandInsParametersMatchStripesDescription() throws {
        let file = URL(filePath: #filePath).deletingLastPathComponent().appending(
            path: "stripe.json")
        let document = try JSONValue(parsing: Array(try Data(contentsOf: file)))
        for (endpoint, path, method) in Self.operations {
            let operation = try #require(document["paths"]?[path]?[method], "\(method) \(path)")
            let (schemas, required) = described(operation)
            let names = endpoint.parameters.flatMap(\.names)
            #expect(Set(names) == Set(schemas.keys), "\(method) \(path)")
            #expect(names.count == schemas.count)
            #expect(Set(endpoint.requiredParameters) == required)
            for rule in endpoint.parameters {
                for name in rule.names {
                    #expect(fits(rule.kind, schemas[name]), "\(name) of \(method) \(path)")
                }
            }
        }
    }

    private func fits(_ kind: StripeParameterKind, _ schema: JSONValue?) -> Bool {
        let type = schema?["type"]?.text
        let choices = schema?["enum"]?.formElements?.compactMap(\.text)
        return switch kind {
        case .integer: type == "integer"
        case .boolean: type == "boolean"
        case .choice(let known): Set(known) == Set(choices ?? [])
        case .text: choices == nil && (type == "string" || schema?["anyOf"] != nil)
        case .other: type != "integer" && type != "boolean" && type != "string"
        }
    }
}
