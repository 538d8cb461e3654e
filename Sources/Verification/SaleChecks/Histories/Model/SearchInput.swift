/// A history, or part of one, in the numeric form that the search works on.
struct SearchInput {
    /// Indexes into the table of seat names.
    var seats: [Int32] = []
    var holds: [HoldFacts] = []
    /// Sorted by call time.
    var steps: [Step] = []
}

/// The facts about a key that are true throughout the history.
struct HoldFacts: Hashable {
    /// Its index in the table of keys.
    var key: Int32
    /// One for each distinct request that used the key.
    var bodies: [Body]
    /// The deadlines before and after the extension, in nanoseconds, minus the clock tolerance. Nil
    /// if unknown.
    var lapsesFrom: Int64?
    var extendedLapsesFrom: Int64?
    /// Later requests can't change the hold. The times before and after the extension, in
    /// nanoseconds, plus the clock tolerance.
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
    /// In nanoseconds, minus twice the clock tolerance. Zero if unknown.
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

    /// Whether the hold may end in this state. A hold whose second deadline was seen must have been
    /// extended, a declined payment must have begun, and a missing seat must have been dropped,
    /// even if no answer said so. Without this check, the search would only find that out at the
    /// very end.
    func mayEnd(_ state: HoldState) -> Bool {
        (state.isExtended || extendedLapsesFrom == nil)
            && state.payments.haveBegun(begunPayments) && state.kept & droppedSeats == 0
    }

    /// When the hold lapses at the earliest.
    func lapseTime(of state: HoldState) -> Int64 {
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
