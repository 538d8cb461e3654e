// One frame's piece of a forward. A forward is an HTTP request that a follower passes to the
// leader, or the leader's response. A chunk's head has the forward's id (u64), the chunk's sequence
// number (u32), and whether it is the last chunk (u8).

import Primitives

/// The direction in which a forward's chunk travels.
enum ForwardKind: Hashable, Sendable {
    case request
    case response

    var frameKind: FrameKind {
        switch self {
        case .request: .forwardRequest
        case .response: .forwardResponse
        }
    }
}

/// A piece of a forwarded request or response, in a frame's body. A short message is one chunk. In
/// a long message every chunk but the last is full, which limits the number of chunks.
struct ForwardChunk {
    /// Much less than a frame's limit, because a heartbeat may have to wait behind one chunk.
    static let payloadBytesMax = 64 * 1_024
    static let headBytes = 13

    /// Whether more chunks follow.
    enum Position: UInt8 {
        case more = 0
        case last = 1
    }

    var kind: ForwardKind
    var id: UInt64
    var sequence: UInt32
    var position: Position
    /// Reads this chunk's part of the payload.
    var payload: ByteReader

    static func encodeHead(
        id: UInt64, sequence: UInt32, position: Position, into writer: inout ByteWriter
    ) {
        writer.u64(id)
        writer.u32(sequence)
        writer.u8(position.rawValue)
    }

    /// Nil if a field has a value that no sender writes.
    static func decode(
        of kind: ForwardKind, from reader: inout ByteReader
    ) throws(ByteReaderError) -> ForwardChunk? {
        let id = try reader.u64()
        let sequence = try reader.u32()
        let position = Position(rawValue: try reader.u8())
        // The rest of the frame is the payload. Keep a reader for it, and skip it in the caller's.
        let payload = reader
        _ = try reader.rawSlice(count: reader.remaining)
        guard let position, payload.remaining <= payloadBytesMax else { return nil }
        return ForwardChunk(
            kind: kind, id: id, sequence: sequence, position: position, payload: payload)
    }
}
