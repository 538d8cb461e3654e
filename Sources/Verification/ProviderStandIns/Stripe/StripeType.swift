import HTTPProtocol
import Primitives

/// The type of a parameter according to Stripe's own library, with which our test double of Stripe
/// checks what is inside objects and lists.
///
/// `StripeLibrary.types` is JSON, in which types refer to each other by their place in a list. A
/// type is `"text"`, `"integer"`, `"boolean"`, `"map"` for any names, or one of these:
///
///     {"choice": ["manual", "automatic"]}    {"list": 3}    {"any": [3, 7]}
///     {"fields": {"enabled": 2}, "required": ["enabled"]}
struct StripeType {
    private let entry: JSONValue

    private static let table = try? JSONValue(parsing: Array(StripeLibrary.types.utf8))

    private init(_ number: JSONValue) {
        guard let index = number.integer, let entry = Self.table?["types"]?[Int(index)] else {
            invariantFailure("the table of Stripe's types has no type \(number)")
        }
        self.entry = entry
    }

    /// Nil if the table lacks the call, or the library lacks the parameter.
    init?(of parameter: String, in endpoint: StripeEndpoint) {
        guard let call = Self.table?["calls"]?[endpoint.name],
            let number = StripeType(call).entry["fields"]?[parameter]
        else { return nil }
        self.init(number)
    }

    /// The value's first mistake, if it has one.
    /// - Parameter name: the value's place in the form, such as `line_items[0][quantity]`.
    func mistake(in value: JSONValue, named name: String) -> StripeProblem? {
        if let options = entry["any"]?.formElements {
            let mistakes = options.map { StripeType($0).mistake(in: value, named: name) }
            return mistakes.contains(nil) ? nil : mistakes[0]
        }
        if let element = entry["list"], let values = value.formElements {
            return values.enumerated().compactMap { index, value in
                StripeType(element).mistake(in: value, named: "\(name)[\(index)]")
            }.first
        }
        if entry["fields"] != nil, case .object(let members) = value {
            return mistake(inObject: members, named: name)
        }
        return allows(value) ? nil : .invalidParameter(name, "\(name) has an invalid value.")
    }

    private func mistake(inObject members: [JSONValue.Member], named name: String)
        -> StripeProblem?
    {
        for member in members {
            let path = "\(name)[\(member.key)]"
            guard let field = entry["fields"]?[member.key] else { return .unknownParameter(path) }
            if let found = StripeType(field).mistake(in: member.value, named: path) { return found }
        }
        return entry["required"]?.formElements?.compactMap(\.text)
            .first { field in !members.contains { $0.key == field } }
            .map { .missingParameter("\(name)[\($0)]") }
    }

    private func allows(_ value: JSONValue) -> Bool {
        if case .object = value { return entry.text == "map" }
        guard let text = value.text else { return false }
        return switch entry.text {
        case "text": true
        case "integer": Int64(text) != nil
        case "boolean": text == "true" || text == "false"
        case "map": text.isEmpty
        default: entry["choice"]?.formElements?.contains(value) ?? false
        }
    }
}
