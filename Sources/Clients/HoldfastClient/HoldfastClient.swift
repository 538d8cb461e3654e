public import Foundation

/// A client for a Holdfast cluster. It tries the nodes in order, follows the leader, and retries
/// unanswered requests with the same key, so nothing is done twice.
///
/// ```swift
/// let seats = HoldfastClient(node: URL(string: "http://127.0.0.1:8101")!)
/// let hold = try await seats.hold(["STALLS-A-1"], of: event, for: "u-1", key: UUID().uuidString)
/// let order = try await seats.pay(for: hold.id, token: "tok_visa", key: UUID().uuidString)
/// ```
///
/// Every call throws a ``Problem`` for a refusal, and ``NoAnswer`` on a timeout. After a timeout,
/// repeat the call with the same key, because it may have taken effect.
public struct HoldfastClient: Sendable {
    let nodes: [URL]
    let key: String?
    let timeLimit: Duration
    let time: ClientClock
    let roundTrip: RoundTrip
    /// Nil if no node is ever probed.
    let silence: Silence?

    /// Logs the cluster's warnings, as after a second charge. By default, it writes to standard
    /// error.
    public var onWarning: @Sendable (String) -> Void = {
        try? FileHandle.standardError.write(contentsOf: Data("\($0)\n".utf8))
    }

    /// Logs each retry. If this is nil, retries that aren't routine go to ``onWarning``.
    public var onRetry: (@Sendable (Retry) -> Void)?

    /// Creates a client. It connects only when you make a call.
    /// - Parameters:
    ///   - node: the scheme, host and port of a node, or of a proxy in front of the nodes.
    ///   - others: further nodes, in case that one is down.
    ///   - key: an API key or a buyer's token, for calls that need one.
    ///   - timeLimit: how long a call may take, including retries.
    ///   - strict: has no effect, because the cluster always refuses unknown and invalid fields.
    public init(
        node: URL, others: [URL] = [], key: String? = nil, timeLimit: Duration = .seconds(30),
        strict: Bool = false
    ) {
        // Probes skip the limit. If they waited for slow calls, a healthy node would seem silent.
        let silence = Silence(memory: .shared, roundTrip: ConnectionPool.shared.roundTrip)
        self.init(
            nodes: [node] + others, key: key, timeLimit: timeLimit, silence: silence,
            roundTrip: LimitedTransport.shared.roundTrip)
    }

    /// Creates a client that sends its requests through your own HTTP client.
    public init(
        node: URL, others: [URL] = [], key: String? = nil, timeLimit: Duration = .seconds(30),
        strict: Bool = false, transport: any HoldfastTransport
    ) {
        let silence = Silence(memory: .shared, roundTrip: transport.roundTrip)
        self.init(
            nodes: [node] + others, key: key, timeLimit: timeLimit, silence: silence,
            roundTrip: silence.roundTrip)
    }

    init(
        nodes: [URL], key: String?, timeLimit: Duration, time: ClientClock = .system,
        silence: Silence? = nil, roundTrip: @escaping RoundTrip
    ) {
        self.nodes = nodes
        self.key = key
        self.timeLimit = timeLimit
        self.time = time
        self.silence = silence
        self.roundTrip = roundTrip
    }

    func log(_ retry: Retry) {
        if let onRetry { onRetry(retry) } else if !retry.isRoutine { onWarning(retry.message) }
    }
}

/// The time limit passed before any node reported the request's outcome. It may have taken effect.
public struct NoAnswer: LocalizedError, CustomStringConvertible, Hashable, Sendable {
    /// The call's id in the logs of this client, the edge and the nodes.
    public let requestID: String
    let reason: String

    /// A message for your log, with the request's id.
    public var description: String {
        "Repeat the call with the same key. Last attempt: \(reason) (request \(requestID))"
    }
    /// The same text as ``description``.
    public var errorDescription: String? { description }
}

extension Problem: LocalizedError, CustomStringConvertible {
    /// A message for your log, with the request's id.
    public var description: String {
        "\(status) \(code): \(detail)" + (requestID.map { " (request \($0))" } ?? "")
    }
    /// The same text as ``description``.
    public var errorDescription: String? { description }
}

/// An attempt that the client is about to repeat. It has no key, and no id of a hold or order.
public struct Retry: Hashable, Sendable {
    /// A line for your log, with the call, the reason, the wait and the request's id.
    public let message: String
    /// Whether nothing is wrong, as after a redirect to the leader.
    public internal(set) var isRoutine = false
    /// The call's id in the logs of the edge and the nodes.
    public internal(set) var requestID: String?
    /// How long the client waits before the next attempt.
    public internal(set) var wait = Duration.zero
}
