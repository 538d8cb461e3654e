// Sends forwards to a peer. A forward is an HTTP request that a follower passes to the leader, or
// the leader's response. It shares its connection with Raft, so a forward of more than 64 KiB is
// sent in chunks, and heartbeats needn't wait for all of it.

package import Primitives

/// Why a forward was not accepted.
package enum ForwardSendError: Error, Hashable, Sendable {
    case tooLong(bytes: Int)
    /// Too many long forwards are waiting. If a request can't be sent, it had no effect, so answer
    /// 503. If a response can't, the request's outcome is unknown, so answer 504.
    case busy
}

/// A connection's outgoing forwards. A short forward becomes a frame immediately. Long forwards are
/// sent one after another, chunk by chunk, and all other frames may overtake between chunks.
package struct ForwardSender: Sendable {
    /// The longest body that can be forwarded.
    package static let bodyBytesMax = 16 * 1_024 * 1_024
    /// The longest request or response, with headers.
    package static let messageBytesMax = bodyBytesMax + 1_024 * 1_024
    /// The most bytes of long forwards that may wait on one connection.
    package static let waitingBytesMax = 2 * messageBytesMax

    /// A forward that needs several chunks, and how much of it was sent.
    private struct Long: Sendable {
        var kind: ForwardKind
        var id: UInt64
        var payload: [UInt8]
        var sent = 0
        var sequence: UInt32 = 0
    }

    private var waiting: [Long] = []
    private var waitingBytes = 0

    package init() {}

    /// Whether `sendNextChunk` has nothing to send.
    package var isIdle: Bool { waiting.isEmpty }

    /// Appends a short request's frame, or queues a long one.
    package mutating func send(
        _ request: ForwardRequest, sentAt: WallTime, into buffer: inout [UInt8]
    ) throws(ForwardSendError) {
        try send(
            .request, id: request.id, payloadBytes: request.payloadBytes, sentAt: sentAt,
            into: &buffer, payload: request.encodePayload)
    }

    /// Appends a short response's frame, or queues a long one.
    package mutating func send(
        _ response: ForwardResponse, sentAt: WallTime, into buffer: inout [UInt8]
    ) throws(ForwardSendError) {
        try send(
            .response, id: response.id, payloadBytes: response.payloadBytes, sentAt: sentAt,
            into: &buffer, payload: response.encodePayload)
    }

    /// Appends the next chunk of the oldest long forward, if there is one.
    package mutating func sendNextChunk(sentAt: WallTime, into buffer: inout [UInt8]) {
        guard !waiting.isEmpty else { return }
        let long = waiting[0]
        let end = min(long.sent + ForwardChunk.payloadBytesMax, long.payload.count)
        let position: ForwardChunk.Position = end == long.payload.count ? .last : .more
        FrameEncoder.encode(long.kind.frameKind, sentAt: sentAt, into: &buffer) { writer in
            ForwardChunk.encodeHead(
                id: long.id, sequence: long.sequence, position: position, into: &writer)
            writer.raw(long.payload[long.sent..<end])
        }
        switch position {
        case .more:
            waiting[0].sent = end
            waiting[0].sequence += 1
        case .last:
            waitingBytes -= long.payload.count
            waiting.removeFirst()
        }
    }

    private mutating func send(
        _ kind: ForwardKind, id: UInt64, payloadBytes: Int, sentAt: WallTime,
        into buffer: inout [UInt8], payload: (inout ByteWriter) -> Void
    ) throws(ForwardSendError) {
        if payloadBytes <= ForwardChunk.payloadBytesMax {
            FrameEncoder.encode(kind.frameKind, sentAt: sentAt, into: &buffer) { writer in
                ForwardChunk.encodeHead(id: id, sequence: 0, position: .last, into: &writer)
                payload(&writer)
            }
            return
        }
        guard payloadBytes <= Self.messageBytesMax else { throw .tooLong(bytes: payloadBytes) }
        guard waitingBytes + payloadBytes <= Self.waitingBytesMax else { throw .busy }
        var writer = ByteWriter(capacity: payloadBytes)
        payload(&writer)
        waiting.append(Long(kind: kind, id: id, payload: writer.bytes))
        waitingBytes += payloadBytes
    }
}
