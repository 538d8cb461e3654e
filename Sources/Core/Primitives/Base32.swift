/// Crockford's Base32 in lower case: digits and letters without i, l, o and u
/// (crockford.com/base32.html). Ids are shown in this form. Decoding is strict, so that each value
/// has only one text: no capitals, no look-alikes, no hyphens, no padding.
@usableFromInline package enum Base32 {
    /// Length of an encoded 128-bit value.
    @inlinable package static var uint128Length: Int { 26 }

    /// The value as 26 digits, so strings sort like their values. The first digit is at most 7.
    /// - Parameter prefix: text to put before the digits.
    package static func encode(_ value: UInt128, after prefix: StaticString = "") -> String {
        let start = prefix.utf8CodeUnitCount
        return String(unsafeUninitializedCapacity: start + uint128Length) { buffer in
            buffer.put(prefix, at: 0)
            writeBase32(value, to: buffer.extracting(start..<(start + uint128Length)))
            return start + uint128Length
        }
    }

    /// Writes a value's last digits, as many as fit. The whole value has 26.
    package static func writeBase32(_ value: UInt128, to digits: UnsafeMutableBufferPointer<UInt8>)
    {
        var rest = value
        var index = digits.count
        while index > 0 {
            // Twelve digits are 60 bits, so they can use 64-bit arithmetic, which is much faster
            // than 128-bit arithmetic.
            var part = UInt64(truncatingIfNeeded: rest)
            rest >>= 60
            let end = max(index - 12, 0)
            while index > end {
                index &-= 1
                digits[index] = character(of: UInt8(truncatingIfNeeded: part))
                part >>= 5
            }
        }
    }

    /// The number that these digits represent, at most 25 of them. Nil if one of them is not a
    /// digit.
    package static func number(_ digits: UnsafeBufferPointer<UInt8>) -> UInt128? {
        invariant(digits.count < uint128Length, "\(digits.count) digits")
        var value: UInt128 = 0
        var index = 0
        while index < digits.count {
            // Twelve at a time, as in `writeBase32`.
            let end = min(index + 12, digits.count)
            var part: UInt64 = 0
            let bits = UInt128(5 * (end - index))
            while index < end {
                guard let digit = fiveBits(of: digits[index]) else { return nil }
                part = part << 5 | UInt64(digit)
                index &+= 1
            }
            value = value << bits | UInt128(part)
        }
        return value
    }

    /// The value that `encode(_:after:)` writes as this text; nil for any other text.
    @inlinable package static func decodeUInt128(_ text: some Collection<UInt8>) -> UInt128? {
        guard text.count == uint128Length else { return nil }
        var value: UInt128 = 0
        for character in text {
            // If any of the top five bits is set, another digit would overflow.
            guard let digit = fiveBits(of: character), value >> 123 == 0 else { return nil }
            value = value << 5 | UInt128(digit)
        }
        return value
    }

    /// The bytes as one string of bits, five per character from the highest. The last character is
    /// padded with zeros.
    package static func encode(_ bytes: [UInt8]) -> String {
        var text: [UInt8] = []
        text.reserveCapacity((bytes.count * 8 + 4) / 5)
        var bits: UInt16 = 0
        var bitCount: UInt16 = 0
        for byte in bytes {
            bits = bits << 8 | UInt16(byte)
            bitCount += 8
            while bitCount >= 5 {
                bitCount -= 5
                text.append(character(of: UInt8(truncatingIfNeeded: bits >> bitCount) & 31))
            }
        }
        if bitCount > 0 {
            text.append(character(of: UInt8(truncatingIfNeeded: bits << (5 - bitCount)) & 31))
        }
        return String(decoding: text, as: UTF8.self)
    }

    /// The bytes that `encode(_:)` writes as this text; nil for any other text.
    package static func decode(_ text: some Collection<UInt8>) -> [UInt8]? {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(text.count * 5 / 8)
        var bits: UInt16 = 0
        var bitCount: UInt16 = 0
        for character in text {
            guard let digit = fiveBits(of: character) else { return nil }
            bits = bits << 5 | UInt16(digit)
            bitCount += 5
            if bitCount >= 8 {
                bitCount -= 8
                bytes.append(UInt8(truncatingIfNeeded: bits >> bitCount))
            }
        }
        // Five or more remaining bits mean that there is one character too many. Fewer are padding,
        // which must be zero.
        guard bitCount < 5, bits & ((1 << bitCount) - 1) == 0 else { return nil }
        return bytes
    }

    /// The character for five bits.
    private static func character(of value: UInt8) -> UInt8 { alphabet.utf8Start[Int(value & 31)] }

    private static var alphabet: StaticString { "0123456789abcdefghjkmnpqrstvwxyz" }

    /// The five bits of a character; nil if it is not one of the 32.
    @inlinable static func fiveBits(of character: UInt8) -> UInt8? {
        switch character {
        case UInt8(ascii: "0")...UInt8(ascii: "9"): character - UInt8(ascii: "0")
        case UInt8(ascii: "a")...UInt8(ascii: "h"): character - UInt8(ascii: "a") + 10
        // Each range begins after a letter that the alphabet leaves out.
        case UInt8(ascii: "j")...UInt8(ascii: "k"): character - UInt8(ascii: "j") + 18
        case UInt8(ascii: "m")...UInt8(ascii: "n"): character - UInt8(ascii: "m") + 20
        case UInt8(ascii: "p")...UInt8(ascii: "t"): character - UInt8(ascii: "p") + 22
        case UInt8(ascii: "v")...UInt8(ascii: "z"): character - UInt8(ascii: "v") + 27
        default: nil
        }
    }
}
