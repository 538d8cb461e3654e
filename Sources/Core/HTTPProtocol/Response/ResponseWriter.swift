import Primitives

/// Writes responses in wire form. It adds Content-Length, Transfer-Encoding, Date and Connection,
/// so that no caller can frame a message in two ways.
package struct ResponseWriter: Hashable, Sendable {
    /// The request's method. A response to HEAD has the length of the body but not the body.
    package var method: HTTPMethod
    /// The request's version. A 1.0 client needs `Connection: keep-alive`, and gets no chunks.
    package var version: HTTPVersion
    /// Whether the connection is kept after the response.
    package var persistence: ConnectionPersistence

    package init(
        method: HTTPMethod, version: HTTPVersion, persistence: ConnectionPersistence
    ) {
        self.method = method
        self.version = version
        self.persistence = persistence
    }

    /// For the response to a request whose head could not be read.
    package static var forUnreadRequest: ResponseWriter {
        ResponseWriter(method: .unknown, version: .http11, persistence: .close)
    }

    /// The interim response that lets a waiting client send its body (RFC 9110 §10.1.1).
    package static func appendContinue(to output: inout [UInt8]) {
        output.append("HTTP/1.1 100 Continue\r\n\r\n")
    }

    /// Appends a whole response.
    package func append(_ response: HTTPResponse, date: HTTPDate, to output: inout [UInt8]) {
        output.reserveCapacity(
            output.count + 160 + response.headers.bytes.count + response.body.count)
        appendHead(of: response, date: date, to: &output)
        output.append(contentsOf: body(of: response))
    }

    /// Appends everything before `body(of:)`, for a body so large that it is sent without a copy.
    package func appendHead(
        of response: HTTPResponse, date: HTTPDate, to output: inout [UInt8]
    ) {
        invariant(
            response.body.isEmpty || !response.status.forbidsBody,
            "ResponseWriter: \(response.status.rawValue) with \(response.body.count) body bytes")
        appendStart(response.status, response.headers, date, to: &output)
        // RFC 9110 §8.6 forbids the length in a 204. In a 304 it would be that of a 200's body.
        if !response.status.forbidsBody {
            Self.appendLength(response.body.count, to: &output)
        }
        output.appendLineEnd()
    }

    /// The body as it is sent. Empty for HEAD.
    package func body(of response: HTTPResponse) -> [UInt8] {
        method == .head ? [] : response.body
    }

    /// Appends the head of a response whose body is sent in pieces, such as a backup.
    /// - Parameter bodyBytes: the size of all pieces together, if known.
    /// - Returns: how to frame the pieces. After `untilClose`, the caller must close the
    ///   connection.
    package func appendStreamHead(
        _ status: HTTPStatus, headers: HeaderBlock, bodyBytes: Int? = nil, date: HTTPDate,
        to output: inout [UInt8]
    ) -> StreamFraming {
        invariant(!status.forbidsBody, "ResponseWriter: a stream with \(status.rawValue)")
        let framing = StreamFraming(method, version, bodyBytes: bodyBytes)
        var writer = self
        if framing == .untilClose { writer.persistence = .close }
        writer.appendStart(status, headers, date, to: &output)
        if framing == .chunked { output.append("Transfer-Encoding: chunked\r\n") }
        if let bodyBytes { Self.appendLength(bodyBytes, to: &output) }
        output.appendLineEnd()
        return framing
    }

    private static func appendLength(_ bytes: Int, to output: inout [UInt8]) {
        output.appendText(countMax: 18 + TextCursor.decimalLengthMax) { text in
            text.put("Content-Length: ")
            text.put(decimal: bytes)
            text.put("\r\n")
        }
    }

    private func appendStart(
        _ status: HTTPStatus, _ headers: HeaderBlock, _ date: HTTPDate, to output: inout [UInt8]
    ) {
        let reason = status.reason
        let variableCount = reason.utf8CodeUnitCount + date.line.count + headers.bytes.count
        // 40 bytes are enough for the fixed texts and the status code.
        output.appendText(countMax: 40 + variableCount) { text in
            text.put("HTTP/1.1 ")
            text.put(decimal: status.rawValue)
            text.put(" ")
            text.put(reason)
            // This begins with the line break that ends the status line.
            text.put(date.line)
            switch (persistence, version) {
            case (.close, _): text.put("Connection: close\r\n")
            case (.keepAlive, .http10): text.put("Connection: keep-alive\r\n")
            case (.keepAlive, .http11): break
            }
            text.put(headers.bytes)
        }
    }
}

/// How the pieces of a streamed response are delimited.
package enum StreamFraming: Hashable, Sendable {
    case chunked
    /// The head states the number of bytes.
    case counted
    /// The body ends with the connection, for 1.0 clients, which don't know chunks.
    case untilClose
    /// All pieces are dropped, because this is the response to HEAD.
    case omitted

    init(_ method: HTTPMethod, _ version: HTTPVersion, bodyBytes: Int?) {
        switch (method, version) {
        case (.head, _): self = .omitted
        case (_, _) where bodyBytes != nil: self = .counted
        case (_, .http10): self = .untilClose
        case (_, .http11): self = .chunked
        }
    }

    /// Appends a piece. An empty piece writes nothing, because an empty chunk would end the body.
    package func append(_ piece: [UInt8], to output: inout [UInt8]) {
        guard !piece.isEmpty else { return }
        switch self {
        case .chunked:
            output.append(contentsOf: String(piece.count, radix: 16).utf8)
            output.appendLineEnd()
            output.append(contentsOf: piece)
            output.appendLineEnd()
        case .counted, .untilClose:
            output.append(contentsOf: piece)
        case .omitted:
            break
        }
    }

    /// Ends the body. With `untilClose`, the connection must be closed as well.
    package func appendEnd(to output: inout [UInt8]) {
        switch self {
        case .chunked: output.append("0\r\n\r\n")
        case .counted, .untilClose, .omitted: break
        }
    }
}
