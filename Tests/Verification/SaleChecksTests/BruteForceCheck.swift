@testable import SaleChecks

/// Tries every order of events by the checker's rules, but without any of its shortcuts. It suits
/// only histories of a few operations.
struct BruteForceCheck {
    private struct Visit: Hashable {
        var state: Difference
        var now: Int64
    }

    private let input: SearchInput
    /// The facts about each hold, except those that only save the checker work.
    private let facts: [HoldFacts]
    private var sale: SaleState
    private var visited: Set<Visit> = []

    static func isLinearizable(_ history: History) -> Bool {
        let translation = Translation(history)
        guard translation.registry.contradictions.isEmpty else { return false }
        var check = BruteForceCheck(translation.input)
        return check.search(from: .min)
    }

    private init(_ input: SearchInput) {
        self.input = input
        facts = input.holds.map { facts in
            var facts = facts
            facts.extendedLapsesFrom = nil
            facts.begunPayments = 0
            facts.droppedSeats = 0
            return facts
        }
        sale = SaleState(input)
    }

    /// - Parameter now: no later event is earlier than this.
    private mutating func search(from now: Int64) -> Bool {
        let open = input.steps.indices.filter {
            input.steps[$0].isAnswered && !sale.isDone[$0]
        }
        guard let firstReturn = open.map({ input.steps[$0].returned }).min() else { return true }
        guard now <= firstReturn,
            visited.insert(Visit(state: sale.difference(), now: now)).inserted
        else { return false }
        for number in input.steps.indices where !sale.isDone[number] {
            let time = max(now, input.steps[number].call)
            if attempt(at: time, { $0.answer(number) }) { return true }
            if attempt(at: time, { $0.act(number, at: time) }) { return true }
        }
        return input.holds.indices.contains { hold in
            let state = sale.holds[hold]
            if state.status == .held {
                let time = max(now, lapseTime(of: state, hold))
                if attempt(at: time, { $0.end(hold, as: .lapsed) }) { return true }
            }
            if state.status == .lapsed, attempt(at: now, { $0.end(hold, as: .expired) }) {
                return true
            }
            return (0..<input.holds[hold].paymentCount).contains { payment in
                ProviderReport.allCases.contains { report in
                    attempt(at: now) { $0.hear(report, on: payment, of: hold) }
                }
            }
        }
    }

    /// Applies an event, searches on from there, and undoes the event.
    private mutating func attempt(
        at time: Int64, _ event: (inout BruteForceCheck) -> Bool
    ) -> Bool {
        let mark = sale.mark
        if event(&self), search(from: time) { return true }
        sale.rewind(to: mark)
        return false
    }

    private func lapseTime(of state: HoldState, _ hold: Int) -> Int64 {
        let known = input.holds[hold]
        let first = known.lapsesFrom ?? state.since + known.bodies[Int(state.body)].ttl
        return state.isExtended ? known.extendedLapsesFrom ?? first : first
    }

    // MARK: events

    /// Whether the answer is true in the current state.
    private mutating func answer(_ number: Int) -> Bool {
        let step = input.steps[number]
        guard step.isAnswered, showsSeatsAsTheyAre(step) else { return false }
        if let hold = step.hold, let claim = step.claim {
            guard sale.holds[Int(hold)].fulfils(claim) else { return false }
        }
        sale.finish(number)
        return true
    }

    /// The request takes effect, which also answers it unless it is a commit.
    private mutating func act(_ number: Int, at time: Int64) -> Bool {
        let step = input.steps[number]
        guard let hold = step.hold.map(Int.init), let effect = step.effect,
            var next = sale.holds[hold].after(effect, of: facts[hold], askedAt: step.call)
        else { return false }
        if case .accept = effect {
            next.since = time
            guard canHaveSeats(hold, next) else { return false }
        }
        if step.takesEffectAtAnswer {
            guard let claim = step.claim, next.fulfils(claim), showsSeatsAsTheyAre(step) else {
                return false
            }
            sale.finish(number)
        }
        sale.put(Int32(hold), next)
        return true
    }

    private mutating func end(_ hold: Int, as status: HoldState.Status) -> Bool {
        var next = sale.holds[hold]
        next.status = status
        sale.put(Int32(hold), next)
        return true
    }

    private mutating func hear(_ report: ProviderReport, on payment: UInt8, of hold: Int) -> Bool {
        guard let next = sale.holds[hold].after(report, on: payment),
            report != .booked || canHaveSeats(hold, next)
        else { return false }
        sale.put(Int32(hold), next)
        return true
    }

    private func canHaveSeats(_ hold: Int, _ next: HoldState) -> Bool {
        input.holds[hold].seats(of: next).allSatisfy { seat in
            sale.owners[Int(seat)] == hold || sale.kind(of: seat).isSubset(of: .forSale)
        }
    }

    private func showsSeatsAsTheyAre(_ step: Step) -> Bool {
        step.observedSeats.allSatisfy { sale.kind(of: $0.seat).isSubset(of: $0.kinds) }
    }
}
