/// A history of requests and answers, or part of one, in the numeric form that the linearizability
/// checker searches. Seats and holds are indexes, and times are nanoseconds.
struct SearchInput {
    /// Indexes into the table of seat names.
    var seats: [Int32] = []
    var holds: [HoldFacts] = []
    /// Sorted by call time.
    var steps: [Step] = []
}

/// The facts about one idempotency key and its hold that are true throughout the history. A hold
/// *lapses* when the cluster's clock passes its deadline. That clock may differ from the history's
/// by the clock tolerance.
struct HoldFacts: Hashable {
    /// Its index in the table of keys.
    var key: Int32
    /// One for each distinct request that used the key.
    var bodies: [Body]
    /// The earliest times at which the hold can lapse, before and after its extension: the
    /// deadlines minus the clock tolerance. Nil if unknown.
    var lapsesFrom: Int64?
    var extendedLapsesFrom: Int64?
    /// The latest times at which a request can change the hold, before and after its extension: the
    /// deadlines plus the clock tolerance.
    var usableUntil = Step.never
    var extendedUsableUntil = Step.never
    var paymentCount: UInt8 = 0
    /// A bit for each payment that some answer shows to have begun.
    var begunPayments: UInt64 = 0
    /// A bit for each seat that some answer shows the hold without.
    var droppedSeats: UInt64 = 0
}

/// The body of a request for a hold.
struct Body: Hashable {
    /// Seats outside this input are `Body.elsewhere`.
    var seats: [Int32]
    /// The hold's shortest possible lifetime, which is its TTL minus twice the clock tolerance.
    /// Zero if unknown.
    var ttl: Int64

    static let elsewhere: Int32 = -1
    static let seatsMax = 64

    /// A bit for each seat.
    var allSeats: UInt64 { seats.count == 64 ? .max : 1 << UInt64(seats.count) - 1 }
}

extension HoldFacts {
    /// The hold's seats in this state, limited to those in this input.
    func seats(of state: HoldState) -> [Int32] {
        guard state.status != .absent else { return [] }
        let all = bodies[Int(state.body)].seats
        return all.indices.compactMap { index in
            state.kept >> UInt64(index) & 1 == 1 && all[index] != Body.elsewhere ? all[index] : nil
        }
    }

    /// Whether the hold may end in this state. An ended hold can't change, so it must first have
    /// had every change that any answer shows: its extension, the start of its payments, and the
    /// loss of seats. Without this check, the search would find such a dead end only when it
    /// reaches that answer.
    func mayEnd(_ state: HoldState) -> Bool {
        (state.isExtended || extendedLapsesFrom == nil)
            && state.payments.haveBegun(begunPayments) && state.kept & droppedSeats == 0
    }

    /// When the hold lapses at the earliest.
    func lapseTime(of state: HoldState) -> Int64 {
        // This time is later than every answer, so the hold doesn't lapse in this state.
        guard mayEnd(state) else { return Step.never - 1 }
        let first = lapsesFrom ?? state.since + bodies[Int(state.body)].ttl
        return state.isExtended ? extendedLapsesFrom ?? first : first
    }

    /// Whether a request sent at `call` can find the hold still held.
    func isUsable(_ state: HoldState, at call: Int64) -> Bool {
        call <= (state.isExtended ? extendedUsableUntil : usableUntil)
    }

    /// The distinct seats in this input that any request with the key names.
    var allSeats: [Int32] {
        var seats: [Int32] = []
        for body in bodies {
            for seat in body.seats where seat != Body.elsewhere && !seats.contains(seat) {
                seats.append(seat)
            }
        }
        return seats
    }
}

extension SearchInput {
    /// Collects the facts that `HoldFacts.mayEnd` needs. Call it again after dropping answers, or a
    /// verdict would blame the end of a hold instead of the answer that is wrong.
    mutating func collectHoldFacts() {
        for hold in holds.indices { (holds[hold].begunPayments, holds[hold].droppedSeats) = (0, 0) }
        for step in steps {
            guard let hold = step.hold.map(Int.init), let claim = step.claim else { continue }
            if let payment = claim.begunPayment { holds[hold].begunPayments |= 1 << payment }
            if let kept = claim.keptSeats { holds[hold].droppedSeats |= ~kept }
        }
    }
}

extension Claim {
    /// The payment that must have begun if this claim is true.
    var begunPayment: UInt8? {
        guard case .payment(let claim, let payment, _) = self else { return nil }
        return claim == .declined || claim == .underWay ? payment : nil
    }

    fileprivate var keptSeats: UInt64? {
        switch self {
        case .seen(let observed): observed.kept
        case .payment(_, _, let kept): kept
        case .absent, .otherBody, .extended, .unordered, .cancelled: nil
        }
    }
}
