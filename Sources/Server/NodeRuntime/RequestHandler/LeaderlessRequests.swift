import API
import HTTPProtocol
import NodeCore
import Primitives

/// Clients' requests that found no leader, during an election or right after startup. They had no
/// effect, so they are resubmitted once there is a leader. Otherwise, each planned restart of a
/// leader would fail some requests, because proxies don't retry writes.
struct LeaderlessRequests {
    private var requests: [PendingRequest] = []
    /// When there last was a leader. It begins as the time of this node's startup, because the
    /// cluster may well have a leader that this node hasn't heard yet.
    private var lastLeaderSeenAt: MonotonicTime

    /// How long a request may wait, and how long after the last leader another is expected. An
    /// election takes less than this.
    private static let timeout = Milliseconds.seconds(2)
    /// The limit on waiting requests, because all of them are resubmitted at once.
    private static let countMax = 1_024

    init(since start: MonotonicTime) { lastLeaderSeenAt = start }

    var isEmpty: Bool { requests.isEmpty }

    /// Keeps a request, unless it has waited long enough, or there has been no leader for so long
    /// that none is likely soon.
    /// - Parameter leaderSeenAt: when there last was a leader.
    /// - Returns: whether the request is kept. If not, the caller must answer it.
    mutating func keep(
        _ request: PendingRequest, leaderSeenAt: MonotonicTime?, at now: MonotonicTime
    ) -> Bool {
        if let leaderSeenAt { lastLeaderSeenAt = max(lastLeaderSeenAt, leaderSeenAt) }
        guard now < min(lastLeaderSeenAt, request.startedAt) + Self.timeout,
            requests.count < Self.countMax
        else { return false }
        request.incoming.enter(.election, at: now)
        requests.append(request)
        return true
    }

    mutating func removeAll() -> [PendingRequest] {
        defer { requests = [] }
        return requests
    }
}

extension Answer {
    /// Whether the request had no effect because this node knows no leader.
    var lacksLeader: Bool {
        switch self {
        case .unavailable(.noLeader), .unavailable(.stale(nil, _)): true
        default: false
        }
    }
}

extension HTTPResponse {
    /// Whether a former leader answered that there is no leader.
    var lacksLeader: Bool {
        guard status == .serviceUnavailable, let problem = try? JSONValue(parsing: body) else {
            return false
        }
        return problem["code"]?.text == ProblemCode.noLeader.rawValue
    }
}
