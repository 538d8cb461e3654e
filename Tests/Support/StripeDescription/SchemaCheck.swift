import HTTPProtocol
import ProviderStandIns

/// Validates values against an OpenAPI document's schemas, with the features that Stripe uses.
struct SchemaCheck {
    /// How values are written.
    enum Notation {
        /// Every leaf is text, and anything undescribed is refused, as at Stripe.
        case form
        /// JSON, which may have more fields than the schema.
        case json
    }

    let document: JSONValue
    let notation: Notation

    /// The value's faults, each with its path.
    func findings(_ value: JSONValue, _ schema: JSONValue, at path: String) -> [String] {
        if let reference = schema["$ref"]?.text {
            let name = reference.split(separator: "/").last.map(String.init) ?? ""
            guard let target = document["components"]?["schemas"]?[name] else {
                return ["\(path): the description lacks \(reference)"]
            }
            return findings(value, target, at: path)
        }
        if value == .null {
            return schema["nullable"] == .boolean(true) ? [] : ["\(path) is null"]
        }
        if case .array(let choices)? = schema["anyOf"] {
            let results = choices.map { findings(value, $0, at: path) }
            return results.contains { $0.isEmpty } ? [] : results.first ?? []
        }
        switch schema["type"]?.text {
        case "object": return objectFindings(value, schema, at: path)
        case "array":
            guard let elements = value.formElements ?? (value == .object([]) ? [] : nil) else {
                return ["\(path) is no array"]
            }
            let items = schema["items"] ?? .object([])
            return elements.flatMap { findings($0, items, at: "\(path)[]") }
        case "integer": return isInteger(value) ? [] : ["\(path) is no integer"]
        case "boolean": return isBoolean(value) ? [] : ["\(path) is neither true nor false"]
        case "string": return stringFindings(value, schema, at: path)
        default: return []
        }
    }

    private func objectFindings(
        _ value: JSONValue, _ schema: JSONValue, at path: String
    ) -> [String] {
        guard case .object(let members) = value else { return ["\(path) is no object"] }
        let properties = schema["properties"]
        let others = schema["additionalProperties"]
        var findings = (schema["required"]?.formElements ?? []).compactMap(\.text)
            .filter { value[$0] == nil }.map { "\(join(path, $0)) is missing" }
        for member in members {
            let name = join(path, member.key)
            if let property = properties?[member.key] {
                findings += self.findings(member.value, property, at: name)
            } else if case .object? = others, let others {
                findings += self.findings(member.value, others, at: name)
            } else if notation == .form, properties != nil {
                findings.append("\(name) is unknown")
            }
        }
        return findings
    }

    private func stringFindings(
        _ value: JSONValue, _ schema: JSONValue, at path: String
    ) -> [String] {
        guard let text = value.text else { return ["\(path) is no text"] }
        if case .array(let choices)? = schema["enum"], !choices.contains(value) {
            return ["\(path) is \(text), which is none of the choices"]
        }
        if let most = schema["maxLength"]?.integer, text.count > most {
            return ["\(path) has more than \(most) characters"]
        }
        if schema["format"] == .string("currency"),
            text.utf8.count != 3 || !text.utf8.allSatisfy({ (0x61...0x7A).contains($0) })
        {
            return ["\(path) is no currency in lower case"]
        }
        return []
    }

    private func isInteger(_ value: JSONValue) -> Bool {
        switch notation {
        case .json: value.integer != nil
        case .form: value.text.map { Int64($0) != nil && !$0.hasPrefix("+") } ?? false
        }
    }

    private func isBoolean(_ value: JSONValue) -> Bool {
        switch notation {
        case .json: value == .boolean(true) || value == .boolean(false)
        case .form: value == .string("true") || value == .string("false")
        }
    }

    private func join(_ path: String, _ name: String) -> String {
        path.isEmpty ? name : "\(path)[\(name)]"
    }
}
