// Applies events to the state of the linearizability checker's search, and detects the dead ends
// that they lead to. An event is one change of a hold, such as its creation, release or expiry. A
// step is a request with its answer. A hold is *live* while nobody else can take its seats.

extension Search {
    /// Executes the event. Returns false if it is impossible or leads to a dead end.
    func execute(_ event: Event) -> Bool {
        guard let hold = hold(of: event) else { return false }
        let before = sale.holds[Int(hold)]
        guard carryOut(event) else { return false }
        // The fast (directed) search also looks ahead, if the hold may just have taken its seats.
        guard mode == .directed, !before.status.isLive else { return true }
        return spoiledAnswers(by: hold).isEmpty && !conflictsWithLaterRead(hold)
    }

    /// Applies the event if possible. Answers that are true just before or after it are marked as
    /// explained.
    func carryOut(_ event: Event) -> Bool {
        guard case .changes(let next) = possibility(of: event), let hold = hold(of: event) else {
            return false
        }
        let seats = seatsTouched(hold, next)
        // If a seat's state has several open alternatives, the search must start again with each of
        // them. Setting `missing` asks for that.
        for seat in seats where !subproblems.isResolved(subproblems.ofSeat[Int(seat)]) {
            missing = subproblems.ofSeat[Int(seat)]
            return false
        }
        finishAllTrue(hold, seats)
        let before = sale.holds[Int(hold)]
        // Records the earliest time at which each seat that the hold gives up can have become free.
        if before.status.isLive {
            let kept = next.status.isLive ? input.holds[Int(hold)].seats(of: next) : []
            let time = earliestTime(of: event, before)
            for seat in input.holds[Int(hold)].seats(of: before) where !kept.contains(seat) {
                sale.setFreeSince(time, of: seat)
            }
        }
        sale.put(hold, normalized(next, hold))
        if case .answer(let step) = event { sale.finish(Int(step)) }
        finishAllTrue(hold, seats)
        return missing == Subproblems.none
    }

    /// Returns the seats that the change affects: the hold's own, and all seats of the holds that
    /// it displaces. Taking one seat of a hold that is past its deadline ends that whole hold.
    func seatsTouched(_ hold: Int32, _ next: HoldState) -> [Int32] {
        var seats = input.holds[Int(hold)].seats(of: sale.holds[Int(hold)])
        for seat in input.holds[Int(hold)].seats(of: next) where !seats.contains(seat) {
            seats.append(seat)
        }
        for seat in seats {
            let owner = sale.owners[Int(seat)]
            guard owner != SaleState.nobody, owner != hold else { continue }
            let others = input.holds[Int(owner)].seats(of: sale.holds[Int(owner)])
            for other in others where !seats.contains(other) { seats.append(other) }
        }
        return seats
    }

    /// Marks the pending answers about the hold or the seats as explained, if they are true now.
    private func finishAllTrue(_ hold: Int32, _ seats: [Int32]) {
        for step in pending.ofHold[Int(hold)] { finishIfTrue(step) }
        for seat in seats {
            for step in pending.ofSeat[Int(seat)] { finishIfTrue(step) }
        }
    }

    private func earliestTime(of event: Event, _ before: HoldState) -> Int64 {
        switch event {
        case .answer(let step), .effect(let step): input.steps[Int(step)].call
        case .lapse(let hold): input.holds[Int(hold)].lapseTime(of: before)
        case .recordExpiry: .min
        case .provider(_, _, let hold): lookahead.firstPayment[Int(hold)]
        }
    }

    /// Normalizes an ended hold that no later answer mentions. How it ended doesn't matter, so
    /// alternatives that differ only in that are merged.
    private func normalized(_ state: HoldState, _ hold: Int32) -> HoldState {
        guard state.status == .released || state.status == .expired, state.payments.isEmpty,
            lookahead.lastReturn[Int(hold)] < now
        else { return state }
        var ended = HoldState()
        ended.status = .expired
        return ended
    }

    /// Before this time the hold, which has just taken its seats, keeps them all.
    private func earliestEnd(of hold: Int32) -> Int64 {
        lookahead.earliestEnd(of: hold, sale.holds[Int(hold)], input.holds[Int(hold)])
    }

    /// Unexplained answers that find one of the hold's seats free, but return before the hold can
    /// have released it.
    func spoiledAnswers(by hold: Int32) -> [Int32] {
        guard sale.holds[Int(hold)].status.isLive else { return [] }
        let end = earliestEnd(of: hold)
        return input.holds[Int(hold)].seats(of: sale.holds[Int(hold)]).flatMap { seat in
            pending.ofSeat[Int(seat)].filter { number in
                let step = input.steps[Int(number)]
                return step.returned < end && step.hold != hold && !sale.isDone[Int(number)]
                    && needsFree(step, seat)
            }
        }
    }

    /// Whether an operation that isn't called yet will find one of the hold's seats free too early.
    private func conflictsWithLaterRead(_ hold: Int32) -> Bool {
        guard sale.holds[Int(hold)].status.isLive else { return false }
        let end = earliestEnd(of: hold)
        return input.holds[Int(hold)].seats(of: sale.holds[Int(hold)]).contains { seat in
            lookahead.nextFreeReturn(of: seat, calledAfter: now) < end
        }
    }

    private func needsFree(_ step: Step, _ seat: Int32) -> Bool {
        if case .accept = step.effect {
            // A hold that already exists has taken its seats.
            return step.hold.map { sale.holds[Int($0)].status == .absent } ?? false
        }
        return step.observedSeats.contains { $0.seat == seat && $0.kinds.isSubset(of: .forSale) }
    }
}
