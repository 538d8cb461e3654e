// The fast (directed) mode of the linearizability checker's search. It works backwards from an
// answer that isn't true yet, the goal, to the events that may make it true.
//
// For example, the goal says that a hold got seat A-1, but another hold has that seat. So only
// events that can change the other hold are tried, such as its release or its expiry.

extension Search {
    /// The events that may be needed to make the goal's answer true, including the answer itself.
    /// Other events can just as well happen later.
    func events(toward goal: Int) -> [Event] {
        var candidates = CandidateEvents(goal: Int32(goal))
        // Stops as soon as `missing` names a subproblem, which is a part of the state with several
        // open alternatives. The search then starts again with each of them.
        while missing == Subproblems.none, let step = candidates.popStep() {
            switch possibility(of: .answer(step)) {
            case .changes(let next): consider(.answer(step), next, &candidates)
            case .blocked(let resource): unblock(resource, &candidates)
            case .impossible: break
            case .depends(let subproblem): missing = subproblem
            }
        }
        return candidates.events
    }

    /// Adds everything that can change the hold or seat.
    private func unblock(_ resource: Resource, _ candidates: inout CandidateEvents) {
        guard candidates.add(resource: resource) else { return }
        switch resource {
        case .hold(let hold):
            for step in pending.ofHold[Int(hold)] where !sale.isDone[Int(step)] {
                candidates.add(step: step)
            }
            for event in silentEvents(of: hold) { propose(event, &candidates) }
        case .seat(let seat):
            guard subproblems.isResolved(subproblems.ofSeat[Int(seat)]) else {
                return missing = subproblems.ofSeat[Int(seat)]
            }
            let owner = sale.owners[Int(seat)]
            if owner != SaleState.nobody { unblock(.hold(owner), &candidates) }
            if sale.kind(of: seat).isSubset(of: .forSale) { addTakers(of: seat, &candidates) }
        }
    }

    /// Adds everything that can take a seat that is for sale.
    private func addTakers(of seat: Int32, _ candidates: inout CandidateEvents) {
        for number in pending.ofSeat[Int(seat)] where !sale.isDone[Int(number)] {
            if case .accept = input.steps[Int(number)].effect { candidates.add(step: number) }
        }
        for number in pending.takers[Int(seat)] {
            guard let hold = input.steps[Int(number)].hold else { continue }
            // If the hold's state is undecided, `silentEvents` sets `missing`. That restarts the
            // search, so call it only if that is worth the cost.
            guard isResolved(hold: hold) || isWorthJoining(subproblems.ofHold[Int(hold)]) else {
                continue
            }
            for event in silentEvents(of: hold) where event == .effect(number) {
                propose(event, &candidates)
            }
        }
        // A late payment can take the seat too, by booking a hold that has ended.
        for hold in lookahead.payers[Int(seat)] where isResolved(hold: hold) {
            for event in silentEvents(of: hold) {
                if case .provider(.booked, _, _) = event { propose(event, &candidates) }
            }
        }
    }

    /// Adds an event that has no answer of its own, such as an expiry. If it is blocked, the
    /// thorough pass adds the events that may unblock it.
    private func propose(_ event: Event, _ candidates: inout CandidateEvents) {
        switch possibility(of: event) {
        case .changes(let next): consider(event, next, &candidates)
        case .blocked(let resource): if effort == .most { unblock(resource, &candidates) }
        case .impossible: break
        case .depends(let subproblem): if isWorthJoining(subproblem) { missing = subproblem }
        }
    }

    /// Whether to join this subproblem, which means to try each of its alternatives, for an event
    /// that may not be needed.
    private func isWorthJoining(_ subproblem: Int32) -> Bool {
        mode == .exhaustive || effort == .most
            || subproblems.combinationCount(with: subproblem) <= alternativesMax
    }

    func joinIfWorthIt(_ subproblem: Int32) {
        if isWorthJoining(subproblem) { missing = subproblem }
    }

    /// Adds an event that can happen now. Also adds the answers that the event would make untrue,
    /// because these must be explained before it.
    private func consider(_ event: Event, _ next: HoldState, _ candidates: inout CandidateEvents) {
        guard candidates.add(event: event), let hold = hold(of: event) else { return }
        let seats = seatsTouched(hold, next)
        let wasLive = sale.holds[Int(hold)].status.isLive
        let before = satisfiedNeeds(hold, seats, but: event)
        // Tries the event to see what it would make untrue, and then undoes it.
        let mark = sale.mark
        if carryOut(event) {
            let after = satisfiedNeeds(hold, seats, but: event)
            for need in before
            where !after.contains(need) && !sale.isDone[Int(need.step)] {
                candidates.add(step: need.step)
            }
            if !wasLive {
                for step in spoiledAnswers(by: hold) { candidates.add(step: step) }
            }
        }
        sale.rewind(to: mark)
    }

    /// A hold or a seat whose current state the answer of a step (a request) relies on.
    private struct Need: Equatable {
        var step: Int32
        var resource: Resource
    }

    /// Returns the unexplained answers, each with the holds and seats that are already in the state
    /// that it needs.
    private func satisfiedNeeds(_ hold: Int32, _ seats: [Int32], but event: Event) -> [Need] {
        var needs: [Need] = []
        for step in pending.ofHold[Int(hold)] where !sale.isDone[Int(step)] {
            if event != .answer(step), satisfies(hold: hold, step) {
                needs.append(Need(step: step, resource: .hold(hold)))
            }
        }
        for seat in seats {
            for step in pending.ofSeat[Int(seat)] where !sale.isDone[Int(step)] {
                if event != .answer(step), satisfies(seat: seat, step) {
                    needs.append(Need(step: step, resource: .seat(seat)))
                }
            }
        }
        return needs
    }

    private func satisfies(hold: Int32, _ number: Int32) -> Bool {
        let step = input.steps[Int(number)]
        let state = sale.holds[Int(hold)]
        guard let claim = step.claim else { return false }
        if state.fulfils(claim) { return true }
        guard let effect = step.effect,
            let next = state.after(effect, of: input.holds[Int(hold)], askedAt: step.call)
        else { return false }
        // For a payment, it is enough that it can begin now, because the provider decides its
        // outcome later.
        return !step.takesEffectAtAnswer || next.fulfils(claim)
    }

    private func satisfies(seat: Int32, _ number: Int32) -> Bool {
        let step = input.steps[Int(number)]
        if case .accept = step.effect { return kinds(of: seat).isSubset(of: .forSale) }
        let kinds = kinds(of: seat)
        return step.observedSeats.contains { observed in
            // A seat whose hold is past its deadline counts as free too, because that hold's expiry
            // can still be recorded before the seat map is read.
            observed.seat == seat
                && (kinds.isSubset(of: observed.kinds)
                    || kinds.isSubset(of: .forSale) && observed.kinds.contains(.free))
        }
    }
}
