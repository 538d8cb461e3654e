/// Base 16 in lower case (RFC 4648 §8), two characters per byte. Decoding is strict: no capitals,
/// no prefix, no spaces.
@usableFromInline package enum Hex {
    /// Two characters for each byte, the high half first.
    package static func encode(_ bytes: [UInt8]) -> String {
        var text: [UInt8] = []
        text.reserveCapacity(bytes.count * 2)
        for byte in bytes {
            text.append(character(of: byte >> 4))
            text.append(character(of: byte & 15))
        }
        return String(decoding: text, as: UTF8.self)
    }

    /// All digits of a number, with leading zeros: two for each of its bytes.
    package static func encode<Number: FixedWidthInteger & UnsignedInteger>(
        _ number: Number
    ) -> String {
        let digits = String(number, radix: 16)
        return String(repeating: "0", count: Number.bitWidth / 4 - digits.count) + digits
    }

    /// Writes the 64 digits of a digest. The buffer must have space for them.
    package static func writeHex(
        _ digest: Digest256, to text: UnsafeMutableBufferPointer<UInt8>
    ) {
        var (high, low) = (digest.high, digest.low)
        for index in (0..<32).reversed() {
            text[index] = character(of: UInt8(truncatingIfNeeded: high & 15))
            text[index + 32] = character(of: UInt8(truncatingIfNeeded: low & 15))
            high >>= 4
            low >>= 4
        }
    }

    /// The bytes that `encode(_:)` writes as this text; nil for any other text.
    @inlinable package static func decode(_ text: some Collection<UInt8>) -> [UInt8]? {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(text.count / 2)
        var half: UInt8?
        for character in text {
            guard let low = value(of: character) else { return nil }
            if let high = half.take() {
                bytes.append(high << 4 | low)
            } else {
                half = low
            }
        }
        return half == nil ? bytes : nil
    }

    static func character(of value: UInt8) -> UInt8 {
        value < 10 ? UInt8(ascii: "0") + value : UInt8(ascii: "a") + value - 10
    }

    @inlinable static func value(of character: UInt8) -> UInt8? {
        switch character {
        case UInt8(ascii: "0")...UInt8(ascii: "9"): character - UInt8(ascii: "0")
        case UInt8(ascii: "a")...UInt8(ascii: "f"): character - UInt8(ascii: "a") + 10
        default: nil
        }
    }
}

extension UInt128 {
    private static let uuidCount = 36

    /// Reads a UUID with hyphens, in lower case (RFC 9562, section 4). Nil for any other text, so
    /// that `uuidText` always returns the same text again.
    package init?(uuid text: UnsafeRawBufferPointer) {
        guard text.count == Self.uuidCount else { return nil }
        self = 0
        for (index, character) in text.enumerated() {
            if Self.isHyphen(index) {
                guard character == UInt8(ascii: "-") else { return nil }
            } else {
                guard let digit = Hex.value(of: character) else { return nil }
                self = self << 4 | UInt128(digit)
            }
        }
    }

    /// The number as a UUID.
    package var uuidText: String {
        String(unsafeUninitializedCapacity: Self.uuidCount) { text in
            var rest = self
            for index in (0..<Self.uuidCount).reversed() {
                if Self.isHyphen(index) {
                    text[index] = UInt8(ascii: "-")
                } else {
                    text[index] = Hex.character(of: UInt8(truncatingIfNeeded: rest & 15))
                    rest >>= 4
                }
            }
            return Self.uuidCount
        }
    }

    private static func isHyphen(_ index: Int) -> Bool {
        switch index {
        case 8, 13, 18, 23: true
        default: false
        }
    }
}
