import HTTPProtocol

/// The name of a field or query parameter that a call doesn't take.
struct UnknownName {
    /// Known names are never longer.
    private static let bytesMax = 64

    private let text: String
    private let known: [StaticString]

    init(_ text: String, among known: [StaticString]) {
        self.text = text
        self.known = known
    }

    /// The error message, without the name: `is unknown; did you mean "ttl_seconds"?`.
    var message: String {
        if let meant { return "is unknown; did you mean \"\(meant)\"?" }
        if known.isEmpty { return "is unknown; this call takes no body" }
        if known.has("metadata") { return "is unknown; put your own data into metadata" }
        return "is unknown; use only \(known.listed)"
    }

    /// The known name that this one misspells, or else the one that shares most words with it.
    private var meant: StaticString? {
        if let similar = similarName(to: text, among: known) { return similar }
        let words = Self.words(of: text)
        let shared = known.map { Self.words(of: "\($0)").intersection(words).count }
        guard let most = shared.max(), most > 0 else { return nil }
        return shared.firstIndex(of: most).map { known[$0] }
    }

    /// Splits a name into words in lower case and in the singular, so that `seatIds` and `seats`
    /// both become `seat`. The endings `id` and `at` are left out, because many names have them.
    private static func words(of name: String) -> Set<[UInt8]> {
        var words: [[UInt8]] = [[]]
        var wasLowercase = false
        for byte in name.utf8.prefix(bytesMax) {
            // Setting the bit 0x20 turns an ASCII capital into its lower-case letter.
            let isLetter = UInt8(ascii: "a")...UInt8(ascii: "z") ~= byte | 0x20
            let isLowercase = isLetter && byte >= UInt8(ascii: "a")
            if !isLetter || wasLowercase && !isLowercase { words.append([]) }
            if isLetter { words[words.count - 1].append(byte | 0x20) }
            wasLowercase = isLowercase
        }
        let singular = words.map { $0.last == UInt8(ascii: "s") ? Array($0.dropLast()) : $0 }
        return Set(singular).subtracting([[], Array("id".utf8), Array("at".utf8)])
    }
}

extension [StaticString] {
    func has(_ name: String) -> Bool {
        contains { $0.withUTF8Buffer { name.utf8.elementsEqual($0) } }
    }

    /// The names with commas between them.
    var listed: String { map { "\($0)" }.joined(separator: ", ") }
}
