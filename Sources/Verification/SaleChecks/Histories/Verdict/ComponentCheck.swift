/// Checks one component of a history for linearizability. A component is a set of requests that
/// shares no seat and no hold with the rest.
///
/// The fast (directed) search runs first. If it gets stuck, the component is reduced to a small
/// part on which the exhaustive search can prove a contradiction.
struct ComponentCheck {
    enum Outcome {
        case linearizable
        case contradictory(Contradiction)
        case undecided(String)
    }

    private let input: SearchInput
    /// The budget for all searches together, in search steps (events tried). These are unrelated to
    /// `input.steps`, which are the requests.
    private let stepsMax: Int
    private(set) var stepsTaken = 0

    init(_ input: SearchInput, stepsMax: Int) {
        self.input = input
        self.stepsMax = stepsMax
    }

    /// Runs the searches. Any explanation that is found is valid. If none is found, this looks for
    /// the smallest part without one. That part refutes the whole only if an exhaustive search
    /// can't explain it either.
    mutating func outcome() -> Outcome {
        switch run(input, .directed) {
        case .consistent: return .linearizable
        case .stuck(let step):
            if isExplainedByMoreAlternatives() { return .linearizable }
            for part in parts(around: step) {
                if let contradiction = contradiction(in: part) {
                    return .contradictory(contradiction)
                }
            }
            return searchExhaustively()
        case .outOfSteps: return .undecided(undecidedReason)
        }
    }

    private var isOutOfSteps: Bool { stepsTaken >= stepsMax }

    /// Whether the whole has a linearization that the directed search dropped at first. Each
    /// attempt may use a quarter of the remaining steps, to leave some for finding a contradiction.
    private mutating func isExplainedByMoreAlternatives() -> Bool {
        for factor in [4, 16] {
            let result = run(
                input, .directed, alternativesMax: factor * Search.alternativesUsual,
                stepsMax: (stepsMax - stepsTaken) / 4)
            if case .consistent = result { return true }
        }
        return false
    }

    private mutating func run(
        _ input: SearchInput, _ mode: Search.Mode,
        alternativesMax: Int = Search.alternativesUsual, stepsMax: Int = .max
    ) -> Search.Result {
        guard !isOutOfSteps else { return .outOfSteps }
        let search = Search(
            input, mode, alternativesMax: alternativesMax,
            stepsMax: min(stepsMax, self.stepsMax - stepsTaken))
        // Setting up a search has a cost too.
        defer { stepsTaken += search.stepsTaken + input.steps.count / 4 }
        return search.run()
    }

    private mutating func isStuck(_ input: SearchInput) -> Bool {
        if case .stuck = run(input, .directed) { true } else { false }
    }

    private var undecidedReason: String {
        "\(input.steps.count) operations on \(input.seats.count) seats took more than "
            + "\(stepsMax) steps"
    }

    private mutating func searchExhaustively() -> Outcome {
        switch run(input, .exhaustive) {
        case .consistent: .linearizable
        case .outOfSteps: .undecided(undecidedReason)
        case .stuck(let step):
            .contradictory(
                Contradiction(input.steps.map(\.operation), unexplained: input.steps[step]))
        }
    }

    /// Parts in which the contradiction at that step may show, the smallest first.
    private func parts(around number: Int) -> [SearchInput] {
        let step = input.steps[number]
        // Tries each of the step's seats alone, then all of them, and then the whole input. Each
        // comes in two forms: up to the step's return (`past`), and complete.
        let past = input.until(step.returned)
        var seats = Set(input.seats(of: step))
        if let hold = step.hold { seats.formUnion(input.holds[Int(hold)].allSeats) }
        let single = seats.sorted().map { Set([$0]) }
        return (single + [seats]).map { past.restricted(toSeats: $0) }
            + (single + [seats]).map { input.restricted(toSeats: $0) } + [past, input]
    }

    /// Minimizes the part's contradiction. Returns nil if the part has none.
    private mutating func contradiction(in part: SearchInput) -> Contradiction? {
        guard isStuck(part) else { return nil }
        let lifetimes = Lifetimes(part)
        // First drops all holds that the contradiction doesn't need, and then all such answers.
        let holds = minimised(part.holds.indices.map { Int32($0) }) { check, kept in
            let dropped = Set(part.holds.indices.map { Int32($0) }).subtracting(kept)
            return check.isStuck(part.without(holds: dropped, lifetimes))
        }
        let dropped = Set(part.holds.indices.map { Int32($0) }).subtracting(holds)
        let smaller = part.without(holds: dropped, lifetimes)
        let answers = minimised(smaller.steps.filter(\.isAnswered).map(\.operation)) {
            check, kept in
            check.isStuck(smaller.answering(only: Set(kept)))
        }
        let core = smaller.answering(only: Set(answers))
        // Only the exhaustive search proves that what remains has no explanation.
        guard case .stuck(let step) = run(core, .exhaustive) else { return nil }
        return Contradiction(answers, unexplained: core.steps[step])
    }

    /// Shrinks the list while `stillFails` stays true, by dropping large chunks and then smaller
    /// ones (after Zeller and Hildebrandt's ddmin, 2002).
    private mutating func minimised(
        _ elements: [Int32], _ stillFails: (inout ComponentCheck, [Int32]) -> Bool
    ) -> [Int32] {
        var kept = elements
        var size = (elements.count + 1) / 2
        while size > 0 {
            var start = 0
            while start < kept.count, !isOutOfSteps {
                let rest = Array(kept[..<start] + kept[min(start + size, kept.count)...])
                if stillFails(&self, rest) { kept = rest } else { start += size }
            }
            size = size == 1 ? 0 : (size + 1) / 2
        }
        return kept
    }
}

extension Contradiction {
    fileprivate init(_ operations: [Int32], unexplained step: Step) {
        self.init(
            operations: operations.map { Int($0) },
            reason: "no order of these explains the answer in line "
                + "\(History.line(of: Int(step.operation)))")
    }
}
