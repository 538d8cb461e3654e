package import HTTPProtocol
package import Inventory
package import NodeCore
package import Primitives

/// The seats that a request has taken from its quotas while it waits for its answer. They are taken
/// first, because otherwise simultaneous requests would all find the quota full.
package final class SeatCharge: Sendable {
    fileprivate typealias Note = (hold: HoldID, subject: HoldNotes.Subject, value: UInt64)

    fileprivate let charges: [CallQuotas.Charge]
    fileprivate let count: Int
    /// Lets a repetition of the request pass, even if the quota is empty by then.
    fileprivate let receipt: Note?
    /// Set for a wish that has found the quota empty. It may still wait for seats.
    private let refusal: Problem?

    fileprivate init(
        _ charges: [CallQuotas.Charge], count: Int, receipt: Note?, refusal: Problem? = nil
    ) {
        (self.charges, self.count, self.receipt, self.refusal) = (charges, count, receipt, refusal)
    }

    /// The operation as the core should get it.
    package func limiting(_ operation: Operation) -> Operation {
        guard refusal != nil, case .write(.feature(.wishes(.make(var wish)))) = operation else {
            return operation
        }
        wish.isBeyondQuota = true
        return .write(.feature(.wishes(.make(wish))))
    }

    /// The problem that replaces the core's answer, if any.
    package func refusal(after answer: Answer) -> Problem? {
        if case .outcome(.refused(.feature(.wishes(.beyondQuota)))) = answer {
            refusal
        } else {
            nil
        }
    }
}

/// The limit `unpaid_seats`. Paying gives seats back. Releasing doesn't, because a hoarder could
/// then release seats and hold them again for free.
extension CallQuotas {
    /// An ended hold is forgotten some day, and then the same request creates a new one.
    private static let receiptNanoseconds: UInt64 = 900_000_000_000

    /// - Returns: what to `settle` once the core has answered. Nil if the operation is free.
    package mutating func takeSeats(
        of operation: Operation, _ incoming: Incoming, from peer: IPAddress?, at now: MonotonicTime
    ) throws(Problem) -> SeatCharge? {
        guard !incoming.isBySeller else { return nil }
        let (hold, count, receipt): (HoldID, Int, SeatCharge.Note)
        if case .write(.hold(let new)) = operation {
            hold = HoldID(beside: new.event, bits: new.holdBits)
            count = new.options?.pick.map { Int($0.quantity) } ?? new.seats.count
            let request = buckets.code(of: "\(new.user)\n\(new.key)".utf8, count)
            let name = HoldID(beside: new.event, bits: new.event.bits ^ UInt128(request))
            if let time = notes?[name, .creation], now.nanoseconds < time + Self.receiptNanoseconds
            {
                return nil
            }
            receipt = (name, .creation, now.nanoseconds)
            // A request that has waited for a leader gets a new id.
            noteUser(new.user, of: hold, incoming)
        } else if case .write(.amendHold(let change)) = operation {
            (hold, count) = (change.hold, change.addSeats.count)
            let seats = change.addSeats + change.releaseSeats
            receipt = (hold, .change, buckets.code(of: seats.joined(separator: "\n").utf8, count))
            if seats.isEmpty || notes?[hold, .change] == receipt.value { return nil }
        } else if case .write(.feature(.wishes(.make(let wish)))) = operation {
            let (hold, count) = (HoldID(beside: wish.event, bits: wish.bits), wish.pick.quantity)
            noteUser(wish.user, of: hold, incoming)
            let charges = charges(.unpaidSeats, for: hold, of: incoming, from: peer)
            let refusal = take(charges, count: Int(count), at: now)
            return SeatCharge(
                refusal == nil ? charges : [], count: Int(count), receipt: nil, refusal: refusal)
        } else {
            return nil
        }
        let charges = count > 0 ? charges(.unpaidSeats, for: hold, of: incoming, from: peer) : []
        if let problem = take(charges, count: count, at: now) { throw problem }
        return SeatCharge(charges, count: count, receipt: receipt)
    }

    /// A refusal, a repetition and a wish that has to wait cost nothing.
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
        let count = (notes?[hold, .seats] ?? 0) + UInt64(charge.count)
        notes?[hold, .seats] = count
        if let receipt = charge.receipt { notes?[receipt.hold, receipt.subject] = receipt.value }
        for (limit, quota) in charge.charges where notes?[hold, .charge(limit: limit)] == nil {
            notes?[hold, .charge(limit: limit)] = quota
        }
    }

    /// Does nothing unless money has been paid for the order, or if it was called before.
    package mutating func giveBackSeats(of order: OrderView) {
        guard order.status == .confirmed, order.amount > 0, let count = notes?[order.hold, .seats]
        else { return }
        giveBack(.unpaidSeats, count: min(Int(count), order.seats.count), of: order.hold)
    }
}
