import Primitives

// Handles JSON as people type it and editors save it. Mistakes with only one possible meaning, such
// as a byte-order mark or a non-breaking space, are repaired. Other errors get a message that names
// the invalid character. Well-formed texts cost nothing extra, because these functions run only
// after a reader has rejected a text.

/// The JSON text in UTF-8, without a byte-order mark, and with ASCII spaces instead of other blanks
/// between its tokens. Nil if that changes nothing, or if the bytes aren't text.
package func normalizedJSON(_ bytes: [UInt8]) -> [UInt8]? {
    guard let text = bytes.decodedText else { return nil }
    var normalized: [UInt8] = []
    var tokens = JSONTokens(text)
    var copied = 0
    while let token = tokens.next() {
        guard case .symbol(let symbol) = token.kind, symbol.isBlank else { continue }
        normalized += text[copied..<token.range.lowerBound]
        normalized.append(ASCII.space)
        copied = token.range.upperBound
    }
    normalized += text[copied...]
    return normalized == bytes ? nil : normalized
}

extension JSONError {
    /// Describes what is wrong with the text, and where. Names the character, because it may be
    /// invisible or look like another.
    package func explanation(in bytes: [UInt8]) -> String {
        let position = TextPosition(at: offset, of: bytes)
        guard case .malformed(let malformation) = reason else { return "\(position): \(message)" }
        if let quote = typographicQuote(in: bytes) {
            let position = TextPosition(at: quote, of: bytes)
            let character = position.character?.title ?? ""
            return "\(position): \(character) is not a JSON quote; use \""
        }
        switch malformation {
        case .unexpectedByte, .trailingBytes, .controlCharacter:
            return "\(position): \(message)" + (position.character.map { ", \($0.title)" } ?? "")
        case .invalidUTF8:
            do {
                _ = try UTF8Span(validating: bytes.span)
                return "\(position): \(message)"
            } catch {
                let offset = error.byteOffsets.lowerBound
                let byte = String(bytes[offset], radix: 16, uppercase: true)
                return "\(TextPosition(at: offset, of: bytes)): the byte \(byte) is not valid UTF-8"
            }
        case .unexpectedEnd, .invalidNumber, .invalidEscape, .nul, .loneSurrogate, .tooDeep,
            .tooManyMarks:
            return "\(position): \(message)"
        }
    }

    /// Returns the offset of a typographic quote, such as `”`, that was meant to begin or end a
    /// string, or nil. One that was meant to end a string is inside the last string before the
    /// error, and only JSON punctuation and values follow it there.
    private func typographicQuote(in bytes: [UInt8]) -> Int? {
        var tokens = JSONTokens(bytes)
        var string = 0..<0
        while let token = tokens.next(), token.range.lowerBound <= offset {
            switch token.kind {
            case .symbol(let symbol) where symbol.isTypographicQuote: return token.range.lowerBound
            case .string: string = token.range
            case .symbol, .ascii: break
            }
        }
        // No such quote stands between strings, so look inside the last string. In `{"a": "b”, "c":
        // 1}`, that string is `"b”, "`.
        let text = String(decoding: bytes[string].dropFirst(), as: UTF8.self).unicodeScalars
        guard let quote = text.lastIndex(where: \.isTypographicQuote) else { return nil }
        // The quote was meant to end the string if what follows it looks like JSON. That must
        // begin with one of `:,]}`, and have no words but `true`, `false` and `null`.
        let afterQuote = text[quote...].dropFirst()
        guard afterQuote.first(where: { !$0.isBlank }).map(":,]}".unicodeScalars.contains) ?? true,
            afterQuote.allSatisfy(\.isBetweenStrings),
            String(afterQuote).split(whereSeparator: { !$0.isLetter })
                .allSatisfy({ ["true", "false", "null"].contains($0) })
        else { return nil }
        return string.lowerBound + 1 + String(text[..<quote]).utf8.count
    }
}

/// The strings of a JSON text, well formed or not, and everything between them.
private struct JSONTokens {
    enum Kind {
        case string
        case ascii
        /// Any other character.
        case symbol(Unicode.Scalar)
    }

    private let text: [UInt8]
    private var position = 0

    init(_ text: [UInt8]) { self.text = text }

    mutating func next() -> (kind: Kind, range: Range<Int>)? {
        guard position < text.count else { return nil }
        let start = position
        position += 1
        if text[start] == ASCII.quote {
            while position < text.count, text[position] != ASCII.quote {
                position += text[position] == ASCII.backslash ? 2 : 1
            }
            position = min(position + 1, text.count)
            return (.string, start..<position)
        }
        if text[start] < 0x80 {
            skipPlain(from: start)
            return (.ascii, start..<position)
        }
        // Skip the character's continuation bytes, which are 10xxxxxx in UTF-8.
        while position < text.count, text[position] & 0xC0 == 0x80 { position += 1 }
        let symbol = String(decoding: text[start..<position], as: UTF8.self).unicodeScalars.first
        return (.symbol(symbol ?? "\u{FFFD}"), start..<position)
    }

    /// Skips ASCII up to the next string or symbol. A `//` comment is skipped whole, even if it has
    /// quotes or other characters.
    private mutating func skipPlain(from start: Int) {
        position = start
        while position < text.count, text[position] < 0x80, text[position] != ASCII.quote {
            let isComment =
                text[position] == ASCII.slash && text[position...].starts(with: "//".utf8)
            position =
                isComment
                ? text[position...].firstIndex(of: ASCII.lineFeed) ?? text.count : position + 1
        }
    }
}

extension Unicode.Scalar {
    /// Whether the character occurs between two JSON strings: in numbers, `true`, `false`, `null`,
    /// punctuation and blanks, or as the quote that begins the next string.
    fileprivate var isBetweenStrings: Bool {
        "\"0123456789+-.truefalsn:,{}[] \t\r\n".unicodeScalars.contains(self)
    }
}
