// Protects the frames between nodes against damage and forgery. The handshake chooses one of two
// ways: a checksum for peers that speak protocol 4, or a message authentication code (MAC), here
// just called a code, from protocol 5 on.

package import Primitives

/// The proof that a frame belongs to its connection. It is the last field of the frame's head, in
/// the form that the handshake agreed on.
package enum FrameProtection: Hashable, Sendable {
    /// Protocol 4: flags u32, all zero, and a CRC-32C u32 over everything before it and the body.
    /// It detects accidents, and frames of another cluster.
    case checksum(FrameSeed)
    /// From protocol 5 on: a code of 128 bits over the frame's number on its connection, everything
    /// before the code, and the body. `FrameCodes` writes it once the order of the frames is known.
    case code(SipHash.Key)

    /// The version in each frame's head.
    var version: UInt8 {
        switch self {
        case .checksum: ProtocolVersionRange.checksummed
        case .code: ProtocolVersionRange.authenticated
        }
    }

    /// Where a frame's body begins.
    var headBytes: Int {
        switch self {
        case .checksum: FrameHeader.sharedBytes + 8
        case .code: FrameHeader.sharedBytes + 16
        }
    }
}

/// The initial value for the checksums of a connection's frames. With it, a frame of another
/// cluster or group fails its checksum before any of its fields is trusted.
package struct FrameSeed: Hashable, Sendable {
    package let checksum: UInt32
    package init(cluster: ClusterID, group: GroupID) {
        var writer = ByteWriter(capacity: 17)
        writer.u128(cluster.rawValue)
        writer.u8(group.rawValue)
        checksum = CRC32C.checksum(writer.bytes)
    }

    /// The checksum of the frame that starts at `start`. It covers the head up to the checksum, and
    /// the body.
    func checksum(ofFrameAt start: Int, in bytes: [UInt8], bodyBytes: Int) -> UInt32 {
        let body = start + FrameProtection.checksum(self).headBytes
        var crc = CRC32C(seed: checksum)
        // Leave out the last four bytes of the head, which are the checksum itself.
        crc.update(bytes[start..<body - 4])
        crc.update(bytes[body..<body + bodyBytes])
        return crc.value
    }
}

/// The codes of a connection's frames, in the order in which they are sent. Each covers the frame's
/// number, so if a frame is omitted, repeated or moved, the next code is wrong.
package struct FrameCodes: Sendable {
    private let protection: FrameProtection
    private var number: UInt64 = 0

    package init(_ protection: FrameProtection) { self.protection = protection }

    /// Writes the codes of the frames that fill the buffer from `start` on. They must be sent in
    /// this order, without others in between. Frames of protocol 4 have no codes.
    package mutating func writeCode(into buffer: inout [UInt8], from start: Int = 0) {
        guard case .code(let key) = protection else { return }
        buffer.withUnsafeMutableBytes { bytes in
            var frame = start
            while frame < bytes.count {
                let bodyBytes = UInt32(
                    littleEndian: bytes.loadUnaligned(
                        fromByteOffset: frame + FrameHeader.bodyBytesOffset, as: UInt32.self))
                let end = frame + protection.headBytes + Int(bodyBytes)
                let code = next(UnsafeRawBufferPointer(rebasing: bytes[frame..<end]), key)
                bytes.storeBytes(
                    of: code.littleEndian, toByteOffset: frame + FrameHeader.sharedBytes,
                    as: UInt128.self)
                frame = end
            }
        }
    }

    /// Whether the frame's code is right, which proves that it is unchanged and the next in order.
    mutating func confirm(_ frame: UnsafeRawBufferPointer, _ key: SipHash.Key) -> Bool {
        let code = frame.loadUnaligned(fromByteOffset: FrameHeader.sharedBytes, as: UInt128.self)
        // Compare all 128 bits at once. If the time depended on the first wrong byte, an attacker
        // could guess a code byte by byte.
        return next(frame, key) ^ UInt128(littleEndian: code) == 0
    }

    private mutating func next(_ frame: UnsafeRawBufferPointer, _ key: SipHash.Key) -> UInt128 {
        var hash = SipHash(key: key)
        hash.update(number)
        number += 1
        for offset in stride(from: 0, to: FrameHeader.sharedBytes, by: 8) {
            hash.update(
                UInt64(littleEndian: frame.loadUnaligned(fromByteOffset: offset, as: UInt64.self)))
        }
        return hash.finish(UnsafeRawBufferPointer(rebasing: frame[protection.headBytes...]))
    }
}
