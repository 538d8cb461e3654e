import API
import HTTPProtocol
import NodeCore
import Primitives
import Synchronization
import SystemIO
import Telemetry

/// The quotas of a node's callers, for all of its request handlers: whichever thread a client's
/// connection has come to, he has one.
final class CallLimiter: Sendable {
    private let quotas: Mutex<CallQuotas>
    private let metrics: NodeMetrics

    /// Nil where nobody is limited: then no call is looked at.
    init?(_ rules: CallRules, _ metrics: NodeMetrics) {
        guard let quotas = CallQuotas(rules, key: SecureRandom.bytes(count: 16)) else {
            return nil
        }
        self.quotas = Mutex(quotas)
        self.metrics = metrics
    }

    /// The answer to a call that is too much by its address or key; nil if it is taken.
    /// - Parameter peer: nil when another node has sent it on.
    func refusal(
        of exchange: Exchange, from peer: SocketAddress?, at now: MonotonicTime
    ) -> HTTPResponse? {
        let problem = quotas.withLock { $0.take(exchange, from: peer.map(IPAddress.init), at: now) }
        return problem.map { response(to: exchange, $0) }
    }

    /// The answer to a call that is too much by its user; nil if it is taken.
    func refusal(
        of operation: Operation, _ exchange: Exchange, at now: MonotonicTime
    ) -> HTTPResponse? {
        let problem = quotas.withLock {
            $0.take(operation, of: exchange.endpoint, in: exchange.organization, at: now)
        }
        return problem.map { response(to: exchange, $0) }
    }

    private func response(to exchange: Exchange, _ problem: Problem) -> HTTPResponse {
        if let calls = exchange.endpoint.callClass { metrics.limitedCalls[calls.label].add() }
        return exchange.problemResponse(problem)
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
