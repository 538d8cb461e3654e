/// A secret as somebody saved it, in a file or a field of the configuration. Editors and other
/// systems add invisible characters and line endings, which don't belong to the secret.
///
/// It has two readings, because tokens, webhooks and a provider's settings that were made with
/// version 0.1 use the secret with those characters. Nothing says which reading a sender has.
package struct SavedSecret: Hashable, Sendable {
    /// The secret as version 0.1 reads it: the bytes without the line feeds at the end.
    package let bytes: [UInt8]
    /// The secret as a person sees it, in UTF-8. The same as `bytes` if these are not text.
    package let text: [UInt8]

    /// - Parameter textBytesMin: the shortest valid secret. If removing invisible characters leaves
    ///   less than this, they are kept, and `text` is the same as `bytes`.
    package init(file: [UInt8], textBytesMin: Int = 1) {
        let end = file.lastIndex { $0 != UInt8(ascii: "\n") }.map { $0 + 1 } ?? 0
        self.init(file, bytes: Array(file[..<end]), textBytesMin)
    }

    /// A secret from a string in the configuration. Version 0.1 uses all of the string.
    package init(quoted: String, textBytesMin: Int) {
        self.init(Array(quoted.utf8), bytes: Array(quoted.utf8), textBytesMin)
    }

    private init(_ saved: [UInt8], bytes: [UInt8], _ textBytesMin: Int) {
        self.bytes = bytes
        let seen = saved.textOfSecret.map {
            Array(String(decoding: $0, as: UTF8.self).normalized.utf8)
        }
        text = seen.flatMap { $0.count >= textBytesMin ? $0 : nil } ?? bytes
    }

    /// `text`, then `bytes` if they differ.
    package var readings: [[UInt8]] { text == bytes ? [text] : [text, bytes] }

    /// For a warning: the first saved character that doesn't belong to the secret, and its
    /// position. Nil if both readings are the same.
    package var surplus: String? {
        guard text != bytes else { return nil }
        // The first byte in which the two readings differ.
        let position = TextPosition(at: zip(text, bytes).prefix { $0 == $1 }.count, of: bytes)
        // If the bytes aren't UTF-8 there, or are zero, the file was saved as UTF-16.
        guard let character = position.character, character != "\u{FFFD}", character != "\0" else {
            return "UTF-16"
        }
        return "\(position): \(character.title)"
    }
}

extension [UInt8] {
    /// A file of keys or secrets in UTF-8. Nil if it is not text.
    ///
    /// Only such files may be in UTF-16, which PowerShell's `>` writes. Refusing one would lock out
    /// a node or a shop that works with it, and a secret may be any bytes, so no message can tell.
    package var textOfSecret: [UInt8]? {
        switch count < 2 ? (0x7F, 0x7F) : (self[0], self[1]) {
        case (0xFF, 0xFE), (1...0x7F, 0): return utf16 { UInt16($0) | UInt16($1) << 8 }
        case (0xFE, 0xFF), (0, 1...0x7F): return utf16 { UInt16($0) << 8 | UInt16($1) }
        default:
            let text = starts(with: [0xEF, 0xBB, 0xBF]) ? Array(dropFirst(3)) : self
            return String(validating: text, as: UTF8.self) == nil ? nil : text
        }
    }

    private func utf16(_ unit: (UInt8, UInt8) -> UInt16) -> [UInt8]? {
        guard count.isMultiple(of: 2) else { return nil }
        let units = stride(from: 0, to: count, by: 2).map { unit(self[$0], self[$0 + 1]) }
        return String(validating: units.drop { $0 == 0xFEFF }, as: UTF16.self).map {
            Array($0.utf8)
        }
    }
}
