import Foundation
import HTTPProtocol

/// The state of the pool's thread. An attempt waits for a connection, and is then sent only once.
struct PoolLoop {
    private typealias Attempt = ConnectionPool.Attempt

    /// Firewalls and NAT routers forget idle connections silently.
    private static let idleTimeMax = Duration.seconds(20)
    private static let idleConnectionsMax = 128
    /// How many connections to one origin may be in the making.
    private static let handshakesMax = 16

    private let pool: ConnectionPool
    /// By their origins, earliest deadline first. So a probe overtakes the calls, and doesn't take
    /// a node for silent because of this queue.
    private var waiting: [String: [Attempt]] = [:]
    private var handshakeCounts: [String: Int] = [:]
    private var busy: [(connection: Connection, attempt: Attempt)] = []
    /// Oldest first.
    private var idle: [(connection: Connection, deadline: ContinuousClock.Instant)] = []

    init(pool: ConnectionPool) { self.pool = pool }

    mutating func iterate() {
        let ready = awaitSockets()
        for (connection, attempt) in busy.extract(where: { ready.contains($0.connection.socket) }) {
            advance(attempt, on: connection)
        }
        if ready.contains(pool.bell.reader) {
            for message in pool.takeMessages() { handle(message) }
        }
        let now = ContinuousClock.now
        abandon { $0.deadline <= now }
        for old in idle.extract(where: { $0.deadline <= now }) { old.connection.close() }
        for origin in Array(waiting.keys) { dispatch(to: origin) }
        while idle.count > min(Self.idleConnectionsMax, room) {
            idle.removeFirst().connection.close()
        }
    }

    /// How many connections there may be beside those that are busy or in the making.
    private var room: Int {
        max(0, LimitedTransport.connectionsMax - busy.count - handshakeCounts.values.reduce(0, +))
    }

    /// Returns the descriptors that are ready, which are none if a deadline has come first.
    private func awaitSockets() -> Set<Int32> {
        var sockets = busy.map(\.connection.interest)
        sockets.append(pollfd(fd: pool.bell.reader, events: Int16(POLLIN), revents: 0))
        let deadlines =
            busy.map(\.attempt.deadline) + waiting.values.joined().map(\.deadline)
            + idle.map(\.deadline)
        let wait = deadlines.min().map { max(0, ($0 - .now) / .milliseconds(1)).rounded(.up) }
        poll(&sockets, nfds_t(sockets.count), Int32(wait ?? -1))
        return Set(sockets.filter { $0.revents != 0 }.map(\.fd))
    }

    private mutating func handle(_ message: ConnectionPool.Message) {
        switch message {
        case .begin(let attempt):
            let origin = attempt.url.origin
            let ahead = waiting[origin]?.lastIndex { $0.deadline <= attempt.deadline } ?? -1
            waiting[origin, default: []].insert(attempt, at: ahead + 1)
        case .abandon(let id): abandon { $0.id == id }
        case .connected(let origin, let connection):
            handshakeCounts[origin, default: 0] -= 1
            // An attempt shares the fate of a new connection. Otherwise the pool would connect
            // again and again to a server that closes each connection at once.
            let first = waiting[origin]?.first?.id
            let attempt = waiting[origin]?.extract { $0.id == first }.first
            switch (connection, attempt) {
            case (.success(let connection), let attempt?): begin(attempt, on: connection)
            case (.success(let connection), nil): keep(connection)
            case (.failure(let error), let attempt): attempt?.caller.resume(throwing: error)
            }
        }
    }

    /// Sends the waiting attempts that find a connection, and makes connections for the others.
    private mutating func dispatch(to origin: String) {
        var attempts = waiting.removeValue(forKey: origin) ?? []
        while !attempts.isEmpty, let connection = takeIdle(to: origin) {
            begin(attempts.removeFirst(), on: connection)
        }
        if !attempts.isEmpty { waiting[origin] = attempts }
        while handshakeCounts[origin, default: 0] < min(attempts.count, Self.handshakesMax) {
            handshakeCounts[origin, default: 0] += 1
            pool.connect(to: origin)
        }
    }

    /// The connection that was used last, unless the server has closed it since.
    private mutating func takeIdle(to origin: String) -> Connection? {
        while let last = idle.lastIndex(where: { $0.connection.origin == origin }) {
            let connection = idle.remove(at: last).connection
            if case .waiting = connection.advance(until: .now) { return connection }
            connection.close()
        }
        return nil
    }

    private mutating func begin(_ attempt: Attempt, on connection: Connection) {
        connection.begin(attempt.request, to: attempt.url)
        busy.append((connection, attempt))
    }

    private mutating func advance(_ attempt: Attempt, on connection: Connection) {
        switch connection.advance(until: attempt.deadline) {
        case .waiting: busy.append((connection, attempt))
        case .broken: fail(attempt, on: connection)
        case .answered(let response, let isReusable):
            if response.status >= 500, !WebAnswer(response).isShortage {
                // After a 504, the attempt may still take effect until its connection is closed.
                discard(connection)
            } else if isReusable {
                keep(connection)
            } else {
                connection.close()
            }
            attempt.caller.resume(returning: response)
        }
    }

    private mutating func keep(_ connection: Connection) {
        idle.append((connection, .now + Self.idleTimeMax))
    }

    private mutating func abandon(where isOver: (Attempt) -> Bool) {
        for (connection, attempt) in busy.extract(where: { isOver($0.attempt) }) {
            fail(attempt, on: connection)
        }
        for origin in Array(waiting.keys) {
            for attempt in waiting[origin, default: []].extract(where: isOver) {
                attempt.caller.resume(throwing: NoResponse())
            }
        }
    }

    private mutating func fail(_ attempt: Attempt, on connection: Connection) {
        discard(connection)
        attempt.caller.resume(throwing: NoResponse())
    }

    /// Also closes the origin's idle connections, because they probably lead to the same failed
    /// machine. A load balancer or a name server can lead only a new connection to another one.
    private mutating func discard(_ connection: Connection) {
        connection.close()
        for other in idle.extract(where: { $0.connection.origin == connection.origin }) {
            other.connection.close()
        }
    }
}

extension Array {
    /// Removes the elements that match, and returns them.
    fileprivate mutating func extract(where matches: (Element) -> Bool) -> [Element] {
        let found = filter(matches)
        if !found.isEmpty { removeAll(where: matches) }
        return found
    }
}
