import API
import HTTPConnections
import HTTPProtocol
import Inventory
import NodeCore
import Primitives
import Synchronization
import SystemIO
import Telemetry

/// Enforces the rate limits of the setting `limits`. All request handlers share the quotas, so a
/// client has one quota whichever thread serves its connection.
final class CallLimiter: Sendable {
    private let quotas: Mutex<CallQuotas>
    private let metrics: NodeMetrics
    /// Whether there is a limit on the seats that a caller may hold without paying.
    let countsSeats: Bool

    /// Returns nil if there are no limits, so that no call needs checking.
    init?(_ rules: CallRules, _ metrics: NodeMetrics) {
        guard let quotas = CallQuotas(rules, key: SecureRandom.bytes(count: 16)) else {
            return nil
        }
        countsSeats = quotas.isLimited(.unpaidSeats)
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

    /// Checks the quotas that depend on the request's body, such as those by user. Returns the
    /// refusal, or nil if the call is admitted.
    func refusal(
        of operation: Operation, _ incoming: Incoming, from peer: IPAddress?, at now: MonotonicTime
    ) -> HTTPResponse? {
        let problem = quotas.withLock { $0.take(operation, of: incoming, from: peer, at: now) }
        return problem.map { response(to: incoming, $0) }
    }

    /// Counts an *idle report*: a call that reported a payment or refund, but changed nothing.
    /// Returns the refusal that replaces its answer, or nil if the answer stays.
    func refusal(ofIdleReport incoming: Incoming, at now: MonotonicTime) -> HTTPResponse? {
        quotas.withLock { $0.take(reportWithoutEffect: incoming, at: now) }
            .map { response(to: incoming, $0) }
    }

    /// Charges a request's seats to the caller's quota of unpaid seats. Returns the refusal, or nil
    /// if the request is admitted.
    func takeSeats(
        of operation: Operation, for request: inout PendingRequest, from peer: IPAddress?,
        at now: MonotonicTime
    ) -> HTTPResponse? {
        let incoming = request.incoming
        do {
            request.seats = try quotas.withLock { quotas throws(Problem) in
                try quotas.takeSeats(of: operation, incoming, from: peer, at: now)
            }
            return nil
        } catch {
            return response(to: incoming, error)
        }
    }

    /// Corrects the charge of `takeSeats` once the answer shows which seats the request really got.
    /// - Returns: the refusal that replaces the answer. Nil if the answer stays.
    func settleSeats(of request: inout PendingRequest, with answer: Answer) -> HTTPResponse? {
        if case .outcome(.order(let order, _)) = answer { giveBackSeats(of: order) }
        guard let seats = request.seats.take() else { return nil }
        quotas.withLock { $0.settle(seats, with: answer) }
        return seats.refusal(after: answer).map { response(to: request.incoming, $0) }
    }

    /// Returns a paid order's seats to the quota of unpaid seats.
    func giveBackSeats(of order: @autoclosure () -> OrderView?) {
        guard countsSeats, let order = order() else { return }
        quotas.withLock { $0.giveBackSeats(of: order) }
    }

    /// Tells the quotas how a purchase was answered, because a successful payment is given back to
    /// the quota of payment attempts.
    func record(_ response: HTTPResponse, to incoming: Incoming) {
        guard incoming.endpoint == .purchase else { return }
        quotas.withLock { $0.record(response.status, ofCommit: incoming) }
    }

    private func response(to incoming: Incoming, _ problem: Problem) -> HTTPResponse {
        if case .limited(let limit, _) = problem.hint {
            metrics.limitedCalls[limit.calls.label].add()
        }
        return incoming.problemResponse(problem)
    }
}

extension RequestHandler {
    enum QuotaResult {
        case admitted
        /// The quota is exceeded, and the refusal has been sent.
        case refused
    }

    /// Counts the call towards the quotas that depend on its body.
    func enforceQuota(_ decision: Decision, _ incoming: Incoming, _ origin: Origin) -> QuotaResult {
        guard let limiter else { return .admitted }
        // A call that doesn't go to the core changes nothing. It counts only if it reports a
        // payment or refund, as an idle report.
        guard case .submit(let operation) = decision else {
            guard incoming.endpoint.reportsMoney else { return .admitted }
            return enforceQuota(idleReport: incoming, origin)
        }
        // A forwarded call passes two nodes, and only one of them may charge it to the client's
        // address. For holds and payments, that is the leader, because a later call (a release,
        // say) gives the charge back, and may enter the cluster at another node. For other calls,
        // it is the node that the client is connected to. A nil `peer` charges no address.
        let isDirect = if case .client = origin { true } else { false }
        let chargesAddress =
            incoming.isLimitedAfterDecoding && (incoming.isCountedByLeader ? mayLead : isDirect)
        let peer = chargesAddress ? sender(of: incoming, origin) : nil
        guard let refusal = limiter.refusal(of: operation, incoming, from: peer, at: loop.now)
        else { return .admitted }
        finish(refusal, incoming, origin, since: loop.now)
        return .refused
    }

    /// Counts a report that has changed nothing towards the quota of such reports.
    func enforceQuota(idleReport incoming: Incoming, _ origin: Origin) -> QuotaResult {
        guard let refusal = limiter?.refusal(ofIdleReport: incoming, at: loop.now) else {
            return .admitted
        }
        finish(refusal, incoming, origin, since: loop.now)
        return .refused
    }

    /// Charges the operation's seats to the caller's quota of unpaid seats, which only the leader
    /// keeps.
    func chargeSeats(of operation: Operation, for request: inout PendingRequest) -> QuotaResult {
        guard let limiter, limiter.countsSeats, request.incoming.mayTakeSeats, mayLead else {
            return .admitted
        }
        let peer = sender(of: request.incoming, request.origin)
        guard
            let refusal = limiter.takeSeats(of: operation, for: &request, from: peer, at: loop.now)
        else { return .admitted }
        finish(refusal, request.incoming, request.origin, since: request.startedAt)
        return .refused
    }

    /// The address from which a caller without a key has reached the cluster. Nil for other
    /// callers.
    func sender(of incoming: Incoming, _ origin: Origin) -> IPAddress? {
        guard incoming.caller == .anonymous else { return nil }
        guard case .client(let slot) = origin else { return incoming.head.forwardedSender }
        // A closed connection has no address any more. All such clients share 0.0.0.0, so that
        // hanging up doesn't escape the limit.
        return IPAddress(server?.clientAddress(of: slot.connection) ?? .ipv4(0, port: 0))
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
        case .unpaidSeats: .unpaidSeats
        case .orders: .orders
        case .resends: .resends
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
