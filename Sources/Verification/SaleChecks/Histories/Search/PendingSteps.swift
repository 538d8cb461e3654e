/// The requests (steps) that are in flight at the current moment of the linearizability checker's
/// search, indexed by the hold and the seats that they concern.
struct PendingSteps {
    /// The steps whose answers the search still has to explain, by hold and by seat.
    private(set) var ofHold: [[Int32]]
    private(set) var ofSeat: [[Int32]]
    private(set) var all: [Int32] = []
    /// Steps that may take effect separately from an answer, by hold, in call order. These are
    /// requests whose answers were lost, and requests that begin a payment.
    private(set) var effects: [[Int32]]
    /// The subset of `effects` that would create a hold, by seat.
    private(set) var takers: [[Int32]]

    init(_ input: SearchInput) {
        ofHold = Array(repeating: [], count: input.holds.count)
        effects = ofHold
        ofSeat = Array(repeating: [], count: input.seats.count)
        takers = ofSeat
    }

    /// Adds a called step whose answer isn't true yet.
    mutating func add(_ number: Int, _ input: SearchInput) {
        let step = input.steps[number]
        all.append(Int32(number))
        if let hold = step.hold { ofHold[Int(hold)].append(Int32(number)) }
        for seat in input.seats(of: step) { ofSeat[Int(seat)].append(Int32(number)) }
    }

    /// Adds a called step to `effects`, if it belongs there.
    mutating func openEffect(_ number: Int, _ input: SearchInput) {
        let step = input.steps[number]
        guard let hold = step.hold, let effect = step.effect, !step.takesEffectAtAnswer else {
            return
        }
        effects[Int(hold)].append(Int32(number))
        if case .accept = effect {
            for seat in input.seats(of: step) { takers[Int(seat)].append(Int32(number)) }
        }
    }

    /// Removes a step when it returns. It is explained, and has no further effect.
    mutating func close(_ number: Int, _ input: SearchInput) {
        let step = input.steps[number]
        all.remove(Int32(number))
        for seat in input.seats(of: step) { ofSeat[Int(seat)].remove(Int32(number)) }
        guard let hold = step.hold else { return }
        ofHold[Int(hold)].remove(Int32(number))
        effects[Int(hold)].remove(Int32(number))
    }
}

extension [Int32] {
    fileprivate mutating func remove(_ number: Int32) {
        if let index = lastIndex(of: number) { remove(at: index) }
    }
}

extension SearchInput {
    /// The seats that a step requests, and those that its answer mentions.
    func seats(of step: Step) -> [Int32] {
        if let hold = step.hold, case .accept(let body) = step.effect {
            return holds[Int(hold)].bodies[Int(body)].seats.filter { $0 != Body.elsewhere }
        }
        return step.observedSeats.map(\.seat)
    }
}
