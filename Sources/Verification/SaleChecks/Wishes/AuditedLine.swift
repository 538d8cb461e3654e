import Inventory
import Primitives

/// Checks the waiting list or ballot of one event, entry by entry. It shares none of the
/// inventory's shortcuts, and simply tries every wish against the free seats.
///
/// A wish is a buyer's standing request for seats, and an offer is the hold that it gets. Wishes
/// are served in order of arrival, except that a draw orders those made before the sale opens (the
/// lobby). The first round of offers after that draw is the ballot.
///
/// For example, wish 0 wants three seats, wish 1 wants two, and two seats become free. They must be
/// offered to wish 1. It is a violation if they go to a later wish or to the public.
struct AuditedLine {
    /// An entry, and the rows after it.
    struct Entry {
        var delta: ShardDelta
        var event: EventRow
        var seats: [SeatImage]
        var holds: [UInt64: HoldRow]
        var changedHolds: [HoldChange]
        var facts: EntryFacts

        var clock: WallTime { delta.clock }
        var rows: WishRows { delta.changes.features.wishes }
        /// Whether the event's terms were the same throughout the entry. If not, some checks are
        /// skipped, because no row shows the terms in between.
        var isSteady: Bool { !facts.wishing.unsteady.contains(event.content.event) }
    }

    private struct Ballot {
        /// The venue, with the prices from the start of the ballot.
        var hall: AuditedHall
        /// The seats that the ballot can still give away.
        var left: Set<SeatIndex>
        /// Whether the organizer or a late payment has given the ballot a reason to stop early.
        var isDisturbed: Bool
    }

    /// The list's stored state. `row.lot` is its draw and ballot, if it has one. `row.search` is a
    /// search for wishes that fit the free seats, if one is under way.
    private(set) var row: WishListRow
    private var event: EventRow
    private var hall: AuditedHall
    /// The prices before the entry. If a ballot begins in the entry that changes the prices, it may
    /// still use these.
    private var formerPrices: [[SectionPrice]] = []
    /// The wishes in order of arrival. While an entry is checked, a wish counts as waiting until
    /// its seats are taken.
    private var wishes: [WishRow] = []
    /// The indexes of the lobby's wishes, in drawn order. Empty until the draw.
    private var drawn: [Int] = []
    /// The hold number of each offer, by the index of its wish.
    private var offered: [Int: UInt64] = [:]
    private var ballot: Ballot?
    private var violations: [Violation] = []

    init(_ row: WishListRow, _ event: EventRow, _ hall: AuditedHall) {
        self.row = row
        self.event = event
        self.hall = hall
    }

    /// The indexes of all wishes, in the order in which they are served.
    private var line: [Int] { drawn + wishes.indices.dropFirst(drawn.count) }

    private func hasOpened(at clock: WallTime) -> Bool { event.content.onSaleAt ?? clock <= clock }

    private func isOver(at clock: WallTime) -> Bool {
        let ends = [event.content.endsAt ?? event.content.startsAt, event.terms?.offSaleAt]
        return event.terms?.status.isOver == true
            || ends.compactMap(\.self).contains { $0 <= clock }
    }

    private func isServing(at clock: WallTime) -> Bool {
        row.state != .off && hasOpened(at: clock) && !isOver(at: clock)
            && event.terms?.status != .paused
    }

    /// Whether the list has a ballot that isn't through yet.
    private var isBallotOpen: Bool {
        guard let lot = row.lot else { return false }
        return lot.endedAt == nil
    }

    func hasWork(at clock: WallTime) -> Bool {
        row.state != .off && hasOpened(at: clock) && event.terms?.status != .paused
            && (row.search != nil || isBallotOpen)
    }

    /// Whether the wish still waits. If a sale ends and begins again, the first `endedWishCount`
    /// wishes stay ended. `place` is a wish's index in order of arrival.
    private func waits(_ wish: WishRow, at clock: WallTime) -> Bool {
        wish.waits(at: clock) && wish.place >= (event.endedWishCount ?? 0)
    }

    private mutating func expect(
        _ holds: Bool, _ rule: Violation.Rule, _ what: @autoclosure () -> String
    ) {
        if !holds { violations.append(Violation(rule, "event \(event.number): \(what())")) }
    }

    mutating func take(_ entry: Entry, _ offers: [HoldRow]) -> [Violation] {
        violations = []
        let former = row
        let formerCount = wishes.count
        let formerEvent = event
        if event.terms != entry.event.terms { ballot?.isDisturbed = true }
        let didSeatLimitChange =
            event.content.maxSeatsPerUser != entry.event.content.maxSeatsPerUser
        // A change that reopens a sale also closes an overdue lobby, and ends that ballot at once.
        let wasOver = isOver(at: entry.clock)
        // The entry may take wishes before it carries out a scheduled cancellation.
        let isCancelledNow =
            !wasOver && event.scheduledCancellation.map { $0.at <= entry.clock } == true
        event = entry.event
        row = entry.rows.lists.last { $0.eventNumber == event.number } ?? row
        formerPrices = hall.prices
        hall.prices = [event.content.ticketTypes.first?.prices ?? [], event.content.prices]
        // The wishes that get an offer in this entry, by index. They are stored only when
        // `followSeats` reaches the seats of their offers.
        var served: [Int: WishRow] = [:]
        for wish in entry.rows.wishes where wish.eventNumber == event.number {
            let index = Int(wish.place)
            if index == wishes.count { add(wish, entry, isCancelledNow: isCancelledNow) }
            guard check(wish, after: served[index] ?? wishes.dropFirst(index).first, entry) else {
                return violations
            }
            if wish.status == .offered, wishes[index].status == .waiting {
                served[index] = wish
            } else {
                wishes[index] = wish
            }
        }
        checkDraw(after: former, formerCount, formerEvent, entry)
        let free = followSeats(offers, &served, formerCount, entry)
        expect(served.isEmpty, .offerAsWished, "no seats were held for \(served.keys.sorted())")
        if didSeatLimitChange || wasOver { ballot?.isDisturbed = true }
        if row.lot?.endedAt != nil { endBallot(after: former, at: entry.clock) }
        for index in formerCount..<wishes.count { checkIsOnlyWish(index, entry) }
        checkFeed(offers, entry)
        // With no search or ballot under way, no waiting wish may fit the free seats.
        if row.search == nil, !isBallotOpen, !isOver(at: entry.clock) {
            expectNoneFits(line, free, in: hall, at: entry.clock, "no search is under way")
        }
        return violations
    }

    private mutating func expectNoneFits(
        _ indexes: some Sequence<Int>, _ free: Set<SeatIndex>, in hall: AuditedHall,
        at clock: WallTime, _ what: @autoclosure () -> String
    ) {
        guard !free.isEmpty else { return }
        let fitting = indexes.first {
            waits(wishes[$0], at: clock) && hall.fits(wishes[$0].pick, free)
        }
        guard let wish = fitting.map({ wishes[$0] }) else { return }
        let seats = free.map(\.rawValue).sorted()
        expect(false, .firstWishServed, "\(wish) fits \(seats), but \(what())")
    }

    // MARK: wishes

    private mutating func add(_ wish: WishRow, _ entry: Entry, isCancelledNow: Bool) {
        let isAsked = entry.facts.wishing.made.contains {
            ($0.user, $0.pick, $0.validUntil) == (wish.user, wish.pick, wish.validUntil)
        }
        expect(isAsked && wish.waits(at: entry.clock), .asAsked, "nobody made \(wish)")
        expect(
            !entry.isSteady || row.state == .open && (isCancelledNow || !isOver(at: entry.clock)),
            .wishesKeepTimes, "\(wish) was taken, although no wishes are")
        wishes.append(wish)
    }

    /// Checks that a wish ends once, and only for a reason.
    /// - Returns: false if the row can't follow the previous one.
    private mutating func check(_ wish: WishRow, after former: WishRow?, _ entry: Entry) -> Bool {
        guard let former, former.status == .waiting || former.status == wish.status,
            (former.id, former.user, former.pick, former.validUntil)
                == (wish.id, wish.user, wish.pick, wish.validUntil)
        else {
            expect(false, .rowsFollow, "\(wish) after \(former as Any)")
            return false
        }
        guard former.status != wish.status else { return true }
        let hasReason =
            switch wish.status {
            case .waiting, .offered: waits(former, at: entry.clock)
            case .expired: !former.waits(at: entry.clock)
            case .withdrawn:
                entry.facts.wishing.withdrawn.contains(wish.id)
                    // An offer's idempotency key is its wish's id. If the user has used that key
                    // for a hold of their own, the wish can get no offer, and is withdrawn.
                    || entry.holds.values.contains {
                        ($0.user, $0.key) == (wish.user, wish.id.text)
                    }
            case .overLimit:
                !entry.isSteady
                    || seatsAtMost(of: wish.user, entry) + Int(wish.pick.quantity)
                        > event.content.maxSeatsPerUser ?? .max
            }
        expect(hasReason, .wishEndsForReason, "\(wish) at \(entry.clock)")
        return true
    }

    /// An upper bound on the user's seats at any time during the entry.
    private func seatsAtMost(of user: String, _ entry: Entry) -> Int {
        let changed = entry.changedHolds.filter { [$0.row.user, $0.former?.user].contains(user) }
        let numbers = changed.map(\.row.number)
        return entry.holds.values.reduce(0) { count, hold in
            guard hold.eventNumber == event.number else { return count }
            if numbers.contains(hold.number) { return count + hold.requestedSeats.count }
            return count
                + (hold.user == user && hold.isLive(at: entry.clock) ? hold.seats.count : 0)
        }
    }

    private mutating func checkIsOnlyWish(_ index: Int, _ entry: Entry) {
        guard let other = wishes[..<index].lastIndex(where: { $0.user == wishes[index].user })
        else { return }
        // The user's earlier offer must have ended. That isn't checked if the entry reports a
        // payment, because a late payment may revive the offer.
        let hold = entry.facts.hasPaymentReports ? nil : offered[other].flatMap { entry.holds[$0] }
        let wish = wishes[index]
        let former = wishes[other]
        expect(
            !waits(former, at: entry.clock) && hold?.isLive(at: entry.clock) != true, .oneWishAUser,
            "\(wish) after \(former)")
    }

    // MARK: the draw

    /// Whether the sale is yet to open. Without an opening time, a pause counts as that.
    private func keepsLobbyOpen(_ event: EventRow, _ entry: Entry) -> Bool {
        event.content.onSaleAt.map { entry.clock < $0 } ?? (event.terms?.status == .paused)
    }

    /// Checks that nobody could predict the draw, and repeats it once it has happened.
    private mutating func checkDraw(
        after former: WishListRow, _ formerCount: Int, _ formerEvent: EventRow, _ entry: Entry
    ) {
        let (before, now) = (former.lot, row.lot)
        // Once there are wishes, the draw's secret and its beacon round (a public random number
        // that appears later) must not change.
        let isSameDraw =
            before?.secret == now?.secret && before?.draw.beacon?.round == now?.draw.beacon?.round
        expect(
            formerCount == 0 || isSameDraw, .drawUnforeseen, "\(now as Any) after \(before as Any)")
        guard let lot = now else { return }
        let isOpen = before?.draw.closedAt == nil
        if entry.isSteady, isSameDraw {
            // A lobby whose closing time has passed closes, even if the same entry postpones the
            // sale.
            let wasDue =
                formerCount > 0 && former.state != .off && !keepsLobbyOpen(formerEvent, entry)
            let isLobbyStillOpen = isOpen && !wasDue && keepsLobbyOpen(event, entry)
            // `lot.entries` counts the wishes in the draw. While the lobby is open, every new wish
            // joins it. Afterwards, none does.
            expect(
                lot.entries == (isLobbyStillOpen ? UInt32(wishes.count) : before?.entries)
                    && !(isLobbyStillOpen && lot.draw.closedAt != nil), .drawUnforeseen,
                "\(lot) with \(formerCount) wishes before \(entry.clock)")
        }
        guard let drawnAt = lot.drawnAt, drawn.count < lot.entries else { return }
        let entries = wishes.prefix(Int(lot.entries)).map(\.entryLine)
        expect(
            !lot.draw.isTooEarly(at: drawnAt, entries: entries.count), .drawUnforeseen,
            "\(lot) is drawn too early")
        drawn = lot.draw.order(of: entries, secret: lot.secret)
    }

    /// Begins the ballot if its record matches the seats that are free at this moment. The record
    /// stores the free seats and prices at the ballot's start, but not when in the entry that was,
    /// so `followSeats` tries this after each change of a seat.
    private mutating func beginBallot(
        _ record: inout HallRow?, _ free: Set<SeatIndex>, _ entry: Entry
    ) {
        guard let found = record else { return }
        // `found.free` is a bitmap with one bit per seat, most significant bit first.
        let recorded = entry.seats.indices.filter { found.free[$0 / 8] & 0x80 >> ($0 % 8) != 0 }
        guard Set(recorded.map { SeatIndex(UInt32($0)) }) == free else { return }
        var priced = hall
        priced.prices = [found.typePrices, found.prices]
        expect(
            !entry.isSteady || [formerPrices, hall.prices].contains(priced.prices),
            .firstWishServed, "\(found) has other prices")
        ballot = Ballot(hall: priced, left: free, isDisturbed: !entry.isSteady)
        record = nil
    }

    private mutating func endBallot(after former: WishListRow, at clock: WallTime) {
        guard let lot = row.lot, former.lot?.endedAt == nil else { return }
        let ballot = ballot.take()
        expect(
            lot.decidedCount == lot.entries || ballot?.isDisturbed == true || isOver(at: clock),
            .firstWishServed, "\(lot) has stopped for no reason")
        guard let ballot else { return }
        expectNoneFits(
            drawn.prefix(Int(lot.decidedCount)), ballot.left, in: ballot.hall, at: clock,
            "the ballot has passed it")
    }

    // MARK: seats

    /// Replays the seat changes in order, and checks each hold that takes free seats.
    /// - Parameter served: the wishes that got offers in this entry. Those without seats remain.
    /// - Returns: the seats that are free afterwards.
    private mutating func followSeats(
        _ offers: [HoldRow], _ served: inout [Int: WishRow], _ formerCount: Int, _ entry: Entry
    ) -> Set<SeatIndex> {
        let changes = entry.delta.changes.seats.filter { $0.eventNumber == event.number }
        // Undoes the entry's changes to find the seats that were free before it.
        var states = entry.seats.map(\.state)
        for change in changes.reversed() { states[Int(change.seat.rawValue)] = change.before.state }
        var free = Set(
            states.indices.filter { states[$0] == .available }.map { SeatIndex(UInt32($0)) })
        var record = entry.rows.halls.last { $0.eventNumber == event.number }
        var offers = offers
        var previousHold = UInt64(0)
        beginBallot(&record, free, entry)
        for change in changes {
            let isHeld = change.before.state == .available && change.after.state == .held
            // Checks each hold once, at its first seat.
            if isHeld, change.after.holdNumber != previousHold {
                if let next = offers.firstIndex(where: { $0.number == change.after.holdNumber }) {
                    check(offer: offers.remove(at: next), &served, free, entry)
                } else {
                    // A hold that swaps seats frees its old ones first.
                    let own = changes.filter { $0.before.holdNumber == change.after.holdNumber }
                    checkTaking(change, free.subtracting(own.map(\.seat)), formerCount, entry)
                }
            }
            previousHold = isHeld ? change.after.holdNumber : 0
            if change.after.state == .available {
                free.insert(change.seat)
            } else {
                free.remove(change.seat)
                let isOffered = offered.values.contains(change.after.holdNumber)
                if !(isOffered && isHeld), ballot?.left.contains(change.seat) == true {
                    ballot?.isDisturbed = true
                }
            }
            beginBallot(&record, free, entry)
        }
        expect(record == nil, .firstWishServed, "\(record as Any) are not the free seats")
        expect(offers.isEmpty, .offerAsWished, "\(offers) took no free seats")
        return free
    }

    /// Checks a hold of the public, which is served only after the ballot and after every wish that
    /// fits.
    private mutating func checkTaking(
        _ change: SeatChange, _ free: Set<SeatIndex>, _ formerCount: Int, _ entry: Entry
    ) {
        guard entry.isSteady, isServing(at: entry.clock) else { return }
        expect(
            !isBallotOpen
                || !wishes[..<formerCount].contains { waits($0, at: entry.clock) },
            .firstWishServed, "\(change) before the ballot is through")
        expectNoneFits(0..<formerCount, free, in: hall, at: entry.clock, "\(change)")
    }

    private mutating func check(
        offer: HoldRow, _ served: inout [Int: WishRow], _ free: Set<SeatIndex>, _ entry: Entry
    ) {
        guard let (index, wish) = served.first(where: { $1.hold == offer.id }) else {
            return expect(false, .offerAsWished, "nobody asked or waited for \(offer)")
        }
        served[index] = nil
        wishes[index] = wish
        offered[index] = offer.number
        expect(offer.user == wish.user, .offerAsWished, "\(offer) is for \(wish)")
        if entry.isSteady {
            let content = event.content
            // An offer ends when the event begins at the latest, or when it ends if it has
            // already begun.
            let last =
                entry.clock < content.startsAt
                ? content.startsAt : content.endsAt ?? content.startsAt
            let end = min(entry.clock + .seconds(Int64(row.offerSeconds)), last)
            // `wonSeats` are seats from the ballot, which uses the prices from its start.
            let hall = wish.wonSeats.isEmpty ? hall : ballot?.hall ?? hall
            expect(
                hall.suits(offer.firstSeats, wish.pick)
                    && (offer.expiresAt == end || offer.extensions > 0), .offerAsWished,
                "\(offer) is for \(wish) until \(end)")
            expect(isServing(at: entry.clock), .wishesKeepTimes, "\(offer) while nothing is sold")
        }
        // No earlier wish may fit. An offer with `wonSeats` comes from the ballot, and is checked
        // against the ballot's remaining seats. Other offers are checked against the free seats.
        let earlier = line.prefix { $0 != index }
        if wish.wonSeats.isEmpty {
            expect(
                !isBallotOpen, .firstWishServed,
                "\(offer) before the ballot is through")
            // A wish may fit only at the entry's final prices.
            guard entry.isSteady else { return }
            expectNoneFits(earlier, free, in: hall, at: entry.clock, "\(offer) came first")
        } else if let ballot, earlier.count < drawn.count, wish.wonSeats == offer.firstSeats,
            ballot.left.isSuperset(of: wish.wonSeats)
        {
            expectNoneFits(
                earlier, ballot.left, in: ballot.hall, at: entry.clock, "\(offer) came first")
            self.ballot?.left.subtract(wish.wonSeats)
        } else {
            expect(false, .firstWishServed, "no ballot can have given \(offer) to \(wish)")
        }
    }

    private mutating func checkFeed(_ offers: [HoldRow], _ entry: Entry) {
        let feedRows = entry.delta.changes.feed.filter {
            $0.kind == .wishOffered && $0.subjectNumber == event.number
        }
        let areAllInFeed = offers.allSatisfy { offer in
            feedRows.contains {
                guard case .offer(let wish, let expiresAt) = $0.eventDetails else { return false }
                return offered[wish] == offer.number && $0.seats == offer.firstSeats
                    && (expiresAt == offer.expiresAt || offer.extensions > 0)
            }
        }
        expect(
            areAllInFeed && feedRows.count == offers.count, .feedTells,
            "\(feedRows) tell of \(offers)")
    }
}

extension WishRow {
    fileprivate func waits(at clock: WallTime) -> Bool {
        if let validUntil, validUntil <= clock { return false }
        return status == .waiting
    }
}
