package import HTTPProtocol
import Primitives

/// The text of a file that a person has given to a command or a page. It must be UTF-8, because a
/// file doesn't say which other encoding it has.
package struct FileText {
    /// Without a byte-order mark.
    package private(set) var bytes: [UInt8]

    package init(_ file: consuming [UInt8]) throws(PlanErrors) {
        bytes = file
        if bytes.starts(with: "\u{FEFF}".utf8) { bytes.removeFirst(3) }
        if let offset = bytes.offsetOfFirstNonText {
            throw PlanErrors(
                "this isn't text in UTF-8; save the file as \"CSV UTF-8\", or add --encoding NAME, "
                    + "such as WINDOWS-1252 or UTF-16",
                at: .init(line: TextPosition(at: offset, of: bytes).line))
        }
        guard !Self.hasTooManyMarks(bytes) else {
            throw PlanErrors("the file has too many accents on one letter, or flags in a row")
        }
        blankFences()
    }

    private static func hasTooManyMarks(_ bytes: [UInt8]) -> Bool {
        guard let text = try? UTF8Span(validating: bytes.span) else { return false }
        return !text.isKnownASCII && text.hasTooManyMarks
    }

    package var isBlank: Bool { !bytes.contains { $0 > 0x20 } }

    /// Whether the file is JSON and not a table. JSON may begin with a comment.
    package var isJSON: Bool {
        let text = bytes.drop { $0 <= 0x20 }
        return ["{", "[", "//"].contains { text.starts(with: $0.utf8) }
    }

    package func json() throws(PlanErrors) -> JSONValue {
        // A short value takes twenty times its size in memory.
        let count = bytes.count { $0 == UInt8(ascii: ",") || $0 == UInt8(ascii: "[") }
        guard count <= PlanLimits.jsonValues else {
            throw PlanErrors("the file has more than \(PlanLimits.jsonValues) values")
        }
        do { return try JSONValue(parsing: bytes, dialect: .configuration) } catch {
            throw PlanErrors("this is not valid JSON: \(error.explanation(in: bytes))")
        }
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
}

extension UTF8Span {
    /// Whether the text has so many combining marks in a row that it would be slow to process.
    ///
    /// Normalizing a text sorts the marks on each letter, in quadratic time. The limit is that of
    /// `JSONReader`. Invisible characters count, because removing them brings marks together. Flag
    /// emoji count, too: each is a pair of letters, so a search finds where one starts only by
    /// counting all those before it.
    fileprivate var hasTooManyMarks: Bool {
        var marks = 0
        var scalars = makeUnicodeScalarIterator()
        while let scalar = scalars.next() {
            let isMark =
                scalar.value >= 0xAD
                && (scalar.properties.canonicalCombiningClass != .notReordered
                    || scalar.properties.isGraphemeExtend
                    || scalar.properties.isDefaultIgnorableCodePoint
                    || 0x1F1E6...0x1F1FF ~= scalar.value)
            marks = isMark ? marks + 1 : 0
            if marks > 256 { return true }
        }
        return false
    }
}
