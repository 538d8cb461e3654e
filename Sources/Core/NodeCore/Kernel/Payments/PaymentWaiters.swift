// Keeps the purchase requests that wait for the payment provider. Each is answered when its payment
// ends, or with a 202 after its timeout.

package import Inventory
package import Primitives

/// The requests that wait for a payment to end.
package struct PaymentWaiters: Sendable {
    private struct Waiting {
        var request: RequestID
        var payment: PaymentID
        var until: MonotonicTime
    }

    /// A request, whether it repeats an earlier one, and when it began to wait.
    package typealias Purchase = (request: RequestID, replay: Replay, since: MonotonicTime)

    /// In order of arrival, which is also the order of their timeouts. A request stays here after
    /// it was answered, and `expire` skips it because `requests` no longer has it.
    private var queue = Ring<Waiting>()
    private var requests: [PaymentID: [Purchase]] = [:]
    package private(set) var count = 0

    /// The most requests that may wait for one payment. Buyers repeat a purchase a few times.
    /// Somebody who repeats it thousands of times must not crowd out the others.
    private static let perPaymentMax = 16

    package init() {}

    /// Deadlines must not decrease from call to call.
    /// - Returns: false if too many requests already wait for the payment. This one was then not
    ///   added.
    package mutating func append(
        _ purchase: Purchase, payment: PaymentID, until: MonotonicTime
    ) -> Bool {
        guard (requests[payment]?.count ?? 0) < Self.perPaymentMax else { return false }
        queue.append(Waiting(request: purchase.request, payment: payment, until: until))
        requests[payment, default: []].append(purchase)
        count += 1
        return true
    }

    /// Removes and returns the requests that wait for the payment. The caller must answer them.
    package mutating func removeAll(for payment: PaymentID) -> [Purchase] {
        guard count > 0, let waiting = requests.removeValue(forKey: payment) else { return [] }
        count -= waiting.count
        return waiting
    }

    /// Removes and returns the requests that have timed out.
    package mutating func expire(at now: MonotonicTime) -> [(Purchase, PaymentID)] {
        var expired: [(Purchase, PaymentID)] = []
        while let first = queue.first, first.until <= now {
            _ = queue.popFirst()
            guard let waiting = requests[first.payment],
                let index = waiting.firstIndex(where: { $0.request == first.request })
            else { continue }
            requests[first.payment]?.remove(at: index)
            if waiting.count == 1 { requests[first.payment] = nil }
            count -= 1
            expired.append((waiting[index], first.payment))
        }
        return expired
    }
}
