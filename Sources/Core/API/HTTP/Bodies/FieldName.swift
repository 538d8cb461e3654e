import HTTPProtocol

/// The name of an unknown field, split into words, so that the API can guess what the client meant
/// by it. `refundAmount` and `refund_amounts` both become `refund` and `amount`.
struct FieldName {
    /// Real field names are never longer.
    private static let bytesMax = 64

    private let text: String
    /// In lower case and in the singular.
    private(set) var words: [String] = []

    /// A word ends at any character that isn't a letter, and before a capital that follows a
    /// lower-case letter.
    init(_ text: String) {
        self.text = text
        var word = ""
        var wasLowercase = false
        for byte in text.utf8.prefix(Self.bytesMax) {
            // Setting the bit 0x20 turns an ASCII capital into its lower-case letter.
            let isLetter = UInt8(ascii: "a")...UInt8(ascii: "z") ~= byte | 0x20
            let isLowercase = isLetter && byte >= UInt8(ascii: "a")
            if !isLetter || wasLowercase && !isLowercase { end(&word) }
            if isLetter { word.unicodeScalars.append(Unicode.Scalar(byte | 0x20)) }
            wasLowercase = isLowercase
        }
        end(&word)
    }

    /// Adds the finished word without a plural "s", and drops "is", as in `isPaid`.
    private mutating func end(_ word: inout String) {
        if word.utf8.count > 2, word.hasSuffix("s"), !word.hasSuffix("us") { word.removeLast() }
        if !word.isEmpty, word != "is" { words.append(word) }
        word = ""
    }

    var isPlural: Bool { text.hasSuffix("s") }

    func has(anyOf others: Set<String>) -> Bool { words.contains(where: others.contains) }

    func has(only others: Set<String>) -> Bool { words.allSatisfy(others.contains) }

    /// The known name that this one misspells or shortens, such as `ttl_seconds` for `ttl`.
    func intendedName(among known: [StaticString]) -> StaticString? {
        similarName(to: text, among: known)
            ?? known.first { name in
                // A short form has the known name's first word, and no word that the name lacks.
                let own = FieldName("\(name)").words
                return own.first.map(words.contains) == true && words.allSatisfy(own.contains)
            }
    }
}

extension JSONValue {
    /// The value as a Boolean. Also accepts 0, 1, and strings such as "yes" and "false". Nil for
    /// other values.
    var asFlag: Bool? {
        switch self {
        case .boolean(let flag): flag
        case .integer(let number): [0: false, 1: true][number]
        case .string(let text): Self.flags[text.lowercased()]
        case .object, .array, .number, .null: nil
        }
    }

    private static let flags = [
        "true": true, "yes": true, "1": true, "false": false, "no": false, "0": false,
    ]
}
