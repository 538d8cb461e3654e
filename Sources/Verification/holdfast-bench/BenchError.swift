import SystemIO

/// An error that prevents a run. Flaws that a run finds in the cluster go in its report instead.
enum BenchError: Error, Hashable, Sendable, CustomStringConvertible {
    /// The command line is invalid.
    case usage(String)
    case file(String, reason: String)
    case system(String)
    /// No definite answer arrived in time.
    /// - Parameter unknownLeader: the leader's address, if it isn't among the given nodes.
    case unanswered(call: String, seconds: Int64, unknownLeader: SocketAddress? = nil)
    /// An answer that the run can't continue with.
    case unexpected(call: String, status: UInt16, body: String)

    var description: String {
        switch self {
        case .usage(let reason): reason
        case .file(let path, let reason): "\(path): \(reason)"
        case .system(let reason): reason
        case .unanswered(let call, let seconds, nil): "\(call): no answer within \(seconds) s"
        case .unanswered(let call, let seconds, let unknownLeader?):
            "\(call): no answer within \(seconds) s; "
                + "add the leader, \(unknownLeader), to --nodes"
        case .unexpected(let call, let status, let body):
            "\(call) returned status \(status): \(body)"
        }
    }

    init(_ error: SystemError) { self = .system("\(error)") }
}
