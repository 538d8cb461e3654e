// The frames that nodes send each other after the handshake. A frame has a head of fixed size and a
// body. The body is a Raft message, a forwarded HTTP request or response, a piece of a snapshot, or
// a status report.

package import Inventory
package import Primitives
package import Raft

/// A message from a peer, which takes one frame, or several for a long forward.
package enum PeerFrame: Hashable, Sendable {
    case raft(Message)
    case forwardRequest(ForwardRequest)
    case forwardResponse(ForwardResponse)
    case gossip(Gossip)
    case snapshotRequest(SnapshotPart)
    case snapshotPiece(SnapshotPiece)
    case health(HealthReport)
}

/// A node's report about itself. Peers get it a few times a second, besides Raft's messages.
package struct Gossip: Hashable, Sendable {
    package var state: StateDigest
    package var space: Headroom
    /// The highest feature level whose entries the node can apply.
    package var featureLevel: FeatureLevel
    package var memberList: MemberList
    /// Nil until the node has measured its memory.
    package var memory: MemoryReport?
    package var settings: SharedSettings
    package var log: LogReport
    /// Nil unless `InstalledKeys.isReported`.
    package var keys: InstalledKeys?
    package init(
        state: StateDigest, space: Headroom = .ample, featureLevel: FeatureLevel = .current,
        memberList: MemberList, memory: MemoryReport? = nil, settings: SharedSettings,
        log: LogReport, keys: InstalledKeys? = nil
    ) {
        self.state = state
        self.space = space
        self.featureLevel = featureLevel
        self.memberList = memberList
        self.memory = memory
        self.settings = settings
        self.log = log
        self.keys = keys
    }
}

/// How much space a node has in its memory.
package struct MemoryReport: Hashable, Sendable {
    package var headroom: Headroom
    /// How much more it can take before its memory is scarce.
    package var spareBytes: Int
    /// Whether its memory is nearly at the limit, so that even payments are refused.
    package var isAtLimit: Bool
    package init(headroom: Headroom, spareBytes: Int, isAtLimit: Bool = false) {
        self.headroom = headroom
        self.isAtLimit = isAtLimit
        self.spareBytes = spareBytes
    }
}

/// A node's digest of all its shards after applying the entry at `index`.
package struct StateDigest: Hashable, Sendable {
    package var index: LogIndex
    package var digest: UInt64
    package init(index: LogIndex, digest: UInt64) {
        self.index = index
        self.digest = digest
    }
}

/// A frame's content, and the sender's clock when the frame was made. So every frame is a clock
/// sample.
package struct ReceivedFrame: Hashable, Sendable {
    package enum Content: Hashable, Sendable {
        case complete(PeerFrame)
        /// A chunk of a forward whose last chunk is still to come.
        case partial
    }
    /// The sender's wall clock when it encoded the frame.
    package var sentAt: WallTime
    package var content: Content
}

/// Why a connection's bytes are not frames. The connection must be closed.
package enum FrameError: Error, Hashable, Sendable {
    case badMagic(UInt16)
    case unsupportedVersion(UInt8)
    case unknownKind(UInt8)
    case bodyTooLong(bytes: Int)
    /// The authentication code is wrong, so this is not the next frame that the peer sent on this
    /// connection.
    case wrongCode
    case clockOutOfRange
    /// The body ends early, late, or in the middle of a field.
    case malformed(ByteReaderError)
    /// A field has a value that no sender writes.
    case invalidField(FrameKind)
    case forward(ForwardAssemblyError)
}

extension FrameError: CustomStringConvertible {
    package var description: String {
        switch self {
        case .badMagic(let magic): "it is not a frame, because it begins with \(Hex.encode(magic))"
        case .unsupportedVersion(let version): "its version \(version) is not supported"
        case .unknownKind(let kind): "its kind \(kind) is unknown"
        case .bodyTooLong(let bytes): "its body of \(bytes) bytes is too long"
        case .wrongCode:
            "its authentication code is wrong; it was changed in transit, or arrived out of order"
        case .clockOutOfRange: "its sender's clock is centuries off"
        case .malformed(let error): "\(error)"
        case .invalidField(let kind): "a field of its \(kind.displayName) has an invalid value"
        case .forward(let error): "\(error)"
        }
    }
}

/// The kind of a frame's body. Raw values are the encoding on the wire.
package enum FrameKind: UInt8, Sendable {
    case raft = 1
    case forwardRequest = 2
    case forwardResponse = 3
    case gossip = 4
    case snapshotRequest = 5
    case snapshotPiece = 6
    case health = 7

    fileprivate var displayName: String {
        switch self {
        case .raft: "Raft message"
        case .forwardRequest: "forwarded request"
        case .forwardResponse: "forwarded response"
        case .gossip: "gossip"
        case .snapshotRequest: "request for a snapshot"
        case .snapshotPiece: "piece of a snapshot"
        case .health: "health report"
        }
    }
}

/// The head of each frame, little-endian: magic u16, version u8, kind u8, body bytes u32, sender's
/// clock i64, and the authentication code u128 (`FrameCodes`).
package struct FrameHeader: Hashable, Sendable {
    /// The size of a head.
    package static let bytes = 32
    /// The largest body. An append of `Entry.dataBytesMax` in up to 4,096 entries fits.
    package static let bodyBytesMax = 256 * 1_024
    static let magic: UInt16 = 0x6648
    /// The version of the head's layout. It is not the version of the protocol.
    static let version: UInt8 = 5
    static let bodyBytesOffset = 4
    static let codeOffset = 16

    var kind: FrameKind
    var bodyBytes: Int
    var sentAt: WallTime

    /// Reads the fields before the code. Throws if this version can't read the frame.
    init(from reader: inout ByteReader) throws(FrameError) {
        let raw = try Self.fields(of: &reader)
        guard raw.magic == Self.magic else { throw .badMagic(raw.magic) }
        guard raw.version == Self.version else { throw .unsupportedVersion(raw.version) }
        guard let kind = FrameKind(rawValue: raw.kind) else { throw .unknownKind(raw.kind) }
        guard raw.bodyBytes <= Self.bodyBytesMax else {
            throw .bodyTooLong(bytes: Int(raw.bodyBytes))
        }
        guard let sentAt = WallTime(encoded: raw.sentAt) else { throw .clockOutOfRange }
        self.kind = kind
        bodyBytes = Int(raw.bodyBytes)
        self.sentAt = sentAt
    }

    private struct Fields {
        var magic: UInt16
        var version: UInt8
        var kind: UInt8
        var bodyBytes: UInt32
        var sentAt: Int64
    }

    private static func fields(of reader: inout ByteReader) throws(FrameError) -> Fields {
        do {
            return Fields(
                magic: try reader.u16(), version: try reader.u8(), kind: try reader.u8(),
                bodyBytes: try reader.u32(), sentAt: try reader.i64())
        } catch {
            throw .malformed(error)
        }
    }
}
