import Primitives

/// Eight bytes in one word, searched with a few operations (SWAR). Texts are mostly long runs of
/// ordinary bytes, and a loop over single bytes takes twice the instructions (callgrind, body of a
/// hold).
///
/// Each search returns a mask, which has the high bit of every matching byte. Subtracting 1 from a
/// zero byte sets its high bit, and `equal` first turns the matching bytes into zeros. Only the
/// first match is reliable, because the subtraction borrows from the bytes after it.
struct EightBytes {
    private let word: UInt64

    /// The eight bytes at `offset`, which must exist.
    @inline(__always) init(_ bytes: Span<UInt8>, at offset: Int) {
        invariant(offset >= 0 && offset + 8 <= bytes.count, "EightBytes: \(offset)")
        word = UInt64(
            littleEndian: bytes.bytes.unsafeLoadUnaligned(fromByteOffset: offset, as: UInt64.self))
    }

    @inline(__always) private static func everywhere(_ byte: UInt8) -> UInt64 {
        UInt64(byte) &* 0x0101_0101_0101_0101
    }

    @inline(__always) private static var highBits: UInt64 { everywhere(0x80) }

    /// Bytes equal to this one.
    @inline(__always) func equal(to byte: UInt8) -> UInt64 {
        let difference = word ^ EightBytes.everywhere(byte)
        return (difference &- EightBytes.everywhere(1)) & ~difference & EightBytes.highBits
    }

    /// Bytes below this value, which is at most 0x80.
    @inline(__always) func below(_ byte: UInt8) -> UInt64 {
        (word &- EightBytes.everywhere(byte)) & ~word & EightBytes.highBits
    }

    /// Bytes from 0x80 on.
    @inline(__always) var notASCII: UInt64 { word & EightBytes.highBits }

    /// The number of bytes before the first match in the mask, or 8 if it is empty.
    @inline(__always) static func count(before mask: UInt64) -> Int {
        mask.trailingZeroBitCount >> 3
    }
}

extension Span<UInt8> {
    /// The index of the first such byte at or after `start`, or `end` if there is none before
    /// `end`.
    func index(of byte: UInt8, from start: Int, before end: Int) -> Int {
        var index = start
        while index + 8 <= end {
            let others = EightBytes.count(before: EightBytes(self, at: index).equal(to: byte))
            index += others
            if others < 8 { return index }
        }
        while index < end, self[index] != byte { index += 1 }
        return index
    }
}
