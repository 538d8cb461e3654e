extension HTTPFields {
    /// Whether the client has sent `Prefer: handling=strict` (RFC 7240 §4.4). The header is a list,
    /// and only the first `handling` in it counts (§2).
    package var prefersStrictHandling: Bool {
        for preference in values("prefer").lazy.flatMap(preferences) {
            let parts = preference.split(separator: UInt8(ascii: "="), maxSplits: 1)
            guard let name = parts.first, equalsIgnoringCase(name, "handling") else { continue }
            return parts.count == 2 && equalsIgnoringCase(parts[1], "strict")
        }
        return false
    }

    /// Each `name=value` of a line, without its parameters, quotes and the blanks outside quotes.
    private func preferences(in line: ArraySlice<UInt8>) -> [[UInt8]] {
        var preferences: [[UInt8]] = [[]]
        var (isQuoted, isEscaped, isParameter) = (false, false, false)
        for byte in line {
            switch byte {
            case _ where isEscaped:
                isEscaped = false
                if !isParameter { preferences[preferences.count - 1].append(byte) }
            case ASCII.backslash where isQuoted: isEscaped = true
            case ASCII.quote: isQuoted.toggle()
            case ASCII.comma where !isQuoted:
                isParameter = false
                preferences.append([])
            case UInt8(ascii: ";") where !isQuoted: isParameter = true
            case ASCII.space where !isQuoted, ASCII.tab where !isQuoted: break
            default: if !isParameter { preferences[preferences.count - 1].append(byte) }
            }
        }
        return preferences
    }
}
