import Primitives

// The server's HTTP/1.1 parser. `RequestParser` takes bytes from a connection, and returns each
// request's head and then its body.

/// What `RequestParser.next` has found in the bytes that have arrived.
package enum RequestEvent: Hashable, Sendable {
    /// Everything that has arrived has been read.
    case needsMoreBytes
    /// A head. The server may now set another limit for the body (`bodyBytesMax`).
    case head(RequestHead)
    /// The client waits for `100 Continue`. Follows a `head` whose declared length is within the
    /// limit, even if body bytes have already arrived.
    case continueExpected
    /// The whole body, which may be empty. Exactly one follows each head.
    case body([UInt8])
    /// The message is refused. Answer with the error's status and close the connection. Every later
    /// call returns the same.
    case refused(HTTPParseError)
}

/// An incremental HTTP/1.1 request parser (RFC 9112): bytes in, events out. The events don't depend
/// on how the bytes were split on arrival. Call `next` until it returns `needsMoreBytes`. If you
/// stop sooner, because there is enough work, don't call `feed` until you continue. Memory is
/// then bounded by the limits of head and body, and the bytes of one `feed`.
package struct RequestParser {
    private enum Phase {
        case line
        case fields
        /// The head was returned. The body's limit may still change.
        case accepted
        case body
        case refused(HTTPParseError)
    }

    /// The largest body that the current request may have, in bytes. Set it between `head` and the
    /// next call. Each request starts with the value of `HTTPLimits`.
    package var bodyBytesMax: Int

    private let limits: HTTPLimits
    private var buffer = ReceiveBuffer()
    private var phase = Phase.line
    private var lineScanner = RequestLineScanner()
    private var line = RequestLine(method: .unknown, target: 0..<0, version: .http11)
    private var fieldScanner = FieldScanner(from: 0)
    private var framing = BodyFraming.empty
    private var expectation = RequestHead.Expectation.none
    private var decoder = BodyDecoder()
    private var body: [UInt8] = []
    private var spare = SpareArrays()

    /// The arrays of the last request, kept for reuse if they are small. That request has usually
    /// been answered when the next one arrives, which then needs no allocation.
    private struct SpareArrays {
        static let bytesMax = 1_024
        var head: [UInt8] = []
        var lines: [HTTPFields.Line] = []
        var body: [UInt8] = []
    }

    package init(limits: HTTPLimits = HTTPLimits()) {
        self.limits = limits
        bodyBytesMax = limits.bodyBytesMax
    }

    /// Whether no part of a request has arrived, so that the connection can be closed without loss.
    package private(set) var isIdle = true

    /// Bytes that have arrived, and that no event has returned yet.
    package var heldBytes: Int { buffer.count + body.count }

    /// Takes bytes as they arrive. Once a message is refused, they are dropped.
    package mutating func feed(_ bytes: Span<UInt8>) {
        if case .refused = phase { return }
        buffer.append(bytes)
        if !bytes.isEmpty { isIdle = false }
    }

    /// Frees the memory that is only kept for the next request.
    package mutating func freeSpareMemory() { spare = SpareArrays() }

    package mutating func next() -> RequestEvent {
        do {
            while true {
                if let event = try advance() { return event }
            }
        } catch {
            phase = .refused(error)
            buffer = ReceiveBuffer()
            body = []
            return .refused(error)
        }
    }

    /// One step. Nil if it led to another phase without an event.
    private mutating func advance() throws(HTTPParseError) -> RequestEvent? {
        switch phase {
        case .line:
            guard let line = try lineScanner.scan(buffer, limits: limits) else {
                return .needsMoreBytes
            }
            self.line = line
            fieldScanner = FieldScanner(from: lineScanner.cursor, lines: spare.lines.recycle())
            phase = .fields
            return nil
        case .fields:
            guard try fieldScanner.scan(buffer, limits: limits) else { return .needsMoreBytes }
            return .head(try takeHead())
        case .accepted:
            return try startBody()
        case .body:
            return try continueBody()
        case .refused(let error):
            throw error
        }
    }

    private mutating func takeHead() throws(HTTPParseError) -> RequestHead {
        var bytes = spare.head.recycle()
        buffer.append(first: fieldScanner.cursor, to: &bytes)
        let fields = HTTPFields(bytes: bytes, lines: fieldScanner.lines)
        let head = try RequestHead(line: line, fields: fields)
        if bytes.count <= SpareArrays.bytesMax {
            spare.head = bytes
            spare.lines = fields.lines
        }
        buffer.drop(fieldScanner.cursor)
        fieldScanner = FieldScanner(from: 0)
        lineScanner = RequestLineScanner()
        framing = head.framing
        expectation = head.expectation
        bodyBytesMax = limits.bodyBytesMax
        phase = .accepted
        return head
    }

    private mutating func startBody() throws(HTTPParseError) -> RequestEvent? {
        decoder = try BodyDecoder(framing, bodyBytesMax: bodyBytesMax)
        body = spare.body.recycle()
        phase = .body
        switch (expectation, framing) {
        case (.continue, .length), (.continue, .chunked): return .continueExpected
        case (.none, _), (.continue, .empty), (.continue, .untilClose): return nil
        }
    }

    private mutating func continueBody() throws(HTTPParseError) -> RequestEvent {
        let consumed = try decoder.decode(buffer, onto: &body, limits: limits)
        buffer.drop(consumed)
        guard decoder.isComplete else { return .needsMoreBytes }
        phase = .line
        isIdle = buffer.count == 0
        if body.count <= SpareArrays.bytesMax { spare.body = body }
        defer { body = [] }
        return .body(body)
    }
}

extension RequestParser {
    /// Takes bytes as they arrive. Once a message is refused, they are dropped.
    package mutating func feed(_ bytes: [UInt8]) { feed(bytes.span) }
}
