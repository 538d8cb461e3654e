package import HTTPProtocol
import Primitives
import SystemIO

/// A live response: one to whose body the service keeps appending until the client leaves, such as
/// a stream of server-sent events.
struct LiveResponse {
    /// Bytes that were written while earlier responses were still due.
    var waiting: [UInt8]
    let framing: StreamFraming
}

/// A piece of a live body, encoded once for any number of clients.
package struct LivePiece: Sendable {
    /// The piece in both framings that a live body can have: chunked, and plain until the close.
    private let chunk: [UInt8]
    private let plain: [UInt8]

    package init(_ bytes: [UInt8]) {
        plain = bytes
        var chunk: [UInt8] = []
        StreamFraming.chunked.append(bytes, to: &chunk)
        self.chunk = chunk
    }

    package var byteCount: Int { plain.count }

    fileprivate func bytes(_ framing: StreamFraming) -> [UInt8] {
        framing == .chunked ? chunk : plain
    }
}

extension Pipeline {
    /// Responds to request `number` with a live body.
    /// - Returns: false if the client wants no body, in which case the response is complete.
    mutating func beginLive(
        _ number: UInt64, with response: HTTPResponse, date: HTTPDate
    ) -> Bool {
        var (index, writer) = awaited(number)
        writer.persistence = .close
        phase = .ending
        var head: [UInt8] = []
        let framing = writer.appendStreamHead(
            response.status, headers: response.headers, date: date, to: &head)
        responses[index] =
            framing == .omitted
            ? .ready(EncodedResponse(head: head, body: []), .close)
            : .live(LiveResponse(waiting: head, framing: framing))
        sendReady()
        return framing != .omitted
    }

    /// Writes another piece of the body.
    mutating func appendLive(_ piece: LivePiece, _ number: UInt64) {
        guard let index = index(of: number), case .live(var response) = responses[index] else {
            return
        }
        // Only the response that is first in line may write to the output.
        if index == 0 {
            output.append(piece.bytes(response.framing))
        } else {
            response.waiting += piece.bytes(response.framing)
            responses[index] = .live(response)
        }
    }

    mutating func endLive(_ number: UInt64) {
        guard let index = index(of: number), case .live(var response) = responses[index] else {
            return
        }
        response.framing.appendEnd(to: &response.waiting)
        responses[index] = .ready(EncodedResponse(head: response.waiting, body: []), .close)
        sendReady()
    }

    /// Whether the response being sent is live.
    var isLive: Bool {
        mutating get {
            if case .live? = responses.first { return true }
            return false
        }
    }

    /// How much of the body the client has yet to receive.
    mutating func liveBytesWaiting(_ number: UInt64) -> Int {
        guard let index = index(of: number), case .live(let response) = responses[index] else {
            return 0
        }
        return output.count + response.waiting.count
    }
}

extension HTTPServer {
    package var hasSpaceForLive: Bool { allowance.hasSpaceForLive }

    /// Reserves space for a live body, which `begin` uses. Returns false if there is none. The
    /// client should then retry later, because ordinary requests need space too.
    package func reserveLive() -> Bool { allowance.takeLive() }

    /// Responds to a request with a live body, which `append` writes. No further request is read
    /// from the connection, and the body eventually times out. Call `reserveLive` first. The
    /// reserved space is released when the connection closes.
    /// - Returns: false if the client has gone, or wants only the head.
    package func begin(at slot: ResponseSlot, with response: HTTPResponse) -> Bool {
        var hasBegun = false
        defer { if !hasBegun { allowance.giveBackLive() } }
        guard let connection = connection(slot.connection) else { return false }
        markDirty(connection)
        hasBegun = connection.pipeline.beginLive(slot.number, with: response, date: date)
        guard hasBegun else { return false }
        // Add 0 to 7 sixteenths to the timeout, so that clients that connected together don't
        // reconnect together.
        let sixteenths = Int64(slot.connection.generation % 8)
        let span = limits.liveTimeout.rawValue + limits.liveTimeout.rawValue / 16 * sixteenths
        connection.live = (slot, until: loop.now + Milliseconds(span))
        return true
    }

    /// Appends a piece to a live body. A client that is more than `bytesMax` behind is
    /// disconnected, so that it can't hold up the others.
    /// - Returns: false if the connection is gone.
    package func append(_ piece: LivePiece, at slot: ResponseSlot, bytesMax: Int) -> Bool {
        guard let connection = connection(slot.connection) else { return false }
        guard connection.pipeline.liveBytesWaiting(slot.number) <= bytesMax else {
            close(connection)
            return false
        }
        connection.pipeline.appendLive(piece, slot.number)
        markDirty(connection)
        return true
    }

    /// How much of a live body its client has yet to receive. Nil if the client has gone.
    package func bytesWaiting(at slot: ResponseSlot) -> Int? {
        connection(slot.connection)?.pipeline.liveBytesWaiting(slot.number)
    }

    /// Closes the connection of a body that can't be completed, so that its client notices.
    package func abandon(at slot: ResponseSlot) {
        if let connection = connection(slot.connection) { close(connection) }
    }

    /// Ends a live body, and then its connection.
    package func end(at slot: ResponseSlot) {
        guard let connection = connection(slot.connection) else { return }
        connection.pipeline.endLive(slot.number)
        markDirty(connection)
    }
}
