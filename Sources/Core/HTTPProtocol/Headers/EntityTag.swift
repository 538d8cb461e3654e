/// The value of an `ETag` header, which identifies one version of a response: a strong entity tag
/// (RFC 9110 §8.8.3).
package struct EntityTag: Hashable, Sendable {
    /// The text between the quotes.
    package let opaque: String
    /// For an `ETag` header.
    package let headerValue: HTTPHeaderValue

    /// Nil if the text has a character that no tag may have: a blank, a quote or a control
    /// character.
    package init?(_ opaque: String) {
        var text = opaque
        guard text.withUTF8({ $0.allSatisfy(EntityTag.isAllowed) }) else { return nil }
        self.opaque = opaque
        headerValue = HTTPHeaderValue(validated: "\"\(opaque)\"")
    }

    /// Whether an `If-None-Match` names this tag by weak comparison or is `*`, so that the client
    /// already has the representation. Reading stops at the first element that isn't a tag.
    package func matches(ifNoneMatch values: [ArraySlice<UInt8>]) -> Bool {
        values.contains { value in
            var cursor = HeaderListCursor(value)
            cursor.skipToElement()
            if cursor.accept(UInt8(ascii: "*")) { return cursor.isAtEnd }
            while let candidate = cursor.entityTagText() {
                if candidate.elementsEqual(opaque.utf8) { return true }
                cursor.skipToElement()
            }
            return false
        }
    }

    fileprivate static func isAllowed(_ byte: UInt8) -> Bool {
        byte > 0x20 && byte != ASCII.quote && byte != 0x7F
    }
}

extension HeaderListCursor {
    /// `[W/] DQUOTE *etagc DQUOTE`. Returns the text between the quotes. Unlike quoted strings,
    /// tags have no escapes.
    fileprivate mutating func entityTagText() -> ArraySlice<UInt8>? {
        if accept(UInt8(ascii: "W")) {
            guard accept(ASCII.slash) else { return nil }
        }
        guard accept(ASCII.quote) else { return nil }
        let text = rest.prefix(while: EntityTag.isAllowed)
        skip(text.count)
        return accept(ASCII.quote) ? text : nil
    }
}
