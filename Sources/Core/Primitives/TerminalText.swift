// Makes text safe to print in a terminal. It may come from anybody, such as a plan of a hall, a
// buyer's name or another server, and control characters in it could rewrite the screen.

extension String {
    /// The text made safe to print in a terminal. Characters that would control the terminal become
    /// `?`. Line breaks stay.
    package var forTerminal: String { replacingControls { $0 == "\n" } }

    /// The same in one line, for example for a table's cell.
    package var lineForTerminal: String { replacingControls { _ in false } }

    private func replacingControls(_ isKept: (Unicode.Scalar) -> Bool) -> String {
        guard unicodeScalars.contains(where: { $0.isTerminalControl && !isKept($0) }) else {
            return self
        }
        return String(
            String.UnicodeScalarView(
                unicodeScalars.map { $0.isTerminalControl && !isKept($0) ? "?" : $0 }))
    }
}

extension [UInt8] {
    /// Equivalent JSON that is safe to print in a terminal. Characters that would control it can
    /// only occur in strings, where they are escaped.
    package var jsonForTerminal: [UInt8] {
        guard contains(where: { $0 >= 0x7F }) else { return self }
        var text: [UInt8] = []
        text.reserveCapacity(count)
        for scalar in String(decoding: self, as: UTF8.self).unicodeScalars {
            if scalar.value >= 0x7F, scalar.isTerminalControl {
                text += "\\u\(Hex.encode(UInt16(scalar.value)))".utf8
            } else {
                text += UTF8.encode(scalar) ?? UTF8.encodedReplacementCharacter
            }
        }
        return text
    }
}

extension Unicode.Scalar {
    /// Whether a terminal acts on the character instead of showing it. Control characters begin
    /// commands, and direction marks move other characters.
    fileprivate var isTerminalControl: Bool {
        switch value {
        case ..<0x20, 0x7F...0x9F, 0x61C, 0x200E, 0x200F, 0x2028...0x202E, 0x2066...0x2069: true
        default: false
        }
    }
}
