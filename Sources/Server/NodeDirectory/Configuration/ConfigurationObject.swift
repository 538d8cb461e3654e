import HTTPProtocol
import Primitives

/// One object of a configuration file. It records which keys were read, so that a misspelt key is
/// an error instead of being ignored.
struct ConfigurationObject {
    let file: ConfigurationFile
    /// Such as `members[1]`. Empty for the top-level object.
    let path: String
    private let members: [JSONValue.Member]
    private var knownKeys: [String] = []

    init(file: ConfigurationFile, path: String, members: [JSONValue.Member]) {
        self.file = file
        self.path = path
        self.members = members
    }

    /// A required, non-empty string.
    mutating func text(_ key: String) throws(ConfigurationError) -> String {
        guard let text = try optionalText(key) else { throw error(key, .missing) }
        return text
    }

    mutating func optionalText(_ key: String) throws(ConfigurationError) -> String? {
        guard let value = lookUp(key) else { return nil }
        guard case .string(let text) = value, !text.isEmpty else {
            throw error(key, .wrongType(expected: "a string"))
        }
        return text
    }

    /// The unit of a duration setting.
    enum TimeUnit: Int64 {
        case milliseconds = 1
        case seconds = 1_000
        case days = 86_400_000
    }

    /// An integer, or nil if the key is missing.
    mutating func number(
        _ key: String, _ range: ClosedRange<Int64>
    ) throws(ConfigurationError) -> Int64? {
        guard let value = lookUp(key) else { return nil }
        guard case .integer(let number) = value else {
            throw error(key, .wrongType(expected: "a whole number"))
        }
        guard range.contains(number) else { throw error(key, .outOfRange(range)) }
        return number
    }

    /// One of an enum's cases, or nil if the key is missing.
    mutating func choice<Choice: CaseIterable & RawRepresentable<String>>(
        _ key: String
    ) throws(ConfigurationError) -> Choice? {
        guard let value = lookUp(key) else { return nil }
        guard let choice = value.text.flatMap(Choice.init(rawValue:)) else {
            throw error(key, .notOneOf(Choice.allCases.map(\.rawValue)))
        }
        return choice
    }

    mutating func requiredChoice<Choice: CaseIterable & RawRepresentable<String>>(
        _ key: String
    ) throws(ConfigurationError) -> Choice {
        guard let choice: Choice = try choice(key) else { throw error(key, .missing) }
        return choice
    }

    mutating func requiredNumber(
        _ key: String, _ range: ClosedRange<Int64>
    ) throws(ConfigurationError) -> Int {
        guard let number = try number(key, range) else { throw error(key, .missing) }
        return Int(number)
    }

    // An optional setting takes one line: its key, its allowed values, and where it is stored. If
    // the key is missing, `value` keeps its default.

    mutating func read<Number: FixedWidthInteger>(
        _ key: String, _ range: ClosedRange<Int64>, into value: inout Number
    ) throws(ConfigurationError) {
        if let number = try number(key, range) { value = Number(number) }
    }

    mutating func read(
        _ key: String, _ range: ClosedRange<Int64>, _ unit: TimeUnit,
        into value: inout Milliseconds
    ) throws(ConfigurationError) {
        if let count = try number(key, range) { value = Milliseconds(count * unit.rawValue) }
    }

    mutating func read<Choice: CaseIterable & RawRepresentable<String>>(
        _ key: String, into value: inout Choice
    ) throws(ConfigurationError) {
        if let choice: Choice = try choice(key) { value = choice }
    }

    mutating func read(_ key: String, into value: inout Bool) throws(ConfigurationError) {
        switch lookUp(key) {
        case .boolean(let flag)?: value = flag
        case nil: break
        case .some: throw error(key, .wrongType(expected: "true or false"))
        }
    }

    /// A nested object. Empty if the key is missing.
    mutating func object(_ key: String) throws(ConfigurationError) -> ConfigurationObject {
        switch lookUp(key) {
        case .object(let members)?: return nested(key, members)
        case nil: return nested(key, [])
        case .some: throw error(key, .wrongType(expected: "an object"))
        }
    }

    /// A list of strings. Empty if the key is missing.
    mutating func texts(_ key: String) throws(ConfigurationError) -> [String] {
        switch lookUp(key) {
        case .array(let list)?:
            let texts = list.compactMap(\.text)
            if texts.count == list.count { return texts }
        case nil: return []
        case .some: break
        }
        throw error(key, .wrongType(expected: "a list of strings"))
    }

    /// A list of objects. Empty if the key is missing.
    mutating func objects(_ key: String) throws(ConfigurationError) -> [ConfigurationObject] {
        let elements: [JSONValue]
        switch lookUp(key) {
        case .array(let list)?: elements = list
        case nil: elements = []
        case .some: throw error(key, .wrongType(expected: "a list of objects"))
        }
        var objects: [ConfigurationObject] = []
        for (position, element) in elements.enumerated() {
            guard case .object(let members) = element else {
                throw file.error(
                    keyPath("\(key)[\(position)]"), element, .wrongType(expected: "an object"))
            }
            objects.append(nested("\(key)[\(position)]", members))
        }
        return objects
    }

    /// Call this after reading every key, to reject unknown ones. The error shows no string value,
    /// because it may be a secret under a misspelt name.
    func finish() throws(ConfigurationError) {
        for member in members where !knownKeys.contains(member.key) {
            let value: JSONValue? =
                switch member.value {
                case .string, .array, .object: nil
                case .integer, .number, .boolean, .null: member.value
                }
            throw file.error(keyPath(member.key), value, .unknownKey(allowed: knownKeys.sorted()))
        }
    }

    /// An error about a key's value.
    func error(_ key: String, _ reason: ConfigurationError.Reason) -> ConfigurationError {
        file.error(keyPath(key), members.first { $0.key == key }?.value, reason)
    }

    /// The key's path in the file.
    func keyPath(_ key: String) -> String { path.isEmpty ? key : "\(path).\(key)" }

    /// Returns the key's value, and marks the key as known.
    private mutating func lookUp(_ key: String) -> JSONValue? {
        knownKeys.append(key)
        return members.first { $0.key == key }?.value
    }

    private func nested(_ key: String, _ members: [JSONValue.Member]) -> ConfigurationObject {
        ConfigurationObject(file: file, path: keyPath(key), members: members)
    }
}
