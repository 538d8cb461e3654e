package import HTTPProtocol
package import PaymentProviders
import Primitives
import ProviderStandIns
import SystemIO

/// Validates requests and answers against Stripe's own description of its API
/// (github.com/stripe/openapi). Tests use it to check every request that they or an adapter make.
package struct StripeDescription: Sendable {
    private let documents: [JSONValue]

    /// Takes OpenAPI documents. An operation is looked up in the first one that has its path.
    package init(_ documents: [JSONValue]) { self.documents = documents }

    /// The description that is stored beside the stand-ins' tests.
    package static func ofTheTests() throws -> StripeDescription {
        let root = #filePath.split(separator: "/", omittingEmptySubsequences: false).dropLast(4)
        let folder = "\(root.joined(separator: "/"))/Tests/Verification/ProviderStandInsTests"
        return StripeDescription(
            try ["stripe.json", "additions.json"].map {
                try JSONValue(parsing: try readFile("\(folder)/\($0)"))
            })
    }

    /// The ways in which a request violates the description. Empty if it is valid.
    package func findings(in request: WebRequest) -> [String] {
        guard let found = operation(of: request) else {
            return ["there is no \(request.method) \(request.target)"]
        }
        let mark = request.target.utf8.firstIndex(of: UInt8(ascii: "?"))
        let query = mark.map { Array(request.target.utf8[$0...].dropFirst())[...] }
        do throws(FormError) {
            let schema = SchemaCheck(document: found.document, notation: .form)
            let parameters = try FormTree(query).value
            let body = try FormTree(request.body[...]).value
            return schema.findings(parameters, querySchema(of: found.operation), at: "")
                + findings(inBody: body, of: request, found.operation, schema)
        } catch {
            return ["\(error.parameter) \(error.reason)"]
        }
    }

    /// The ways in which the answer to a request violates the description.
    package func findings(in answer: WebResponse, to request: WebRequest) -> [String] {
        guard let found = operation(of: request), let body = try? JSONValue(parsing: answer.body)
        else { return ["there is no answer that can be judged"] }
        let responses = found.operation["responses"]
        let response = responses?["\(answer.status)"] ?? responses?["default"]
        guard let schema = response?["content"]?["application/json"]?["schema"] else { return [] }
        return SchemaCheck(document: found.document, notation: .json).findings(body, schema, at: "")
    }

    private func findings(
        inBody body: JSONValue, of request: WebRequest, _ operation: JSONValue,
        _ check: SchemaCheck
    ) -> [String] {
        let type = "application/x-www-form-urlencoded"
        guard let schema = operation["requestBody"]?["content"]?[type]?["schema"] else {
            return request.body.isEmpty ? [] : ["this call has no body"]
        }
        let sent = request.headers["content-type"]
        let isForm = request.body.isEmpty || sent?.hasPrefix(type) == true
        return (isForm ? [] : ["content-type is \(sent ?? "missing")"])
            + check.findings(body, schema, at: "")
    }

    /// The query's parameters as one object.
    private func querySchema(of operation: JSONValue) -> JSONValue {
        let parameters = (operation["parameters"]?.formElements ?? []).filter {
            $0["in"] == .string("query")
        }
        let properties = parameters.compactMap { parameter in
            parameter["name"]?.text.flatMap { name in
                parameter["schema"].map { JSONValue.Member(name, $0) }
            }
        }
        let required = parameters.filter { $0["required"] == .boolean(true) }.compactMap {
            $0["name"]
        }
        return .object([
            JSONValue.Member("type", .string("object")),
            JSONValue.Member("properties", .object(properties)),
            JSONValue.Member("required", .array(required)),
            JSONValue.Member("additionalProperties", .boolean(false)),
        ])
    }

    private func operation(
        of request: WebRequest
    ) -> (operation: JSONValue, document: JSONValue)? {
        let path = request.target.prefix { $0 != "?" }.split(separator: "/")
        for document in documents {
            guard case .object(let paths)? = document["paths"] else { continue }
            let fitting = paths.filter { Self.fits(path, $0.key) }
            // A literal path takes precedence over one with a placeholder for an id.
            guard let found = fitting.first(where: { !$0.key.contains("{") }) ?? fitting.first,
                let operation = found.value[request.method.lowercased()]
            else { continue }
            return (operation, document)
        }
        return nil
    }

    private static func fits(_ path: [Substring], _ template: String) -> Bool {
        let parts = template.split(separator: "/")
        return parts.count == path.count
            && zip(parts, path).allSatisfy { $0 == $1 || $0.hasPrefix("{") }
    }
}
