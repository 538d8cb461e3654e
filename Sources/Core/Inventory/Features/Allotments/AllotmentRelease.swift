import Primitives

/// Puts the free seats of closed allotments on general sale, if their organizer has asked for that.
/// A seat that comes back later returns to its allotment, and the leader's next step releases it.
extension EventShard {
    /// Called when the event's allotments are loaded, changed or forgotten.
    mutating func noteReleases(ofEvent index: EventIndex) {
        _ =
            events[index].allotments.rows.contains { $0.then != nil }
            ? eventsToRelease.insert(index) : eventsToRelease.remove(index)
    }

    /// The earliest closing that leaves free seats. A paused sale waits, because its organizer may
    /// yet extend the presale, or be repeating the sales that a restore has lost.
    var nextRelease: (at: WallTime, allotment: UInt8, event: EventIndex)? {
        var next: (at: WallTime, allotment: UInt8, event: EventIndex)?
        for index in eventsToRelease.numbers {
            guard events[index].content?.status == .onSale else { continue }
            for row in events[index].allotments.rows where row.then == .public {
                guard let at = row.closesAt, at < next?.at ?? WallTime(.max),
                    events[index].allotments.counts(of: row.number).free > 0
                else { continue }
                next = (at, row.number, index)
            }
        }
        return next
    }

    /// Unblocks some seats, as the organizer would. The leader proposes further steps for the rest.
    mutating func releaseDueAllotment(_ budget: StepBudget, at now: WallTime) {
        guard let (closesAt, number, index) = nextRelease, closesAt <= now else { return }
        // A ballot has the seats of presales that close by the time of its own lobby.
        if closesAt > events[index].row.content.onSaleAt ?? .zero {
            prepareBlocking(ofEvent: index, at: now)
        }
        let (numbers, states) = (events[index].allotments.numbers, events[index].states)
        let seats = states.indices.lazy.filter { numbers[$0] == number && states[$0] == .blocked }
            .prefix(Int(max(1, budget.remaining))).map { SeatIndex(UInt32($0)) }
        let command = SetBlocked(
            event: events[index].row.content.event, seats: Array(seats), target: .available)
        changeSeats(command, BlockPlan(eventIndex: index, state: .available, allotment: 0), at: now)
        log(.seatsBlocked, .setBlocked(command), of: command.event, at: now)
        tell(.seatsUnblocked, of: command.event, seats: command.seats, at: now)
    }
}
