// Joins the chunks of forwards as they arrive from a peer. A forward is an HTTP request that a
// follower passes to the leader, or the leader's response. For example, a request of 150 KiB
// arrives as chunks 0 and 1 with 64 KiB each, and chunk 2, which is marked as the last.

package import Primitives

/// Why chunks can't be assembled into a forward.
package enum ForwardAssemblyError: Error, Hashable, Sendable {
    /// A chunk doesn't follow the previous one, or the first chunk isn't the beginning.
    case outOfOrder
    /// A second long forward began before the first had ended.
    case interleaved
    /// Only the last chunk may be shorter than the limit.
    case shortChunk(bytes: Int)
    case tooLong
    case malformed(ByteReaderError)
}

extension ForwardAssemblyError: CustomStringConvertible {
    package var description: String {
        switch self {
        case .outOfOrder: "a forward's chunk is out of order"
        case .interleaved: "two long forwards are mixed"
        case .shortChunk(let bytes): "a forward's chunk of \(bytes) bytes is too short"
        case .tooLong: "a forward is too long"
        case .malformed(let error): "\(error)"
        }
    }
}

/// Assembles a connection's forwards. Short ones pass straight through. Long ones are collected one
/// at a time, up to `ForwardSender.messageBytesMax`.
struct ForwardAssembly: Sendable {
    /// A long forward whose last chunk has not arrived yet.
    private struct Open: Sendable {
        var kind: ForwardKind
        var id: UInt64
        var nextSequence: UInt32
        var bytes: [UInt8]
    }

    private var open: Open?

    /// The whole forward that this chunk completes. Nil if more chunks are to come.
    mutating func add(_ chunk: ForwardChunk) throws(ForwardAssemblyError) -> PeerFrame? {
        var payload = chunk.payload
        // A first chunk is either a whole short forward, or the beginning of a long one.
        if chunk.sequence == 0 {
            if chunk.position == .last {
                return try Self.decode(chunk.kind, id: chunk.id, payload: &payload)
            }
            guard open == nil else { throw .interleaved }
            open = Open(kind: chunk.kind, id: chunk.id, nextSequence: 0, bytes: [])
        }
        guard var current = open.take(), current.kind == chunk.kind, current.id == chunk.id,
            current.nextSequence == chunk.sequence
        else { throw .outOfOrder }
        if chunk.position == .more, payload.remaining != ForwardChunk.payloadBytesMax {
            throw .shortChunk(bytes: payload.remaining)
        }
        guard current.bytes.count + payload.remaining <= ForwardSender.messageBytesMax else {
            throw .tooLong
        }
        do {
            current.bytes.append(contentsOf: try payload.rawSlice(count: payload.remaining))
        } catch {
            throw .malformed(error)
        }
        switch chunk.position {
        case .more:
            current.nextSequence += 1
            open = current
            return nil
        case .last:
            var whole = ByteReader(current.bytes)
            return try Self.decode(chunk.kind, id: chunk.id, payload: &whole)
        }
    }

    private static func decode(
        _ kind: ForwardKind, id: UInt64, payload: inout ByteReader
    ) throws(ForwardAssemblyError) -> PeerFrame {
        do {
            switch kind {
            case .request: return .forwardRequest(try ForwardRequest(id: id, payload: &payload))
            case .response: return .forwardResponse(try ForwardResponse(id: id, payload: &payload))
            }
        } catch {
            throw .malformed(error)
        }
    }
}
