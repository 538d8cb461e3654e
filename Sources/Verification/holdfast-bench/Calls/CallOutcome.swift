import Primitives

// When the benchmark retries a call to the cluster, and where.

/// The result of one attempt of a call.
enum AttemptResult: Hashable, Sendable {
    case status(UInt16)
    /// The connection failed, so nothing was sent.
    case unreachable
    /// The request was sent but not answered, so its outcome is unknown.
    case lost

    /// Whether this is how an overloaded node or edge answers.
    var isBusy: Bool { self == .status(429) || self == .status(503) || self == .status(504) }
}

/// The next step after an attempt. Every call is idempotent or has an idempotency key, so it is
/// retried with the same bytes until there is a definite answer.
enum CallOutcome: Hashable, Sendable {
    /// The answer is final.
    case definite
    /// Ask the node that `Location` names.
    case redirected
    /// Retry, at another node if possible.
    case retryElsewhere
    /// Retry at the same node.
    case retrySameNode

    init(_ result: AttemptResult) {
        switch result {
        case .status(307): self = .redirected
        // An overloaded leader also answers 503. It is retried after a round of the other nodes.
        case .status(503): self = .retryElsewhere
        case .status(504), .status(429): self = .retrySameNode
        case .status: self = .definite
        case .unreachable, .lost: self = .retryElsewhere
        }
    }

    /// The delay after attempt number `attempt`, counted from 1: 5 ms, 10 ms, and then always 20
    /// ms. A redirect is followed at once, unless nodes keep pointing at each other.
    func pause(afterAttempt attempt: Int) -> Milliseconds {
        switch self {
        case .definite: .zero
        case .redirected where attempt <= 2: .zero
        case .redirected, .retryElsewhere, .retrySameNode:
            Milliseconds(min(Self.pauseMax, Self.pauseMin << min(Int64(attempt - 1), 16)))
        }
    }

    private static var pauseMin: Int64 { 5 }
    /// The benchmark measures how long writes fail after a leader dies. A longer pause would add to
    /// that time.
    private static var pauseMax: Int64 { 20 }
}
