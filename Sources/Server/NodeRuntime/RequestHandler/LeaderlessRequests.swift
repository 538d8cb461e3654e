import API
import HTTPProtocol
import NodeCore
import Primitives

/// Clients' requests for which nobody led: between two leaders, or right after a start. Nothing was
/// done for them, so the core is asked again when somebody leads. Otherwise each planned restart of
/// a leader would send some clients away, and a proxy repeats no write.
struct LeaderlessRequests {
    private var requests: [PendingRequest] = []
    /// A start counts: the others may have a leader.
    private var lastLed: MonotonicTime

    /// An election is over by then, and a request without an answer too old.
    private static let timeout = Milliseconds.seconds(2)
    /// All of them are given to the core in one go.
    private static let countMax = 1_024

    init(since start: MonotonicTime) { lastLed = start }

    var isEmpty: Bool { requests.isEmpty }

    /// Keeps a request, unless it has waited for long enough, or there has been no leader for so
    /// long that none is to be expected soon.
    /// - Parameter led: when there was one.
    /// - Returns: whether it is kept. If not, its client is to be told.
    mutating func keep(
        _ request: PendingRequest, led: MonotonicTime?, at now: MonotonicTime
    ) -> Bool {
        if let led { lastLed = max(lastLed, led) }
        guard now < min(lastLed, request.startedAt) + Self.timeout,
            requests.count < Self.countMax
        else { return false }
        requests.append(request)
        return true
    }

    mutating func removeAll() -> [PendingRequest] {
        defer { requests = [] }
        return requests
    }
}

extension Answer {
    /// Whether nothing was done because nobody leads, or this node has yet to hear of who does.
    var lacksLeader: Bool {
        switch self {
        case .unavailable(.noLeader), .unavailable(.stale(nil, _)): true
        default: false
        }
    }
}

extension HTTPResponse {
    /// The same, as a peer says it that led until now.
    var lacksLeader: Bool {
        guard status == .serviceUnavailable, let problem = try? JSONValue(parsing: body) else {
            return false
        }
        return problem["code"]?.text == ProblemCode.noLeader.rawValue
    }
}
