/// Why a reader rejects a JSON text, or a field in it.
package struct JSONError: Error, Hashable, Sendable {
    /// The value's path, such as `seat_ids[3]` or `sections[0].rows[2].id`. Empty for the root.
    package let path: String
    package let reason: Reason
    /// Bytes from the start of the text to the invalid value or byte.
    package let offset: Int

    package init(path: String, reason: Reason, offset: Int) {
        self.path = path
        self.reason = reason
        self.offset = offset
    }

    package enum Reason: Hashable, Sendable {
        /// The text isn't JSON, or is JSON that this reader doesn't accept.
        case malformed(Malformation)
        case wrongType(expected: JSONType)
        /// A number with a fraction or an exponent where an integer is expected, even `1e3` or
        /// `1.0`.
        case notAnInteger
        case outOfRange(ClosedRange<Int64>)
        /// A required field is missing.
        case missing
        /// A field that is read occurs twice. Two readers could use different ones.
        case duplicate
        /// A field that the object must not have, with the message that says why.
        case unwanted(String)
        case tooManyElements(countMax: Int)
    }

    package enum Malformation: Hashable, Sendable {
        case unexpectedByte
        case unexpectedEnd
        case trailingBytes
        case invalidNumber
        case controlCharacter
        case invalidEscape
        /// `\u0000` in a string that is read. JSON allows it, but no string of the API has a NUL,
        /// and C libraries take it for the end.
        case nul
        /// Half of a UTF-16 pair, which UTF-8 can't express.
        case loneSurrogate
        case invalidUTF8
        case tooDeep
        /// More combining marks on one letter than any real text has.
        case tooManyMarks
    }

    /// The error message, without the field's name: "must be an integer".
    package var message: String {
        switch reason {
        case .malformed(let malformation):
            "is malformed at byte \(offset): \(malformation.text)"
        case .wrongType(let expected): "must be \(expected.text)"
        case .notAnInteger: "must be an integer"
        case .outOfRange(let range): "must be from \(range.lowerBound) to \(range.upperBound)"
        case .missing: "is missing"
        case .duplicate: "is given twice"
        case .unwanted(let message): message
        case .tooManyElements(let countMax): "must have at most \(countMax) elements"
        }
    }
}

/// The types of JSON values that a caller can expect.
package enum JSONType: Hashable, Sendable {
    case object
    case array
    case string
    case number
    case boolean

    var text: StaticString {
        switch self {
        case .object: "an object"
        case .array: "an array"
        case .string: "a string"
        case .number: "a number"
        case .boolean: "true or false"
        }
    }
}

extension JSONError.Malformation {
    var text: StaticString {
        switch self {
        case .unexpectedByte: "unexpected character"
        case .unexpectedEnd: "unexpected end"
        case .trailingBytes: "unexpected data after the value"
        case .invalidNumber: "invalid number"
        case .controlCharacter: "control character in a string"
        case .invalidEscape: "invalid escape"
        case .nul: "NUL character in a string"
        case .loneSurrogate: "lone surrogate in a string"
        case .invalidUTF8: "invalid UTF-8"
        case .tooDeep: "nested too deeply"
        case .tooManyMarks: "too many accents on one letter"
        }
    }
}
