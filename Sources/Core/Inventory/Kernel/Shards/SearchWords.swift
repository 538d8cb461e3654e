import Primitives

// Converts names to the form that searches compare, so that people with another keyboard find them,
// too. For example, `munchen`, `muenchen` and `MÜNCHEN` all find "München".

/// How to write letters for people who type them without their marks.
enum Transcription {
    /// `munchen`, `orebro`.
    case bare
    /// `muenchen`, `oerebro`: the spelling of people who know the letter.
    case spelled
}

extension Catalog {
    /// The words of a text without case, accents, ligatures and character widths. Independent of
    /// any locale.
    static func words(of text: String, _ transcription: Transcription = .bare) -> [String] {
        text.split { !($0.isLetter || $0.isNumber) }.map { word in
            word.utf8.allSatisfy { $0 < 0x80 }
                ? word.lowercased() : folded(String(word), transcription)
        }
    }

    private static func folded(_ word: String, _ transcription: Transcription) -> String {
        var letters = String.UnicodeScalarView()
        for scalar in word.decomposed.unicodeScalars.lazy.map(\.inFullWidth) {
            if transcription == .spelled, let vowel = letters.last?.vowel(with: scalar) {
                letters.append(vowel)
            } else if !scalar.isAccent, !scalar.isApostrophe {
                letters.append(scalar)
            }
        }
        // Goes through upper case, because that turns ß into SS, and ﬁ into FI.
        var folded = String.UnicodeScalarView()
        for letter in String(letters).uppercased().lowercased().unicodeScalars {
            let spelling = transcription == .spelled && letter == "ø" ? "oe" : spellings[letter]
            folded.append(contentsOf: (spelling ?? String(letter)).unicodeScalars)
        }
        return String(folded).composed
    }

    /// Letters that Unicode doesn't treat as a letter with an accent, but that people type like
    /// one.
    private static let spellings: [Unicode.Scalar: String] = [
        "ß": "ss", "æ": "ae", "œ": "oe", "ø": "o", "ł": "l", "đ": "d", "ð": "d", "þ": "th",
        "ħ": "h", "ŧ": "t", "ŋ": "n", "ĳ": "ij", "ǆ": "dz", "ǉ": "lj", "ǌ": "nj",
        // Arabic and Persian keyboards have different forms of these.
        "ى": "ي", "ی": "ي", "ک": "ك", "ة": "ه", "ـ": "",
    ]
}

extension Unicode.Scalar {
    /// Latin, Greek and Cyrillic accents, and Hebrew and Arabic vowel points. Other marks are part
    /// of their letters, because か is not が.
    fileprivate var isAccent: Bool {
        switch value {
        case 0x300...0x36F, 0x591...0x5BD, 0x5BF...0x5C7, 0x64B...0x65F, 0x670: true
        default: false
        }
    }

    /// Unicode counts these as letters.
    fileprivate var isApostrophe: Bool { 0x2B9...0x2BF ~= value }

    /// Thai, Lao, Burmese, Khmer, Japanese, Chinese and Korean names have no spaces to go by.
    fileprivate var mayBeginWord: Bool {
        switch value {
        case 0xE00...0xEFF, 0x1000...0x109F, 0x1780...0x17FF, 0x3040...0x9FFF, 0xAC00...0xD7A3,
            0x20000...0x323AF:
            true
        default: false
        }
    }

    /// The letter that follows this vowel if the accent can't be typed.
    fileprivate func vowel(with accent: Unicode.Scalar) -> Unicode.Scalar? {
        switch (self, accent) {
        case ("a", "\u{308}"), ("o", "\u{308}"), ("u", "\u{308}"), ("A", "\u{308}"),
            ("O", "\u{308}"), ("U", "\u{308}"):
            "e"
        case ("a", "\u{30A}"), ("A", "\u{30A}"): "a"
        default: nil
        }
    }

    /// Converts wide Latin letters to narrow ones, narrow katakana to wide ones, and katakana to
    /// hiragana.
    var inFullWidth: Unicode.Scalar {
        let number: UInt32 =
            switch value {
            case 0xFF01...0xFF5E: value - 0xFEE0
            case 0xFF66...0xFF9F: Self.wideKatakana[Int(value - 0xFF66)].value
            default: value
            }
        // Each katakana is 0x60 after its hiragana.
        return Unicode.Scalar(0x30A1...0x30F6 ~= number ? number - 0x60 : number) ?? self
    }

    private static let wideKatakana = Array(
        ("ヲァィゥェォャュョッーアイウエオカキクケコサシスセソタチツテトナニヌネノ"
            + "ハヒフヘホマミムメモヤユヨラリルレロワン\u{3099}\u{309A}").unicodeScalars)
}

/// Texts in the form that searches compare. Thousands of names take a millisecond.
struct SearchableName: Sendable {
    private static let space = UInt8(ascii: " ")

    /// The words, each with a space before it. A zero ends each text.
    private var bytes: [UInt8] = []

    /// Keeps both transcriptions.
    init(_ texts: [String]) {
        for text in texts {
            let bare = Catalog.words(of: text)
            append(bare)
            guard !text.utf8.allSatisfy({ $0 < 0x80 }) else { continue }
            let spelled = Catalog.words(of: text, .spelled)
            if spelled != bare { append(spelled) }
        }
    }

    private mutating func append(_ words: [String]) {
        for word in words {
            bytes.append(Self.space)
            // Letters that `mayBeginWord` take three or more bytes, of which the first is at least
            // 0xE0.
            guard !word.utf8.allSatisfy({ $0 < 0xE0 }) else {
                bytes += word.utf8
                continue
            }
            for letter in word.unicodeScalars {
                if letter.mayBeginWord { bytes.append(Self.space) }
                bytes += letter.utf8
            }
        }
        bytes.append(0)
    }

    /// Whether a word begins like this. The query may run on into the next words, so `odwyer` finds
    /// O’Dwyer.
    func hasWord(beginningWith query: [UInt8]) -> Bool {
        bytes.indices.contains { bytes[$0] == Self.space && has(query, at: $0) }
    }

    private func has(_ query: [UInt8], at start: Int) -> Bool {
        var index = start
        for byte in query {
            while bytes[index] == Self.space { index += 1 }
            guard bytes[index] == byte, byte != 0 else { return false }
            index += 1
        }
        return true
    }
}
