package import PaymentProviders
package import Primitives

/// Calls that wait to be made. Each operation is paced, and so is the total, because above its
/// limits the provider answers 429 and counts those calls too. Payments go before lookups, and both
/// go before refunds, of which only a few run at a time. Each operation is first come, first
/// served.
struct CallQueue<Element> {
    private struct Line {
        let operation: OutgoingCall.Operation
        let isOfRefunds: Bool
        var waiting: Ring<Element>

        var urgency: CallUrgency { isOfRefunds ? .refund : operation.urgency }
    }

    /// For payments and for refunds.
    private var lines: [Line]
    /// By operation.
    private var paces: [CallPace]
    private var pace: CallPace
    private let limits: CallLimits
    private(set) var count = 0
    private var refundsUnderWay = 0

    init(_ limits: CallLimits) {
        let operations = OutgoingCall.Operation.allCases
        pace = CallPace(callsPerSecond: limits.callsPerSecond)
        paces = operations.map { _ in CallPace(callsPerSecond: limits.operationsPerSecond) }
        lines = [false, true].flatMap { isOfRefunds in
            operations.map {
                Line(
                    operation: $0, isOfRefunds: isOfRefunds,
                    waiting: Ring(capacity: limits.underWayMax))
            }
        }
        self.limits = limits
    }

    private func line(_ operation: OutgoingCall.Operation, _ isOfRefund: Bool) -> Int {
        operation.rawValue + (isOfRefund ? paces.count : 0)
    }

    /// Whether a new conversation should be refused, because this call would wait for more than a
    /// second, and its node waits only three. Conversations that have begun may continue.
    func isFull(for operation: OutgoingCall.Operation, ofRefund isOfRefund: Bool = false) -> Bool {
        let own = lines[line(operation, isOfRefund)]
        let ahead = lines.reduce(0) { $1.urgency > own.urgency ? $0 : $0 + $1.waiting.count }
        return own.waiting.count >= limits.operationsPerSecond || ahead >= limits.callsPerSecond
    }

    /// - Parameter isOfRefund: whether the call is part of a refund, regardless of its operation.
    mutating func add(
        _ element: Element, for operation: OutgoingCall.Operation, ofRefund isOfRefund: Bool = false
    ) {
        let hasSpace = lines[line(operation, isOfRefund)].waiting.offer(element)
        invariant(hasSpace, "INV-64: more calls wait than conversations are under way")
        count += 1
    }

    /// The next call, if one may begin now.
    mutating func next(at now: MonotonicTime) -> Element? {
        guard pace.opensAt <= now, let line = firstOpen(at: now) else { return nil }
        pace.take(at: now)
        paces[lines[line].operation.rawValue].take(at: now)
        count -= 1
        if lines[line].isOfRefunds { refundsUnderWay += 1 }
        return lines[line].waiting.popFirst()
    }

    /// Records that a refund's call was answered, or has failed.
    mutating func endRefundCall() { refundsUnderWay -= 1 }

    /// When `next` will return a call. Nil if only refunds are queued, behind other refunds.
    var opensAt: MonotonicTime? {
        lines.indices.filter(mayProceed).map(opensAt(line:)).min().map { max($0, pace.opensAt) }
    }

    private func opensAt(line: Int) -> MonotonicTime {
        paces[lines[line].operation.rawValue].opensAt
    }

    private func mayProceed(line: Int) -> Bool {
        !lines[line].waiting.isEmpty
            && !(lines[line].isOfRefunds && refundsUnderWay >= limits.refundCallsMax)
    }

    /// Among equally urgent operations, picks the one whose pace has been open for longest.
    private func firstOpen(at now: MonotonicTime) -> Int? {
        lines.indices.filter { mayProceed(line: $0) && opensAt(line: $0) <= now }.min { a, b in
            (lines[a].urgency, opensAt(line: a)) < (lines[b].urgency, opensAt(line: b))
        }
    }
}

/// The provider's rate limits, and our timeouts.
package struct CallLimits: Hashable, Sendable {
    /// The limits for one operation, and for all together.
    package var operationsPerSecond: Int
    package var callsPerSecond: Int
    /// The limit on concurrent conversations. Further ones are refused.
    package var underWayMax: Int
    /// The limits on calls in flight, and on refunds' calls among them.
    package var connectionsMax: Int
    package var refundCallsMax: Int
    /// A bank may be slow, and Stripe's own libraries wait for 80 s (stripe-python,
    /// `_http_client.py`). Giving up earlier is safe, because a retry finds the first call.
    package var timeout = Milliseconds.seconds(30)
    /// The number of attempts, and the pauses between them, which double and have random jitter.
    package var triesMax = 3
    package var pauseMin = Milliseconds(500)
    package var pauseMax = Milliseconds.seconds(5)

    /// An account may have raised limits, and several programs may share it.
    /// - Parameters:
    ///   - operationsPerSecond: nil for the provider's default limit.
    ///   - callsAtOnce: nil for Stripe's limit (docs.stripe.com/rate-limits), scaled up in
    ///     proportion to the account's calls per second.
    package init(
        _ adapter: any ProviderAdapter, operationsPerSecond: Int? = nil, callsAtOnce: Int? = nil
    ) {
        let usual = adapter.operationsPerSecond
        self.operationsPerSecond = operationsPerSecond ?? usual
        callsPerSecond = self.operationsPerSecond * adapter.callsPerSecond / usual
        let scaled = max(50, 50 * self.operationsPerSecond / usual)
        connectionsMax = callsAtOnce ?? min(Self.range.upperBound, scaled)
        underWayMax = connectionsMax + 4_096
        refundCallsMax = max(1, connectionsMax / 8)
    }

    /// One group's share of an account's limits. Nil if it would be too small to pace.
    package func divided(by groupCount: Int) -> CallLimits? {
        var share = self
        share.operationsPerSecond /= groupCount
        share.callsPerSecond /= groupCount
        share.connectionsMax = max(min(2, connectionsMax), connectionsMax / groupCount)
        share.refundCallsMax = max(1, refundCallsMax / groupCount)
        return Self.range ~= share.operationsPerSecond ? share : nil
    }

    /// The valid range of `operationsPerSecond` and `callsAtOnce`.
    package static let range = 5...10_000

    /// - Parameter share: any number. It determines the jitter.
    func pause(afterTries tries: Int, share: UInt64) -> Milliseconds {
        let full = min(pauseMax.rawValue, pauseMin.rawValue << Int64(min(tries - 1, 10)))
        return Milliseconds(full - Int64(share % UInt64(max(1, full / 2))))
    }
}
