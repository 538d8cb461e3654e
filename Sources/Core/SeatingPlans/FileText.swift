import Primitives

/// A file's text as UTF-8, whichever program saved it. A file without a Unicode encoding is read as
/// Windows-1252, unless its words show that this is wrong.
struct FileText {
    /// UTF-8, without a byte-order mark.
    private(set) var bytes: [UInt8]
    /// A note for the user on how the file was decoded, if the encoding was uncertain.
    let note: String?

    init(_ file: [UInt8]) throws(PlanErrors) {
        guard file.count <= PlanLimits.fileBytes else {
            throw PlanErrors("the file is larger than \(PlanLimits.fileBytes >> 20) MiB")
        }
        try ForeignFormat.refuse(bySignature: file)
        if let text = file.decodedText {
            guard !String(decoding: text, as: UTF8.self).hasTooManyMarks else {
                throw PlanErrors("the file has too many accents on one letter, or flags in a row")
            }
            bytes = text
            note = nil
        } else {
            let text = try Self.windows1252(file)
            let advice = try Self.uncertainWord(in: text).map {
                "; if \"\($0)\" is misspelled, save the file as UTF-8"
            }
            bytes = Array(text.utf8)
            note =
                "read as Windows-1252 because the file is not UTF-8\(advice ?? "")".lineForTerminal
        }
        blankFences()
        guard bytes.contains(where: { $0 > 0x20 }) else { throw PlanErrors("the file is empty") }
    }

    /// Whether the file is JSON and not a table. JSON may begin with a comment.
    var isJSON: Bool {
        let text = bytes.drop { $0 <= 0x20 }
        return ["{", "[", "//"].contains { text.starts(with: $0.utf8) }
    }

    /// Blanks the Markdown code fences (```) that are copied along from a chat or a page. Other
    /// lines keep their numbers.
    private mutating func blankFences() {
        guard bytes.starts(with: "```".utf8) else { return }
        let space = UInt8(ascii: " ")
        for index in bytes.prefix(while: { $0 != UInt8(ascii: "\n") }).indices {
            bytes[index] = space
        }
        while let last = bytes.last, last <= space || last == UInt8(ascii: "`") {
            bytes.removeLast()
        }
    }

    /// The characters of Windows-1252 where Latin-1 has control characters, from 80 to 9F (WHATWG
    /// Encoding, index-windows-1252). Zero if there is none.
    private static let letters: [UInt16] = [
        0x20AC, 0, 0x201A, 0x0192, 0x201E, 0x2026, 0x2020, 0x2021, 0x02C6, 0x2030, 0x0160, 0x2039,
        0x0152, 0, 0x017D, 0, 0, 0x2018, 0x2019, 0x201C, 0x201D, 0x2022, 0x2013, 0x2014, 0x02DC,
        0x2122, 0x0161, 0x203A, 0x0153, 0, 0x017E, 0x0178,
    ]

    /// Decodes the file as Windows-1252. A byte without a character becomes a control character.
    private static func windows1252(_ file: [UInt8]) throws(PlanErrors) -> String {
        var text = String.UnicodeScalarView()
        for (offset, byte) in file.enumerated() {
            let code = 0x80...0x9F ~= byte ? letters[Int(byte) - 0x80] : 0
            // C3 and a byte from 80 to BF are an accented letter in UTF-8. The file as a whole
            // isn't UTF-8, so it was put together from files with two encodings.
            var isUTF8 = false
            if byte == 0xC3, let next = file.dropFirst(offset + 1).first {
                isUTF8 = 0x80...0xBF ~= next
            }
            guard !isUTF8, let scalar = Unicode.Scalar(code == 0 ? UInt16(byte) : code) else {
                let line = file[..<offset].count { $0 == UInt8(ascii: "\n") } + 1
                throw PlanErrors(
                    "the file mixes encodings; save it as UTF-8",
                    at: .init(line: line))
            }
            text.append(scalar)
        }
        return String(text)
    }

    /// The first word that would read differently in Windows-1250. Throws if a word shows that the
    /// text isn't Windows-1252.
    private static func uncertainWord(in text: String) throws(PlanErrors) -> String? {
        var uncertain: String?
        var seen: Set<Substring> = []
        let lines = text.split(omittingEmptySubsequences: false) { $0.isASCII && $0.isNewline }
        for (index, line) in lines.enumerated() {
            for word in line.split(whereSeparator: " \t,;|\"".contains)
            where !word.allSatisfy(\.isASCII) && seen.insert(word).inserted {
                guard WesternText.isPlausible(String(word)) else {
                    throw PlanErrors(
                        "the file seems to be neither UTF-8 nor Windows-1252, but in an encoding "
                            + "such as Windows-1250 or ISO 8859-2; save it as UTF-8 (\"CSV UTF-8\" "
                            + "in Excel)", value: String(word), at: .init(line: index + 1))
                }
                if uncertain == nil, WesternText.isUncertain(String(word)) {
                    uncertain = String(word)
                }
            }
        }
        return uncertain
    }
}

extension String {
    /// Whether the text has so many combining marks in a row that it would be slow to process.
    ///
    /// Normalizing a text sorts the marks on each letter, in quadratic time. The limit is that of
    /// `JSONReader`. Invisible characters count, because removing them brings marks together. Flag
    /// emoji count, too: each is a pair of letters, so a search finds where one starts only by
    /// counting all those before it.
    fileprivate var hasTooManyMarks: Bool {
        var marks = 0
        return unicodeScalars.contains { scalar in
            let isMark =
                scalar.value >= 0xAD
                && (scalar.properties.canonicalCombiningClass != .notReordered
                    || scalar.properties.isGraphemeExtend
                    || scalar.properties.isDefaultIgnorableCodePoint
                    || 0x1F1E6...0x1F1FF ~= scalar.value)
            marks = isMark ? marks + 1 : 0
            return marks > 256
        }
    }
}
