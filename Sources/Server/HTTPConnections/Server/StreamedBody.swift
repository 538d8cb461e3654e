import HTTPProtocol
import Primitives
package import SystemIO

/// A response's body that another thread produces while the client receives it.
package struct StreamedBody: Sendable {
    let pipe: BytePipe
    let bytes: Int?

    /// - Parameters:
    ///   - pipe: the server's loop is its receiver. If the pipe fails or ends at the wrong length,
    ///     the connection is closed, which tells the client that data is missing.
    ///   - bytes: the body's length, or nil if it isn't known in advance.
    package init(from pipe: BytePipe, bytes: Int?) {
        self.pipe = pipe
        self.bytes = bytes
    }
}

/// A response with a streamed body, until its last byte is in the output.
struct StreamedResponse {
    /// Empty once it is sent.
    var head: [UInt8]
    let pipe: BytePipe
    let framing: StreamFraming
    let persistence: ConnectionPersistence
    var bytesLeft: Int?
}

extension Pipeline {
    /// The result of `receiveBody`.
    enum BodyProgress {
        case none
        /// More of the body, or its end, is in the output.
        case moved
        /// The rest of the body will never arrive.
        case failed
    }

    /// How much of a body may wait in the output.
    private static let bodyBytesAheadMax = 512 * 1_024

    /// Responds to request `number` with a streamed body.
    mutating func respond(
        to number: UInt64, with response: HTTPResponse, _ body: StreamedBody, date: HTTPDate
    ) {
        let (index, writer) = awaited(number)
        var head: [UInt8] = []
        let framing = writer.appendStreamHead(
            response.status, headers: response.headers, bodyBytes: body.bytes, date: date,
            to: &head)
        if framing == .omitted {
            body.pipe.abandon()
            responses[index] = .ready(EncodedResponse(head: head, body: []), writer.persistence)
        } else {
            responses[index] = .streamed(
                StreamedResponse(
                    head: head, pipe: body.pipe, framing: framing,
                    persistence: framing == .untilClose ? .close : writer.persistence,
                    bytesLeft: body.bytes))
        }
        sendReady()
    }

    /// Moves the available part of the first response's body to the output, as far as there is
    /// space.
    mutating func receiveBody() -> BodyProgress {
        guard case .streamed(var response)? = responses.first else { return .none }
        var progress = BodyProgress.none
        while output.count < Self.bodyBytesAheadMax {
            switch response.pipe.next() {
            case .bytes(let piece):
                if let left = response.bytesLeft {
                    guard piece.count <= left else { return .failed }
                    response.bytesLeft = left - piece.count
                }
                output.append { response.framing.append(piece, to: &$0) }
                progress = .moved
            case .nothing:
                responses[0] = .streamed(response)
                return progress
            case .end:
                let isCutShort = (response.bytesLeft ?? 0) != 0
                if isCutShort { return .failed }
                output.append { response.framing.appendEnd(to: &$0) }
                removeFirst(response.persistence)
                sendReady()
                return .moved
            case .failed:
                return .failed
            }
        }
        responses[0] = .streamed(response)
        return progress
    }

    /// Whether any response has an unfinished streamed body.
    var isStreaming: Bool {
        phase != .closed
            && responses.contains { response in
                if case .streamed = response { return true }
                return false
            }
    }

    /// Tells the threads that produce the bodies that the receiver is gone.
    func abandonBodies() {
        for case .streamed(let response) in responses { response.pipe.abandon() }
    }
}
