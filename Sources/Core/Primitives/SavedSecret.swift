/// A secret as somebody saved it, in a file or a field of the configuration. Editors and other
/// systems add invisible characters and line endings, which don't belong to the secret. Version 0.1
/// treats them as part of the secret, except for line feeds at the end of a file. So both readings
/// are tried for tokens and webhooks, whose senders may have either.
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
        let seen = saved.decodedText.map {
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
