import Primitives

extension JSONError {
    /// Describes what is wrong with the text, and where. Names the character, because it may be
    /// invisible or look like another.
    package func explanation(in bytes: [UInt8]) -> String {
        let position = TextPosition(at: offset, of: bytes)
        guard case .malformed(let malformation) = reason else { return "\(position): \(message)" }
        if let offset = bytes.offsetOfFirstNonText {
            return "\(TextPosition(at: offset, of: bytes)): this is not text in UTF-8"
        }
        let namesCharacter = [.unexpectedByte, .trailingBytes, .controlCharacter]
            .contains(malformation)
        let character = position.character.flatMap { namesCharacter ? ", \($0.title)" : nil }
        // Such a quote doesn't end a string, so the reader fails somewhere after it.
        let quote = TextPosition(in: Array(bytes.prefix(offset)), ofFirst: \.isTypographicQuote)
        let hint = quote.map { ". \($0): \($0.character?.title ?? "") is not a JSON quote" }
        return "\(position): \(message)\(character ?? "")\(hint ?? "")"
    }
}
