import HTTPProtocol

// A slip is an unknown field that was meant to be a known one: `ttl` for `ttl_seconds`, or
// `max_active` for `active_max`. Ignoring it would do something that the caller didn't ask for.

/// Other names that callers use for a body's fields, by field. A field of a nested object has its
/// path, such as `pick.price_max`.
typealias Synonyms = [(field: StaticString, names: [StaticString])]

/// Finds a slip among the unknown fields of an object that has been read.
struct SlipSearch: FieldVisitor {
    /// Only the first unknown fields of an object are examined, because there may be thousands.
    static let namesMax = 64

    private var fields: [(name: StaticString, isGiven: Bool)] = []
    /// A bit for each required field that was sent and is still to be visited.
    private var required: UInt64

    init(of body: inout some RequestBody, required: UInt64) {
        self.required = required
        body.visitFields(&self)
        for name in body.excludedFields {
            let place = fields.firstIndex { $0.name.description == name.description }
            if let place { fields[place].isGiven = true }
        }
    }

    /// The first name that can only mean a field which the caller has left out.
    func firstSlip(
        among names: [String], _ synonyms: @autoclosure () -> Synonyms
    ) -> (name: String, field: StaticString)? {
        // Some clients send back a whole document. Its fields weren't typed by anyone.
        guard fields.contains(where: { !$0.isGiven }), !names.contains("revision") else {
            return nil
        }
        let meanings = fields.map { Meaning(of: $0.name) }
        let synonyms = synonyms()
        for name in names {
            let sent = Meaning(of: name)
            let meant = zip(fields, meanings).filter { sent.abbreviates($1) }.map(\.0)
            guard !meant.contains(where: \.isGiven) else { continue }
            let synonym = synonyms.first { field, others in
                others.contains { sent.means(Meaning(of: $0), for: field) } && !isGiven(field)
            }
            // The body itself has decided about names that are spelt almost like a field.
            if let field = meant.first?.name ?? synonym?.field,
                similarName(to: name, among: [field]) == nil
            {
                return (name, field)
            }
        }
        return nil
    }

    private func isGiven(_ field: StaticString) -> Bool {
        fields.contains { $0.isGiven && $0.name.description == field.description }
    }

    mutating func required<Kind: FieldKind>(
        _ name: StaticString, _ value: inout Kind.Value, _ kind: @autoclosure () -> Kind
    ) {
        fields.append((name, required & 1 == 1))
        required >>= 1
    }

    mutating func optional<Kind: FieldKind>(
        _ name: StaticString, _ value: inout Kind.Value?, _ kind: @autoclosure () -> Kind
    ) { fields.append((name, value != nil)) }

    mutating func nullable<Kind: FieldKind>(
        _ name: StaticString, _ value: inout Kind.Value?, _ kind: @autoclosure () -> Kind
    ) { fields.append((name, value != nil)) }
}

/// The words of a name in the singular, without those that only say what type its value has.
private struct Meaning {
    /// The first eight letters of each word. Unused places are 0.
    private var words = SIMD8<UInt64>()
    private var count = 0
    /// Nil if the name doesn't say.
    private var type: ValueType?

    private enum ValueType { case id, time }

    private static let idWords = ["id", "name", "number"].map(word)
    private static let timeWords = ["at", "date", "minute", "ms", "sec", "second", "time"].map(word)
    private static let fillers = ["is", "list", "per"].map(word)

    private static func word(_ text: String) -> UInt64 { word(text.utf8) }

    private static func word(_ letters: some BidirectionalCollection<UInt8>) -> UInt64 {
        let isPlural = letters.count > 2 && letters.last.map { $0 | 0x20 } == UInt8(ascii: "s")
        return letters.prefix(min(8, letters.count - (isPlural ? 1 : 0))).reduce(0) {
            $0 << 8 | UInt64($1 | 0x20)
        }
    }

    init(of name: StaticString) { name.withUTF8Buffer { read($0) } }

    init(of name: String) {
        var name = name
        name.withUTF8 { read($0) }
    }

    /// Words end at separators, and before a capital that follows a small letter.
    private mutating func read(_ name: UnsafeBufferPointer<UInt8>) {
        var start = 0
        for (index, byte) in name.enumerated() {
            let isSeparator = byte < UInt8(ascii: "0") || byte == UInt8(ascii: "_")
            let beginsWord =
                UInt8(ascii: "A")...UInt8(ascii: "Z") ~= byte && index > start
                && name[index - 1] >= UInt8(ascii: "a")
            guard isSeparator || beginsWord else { continue }
            add(Self.word(name[start..<index]))
            start = isSeparator ? index + 1 : index
        }
        add(Self.word(name[start...]))
    }

    private mutating func add(_ word: UInt64) {
        if Self.idWords.contains(word) {
            type = .id
        } else if Self.timeWords.contains(word) {
            type = .time
        } else if word != 0, count < words.scalarCount, !Self.fillers.contains(word) {
            words[count] = word
            count += 1
        }
    }

    private func isPart(of other: Meaning) -> Bool {
        count > 0 && (0..<count).allSatisfy { any(other.words .== words[$0]) }
    }

    /// Whether both have the same words, in any order.
    private func equals(_ other: Meaning) -> Bool {
        count == other.count && (isPart(of: other) || count == 0 && type == .time)
    }

    /// `paid_at` is not `paid`, and `hold_id` is not `hold_seconds`.
    private func hasType(of other: Meaning) -> Bool { type == nil || type == other.type }

    func means(_ synonym: Meaning, for field: StaticString) -> Bool {
        equals(synonym) && (hasType(of: synonym) || hasType(of: Meaning(of: field)))
    }

    /// Whether this has all of the field's words, or its first word and only some of the others.
    func abbreviates(_ field: Meaning) -> Bool {
        hasType(of: field) && (equals(field) || isPart(of: field) && any(words .== field.words[0]))
    }
}
