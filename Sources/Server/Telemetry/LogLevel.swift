/// Which requests a node logs. Raw values are the words in the configuration.
package enum RequestLogMode: String, CaseIterable, Sendable {
    /// Every request, at any rate and any `LogLevel`.
    case all
    /// Failed, slow, abandoned and rate-limited requests, at a limited rate.
    case slow
    case none
}

/// How important a log line is. A logger writes lines of its own level and of those before it. Raw
/// values are the words in the line and in the configuration.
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
