/// Searches for a linearization of a history: an order of events that explains every answer, in
/// which each operation takes effect between its call and its return.
///
/// A linearization exists if and only if there is one in which every event comes just before the
/// return of an answered operation. An event can be delayed as long as the order is kept and no
/// operation returns (Lowe, "Testing for linearizability", 2017, calls this just-in-time). So at
/// each return, the search looks for events that make the answer true, and keeps every solution as
/// an alternative. An answer that is already true is accepted at once, because it changes nothing
/// and so rules nothing out.
///
/// `directed` tries only events that help, and drops alternatives when there are too many. Its
/// explanations are valid, because each alternative was executed by the rules, but getting stuck
/// proves nothing. `exhaustive` tries every event at every return and drops none, so if it gets
/// stuck, there is no linearization. It is meant for small inputs.
///
/// `input.steps` are the history's operations. The steps in `stepsTaken`, `stepsMax` and the like
/// are something else: units of work, about one for each event that is tried.
final class Search {
    enum Mode {
        case directed
        case exhaustive
    }

    enum Result {
        case consistent
        /// This step's answer could not be explained.
        case stuck(at: Int)
        case outOfSteps
    }

    /// How thoroughly to search at a return.
    enum Effort: CaseIterable {
        /// Uses lost requests only where they can take effect right now.
        case least
        /// Also tries to remove whatever blocks a lost request.
        case most
    }

    let input: SearchInput
    let mode: Mode
    let lookahead: Lookahead
    var sale: SaleState
    var subproblems: Subproblems
    var pending: PendingSteps
    /// The time of the return that is being explained.
    private(set) var now = Int64.min
    var effort = Effort.least
    /// A subproblem is a part of the state with several open alternatives. If an event or an answer
    /// depends on one, the other `Search` files name it here. `explain` then *joins* it: it starts
    /// again, and tries each of its alternatives.
    var missing = Subproblems.none
    private(set) var stepsTaken = 0
    private let stepsMax: Int
    /// The alternatives that explain the current return, in the order found.
    private var outcomes: [Difference] = []
    private var stepsAtReturn = 0
    private var visited: Set<Difference> = []
    /// How many alternatives a subproblem may have before the directed search drops unlikely ones.
    let alternativesMax: Int
    /// The usual `alternativesMax`, which is enough for nearly every history.
    static let alternativesUsual = 64
    private var outcomesMax: Int { 4 * alternativesMax }
    private var combinationsMax: Int { mode == .directed ? 4 * alternativesMax : 65_536 }
    /// After this many steps at one return, the directed search settles for what it has found.
    static let stepsAtReturnMax = 200_000

    init(_ input: SearchInput, _ mode: Mode, alternativesMax: Int, stepsMax: Int) {
        self.input = input
        self.mode = mode
        self.alternativesMax = alternativesMax
        self.stepsMax = stepsMax
        lookahead = Lookahead(input)
        sale = SaleState(input)
        subproblems = Subproblems(input)
        pending = PendingSteps(input)
    }

    func run() -> Result {
        let returns = input.steps.indices.filter { input.steps[$0].isAnswered }
            .sorted { input.steps[$0].returned < input.steps[$1].returned }
        // For each return in order, first opens all calls that began before it.
        var called = 0
        for step in returns {
            // Calls at the very time of a return are concurrent with it.
            while called < input.steps.count,
                input.steps[called].call <= input.steps[step].returned
            {
                call(called)
                called += 1
            }
            now = input.steps[step].returned
            guard explain(step) else {
                return isOutOfSteps ? .outOfSteps : .stuck(at: step)
            }
            pending.close(step, input)
        }
        return .consistent
    }

    private func call(_ step: Int) {
        pending.openEffect(step, input)
        guard input.steps[step].isAnswered else { return }
        // An answer that is already true needs no search.
        if truth(of: step) == .yes {
            sale.finish(step)
            sale.keep()
        } else {
            pending.add(step, input)
        }
    }

    var isOutOfSteps: Bool { stepsTaken > stepsMax }
    func spend(_ count: Int = 1) {
        stepsTaken += count
        stepsAtReturn += count
    }
    /// Whether to look no further at the current return.
    private var shouldStopExploring: Bool {
        isOutOfSteps
            || mode == .directed
                && (stepsAtReturn > Search.stepsAtReturnMax || outcomes.count >= outcomesMax)
    }
    private func giveUp() { stepsTaken = stepsMax + 1 }

    // MARK: one return

    private func explain(_ goal: Int) -> Bool {
        if sale.isDone[goal] { return true }
        if subproblems.ofStep[goal] == Subproblems.none, truth(of: goal) == .yes { return true }
        // Tries the cheap search first. If an attempt needs an undecided subproblem (`missing`),
        // joins that subproblem and starts again.
        for effort in Effort.allCases where outcomes.isEmpty {
            self.effort = effort
            stepsAtReturn = 0
            repeat {
                if missing != Subproblems.none { subproblems.join(missing) }
                missing = Subproblems.none
                exploreAll(goal)
            } while missing != Subproblems.none && !shouldStopExploring
        }
        guard !isOutOfSteps, !outcomes.isEmpty else { return false }
        keepOutcomes()
        return true
    }

    private func exploreAll(_ goal: Int) {
        outcomes.removeAll()
        visited.removeAll()
        let combinations = subproblems.combinations(countMax: combinationsMax)
        guard combinations.isComplete || mode == .directed else { return giveUp() }
        for choice in combinations.choices {
            for difference in choice { sale.install(difference) }
            spend(choice.count)
            explore(goal)
            sale.rewind()
            if missing != Subproblems.none || shouldStopExploring { return }
        }
    }

    /// Tries the possible events from this state until the goal's answer is true.
    private func explore(_ goal: Int) {
        finishIfTrue(Int32(goal))
        guard missing == Subproblems.none, !shouldStopExploring else { return }
        let difference = sale.difference()
        guard visited.insert(difference).inserted else { return }
        guard !sale.isDone[goal] else { return outcomes.append(difference) }
        let events = mode == .directed ? events(toward: goal) : allEvents()
        for event in events where missing == Subproblems.none {
            let mark = sale.mark
            if execute(event) { explore(goal) }
            sale.rewind(to: mark)
        }
    }

    /// Makes the outcomes the alternatives of a new subproblem. Their common part is certain.
    private func keepOutcomes() {
        subproblems.dissolveJoined()
        missing = Subproblems.none
        outcomes = Difference.undominated(outcomes)
        if mode == .directed { keepLikeliestOutcomes() }
        let shared = outcomes.reduce(outcomes[0]) { $0.shared(by: [$1]) }
        sale.install(shared)
        sale.keep()
        if outcomes.count > 1 { addSubproblem(outcomes.map { $0.without(shared) }) }
        outcomes.removeAll()
    }

    /// Drops the less likely outcomes. Some outcomes differ only in holds that no answer shows and
    /// that have ended again. The first of these keeps its rank, and the others go last. Otherwise,
    /// an outcome is likelier the fewer lost requests it needs and the more answers it explains.
    private func keepLikeliestOutcomes() {
        var countsByEffect: [Difference: Int] = [:]
        let ranked = outcomes.enumerated().map { offset, outcome in
            var withoutEndedHolds = outcome
            withoutEndedHolds.freeSince = []
            withoutEndedHolds.holds.removeAll {
                lookahead.isUnanswered[Int($0.hold)] && !$0.state.status.isLive
            }
            let repeatIndex = countsByEffect[withoutEndedHolds, default: 0]
            countsByEffect[withoutEndedHolds] = repeatIndex + 1
            let unansweredCount = outcome.holds.count {
                lookahead.isUnanswered[Int($0.hold)] && $0.state.status != .absent
            }
            // The sort key. Smaller is likelier, and the offset keeps ties in their order.
            return (repeatIndex, unansweredCount - outcome.done.count, offset)
        }.sorted { $0 < $1 }
        outcomes = ranked.prefix(alternativesMax).map { outcomes[$0.2] }
    }

    private func addSubproblem(_ alternatives: [Difference]) {
        let holds = Set(alternatives.flatMap { $0.holds.map(\.hold) }).sorted()
        let seats = Set(holds.flatMap { input.holds[Int($0)].allSeats })
            .union(alternatives.flatMap { $0.freeSince.map(\.seat) }).sorted()
        var kinds = seats.map { _ in SeatKinds() }
        for alternative in alternatives {
            sale.install(alternative)
            for (index, seat) in seats.enumerated() { kinds[index].insert(sale.kind(of: seat)) }
            sale.rewind()
        }
        subproblems.add(
            Subproblems.Subproblem(alternatives: alternatives, holds: holds, seats: seats),
            kinds: kinds)
    }
}
