package import Primitives

/// Returns a file's whole contents.
package typealias FileContents = (_ path: String) throws(DiskError) -> [UInt8]

/// An error in a node's configuration, with the file, the key, its value and the allowed values.
package struct ConfigurationError: Error, Hashable, Sendable, CustomStringConvertible {
    package let file: String
    /// Such as `members[1].node_id`. Empty if the error concerns the whole file.
    package let key: String
    /// The value as JSON. Nil if it is missing or secret.
    package let value: String?
    package let reason: Reason

    package enum Reason: Hashable, Sendable {
        case unreadable(DiskError)
        /// Not valid JSON with comments. The description includes the line and column.
        case malformed(String)
        case missing
        case unknownKey(allowed: [String])
        case wrongType(expected: String)
        case outOfRange(ClosedRange<Int64>)
        case notOneOf([String])
        /// The right type in the wrong form. `expected` completes the phrase "must be".
        case badForm(expected: String)
        /// Conflicts with another key.
        case inconsistent(String)
        /// Valid in itself, but not usable in the current circumstances.
        case unusable(String)
    }

    package var description: String {
        var text = file
        if !key.isEmpty { text += ": \(key)" }
        if let value {
            text += " is \(value)"
            // Name a character that is hard to see, such as a no-break space or a typographic
            // quote.
            let suspiciousPosition = TextPosition(
                in: Array(value.utf8),
                ofFirst: { character in
                    character != " " && character.isBlank || character.isTypographicQuote
                })
            if let suspiciousPosition, let character = suspiciousPosition.character {
                text += ", which contains \(character.title)"
            }
        }
        return "\(text): \(reason.text)"
    }
}

extension NodeConfiguration {
    /// An error for a setting that can't be used. The reason is shown after a colon.
    package func error(_ key: String, _ value: String, _ reason: String) -> ConfigurationError {
        ConfigurationError(
            file: file, key: key, value: "\"\(value)\"", reason: .unusable(reason))
    }
}

extension ConfigurationError.Reason {
    fileprivate var text: String {
        switch self {
        case .unreadable(let error):
            "can't be read: \(error)"
        case .malformed(let text): text
        case .missing: "is missing"
        case .unknownKey(let allowed): "unknown; use one of \(allowed.joined(separator: ", "))"
        case .wrongType(let expected): "must be \(expected)"
        case .outOfRange(let range): "must be from \(range.lowerBound) to \(range.upperBound)"
        case .notOneOf(let choices): "must be one of \(choices.joined(separator: ", "))"
        case .badForm(let expected): "must be \(expected)"
        case .inconsistent(let text), .unusable(let text): text
        }
    }
}
