/// SipHash-2-4 with a 128-bit authentication code. Without the key, nobody can compute the code of
/// a new message, whatever messages and codes they have seen (Aumasson and Bernstein, "SipHash: a
/// fast short-input PRF", 2012; the 128-bit code is in the authors' reference implementation). A
/// short message costs a few hundred instructions, a long one about four per byte.
package struct SipHash: Sendable {
    /// 128 secret bits. They are in two halves because Swift 6.3 misaligns a 128-bit field in an
    /// enum's payload.
    package struct Key: Hashable, Sendable {
        fileprivate var low: UInt64
        fileprivate var high: UInt64

        /// Uses the first 16 bytes, little-endian.
        package init(_ bytes: [UInt8]) {
            invariant(bytes.count >= 16, "a key of \(bytes.count) bytes")
            (low, high) = bytes.withUnsafeBytes {
                (
                    UInt64(littleEndian: $0.loadUnaligned(as: UInt64.self)),
                    UInt64(littleEndian: $0.loadUnaligned(fromByteOffset: 8, as: UInt64.self))
                )
            }
        }
    }

    private var v0: UInt64
    private var v1: UInt64
    private var v2: UInt64
    private var v3: UInt64
    private var byteCount = 0

    package init(key: Key) {
        v0 = key.low ^ 0x736F_6D65_7073_6575
        v1 = key.high ^ 0x646F_7261_6E64_6F6D ^ 0xEE
        v2 = key.low ^ 0x6C79_6765_6E65_7261
        v3 = key.high ^ 0x7465_6462_7974_6573
    }

    /// Adds the next eight bytes of the message, little-endian.
    package mutating func update(_ word: UInt64) {
        byteCount += 8
        compress(word)
    }

    /// Adds bytes, and then zeros up to a multiple of eight.
    package mutating func update(padding bytes: UnsafeRawBufferPointer) {
        let tail = compressWords(of: bytes)
        if bytes.count % 8 > 0 { compress(tail) }
        byteCount += (bytes.count + 7) / 8 * 8
    }

    /// Adds the rest of the message.
    /// - Returns: the code. Its bytes are those of the number, little-endian.
    package consuming func finish(_ rest: UnsafeRawBufferPointer) -> UInt128 {
        let tail = compressWords(of: rest)
        // The last word has the message's length in its highest byte. 0xEE and 0xDD are the
        // reference implementation's constants for the two halves of a 128-bit code.
        compress(UInt64(truncatingIfNeeded: byteCount + rest.count) << 56 | tail)
        v2 ^= 0xEE
        let low = digest()
        v1 ^= 0xDD
        return UInt128(digest()) << 64 | UInt128(low)
    }

    /// - Returns: the bytes after the last whole word, little-endian.
    @inline(__always)
    private mutating func compressWords(of bytes: UnsafeRawBufferPointer) -> UInt64 {
        var offset = 0
        while bytes.count - offset >= 8 {
            compress(
                UInt64(littleEndian: bytes.loadUnaligned(fromByteOffset: offset, as: UInt64.self)))
            offset += 8
        }
        return bytes[offset...].reversed().reduce(0) { $0 &<< 8 | UInt64($1) }
    }

    private mutating func compress(_ word: UInt64) {
        v3 ^= word
        round()
        round()
        v0 ^= word
    }

    private mutating func digest() -> UInt64 {
        for _ in 0..<4 { round() }
        return v0 ^ v1 ^ v2 ^ v3
    }

    private mutating func round() {
        v0 &+= v1
        v1 = v1 &<< 13 | v1 &>> 51
        v1 ^= v0
        v0 = v0 &<< 32 | v0 &>> 32
        v2 &+= v3
        v3 = v3 &<< 16 | v3 &>> 48
        v3 ^= v2
        v0 &+= v3
        v3 = v3 &<< 21 | v3 &>> 43
        v3 ^= v0
        v2 &+= v1
        v1 = v1 &<< 17 | v1 &>> 47
        v1 ^= v2
        v2 = v2 &<< 32 | v2 &>> 32
    }
}
