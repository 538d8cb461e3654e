// Turns messages for a peer into frames. `FrameHeader` describes the bytes, and `FrameReader` reads
// them. In protocol 4 each frame ends its head with a checksum. From protocol 5 on, it has an
// authentication code there instead.

import Inventory
package import Primitives
package import Raft

/// Appends frames to a connection's buffer. The caller reuses the buffer's memory from batch to
/// batch, so that frames need no allocation.
package struct FrameEncoder: Sendable {
    private let protection: FrameProtection

    /// The encoder leaves authentication codes empty, because a code covers the frame's position on
    /// its connection. `FrameCodes` must write them once that order is known.
    package init(_ protection: FrameProtection) { self.protection = protection }

    /// Whether the frames have authentication codes, as they do from protocol 5 on.
    package var isAuthenticated: Bool { protection.version >= ProtocolVersionRange.authenticated }

    /// For frames of protocol 4.
    package init(seed: FrameSeed) { self.init(.checksum(seed)) }

    /// Appends a frame. An append request must carry at most `Entry.dataBytesMax` of data in at
    /// most `Message.entriesMax` entries, which directly follow `previous` and each other.
    package func encode(_ message: Message, sentAt: WallTime, into buffer: inout [UInt8]) {
        encode(.raft, sentAt: sentAt, into: &buffer) { message.encode(into: &$0) }
    }

    package func encode(_ gossip: Gossip, sentAt: WallTime, into buffer: inout [UInt8]) {
        encode(.gossip, sentAt: sentAt, into: &buffer) { writer in
            writer.u64(gossip.state.index.rawValue)
            writer.u64(gossip.state.digest)
            writer.u8(gossip.space.rawValue)
            writer.u16(gossip.featureLevel.rawValue)
            // Later protocols have added the parts below. `SendQueue` has set those to nil that the
            // peer's version can't read.
            guard let list = gossip.memberList else { return }
            list.encode(into: &writer)
            gossip.settings?.encode(into: &writer)
            gossip.log?.encode(into: &writer)
            gossip.keys?.encode(into: &writer)
            guard let memory = gossip.memory else { return }
            writer.u8(memory.headroom.rawValue)
            writer.u64(UInt64(memory.spareBytes))
            writer.u8(memory.isAtLimit ? 1 : 0)
        }
    }

    package func encode(_ request: SnapshotPart, sentAt: WallTime, into buffer: inout [UInt8]) {
        encode(.snapshotRequest, sentAt: sentAt, into: &buffer) { request.encode(into: &$0) }
    }

    package func encode(_ report: HealthReport, sentAt: WallTime, into buffer: inout [UInt8]) {
        encode(.health, sentAt: sentAt, into: &buffer) { report.encode(into: &$0) }
    }

    /// The piece must have at most `SnapshotPiece.bytesMax` bytes.
    package func encode(_ piece: SnapshotPiece, sentAt: WallTime, into buffer: inout [UInt8]) {
        encode(.snapshotPiece, sentAt: sentAt, into: &buffer) { piece.encode(into: &$0) }
    }

    func encode(
        _ kind: FrameKind, sentAt: WallTime, into buffer: inout [UInt8],
        body: (inout ByteWriter) -> Void
    ) {
        let start = buffer.count
        var writer = ByteWriter(appendingTo: consume buffer)
        // The head is written 64 bits at a time. First come the magic, the version, the kind and
        // the body's size, which is filled in below. Then come the clock, and zeros for the
        // checksum or code.
        writer.u64(
            UInt64(FrameHeader.magic) | UInt64(protection.version) << 16
                | UInt64(kind.rawValue) << 24)
        writer.i64(sentAt.rawValue)
        for _ in 0..<(protection.headBytes - FrameHeader.sharedBytes) / 8 { writer.u64(0) }
        body(&writer)
        let bodyBytes = writer.count - start - protection.headBytes
        invariant(
            bodyBytes <= FrameHeader.bodyBytesMax, "a \(kind) frame with a body of \(bodyBytes)")
        writer.patch(u32: UInt32(bodyBytes), at: start + FrameHeader.bodyBytesOffset)
        if case .checksum(let seed) = protection {
            let checksum = seed.checksum(ofFrameAt: start, in: writer.bytes, bodyBytes: bodyBytes)
            // The checksum is the last four bytes of the head.
            writer.patch(u32: checksum, at: start + protection.headBytes - 4)
        }
        buffer = writer.bytes
    }
}
