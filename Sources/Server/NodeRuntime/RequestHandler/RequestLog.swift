// The log of requests, which the setting `request_log` controls.
//
// A line is built only from the route's pattern, the status, the problem's code and the limit's
// name. Paths, queries, bodies and a problem's `detail` may contain secrets, so they are never
// read. The caller chooses only the id, whose form `RequestTag` limits.

import API
import HTTPConnections
import HTTPProtocol
import Primitives
import Synchronization
import SystemIO
import Telemetry

/// Decides which requests get a line. All of a node's request handlers share it.
final class RequestLog: Sendable {
    /// Why a request is logged. Each reason has its own budget, so that a flood of one kind can't
    /// hide the others.
    enum Reason: String, CaseIterable {
        case failed, slow, abandoned, limited
        /// A probe has answered 503. Load balancers repeat such a request every second.
        case probe

        fileprivate var budget: (lines: Int, window: Milliseconds) {
            switch self {
            case .failed, .slow, .abandoned: (50, .seconds(10))
            case .limited: (10, .seconds(10))
            case .probe: (3, .seconds(60))
            }
        }

        fileprivate var level: LogLevel { self == .limited || self == .probe ? .info : .warn }
    }

    static let slowThreshold = Milliseconds.seconds(2)
    /// A request that takes this long is checked for whether its caller has hung up. Faster
    /// requests aren't, because the check takes a system call.
    static let abandonedThreshold = Milliseconds(500)

    private let logger: Logger
    let logsAll: Bool
    private let windows = Mutex<[Reason: (end: MonotonicTime, count: Int)]>([:])

    /// Returns nil if no request is logged.
    init?(_ mode: RequestLogMode, _ logger: Logger?) {
        guard let logger, mode != .none else { return nil }
        self.logger = logger
        logsAll = mode == .all
    }

    /// - Parameter reason: nil for an ordinary request.
    func write(_ reason: Reason?, at now: MonotonicTime, _ fields: () -> LogFields) {
        let level = reason?.level ?? .info
        if !logsAll {
            guard let reason, level <= logger.level, admit(reason, at: now) else { return }
        }
        logger.writeLogLine(level, "request", fields())
    }

    private func admit(_ reason: Reason, at now: MonotonicTime) -> Bool {
        reportOmitted(at: now)
        return windows.withLock { windows in
            var window = windows[reason] ?? (end: now + reason.budget.window, count: 0)
            window.count += 1
            windows[reason] = window
            return window.count <= reason.budget.lines
        }
    }

    /// Closes the windows that have ended by `now`, and logs how many lines each has left out.
    func reportOmitted(at now: MonotonicTime) {
        for reason in Reason.allCases {
            let count = windows.withLock { windows -> Int in
                guard let window = windows[reason], window.end <= now else { return 0 }
                windows[reason] = nil
                return window.count
            }
            guard count > reason.budget.lines else { continue }
            let omitted = Int64(count - reason.budget.lines)
            logger.writeLogLine(
                reason.level, "requests left out of the log",
                ["reason": .string(reason.rawValue), "count": .integer(omitted)])
        }
    }
}

extension RequestHandler {
    /// Counts the answer to an admitted request, and logs it if `request_log` asks for that.
    func observe(
        _ response: HTTPResponse, to incoming: Incoming, _ origin: Origin,
        since start: MonotonicTime
    ) {
        let now = loop.exactNow
        metrics.httpRequests.observe(
            route: incoming.endpoint.rawValue, status: Int(response.status.rawValue),
            nanoseconds: now.nanoseconds - start.nanoseconds)
        guard
            response.status.rawValue >= loggedStatusMin || response.status == .requestTimeout
                || now >= incoming.arrivedAt + RequestLog.abandonedThreshold
        else { return }
        log(response, of: incoming.head, incoming, incoming.timing, from: origin)
    }

    /// Counts and logs the answer to a request that was refused before it was decoded, and returns
    /// that answer.
    /// - Parameter waited: how long the request has been arriving.
    func counted(
        _ response: HTTPResponse, of head: RequestHead?, waited: Milliseconds = .zero
    ) -> HTTPResponse {
        metrics.httpRequests.observe(
            route: head.flatMap { decoder.endpoint(of: $0) }?.rawValue,
            status: Int(response.status.rawValue), nanoseconds: loop.nanosecondsInIteration)
        if response.status.rawValue >= loggedStatusMin || waited > .zero {
            // The request has no timing of its own, so make one that began `waited` ago.
            let span = min(loop.now.nanoseconds, UInt64(waited.rawValue) * 1_000_000)
            var timing = RequestTiming()
            timing.begin(at: MonotonicTime(nanoseconds: loop.now.nanoseconds - span))
            log(response, of: head, nil, timing, from: nil)
        }
        return response
    }

    @inline(never)
    private func log(
        _ response: HTTPResponse, of head: RequestHead?, _ incoming: Incoming?,
        _ timing: RequestTiming, from origin: Origin?
    ) {
        guard let requestLog else { return }
        let now = loop.exactNow
        var line = RequestLine(response: response, method: head?.method, timing: timing)
        line.endpoint = incoming?.endpoint ?? head.flatMap { decoder.endpoint(of: $0) }
        // `enter` adds the time since its last call to the phase that the request was in. So the
        // first call ends that phase at the start of this iteration, and the second adds the rest
        // to `respond`.
        line.timing.enter(.respond, at: loop.now)
        line.timing.enter(.respond, at: now)
        line.nanoseconds = now.nanoseconds - min(now, timing.arrivedAt).nanoseconds
        if line.timing.nanoseconds(in: .poll) > 0 {
            line.intendedWait = incoming?.changesWait ?? .zero
        }
        switch origin {
        // This is the node's own poll for an event's subscribers.
        case .subscribers?: return
        case .peer(let peer, _)?: line.forwarder = peer
        case .client(let slot)?:
            line.hasCallerLeft =
                (line.lasts(beyond: RequestLog.abandonedThreshold)
                    || response.status == .requestTimeout)
                && server?.hasClientClosed(slot.connection) == true
        case nil: break
        }
        requestLog.write(line.reason, at: now) { line.fields }
    }
}

/// What the log knows about an answered request.
private struct RequestLine {
    let response: HTTPResponse
    let method: HTTPMethod?
    var timing: RequestTiming
    var endpoint: Endpoint?
    var nanoseconds: UInt64 = 0
    /// The wait that a long poll has asked for.
    var intendedWait = Milliseconds.zero
    var forwarder: NodeID?
    var hasCallerLeft = false

    func lasts(beyond span: Milliseconds) -> Bool {
        nanoseconds > UInt64((span + intendedWait).rawValue) * 1_000_000
    }

    /// Nil for an ordinary request.
    var reason: RequestLog.Reason? {
        if response.status.rawValue >= 500 {
            let isProbe =
                endpoint == .readiness || endpoint == .leadership || endpoint == .listProblems
            return isProbe ? .probe : .failed
        }
        // A backup waits for a snapshot, and a read of the log waits for new entries.
        if endpoint == .backup || endpoint == .readLog { return nil }
        if lasts(beyond: RequestLog.slowThreshold) { return .slow }
        if hasCallerLeft || response.status == .requestTimeout { return .abandoned }
        return response.status == .tooManyRequests ? .limited : nil
    }

    var fields: LogFields {
        var headers: [String: String] = [:]
        response.headers.forEachLine { name, value in
            headers[String(decoding: name, as: UTF8.self)] = String(decoding: value, as: UTF8.self)
        }
        let problem = response.status.rawValue >= 400 ? try? JSONValue(parsing: response.body) : nil
        let isRead = endpoint?.method == .get
        return [
            "request_id": headers["Request-Id"].map { .string($0) },
            "method": method.map { .string("\($0.name)") },
            "route": endpoint.map { .string("\($0.path)") },
            "status": .integer(Int64(response.status.rawValue)),
            "code": problem?["code"]?.text.map { .string($0) },
            "reason": reason.map { .string($0.rawValue) },
            "limit": headers["RateLimit-Policy"].map { .string($0.filter { $0 != "\"" }) },
            "retry_after_seconds": headers["Retry-After"].flatMap { Int64($0) }.map {
                .integer($0)
            },
            "forwarded_to": timing.leader.map { .string($0.description) },
            "forwarded_by": forwarder.map { .string($0.description) },
            "caller_left": hasCallerLeft ? .boolean(true) : nil,
            "total_ms": Self.rounded(nanoseconds),
            "receive_ms": time(in: .receive),
            "decode_ms": time(in: .decode),
            "queue_ms": time(in: .queue),
            "election_ms": time(in: .election),
            "forward_ms": time(in: .forward),
            "log_ms": isRead ? nil : time(in: .core),
            "read_ms": isRead ? time(in: .core) : nil,
            "provider_ms": time(in: .provider),
            "poll_ms": time(in: .poll),
            "respond_ms": time(in: .respond),
        ]
    }

    /// Nil if the request never was in this phase.
    private func time(in phase: RequestTiming.Phase) -> LogValue? {
        let nanoseconds = timing.nanoseconds(in: phase)
        return nanoseconds > 0 ? Self.rounded(nanoseconds) : nil
    }

    private static func rounded(_ nanoseconds: UInt64) -> LogValue {
        .milliseconds(nanoseconds: nanoseconds / 10_000 * 10_000)
    }
}
