/// Base 64 with padding (RFC 4648 §4).
package enum Base64 {
    private static let digits = Array(
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/".utf8)

    package static func encode(_ bytes: [UInt8]) -> String {
        var text: [UInt8] = []
        for start in stride(from: 0, to: bytes.count, by: 3) {
            let group = bytes[start..<min(start + 3, bytes.count)]
            // Three bytes make 24 bits, or four digits. A shorter last group is padded with `=`.
            let bits = group.reduce(0) { $0 << 8 | Int($1) } << (8 * (3 - group.count))
            // Digit 0 has the highest six bits. A group of n bytes fills n + 1 digits.
            for index in 0..<4 {
                text.append(
                    index <= group.count
                        ? digits[bits >> (18 - 6 * index) & 63] : UInt8(ascii: "="))
            }
        }
        return String(decoding: text, as: UTF8.self)
    }

    /// Nil if the text isn't Base 64. The padding may be missing.
    package static func decode(_ text: some Collection<UInt8>) -> [UInt8]? {
        // Called from another module, a generic loop allocates for each byte.
        decode(Array(text)[...], values)
    }

    /// The same, but also takes the alphabet for URLs (§5).
    package static func decodeURL(_ text: ArraySlice<UInt8>) -> [UInt8]? { decode(text, urlValues) }

    /// The value of each character. It is above 63 if the character isn't a digit.
    private static let values = (0...UInt8.max).map { UInt8(digits.firstIndex(of: $0) ?? 64) }
    /// The same, except that `-` and `_` also stand for 62 and 63.
    private static let urlValues = zip(0...UInt8.max, values).map { character, value -> UInt8 in
        character == UInt8(ascii: "-") ? 62 : character == UInt8(ascii: "_") ? 63 : value
    }

    private static func decode(_ padded: ArraySlice<UInt8>, _ values: [UInt8]) -> [UInt8]? {
        var text = padded
        while text.last == UInt8(ascii: "=") { text = text.dropLast() }
        // All digits ORed together, so that one comparison at the end finds an invalid character.
        var union: UInt8 = 0
        let bytes = [UInt8](unsafeUninitializedCapacity: text.count) { bytes, written in
            var bits = 0
            var bitCount = 0
            var index = 0
            for character in text {
                let digit = values[Int(character)]
                union |= digit
                (bits, bitCount) = (bits &<< 6 | Int(digit), bitCount &+ 6)
                guard bitCount >= 8 else { continue }
                bitCount &-= 8
                bytes[index] = UInt8(truncatingIfNeeded: bits &>> bitCount)
                index &+= 1
            }
            written = index
        }
        // A last group of one character has only 6 bits, which is less than a byte.
        return union < 64 && text.count % 4 != 1 ? bytes : nil
    }
}
