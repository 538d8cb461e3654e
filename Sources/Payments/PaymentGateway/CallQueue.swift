package import PaymentProviders
package import Primitives

/// Calls that wait for their turn. Each operation has a pace, and so have all together: above the
/// provider's limits it would answer 429, and count these too. Payments go before looks, and both
/// before refunds, of which only a few are under way at a time; within an operation first come,
/// first served.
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

    /// Whether a new conversation should not begin with this call: it would wait for more than a
    /// second, and its node for no more than three. Those that have begun may go on.
    func isFull(for operation: OutgoingCall.Operation, ofRefund isOfRefund: Bool = false) -> Bool {
        let own = lines[line(operation, isOfRefund)]
        let ahead = lines.reduce(0) { $1.urgency > own.urgency ? $0 : $0 + $1.waiting.count }
        return own.waiting.count >= limits.operationsPerSecond || ahead >= limits.callsPerSecond
    }

    /// - Parameter isOfRefund: whether it is part of a refund, whatever it does.
    mutating func add(
        _ element: Element, for operation: OutgoingCall.Operation, ofRefund isOfRefund: Bool = false
    ) {
        let hasRoom = lines[line(operation, isOfRefund)].waiting.offer(element)
        invariant(hasRoom, "INV-64: more calls wait than conversations are under way")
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

    /// A refund's call has had its answer, or will have none.
    mutating func endRefundCall() { refundsUnderWay -= 1 }

    /// When `next` will have one; nil when nothing waits but refunds for one another.
    var opensAt: MonotonicTime? {
        lines.indices.filter(mayGoOn).map(opensAt(line:)).min().map { max($0, pace.opensAt) }
    }

    private func opensAt(line: Int) -> MonotonicTime {
        paces[lines[line].operation.rawValue].opensAt
    }

    private func mayGoOn(line: Int) -> Bool {
        !lines[line].waiting.isEmpty
            && !(lines[line].isOfRefunds && refundsUnderWay >= limits.refundCallsMax)
    }

    /// Of operations that are equally urgent the one whose pace has been open for longest.
    private func firstOpen(at now: MonotonicTime) -> Int? {
        lines.indices.filter { mayGoOn(line: $0) && opensAt(line: $0) <= now }.min { a, b in
            (lines[a].urgency, opensAt(line: a)) < (lines[b].urgency, opensAt(line: b))
        }
    }
}

/// What the provider allows us, and how long we wait for it.
package struct CallLimits: Hashable, Sendable {
    /// Of one operation, and of all.
    package var operationsPerSecond: Int
    package var callsPerSecond: Int
    /// Conversations. Further ones are refused.
    package var underWayMax = 4_096
    /// Calls without an answer, and those of refunds among them.
    package var connectionsMax: Int
    package var refundCallsMax: Int
    /// A bank may be slow, and Stripe's own programs wait for 80 s (stripe-python,
    /// `_http_client.py`). Whoever gives up earlier and repeats the call finds the first one.
    package var timeout = Milliseconds.seconds(30)
    /// How often a call is made, and the pauses between: they double, and are cut short by chance.
    package var triesMax = 3
    package var pauseMin = Milliseconds(500)
    package var pauseMax = Milliseconds.seconds(5)

    /// An account may be allowed more than others, and several programs share it.
    /// - Parameters:
    ///   - operationsPerSecond: nil for what the provider allows everybody.
    ///   - callsAtOnce: nil for Stripe's limit (docs.stripe.com/rate-limits), or as many times more
    ///     as the account has more calls a second.
    package init(
        _ adapter: any ProviderAdapter, operationsPerSecond: Int? = nil, callsAtOnce: Int? = nil
    ) {
        let usual = adapter.operationsPerSecond
        self.operationsPerSecond = operationsPerSecond ?? usual
        callsPerSecond = self.operationsPerSecond * adapter.callsPerSecond / usual
        connectionsMax = callsAtOnce ?? min(256, max(50, 50 * self.operationsPerSecond / usual))
        refundCallsMax = max(1, connectionsMax / 8)
    }

    /// What `operationsPerSecond` and `callsAtOnce` may be.
    package static let range = 5...10_000

    /// - Parameter share: any number; it decides how much of the pause is left out.
    func pause(afterTries tries: Int, share: UInt64) -> Milliseconds {
        let full = min(pauseMax.rawValue, pauseMin.rawValue << Int64(min(tries - 1, 10)))
        return Milliseconds(full - Int64(share % UInt64(max(1, full / 2))))
    }
}
