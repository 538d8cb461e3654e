package import HTTPProtocol
package import Primitives
package import SystemIO

/// An HTTP/1.1 client for one server, on an event loop. It has a bounded pool of keep-alive
/// connections with one request at a time on each, and queues other requests in order. By
/// default it never retries, because only the caller knows whether that is safe. Use it only on the
/// loop's thread.
package final class HTTPClient {
    private let loop: EventLoop
    /// The server's addresses. A new connection goes to the first one that accepts it. If there are
    /// none, every request fails as not sent.
    package var addresses: [SocketAddress]
    /// The address that accepted the last connection. It is tried first.
    private var lastAddress: SocketAddress?
    /// How to find the server. Nil if the owner provides `addresses`.
    private var route: ServerURL.Route?
    /// Whether a request is sent again if a kept connection closes before any byte of the response.
    /// The server has then most likely closed it as idle. Set this only for idempotent requests.
    package var resendsOnStaleConnection = false
    /// Whether a response that is malformed after its status line counts as one without a body.
    package var trustsStatusLine = false
    /// A connection that was idle for longer is closed.
    package var idleMax: Milliseconds?
    /// If set, each connection borrows its descriptor here. Requests wait while none can be spared.
    package var allowance: ConnectionAllowance?
    /// Fails all requests early if the server falls silent. A request that was sent may still take
    /// effect.
    package var silenceWatch: SilenceWatch?
    private let limits: HTTPLimits
    private let connectionsMax: Int
    private let waitingMax: Int
    private let connectTimeout: Milliseconds

    private var connections: [ClientConnection] = []
    /// Used last in, first out, so that surplus connections reach the server's idle timeout.
    private var idle: [ClientConnection] = []
    private(set) var connectingCount = 0
    private var waiting = WaitingTrips()
    private var receiveBuffer = [UInt8](repeating: 0, count: 64 * 1_024)
    private var sweepTimer: TimerID?

    /// How often deadlines are checked.
    private static var sweepInterval: Milliseconds { Milliseconds(50) }

    /// The limit on connections that are being opened. Hundreds in one iteration would hold up the
    /// loop's other work, such as heartbeats. And a fast server may not need them all.
    private static var connectingMax: Int { 64 }

    /// A tunnel (a connection through libcurl) also has to resolve a name and do a TLS handshake.
    private static var tunnelTimeout: Milliseconds { .seconds(15) }

    /// The limit on TLS handshakes at once. Each takes several milliseconds of processor time. If
    /// hundreds share the processor, none ends soon, and they slow down the open connections. The
    /// limit rises with the pool's size, because a large pool that still needs connections has a
    /// slow server, and must grow faster.
    private var tunnelsOpeningMax: Int {
        max(8, (connections.count - connectingCount) / 16)
    }

    /// A handshake that takes longer waits for the network, and must not hold up new ones.
    private static var handshakeTime: Milliseconds { Milliseconds(500) }

    /// - Parameters:
    ///   - connectionsMax: the limit on open connections.
    ///   - waitingMax: requests that may wait for a connection. Any more fail as not sent.
    ///   - connectTimeout: for all addresses together, if there are no more than three.
    package init(
        loop: EventLoop, addresses: [SocketAddress], connectionsMax: Int, waitingMax: Int,
        connectTimeout: Milliseconds = .seconds(3), limits: HTTPLimits = HTTPLimits()
    ) {
        self.loop = loop
        self.addresses = addresses
        self.connectionsMax = connectionsMax
        self.waitingMax = waitingMax
        self.connectTimeout = connectTimeout
        self.limits = limits
        scheduleSweep()
    }

    package convenience init(
        loop: EventLoop, server: ServerURL, connectionsMax: Int, waitingMax: Int,
        limits: HTTPLimits = HTTPLimits()
    ) {
        self.init(
            loop: loop, addresses: [], connectionsMax: connectionsMax, waitingMax: waitingMax,
            limits: limits)
        route = server.route
        // Firewalls and NAT routers forget idle connections silently.
        idleMax = .seconds(30)
    }

    /// Completions of pending requests are not called.
    deinit {
        if let sweepTimer { loop.cancel(sweepTimer) }
        for connection in connections { close(connection) }
    }

    /// Sends a request. `completion` is called once, with the response or an error. It is never
    /// called before this function returns.
    /// - Parameters:
    ///   - timeout: for the whole response, or for its start if it is streamed. The wait for a free
    ///     connection is timed separately, because with a shared timeout an overloaded server would
    ///     finish nothing in time.
    ///   - stream: receives the body of a 200.
    package func send(
        _ request: HTTPRequest, timeout: Milliseconds, into stream: BodyStream? = nil,
        completion: @escaping (Result<ClientResponse, HTTPClientError>) -> Void
    ) {
        let trip = RoundTrip(
            request: request, timeout: timeout, deadline: loop.now + timeout, stream: stream,
            completion: completion)
        guard waiting.count < waitingMax else {
            return failLater(trip, .notSent(reason: "too many requests are waiting"))
        }
        waiting.append(trip)
        dispatch()
    }

    /// How many requests have no response yet.
    package var requestsInFlight: Int {
        waiting.count + connections.count - connectingCount - idle.count
    }

    /// Whether every request that is in flight still waits for a connection.
    package var hasSentNothing: Bool { requestsInFlight == waiting.count }

    // MARK: connections

    private func dispatch() {
        while waiting.count > 0 {
            if let connection = takeIdle() {
                if let trip = waiting.popFirst() { start(trip, on: connection) }
                continue
            }
            guard connections.count < connectionsMax,
                connectingCount < min(waiting.count, Self.connectingMax)
            else { return }
            if case .tunnel? = route, !mayOpenTunnel { return }
            let loan = allowance?.borrow()
            guard allowance == nil || loan != nil else { return }
            if let reason = beginConnection(on: loan) { return failWaiting(reason) }
        }
    }

    private var mayOpenTunnel: Bool {
        // Count only the handshakes that began within the last `handshakeTime`. A connection stores
        // only its deadline, which is `tunnelTimeout` after it began.
        let recentDeadlineMin = loop.now + (Self.tunnelTimeout - Self.handshakeTime)
        let opening = connections.count {
            if case .connecting(let until) = $0.phase { until > recentDeadlineMin } else { false }
        }
        return opening < tunnelsOpeningMax
    }

    /// Begins to open a connection. Returns the reason if that is impossible.
    private func beginConnection(on loan: ConnectionAllowance.Loan?) -> String? {
        do {
            switch route {
            case nil: break
            case .addresses(let known): addresses = known.latest(at: loop.now)
            case .name(let name): addresses = try SocketAddress.resolve(name)
            case .tunnel(let origin, let address):
                try openTunnel(to: origin, at: address).loan = loan
                return nil
            }
            guard !addresses.isEmpty else { return "the server's address isn't known" }
            try connect(to: addresses.preferring(lastAddress)[...])?.loan = loan
            return nil
        } catch {
            return "\(error)"
        }
    }

    /// Fails the waiting requests after a failed connect, unless another connection will become
    /// free for them.
    private func failWaiting(_ reason: String) {
        guard connections.isEmpty else { return }
        for trip in waiting.removeAll() { failLater(trip, .notSent(reason: reason)) }
    }

    /// Takes the most recently used connection. A server may close an idle connection before the
    /// loop reports it, so each one is checked to avoid losing a request.
    private func takeIdle() -> ClientConnection? {
        closeSurplus()
        while let connection = idle.popLast() {
            if case .wouldBlock? = try? connection.socket.receiveBytes(into: &receiveBuffer) {
                return connection
            }
            close(connection)
        }
        return nil
    }

    /// Begins to connect to the first address that doesn't fail at once. If that attempt fails
    /// later, the remaining addresses are tried.
    private func connect(
        to addresses: ArraySlice<SocketAddress>
    ) throws(SystemError) -> ClientConnection? {
        var others = addresses
        while let address = others.popFirst() {
            do {
                return try connect(to: address, else: others)
            } catch {
                guard !others.isEmpty else { throw error }
            }
        }
        return nil
    }

    private func connect(
        to address: SocketAddress, else others: ArraySlice<SocketAddress>
    ) throws(SystemError) -> ClientConnection {
        let timeout = Milliseconds(connectTimeout.rawValue / Int64(min(addresses.count, 3)))
        let connection = ClientConnection(
            to: address, else: others, socket: try .connect(to: address), limits: limits,
            connectUntil: loop.now + timeout)
        try watch(connection, for: .write)
        return connection
    }

    private func openTunnel(
        to origin: String, at address: SocketAddress?
    ) throws(SystemError) -> ClientConnection {
        let connection = ClientConnection(
            to: nil, else: [],
            socket: try Tunnel.open(to: origin, at: address, timeout: Self.tunnelTimeout),
            limits: limits, connectUntil: loop.now + Self.tunnelTimeout)
        try watch(connection, for: .read)
        return connection
    }

    private func watch(_ connection: ClientConnection, for interest: Interest) throws(SystemError) {
        connection.registration = try loop.register(
            connection.socket.descriptor, for: interest
        ) { [unowned self, unowned connection] readiness in
            handle(readiness, connection)
        }
        connection.slot = connections.count
        connections.append(connection)
        connectingCount += 1
    }

    private func handle(_ readiness: Readiness, _ connection: ClientConnection) {
        switch connection.phase {
        case .connecting:
            connected(connection)
        case .idle:
            // The server has closed it, or sent bytes without a request.
            if let index = idle.firstIndex(where: { $0 === connection }) { idle.remove(at: index) }
            close(connection)
        case .exchanging:
            if readiness.intersects(.write) { flush(connection) }
            if readiness.intersects(.read) || readiness.intersects(.failed) {
                readResponses(connection)
            }
        case .closed:
            break
        }
    }

    private func connected(_ connection: ClientConnection) {
        if let reason = connection.connectError() { return giveUp(connection, reason: reason) }
        connectingCount -= 1
        lastAddress = connection.address
        release(connection)
        dispatch()
    }

    /// Tries the next address after this one didn't accept the connection.
    private func giveUp(_ connection: ClientConnection, reason: String) {
        close(connection)
        if let next = try? connect(to: connection.fallbackAddresses) {
            next.loan = connection.loan
            return
        }
        guard connections.isEmpty else { return }
        for trip in waiting.removeAll() { trip.fail(.notSent(reason: reason)) }
    }

    private func release(_ connection: ClientConnection) {
        connection.phase = .idle
        connection.releasedAt = loop.now
        idle.append(connection)
        setInterest(connection)
    }

    /// Closes a connection. The caller must already have removed it from `idle`.
    private func close(_ connection: ClientConnection) {
        switch connection.phase {
        case .closed: return
        case .connecting: connectingCount -= 1
        case .idle, .exchanging: break
        }
        connection.phase = .closed
        if let registration = connection.registration { loop.deregister(registration) }
        connections.swapAt(connection.slot, connections.count - 1)
        connections[connection.slot].slot = connection.slot
        connections.removeLast()
    }

    private func setInterest(_ connection: ClientConnection) {
        guard let registration = connection.registration else { return }
        loop.modify(registration, for: connection.output.isEmpty ? .read : [.read, .write])
    }

    // MARK: round trips

    private func start(_ trip: RoundTrip, on connection: ClientConnection) {
        trip.deadline = loop.now + trip.timeout
        connection.phase = .exchanging(trip)
        connection.firstBytes.removeAll(keepingCapacity: true)
        connection.output.append { trip.request.append(to: &$0) }
        let requestBytes = connection.output.count
        do {
            _ = try connection.output.flush(to: connection.socket)
            setInterest(connection)
        } catch {
            // The request counts as not sent only if none of its bytes has left.
            guard connection.output.count == requestBytes else { return stopSending(connection) }
            close(connection)
            failLater(trip, .notSent(reason: "\(error)"))
        }
    }

    private func flush(_ connection: ClientConnection) {
        // There is space again, so the server is taking a large request.
        silenceWatch?.didHearFromServer()
        do {
            _ = try connection.output.flush(to: connection.socket)
            setInterest(connection)
        } catch {
            stopSending(connection)
        }
    }

    /// Handles a server that has stopped reading the request. It may have responded first, so the
    /// connection is still read.
    private func stopSending(_ connection: ClientConnection) {
        connection.output.removeAll()
        setInterest(connection)
    }

    private func readResponses(_ connection: ClientConnection) {
        let received: Received
        do {
            received = try connection.socket.receiveBytes(into: &receiveBuffer)
        } catch {
            return lose(connection, reason: "\(error)")
        }
        switch received {
        case .wouldBlock:
            return
        case .closed:
            // The close may mark the end of the body.
            connection.parser.receiveClose()
            read(connection)
            lose(connection, reason: "the server closed the connection")
        case .bytes(let count):
            silenceWatch?.didHearFromServer()
            connection.firstBytes += receiveBuffer.prefix(
                min(count, ClientConnection.statusBytes - connection.firstBytes.count))
            connection.parser.feed(receiveBuffer.span.extracting(0..<count))
            read(connection)
        }
    }

    /// Parses the response as far as it has arrived.
    private func read(_ connection: ClientConnection) {
        while case .exchanging(let trip) = connection.phase {
            switch connection.parser.next(answering: trip.request.method) {
            case .needsMoreBytes:
                return
            case .head(let head):
                connection.head = head
            case .bodyPart(let part):
                take(part, connection, trip)
            case .end:
                return finish(connection, trip)
            case .refused(let error):
                if trustsStatusLine, connection.keepOnlyStatus() { continue }
                return fail(connection, .unanswered(reason: "\(error.detail)"))
            }
        }
    }

    private func take(
        _ part: [UInt8], _ connection: ClientConnection, _ trip: RoundTrip
    ) {
        guard let stream = trip.stream, let head = connection.head, head.statusCode == 200
        else { return connection.body.append(contentsOf: part) }
        stream.onPiece(head, part)
        trip.deadline = max(trip.deadline, SystemClock.monotonicNow() + stream.silenceMax)
    }

    private func finish(_ connection: ClientConnection, _ trip: RoundTrip) {
        guard let head = connection.head.take() else {
            invariantFailure("INV-53: a response ended before its head")
        }
        let response = ClientResponse(head: head, body: connection.body)
        connection.body = []
        connection.hasBeenUsed = true
        if connection.isReusable(after: head) {
            release(connection)
        } else {
            close(connection)
        }
        trip.completion(.success(response))
        dispatch()
    }

    /// Fails the connection's request. Does nothing if that has already ended.
    private func fail(_ connection: ClientConnection, _ error: HTTPClientError) {
        guard case .exchanging(let trip) = connection.phase else { return }
        close(connection)
        trip.fail(error)
        dispatch()
    }

    /// Handles a broken connection. Its request fails, unless `resendsOnStaleConnection` applies.
    private func lose(_ connection: ClientConnection, reason: String) {
        guard resendsOnStaleConnection, connection.hasBeenUsed, connection.firstBytes.isEmpty,
            case .exchanging(let trip) = connection.phase
        else { return fail(connection, .unanswered(reason: reason)) }
        close(connection)
        waiting.append(trip)
        dispatch()
    }

    /// Fails in the next iteration, because a completion that sends again must not run before
    /// `send` has returned.
    private func failLater(_ trip: RoundTrip, _ error: HTTPClientError) {
        loop.schedule(after: .zero) { trip.fail(error) }
    }

    // MARK: time

    private func scheduleSweep() {
        sweepTimer = loop.schedule(after: Self.sweepInterval) { [unowned self] in
            sweep()
            scheduleSweep()
        }
    }

    /// After a connection has hung for `span`, closes those that were idle for as long. They may
    /// hang too (behind a proxy that has lost them, say), and trying each would cost a timeout.
    private func closeIdle(for span: Milliseconds) {
        while let oldest = idle.first, oldest.releasedAt + span <= loop.now {
            close(idle.removeFirst())
        }
    }

    /// Closes idle connections that are too old, and more while `lendableCount` is negative.
    private func closeSurplus() {
        if let idleMax { closeIdle(for: idleMax) }
        let owed = -(allowance?.lendableCount ?? 0)
        for _ in 0..<max(0, min(owed, idle.count)) { close(idle.removeFirst()) }
    }

    /// Fails all requests. Closes everything before the first completion, which may send again.
    private func abandonAll(reason: String) {
        var sent: [RoundTrip] = []
        idle = []
        for connection in connections {
            if case .exchanging(let trip) = connection.phase { sent.append(trip) }
            close(connection)
        }
        let unsent = waiting.removeAll()
        for trip in sent { trip.fail(.unanswered(reason: reason)) }
        for trip in unsent { trip.fail(.notSent(reason: reason)) }
    }

    private func sweep() {
        if silenceWatch?.recordSweep(isWaiting: requestsInFlight > 0) == .giveUp {
            abandonAll(reason: "it is silent")
        }
        closeSurplus()
        // A socket closes only with the last reference to its connection. So pop each one off the
        // list, or all would stay open while their replacements are opened.
        let now = loop.now
        var overdue = Array(connections.filter { $0.isOverdue(at: now) }.reversed())
        while let connection = overdue.popLast() {
            switch connection.phase {
            case .connecting:
                giveUp(connection, reason: "no connection in time")
            case .exchanging(let trip):
                closeIdle(for: trip.timeout)
                fail(connection, .timedOut)
            case .idle, .closed:
                break
            }
        }
        for trip in waiting.removeAll(dueAt: loop.now) {
            let isBusy = connections.count > connectingCount
            trip.fail(
                .notSent(reason: "no connection \(isBusy ? "became free " : "")in time"))
        }
        dispatch()
    }
}
