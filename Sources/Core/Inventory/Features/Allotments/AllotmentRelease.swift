import Primitives

/// Puts the free seats of closed allotments on general sale, if their organizer has asked for that.
/// An allotment is a set of seats that is kept for some buyers, for example for a presale.
///
/// For example, a presale of 100 seats closes with 30 free and 2 held. The leader's next expiry
/// steps (`ExpireDue`, the command that does timed work) unblock the 30. If the hold expires later,
/// its seats return to the allotment, and the next step unblocks them too.
extension Allotments {
    /// Adds the event to `eventsToRelease`, or removes it. Called when the event's allotments are
    /// loaded, changed or forgotten.
    mutating func updateEventsToRelease(ofEvent index: EventIndex) {
        if self[index].rows.contains(where: { $0.afterClosing != nil }) {
            _ = eventsToRelease.insert(index)
        } else {
            _ = eventsToRelease.remove(index)
        }
    }

    /// When the leader next has to propose a step that releases seats.
    mutating func nextReleaseTime(_ kernel: some AllotmentKernel) -> WallTime? {
        let events = eventsToRelease.numbers
        var search = releaseSearch
        defer { releaseSearch = search }
        return search.soonestTime(among: events.count) {
            nextRelease(of: events.dropFirst($0).prefix(1), kernel)?.at
        }
    }

    /// The first allotment to close, among those whose free seats then go on general sale. Paused
    /// sales are skipped, because the organizer may yet extend the presale, or may be selling seats
    /// again whose orders were lost when a backup was restored.
    private func nextRelease(of events: ArraySlice<EventIndex>, _ kernel: some AllotmentKernel) -> (
        at: WallTime, allotment: UInt8, event: EventIndex
    )? {
        var next: (at: WallTime, allotment: UInt8, event: EventIndex)?
        for index in events {
            guard kernel.events[index].content?.status == .onSale else { continue }
            for row in self[index].rows where row.afterClosing == .public {
                guard let at = row.closesAt, at < next?.at ?? WallTime(.max),
                    kernel.events[index].pools.counts(of: row.number).free > 0
                else { continue }
                next = (at, row.number, index)
            }
        }
        return next
    }

    /// A command that unblocks as many free seats of a closed allotment as the budget allows, as if
    /// the organizer had sent it. Nil if nothing is due. The leader proposes further steps for the
    /// rest.
    func dueReleaseCommand(
        _ budget: StepBudget, at now: WallTime, _ kernel: inout some AllotmentKernel
    ) -> (SetBlocked, EventIndex)? {
        let next = nextRelease(of: eventsToRelease.numbers, kernel)
        guard let (closesAt, number, index) = next, closesAt <= now else { return nil }
        // A ballot (a lottery among buyers' wishes) gives out the seats that were free when the
        // sale opened. If this allotment closed after that, its seats must stay out of the ballot.
        // So `prepareBlocking` records the ballot's seats first.
        if closesAt > kernel.events[index].row.content.onSaleAt ?? .zero {
            kernel.prepareBlocking(ofEvent: index, at: now)
        }
        // An allotment's free seats have the state `.blocked`, because the public can't hold them.
        let allotmentOfSeat = kernel.events[index].pools.numbers
        let states = kernel.events[index].states
        let seats = states.indices.lazy
            .filter { allotmentOfSeat[$0] == number && states[$0] == .blocked }
            .prefix(Int(max(1, budget.remaining))).map { SeatIndex(UInt32($0)) }
        let command = SetBlocked(
            event: kernel.events[index].row.content.event, seats: Array(seats), target: .available)
        return (command, index)
    }
}
