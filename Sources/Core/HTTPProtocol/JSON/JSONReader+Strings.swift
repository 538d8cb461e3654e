package import Primitives

/// Reading strings and keys: finding their end, decoding escapes, and validating UTF-8.
extension JSONReader {
    /// Reads a string.
    package mutating func string() throws(JSONError) -> String {
        guard try startValue() == ASCII.quote else { throw mismatch(.string) }
        let (range, content) = try scanString()
        return try string(range, content)
    }

    /// The same without a copy, unless the string has escapes or isn't ASCII.
    package mutating func sharedText() throws(JSONError) -> SharedText {
        guard try startValue() == ASCII.quote else { throw mismatch(.string) }
        let (range, content) = try scanString()
        if case .ascii = content { return SharedText(utf8: bytes[range]) }
        return SharedText(wrappedValue: try string(range, content))
    }

    private mutating func string(
        _ range: Range<Int>, _ content: Content
    ) throws(JSONError) -> String {
        switch content {
        case .ascii:
            return bytes.withUnsafeBufferPointer { bytes in
                String(decoding: UnsafeBufferPointer(rebasing: bytes[range]), as: UTF8.self)
            }
        case .utf8:
            guard let text = String(validating: bytes[range], as: UTF8.self) else {
                throw malformed(.invalidUTF8, at: range.lowerBound - 1)
            }
            try limitMarks(in: bytes[range], at: range.lowerBound)
            return text
        case .escaped:
            let text = try unescaped(range)
            guard !text.contains(0) else { throw malformed(.nul, at: range.lowerBound - 1) }
            try limitMarks(in: text[...], at: range.lowerBound)
            return String(decoding: text, as: UTF8.self)
        }
    }

    /// Rejects a text with more than 256 combining marks in a row. Comparing, hashing or
    /// normalizing a text sorts the marks on each letter, in quadratic time, so 30,000 accents
    /// would stop a node for half a second. Real texts have at most 30 (Unicode Standard Annex #15,
    /// §13).
    private mutating func limitMarks(in text: ArraySlice<UInt8>, at start: Int) throws(JSONError) {
        let marksMax = 256
        // A mark takes at least two bytes, so a shorter text can't have too many.
        guard text.count > 2 * marksMax else { return }
        var marks = 0
        for scalar in String(decoding: text, as: UTF8.self).unicodeScalars {
            // Nothing below the soft hyphen, U+00AD, is a mark or invisible, so skip the slow
            // lookup.
            marks = scalar.value >= 0xAD && scalar.isMarkOrInvisible ? marks + 1 : 0
            if marks > marksMax { throw malformed(.tooManyMarks, at: start - 1) }
        }
    }

    mutating func scanKey() throws(JSONError) -> JSONKey {
        let (range, content) = try scanString()
        if case .ascii = content { return JSONKey(bytes, range) }
        return try unusualKey(range, content)
    }

    /// A key that has escapes or isn't ASCII. Only `mutating` so that Swift doesn't copy the reader
    /// for every key.
    private mutating func unusualKey(
        _ range: Range<Int>, _ content: Content
    ) throws(JSONError) -> JSONKey {
        switch content {
        case .ascii, .utf8:
            try validate(bytes[range], from: range.lowerBound)
            try limitMarks(in: bytes[range], at: range.lowerBound)
            return JSONKey(bytes, range)
        case .escaped:
            let key = try unescaped(range)
            try limitMarks(in: key[...], at: range.lowerBound)
            return JSONKey(key, 0..<key.count)
        }
    }

    mutating func skipString() throws(JSONError) {
        let (range, content) = try scanString()
        switch content {
        case .ascii: break
        case .utf8: try validate(bytes[range], from: range.lowerBound)
        case .escaped: _ = try unescaped(range)
        }
    }

    /// The kind of text between a string's quotes. UTF-8 must be validated, and escapes must be
    /// decoded.
    private enum Content {
        case ascii
        case utf8
        case escaped
    }

    /// Moves past the string that begins here. Returns the range between its quotes.
    private mutating func scanString() throws(JSONError) -> (Range<Int>, Content) {
        let start = position + 1
        let (end, content) = try endOfString(from: start)
        position = end + 1
        return (start..<end, content)
    }

    /// Finds the closing quote. A control character right after a backslash passes here, because
    /// `unescaped` rejects that escape.
    private mutating func endOfString(from start: Int) throws(JSONError) -> (end: Int, Content) {
        let span = bytes.span
        var index = start
        var hasEscape = false
        var allBytesORed: UInt8 = 0
        while index < span.count {
            if index + 8 <= span.count {
                // Skip up to eight ordinary ASCII bytes at once.
                let eight = EightBytes(span, at: index)
                let plain = EightBytes.count(
                    before: eight.equal(to: ASCII.quote) | eight.equal(to: ASCII.backslash)
                        | eight.below(0x20) | eight.notASCII)
                index += plain
                if plain == 8 { continue }
            }
            let byte = span[index]
            if byte == ASCII.quote {
                if hasEscape { return (index, .escaped) }
                return (index, allBytesORed < 0x80 ? .ascii : .utf8)
            }
            guard byte >= 0x20 else { throw malformed(.controlCharacter, at: index) }
            if byte == ASCII.backslash {
                hasEscape = true
                index += 1
            }
            allBytesORed |= byte
            index += 1
        }
        throw malformed(.unexpectedEnd, at: span.count)
    }

    /// The UTF-8 bytes that the escapes in the range stand for.
    private func unescaped(_ range: Range<Int>) throws(JSONError) -> [UInt8] {
        var text: [UInt8] = []
        text.reserveCapacity(range.count)
        var index = range.lowerBound
        while index < range.upperBound {
            guard bytes[index] == ASCII.backslash else {
                text.append(bytes[index])
                index += 1
                continue
            }
            // A backslash is never the last byte, because the quote after it would be part of the
            // escape.
            switch bytes[index + 1] {
            case ASCII.quote, ASCII.backslash, ASCII.slash: text.append(bytes[index + 1])
            case UInt8(ascii: "b"): text.append(0x08)
            case UInt8(ascii: "f"): text.append(0x0C)
            case UInt8(ascii: "n"): text.append(ASCII.lineFeed)
            case UInt8(ascii: "r"): text.append(ASCII.carriageReturn)
            case UInt8(ascii: "t"): text.append(ASCII.tab)
            case UInt8(ascii: "u"):
                let (scalar, length) = try unicodeEscape(at: index, before: range.upperBound)
                text.append(contentsOf: UTF8.encode(scalar) ?? UTF8.encodedReplacementCharacter)
                // The line after the switch adds the other two bytes.
                index += length - 2
            default: throw malformed(.invalidEscape, at: index)
            }
            index += 2
        }
        try validate(text[...], from: range.lowerBound)
        return text
    }

    /// The scalar of `\uXXXX`, or of two that form a pair, and the length of the escape.
    private func unicodeEscape(
        at index: Int, before end: Int
    ) throws(JSONError) -> (Unicode.Scalar, length: Int) {
        let first = try codeUnit(at: index, before: end)
        // Every code unit is a scalar, except half of a surrogate pair, which needs a second
        // escape. One escape has 6 bytes.
        if let scalar = Unicode.Scalar(first) { return (scalar, 6) }
        guard UTF16.isLeadSurrogate(first), index + 7 < end,
            bytes[index + 6] == ASCII.backslash, bytes[index + 7] == UInt8(ascii: "u")
        else { throw malformed(.loneSurrogate, at: index) }
        let second = try codeUnit(at: index + 6, before: end)
        guard UTF16.isTrailSurrogate(second) else { throw malformed(.loneSurrogate, at: index) }
        let offset = UInt32(first & 0x3FF) << 10 | UInt32(second & 0x3FF)
        guard let scalar = Unicode.Scalar(0x1_0000 + offset) else {
            invariantFailure("JSONReader: a surrogate pair makes \(offset)")
        }
        return (scalar, 12)
    }

    private func codeUnit(at index: Int, before end: Int) throws(JSONError) -> UInt16 {
        guard index + 6 <= end else { throw malformed(.invalidEscape, at: index) }
        var unit: UInt16 = 0
        for byte in bytes[(index + 2)..<(index + 6)] {
            guard let digit = byte.hexadecimalValue else {
                throw malformed(.invalidEscape, at: index)
            }
            unit = unit << 4 | UInt16(digit)
        }
        return unit
    }

    private func validate(
        _ text: ArraySlice<UInt8>, from offset: Int
    ) throws(JSONError) {
        guard String(validating: text, as: UTF8.self) != nil else {
            throw malformed(.invalidUTF8, at: offset - 1)
        }
    }
}

extension Unicode.Scalar {
    fileprivate var isMarkOrInvisible: Bool {
        properties.isGraphemeExtend || properties.isDefaultIgnorableCodePoint
            || properties.canonicalCombiningClass != .notReordered
    }
}
