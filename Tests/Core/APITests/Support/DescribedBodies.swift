import HTTPProtocol

/// Makes bodies from the schemas of a description: some at the edges of what a schema lets through,
/// and some just beyond.
struct DescribedBodies {
    enum Edge: CaseIterable {
        case low, high
    }

    let description: Description
    /// Longer lists aren't filled to their limit.
    private static let elementsMax = 100

    /// A value at the edge. Different numbers give different values, if the length allows.
    func value(_ schema: JSONValue, _ edge: Edge, number: Int = 0) -> JSONValue {
        let schema = description.resolved(schema)
        func pick(_ choices: [JSONValue]) -> JSONValue? {
            edge == .low ? choices.first : choices.last
        }
        if let choice = schema["oneOf"]?.elements.flatMap(pick) {
            return value(choice, edge, number: number)
        }
        if let word = (schema["enum"] ?? schema["examples"])?.elements.flatMap(pick) { return word }
        switch schema.types.first {
        case "object":
            let properties = schema["properties"] ?? .object([])
            var object = JSONValue.object([])
            for key in schema.required + alternatives(schema).prefix(1) {
                object = object.setting(key, value(properties[key] ?? .null, edge, number: number))
            }
            for index in 0..<(schema.mapValues == nil ? 0 : count(schema)) {
                let element = value(schema.mapValues ?? .null, edge)
                object = object.setting("\(index)", element)
            }
            return object
        case "array":
            let (least, most) = (schema["minItems"]?.integer ?? 0, schema["maxItems"]?.integer ?? 1)
            let count = edge == .low ? Int(least) : min(Int(most), Self.elementsMax)
            return .array(
                (0..<count).map { value(schema["items"] ?? .null, edge, number: $0) })
        case "integer":
            let least = schema["minimum"]?.integer ?? 0
            guard edge == .high else { return .integer(least) }
            return .integer(schema["maximum"]?.integer.map { max(least, $0 - Int64(number)) } ?? 0)
        case "string":
            let length = Int(schema[edge == .low ? "minLength" : "maxLength"]?.integer ?? 0)
            return .string(String(("x".repeated(length) + "\(number)").suffix(length)))
        case "boolean": return .boolean(edge == .high)
        default: return .null
        }
    }

    /// The members of which an object must have exactly one.
    private func alternatives(_ schema: JSONValue) -> [String] {
        (schema["if"]?.required ?? []) + (schema["else"]?.required ?? [])
            + (schema["else"]?["if"]?.required ?? [])
    }

    private func count(_ map: JSONValue) -> Int { Int(map["minProperties"]?.integer ?? 0) }

    /// Bodies that an object's schema allows: one with only the required members, and one for each
    /// optional member.
    func sound(_ schema: JSONValue, _ edge: Edge) -> [JSONValue] {
        let body = value(schema, edge)
        let properties = schema["properties"] ?? .object([])
        let others = properties.keys.filter { !schema.required.contains($0) }
        let least = Int(schema["minProperties"]?.integer ?? 0)
        return (body.keys.count < least ? [] : [body])
            + others.flatMap { key in
                let needed = schema["dependentRequired"]?[key]?.elements?.compactMap(\.text) ?? []
                var base = needed.reduce(body) {
                    $0.setting($1, value(properties[$1] ?? .null, edge))
                }
                // `null` is no alternative, so the object keeps the other one.
                let empty = base.setting(key, .null)
                if alternatives(schema).contains(key) {
                    base = alternatives(schema).reduce(base) { $0.setting($1, nil) }
                }
                let member = properties[key] ?? .null
                let whole = base.setting(key, value(member, edge))
                return member.types.contains("null") && least == 0
                    ? [whole, empty] : [whole]
            }
    }

    /// Values that the schema does not let through, each wrong in one place.
    func broken(_ schema: JSONValue) -> [JSONValue] {
        let schema = description.resolved(schema)
        if let choices = schema["oneOf"]?.elements {
            let isOptional = choices.count == 2 && choices[1].types == ["null"]
            let wrong: JSONValue = choices[0].types == ["boolean"] ? .string("!") : .boolean(true)
            return isOptional ? broken(choices[0]).filter { $0 != .null } : [wrong, .null]
        }
        let isOptional = schema.types.contains("null")
        return (isOptional ? [] : [.null]) + ofWrongType(schema) + beyondLimits(schema)
            + withBrokenMember(schema)
    }

    private func ofWrongType(_ schema: JSONValue) -> [JSONValue] {
        [schema.types.first == "boolean" ? .integer(1) : .boolean(true)]
    }

    private func beyondLimits(_ schema: JSONValue) -> [JSONValue] {
        var values: [JSONValue] = []
        if let least = schema["minimum"]?.integer { values.append(.integer(least - 1)) }
        if let most = schema["maximum"]?.integer, most < .max { values.append(.integer(most + 1)) }
        if let most = schema["maxLength"]?.integer {
            values += [.string("x".repeated(Int(most) + 1)), .string("x\u{1}")]
            if schema["minLength"] != .integer(0) { values.append(.string("")) }
        } else if schema["enum"] ?? schema["pattern"] ?? schema["format"] != nil,
            schema.types.first == "string"
        {
            values.append(.string("!"))
        }
        if let pattern = schema["pattern"]?.text, let text = value(schema, .low).text {
            // A pattern must not reject what the node accepts.
            let near = [
                "\(text)\nx", "\(text)\tx", "\(text)ß", text.lowercased(), text.uppercased(),
            ]
            values += near.filter { (try? Regex(pattern).wholeMatch(in: $0)) == nil }
                .map { .string($0) }
        }
        if let items = schema["items"] {
            if schema["minItems"]?.integer ?? 0 > 0 { values.append(.array([])) }
            if let most = schema["maxItems"]?.integer, most <= Self.elementsMax {
                values.append(
                    .array((0...Int(most)).map { value(items, .high, number: $0) }))
            }
            if schema["uniqueItems"] == .boolean(true) {
                values.append(.array([value(items, .low), value(items, .low)]))
            }
            values += broken(items).map { .array([$0]) }
        }
        return values
    }

    private func withBrokenMember(_ schema: JSONValue) -> [JSONValue] {
        guard let properties = schema["properties"] else { return [] }
        let body = value(schema, .low)
        let choices = alternatives(schema)
        let needed: [[String]] = schema.required.map { [$0] } + (choices.isEmpty ? [] : [choices])
        return needed.map { $0.reduce(body) { $0.setting($1, nil) } }
            + properties.keys.flatMap { key in
                broken(properties[key] ?? .null).map { body.setting(key, $0) }
            }
    }
}

extension String {
    fileprivate func repeated(_ count: Int) -> String { String(repeating: self, count: count) }
}
