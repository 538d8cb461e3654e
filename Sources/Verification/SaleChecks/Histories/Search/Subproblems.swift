/// The parts of the state in which the linearizability checker's search hasn't yet decided between
/// alternatives.
///
/// A subproblem is a set of holds, seats and answers with the alternatives that explain everything
/// so far. Subproblems share nothing, so any choice of one alternative from each is a whole
/// explanation, and they need not be multiplied until something touches two of them. Anything
/// outside a subproblem is certain.
///
/// For example, two lost requests may or may not have taken seats A-1 and B-1. These are two
/// subproblems with two alternatives each. Only a seat map that shows both seats joins them, which
/// makes four combinations.
struct Subproblems {
    struct Subproblem {
        var alternatives: [Difference]
        var holds: [Int32] = []
        var seats: [Int32] = []
    }

    static let none: Int32 = -1

    private(set) var all: [Int32: Subproblem] = [:]
    /// The subproblem of each hold, seat and step (a request with its answer), or `none`.
    private(set) var ofHold: [Int32]
    private(set) var ofSeat: [Int32]
    private(set) var ofStep: [Int32]
    /// For each seat in a subproblem, the union of its states over all alternatives.
    private(set) var kinds: [SeatKinds]
    /// The subproblems whose combinations the search is trying. `SaleState` then shows one
    /// alternative of each.
    private(set) var joined: [Int32] = []
    private var lastID = Subproblems.none

    init(_ input: SearchInput) {
        ofHold = Array(repeating: Subproblems.none, count: input.holds.count)
        ofSeat = Array(repeating: Subproblems.none, count: input.seats.count)
        ofStep = Array(repeating: Subproblems.none, count: input.steps.count)
        kinds = Array(repeating: .free, count: input.seats.count)
    }

    /// Whether `SaleState` shows the actual state of this subproblem's members. It does if they are
    /// certain (`none`), or if the subproblem is joined.
    func isResolved(_ subproblem: Int32) -> Bool {
        subproblem == Subproblems.none || joined.contains(subproblem)
    }

    mutating func join(_ subproblem: Int32) { joined.append(subproblem) }

    /// The number of combinations if this subproblem were joined too.
    func combinationCount(with subproblem: Int32) -> Int {
        (joined + [subproblem]).reduce(1) { count, id in
            count.multipliedReportingOverflow(by: all[id]?.alternatives.count ?? 1).partialValue
        }
    }

    /// Returns up to `countMax` combinations of one alternative from each joined subproblem.
    /// `Search` lists the likelier alternatives first, so a combination with a smaller sum of
    /// indexes is likelier, and comes first too.
    func combinations(countMax: Int) -> (choices: [[Difference]], isComplete: Bool) {
        let alternatives = joined.compactMap { all[$0]?.alternatives }
        var choices: [[Difference]] = []
        let indexSumMax = alternatives.reduce(0) { $0 + $1.count - 1 }
        for unlikeliness in 0...indexSumMax {
            Subproblems.append(alternatives[...], unlikeliness, [], to: &choices, countMax)
            if choices.count > countMax { return (choices.dropLast(), false) }
        }
        return (choices, true)
    }

    /// Appends each combination whose alternatives' indexes add up to `unlikeliness`. With two
    /// subproblems and an unlikeliness of 1, these are (0, 1) and (1, 0).
    private static func append(
        _ subproblems: ArraySlice<[Difference]>, _ unlikeliness: Int, _ choice: [Difference],
        to choices: inout [[Difference]], _ countMax: Int
    ) {
        guard let subproblem = subproblems.first else {
            if unlikeliness == 0 { choices.append(choice) }
            return
        }
        let rest = subproblems.dropFirst()
        // This index must make up what the other subproblems can't, and must not exceed the sum.
        let restSumMax = rest.reduce(0) { $0 + $1.count - 1 }
        let least = max(0, unlikeliness - restSumMax)
        let end = min(subproblem.count, unlikeliness + 1)
        for index in least..<max(least, end) where choices.count <= countMax {
            append(rest, unlikeliness - index, choice + [subproblem[index]], to: &choices, countMax)
        }
    }

    /// Removes the joined subproblems. Their members become certain, or move to a new subproblem.
    mutating func dissolveJoined() {
        for id in joined {
            guard let subproblem = all.removeValue(forKey: id) else { continue }
            for hold in subproblem.holds { ofHold[Int(hold)] = Subproblems.none }
            for seat in subproblem.seats { ofSeat[Int(seat)] = Subproblems.none }
            for step in subproblem.alternatives.flatMap(\.done) {
                ofStep[Int(step)] = Subproblems.none
            }
        }
        joined.removeAll()
    }

    /// Adds a subproblem. `seatKinds` has each seat's states over all alternatives.
    mutating func add(_ subproblem: Subproblem, kinds seatKinds: [SeatKinds]) {
        lastID += 1
        for hold in subproblem.holds { ofHold[Int(hold)] = lastID }
        for (seat, kind) in zip(subproblem.seats, seatKinds) {
            ofSeat[Int(seat)] = lastID
            kinds[Int(seat)] = kind
        }
        for step in subproblem.alternatives.flatMap(\.done) { ofStep[Int(step)] = lastID }
        all[lastID] = subproblem
    }
}
