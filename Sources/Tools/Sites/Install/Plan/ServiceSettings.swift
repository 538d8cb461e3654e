/// A service's file `settings`, in which systemd finds the line `ARGUMENTS="…"`.
struct ServiceSettings {
    private static let prefix = "ARGUMENTS="
    private let text: String

    init(_ bytes: [UInt8]) { text = bytes.asText.replacing("\r\n", with: "\n") }

    /// The words that the program gets. The value goes on to its closing quote, and a backslash
    /// continues a line. Inner quotes join words.
    var arguments: [String] {
        let joined = "\n" + text.replacing("\\\n", with: "").replacing("\\\"", with: "'")
        let rest =
            joined.split(separator: "\n" + Self.prefix, omittingEmptySubsequences: false)
            .dropFirst().last ?? ""
        let quote = Self.openingQuote(of: rest)
        let value = rest.dropFirst(quote.count).prefix { $0 != quote.first ?? "\n" }
        return value.matches(of: /'([^']*)'|[^\s"']+/).map { String($0.1 ?? $0.0) }
    }

    private static func openingQuote(of value: Substring) -> String {
        ["\"", "'"].first(where: value.hasPrefix) ?? ""
    }

    func adding(_ words: String, before option: Substring) -> [UInt8] {
        editing { $0.insert(words[...], at: $0.firstIndex(of: option) ?? 0) }
    }

    /// Removes an option with its value, if that value begins with `start`.
    func removing(_ option: Substring, start: String = "") -> [UInt8] {
        editing { words in
            guard let index = words.dropLast().firstIndex(of: option),
                words[index + 1].hasPrefix(start)
            else { return }
            words.removeSubrange(index...(index + 1))
        }
    }

    private func editing(_ edit: (inout [Substring]) -> Void) -> [UInt8] {
        let lines = text.split(separator: "\n", omittingEmptySubsequences: false)
        let edited = lines.map { line in
            guard line.hasPrefix(Self.prefix) else { return String(line) }
            let value = line.dropFirst(Self.prefix.count)
            let opening = Self.openingQuote(of: value)
            let closing = value.hasSuffix(opening) ? opening : ""
            var words = value.dropFirst(opening.count).dropLast(closing.count)
                .split(separator: " ", omittingEmptySubsequences: false)
            edit(&words)
            return Self.prefix + opening + words.joined(separator: " ") + closing
        }
        return Array(edited.joined(separator: "\n").utf8)
    }
}
