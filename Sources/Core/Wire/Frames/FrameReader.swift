// Reads the frames that a peer sends, and checks their checksums or authentication codes.
// `FrameEncoder` writes them. A forward is an HTTP request or response that travels between a
// follower and the leader, in several frames if it is long.

import Inventory
import Primitives
import Raft

/// Splits a connection's byte stream into frames, however it arrives, and assembles long forwards.
/// No input can crash it. Any bytes are read as frames, as the beginning of a frame, or as an
/// error.
package struct FrameReader: Sendable {
    private let protection: FrameProtection
    private var codes: FrameCodes
    private var buffer: [UInt8] = []
    /// The position of the first byte not yet returned.
    private var start = 0
    private var assembly = ForwardAssembly()
    private var failure: FrameError?

    package init(_ protection: FrameProtection) {
        self.protection = protection
        codes = FrameCodes(protection)
    }

    /// For frames of protocol 4.
    package init(seed: FrameSeed) { self.init(.checksum(seed)) }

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
        let body = start + protection.headBytes
        guard buffer.count >= body else { return nil }
        var head = ByteReader(buffer, range: start..<body)
        let header = try FrameHeader(from: &head, version: protection.version)
        guard buffer.count - body >= header.bodyBytes else { return nil }
        try checkFrame(to: body + header.bodyBytes, &head)
        var reader = ByteReader(buffer, range: body..<body + header.bodyBytes)
        let content = try decode(header.kind, from: &reader)
        start = body + header.bodyBytes
        return ReceivedFrame(sentAt: header.sentAt, content: content)
    }

    /// Verifies the checksum or code of the frame that ends at `end`.
    /// - Parameter head: positioned after the fields that all versions share.
    private mutating func checkFrame(to end: Int, _ head: inout ByteReader) throws(FrameError) {
        switch protection {
        case .checksum(let seed):
            let flags: UInt32
            let checksum: UInt32
            do { (flags, checksum) = (try head.u32(), try head.u32()) } catch {
                throw .malformed(error)
            }
            guard flags == 0 else { throw .unsupportedFlags(flags) }
            let bodyBytes = end - start - protection.headBytes
            guard checksum == seed.checksum(ofFrameAt: start, in: buffer, bodyBytes: bodyBytes)
            else { throw .checksumMismatch }
        case .code(let key):
            let isNext = buffer.withUnsafeBytes {
                codes.confirm(UnsafeRawBufferPointer(rebasing: $0[start..<end]), key)
            }
            guard isNext else { throw .wrongCode }
        }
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
        let hasMemberList = reader.remaining > 0
        let memberList = hasMemberList ? try MemberList.decode(from: &reader) : nil
        guard let index, let space, hasMemberList == (memberList != nil) else { return nil }
        var gossip = Gossip(
            state: StateDigest(index: index, digest: digest), space: space,
            featureLevel: featureLevel, memberList: memberList)
        // Later protocols have added optional parts, in this order: the settings, the log's report
        // and the keys, which each begin with a tag, and the report of memory, which begins with
        // its headroom.
        guard reader.remaining > 0 else { return gossip }
        var next = try reader.u8()
        if next == SharedSettings.tag {
            guard let settings = try SharedSettings.decode(from: &reader) else { return nil }
            gossip.settings = settings
            guard reader.remaining > 0 else { return gossip }
            next = try reader.u8()
        }
        if next == LogReport.tag {
            guard let log = try LogReport.decode(from: &reader) else { return nil }
            gossip.log = log
            guard reader.remaining > 0 else { return gossip }
            next = try reader.u8()
        }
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
