import API
import NodeCore
import Primitives
import SystemIO

/// What takes long for one request is done on other threads, so that no other one waits for it.
extension RequestHandler {
    /// Smaller bodies are read within a millisecond or two.
    private static let bodyBytesMin = 64 * 1_024

    /// Has a large body read, and that of a venue, of which a short one may name a million seats.
    /// - Returns: false for a body that is to be read at once.
    func readsAside(
        _ exchange: Exchange, _ body: [UInt8], from origin: Origin, at now: WallTime,
        isRepeated: Bool
    ) -> Bool {
        guard exchange.endpoint.takesHall || body.count >= Self.bodyBytesMin else {
            return false
        }
        let decoder = decoder
        bodies.start {
            var exchange = exchange
            var random = SecureRandom()
            let decision = decoder.decode(
                &exchange, body: body, at: now, random: { random.nextUInt128() })
            return DecodedBody(decision: decision, exchange: exchange)
        } then: { [weak self] decoded in
            self?.goOn(
                with: decoded.decision, decoded.exchange, body, origin, isRepeated: isRepeated)
        }
        return true
    }

    /// Has the document of a large hall written, once for all who wait for it.
    func sendLargeDocument(_ document: LargeDocument, for request: PendingRequest, _ reply: Reply) {
        awaited[document.key, default: []].append((request, reply))
        guard awaited[document.key]?.count == 1 else { return }
        documents.start(document.write) { [weak self] bytes in
            guard let self else { return }
            renderer.keep(bytes, document.key)
            for (request, reply) in awaited.removeValue(forKey: document.key) ?? [] {
                respond(to: request, with: reply)
            }
        }
    }

    /// Answers with a table, whose pieces may have many megabytes together.
    func finish(_ table: [[UInt8]], for request: PendingRequest) {
        guard table.count > 1 else { return finish(request, table.first ?? []) }
        documents.start {
            var rows: [UInt8] = []
            rows.reserveCapacity(table.reduce(0) { $0 + $1.count })
            for piece in table { rows += piece }
            return rows
        } then: { [weak self] rows in
            self?.finish(request, rows)
        }
    }

    private func finish(_ request: PendingRequest, _ rows: [UInt8]) {
        finish(
            request.exchange.table(rows), request.exchange, request.origin,
            since: request.startedAt)
    }
}

/// What a request handler has to do next for a request whose body was read on another thread.
struct DecodedBody: Sendable {
    var decision: Decision
    var exchange: Exchange
}
