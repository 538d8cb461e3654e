// Lists the events that the linearizability checker's search can try next. A hold isn't *resolved*
// while several alternatives for its state are open. These functions then set `missing` and return
// nothing, and `Search.explain` starts again with each alternative.

extension Search {
    /// Everything that can happen.
    func allEvents() -> [Event] {
        var events = pending.all.filter { !sale.isDone[Int($0)] }.map { Event.answer($0) }
        for hold in input.holds.indices {
            events += silentEvents(of: Int32(hold))
        }
        return events
    }

    /// Returns what can happen to the hold without an answer at the same moment: a lost request
    /// takes effect, the hold lapses, or the payment provider reports.
    func silentEvents(of hold: Int32) -> [Event] {
        guard isResolved(hold: hold) else {
            missing = subproblems.ofHold[Int(hold)]
            return []
        }
        let state = sale.holds[Int(hold)]
        switch state.status {
        case .absent:
            return firstAccepts(of: hold)
        case .held:
            return effects(of: hold) + [.lapse(hold)] + providerReports(on: hold, state)
        case .lapsed:
            return effects(of: hold) + [.recordExpiry(hold)] + providerReports(on: hold, state)
        case .paying, .booked, .released, .expired:
            return effects(of: hold) + providerReports(on: hold, state)
        }
    }

    private func effects(of hold: Int32) -> [Event] {
        pending.effects[Int(hold)].map { .effect($0) }
    }

    private func providerReports(on hold: Int32, _ state: HoldState) -> [Event] {
        guard !state.payments.isEmpty else { return [] }
        return (0..<input.holds[Int(hold)].paymentCount).flatMap { payment in
            ProviderReport.allCases.map { .provider($0, payment: payment, hold) }
        }
    }

    /// The unanswered requests that may create the hold, without repeats of the same request.
    ///
    /// Duplicates are holds that no answer shows, with the same seats and duration. They are
    /// interchangeable, so only the first one that doesn't exist yet may be created.
    private func firstAccepts(of hold: Int32) -> [Event] {
        let first = lookahead.firstDuplicate[Int(hold)]
        let hasDuplicateGroup = first >= 0
        if hasDuplicateGroup {
            for duplicate in lookahead.duplicates[first] ?? [] {
                if duplicate == hold { break }
                guard isResolved(hold: duplicate) else {
                    missing = subproblems.ofHold[Int(duplicate)]
                    return []
                }
                if sale.holds[Int(duplicate)].status == .absent { return [] }
            }
        }
        var effects: [Effect] = []
        return pending.effects[Int(hold)].compactMap { number in
            guard let effect = input.steps[Int(number)].effect, !effects.contains(effect) else {
                return nil
            }
            effects.append(effect)
            return .effect(number)
        }
    }
}
