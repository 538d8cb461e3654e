import API
import NodeCore
import Primitives
import SystemIO

/// Moves a request's slow work to other threads, so that other requests don't wait for it.
extension RequestHandler {
    /// Smaller bodies are decoded on this thread, which takes a millisecond or two.
    private static let backgroundBodyBytesMin = 64 * 1_024
    /// Larger bodies are refused when memory is exhausted.
    private static let ordinaryBodyBytesMax = 4_096
    /// The memory needed to decode a body, per byte of the body.
    private static let bytesPerBodyByte = 24
    /// The memory for decoding a venue's document: from the minimum for any venue, up to a million
    /// seats.
    private static let venueBytes = 4 << 20...48 << 20

    enum BodyDecoding {
        /// The body is small enough to be decoded at once.
        case leftToCaller
        case inBackground
        /// The request was refused for lack of memory.
        case refused
    }

    /// Decodes a large body on another thread. That includes every venue, because even a short body
    /// may name a million seats.
    func decodeLargeBody(
        _ incoming: Incoming, _ body: [UInt8], from origin: Origin, at now: WallTime,
        isRepeated: Bool
    ) -> BodyDecoding {
        let isVenue = incoming.endpoint.mayCoverWholeVenue
        guard isVenue || body.count > Self.ordinaryBodyBytesMax else { return .leftToCaller }
        var bytes = body.count * Self.bytesPerBodyByte
        // A venue's size is unknown until it is decoded. So reserve the most that one can need, or
        // all spare memory if that is less. In that case a second venue is refused meanwhile.
        if isVenue {
            bytes += max(
                Self.venueBytes.lowerBound,
                min(Self.venueBytes.upperBound, memory.spareBytes - bytes)
            )
        }
        guard let grant = memory.reserve(bytes) else {
            let refusal = incoming.problemResponse(Problem(Unavailability.memoryFull))
            finish(refusal, incoming, origin, since: loop.now)
            return .refused
        }
        // A body of medium size only needed the check of memory, and is decoded on this thread.
        guard isVenue || body.count >= Self.backgroundBodyBytesMin else { return .leftToCaller }
        let decoder = decoder
        incoming.enter(.decode, at: loop.now)
        bodies.start {
            var incoming = incoming
            var random = SecureRandom()
            let decision = decoder.decode(
                &incoming, body: body, at: now, random: { random.nextUInt128() })
            return DecodedBody(decision: decision, incoming: incoming)
        } completion: { [weak self] decoded in
            self?.resume(
                with: decoded.decision, decoded.incoming, body, origin, isRepeated: isRepeated,
                keeping: grant)
        }
        return .inBackground
    }

    /// Renders a large venue's document on another thread, once for all requests that await it.
    func sendLargeDocument(_ document: LargeDocument, for request: PendingRequest, _ reply: Reply) {
        var request = request
        // Reserve memory, unless this request has some, or another is already rendering this
        // document. A write has reserved its memory in `decodeLargeBody`, so it isn't refused
        // here, after it has taken effect.
        if request.memory.isEmpty, documentWaiters[document.key] == nil {
            guard let grant = memory.reserve(document.bytesMax) else {
                return respond(to: request, with: .unavailable(.memoryFull))
            }
            request.memory = [grant]
        }
        request.incoming.enter(.respond, at: loop.now)
        documentWaiters[document.key, default: []].append((request, reply))
        let isFirstWaiter = documentWaiters[document.key]?.count == 1
        guard isFirstWaiter else { return }
        documents.start(document.write) { [weak self] bytes in
            guard let self else { return }
            renderer.keep(bytes, document.key)
            for (request, reply) in documentWaiters.removeValue(forKey: document.key) ?? [] {
                respond(to: request, with: reply)
            }
        }
    }

    /// Answers with a table, such as an export of orders. Its pages may total many megabytes, so
    /// they are joined on another thread.
    func finish(_ table: [[UInt8]], for request: PendingRequest) {
        guard table.count > 1 else { return finish(request, table.first ?? []) }
        request.incoming.enter(.respond, at: loop.now)
        documents.start {
            var rows: [UInt8] = []
            rows.reserveCapacity(table.reduce(0) { $0 + $1.count })
            for piece in table { rows += piece }
            return rows
        } completion: { [weak self] rows in
            self?.finish(request, rows)
        }
    }

    private func finish(_ request: PendingRequest, _ rows: [UInt8]) {
        finish(
            request.incoming.table(rows), request.incoming, request.origin,
            since: request.startedAt)
    }
}

/// The request handler's next step for a body that was decoded on another thread.
struct DecodedBody: Sendable {
    var decision: Decision
    var incoming: Incoming
}
