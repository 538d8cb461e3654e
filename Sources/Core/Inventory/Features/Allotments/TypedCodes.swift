import Primitives

// Compares the access code that a buyer has typed with an allotment's code.
//
// People copy a code from a letter or type it on a phone, so it rarely arrives byte for byte. For
// example, `fan club 27` matches `FANCLUB-27`.

extension AllotmentRow {
    func accepts(code typed: String?, _ level: FeatureLevel) -> Bool {
        // An allotment without a code accepts everybody.
        guard let code else { return true }
        if code.hasSameUTF8(as: typed ?? "") { return true }
        guard level.matchesTypedCodes, let letters = typed?.normalizedCode, !letters.isEmpty else {
            return false
        }
        return letters == code.normalizedCode
    }
}

extension String {
    /// Longer texts aren't normalized, which limits the work for a request. Real codes are far
    /// shorter.
    private static let typedCodeBytesMax = 512

    /// The code without case, character widths, spaces and hyphens, and with its accents
    /// decomposed. Nil if only the same bytes match it.
    ///
    /// All nodes must get the same result, but they may have different versions of Unicode's
    /// tables. Unicode never changes the decomposition and the case pairs of existing characters.
    /// So the result is nil if the text has a character newer than Unicode 14, which every Swift 6
    /// knows.
    fileprivate var normalizedCode: [Unicode.Scalar]? {
        guard utf8.count <= Self.typedCodeBytesMax,
            // A character's `age` is the Unicode version that introduced it.
            unicodeScalars.allSatisfy({ $0.isASCII || $0.properties.age?.major ?? .max <= 14 })
        else { return nil }
        let kept = unicodeScalars.map(\.inFullWidth).filter { !$0.isSeparator }
        var letters: [Unicode.Scalar] = []
        for scalar in String(UnicodeScalarView(kept)).decomposed.unicodeScalars {
            for letter in scalar.properties.lowercaseMapping.unicodeScalars {
                // These letters don't survive a change of case. For example, `ß` becomes `SS` and
                // then `ss`. U+0307 is the dot that remains of a Turkish `İ`.
                switch letter {
                case "ß": letters += ["s", "s"]
                case "ς": letters.append("σ")
                case "ı": letters.append("i")
                case "\u{307}" where letters.last == "i": break
                default: letters.append(letter)
                }
            }
        }
        return letters
    }
}

extension Unicode.Scalar {
    /// Spaces, hyphens, dashes and invisible marks. Japanese keyboards type U+30FC for a hyphen.
    fileprivate var isSeparator: Bool {
        switch value {
        case 0x09...0x0D, 0x20, 0x2D, 0xA0, 0xAD, 0x2000...0x2015, 0x2028...0x202F,
            0x205F...0x2069, 0x2212, 0x3000, 0x30FC, 0xFEFF:
            true
        default: false
        }
    }
}
