import HTTPProtocol
import Primitives

/// One line in the output of `holdfast log dump`, `history` or `state diff`: a command or a row,
/// with its named values in order. The text form is `hold hold_id=… seat_ids=A-1,A-2`, and the JSON
/// form is `{"what":"hold","hold_id":"…","seat_ids":[…]}`.
struct Item: Hashable, Sendable {
    /// A JSON value.
    enum Value: Hashable, Sendable {
        case text(String)
        case number(Int64)
        case list([String])
    }

    /// A value with its name in the HTTP API.
    struct Field: Hashable, Sendable {
        var name: String
        var value: Value
    }

    /// A noun or a verb: `hold`, `payment_succeeded`.
    let what: String
    /// In the order of the report.
    private(set) var fields: [Field] = []

    init(_ what: String) { self.what = what }

    /// Adds a field. Nil and the empty string are left out.
    func with(_ name: String, _ text: String?) -> Item {
        guard let text, !text.isEmpty else { return self }
        return adding(name, .text(text))
    }

    func with(_ name: String, _ number: (some BinaryInteger)?) -> Item {
        guard let number else { return self }
        return adding(name, .number(Int64(clamping: number)))
    }

    func with(_ name: String, _ list: [String]) -> Item { adding(name, .list(list)) }
    func with(_ name: String, _ time: WallTime?) -> Item { with(name, time.map(\.text)) }

    private func adding(_ name: String, _ value: Value) -> Item {
        var item = self
        item.fields.append(Field(name: name, value: value))
        return item
    }

    /// One line.
    var text: String { fields.isEmpty ? what : "\(what) \(values)" }

    /// The line without its first word.
    var values: String {
        fields.map { "\($0.name)=\($0.value.text)" }.joined(separator: " ")
    }

    /// Keeps only the first fields, which identify the item.
    func name(fields count: Int) -> Item {
        var name = self
        name.fields.removeSubrange(count...)
        return name
    }

    /// Moves the field with this name to the front.
    func beginning(with name: String) -> Item {
        var item = self
        item.fields = fields.filter { $0.name == name } + fields.filter { $0.name != name }
        return item
    }

    /// Drops the fields that `other` has too.
    func differing(from other: Item?) -> Item {
        var rest = self
        rest.fields.removeAll { other?.fields.contains($0) ?? false }
        return rest
    }

    /// The members of a JSON object.
    func writeItem(to object: inout JSONObjectWriter) {
        object.field("what", what)
        writeFields(to: &object)
    }

    func writeFields(to object: inout JSONObjectWriter) {
        for field in fields {
            switch field.value {
            case .text(let text): object.field(key: field.name, text)
            case .number(let number): object.field(key: field.name, number)
            case .list(let strings):
                object.array(key: field.name) { list in
                    for text in strings { list.element(text) }
                }
            }
        }
    }
}

extension Item.Value {
    var text: String {
        switch self {
        case .number(let number): "\(number)"
        case .list(let strings): Self.quoted(strings.joined(separator: ","))
        case .text(let text): Self.quoted(text)
        }
    }

    /// Quotes the text as a JSON string if it has spaces or quotes.
    private static func quoted(_ text: String) -> String {
        let isPlain = text.utf8.allSatisfy { $0 > 0x20 && $0 != UInt8(ascii: "\"") }
        guard !isPlain else { return text }
        var bytes: [UInt8] = []
        text.appendJSON(to: &bytes)
        return String(decoding: bytes, as: UTF8.self)
    }
}
