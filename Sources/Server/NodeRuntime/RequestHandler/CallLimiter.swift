import API
import HTTPConnections
import HTTPProtocol
import NodeCore
import Primitives
import Synchronization
import SystemIO
import Telemetry

/// The quotas of a node's callers. All request handlers share them, so a client has one quota
/// whichever thread serves its connection.
final class CallLimiter: Sendable {
    private let quotas: Mutex<CallQuotas>
    private let metrics: NodeMetrics

    /// Returns nil if there are no limits, so that no call needs checking.
    init?(_ rules: CallRules, _ metrics: NodeMetrics) {
        guard let quotas = CallQuotas(rules, key: SecureRandom.bytes(count: 16)) else {
            return nil
        }
        self.quotas = Mutex(quotas)
        self.metrics = metrics
    }

    /// The refusal of a call that exceeds the quota of its address or key. Nil if it is admitted.
    /// - Parameter peer: nil if another node forwarded the call.
    func refusal(
        of incoming: Incoming, from peer: SocketAddress?, at now: MonotonicTime
    ) -> HTTPResponse? {
        let problem = quotas.withLock { $0.take(incoming, from: peer.map(IPAddress.init), at: now) }
        return problem.map { response(to: incoming, $0) }
    }

    /// The refusal of a call that exceeds a quota chosen by its body. Nil if it is admitted.
    /// - Parameter server: supplies the address, if the request came from a client.
    func refusal(
        of operation: Operation, _ incoming: Incoming, from origin: Origin,
        on server: HTTPServer<RequestHandler>?, at now: MonotonicTime
    ) -> HTTPResponse? {
        var peer: IPAddress?
        if case .client(let place) = origin, incoming.isLimitedAfterDecoding {
            // Clients that have hung up share one quota, or hanging up would escape the limit.
            peer = IPAddress(server?.clientAddress(of: place.connection) ?? .ipv4(0, port: 0))
        }
        let problem = quotas.withLock { $0.take(operation, of: incoming, from: peer, at: now) }
        return problem.map { response(to: incoming, $0) }
    }

    /// A payment that has succeeded doesn't count.
    func note(_ response: HTTPResponse, to incoming: Incoming) {
        guard incoming.endpoint == .purchase, response.status == .ok else { return }
        quotas.withLock { $0.giveBackPayment(of: incoming) }
    }

    private func response(to incoming: Incoming, _ problem: Problem) -> HTTPResponse {
        if case .limited(let limit, _) = problem.hint {
            metrics.limitedCalls[limit.calls.label].add()
        }
        return incoming.problemResponse(problem)
    }
}

extension RequestHandler {
    /// Whether the user may make this call. If not, sends the refusal.
    func isTaken(_ decision: Decision, _ incoming: Incoming, _ origin: Origin) -> Bool {
        guard let limiter, case .submit(let operation) = decision,
            let refusal = limiter.refusal(
                of: operation, incoming, from: origin, on: server, at: loop.now)
        else { return true }
        finish(refusal, incoming, origin, since: loop.now)
        return false
    }
}

extension CallClass {
    fileprivate var label: LimitedCalls {
        switch self {
        case .holds: .holds
        case .commits: .commits
        case .reads: .reads
        case .queue: .queue
        case .backOffice: .backOffice
        case .joins: .joins
        case .wishes: .wishes
        case .payments: .payments
        case .door: .door
        }
    }
}

extension IPAddress {
    fileprivate init(_ address: SocketAddress) {
        switch address {
        case .ipv4(let bits, _): self.init(ipv4: bits)
        case .ipv6(let high, let low, _): self.init(high: high, low: low)
        }
    }
}
