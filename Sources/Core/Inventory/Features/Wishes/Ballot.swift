// Runs a ballot, and publishes the record with which anybody can check it.
//
// A *wish* is a buyer's standing request for seats. If the organizer has chosen a *lot*, the wishes
// that were made before the sale (the *lobby*) get random *ranks*. The *ballot* then goes through
// them by rank, and offers each one a hold on seats that fit. The *hall* is the record of the seats
// and prices that were on sale when the lobby closed.
//
// For example, the hall has 5 free seats in a row, and the first three ranks want 4, 2 and 1 seats.
// The first and the third get offers. The second stays on the waiting list.

package import Primitives

/// The seats that a ballot can still give out. A ballot takes many log entries, and gives out only
/// what was free when its lobby closed. So its result follows from its public record, even if other
/// seats become free meanwhile.
package struct Ballot: Sendable {
    fileprivate var hall: EventState

    package init(_ record: HallRow, _ layout: Layout) {
        // Build a stand-in event with the recorded seats and prices, so that the ballot can use the
        // same seat search as a hold.
        var row = EventState.vacant.row
        row.seatCount = UInt32(layout.seatCount)
        row.content.prices = record.prices
        row.content.ticketTypes = [TicketType(id: "", name: "", prices: record.typePrices)]
        hall = EventState(row: row, layout: layout)
        // Take every seat whose bit in the `free` bitmap isn't set. Seat 0 is the first byte's
        // highest bit.
        for seat in 0..<layout.seatCount
        where seat / 8 >= record.free.count || record.free[seat / 8] & 0x80 >> (seat % 8) == 0 {
            take(SeatIndex(UInt32(seat)))
        }
    }

    /// Takes the seats that the next wish gets. Nil if none fit.
    package mutating func serve(_ pick: SeatPick) -> [SeatIndex]? {
        var matcher = WishMatcher(sections: [], .current)
        var budget = WishBudget.ofEntry
        let seats = matcher.choose(for: pick, in: &hall, &budget)
        for seat in seats ?? [] { take(seat) }
        return seats
    }

    fileprivate mutating func take(_ seat: SeatIndex) {
        hall.load(seat, SeatImage(state: .booked, version: 0, holdNumber: 0), claim: nil)
    }
}

extension WishLists {
    /// Closes the lobby and draws, if it is time. The hall is recorded when the lobby closes, so
    /// that nobody can change the seats once the ranks are known.
    /// - Parameter wasOff: whether the wishes were switched off until now. The public could then
    ///   take seats, so the lobby counts as closing now and not at the sale's opening.
    mutating func advanceLot(
        _ list: WishListIndex, at now: WallTime, wasOff: Bool = false,
        _ kernel: inout some WishKernel
    ) {
        let index = lists[list].eventIndex
        guard !lists[list].isDrawn, let before = lists[list].row.lot else { return }
        var event = DrawnEvent(kernel.events[index], at: now, kernel.level)
        if wasOff { event.closingTime = now }
        changeWishes(list) { $0.draw(at: now, of: event, &$1) }
        let hasJustClosed = before.draw.closedAt == nil && lists[list].row.lot?.draw.closedAt != nil
        guard kernel.level.fixesDraws, hasJustClosed, before.entries > 0,
            let content = kernel.events[index].content
        else { return }
        if !lists[list].isDrawn { event.recordLateClosing(index, at: now, &kernel) }
        recordHall(list, content, kernel)
    }

    /// Closes the lobby if it is due, before the organizer changes seats or prices. Such a change
    /// can arrive before the leader's step that closes the lobby, especially after an outage.
    mutating func closeLobbyIfDue(
        ofEvent index: EventIndex, at now: WallTime, _ kernel: inout some WishKernel
    ) {
        guard kernel.level.fixesDraws, let list = position(ofEvent: index),
            lists[list].row.state != .off, lists[list].wishes.count > 0,
            lists[list].row.lot?.draw.closedAt == nil
        else { return }
        advanceLot(list, at: now, &kernel)
    }

    /// Serves the next ranks, as far as the budget allows. All wishes must have their ranks.
    mutating func runBallot(
        _ list: WishListIndex, _ budget: inout WishBudget, at now: WallTime,
        _ kernel: inout some WishKernel
    ) {
        let index = lists[list].eventIndex
        guard !budget.isSpent, let lot = lists[list].row.lot,
            let content = kernel.events[index].content
        else { return }
        if lot.entries == 0 {
            changeWishes(list) { $0.endBallot(at: now, &$1) }
            return
        }
        var ballot = lists[list].ballot.take() ?? resumeBallot(list, content, kernel)
        var matcher = WishMatcher(sections: [], kernel.level)
        var rank = Int(lot.decidedCount)
        var isInterrupted = false
        while rank < lot.entries, !budget.isSpent {
            // `line` is sorted by rank, and `wishes` by *place*, the order of arrival.
            let place = WishIndex(packed: lists[list].line[rank].place)
            let pick = lists[list].wishes[place].pick
            budget.pay(.rank)
            if let seats = matcher.choose(for: pick, in: &ballot.hall, &budget) {
                // The ballot ends early if these seats are no longer free in the real event, for
                // example because the organizer has blocked them. Below feature level 10, a changed
                // price ended it too. Type 0 is the default ticket type.
                isInterrupted = seats.contains { seat in
                    kernel.events[index].state(of: seat) != .available
                        || !kernel.level.fixesDraws
                            && content.price(of: seat, asType: 0)
                                != ballot.hall.content?.price(of: seat, asType: 0)
                }
                if isInterrupted { break }
                // A wish that no longer waits, for example because it was withdrawn, gets no offer.
                // The public record shows it as absent.
                if admit(wish: place, list, &budget, at: now, kernel) {
                    for seat in seats { ballot.take(seat) }
                    offer(
                        seats, to: place, list, &budget, pricedAs: ballot.hall.content, at: now,
                        &kernel)
                } else {
                    changeWishes(list) { $0.update(wish: place, &$1) { $0.wasAbsent = true } }
                    budget.pay(.row)
                }
            }
            rank += 1
        }
        lists[list].ballot = ballot
        changeWishes(list) { list, changes in
            list.update(&changes) { $0.lot?.decidedCount = UInt32(rank) }
            if isInterrupted || rank == lot.entries { list.endBallot(at: now, &changes) }
        }
    }

    /// Rebuilds the ballot's remaining seats from the hall and the seats won so far. Below feature
    /// level 10, the hall is recorded only now.
    private mutating func resumeBallot(
        _ list: WishListIndex, _ content: EventContent, _ kernel: some WishKernel
    ) -> Ballot {
        var ballot = Ballot(lists[list].hall ?? recordHall(list, content, kernel), content.layout)
        guard lists[list].row.lot?.decidedCount != 0 else { return ballot }
        for place in lists[list].wishes.indices {
            for seat in lists[list].wishes[place].wonSeats { ballot.take(seat) }
        }
        return ballot
    }

    @discardableResult
    private mutating func recordHall(
        _ list: WishListIndex, _ content: EventContent, _ kernel: some WishKernel
    ) -> HallRow {
        let states = kernel.events[lists[list].eventIndex].states
        var hall = HallRow(
            eventNumber: lists[list].row.eventNumber,
            free: Array(repeating: 0, count: (states.count + 7) / 8), prices: content.event.prices,
            typePrices: content.ticketTypes.first?.prices ?? [])
        for seat in states.indices where states[seat] == .available {
            hall.free[seat / 8] |= 0x80 >> (seat % 8)
        }
        changeWishes(list) { list, changes in
            list.load(hall)
            changes.halls.append(hall)
        }
        return hall
    }
}

extension WishList {
    /// Ends the ballot. The wishes that are left keep their ranks as a waiting list. A search
    /// through them begins, because seats may have become free during the ballot.
    mutating func endBallot(at now: WallTime, _ changes: inout WishRows) {
        guard row.isBallotPending else { return }
        ballot = nil
        let search = waitingCount > 0 ? WishSearch(rank: 0) : nil
        update(&changes) { row in
            row.lot?.endedAt = now
            row.search = search
        }
    }
}

// MARK: the public record

extension HallRow {
    /// The SHA-256 of three lines: the free seats, the prices, and the default type's prices.
    package var publicDigest: Digest256 {
        let lists = [prices, typePrices].map { list in
            list.map { "\($0.section)=\($0.amount)" }.joined(separator: " ")
        }
        return SHA256.digest(Array(([Hex.encode(free)] + lists).map { "\($0)\n" }.joined().utf8))
    }
}

extension WishRow {
    /// The wish's line in the list of entries: its id's hash and its pick.
    package var entryLine: [UInt8] {
        let sections = pick.sections.map { "\($0)" }.joined(separator: ",")
        let fields = [
            Hex.encode(id.publicHash.bytes), "\(pick.quantity)", sections.isEmpty ? "-" : sections,
            pick.priceMax.map { "\($0)" } ?? "-", pick.isTogether ? "together" : "apart",
            pick.accessibleCount.map { "\($0)" } ?? (pick.isAccessible ? "any" : "0"),
        ]
        return Array((fields.joined(separator: " ") + "\n").utf8)
    }

    /// A line in the list of results, without its newline.
    /// - Parameter seats: nil for a wish that was no longer waiting when the ballot reached it.
    package static func resultLine(place: UInt32, _ seats: [SeatIndex]?) -> String {
        let numbers = seats?.map { "\($0.rawValue)" }.joined(separator: ",")
        // For example, `7 12,13` won two seats, `7 -` won none, and `7 absent` no longer waited.
        return "\(place) \(numbers == "" ? "-" : numbers ?? "absent")"
    }

    fileprivate var resultLine: [UInt8] {
        Array(Self.resultLine(place: place, wasAbsent ? nil : wonSeats).utf8) + [UInt8(ascii: "\n")]
    }
}

/// The lists in a ballot's public record.
package enum BallotList: Sendable {
    /// In order of arrival. Complete once the lobby is closed.
    case entries
    /// In the order of the lot. Complete once the ballot has ended.
    case results
}

extension Inventory {
    /// Some lines of a list, and the number of the line that follows them, if there is one.
    package func lines(
        of kind: BallotList, at event: EventID, from first: Int
    ) throws(Refusal) -> (text: [UInt8], next: Int?) {
        let (all, list, _) = try wishList(of: event)
        guard let lot = all.lists[list].row.lot,
            (kind == .entries ? lot.draw.closedAt : lot.endedAt) != nil
        else { throw .wishes(.noRecord) }
        let end = Int(kind == .entries ? lot.entries : lot.decidedCount)
        var text = [UInt8]()
        var number = first
        while number < end, number < first + 512, text.count < 64 * 1_024 {
            // Entries are listed by their place in the order of arrival, and results by rank.
            let place =
                kind == .entries
                ? number : Int(all.lists[list].line[number].place)
            let wish = all.lists[list].wishes[WishIndex(position: place)]
            text += kind == .entries ? wish.entryLine : wish.resultLine
            number += 1
        }
        return (text, number < end ? number : nil)
    }

    package func ballotHall(of event: EventID) throws(Refusal) -> HallRow {
        let (all, list, _) = try wishList(of: event)
        guard let hall = all.lists[list].hall else {
            throw .wishes(.noRecord)
        }
        return hall
    }
}
