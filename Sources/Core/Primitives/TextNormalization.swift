// Gives texts that look the same one spelling, and decodes text files. Such texts may have
// different bytes, because people paste from tables, web pages and letters. For example, "Row  Ä"
// with two spaces and a separate accent becomes "Row Ä" with one space and one letter.

// The standard library has no public API for Unicode's normal forms yet, and the core can't use
// Foundation's.
@_spi(_Unicode) import Swift

extension String {
    /// One spelling for all texts that look like this one. Letters are composed (NFC). All white
    /// space becomes single spaces, with none at the ends. Hyphens become the keyboard's, and
    /// invisible characters are removed. Control characters stay, so that the code that reads the
    /// text can reject them.
    package var normalized: String {
        if isNormalizedLatin { return self }
        var scalars = String.UnicodeScalarView()
        var isBlankDue = false
        for scalar in visible.unicodeScalars {
            if scalar.properties.isWhitespace {
                isBlankDue = !scalars.isEmpty
                continue
            }
            if isBlankDue { scalars.append(" ") }
            isBlankDue = false
            scalars.append(scalar.isHyphen ? "-" : scalar)
        }
        return String(scalars).composed
    }

    /// The text without invisible characters. That includes direction marks, which would reorder
    /// what follows the text, such as the numbers on a ticket. Characters that shape the letter
    /// before them stay.
    package var visible: String {
        if utf8.allSatisfy({ $0 < 0x80 || $0.isLatin }) { return self }
        var scalars = String.UnicodeScalarView()
        for scalar in unicodeScalars where !scalar.isInvisible(behind: scalars.last) {
            scalars.append(scalar)
        }
        return String(scalars)
    }

    /// Whether the text has only printable ASCII and composed Latin letters, with single spaces
    /// between words. This is true for most texts, and they need no work.
    private var isNormalizedLatin: Bool {
        var last = UInt8(ascii: " ")
        for byte in utf8 {
            guard 0x20...0x7E ~= byte && (byte != 0x20 || last != 0x20) || byte.isLatin else {
                return false
            }
            last = byte
        }
        return last != 0x20
    }

    /// The text with each accent and its letter as one character (NFC).
    package var composed: String { String(String.UnicodeScalarView(_nfc)) }

    /// The text with accents as separate characters after their letters (NFD).
    package var decomposed: String { String(String.UnicodeScalarView(_nfd)) }
}

extension UInt8 {
    /// Whether this UTF-8 byte is the first byte of a character from U+00C0 to U+02FF, or a
    /// continuation byte of any character. Every other non-ASCII character fails on its first byte.
    /// So if all non-ASCII bytes of a text pass, it has only characters in that range, which are
    /// visible and don't compose with others.
    package var isLatin: Bool { 0xC3...0xCB ~= self || 0x80...0xBF ~= self }
}

extension Unicode.Scalar {
    /// Whether the character is invisible after `last`: direction marks, possible line breaks,
    /// byte-order marks, fillers. Joiners shape Persian words and emoji, and variation selectors
    /// shape symbols and pictures. After other characters, they do nothing.
    fileprivate func isInvisible(behind last: Unicode.Scalar?) -> Bool {
        switch value {
        // The soft hyphen, U+00AD, is the first invisible character.
        case ..<0xAD: false
        // The zero-width non-joiner and joiner.
        case 0x200C, 0x200D: !(last?.isJoined ?? false)
        // Variation selectors and tags. They do nothing after Latin, Greek or Cyrillic letters.
        case 0x180B...0x180F, 0xFE00...0xFE0F, 0xE0020...0xE007F, 0xE0100...0xE01EF:
            (last?.value ?? 0) < 0x590
        default: properties.isDefaultIgnorableCodePoint
        }
    }

    /// Whether the character may be joined to the next one: Arabic, Indic and related letters, and
    /// pictures.
    private var isJoined: Bool {
        switch value {
        case 0x600...0x1CFF, 0x2190...0x2BFF, 0xA800...0xABFF, 0xFE0F, 0x10A00...0x11FFF,
            0x1E900...0x1E95F, 0x1F000...0x1FBFF:
            true
        default: false
        }
    }

    /// Whether the character looks like the keyboard's hyphen. Word processors use it instead of
    /// that hyphen.
    fileprivate var isHyphen: Bool { value == 0x2010 || value == 0x2011 }

    /// White space, or an invisible character.
    package var isBlank: Bool { properties.isWhitespace || isInvisible(behind: nil) }

    /// Characters that word processors and foreign keyboards use in place of `"` and `'`.
    package var isTypographicQuote: Bool {
        switch value {
        case 0xAB, 0xBB, 0x2018...0x201F, 0x2039, 0x203A, 0x301D...0x301F, 0xFF02, 0xFF07: true
        default: false
        }
    }
}

extension [UInt8] {
    /// Nil if the bytes are text in UTF-8. A zero isn't text, because UTF-16 would pass with it.
    package var offsetOfFirstNonText: Int? {
        do {
            _ = try UTF8Span(validating: span)
            return firstIndex(of: 0)
        } catch {
            return self[..<error.byteOffsets.lowerBound].firstIndex(of: 0)
                ?? error.byteOffsets.lowerBound
        }
    }
}
