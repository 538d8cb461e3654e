import HTTPProtocol

/// One step into a JSON value.
enum Step: Hashable, Sendable {
    case field(String)
    /// An array's first element, or the first member of an object whose keys are data.
    case first
}

/// A place in a request that a client fills in: a path segment, a parameter, a header or a field.
struct Slot: Sendable {
    let steps: [Step]
    /// The schemas along the path, one for each step.
    let schemas: [JSONValue]

    var schema: JSONValue { schemas.last ?? .null }

    var name: String {
        steps.map { if case .field(let name) = $0 { name } else { "0" } }.joined(separator: ".")
    }

    /// The slots that the schema declares, and those that only the sample has.
    static func all(of schema: JSONValue, _ sample: JSONValue?, below parent: Slot? = nil) -> [Slot]
    {
        var children: [(step: Step, schema: JSONValue)] = []
        for form in schema.forms {
            children += (form["properties"]?.members ?? []).map { (.field($0.key), $0.value) }
            if let element = form["items"] ?? form["additionalProperties"], !element.members.isEmpty
            {
                children.append((.first, element))
            }
        }
        if children.isEmpty, let sample {
            children = sample.members.map { (.field($0.key), .null) }
            if !sample.elements.isEmpty { children = [(.first, .null)] }
        }
        return children.flatMap { step, schema in
            let slot = Slot(
                steps: (parent?.steps ?? []) + [step], schemas: (parent?.schemas ?? []) + [schema])
            // The request's sections, such as all headers together, are not values.
            let isValue = parent != nil || step == .field("body")
            return (isValue ? [slot] : []) + all(of: schema, sample?[[step]], below: slot)
        }
    }
}

extension JSONValue {
    var members: [Member] { if case .object(let members) = self { members } else { [] } }
    var elements: [JSONValue] { if case .array(let elements) = self { elements } else { [] } }

    var json: [UInt8] {
        var bytes: [UInt8] = []
        appendJSON(to: &bytes)
        return bytes
    }

    /// A schema and its alternatives.
    var forms: [JSONValue] { [self] + (self["oneOf"]?.elements.flatMap(\.forms) ?? []) }

    /// Setting a value creates the objects along its path. Nil removes the value.
    subscript(steps: [Step]) -> JSONValue? {
        get {
            switch steps.first {
            case nil: self
            case .field(let name)?: self[name]?[Array(steps.dropFirst())]
            case .first?: (elements.first ?? members.first?.value)?[Array(steps.dropFirst())]
            }
        }
        set {
            guard let step = steps.first else { return self = newValue ?? .null }
            var child = newValue
            if steps.count > 1 {
                child = self[[step]] ?? .object([])
                child?[Array(steps.dropFirst())] = newValue
            }
            if step == .first, case .array(let elements) = self {
                return self = .array((child.map { [$0] } ?? []) + elements.dropFirst())
            }
            var members = members
            let key = if case .field(let name) = step { name } else { members.first?.key ?? "x" }
            let index = members.firstIndex { $0.key == key } ?? members.count
            members.replaceSubrange(
                index..<min(index + 1, members.count), with: child.map { [Member(key, $0)] } ?? [])
            self = .object(members)
        }
    }
}
