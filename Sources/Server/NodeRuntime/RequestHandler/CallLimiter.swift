import API
import HTTPConnections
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

    /// The answer to a call that is too much by what its body says; nil if it is taken.
    /// - Parameter server: knows the address, if the request is a client's.
    func refusal(
        of operation: Operation, _ exchange: Exchange, from origin: Origin,
        on server: HTTPServer<RequestHandler>?, at now: MonotonicTime
    ) -> HTTPResponse? {
        var peer: IPAddress?
        if case .client(let place) = origin, exchange.isLimitedAfterDecoding {
            // Clients that have hung up share one quota, or hanging up would escape the limit.
            peer = IPAddress(server?.clientAddress(of: place.connection) ?? .ipv4(0, port: 0))
        }
        let problem = quotas.withLock { $0.take(operation, of: exchange, from: peer, at: now) }
        return problem.map { response(to: exchange, $0) }
    }

    /// A payment that has succeeded doesn't count.
    func note(_ response: HTTPResponse, to exchange: Exchange) {
        guard exchange.endpoint == .purchase, response.status == .ok else { return }
        quotas.withLock { $0.giveBackPayment(of: exchange) }
    }

    private func response(to exchange: Exchange, _ problem: Problem) -> HTTPResponse {
        if case .limited(let limit, _) = problem.hint {
            metrics.limitedCalls[limit.calls.label].add()
        }
        return exchange.problemResponse(problem)
    }
}

extension RequestHandler {
    /// Whether the user may make this call; if not, the client is told.
    func isTaken(_ decision: Decision, _ exchange: Exchange, _ origin: Origin) -> Bool {
        guard let limiter, case .submit(let operation) = decision,
            let refusal = limiter.refusal(
                of: operation, exchange, from: origin, on: server, at: loop.now)
        else { return true }
        finish(refusal, exchange, origin, since: loop.now)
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
