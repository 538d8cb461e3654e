/// Reads the pieces of list-like header values (RFC 9110 §5.6).
struct HeaderListCursor {
    private(set) var rest: ArraySlice<UInt8>

    init(_ value: ArraySlice<UInt8>) { rest = value }

    var isAtEnd: Bool { rest.isEmpty }

    mutating func skipBlanks() {
        while rest.first?.isBlank == true { rest.removeFirst() }
    }

    mutating func skip(_ count: Int) { rest.removeFirst(count) }

    /// Skips separators between list elements. Empty elements are allowed (§5.6.1.2).
    mutating func skipToElement() {
        while let byte = rest.first, byte.isBlank || byte == ASCII.comma { rest.removeFirst() }
    }

    /// Skips an unreadable element, up to its comma. After a quoted string without an end, the rest
    /// of the value is skipped, so that no byte is looked at twice.
    mutating func skipElement() {
        while let byte = rest.first, byte != ASCII.comma {
            if byte != ASCII.quote {
                rest.removeFirst()
            } else if quotedString() == nil {
                skip(rest.count)
            }
        }
    }

    /// Consumes the next byte if it is this one, and returns whether it was.
    mutating func accept(_ byte: UInt8) -> Bool {
        guard rest.first == byte else { return false }
        rest.removeFirst()
        return true
    }

    /// One or more token characters.
    mutating func token() -> ArraySlice<UInt8>? {
        let token = rest.prefix(while: ASCIISet.token.contains)
        rest = rest[token.endIndex...]
        return token.isEmpty ? nil : token
    }

    /// The text of a quoted string, unescaped (§5.6.4). Nil if there is none or it has no end.
    /// Nothing is read then.
    mutating func quotedString() -> ArraySlice<UInt8>? {
        guard rest.first == ASCII.quote else { return nil }
        var text: [UInt8] = []
        var index = rest.startIndex + 1
        while index < rest.endIndex, rest[index] != ASCII.quote {
            if rest[index] == ASCII.backslash { index += 1 }
            guard index < rest.endIndex else { return nil }
            text.append(rest[index])
            index += 1
        }
        guard index < rest.endIndex else { return nil }
        rest = rest[(index + 1)...]
        return text[...]
    }

    /// Any number of `OWS ";" OWS name "=" value` (§5.6.6). Nil if one is malformed.
    mutating func parameters() -> [(name: ArraySlice<UInt8>, value: ArraySlice<UInt8>)]? {
        var parameters: [(name: ArraySlice<UInt8>, value: ArraySlice<UInt8>)] = []
        skipBlanks()
        while accept(ASCII.semicolon) {
            skipBlanks()
            if let name = token() {
                guard accept(ASCII.equals), let value = token() ?? quotedString() else {
                    return nil
                }
                parameters.append((name, value))
            }
            skipBlanks()
        }
        return parameters
    }
}

/// The text of a header value that is a structured field's String (RFC 9651 §3.3.3), without its
/// parameters. Nil for any other value.
package func structuredString(_ value: ArraySlice<UInt8>) -> ArraySlice<UInt8>? {
    var cursor = HeaderListCursor(value)
    guard let text = cursor.quotedString(), cursor.parameters() != nil, cursor.isAtEnd else {
        return nil
    }
    return text
}
