package import HTTPProtocol
import Primitives
package import SystemIO

/// An HTTP/1.1 server on one event loop. It accepts connections, reads requests, and sends the
/// service's responses in request order. The owner calls `flush` after each iteration of the loop,
/// so that an iteration's responses take one system call per connection.
package final class HTTPServer<Service: HTTPService> {
    /// Whether connections are accepted. In the comments, an arrow names the states that can
    /// follow.
    private enum Acceptance {
        /// → paused, stopped
        case accepting(Registration)
        /// At the connection limit, or out of descriptors or memory. Retried when a connection
        /// closes, and at each sweep. → accepting, stopped
        case paused
        case stopped
    }

    /// The stages of a shutdown.
    enum State {
        /// → withoutKeepAlive, draining
        case serving
        /// Connections are accepted, but each one ends with its next response. → draining
        case withoutKeepAlive
        /// No connection is accepted, and each one ends after the requests that it has begun.
        case draining
    }

    let loop: EventLoop
    let limits: HTTPServerLimits
    let allowance: ConnectionAllowance
    unowned let service: Service
    private let listener: ListeningSocket

    private var acceptance = Acceptance.paused
    private(set) var state = State.serving
    private(set) var connections: [Connection?] = []
    private var freeSlots: [Int] = []
    private var lastGeneration: UInt64 = 0
    /// Connections that `flush` visits. `Connection` explains why exclusivity isn't checked.
    @exclusivity(unchecked) var dirty: [Connection] = []
    /// Connections whose received requests wait for the next iteration, in order.
    private var postponed: [Connection] = []
    /// When this iteration's time for requests ends, and when the iteration began.
    private var timeSlice: (end: MonotonicTime, iteration: MonotonicTime)
    /// The bytes of unfinished requests in all connections.
    @exclusivity(unchecked) var inputBytes = 0
    /// The bytes of responses that clients have yet to read. A shared body counts once per client.
    @exclusivity(unchecked) package internal(set) var outputBytes = 0
    /// Connections with responses whose bodies come from other threads.
    var streaming: [Connection] = []
    /// Its size limits what one connection receives in one iteration.
    var receiveBuffer = [UInt8](repeating: 0, count: 64 * 1_024)
    private(set) var date: HTTPDate
    private var dateSecond: Int64
    private var sweepTimer: TimerID?

    package private(set) var connectionCount = 0
    package var address: SocketAddress { listener.address }

    /// How long a draining server waits for a client that reads nothing.
    private static var lastReadTimeout: Milliseconds { Milliseconds(500) }
    /// Limits accepts per iteration, so that a flood of connections can't keep requests waiting.
    private static var acceptsPerIterationMax: Int { 64 }
    /// At a limit, a connection is closed if it has waited this long for the client to finish a
    /// request or to read.
    private static var timeoutWhenFull: Milliseconds { .seconds(1) }
    /// How many connections are closed at once to make space.
    private static var closedForSpaceMax: Int { 32 }

    /// - Parameters:
    ///   - allowance: lets several servers share `limits.connectionsMax`. If nil, this server has
    ///     all of it.
    ///   - service: not retained. It must live as long as the server.
    package init(
        loop: EventLoop, listener: consuming ListeningSocket, limits: HTTPServerLimits,
        allowance: ConnectionAllowance? = nil, service: Service
    ) throws(SystemError) {
        self.loop = loop
        self.listener = listener
        self.limits = limits
        self.allowance =
            allowance ?? ConnectionAllowance(connectionsMax: limits.connectionsMax)
        self.service = service
        let wall = loop.instant.wall
        date = HTTPDate(wall)
        dateSecond = wall.rawValue / 1_000
        timeSlice = (loop.timeSliceEnd, iteration: loop.now)
        try listen()
        scheduleSweep()
    }

    deinit {
        if let sweepTimer { loop.cancel(sweepTimer) }
        stopAccepting()
        for case .some(let connection) in connections { close(connection) }
    }

    /// Stops accepting connections, but keeps the open ones. The kernel refuses new clients, so
    /// they try another node instead of waiting for this one to exit.
    package func stopAccepting() {
        pauseAccepting()
        acceptance = .stopped
        listener.stopListening()
    }

    /// From now on, each connection ends with its next response, which has `Connection: close`. New
    /// connections are still accepted. When the server later drains, few clients have a connection
    /// on which a request could race with the close.
    package func disableKeepAlive() {
        if state == .serving { state = .withoutKeepAlive }
    }

    /// Closes idle connections now, and every other one after the responses to the requests that it
    /// has sent or begun. The server has ended once `connectionCount` is zero.
    package func drain() {
        // Connections in the backlog arrived before the shutdown, so they are served too.
        if case .accepting = acceptance { while acceptSome() {} }
        stopAccepting()
        state = .draining
        for case .some(let connection) in connections where connection.pipeline.phase == .open {
            // The client sent these requests before it could know, so the close comes after them.
            connection.pipeline.hadUnreadRequestsAtDrain = true
            if !connection.pipeline.isBlockedByExclusive, !connection.isPostponed {
                readSocket(connection)
            }
            drain(connection)
        }
        flush()
    }

    /// Whether every complete request has been answered and its response sent, except to clients
    /// that have stopped reading.
    package var hasAnsweredAll: Bool {
        connections.allSatisfy { connection in
            guard let connection else { return true }
            let isDone = connection.pipeline.isDrained && !connection.isPostponed
            return isDone || hasStoppedReading(connection)
        }
    }

    private func hasStoppedReading(_ connection: Connection) -> Bool {
        guard connection.wait == .forReader, let deadline = connection.deadline else {
            return false
        }
        // The client last read at `deadline - readerTimeout`. Check that `lastReadTimeout` has
        // passed since.
        return loop.now + limits.readerTimeout >= deadline + Self.lastReadTimeout
    }

    /// The client's address, or nil once the connection is closed.
    package func clientAddress(of id: ConnectionID) -> SocketAddress? {
        connection(id).flatMap { try? $0.socket.peerAddress() }
    }

    /// Whether the client has closed the connection, or its half of it, as far as the kernel knows.
    package func hasClientClosed(_ id: ConnectionID) -> Bool {
        connection(id)?.socket.hasPeerClosed ?? true
    }

    /// Responds to a request. Does nothing if its connection is closed.
    package func respond(at slot: ResponseSlot, with response: HTTPResponse) {
        guard let connection = connection(slot.connection) else { return }
        connection.pipeline.respond(to: slot.number, with: response, date: date)
        countBytes(of: connection)
        markDirty(connection)
    }

    /// Responds to a request with a streamed body. If the connection is closed, the body's pipe is
    /// abandoned.
    package func respond(
        at slot: ResponseSlot, with response: HTTPResponse, _ body: StreamedBody
    ) {
        guard let connection = connection(slot.connection) else { return body.pipe.abandon() }
        connection.pipeline.respond(to: slot.number, with: response, body, date: date)
        streaming.append(connection)
        markDirty(connection)
    }

    /// Closes the request's connection without a response.
    package func abandon(_ slot: ResponseSlot) {
        guard let connection = connection(slot.connection) else { return }
        close(connection)
    }

    // MARK: sharing the thread

    /// How many requests of one connection are read before other connections are served.
    static var requestsAtOnceMax: Int { 8 }

    /// Whether requests have used up this iteration's time slice, so the thread's other work is
    /// waiting.
    var mustPause: Bool {
        if timeSlice.iteration != loop.now { timeSlice = (loop.timeSliceEnd, iteration: loop.now) }
        return loop.isOver(timeSlice.end)
    }

    /// Leaves a connection's received requests for the next iteration.
    func postpone(_ connection: Connection) {
        guard !connection.isPostponed else { return }
        connection.isPostponed = true
        postponed.append(connection)
        if postponed.count == 1 { scheduleResume() }
    }

    private func scheduleResume() {
        loop.schedule(after: .zero) { [weak self] in self?.resumePostponed() }
    }

    /// A connection that has more requests after being served goes to the end of the queue.
    private func resumePostponed() {
        // Starts a new time slice, because new requests may have used up this iteration's.
        timeSlice = (loop.timeSliceEnd, iteration: loop.now)
        let waiting = postponed.count
        var served = 0
        repeat {
            let connection = postponed[served]
            served += 1
            connection.isPostponed = false
            if connection.pipeline.phase != .closed { readRequests(connection) }
        } while served < waiting && !mustPause
        postponed.removeFirst(served)
        if !postponed.isEmpty { scheduleResume() }
    }

    // MARK: accepting

    private func listen() throws(SystemError) {
        guard case .paused = acceptance, !allowance.isExhausted else { return }
        let registration = try loop.register(listener.descriptor, for: .read) {
            [unowned self] _ in _ = acceptSome()
        }
        acceptance = .accepting(registration)
    }

    private func pauseAccepting() {
        guard case .accepting(let registration) = acceptance else { return }
        loop.deregister(registration)
        acceptance = .paused
    }

    /// Accepts a batch of connections. Called in each iteration in which some wait in the backlog.
    /// - Returns: whether more connections may be waiting.
    private func acceptSome() -> Bool {
        if allowance.isExhausted { makeSpace() }
        guard !allowance.isExhausted else {
            allowance.askForSpace()
            pauseAccepting()
            return false
        }
        do {
            for _ in 0..<Self.acceptsPerIterationMax {
                guard try acceptOne() else { return false }
            }
            return true
        } catch {
            // Out of descriptors or memory. The connection waits in the backlog.
            pauseAccepting()
            return false
        }
    }

    /// Accepts one connection. Returns whether another may be waiting.
    private func acceptOne() throws(SystemError) -> Bool {
        guard allowance.take() else {
            // If the limit on connections isn't reached, the descriptors are lent to an
            // `HTTPClient`. They come back soon, so only pause, and close no connection to make
            // space.
            if !allowance.isExhausted { pauseAccepting() }
            return false
        }
        var isOpen = false
        defer { if !isOpen { allowance.giveBack() } }
        guard let socket = try listener.accept() else { return false }
        try open(socket)
        isOpen = true
        return true
    }

    /// Closes the longest-idle connections to make space for new ones. If none is idle, closes
    /// those whose clients are slowest to send a request or to read a response.
    private func makeSpace() {
        var closable = longestWaiting(.forRequest, for: .zero, of: limits.idleTimeout)
        if closable.isEmpty {
            closable =
                longestWaiting(
                    .forRestOfRequest, for: Self.timeoutWhenFull, of: limits.requestTimeout)
                + longestWaiting(.forReader, for: Self.timeoutWhenFull, of: limits.readerTimeout)
        }
        for connection in closable { closeUnlessReceiving(connection) }
    }

    /// Closes a connection, unless what it waits for has just arrived.
    func closeUnlessReceiving(_ connection: Connection) {
        let wait = connection.wait
        readSocket(connection)
        if connection.wait == wait { close(connection) }
    }

    /// Unread responses take memory. Above a limit, this closes the connections whose clients have
    /// read nothing for longest, and for at least a second. A shared body counts once per client.
    private func closeSlowReaders() {
        var bytes = connections.reduce(0) { $0 + ($1?.pipeline.output.count ?? 0) }
        guard bytes > limits.outputBytesTotalMax else { return }
        let slowest = longestWaiting(
            .forReader, for: Self.timeoutWhenFull, of: limits.readerTimeout)
        for connection in slowest where bytes > limits.outputBytesTotalMax {
            bytes -= connection.pipeline.output.count
            close(connection)
        }
    }

    /// The connections that have waited longest, and for at least `span` of their `timeout`.
    private func longestWaiting(
        _ wait: Pipeline.Wait, for span: Milliseconds, of timeout: Milliseconds
    ) -> [Connection] {
        // A connection stores its deadline, not when its wait began. It has waited for at least
        // `span` if its deadline is no later than this one.
        let deadline = loop.now + max(.zero, timeout - span)
        var longest: [(deadline: MonotonicTime, connection: Connection)] = []
        for case .some(let connection) in connections where connection.wait == wait {
            guard let own = connection.deadline, own <= deadline else { continue }
            if longest.count == Self.closedForSpaceMax {
                guard let last = longest.last, own < last.deadline else { continue }
                longest.removeLast()
            }
            let index = longest.firstIndex { own < $0.deadline } ?? longest.count
            longest.insert((own, connection), at: index)
        }
        return longest.map(\.connection)
    }

    private func open(_ socket: consuming StreamSocket) throws(SystemError) {
        let slot = freeSlots.last ?? connections.count
        lastGeneration += 1
        let connection = Connection(
            id: ConnectionID(slot: slot, generation: lastGeneration), socket: socket,
            limits: limits)
        connection.registration = try loop.register(
            connection.socket.descriptor, for: .read, mayWait: true
        ) { [unowned self, unowned connection] readiness in
            handle(readiness, connection)
        }
        if freeSlots.popLast() == nil {
            connections.append(connection)
        } else {
            connections[slot] = connection
        }
        connectionCount += 1
        begin(.forRequest, connection)
    }

    func close(_ connection: Connection) {
        guard connection.pipeline.phase != .closed else { return }
        connection.pipeline.phase = .closed
        connection.pipeline.abandonBodies()
        countBytes(of: connection)
        // Removed, so that a caller that keeps using the connection finds no registration.
        if let registration = connection.registration.take() { loop.deregister(registration) }
        connections[connection.id.slot] = nil
        freeSlots.append(connection.id.slot)
        connectionCount -= 1
        allowance.giveBack()
        if connection.live != nil { allowance.giveBackLive() }
        // If this fails, the next sweep retries.
        try? listen()
    }

    func connection(_ id: ConnectionID) -> Connection? {
        guard id.slot < connections.count, let connection = connections[id.slot],
            connection.id == id
        else { return nil }
        return connection
    }

    // MARK: time

    private func scheduleSweep() {
        sweepTimer = loop.schedule(after: limits.sweepInterval) { [unowned self] in
            sweep()
            scheduleSweep()
        }
    }

    /// Sets the `Date` of responses from the loop's clock.
    package func updateDate() {
        let wall = loop.instant.wall
        guard wall.rawValue / 1_000 != dateSecond else { return }
        dateSecond = wall.rawValue / 1_000
        date = HTTPDate(wall)
    }

    private func sweep() {
        updateDate()
        for case .some(let connection) in connections {
            if let deadline = connection.deadline, deadline <= loop.now { expire(connection) }
            if let live = connection.live, live.until <= loop.now { end(at: live.slot) }
            connection.freeSpareMemory()
        }
        closeSlowReaders()
        if allowance.isExhausted {
            // The limit is shared with the other threads' servers. If clients wait for this server
            // (`paused`), it closes connections of its own, and asks the others if that wasn't
            // enough. If none wait, it closes some only when another server has asked.
            if case .paused = acceptance {
                makeSpace()
                if allowance.isExhausted { allowance.askForSpace() }
            } else if allowance.takeRequestForSpace() {
                makeSpace()
            }
        }
        try? listen()
        flush()
    }
}
