// The client's HTTP/1.1 parser. `ResponseParser` takes bytes from a connection, and returns each
// response's head and then the parts of its body.

/// A response's head. Interim (1xx) responses are skipped by the parser.
package struct ResponseHead: Hashable, Sendable {
    /// 200…999. Not an `HTTPStatus`, because other servers use more codes.
    package let statusCode: UInt16
    package let version: HTTPVersion
    package let fields: HTTPFields
    package let framing: BodyFraming
    /// Also `close` if the body ends with the connection.
    package let persistence: ConnectionPersistence

    /// The framing by RFC 9112 §6.3.
    init(
        _ line: StatusLineScanner.StatusLine, _ fields: HTTPFields, answering method: HTTPMethod
    ) throws(HTTPParseError) {
        statusCode = line.code
        version = line.version
        self.fields = fields
        let control = try ControlFields(fields)
        let declared = try control.framing(line.version)
        let isBodiless = method == .head || line.code == 204 || line.code == 304
        framing = isBodiless ? .empty : declared ?? .untilClose
        persistence = framing == .untilClose ? .close : control.persistence(line.version)
    }
}

/// What `ResponseParser.next` has found in the bytes that have arrived.
package enum ResponseEvent: Hashable, Sendable {
    /// Everything that has arrived has been read.
    case needsMoreBytes
    case head(ResponseHead)
    /// Body bytes as they arrive, never empty.
    case bodyPart([UInt8])
    case end
    /// The message is refused. Close the connection. Every later call returns the same.
    case refused(HTTPParseError)
}

/// An incremental HTTP/1.1 response parser for clients, as strict about framing as the server's.
/// Call `next` until it returns `needsMoreBytes`.
package struct ResponseParser {
    private enum Phase {
        case line
        case fields
        case body
        case refused(HTTPParseError)
    }

    private let limits: HTTPLimits
    private var buffer = ReceiveBuffer()
    private var phase = Phase.line
    private var lineScanner = StatusLineScanner()
    private var line = StatusLineScanner.StatusLine(version: .http11, code: 0)
    private var fieldScanner = FieldScanner(from: 0)
    private var decoder = BodyDecoder()
    private var isClosed = false

    /// `limits.bodyBytesMax` bounds each response's whole body.
    package init(limits: HTTPLimits = HTTPLimits()) { self.limits = limits }

    /// Whether no part of a response has arrived. Bytes that arrive before the next request is sent
    /// would be taken for its response.
    package var isIdle: Bool {
        switch phase {
        case .line: buffer.count == 0
        case .fields, .body, .refused: false
        }
    }

    /// Takes bytes as they arrive. Once a message is refused, they are dropped.
    package mutating func feed(_ bytes: Span<UInt8>) {
        if case .refused = phase { return }
        buffer.append(bytes)
    }

    /// The server has closed the connection. That ends a body that nothing else delimits. Any other
    /// message is then incomplete.
    package mutating func receiveClose() { isClosed = true }

    /// - Parameter method: the method of the request that the current response answers.
    package mutating func next(answering method: HTTPMethod) -> ResponseEvent {
        do {
            while true {
                if let event = try advance(method) { return event }
            }
        } catch {
            phase = .refused(error)
            buffer = ReceiveBuffer()
            return .refused(error)
        }
    }

    /// One step. Nil if it led to another phase without an event.
    private mutating func advance(_ method: HTTPMethod) throws(HTTPParseError) -> ResponseEvent? {
        switch phase {
        case .line:
            guard let line = try lineScanner.scan(buffer, limits: limits) else {
                return try wait()
            }
            self.line = line
            fieldScanner = FieldScanner(from: lineScanner.cursor)
            phase = .fields
            return nil
        case .fields:
            guard try fieldScanner.scan(buffer, limits: limits) else { return try wait() }
            return try takeHead(method).map { .head($0) }
        case .body:
            return try continueBody()
        case .refused(let error):
            throw error
        }
    }

    /// Nil for an interim response, because another head follows it (RFC 9110 §15.2). 101 would
    /// change the protocol, which our requests never ask for.
    private mutating func takeHead(_ method: HTTPMethod) throws(HTTPParseError) -> ResponseHead? {
        var bytes: [UInt8] = []
        buffer.append(first: fieldScanner.cursor, to: &bytes)
        let fields = HTTPFields(bytes: bytes, lines: fieldScanner.lines)
        buffer.drop(fieldScanner.cursor)
        lineScanner = StatusLineScanner()
        fieldScanner = FieldScanner(from: 0)
        phase = .line
        guard line.code != 101 else { throw .invalidStatusLine }
        guard line.code >= 200 else { return nil }
        let head = try ResponseHead(line, fields, answering: method)
        decoder = try BodyDecoder(head.framing, bodyBytesMax: limits.bodyBytesMax)
        phase = .body
        return head
    }

    private mutating func continueBody() throws(HTTPParseError) -> ResponseEvent {
        guard !decoder.isComplete else {
            phase = .line
            return .end
        }
        var part: [UInt8] = []
        let consumed = try decoder.decode(buffer, onto: &part, limits: limits)
        buffer.drop(consumed)
        if !part.isEmpty { return .bodyPart(part) }
        if decoder.isComplete || (decoder.endsAtClose && isClosed) {
            phase = .line
            return .end
        }
        return try wait()
    }

    /// More bytes are needed. Throws if none will come.
    private func wait() throws(HTTPParseError) -> ResponseEvent {
        guard isClosed else { return .needsMoreBytes }
        // A close between two responses is no error.
        if case .line = phase, buffer.count == 0 { return .needsMoreBytes }
        throw .unexpectedEnd
    }
}

extension ResponseParser {
    /// Takes bytes as they arrive. Once a message is refused, they are dropped.
    package mutating func feed(_ bytes: [UInt8]) { feed(bytes.span) }
}
