import Primitives

/// Puts the free seats of closed allotments on general sale, if their organizer has asked for that.
/// A seat that comes back later returns to its allotment, and the leader's next step releases it.
extension Allotments {
    /// Called when the event's allotments are loaded, changed or forgotten.
    mutating func noteReleases(ofEvent index: EventIndex) {
        _ =
            self[index].rows.contains { $0.then != nil }
            ? eventsToRelease.insert(index) : eventsToRelease.remove(index)
    }

    /// The earliest closing that leaves free seats. A paused sale waits, because its organizer may
    /// yet extend the presale, or be repeating the sales that a restore has lost.
    func nextRelease(_ kernel: some AllotmentKernel) -> (
        at: WallTime, allotment: UInt8, event: EventIndex
    )? {
        var next: (at: WallTime, allotment: UInt8, event: EventIndex)?
        for index in eventsToRelease.numbers {
            guard kernel.events[index].content?.status == .onSale else { continue }
            for row in self[index].rows where row.then == .public {
                guard let at = row.closesAt, at < next?.at ?? WallTime(.max),
                    kernel.events[index].pools.counts(of: row.number).free > 0
                else { continue }
                next = (at, row.number, index)
            }
        }
        return next
    }

    /// The command with which the organizer would unblock some seats. The leader proposes further
    /// steps for the rest.
    func prepareRelease(
        _ budget: StepBudget, at now: WallTime, _ kernel: inout some AllotmentKernel
    ) -> (SetBlocked, EventIndex)? {
        guard let (closesAt, number, index) = nextRelease(kernel), closesAt <= now else {
            return nil
        }
        // A ballot has the seats of presales that close by the time of its own lobby.
        if closesAt > kernel.events[index].row.content.onSaleAt ?? .zero {
            kernel.prepareBlocking(ofEvent: index, at: now)
        }
        let (numbers, states) = (kernel.events[index].pools.numbers, kernel.events[index].states)
        let seats = states.indices.lazy.filter { numbers[$0] == number && states[$0] == .blocked }
            .prefix(Int(max(1, budget.remaining))).map { SeatIndex(UInt32($0)) }
        let command = SetBlocked(
            event: kernel.events[index].row.content.event, seats: Array(seats), target: .available)
        return (command, index)
    }
}
