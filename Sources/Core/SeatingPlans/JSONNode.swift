import HTTPProtocol
import Primitives

/// A value of a JSON file, with its path for messages.
struct JSONNode {
    let value: JSONValue
    /// Such as `zones[0].rows[2]`. Empty for the root.
    let path: String

    init(_ value: JSONValue, _ path: String = "") {
        self.value = value
        self.path = path
    }

    var location: PlanError.Location { PlanError.Location(field: path.isEmpty ? nil : path) }

    /// The member. Nil if there is none, or if it is null.
    subscript(key: String) -> JSONNode? {
        guard let member = value[key], member != .null else { return nil }
        return JSONNode(member, path(of: key))
    }

    /// The elements of a member. Nil if it isn't an array.
    func elements(_ key: String) -> Elements? {
        guard case .array(let values)? = value[key] else { return nil }
        return Elements(values: values, path: path(of: key))
    }

    /// An array's elements. Each one's path is made only when it is read, because a path takes
    /// fifty times as much memory as a short element such as `0,` takes in the file.
    struct Elements: RandomAccessCollection {
        var values: [JSONValue] = []
        var path = ""

        var startIndex: Int { 0 }
        var endIndex: Int { values.count }

        subscript(index: Int) -> JSONNode { JSONNode(values[index], "\(path)[\(index)]") }
    }

    /// A string, or a whole number as digits, normalized as the API does for ids. Nil for other
    /// values.
    var label: String? {
        switch value {
        case .string(let text): text.normalized
        case .integer(let number): String(number)
        case .object, .array, .number, .boolean, .null: nil
        }
    }

    /// A number times a thousand. Some programs write numbers as text.
    var thousandths: Int64? {
        switch value {
        case .integer(let number): DecimalNumber(String(number))?.thousandths
        case .number(let text), .string(let text): DecimalNumber(text)?.thousandths
        case .object, .array, .boolean, .null: nil
        }
    }

    /// An object's members by their keys, which are normalized like ids. The members have no paths,
    /// because a key may be long.
    var members: [String: JSONNode] {
        guard case .object(let members) = value else { return [:] }
        return Dictionary(members.map { ($0.key.normalized, JSONNode($0.value)) }) { old, _ in old }
    }

    private func path(of key: String) -> String { path.isEmpty ? key : "\(path).\(key)" }
}

extension PlanBuilder {
    /// The array. If there is none, an error is recorded.
    mutating func elements(_ key: String, of node: JSONNode) -> JSONNode.Elements {
        if let elements = node.elements(key) { return elements }
        recordError("must have an array \"\(key)\"", at: node.location)
        return JSONNode.Elements()
    }

    /// The text. If there is none, an error is recorded.
    mutating func label(_ key: String, of node: JSONNode) -> String? {
        if let label = node[key]?.label { return label }
        recordError("must have a string \"\(key)\"", at: node.location)
        return nil
    }
}

/// Writes notes for the user about members of a JSON file that aren't read but matter to a sale,
/// such as `"blocked"`.
struct IgnoredMembers {
    /// The most different names to examine, because each new name is costly to search.
    private static let namesMax = 200

    private(set) var notes: [String] = []
    private var seen: Set<String>

    init(besides known: Set<String>) { seen = known }

    mutating func read(_ node: JSONNode) {
        guard case .object(let members) = node.value else { return }
        for member in members where seen.count < Self.namesMax && seen.insert(member.key).inserted {
            let trait = [member.value.text ?? "", member.key].compactMap(SeatTrait.mentioned).first
            guard let loss = trait?.trait.lossInJSON else { continue }
            notes.append(
                "\"\(member.key.excerpt)\" in \(node.path) isn't read, so \(loss)".lineForTerminal)
        }
    }
}

extension SeatTrait {
    fileprivate var lossInJSON: String {
        switch self {
        case .wheelchair: "it marks no wheelchair place; mark those in the hall editor"
        case .aisle: "it separates no neighbours; add aisles in the hall editor"
        case .price: "it sets no price; give the seats their prices in the event"
        case .companion, .view, .availability: loss
        }
    }
}
