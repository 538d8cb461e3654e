// The messages with which a node downloads a snapshot from another, in place of Raft's
// InstallSnapshot. A snapshot is every shard's file at one log index. The node first asks for the
// manifest, which lists the files, and then for one piece of a file after another.

package import Primitives
import Raft

/// A request for part of a snapshot. Each request asks for one piece, so a download can continue
/// where a lost connection has stopped it.
package enum SnapshotPart: Hashable, Sendable {
    /// The list of files in the newest snapshot.
    case manifest
    /// A shard's file in the snapshot of this log index, starting at a byte.
    case file(ShardID, snapshot: LogIndex, offset: Int)
}

/// The answer to a request for a part.
package struct SnapshotPiece: Hashable, Sendable {
    package enum Content: Hashable, Sendable {
        /// The manifest, or at most `bytesMax` bytes of a file. Empty at the file's end.
        case bytes([UInt8])
        /// A snapshot is being made. Ask again.
        case notReady
        /// That snapshot was deleted. Begin again with the manifest.
        case gone
    }
    /// The part that was requested.
    package var part: SnapshotPart
    package var content: Content
    package init(part: SnapshotPart, content: Content) {
        self.part = part
        self.content = content
    }

    /// The most bytes in one piece. A piece shares its connection with Raft, so it is limited to
    /// half a frame to keep heartbeats from waiting long.
    package static let bytesMax = FrameHeader.bodyBytesMax / 2
}

extension SnapshotPart {
    func encode(into writer: inout ByteWriter) {
        switch self {
        case .manifest: writer.u8(0)
        case .file(let shard, let snapshot, let offset):
            writer.u8(1)
            writer.u8(shard.rawValue)
            writer.u64(snapshot.rawValue)
            writer.u64(UInt64(offset))
        }
    }

    /// Nil if a field has a value that no sender writes.
    static func decode(from reader: inout ByteReader) throws(ByteReaderError) -> SnapshotPart? {
        switch try reader.u8() {
        case 0: return .manifest
        case 1:
            let shard = ShardID(try reader.u8())
            let snapshot = LogIndex(encoded: try reader.u64())
            let offset = Int(exactly: try reader.u64())
            guard let snapshot, let offset else { return nil }
            return .file(shard, snapshot: snapshot, offset: offset)
        default: return nil
        }
    }
}

extension SnapshotPiece {
    func encode(into writer: inout ByteWriter) {
        part.encode(into: &writer)
        switch content {
        case .gone: writer.u8(0)
        case .notReady: writer.u8(1)
        case .bytes(let bytes):
            writer.u8(2)
            writer.u32(UInt32(bytes.count))
            writer.raw(bytes)
        }
    }

    /// Nil if a field has a value that no sender writes.
    static func decode(from reader: inout ByteReader) throws(ByteReaderError) -> SnapshotPiece? {
        guard let part = try SnapshotPart.decode(from: &reader) else { return nil }
        switch try reader.u8() {
        case 0: return SnapshotPiece(part: part, content: .gone)
        case 1: return SnapshotPiece(part: part, content: .notReady)
        case 2:
            let count = Int(try reader.u32())
            return SnapshotPiece(part: part, content: .bytes(try reader.raw(count: count)))
        default: return nil
        }
    }
}
