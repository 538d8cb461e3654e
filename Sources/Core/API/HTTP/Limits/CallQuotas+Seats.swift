package import HTTPProtocol
package import Inventory
package import NodeCore
package import Primitives

// The limit `unpaid_seats`, which stops a buyer from hoarding seats without paying. A hold takes
// its seats from the quotas of its user and its sender. Paying gives them back. Releasing doesn't,
// because a hoarder could then release seats and hold them again for free.
//
// For example, with a quota of 10, a buyer holds 6 seats and releases them. Another hold of 6 gets
// 429 until the quota has refilled. Had the buyer paid, all 10 would be available again.
//
// A wish is a buyer's standing request for seats. It counts only if it is offered seats at once.

/// The seats that a request has taken from its quotas while it waits for its answer. They are taken
/// before the core decides, because otherwise simultaneous requests would all find seats left in
/// the quota.
package final class SeatCharge: Sendable {
    fileprivate typealias Fact = (hold: HoldID, subject: HoldFacts.Subject, value: UInt64)

    fileprivate let charges: [CallQuotas.Charge]
    fileprivate let count: Int
    /// A fact for `HoldFacts` that identifies this request. It is recorded once the request
    /// succeeds, so that a retry is recognised, and passes even if the quota is empty by then.
    fileprivate let retryPass: Fact?
    /// Set for a wish that found the quota empty. Such a wish may still join the waiting list.
    private let refusal: Problem?

    fileprivate init(
        _ charges: [CallQuotas.Charge], count: Int, retryPass: Fact?, refusal: Problem? = nil
    ) {
        self.charges = charges
        self.count = count
        self.retryPass = retryPass
        self.refusal = refusal
    }

    /// Returns the operation for the core. A wish beyond the quota is marked, so that the core
    /// rejects it if it would get seats at once.
    package func limiting(_ operation: Operation) -> Operation {
        guard refusal != nil, case .write(.feature(.wishes(.make(var wish)))) = operation else {
            return operation
        }
        wish.isBeyondQuota = true
        return .write(.feature(.wishes(.make(wish))))
    }

    /// The 429 for such a wish, if the core has rejected it for that reason. Otherwise nil.
    package func refusal(after answer: Answer) -> Problem? {
        if case .outcome(.refused(.feature(.wishes(.beyondQuota)))) = answer {
            refusal
        } else {
            nil
        }
    }
}

/// Charging, settling and giving back seats.
extension CallQuotas {
    /// How long a retry of a hold is free. This has a limit because an ended hold is eventually
    /// forgotten, and the same request then creates a new hold.
    private static let freeRetryNanoseconds: UInt64 = 900_000_000_000

    /// Takes the operation's seats from the quotas, or throws if too few are left.
    /// - Returns: the charge to `settle` once the core has answered. Nil if the operation is free.
    package mutating func takeSeats(
        of operation: Operation, _ incoming: Incoming, from peer: IPAddress?, at now: MonotonicTime
    ) throws(Problem) -> SeatCharge? {
        guard !incoming.isBySeller else { return nil }
        let (hold, count, retryPass): (HoldID, Int, SeatCharge.Fact)
        if case .write(.hold(let new)) = operation {
            hold = HoldID(beside: new.event, bits: new.holdBits)
            count = new.options?.pick.map { Int($0.quantity) } ?? new.seats.count
            // A retry gets a new random hold id, so recognize it by a hash of its user, idempotency
            // key and seat count. `holdFacts` is keyed by hold ids, so the hash is wrapped in one.
            let requestHash = buckets.quotaID(of: "\(new.user)\n\(new.key)".utf8, count)
            let requestKey = HoldID(beside: new.event, bits: new.event.bits ^ UInt128(requestHash))
            if let time = holdFacts?[requestKey, .creation],
                now.nanoseconds < time + Self.freeRetryNanoseconds
            {
                return nil
            }
            retryPass = (requestKey, .creation, now.nanoseconds)
            // Remember whose hold this is, so that `charges` below finds the user's quota.
            // `take(_:of:from:at:)` did that too. But if the request has since waited for a leader,
            // it was decoded again, and has a new random hold id.
            recordUser(new.user, of: hold, incoming)
        } else if case .write(.amendHold(let change)) = operation {
            hold = change.hold
            count = change.addSeats.count
            let seats = change.addSeats + change.releaseSeats
            retryPass = (
                hold, .change, buckets.quotaID(of: seats.joined(separator: "\n").utf8, count)
            )
            // A change is free if it names no seats, or has the same hash as the hold's last
            // change, which makes it a retry.
            if seats.isEmpty || holdFacts?[hold, .change] == retryPass.value { return nil }
        } else if case .write(.feature(.wishes(.make(let wish)))) = operation {
            let hold = HoldID(beside: wish.event, bits: wish.randomBits)
            let count = wish.pick.quantity
            recordUser(wish.user, of: hold, incoming)
            let charges = charges(.unpaidSeats, for: hold, of: incoming, from: peer)
            // A wish beyond the quota isn't rejected here, because it may still join the waiting
            // list.
            let refusal = take(charges, count: Int(count), at: now)
            return SeatCharge(
                refusal == nil ? charges : [], count: Int(count), retryPass: nil, refusal: refusal)
        } else {
            return nil
        }
        let charges = count > 0 ? charges(.unpaidSeats, for: hold, of: incoming, from: peer) : []
        if let problem = take(charges, count: count, at: now) { throw problem }
        return SeatCharge(charges, count: count, retryPass: retryPass)
    }

    /// Keeps the charge if the request has newly taken seats, and otherwise gives it back. So a
    /// refusal, a retry and a wish that has to wait cost nothing.
    package mutating func settle(_ charge: SeatCharge, with answer: Answer) {
        let hold: HoldID
        if case .outcome(.hold(let view, .first)) = answer {
            hold = view.id
        } else if case .outcome(.feature(.wishes(.wish(let wish, .first)))) = answer,
            case .offered(let offer) = wish.state
        {
            hold = offer.hold
        } else {
            return giveBack(charge.charges, count: charge.count)
        }
        // Remember how many seats came from which quotas, so that paying can give them back.
        let count = (holdFacts?[hold, .seats] ?? 0) + UInt64(charge.count)
        holdFacts?[hold, .seats] = count
        if let retryPass = charge.retryPass {
            holdFacts?[retryPass.hold, retryPass.subject] = retryPass.value
        }
        for (limit, quota) in charge.charges where holdFacts?[hold, .charge(limit: limit)] == nil {
            holdFacts?[hold, .charge(limit: limit)] = quota
        }
    }

    /// Gives a paid order's seats back to the quotas. Does nothing if the order is unpaid or free,
    /// or if its seats were already given back.
    package mutating func giveBackSeats(of order: OrderView) {
        guard order.status == .confirmed, order.amount > 0,
            let count = holdFacts?[order.hold, .seats]
        else { return }
        giveBack(.unpaidSeats, count: min(Int(count), order.seats.count), of: order.hold)
    }
}
