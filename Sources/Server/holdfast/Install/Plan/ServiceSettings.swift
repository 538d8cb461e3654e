/// A service's file `settings`, in which systemd finds the line `ARGUMENTS="…"`.
struct ServiceSettings {
    private static let prefix = "ARGUMENTS="
    private let bytes: [UInt8]

    init(_ bytes: [UInt8]) { self.bytes = bytes }

    /// The words that the program gets. Quotes may join them, and a backslash continues the line.
    var arguments: [String] {
        let lines = bytes.asText.replacing("\\\n", with: "").split(whereSeparator: \.isNewline)
        let line = lines.last { $0.hasPrefix(Self.prefix) } ?? ""
        return line.dropFirst(Self.prefix.count).matches(of: /'([^']*)'|[^\s"']+/)
            .map { String($0.1 ?? $0.0) }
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
        let lines = bytes.asText.split(separator: "\n", omittingEmptySubsequences: false)
        let edited = lines.map { line in
            guard line.hasPrefix(Self.prefix) else { return String(line) }
            let value = line.dropFirst(Self.prefix.count)
            let opening = value.hasPrefix("\"") ? "\"" : ""
            let closing = value.hasSuffix("\"") ? opening : ""
            var words = value.dropFirst(opening.count).dropLast(closing.count)
                .split(separator: " ", omittingEmptySubsequences: false)
            edit(&words)
            return Self.prefix + opening + words.joined(separator: " ") + closing
        }
        return Array(edited.joined(separator: "\n").utf8)
    }
}
