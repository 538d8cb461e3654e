import HTTPProtocol

/// The prose in `/openapi.json`. It is parsed from `descriptions.txt` in the manual, whose first
/// lines explain the format. The code that reads and writes bodies never uses it.
package struct Descriptions: Sendable {
    /// The texts by key. A key is a section's name, such as `Hold`, or the names of a section and
    /// one of its members, such as `Hold.status`.
    var texts: [String: String] = [:]

    package init(parsing file: [UInt8]) {
        // `[Hold Order] text` begins one or more sections, and `status: text` begins a member of
        // them. An indented line continues the current text, and an empty line starts a new
        // paragraph.
        var sections: [Substring] = []
        var keys: [String] = []
        var separator = ""
        for bytes in file.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false) {
            let line = String(decoding: bytes, as: UTF8.self)
            var text = line[...]
            if line.hasPrefix("#") { continue }
            if line.isEmpty {
                separator = "\n\n"
                continue
            }
            if line.hasPrefix("[") {
                sections = line.dropFirst().prefix { $0 != "]" }.split(separator: " ")
                (keys, separator) = (sections.map(String.init), "")
                text = line.drop { $0 != "]" }.dropFirst()
            } else if !line.hasPrefix(" ") {
                let member = line.prefix { $0 != ":" }
                (keys, separator) = (sections.map { "\($0).\(member)" }, "")
                text = line[member.endIndex...].dropFirst()
            }
            text = text.drop { $0 == " " }
            guard !text.isEmpty else { continue }
            for key in keys { texts[key, default: ""] += separator + text }
            separator = " "
        }
    }

    subscript(key: String) -> String? { texts[key] }

    /// The members of a section with their texts, sorted by name.
    func members(of section: String) -> [(name: String, text: String)] {
        texts.filter { $0.key.hasPrefix("\(section).") }.sorted { $0.key < $1.key }
            .map { (String($0.key.dropFirst(section.count + 1)), $0.value) }
    }

    /// Gives each field of a schema its own text, or else the shared text for fields of its name.
    /// The fields of an inline object have names such as `Availability.counts.held`.
    func describeFields(of schema: JSONValue, named name: String) -> JSONValue {
        guard case .object(let keywords) = schema else { return schema }
        let described = keywords.map { keyword -> (String, JSONValue) in
            if ["items", "else"].contains(keyword.key) {
                return (keyword.key, describeFields(of: keyword.value, named: name))
            }
            guard keyword.key == "properties", case .object(let fields) = keyword.value else {
                return (keyword.key, keyword.value)
            }
            let properties = fields.map { field in
                let path = "\(name).\(field.key)"
                let text = texts[path] ?? texts["fields.\(field.key)"]
                return (field.key, describeFields(of: field.value, named: path).described(as: text))
            }
            return (keyword.key, .members(properties))
        }
        return .members(described)
    }
}

extension JSONValue {
    /// This object with a `description`. A text is added beside a `$ref`, as OpenAPI 3.1 allows,
    /// because an `allOf` around the reference would make generators invent a new type.
    func described(as text: String?) -> JSONValue {
        guard let text, case .object(let members) = self else { return self }
        return .object(members + [Member("description", .string(text))])
    }
}
