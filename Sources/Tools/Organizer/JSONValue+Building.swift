import HTTPProtocol

extension JSONValue {
    /// An object of the fields that have a value.
    static func fields(_ fields: KeyValuePairs<String, JSONValue?>) -> JSONValue {
        .object(members(fields))
    }

    static func members(_ fields: KeyValuePairs<String, JSONValue?>) -> [Member] {
        fields.compactMap { key, value in value.map { Member(key, $0) } }
    }

    static func texts(_ texts: [String]) -> JSONValue { .array(texts.map(JSONValue.string)) }

    var bytes: [UInt8] {
        var bytes: [UInt8] = []
        appendJSON(to: &bytes)
        return bytes
    }
}
