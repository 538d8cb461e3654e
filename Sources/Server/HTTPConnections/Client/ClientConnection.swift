import HTTPProtocol
import Primitives
import SystemIO

/// One of an `HTTPClient`'s connections. It carries one request and its response at a time.
final class ClientConnection {
    /// In the comments, an arrow names the phases that can follow.
    enum Phase {
        /// Abandoned at the deadline. → idle, closed
        case connecting(until: MonotonicTime)
        /// → exchanging, closed
        case idle
        /// A request is sent, or being sent. → idle, closed
        case exchanging(RoundTrip)
        case closed
    }

    /// Nil for a `Tunnel`, which is a connection that libcurl makes.
    let address: SocketAddress?
    /// The server's addresses that are tried next if this one fails.
    let fallbackAddresses: ArraySlice<SocketAddress>
    let socket: StreamSocket
    /// This socket's share of the process's limit on descriptors. It is given back when this object
    /// is released, which also closes the socket.
    var loan: ConnectionAllowance.Loan?
    /// Its index among its client's connections.
    var slot = 0
    var registration: Registration?
    // Exclusivity isn't checked, because changing these values never calls back into the client.
    // `phase` holds the caller's closures, but the client keeps the round trip alive meanwhile.
    @exclusivity(unchecked) var phase: Phase
    @exclusivity(unchecked) var parser: ResponseParser
    var output = OutputBuffer(byteLimit: 1 << 20)
    @exclusivity(unchecked) var head: ResponseHead?
    @exclusivity(unchecked) var body: [UInt8] = []
    /// The beginning of the current response, up to `statusBytes`.
    @exclusivity(unchecked) var firstBytes: [UInt8] = []
    /// Whether an earlier round trip was completed on this connection.
    var hasBeenUsed = false

    /// The length of `HTTP/1.1 200`.
    static let statusBytes = 12
    /// When it last became idle.
    var releasedAt = MonotonicTime.zero

    init(
        to address: SocketAddress?, else others: ArraySlice<SocketAddress>,
        socket: consuming StreamSocket, limits: HTTPLimits, connectUntil: MonotonicTime
    ) {
        self.address = address
        self.fallbackAddresses = others
        self.socket = socket
        parser = ResponseParser(limits: limits)
        phase = .connecting(until: connectUntil)
    }

    func isOverdue(at now: MonotonicTime) -> Bool {
        switch phase {
        case .connecting(let deadline): deadline <= now
        case .exchanging(let trip): trip.deadline <= now
        case .idle, .closed: false
        }
    }

    /// Replaces a malformed response with one that has its status and nothing else, for
    /// `HTTPClient.trustsStatusLine`. This is done only once per response.
    /// - Returns: whether the response was replaced.
    func keepOnlyStatus() -> Bool {
        guard firstBytes.count == Self.statusBytes else { return false }
        let response = firstBytes + " \r\nContent-Length: 0\r\nConnection: close\r\n\r\n".utf8
        // Shorten `firstBytes`, so that the guard above fails if the replacement is malformed too.
        firstBytes.removeLast()
        body = []
        parser = ResponseParser(limits: HTTPLimits())
        parser.feed(response.span)
        return true
    }

    /// Why connecting has failed, if it has. Call it once, when the socket is first ready.
    func connectError() -> String? {
        do {
            try socket.connectionResult()
            let isTunnel = address == nil
            guard isTunnel else { return nil }
            // A tunnel first sends one byte if it has connected, or else the reason as text.
            var report = [UInt8](repeating: 0, count: 256)
            guard case .bytes(let count) = try socket.receiveBytes(into: &report) else {
                return "the connection could not be made"
            }
            return report[0] == Tunnel.established
                ? nil : String(decoding: report[..<count], as: UTF8.self)
        } catch {
            return "\(error)"
        }
    }

    /// Whether another request may follow. That needs keep-alive, and nothing left to send or read.
    func isReusable(after head: ResponseHead) -> Bool {
        head.persistence == .keepAlive && parser.isIdle && output.isEmpty
    }
}
