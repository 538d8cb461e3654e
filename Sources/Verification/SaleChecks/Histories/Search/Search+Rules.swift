// The part of the linearizability checker's search that decides whether an answer is true, and
// whether an event is possible, in the current state. Either may depend on a subproblem: a part of
// the state for which several alternatives are still open. It is *resolved* while the search tries
// one of them.
//
// A step is a request with its answer. Its *effect* is what the request may do to its hold, and its
// *claim* is what the answer says about that hold.

extension Search {
    /// The seat's possible states.
    func kinds(of seat: Int32) -> SeatKinds {
        subproblems.isResolved(subproblems.ofSeat[Int(seat)])
            ? sale.kind(of: seat) : subproblems.kinds[Int(seat)]
    }

    /// Whether the current state shows the hold's actual state, rather than an undecided one.
    func isResolved(hold: Int32) -> Bool { subproblems.isResolved(subproblems.ofHold[Int(hold)]) }

    func truth(of number: Int) -> Truth {
        let step = input.steps[number]
        var truth = Truth.yes
        for observed in step.observedSeats {
            let kinds = kinds(of: observed.seat)
            if kinds.isDisjoint(with: observed.kinds) { return .no }
            if !kinds.isSubset(of: observed.kinds) {
                truth = .depends(on: subproblems.ofSeat[Int(observed.seat)])
            }
        }
        guard let hold = step.hold, let claim = step.claim else { return truth }
        guard isResolved(hold: hold) else { return .depends(on: subproblems.ofHold[Int(hold)]) }
        return sale.holds[Int(hold)].fulfils(claim) ? truth : .no
    }

    /// Marks the step's answer as explained, if it is true in the current state.
    func finishIfTrue(_ step: Int32) {
        guard !sale.isDone[Int(step)] else { return }
        guard subproblems.isResolved(subproblems.ofStep[Int(step)]) else {
            return joinIfWorthIt(subproblems.ofStep[Int(step)])
        }
        switch truth(of: Int(step)) {
        case .yes: sale.finish(Int(step))
        case .no: break
        case .depends(let subproblem): joinIfWorthIt(subproblem)
        }
    }

    /// Whether the event can happen now, and the hold's state after it. Each call counts against
    /// the search's budget.
    func possibility(of event: Event) -> Possibility {
        spend()
        // Only the answer of a seat map has no hold.
        let hold = hold(of: event)
        guard let hold else { return obstacle(to: event) }
        guard isResolved(hold: hold) else { return .depends(on: subproblems.ofHold[Int(hold)]) }
        let state = sale.holds[Int(hold)]
        let facts = input.holds[Int(hold)]
        switch event {
        case .answer(let number):
            let step = input.steps[Int(number)]
            guard step.takesEffectAtAnswer, let effect = step.effect, let claim = step.claim,
                let next = state.after(effect, of: facts, askedAt: step.call),
                next.fulfils(claim)
            else { return obstacle(to: event) }
            return possibility(of: next, for: hold, effect, calledAt: step.call)
        case .effect(let number):
            let step = input.steps[Int(number)]
            guard let effect = step.effect,
                let next = state.after(effect, of: facts, askedAt: step.call)
            else { return .impossible }
            return possibility(of: next, for: hold, effect, calledAt: step.call)
        case .lapse:
            guard state.status == .held, facts.lapseTime(of: state) <= now else {
                return .impossible
            }
            // A hold past its deadline is `lapsed` until the cluster records its expiry. Skip that
            // state if no answer can tell it from `expired`. Only seat maps and repeated requests
            // to pay reveal whether the expiry was recorded.
            let isExpiryObservable =
                !state.payments.isEmpty
                || facts.seats(of: state).contains { lookahead.isMapped[Int($0)] }
            var next = state
            next.status = isExpiryObservable ? .lapsed : .expired
            return .changes(next)
        case .recordExpiry:
            guard state.status == .lapsed else { return .impossible }
            var next = state
            next.status = .expired
            return .changes(next)
        case .provider(let report, let payment, _):
            guard let next = state.after(report, on: payment) else { return .impossible }
            return report == .booked ? possibilityOfTakingSeats(next, for: hold) : .changes(next)
        }
    }

    /// Returns the hold or seat that keeps an answer from being true, if the operation's own effect
    /// can't make it true.
    private func obstacle(to event: Event) -> Possibility {
        guard case .answer(let number) = event else { return .impossible }
        let step = input.steps[Int(number)]
        if let hold = step.hold, let claim = step.claim,
            !sale.holds[Int(hold)].fulfils(claim)
        {
            return .blocked(.hold(hold))
        }
        for observed in step.observedSeats
        where !kinds(of: observed.seat).isSubset(of: observed.kinds) {
            let subproblem = subproblems.ofSeat[Int(observed.seat)]
            return subproblems.isResolved(subproblem)
                ? .blocked(.seat(observed.seat)) : .depends(on: subproblem)
        }
        return .impossible
    }

    private func possibility(
        of next: HoldState, for hold: Int32, _ effect: Effect, calledAt call: Int64
    ) -> Possibility {
        guard case .accept = effect else { return .changes(next) }
        var next = next
        // If no answer showed the deadline, it follows from the creation time. That is no earlier
        // than the call, or than the moment when the last seat became free.
        if input.holds[Int(hold)].lapsesFrom == nil {
            next.since = input.holds[Int(hold)].seats(of: next)
                .reduce(call) { max($0, sale.freeSince[Int($1)]) }
        }
        return possibilityOfTakingSeats(next, for: hold)
    }

    /// Whether all of the hold's seats are for sale, or already belong to it.
    private func possibilityOfTakingSeats(_ next: HoldState, for hold: Int32) -> Possibility {
        let seats = input.holds[Int(hold)].seats(of: next)
        for seat in seats where sale.owners[Int(seat)] != hold {
            if kinds(of: seat).isDisjoint(with: .forSale) { return .blocked(.seat(seat)) }
        }
        for seat in seats where !subproblems.isResolved(subproblems.ofSeat[Int(seat)]) {
            return .depends(on: subproblems.ofSeat[Int(seat)])
        }
        return .changes(next)
    }

    func hold(of event: Event) -> Int32? {
        switch event {
        case .answer(let step), .effect(let step): input.steps[Int(step)].hold
        case .lapse(let hold), .recordExpiry(let hold), .provider(_, _, let hold): hold
        }
    }
}
