// Reads the frames that a peer sends, and checks their authentication codes. `FrameEncoder` writes
// them. A forward is an HTTP request or response that travels between a follower and the leader, in
// several frames if it is long.

import Inventory
package import Primitives
import Raft

/// Splits a connection's byte stream into frames, however it arrives, and assembles long forwards.
/// No input can crash it. Any bytes are read as frames, as the beginning of a frame, or as an
/// error.
package struct FrameReader: Sendable {
    private var codes: FrameCodes
    private var buffer: [UInt8] = []
    /// The position of the first byte not yet returned.
    private var start = 0
    private var assembly = ForwardAssembly()
    private var failure: FrameError?

    package init(key: SipHash.Key) { codes = FrameCodes(key: key) }

    /// Takes bytes that the connection received. Before the next call, call `next` until it returns
    /// nil, so that at most one unfinished frame is kept.
    package mutating func feed(_ bytes: UnsafeRawBufferPointer) {
        discardReturned()
        buffer.append(contentsOf: bytes)
    }

    package mutating func feed(_ bytes: [UInt8]) {
        discardReturned()
        buffer.append(contentsOf: bytes)
    }

    /// The next whole frame. Nil until more bytes arrive. After an error, every call throws it
    /// again, because the offset of the next frame is unknown.
    package mutating func next() throws(FrameError) -> ReceivedFrame? {
        if let failure { throw failure }
        do {
            return try decodeNext()
        } catch {
            failure = error
            throw error
        }
    }

    private mutating func decodeNext() throws(FrameError) -> ReceivedFrame? {
        let body = start + FrameHeader.bytes
        guard buffer.count >= body else { return nil }
        var head = ByteReader(buffer, range: start..<body)
        let header = try FrameHeader(from: &head)
        let end = body + header.bodyBytes
        guard buffer.count >= end else { return nil }
        let isAuthentic = buffer.withUnsafeBytes {
            codes.confirm(UnsafeRawBufferPointer(rebasing: $0[start..<end]))
        }
        guard isAuthentic else { throw .wrongCode }
        var reader = ByteReader(buffer, range: body..<end)
        let content = try decode(header.kind, from: &reader)
        start = end
        return ReceivedFrame(sentAt: header.sentAt, content: content)
    }

    private mutating func decode(
        _ kind: FrameKind, from reader: inout ByteReader
    ) throws(FrameError) -> ReceivedFrame.Content {
        let body: FrameBody?
        do {
            body = try FrameBody.decode(kind, from: &reader)
            if body != nil { try reader.requireEnd() }
        } catch {
            throw .malformed(error)
        }
        switch body {
        case nil: throw .invalidField(kind)
        case .complete(let frame): return .complete(frame)
        case .chunk(let chunk):
            do {
                return try assembly.add(chunk).map { .complete($0) } ?? .partial
            } catch {
                throw .forward(error)
            }
        }
    }

    private mutating func discardReturned() {
        guard start > 0 else { return }
        if start == buffer.count {
            buffer.removeAll(keepingCapacity: true)
        } else {
            buffer.removeSubrange(..<start)
        }
        start = 0
    }
}

/// The content of one frame's body.
private enum FrameBody {
    case complete(PeerFrame)
    case chunk(ForwardChunk)

    /// Nil if a field has a value that no sender writes.
    static func decode(
        _ kind: FrameKind, from reader: inout ByteReader
    ) throws(ByteReaderError) -> FrameBody? {
        switch kind {
        case .raft: try Message.decode(from: &reader).map { .complete(.raft($0)) }
        case .gossip: try Gossip.decode(from: &reader).map { .complete(.gossip($0)) }
        case .health: try HealthReport.decode(from: &reader).map { .complete(.health($0)) }
        case .snapshotRequest:
            try SnapshotPart.decode(from: &reader).map { .complete(.snapshotRequest($0)) }
        case .snapshotPiece:
            try SnapshotPiece.decode(from: &reader).map { .complete(.snapshotPiece($0)) }
        case .forwardRequest:
            try ForwardChunk.decode(of: .request, from: &reader).map { .chunk($0) }
        case .forwardResponse:
            try ForwardChunk.decode(of: .response, from: &reader).map { .chunk($0) }
        }
    }
}

extension Gossip {
    fileprivate static func decode(
        from reader: inout ByteReader
    ) throws(ByteReaderError) -> Gossip? {
        let index = LogIndex(encoded: try reader.u64())
        let digest = try reader.u64()
        let space = Headroom(rawValue: try reader.u8())
        let featureLevel = FeatureLevel(rawValue: try reader.u16())
        guard let index, let space, let memberList = try MemberList.decode(from: &reader),
            let settings = try SharedSettings.decode(from: &reader),
            let log = try LogReport.decode(from: &reader)
        else { return nil }
        var gossip = Gossip(
            state: StateDigest(index: index, digest: digest), space: space,
            featureLevel: featureLevel, memberList: memberList, settings: settings, log: log)
        // Two optional parts follow: the keys, which begin with a tag, and the report of memory,
        // which begins with its headroom.
        guard reader.remaining > 0 else { return gossip }
        var next = try reader.u8()
        if next == InstalledKeys.tag {
            guard let keys = try InstalledKeys.decode(from: &reader) else { return nil }
            gossip.keys = keys
            guard reader.remaining > 0 else { return gossip }
            next = try reader.u8()
        }
        guard let headroom = Headroom(rawValue: next),
            let spareBytes = Int(exactly: try reader.u64()),
            case let isAtLimit = try reader.u8(), isAtLimit <= 1
        else { return nil }
        gossip.memory = MemoryReport(
            headroom: headroom, spareBytes: spareBytes, isAtLimit: isAtLimit == 1)
        return gossip
    }
}
