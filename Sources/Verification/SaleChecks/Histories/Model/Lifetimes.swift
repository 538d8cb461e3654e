/// For each hold in a history, the interval in which it may have had its seats.
///
/// When the checker drops holds to shrink a contradiction, it must also drop the answers that show
/// their seats as taken. These intervals tell it which answers those can be.
struct Lifetimes {
    private let lookahead: Lookahead
    /// For each hold, the earliest call that may have created it.
    private var earliestCreation: [Int64]
    /// An answer proves that the hold existed by this time.
    private var createdBy: [Int64]
    /// An answer proves that the hold had ended for good by this time.
    private var endedBy: [Int64]
    /// For each seat, the holds that ask for it.
    private var onSeat: [[Int32]]

    init(_ input: SearchInput) {
        lookahead = Lookahead(input)
        earliestCreation = Array(repeating: Step.never, count: input.holds.count)
        createdBy = earliestCreation
        endedBy = earliestCreation
        onSeat = Array(repeating: [], count: input.seats.count)
        for (hold, facts) in input.holds.enumerated() {
            for seat in facts.allSeats { onSeat[Int(seat)].append(Int32(hold)) }
        }
        for step in input.steps {
            guard let hold = step.hold.map(Int.init) else { continue }
            if case .accept = step.effect {
                earliestCreation[hold] = min(earliestCreation[hold], step.call)
            }
            guard let claim = step.claim, claim != .absent else { continue }
            createdBy[hold] = min(createdBy[hold], step.returned)
            // `firstPayment` is `.max` if nobody pays for the hold. Only then is its end final,
            // because a late payment may book a hold that has ended.
            if claim.impliesHoldEnded, lookahead.firstPayment[hold] == .max {
                endedBy[hold] = min(endedBy[hold], step.returned)
            }
        }
    }

    /// Every hold that may have had the seat.
    func holds(on seat: Int32) -> [Int32] { onSeat[Int(seat)] }

    /// Whether the hold may explain the seat's state in the step's answer.
    func mayExplain(_ observed: ObservedSeat, of step: Step, _ hold: Int32) -> Bool {
        guard earliestCreation[Int(hold)] <= step.returned else { return false }
        // The hold's end is no limit in two cases. Seat maps show a hold past its deadline (lapsed)
        // for an unknown time, and a late payment may book it again.
        guard !observed.kinds.contains(.lapsed), lookahead.firstPayment[Int(hold)] == .max else {
            return true
        }
        // The hold had lost the seat by the time that it had ended, or that another answer found
        // the seat free. It can't explain a request that was sent after that.
        let foundFree = lookahead.nextFreeReturn(
            of: observed.seat, calledAfter: createdBy[Int(hold)])
        return min(endedBy[Int(hold)], foundFree) >= step.call
    }
}

extension Claim {
    fileprivate var impliesHoldEnded: Bool {
        let ended: StatusSet = [.released, .expired]
        switch self {
        case .seen(let observed): return observed.statuses.isSubset(of: ended)
        case .cancelled: return true
        case .absent, .otherBody, .extended, .unordered, .payment: return false
        }
    }
}
