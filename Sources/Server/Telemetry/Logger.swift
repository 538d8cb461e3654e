import HTTPProtocol
package import Primitives
import Synchronization

/// Writes a process's log, one JSON object per line. Thread-safe.
///
///     {"ts":"2026-11-22T10:15:30.123Z","level":"info","node":"1","term":7,"message":"leads"}
///
/// Messages are fixed, searchable strings, and variable data goes in fields. A line that the
/// logger's level excludes costs one comparison, because its fields aren't computed.
package final class Logger: Sendable {
    /// Receives one whole line with its line feed, and must write it in one piece.
    package typealias Sink = @Sendable (_ line: [UInt8]) -> Void

    /// Lines beyond this level are not written.
    package let level: LogLevel
    private let node: NodeID?
    private let term = Atomic<UInt64>(0)
    private let now: @Sendable () -> WallTime
    private let sink: Sink

    /// - Parameter node: nil if the process isn't a node. Its lines then have no `node` or `term`.
    package init(
        level: LogLevel, node: NodeID?, now: @escaping @Sendable () -> WallTime,
        sink: @escaping Sink
    ) {
        self.level = level
        self.node = node
        self.now = now
        self.sink = sink
    }

    /// Sets the term for later lines.
    package func enter(_ term: Term) {
        self.term.store(term.rawValue, ordering: .relaxed)
    }

    package func error(_ message: StaticString, _ fields: @autoclosure () -> LogFields = [:]) {
        if level >= .error { writeLogLine(.error, message, fields()) }
    }

    package func warn(_ message: StaticString, _ fields: @autoclosure () -> LogFields = [:]) {
        if level >= .warn { writeLogLine(.warn, message, fields()) }
    }

    package func info(_ message: StaticString, _ fields: @autoclosure () -> LogFields = [:]) {
        if level >= .info { writeLogLine(.info, message, fields()) }
    }

    package func debug(_ message: StaticString, _ fields: @autoclosure () -> LogFields = [:]) {
        if level >= .debug { writeLogLine(.debug, message, fields()) }
    }

    /// Writes the line whatever the logger's level is.
    package func writeLogLine(_ level: LogLevel, _ message: StaticString, _ fields: LogFields) {
        var line: [UInt8] = []
        line.reserveCapacity(256)
        line.appendJSONObject { object in
            object.field("ts", Timestamp(time: now()))
            object.field("level", level.rawValue)
            if let node {
                object.field("node", node.description)
                object.field("term", term.load(ordering: .relaxed))
            }
            object.field("message", message.description)
            for field in fields.fields { object.field(field.name, field.value) }
        }
        line.append(UInt8(ascii: "\n"))
        // People read logs in terminals, and a reason may quote untrusted input.
        sink(line.jsonForTerminal)
    }
}

/// Wall-clock time as a JSON string. A time that RFC 3339 can't express is shown as the nearest one
/// that it can.
private struct Timestamp: JSONEncodable {
    let time: WallTime

    func appendJSON(to bytes: inout [UInt8]) {
        let range = WallTime.rfc3339Range
        bytes.append(UInt8(ascii: "\""))
        min(max(time, range.lowerBound), range.upperBound).appendRFC3339(to: &bytes)
        bytes.append(UInt8(ascii: "\""))
    }
}

/// Which requests a node logs. Raw values are the names in the configuration.
package enum RequestLogMode: String, CaseIterable, Sendable {
    /// Every request, at any rate and any `LogLevel`.
    case all
    /// Failed, slow, abandoned and rate-limited requests, at a limited rate.
    case slow
    case none
}

/// How important a log line is. A logger writes lines of its own level and of those before it. Raw
/// values are the names in the line and in the configuration.
package enum LogLevel: String, Comparable, CaseIterable, Sendable {
    /// Something failed that an operator must look into.
    case error
    /// Something failed that recovers by itself, unless it keeps happening.
    case warn
    /// Normal activity: a few lines a minute in quiet times.
    case info
    /// For debugging. May be one line per request.
    case debug

    package static func < (a: LogLevel, b: LogLevel) -> Bool { a.rank < b.rank }

    private var rank: Int {
        switch self {
        case .error: 0
        case .warn: 1
        case .info: 2
        case .debug: 3
        }
    }
}

/// Limits how often the log repeats a line. Each reason is written at once, and then at intervals
/// that begin with a minute and double up to a limit.
package struct LogThrottle {
    private struct Reason {
        var nextAt = MonotonicTime.zero
        var interval = Milliseconds.seconds(60)
        var count = 0
    }

    private let intervalMax: Milliseconds
    private var reasons: [String: Reason] = [:]

    private static var reasonsMax: Int { 256 }

    package init(intervalMax: Milliseconds) { self.intervalMax = intervalMax }

    /// Counts occurrences of a reason, and decides whether to log it now.
    /// - Returns: how often the reason has occurred since it was last written, or nil if it is too
    ///   early to write it again.
    package mutating func admit(_ text: String, count: Int = 1, at now: MonotonicTime) -> Int? {
        var reason = reasons[text] ?? Reason()
        if reasons.count >= Self.reasonsMax { reasons = [:] }
        defer { reasons[text] = reason }
        reason.count += count
        guard now >= reason.nextAt else { return nil }
        let total = reason.count
        reason = Reason(
            nextAt: now + reason.interval,
            interval: min(reason.interval + reason.interval, intervalMax))
        return total
    }
}
