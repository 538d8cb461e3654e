import HTTPProtocol
import Primitives
import SystemIO
import TestSupport
import Testing

/// One connection to a stage, which sends bytes exactly as they are given.
final class WireClient {
    struct Response {
        var status: Int
        var requestID: String?
        var location: String?
        var retryAfter: String?
        var closes: Bool
        var body: JSONValue?
    }

    private let socket: StreamSocket
    private let stage: HandlerStage
    private var parser = ResponseParser()
    private var head: ResponseHead?
    private var body: [UInt8] = []
    private(set) var responses: [Response] = []
    private(set) var hasEnded = false
    /// The status of the latest response, complete or not.
    var status: Int? { head.map { Int($0.statusCode) } }

    init(_ stage: HandlerStage) throws {
        self.stage = stage
        socket = try .connected(to: stage.address)
    }

    /// Sends requests. Each is a line such as `GET /healthz`, with any body after a line feed. A
    /// request's id is `id` followed by its index in the array.
    /// - Parameters:
    ///   - key: the API key of all the requests.
    ///   - headers: further lines of each head.
    ///   - beginning: the start of one more, incomplete request.
    func send(
        _ requests: [String], id: String = "r", key: String? = nil, headers: String = "",
        beginning: String = ""
    ) throws {
        let authorization = key.map { "Authorization: Bearer \($0)\r\n" } ?? ""
        let headers = authorization + headers
        var text = ""
        for (index, request) in requests.enumerated() {
            let parts = request.split(separator: "\n", maxSplits: 1)
            let body = parts.count > 1 ? String(parts[1]) : ""
            text += "\(parts[0]) HTTP/1.1\r\nHost: a\r\nX-Request-Id: \(id)\(index)\r\n"
            text += "\(headers)Content-Length: \(body.utf8.count)\r\n\r\n\(body)"
        }
        try socket.sendAll(Array((text + beginning).utf8))
    }

    /// Ends the client's half of the connection.
    func hangUp() throws { try socket.shutdownSending() }

    /// Reads what has arrived.
    func receive() {
        var buffer = [UInt8](repeating: 0, count: 1 << 16)
        while !hasEnded {
            switch try? socket.receiveBytes(into: &buffer) {
            case .bytes(let count)?: parse(buffer[..<count])
            case .wouldBlock?: return
            case .closed?, nil: hasEnded = true
            }
        }
    }

    /// Runs the node until the given total of responses has arrived.
    @discardableResult
    func await(
        _ count: Int, sourceLocation: SourceLocation = #_sourceLocation
    ) -> [Response] {
        stage.iterate(sourceLocation: sourceLocation) {
            receive()
            return responses.count >= count || hasEnded
        }
        #expect(responses.count >= count, sourceLocation: sourceLocation)
        return responses
    }

    private func parse(_ bytes: ArraySlice<UInt8>) {
        parser.feed(Array(bytes))
        while true {
            switch parser.next(answering: .get) {
            case .needsMoreBytes, .refused: return
            case .head(let next): (head, body) = (next, [])
            case .bodyPart(let part): body += part
            case .end:
                guard let head else { return }
                responses.append(
                    Response(
                        status: Int(head.statusCode), requestID: head.fields.text("request-id"),
                        location: head.fields.text("location"),
                        retryAfter: head.fields.text("retry-after"),
                        closes: head.persistence == .close,
                        body: try? JSONValue(parsing: body)))
            }
        }
    }
}
