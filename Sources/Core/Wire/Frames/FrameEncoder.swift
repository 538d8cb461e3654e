// Turns messages for a peer into frames. `FrameHeader` describes the bytes, and `FrameReader` reads
// them.

import Inventory
package import Primitives
package import Raft

/// Appends frames to a connection's buffer. The caller reuses the buffer's memory from batch to
/// batch, so that frames need no allocation.
///
/// The encoder leaves authentication codes empty, because a code covers the frame's position on its
/// connection. `FrameCodes` must write them once that order is known.
package enum FrameEncoder {
    /// Appends a frame. An append request must carry at most `Entry.dataBytesMax` of data in at
    /// most `Message.entriesMax` entries, which directly follow `previous` and each other.
    package static func encode(_ message: Message, sentAt: WallTime, into buffer: inout [UInt8]) {
        encode(.raft, sentAt: sentAt, into: &buffer) { message.encode(into: &$0) }
    }

    package static func encode(_ gossip: Gossip, sentAt: WallTime, into buffer: inout [UInt8]) {
        encode(.gossip, sentAt: sentAt, into: &buffer) { writer in
            writer.u64(gossip.state.index.rawValue)
            writer.u64(gossip.state.digest)
            writer.u8(gossip.space.rawValue)
            writer.u16(gossip.featureLevel.rawValue)
            gossip.memberList.encode(into: &writer)
            gossip.settings.encode(into: &writer)
            gossip.log.encode(into: &writer)
            gossip.keys?.encode(into: &writer)
            guard let memory = gossip.memory else { return }
            writer.u8(memory.headroom.rawValue)
            writer.u64(UInt64(memory.spareBytes))
            writer.u8(memory.isAtLimit ? 1 : 0)
        }
    }

    package static func encode(
        _ request: SnapshotPart, sentAt: WallTime, into buffer: inout [UInt8]
    ) {
        encode(.snapshotRequest, sentAt: sentAt, into: &buffer) { request.encode(into: &$0) }
    }

    package static func encode(_ report: HealthReport, sentAt: WallTime, into buffer: inout [UInt8])
    {
        encode(.health, sentAt: sentAt, into: &buffer) { report.encode(into: &$0) }
    }

    /// The piece must have at most `SnapshotPiece.bytesMax` bytes.
    package static func encode(_ piece: SnapshotPiece, sentAt: WallTime, into buffer: inout [UInt8])
    {
        encode(.snapshotPiece, sentAt: sentAt, into: &buffer) { piece.encode(into: &$0) }
    }

    static func encode(
        _ kind: FrameKind, sentAt: WallTime, into buffer: inout [UInt8],
        body: (inout ByteWriter) -> Void
    ) {
        let start = buffer.count
        var writer = ByteWriter(appendingTo: consume buffer)
        // The head is written 64 bits at a time. First come the magic, the version, the kind and
        // the body's size, which is filled in below. Then come the clock, and zeros for the code.
        writer.u64(
            UInt64(FrameHeader.magic) | UInt64(FrameHeader.version) << 16
                | UInt64(kind.rawValue) << 24)
        writer.i64(sentAt.rawValue)
        writer.u128(0)
        body(&writer)
        let bodyBytes = writer.count - start - FrameHeader.bytes
        invariant(
            bodyBytes <= FrameHeader.bodyBytesMax, "a \(kind) frame with a body of \(bodyBytes)")
        writer.patch(u32: UInt32(bodyBytes), at: start + FrameHeader.bodyBytesOffset)
        buffer = writer.bytes
    }
}
