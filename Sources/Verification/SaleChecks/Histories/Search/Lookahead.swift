/// Facts about a whole history, computed once, so that the linearizability checker's search can
/// rule out dead ends early. For example, it needn't try to give a seat to a hold if a later answer
/// finds that seat free before the hold can have ended.
///
/// A step is one operation. Its *call* is the time of its request, and its *return* is the time of
/// its answer.
struct Lookahead {
    /// Holds that appear in no answer, only in unanswered requests.
    let isUnanswered: [Bool]
    /// Groups of unanswered holds with the same seats and duration, in call order and keyed by the
    /// group's first hold. They are interchangeable, so `Search.firstAccepts` only tries the
    /// earliest, which can expire first.
    let duplicates: [Int32: [Int32]]
    /// For each hold, its key in `duplicates`, or -1 if it has none.
    let firstDuplicate: [Int32]
    /// For each seat, whether any seat map shows it.
    let isMapped: [Bool]
    /// Holds that somebody began to pay for, by seat.
    let payers: [[Int32]]
    /// For each hold, the earliest call that pays for it, or `.max` if none does.
    let firstPayment: [Int64]
    /// The earliest call of anything that can end the hold or drop seats, by hold.
    private let earliestEndingCall: [Int64]
    /// For each hold, the return of the last answer that mentions it.
    let lastReturn: [Int64]
    /// For each seat, the operations that found it free at some moment, in call order.
    private let freeObservations: [[FreeObservation]]

    private struct FreeObservation {
        var call: Int64
        /// The earliest return of this observation and all later ones.
        var returnedFirst: Int64
    }

    init(_ input: SearchInput) {
        var isUnanswered = Array(repeating: true, count: input.holds.count)
        var firstPayment = Array(repeating: Int64.max, count: input.holds.count)
        var earliestEndingCall = firstPayment
        var lastReturn = Array(repeating: Int64.min, count: input.holds.count)
        var isMapped = Array(repeating: false, count: input.seats.count)
        for step in input.steps {
            // A step without a hold is a read of a seat map.
            if step.hold == nil {
                for observed in step.observedSeats { isMapped[Int(observed.seat)] = true }
            }
            guard let hold = step.hold.map(Int.init) else { continue }
            if step.isAnswered { lastReturn[hold] = max(lastReturn[hold], step.returned) }
            switch step.effect {
            case .accept where !step.isAnswered: break
            case .accept, nil: isUnanswered[hold] = false
            case .pay:
                isUnanswered[hold] = false
                firstPayment[hold] = min(firstPayment[hold], step.call)
                earliestEndingCall[hold] = min(earliestEndingCall[hold], step.call)
            case .release, .amend, .cancel:
                isUnanswered[hold] = false
                earliestEndingCall[hold] = min(earliestEndingCall[hold], step.call)
            }
        }
        // A hold isn't interchangeable with others if its key was used for different requests, or
        // if an answer has shown its deadline.
        for (hold, facts) in input.holds.enumerated() {
            let hasSingleRequest = facts.bodies.count == 1
            let hasKnownDeadline = facts.lapsesFrom != nil
            if !hasSingleRequest || hasKnownDeadline { isUnanswered[hold] = false }
        }
        self.isUnanswered = isUnanswered
        self.firstPayment = firstPayment
        self.earliestEndingCall = earliestEndingCall
        self.lastReturn = lastReturn
        self.isMapped = isMapped
        (duplicates, firstDuplicate) = Lookahead.duplicates(input, isUnanswered)
        freeObservations = Lookahead.freeObservations(input)
        var payers: [[Int32]] = Array(repeating: [], count: input.seats.count)
        for (hold, facts) in input.holds.enumerated() where firstPayment[hold] != .max {
            for seat in facts.allSeats { payers[Int(seat)].append(Int32(hold)) }
        }
        self.payers = payers
    }

    private static func duplicates(
        _ input: SearchInput, _ isUnanswered: [Bool]
    ) -> ([Int32: [Int32]], [Int32]) {
        var firsts: [Body: Int32] = [:]
        var duplicates: [Int32: [Int32]] = [:]
        var firstDuplicate = Array(repeating: Int32(-1), count: input.holds.count)
        for step in input.steps {
            guard let hold = step.hold, isUnanswered[Int(hold)], firstDuplicate[Int(hold)] < 0
            else {
                continue
            }
            var body = input.holds[Int(hold)].bodies[0]
            body.seats = body.seats.filter { $0 != Body.elsewhere }.sorted()
            let first = firsts[body, default: hold]
            firsts[body] = first
            firstDuplicate[Int(hold)] = first
            duplicates[first, default: []].append(hold)
        }
        return (duplicates, firstDuplicate)
    }

    private static func freeObservations(_ input: SearchInput) -> [[FreeObservation]] {
        var creatorCounts = Array(repeating: 0, count: input.holds.count)
        for step in input.steps {
            if let hold = step.hold, case .accept = step.effect { creatorCounts[Int(hold)] += 1 }
        }
        var freeObservations: [[FreeObservation]] = Array(repeating: [], count: input.seats.count)
        for step in input.steps where step.isAnswered {
            var seats = step.observedSeats.filter { $0.kinds.isSubset(of: .forSale) }.map(\.seat)
            // If only this operation can have created the hold, it found the seats free.
            if let hold = step.hold, case .accept = step.effect, creatorCounts[Int(hold)] == 1 {
                seats += input.seats(of: step)
            }
            for seat in seats {
                freeObservations[Int(seat)].append(
                    FreeObservation(call: step.call, returnedFirst: step.returned))
            }
        }
        // Goes backwards, so that each observation gets the earliest return from there on.
        for seat in freeObservations.indices {
            for index in freeObservations[seat].indices.dropLast().reversed() {
                freeObservations[seat][index].returnedFirst = min(
                    freeObservations[seat][index].returnedFirst,
                    freeObservations[seat][index + 1].returnedFirst)
            }
        }
        return freeObservations
    }

    /// The earliest return of an operation that was called after `time` and found the seat free.
    func nextFreeReturn(of seat: Int32, calledAfter time: Int64) -> Int64 {
        let freeObservations = freeObservations[Int(seat)]
        // Binary search for the first observation that was called after `time`.
        var (low, high) = (0, freeObservations.count)
        while low < high {
            let middle = (low + high) / 2
            if freeObservations[middle].call > time { high = middle } else { low = middle + 1 }
        }
        return low < freeObservations.count ? freeObservations[low].returnedFirst : Step.never
    }

    /// Returns the time before which the hold certainly keeps all of its seats.
    func earliestEnd(of hold: Int32, _ state: HoldState, _ facts: HoldFacts) -> Int64 {
        min(earliestEndingCall[Int(hold)], facts.lapseTime(of: state))
    }
}
