import Primitives
import SystemIO

/// The node that a call is sent to.
enum Destination: Hashable, Sendable {
    /// The current leader, looked up for each attempt.
    case leader
    /// This node and no other.
    case node(NodeIndex)
}

/// The benchmark's HTTP client: one keep-alive connection and its current call. A call is one
/// request, or several pipelined ones. It is retried, and follows the leader, until it has a
/// *definite* answer, which is one that `CallOutcome` doesn't retry.
final class Caller {
    /// Called with the status and the body of a definite answer. It may begin the next call.
    typealias Handler = (_ status: UInt16, _ body: Span<UInt8>) -> Void

    /// The connection's state. An arrow names the states that can follow.
    private enum Link {
        case none
        /// → open, none
        case connecting(NodeConnection)
        /// → none
        case open(NodeConnection)
    }

    /// The call's state.
    private enum Phase {
        /// → attempting
        case idle
        /// Waits for a connection or an answer, and times out at `until`. → pausing, idle
        case attempting(until: MonotonicTime)
        /// Waits for its next attempt. → attempting, idle
        case pausing(TimerID)
    }

    private let loop: EventLoop
    private let nodes: ClusterNodes
    private let timeout: Milliseconds
    private var link = Link.none
    private var phase = Phase.idle
    private var destination = Destination.leader
    private var requests: [UInt8] = []
    /// The offset in `requests` of the first unanswered request.
    private var unansweredFrom = 0
    /// The offsets in `requests` at which the unanswered requests end.
    private var ends: ArraySlice<Int> = []
    private var attempt = 0
    private var timeoutTimer: TimerID?

    /// How often the timeout is checked. That is enough for a timeout of seconds.
    private static var watchInterval: Milliseconds { Milliseconds(250) }

    /// Set before the first call.
    var handler: Handler = { _, _ in }
    /// If false, the handler also gets the answers of an overloaded cluster.
    var retriesWhenBusy = true
    /// The `ETag` of the last definite answer, or an empty string.
    private(set) var answerTag = ""
    /// When the call began.
    private(set) var startedAt = MonotonicTime.zero

    /// - Parameter timeout: how long a node may take to answer.
    init(
        loop: EventLoop, nodes: ClusterNodes, timeout: Milliseconds = .seconds(5)
    ) {
        self.loop = loop
        self.nodes = nodes
        self.timeout = timeout
    }

    deinit {
        // The loop must forget a descriptor before it is closed.
        disconnect()
    }

    var isCalling: Bool {
        switch phase {
        case .idle: false
        case .attempting, .pausing: true
        }
    }

    /// Begins a call. `write` appends one or more requests, and the handler is called for each.
    /// - Parameter ends: where each request ends, or nil for a single request.
    func call(
        _ destination: Destination, endingAt ends: [Int]? = nil, _ write: (inout [UInt8]) -> Void
    ) {
        invariant(!isCalling, "one call at a time")
        self.destination = destination
        requests.removeAll(keepingCapacity: true)
        write(&requests)
        unansweredFrom = 0
        self.ends = (ends ?? [requests.count])[...]
        attempt = 0
        startedAt = SystemClock.monotonicNow()
        tryOnce()
    }

    /// Ends the call without an answer, and closes the connection.
    func abandon() {
        if case .pausing(let timer) = phase { loop.cancel(timer) }
        phase = .idle
        disconnect()
    }

    private func tryOnce() {
        attempt += 1
        phase = .attempting(until: loop.now + timeout)
        watchTimeout()
        let target = target
        if case .open(let connection) = link, connection.node == target {
            return transmit(on: connection)
        }
        disconnect()
        connect(to: target)
    }

    /// Starts the timer that checks the timeout, unless it is running. Consecutive calls share it,
    /// because a timer costs more than a call.
    private func watchTimeout() {
        guard timeoutTimer == nil else { return }
        timeoutTimer = loop.schedule(after: Self.watchInterval) { [weak self] in
            guard let self else { return }
            timeoutTimer = nil
            switch phase {
            case .idle: return
            case .attempting(let until) where until <= loop.now: fail(.lost)
            case .attempting, .pausing: watchTimeout()
            }
        }
    }

    private var target: NodeIndex {
        switch destination {
        case .leader: nodes.leader
        case .node(let node): node
        }
    }

    private func connect(to node: NodeIndex) {
        do {
            let connection = NodeConnection(
                node: node, socket: try StreamSocket.connect(to: nodes.address(of: node)))
            connection.registration = try loop.register(
                connection.socket.descriptor, for: [.read, .write]
            ) { [unowned self, unowned connection] readiness in
                handle(readiness, connection)
            }
            link = .connecting(connection)
        } catch {
            fail(.unreachable)
        }
    }

    private func disconnect() {
        switch link {
        case .none: return
        case .connecting(let connection), .open(let connection):
            if let registration = connection.registration { loop.deregister(registration) }
            link = .none
        }
    }

    private func handle(_ readiness: Readiness, _ connection: NodeConnection) {
        switch link {
        case .none:
            return
        case .connecting:
            do {
                try connection.socket.connectionResult()
            } catch {
                return fail(.unreachable)
            }
            link = .open(connection)
            transmit(on: connection)
        case .open:
            if readiness.intersects(.read) || readiness.intersects(.failed) {
                readAnswers(on: connection)
            } else {
                flush(connection)
            }
        }
    }

    private func transmit(on connection: NodeConnection) {
        connection.output.append(
            unansweredFrom == 0 ? requests : Array(requests[unansweredFrom...]))
        flush(connection)
    }

    private func flush(_ connection: NodeConnection) {
        do {
            let flushed = try connection.output.flush(to: connection.socket)
            guard let registration = connection.registration else { return }
            switch flushed {
            case .everything: loop.modify(registration, for: .read)
            case .blocked: loop.modify(registration, for: [.read, .write])
            }
        } catch {
            fail(.lost)
        }
    }

    private func readAnswers(on connection: NodeConnection) {
        do {
            switch try connection.readSocket() {
            case .wouldBlock: return
            case .closed: fail(.lost)
            case .bytes: read(connection)
            }
        } catch {
            fail(.lost)
        }
    }

    private func read(_ connection: NodeConnection) {
        while case .open(let open) = link, open === connection, !connection.unread.isEmpty {
            switch connection.scan() {
            case .incomplete: return
            case .malformed: return fail(.lost)
            case .whole(let response): handleResponse(response, connection)
            }
        }
    }

    private func handleResponse(_ response: ScannedResponse, _ connection: NodeConnection) {
        // A call must be waiting, and no bytes may follow the response to its last request.
        guard case .attempting = phase,
            ends.count > 1 || response.byteCount == connection.unread.count
        else {
            // With more responses than requests, they can't be matched up.
            return fail(.lost)
        }
        let bytes = connection.input
        let start = connection.unread.lowerBound
        func text(_ field: Range<Int>) -> String {
            let value = bytes[(start + field.lowerBound)..<(start + field.upperBound)]
            return String(decoding: value, as: UTF8.self)
        }
        connection.drop(response.byteCount)
        switch response.ending {
        case .keepAlive: break
        case .close: disconnect()
        }
        let result = AttemptResult.status(response.status)
        let outcome = result.isBusy && !retriesWhenBusy ? .definite : CallOutcome(result)
        switch outcome {
        case .definite, .retrySameNode: break
        case .redirected:
            if let location = response.location { nodes.follow(location: text(location)) }
        case .retryElsewhere: nodes.suspect(connection.node)
        }
        guard outcome == .definite else {
            // Close the connection if later requests are pipelined on it, because they are retried
            // too, and their first answers must not be read.
            if ends.count > 1 { disconnect() }
            return retry(outcome, result)
        }
        unansweredFrom = ends.removeFirst()
        if ends.isEmpty { phase = .idle }
        let body = (start + response.headBytes)..<(start + response.byteCount)
        answerTag = response.tag.map(text) ?? ""
        handler(response.status, bytes.span.extracting(body))
        // If the node has closed midway, it hasn't read the remaining requests, so send them again.
        if !ends.isEmpty, case .none = link { tryOnce() }
    }

    /// Gives up on the connection and on its pending requests.
    private func fail(_ result: AttemptResult) {
        let node =
            switch link {
            case .none: target
            case .connecting(let connection), .open(let connection): connection.node
            }
        disconnect()
        // A node is free to close an idle connection.
        guard case .attempting = phase else { return }
        nodes.suspect(node)
        retry(CallOutcome(result), result)
    }

    private func retry(_ outcome: CallOutcome, _ result: AttemptResult) {
        nodes.tally.count(result)
        let timer = loop.schedule(after: outcome.pause(afterAttempt: attempt)) { [weak self] in
            self?.tryOnce()
        }
        phase = .pausing(timer)
    }
}

/// A connection to one node, with its input and output buffers.
final class NodeConnection {
    let node: NodeIndex
    let socket: StreamSocket
    var registration: Registration?
    var output = OutputBuffer(byteLimit: 1 << 20)
    /// The response buffer. The bytes in `unread` are valid.
    private(set) var input = [UInt8](repeating: 0, count: inputBytesUsual)
    private(set) var unread = 0..<0

    /// Larger than the answer to a hold or an order.
    private static let inputBytesUsual = 4_096

    init(node: NodeIndex, socket: consuming StreamSocket) {
        self.node = node
        self.socket = socket
    }

    /// Reads from the socket once, and appends to the buffer.
    func readSocket() throws(SystemError) -> Received {
        if unread.upperBound == input.count {
            input.append(contentsOf: repeatElement(0, count: input.count))
        }
        let received = try socket.receiveBytes(into: &input, at: unread.upperBound)
        if case .bytes(let count) = received {
            unread = unread.lowerBound..<unread.upperBound + count
        }
        return received
    }

    /// Scans the first unread response.
    func scan() -> ResponseScan {
        // A span can outlive an access to a local variable, but not one to a class's property.
        let bytes = input
        return ResponseScan(bytes.span.extracting(unread))
    }

    /// Marks `count` bytes as read.
    func drop(_ count: Int) {
        unread = unread.dropFirst(count)
        if unread.isEmpty { unread = 0..<0 }
    }
}
