package import PaymentProviders
package import Primitives

/// Calls to the provider that wait for its rate limits.
///
/// Each operation (a kind of call) has a rate limit, and so has the total, because above its limits
/// the provider answers 429 and counts those calls too. Payments go before lookups, and both go
/// before refunds, of which only a few run at a time. Calls of one operation are made in the order
/// in which they were added.
struct CallQueue<Element> {
    /// The waiting calls of one operation, either for payments or for refunds.
    private struct Lane {
        let operation: OutgoingCall.Operation
        let isForRefunds: Bool
        var waiting: Ring<Element>

        var urgency: CallUrgency { isForRefunds ? .refund : operation.urgency }
    }

    /// One lane for each operation of payments, followed by one for each operation of refunds.
    private var lanes: [Lane]
    /// The rate limit of each operation, indexed by its raw value.
    /// It applies to the operation's two lanes together.
    private var operationPaces: [CallPace]
    /// The rate limit of all operations together.
    private var totalPace: CallPace
    private let limits: CallLimits
    private(set) var count = 0
    private var refundCallsInFlight = 0

    init(_ limits: CallLimits) {
        let operations = OutgoingCall.Operation.allCases
        totalPace = CallPace(callsPerSecond: limits.callsPerSecond)
        operationPaces = operations.map { _ in
            CallPace(callsPerSecond: limits.operationsPerSecond)
        }
        lanes = [false, true].flatMap { isForRefunds in
            operations.map {
                Lane(
                    operation: $0, isForRefunds: isForRefunds,
                    waiting: Ring(capacity: limits.conversationsMax))
            }
        }
        self.limits = limits
    }

    private func laneIndex(_ operation: OutgoingCall.Operation, _ isForRefund: Bool) -> Int {
        operation.rawValue + (isForRefund ? operationPaces.count : 0)
    }

    /// Whether a new conversation should be refused, because a second's worth of calls is already
    /// ahead of its first call, and a node waits only three seconds for its answer. Conversations
    /// that have begun may continue.
    ///
    /// A conversation is the series of calls that one request of a node needs.
    func isFull(for operation: OutgoingCall.Operation, ofRefund isForRefund: Bool = false) -> Bool {
        let own = lanes[laneIndex(operation, isForRefund)]
        // The waiting calls that are at least as urgent. A smaller `urgency` goes first.
        let ahead = lanes.reduce(0) { count, lane in
            lane.urgency > own.urgency ? count : count + lane.waiting.count
        }
        return own.waiting.count >= limits.operationsPerSecond || ahead >= limits.callsPerSecond
    }

    /// - Parameter isForRefund: whether the call is part of a refund, regardless of its operation.
    mutating func add(
        _ element: Element, for operation: OutgoingCall.Operation,
        ofRefund isForRefund: Bool = false
    ) {
        let hasSpace = lanes[laneIndex(operation, isForRefund)].waiting.offer(element)
        invariant(hasSpace, "INV-64: more calls wait than conversations are under way")
        count += 1
    }

    /// The next call, if one may begin now.
    mutating func next(at now: MonotonicTime) -> Element? {
        guard totalPace.nextCallAt <= now, let lane = nextReadyLane(at: now) else { return nil }
        totalPace.take(at: now)
        operationPaces[lanes[lane].operation.rawValue].take(at: now)
        count -= 1
        if lanes[lane].isForRefunds { refundCallsInFlight += 1 }
        return lanes[lane].waiting.popFirst()
    }

    /// Records that a refund's call was answered, or has failed.
    mutating func endRefundCall() { refundCallsInFlight -= 1 }

    /// When `next` will return a call. Nil if the queue is empty, or has only refunds that wait for
    /// other refunds to end.
    var nextCallAt: MonotonicTime? {
        lanes.indices.filter(mayProceed).map(nextCallAt(lane:)).min().map {
            max($0, totalPace.nextCallAt)
        }
    }

    private func nextCallAt(lane: Int) -> MonotonicTime {
        operationPaces[lanes[lane].operation.rawValue].nextCallAt
    }

    private func mayProceed(lane: Int) -> Bool {
        !lanes[lane].waiting.isEmpty
            && !(lanes[lane].isForRefunds && refundCallsInFlight >= limits.refundCallsMax)
    }

    /// The most urgent lane that may make a call now. Among equally urgent lanes, it picks the one
    /// whose rate limit has allowed a call for longest.
    private func nextReadyLane(at now: MonotonicTime) -> Int? {
        lanes.indices.filter { mayProceed(lane: $0) && nextCallAt(lane: $0) <= now }.min { a, b in
            (lanes[a].urgency, nextCallAt(lane: a)) < (lanes[b].urgency, nextCallAt(lane: b))
        }
    }
}

/// The provider's rate limits, and our timeouts.
package struct CallLimits: Hashable, Sendable {
    /// The most calls a second of one operation.
    package var operationsPerSecond: Int
    /// The most calls a second of all operations together.
    package var callsPerSecond: Int
    /// The most conversations (requests in progress) at once. Further ones are refused.
    package var conversationsMax: Int
    /// The most calls in flight.
    package var connectionsMax: Int
    /// The most calls in flight that belong to refunds.
    package var refundCallsMax: Int
    /// The timeout of one call. A bank may be slow, and Stripe's own libraries wait for 80 s
    /// (stripe-python, `_http_client.py`). Giving up earlier is safe, because a retry finds the
    /// first call.
    package var timeout = Milliseconds.seconds(30)
    /// The number of attempts, and the pauses between them, which double and have random jitter.
    package var triesMax = 3
    package var pauseMin = Milliseconds(500)
    package var pauseMax = Milliseconds.seconds(5)

    /// The defaults can be overridden, because an account may have raised limits, and several
    /// programs may share it.
    /// - Parameters:
    ///   - operationsPerSecond: nil for the provider's default limit.
    ///   - callsAtOnce: nil for Stripe's limit (docs.stripe.com/rate-limits), scaled up in
    ///     proportion to the account's calls per second.
    package init(
        _ adapter: any ProviderAdapter, operationsPerSecond: Int? = nil, callsAtOnce: Int? = nil
    ) {
        let defaultLimit = adapter.operationsPerSecond
        self.operationsPerSecond = operationsPerSecond ?? defaultLimit
        // The total limit grows by the same factor as the limit of one operation.
        callsPerSecond = self.operationsPerSecond * adapter.callsPerSecond / defaultLimit
        let scaled = max(50, 50 * self.operationsPerSecond / defaultLimit)
        connectionsMax = callsAtOnce ?? min(Self.range.upperBound, scaled)
        conversationsMax = connectionsMax + 4_096
        refundCallsMax = max(1, connectionsMax / 8)
    }

    /// One group's share of the limits, if `groupCount` groups (separate clusters) use one account.
    /// Nil if the share would be too small to pace.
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

    /// The pause before the next attempt: 500 ms after the first, then 1 s, and so on, each
    /// shortened by up to a half.
    /// - Parameter random: a random number, which determines the jitter.
    func pause(afterTries tries: Int, random: UInt64) -> Milliseconds {
        let full = min(pauseMax.rawValue, pauseMin.rawValue << Int64(min(tries - 1, 10)))
        return Milliseconds(full - Int64(random % UInt64(max(1, full / 2))))
    }
}

/// Paces calls at a steady rate, allowing a burst after a pause. No second has more than
/// `callsPerSecond` (the generic cell rate algorithm, ITU-T I.371).
struct CallPace: Hashable, Sendable {
    /// The nanoseconds between two calls at the steady rate.
    private let interval: UInt64
    /// How many nanoseconds early a call may begin. This allows the burst.
    private let tolerance: UInt64
    /// When the next call is due at the steady rate.
    private var due: UInt64 = 0

    /// - Parameter callsPerSecond: the provider's limit, at least 5.
    init(callsPerSecond: Int) {
        invariant(callsPerSecond >= 5, "a pace of \(callsPerSecond) calls per second")
        // A second's quota is one fifth burst, and four fifths steady rate. With a limit of 25,
        // five calls may begin at once, and then one every 50 ms.
        let burstCount = UInt64(callsPerSecond / 5)
        interval = 1_000_000_000 / (UInt64(callsPerSecond) - burstCount)
        tolerance = (burstCount - 1) * interval
    }

    /// When the next call may begin.
    var nextCallAt: MonotonicTime {
        MonotonicTime(nanoseconds: due > tolerance ? due - tolerance : 0)
    }

    /// Counts a call that begins now, which must not be before `nextCallAt`.
    mutating func take(at now: MonotonicTime) {
        invariant(now >= nextCallAt, "a call before its time")
        due = max(due, now.nanoseconds) + interval
    }
}
