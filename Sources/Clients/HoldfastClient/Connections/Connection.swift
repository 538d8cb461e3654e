import Foundation
import HTTPProtocol

/// One HTTP/1.1 connection, which never blocks once it is made. libcurl only carries its bytes,
/// because libcurl's own HTTP sends a request again, unseen, if a kept connection dies.
///
/// The thread that connects hands it to the pool's thread, and no other thread uses it.
final class Connection: @unchecked Sendable {
    enum Progress {
        case waiting
        case answered(HoldfastResponse, isReusable: Bool)
        /// The connection has ended, or has delivered something other than a response.
        case broken
    }

    /// The answer for a venue includes all of its seats.
    private static let bodyBytesMax = 256 * 1_024 * 1_024
    /// The most that one TLS record holds.
    private static let readBytesMax = 16 * 1_024

    let origin: String
    let socket: Int32
    private let curl: Libcurl
    private let handle: Libcurl.Handle
    private var parser = ResponseParser(limits: .foreign(bodyBytesMax: bodyBytesMax))
    /// Nil while no request is under way. The parser only needs to tell HEAD from the others.
    private var method: HTTPMethod?
    private var unsent: ArraySlice<UInt8> = []
    private var head: ResponseHead?
    private var body = Data()

    /// Blocks until the connection is made.
    init(to origin: String, with curl: Libcurl) throws {
        (handle, socket) = try curl.connect(to: origin)
        self.origin = origin
        self.curl = curl
        // A child process would keep the connection open after its attempt was abandoned.
        _ = fcntl(socket, F_SETFD, FD_CLOEXEC)
    }

    func close() {
        // Resets the connection. Otherwise the kernel would go on sending an abandoned request.
        var reset = linger(l_onoff: method == nil ? 0 : 1, l_linger: 0)
        setsockopt(socket, SOL_SOCKET, SO_LINGER, &reset, socklen_t(MemoryLayout<linger>.size))
        curl.close(handle)
    }

    /// What to wait for before `advance`.
    var interest: pollfd {
        pollfd(fd: socket, events: Int16(unsent.isEmpty ? POLLIN : POLLIN | POLLOUT), revents: 0)
    }

    func begin(_ request: HoldfastRequest, to url: HTTPURL) {
        let target = Substring(request.url.absoluteString.utf8.dropFirst(origin.utf8.count))
        var text = "\(request.method) \(target) HTTP/1.1\r\nHost: \(url.authority.text)\r\n"
        for (name, value) in request.headers { text += "\(name): \(value)\r\n" }
        if request.body != nil || request.method != "GET" {
            text += "Content-Length: \(request.body?.count ?? 0)\r\n"
        }
        unsent = ArraySlice((text + "\r\n").utf8) + (request.body ?? Data())
        method = request.method == "HEAD" ? .head : .get
        send()
    }

    /// Sends and receives what the socket allows.
    func advance(until deadline: ContinuousClock.Instant) -> Progress {
        send()
        var bytes = [UInt8](repeating: 0, count: Self.readBytesMax)
        // TLS may hold decrypted bytes that `poll` knows nothing of, so read until none remain.
        while true {
            var count = 0
            let code = bytes.withUnsafeMutableBytes {
                curl.receive(handle, $0.baseAddress, $0.count, &count)
            }
            if code == Libcurl.again { return .waiting }
            guard code == 0, let method else { return .broken }
            if count == 0 { parser.receiveClose() }
            parser.feed(bytes.span.extracting(first: count))
            if let progress = parse(answering: method) { return progress }
            if count == 0 || .now > deadline { return .broken }
        }
    }

    /// Ignores errors, because a server may answer and close before it has read the whole request.
    private func send() {
        guard !unsent.isEmpty else { return }
        var count = 0
        let code = unsent.withUnsafeBytes { curl.send(handle, $0.baseAddress, $0.count, &count) }
        if code == 0 { unsent = unsent.dropFirst(count) }
    }

    /// Nil if more bytes are needed.
    private func parse(answering method: HTTPMethod) -> Progress? {
        while true {
            switch parser.next(answering: method) {
            case .needsMoreBytes: return nil
            case .refused: return .broken
            case .head(let head): self.head = head
            case .bodyPart(let part): body.append(contentsOf: part)
            case .end: return head.map(finish) ?? .broken
            }
        }
    }

    private func finish(_ head: ResponseHead) -> Progress {
        // Without a length, only the content shows whether the response was cut off.
        if head.framing == .untilClose, head.fields.text("content-type")?.contains("json") == true,
            (try? JSONSerialization.jsonObject(with: body)) == nil
        {
            return .broken
        }
        let headers = head.fields.all.map {
            (String(decoding: $0.name, as: UTF8.self), String(decoding: $0.value, as: UTF8.self))
        }
        let response = HoldfastResponse(status: Int(head.statusCode), headers: headers, body: body)
        let isReusable = head.persistence == .keepAlive && parser.isIdle && unsent.isEmpty
        method = nil
        body = Data()
        return .answered(response, isReusable: isReusable)
    }
}
