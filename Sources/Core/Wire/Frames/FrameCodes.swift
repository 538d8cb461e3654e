// Protects the frames between nodes against damage and forgery. Each frame's head ends with a
// message authentication code (MAC), here just called a code. It has 128 bits, and covers the
// frame's number on its connection, everything before the code, and the body. The handshake makes
// a new key for each connection.

package import Primitives

/// The codes of a connection's frames, in the order in which they are sent. Each covers the frame's
/// number, so if a frame is omitted, repeated or moved, the next code is wrong.
package struct FrameCodes: Sendable {
    private let key: SipHash.Key
    private var number: UInt64 = 0

    package init(key: SipHash.Key) { self.key = key }

    /// Writes the codes of the frames that fill the buffer from `start` on. They must be sent in
    /// this order, without others in between.
    package mutating func writeCode(into buffer: inout [UInt8], from start: Int = 0) {
        buffer.withUnsafeMutableBytes { bytes in
            var frame = start
            while frame < bytes.count {
                let bodyBytes = UInt32(
                    littleEndian: bytes.loadUnaligned(
                        fromByteOffset: frame + FrameHeader.bodyBytesOffset, as: UInt32.self))
                let end = frame + FrameHeader.bytes + Int(bodyBytes)
                let code = next(UnsafeRawBufferPointer(rebasing: bytes[frame..<end]))
                bytes.storeBytes(
                    of: code.littleEndian, toByteOffset: frame + FrameHeader.codeOffset,
                    as: UInt128.self)
                frame = end
            }
        }
    }

    /// Whether the frame's code is right, which proves that it is unchanged and the next in order.
    mutating func confirm(_ frame: UnsafeRawBufferPointer) -> Bool {
        let code = frame.loadUnaligned(fromByteOffset: FrameHeader.codeOffset, as: UInt128.self)
        // Compare all 128 bits at once. If the time depended on the first wrong byte, an attacker
        // could guess a code byte by byte.
        return next(frame) ^ UInt128(littleEndian: code) == 0
    }

    private mutating func next(_ frame: UnsafeRawBufferPointer) -> UInt128 {
        var hash = SipHash(key: key)
        hash.update(number)
        number += 1
        for offset in stride(from: 0, to: FrameHeader.codeOffset, by: 8) {
            hash.update(
                UInt64(littleEndian: frame.loadUnaligned(fromByteOffset: offset, as: UInt64.self)))
        }
        return hash.finish(UnsafeRawBufferPointer(rebasing: frame[FrameHeader.bytes...]))
    }
}
