import Primitives

/// Offers free seats to waiting wishes. A *wish* is a buyer's standing request for seats, and an
/// *offer* is the hold that it gets. Wishes stand in a *line*, in which each has a *rank*. If a
/// *lot* has drawn the ranks, the first pass is the ballot in `Ballot.swift`.
///
/// Free seats go to the first wish that they fit, in the log entry that has freed them. If that
/// entry's `WishBudget` isn't enough, the leader continues the search in later entries
/// (`advanceWishes`), and the public can't take seats in between.
///
/// For example, a cancellation frees 2 seats, and the line has wishes for 4, 2 and 2 seats. The
/// second wish gets the offer. If that hold expires, the third wish gets the seats.
///
/// `Mutant` and `plant` lines are planted bugs, which only the simulator can switch on.
extension WishLists {
    // MARK: what the kernel calls

    /// Begins a search in the section of a seat that has become free for the public.
    @inline(never) mutating func didFree(
        _ seat: SeatIndex, ofEvent index: EventIndex, _ kernel: some WishKernel
    ) {
        guard let list = position(ofEvent: index), let layout = kernel.events[index].content?.layout
        else { return }
        beginSearch(list, WishSearch(rank: 0, sections: [UInt32(layout.section(of: seat))]))
    }

    /// Begins a search of the whole line. The event's prices or times are about to change, so any
    /// wish may fit afterwards.
    mutating func searchAllWishes(ofEvent index: EventIndex) {
        if let list = position(ofEvent: index) { beginSearch(list, WishSearch(rank: 0)) }
    }

    /// Called when the event has changed. If a sale that had ended begins again, its old wishes
    /// stay ended. A running ballot stops if the change would affect its result.
    mutating func adjustWishes(
        ofEvent index: EventIndex, from before: EventRow, at now: WallTime,
        _ kernel: inout some WishKernel
    ) {
        guard let list = position(ofEvent: index), kernel.level.boundsWishes else { return }
        // `endOfWishes` is nil as long as the sale and the show aren't over.
        let count = UInt32(lists[list].wishes.count)
        let haveEnded = before.endOfWishes(at: now) != nil
        // If the wishes ended only because the show's date was moved into the past, the date was
        // mistyped. Correcting it must not cost buyers their places.
        let wasMistyped = before.dateHistory?.movedIntoPastAt != nil
        if count > 0, haveEnded, !wasMistyped, kernel.events[index].endOfWishes(at: now) == nil {
            kernel.updateEvent(index) { $0.endedWishCount = count }
            changeWishes(list) { list, changes in
                list.endAll()
                list.update(&changes) { $0.search = nil }
            }
        }
        // The ballot skips a wish if the sale has ended, or if its user has reached the limit of
        // seats. The ballot's public record has neither fact, so nobody could check a ballot in
        // which they changed. It has begun once its seats are recorded in `hall`.
        if lists[list].hall != nil,
            haveEnded
                || before.content.maxSeatsPerUser
                    != kernel.events[index].row.content.maxSeatsPerUser
        {
            changeWishes(list) { $0.endBallot(at: now, &$1) }
        }
    }

    /// The event's list, if its wishes must be offered the seats of expired holds before a buyer
    /// can take them.
    func list(awaitingSeatsOf index: EventIndex, at now: WallTime, _ kernel: some WishKernel)
        -> WishListIndex?
    {
        guard let list = position(ofEvent: index), lists[list].waitingCount > 0 else { return nil }
        if Mutant.wishesOvertaken.isPlanted { return nil }
        // Don't search if the buyer will be refused anyway: the list can't be served, a ballot is
        // pending, or an earlier entry's search is unfinished (`dirtyLists` has those that this
        // entry began). The leader refuses such a request without a log entry, so it must change
        // nothing if it does reach the log.
        guard canServe(list, at: now, kernel), !lists[list].row.isBallotPending,
            lists[list].row.search == nil || dirtyLists.contains(index)
        else { return nil }
        return list
    }

    /// The latest expiry of an offer to which seats are added. Nil for any other hold. An offer may
    /// last for days, but only for the seats that were wished for, so it then gets a normal hold's
    /// time.
    func end(ofGrowing hold: HoldRow, at now: WallTime, _ kernel: some WishKernel) -> WallTime? {
        guard kernel.level.boundsWishes, wish(offered: hold) != nil else { return nil }
        return now + .seconds(Int64(kernel.events[hold.eventIndex].row.content.ttl.defaultSeconds))
    }

    /// Refuses a hold on public seats while a ballot or a search may still give them to a wish.
    /// - Parameter seats: empty if the cluster chooses them among the allotment's.
    @inline(never)
    func checkWishes(
        before seats: [SeatIndex], for allotment: UInt8, ofEvent index: EventIndex,
        at now: WallTime, _ kernel: some WishKernel
    ) throws(Refusal) {
        guard let list = position(ofEvent: index), lists[list].waitingCount > 0,
            lists[list].row.state != .off, kernel.events[index].servesWishes(at: now)
        else { return }
        if Mutant.wishesOvertaken.isPlanted { return }
        // Allotment number 0 stands for the public.
        let arePublic =
            allotment == 0
            || seats.contains {
                $0.rawValue < kernel.events[index].row.seatCount
                    && kernel.events[index].pools.number(of: $0) == 0
            }
        guard arePublic else { return }
        if lists[list].row.isBallotPending { throw .wishes(.ballotRuns) }
        // A search that has taken too long is overdue, and no longer holds up the public.
        if lists[list].row.search?.isOverdue == false { throw .wishes(.searchRuns) }
    }

    /// Whether the public has to wait for a ballot.
    func isBallotPending(atEvent index: EventIndex) -> Bool {
        guard let list = position(ofEvent: index) else { return false }
        return lists[list].row.isBallotPending && lists[list].row.state != .off
    }

    /// Runs the searches that this log entry has begun. That happens at the entry's end, so that
    /// seats that become free together are offered together.
    mutating func finishSearches(_ kernel: inout some WishKernel) {
        for index in dirtyLists {
            if let list = position(ofEvent: index) { searchNow(list, at: kernel.clock, &kernel) }
        }
        dirtyLists = []
        entryBudget = .ofEntry
    }

    /// When `advanceWishes` next has something to do. A *lobby* is the wishes that wait for a draw.
    mutating func nextWork(_ kernel: some WishKernel) -> WallTime? {
        var search = workSearch
        defer { workSearch = search }
        return search.soonestTime(among: lists.count) { position in
            let list = WishListIndex(position: position)
            let row = lists[list].row
            let event = kernel.events[lists[list].eventIndex].row
            let opening = event.content.onSaleAt ?? .zero
            let isPaused = event.terms?.status == .paused
            let next: WallTime? =
                if row.state == .off {
                    nil
                } else if !lists[list].isDrawn, isPaused,
                    row.lot?.draw.closedAt != nil || event.content.onSaleAt == nil
                {
                    // Nothing is drawn during a pause if the lobby is already closed, or if the
                    // event has no opening time yet.
                    nil
                } else if !lists[list].isDrawn {
                    // The lobby closes at the opening. Then the draw may wait for a public random
                    // value until its deadline.
                    row.lot?.draw.deadline(closedLateAt: event.closedLateAt) ?? opening
                } else if !lists[list].isLinedUp {
                    // Some wishes still need their ranks, which is due at once.
                    .zero
                } else if row.isBallotPending || row.search != nil, !isPaused {
                    opening
                } else {
                    nil
                }
            // Wishes end with the sale or the show. No row changes then, but clients see the end
            // only once some log entry has moved the clock past `wishDeadline`.
            let hasWishesToEnd =
                lists[list].waitingCount > 0 && event.endOfWishes(at: kernel.clock) == nil
            return [next, lists[list].nextLapse, hasWishesToEnd ? event.wishDeadline : nil]
                .compactMap(\.self).min()
        }
    }

    /// Does the next part of the timed work: expires wishes, draws, gives out ranks, and continues
    /// ballots and searches that were too long for one entry.
    mutating func advanceWishes(
        _ budget: WishBudget, at now: WallTime, _ kernel: inout some WishKernel
    ) {
        guard !lists.isEmpty else { return }
        // Each step begins with another list, chosen by a hash of the time, so that a long list
        // doesn't hold up the others.
        var budget = budget
        var startHash = StableHash(seed: 74)
        startHash.combine(UInt64(truncatingIfNeeded: now.rawValue))
        let first = WishListIndex(position: Int(startHash.value >> 32) % lists.count)
        for list in dueLists(at: now, from: first) where !budget.isSpent {
            let index = lists[list].eventIndex
            let isOver =
                kernel.events[index].hasOpened(at: now)
                && kernel.events[index].endOfWishes(at: now) != nil
            changeWishes(list) { list, changes in
                while !budget.isSpent, list.endLapsed(at: now, &changes) { budget.pay(.row) }
            }
            guard lists[list].row.state != .off else { continue }
            advanceLot(list, at: now, &kernel)
            changeWishes(list) { list, changes in
                if list.isDrawn, !list.isLinedUp, !budget.isSpent {
                    let count = min(budget.count(of: .rank), list.wishes.count - list.line.count)
                    list.lineUp(count, &changes)
                    budget.pay(.rank, count)
                }
                guard isOver, list.isLinedUp else { return }
                list.endBallot(at: now, &changes)
                list.update(&changes) { $0.search = nil }
            }
            guard canServe(list, at: now, kernel) else { continue }
            if lists[list].row.isBallotPending { runBallot(list, &budget, at: now, &kernel) }
            search(list, &budget, at: now, &kernel)
        }
    }

    // MARK: searching

    /// Widens the list's search, or begins one.
    mutating func beginSearch(_ list: WishListIndex, _ search: WishSearch) {
        guard lists[list].waitingCount > 0 else { return }
        changeWishes(list) { $0.update(&$1) { $0.search = $0.search?.union(search) ?? search } }
        markDirty(list)
    }

    private mutating func markDirty(_ list: WishListIndex) {
        let index = lists[list].eventIndex
        if !dirtyLists.contains(index) { dirtyLists.append(index) }
    }

    /// Searches with the entry's budget.
    mutating func searchNow(
        _ list: WishListIndex, at now: WallTime, _ kernel: inout some WishKernel
    ) {
        guard lists[list].row.search != nil, canServe(list, at: now, kernel) else { return }
        markDirty(list)
        var budget = entryBudget
        search(list, &budget, at: now, &kernel)
        entryBudget = budget
    }

    private func canServe(_ list: WishListIndex, at now: WallTime, _ kernel: some WishKernel)
        -> Bool
    {
        lists[list].row.state != .off && lists[list].isLinedUp
            && kernel.events[lists[list].eventIndex].servesWishes(at: now)
    }

    /// Continues the list's search until the line or the budget ends. One pass is enough, because
    /// an offer never makes another wish fit.
    private mutating func search(
        _ list: WishListIndex, _ budget: inout WishBudget, at now: WallTime,
        _ kernel: inout some WishKernel
    ) {
        guard let search = lists[list].row.search, !lists[list].row.isBallotPending
        else { return }
        // Offers that were open when a backup was restored come first.
        resumeOffers(list, &budget, at: now, &kernel)
        guard lists[list].restoredOffers.isEmpty else { return }
        let index = lists[list].eventIndex
        let end = lists[list].line.count
        var matcher = WishMatcher(sections: search.sections, kernel.level)
        // `waste` measures the work that led to no offer. With too much of it, the search is
        // *overdue* and no longer holds up the public. The whole budget is added now, and its
        // unspent part is subtracted after the loop.
        var rank = Int(search.rank)
        var waste = Int(search.wastedWork) + budget.units
        while rank < end, !budget.isSpent, kernel.events[index].counts.available > 0 {
            rank = matcher.firstCandidate(in: lists[list].line, from: rank, &budget)
            guard rank < end, !budget.isSpent else { break }
            let place = WishIndex(packed: lists[list].line[rank].place)
            let pick = lists[list].wishes[place].pick
            rank += 1
            let seats = kernel.findSeats(ofEvent: index) {
                matcher.seats(for: pick, in: &$0, &budget)
            }
            guard let seats, admit(wish: place, list, &budget, at: now, kernel) else { continue }
            offer(seats, to: place, list, &budget, at: now, &kernel)
            waste -= WishBudget.wasteAllowedPerOffer
            plant(.wishSkipped) { rank += 1 }
        }
        var rest = search
        rest.rank = UInt32(rank)
        rest.wastedWork = UInt32(clamping: waste - budget.units)
        // Seats came back while the search was overdue, so it starts over at the front of the line.
        if rank >= end, search.repeats {
            rest.rank = 0
            rest.repeats = false
        }
        let isFinished = rest.rank >= end || kernel.events[index].counts.available == 0
        changeWishes(list) { $0.update(&$1) { $0.search = isFinished ? nil : rest } }
    }

    // MARK: offering

    /// Whether the wish may get an offer now. A waiting wish that may not, for example because its
    /// user has too many seats, is ended.
    mutating func admit(
        wish place: WishIndex, _ list: WishListIndex, _ budget: inout WishBudget, at now: WallTime,
        _ kernel: some WishKernel
    ) -> Bool {
        var wish = lists[list].wishes[place]
        guard lists[list].waits(wish) else { return false }
        let index = lists[list].eventIndex
        // Nil if the event has no limit per user.
        var isWithinLimit = kernel.events[index].row.content.maxSeatsPerUser.map { max in
            kernel.isWithinSeatLimit(
                Int(wish.pick.quantity), of: wish.user, max, eventIndex: index, at: now)
        }
        plant(.offerAboveLimit) { isWithinLimit = true }
        // Only this copy changes, to get the idempotency key of the next offer.
        wish.offerCount += 1
        let key = KeyHash.of(.hold, eventNumber: wish.eventNumber, wish.user, wish.holdKey)
        let status: WishRow.Status =
            if !wish.isWaiting(at: now) {
                .expired
            } else if isWithinLimit == false {
                .overLimit
            } else if kernel.holds.slot(ofKey: key) != nil {
                // The offer's idempotency key is taken, because the user has made a hold of their
                // own with it.
                .withdrawn
            } else {
                .waiting
            }
        guard status != .waiting else { return true }
        changeWishes(list) { $0.update(wish: place, &$1) { $0.status = status } }
        budget.pay(.row)
        return false
    }

    /// Holds free seats for an admitted wish.
    /// - Parameter former: the event as it was when a ballot recorded its seats and prices. A seat
    ///   whose price has risen above the wish's limit since keeps its former price.
    mutating func offer(
        _ seats: [SeatIndex], to place: WishIndex, _ list: WishListIndex,
        _ budget: inout WishBudget, pricedAs former: EventContent? = nil, at now: WallTime,
        _ kernel: inout some WishKernel
    ) {
        let isBallot = lists[list].row.isBallotPending
        changeWishes(list) { list, changes in
            list.update(wish: place, &changes) { wish in
                wish.status = .offered
                wish.offerCount += 1
                if isBallot { wish.wonSeats = seats }
            }
        }
        let wish = lists[list].wishes[place]
        let index = lists[list].eventIndex
        let command = HoldSeats(
            event: kernel.events[index].row.content.event, hold: wish.hold, user: wish.user,
            key: wish.holdKey, seats: seats, ttlSeconds: nil)
        var plan = HoldPlan(
            eventIndex: index,
            keyHash: KeyHash.of(.hold, eventNumber: wish.eventNumber, wish.user, command.key),
            ttl: .seconds(Int64(lists[list].row.offerSeconds)), details: command.details)
        // This can't throw, because only ticket types that a buyer chooses can be refused, and an
        // offer has none.
        try? kernel.events[index].content?.addFares(of: command, to: &plan)
        // If a price has risen above the wish's limit, give the hold its own fares. Type 0 is the
        // default ticket type.
        if let former, let content = kernel.events[index].content, let limit = wish.pick.priceMax,
            seats.contains(where: { content.price(of: $0, asType: 0) > limit })
        {
            plan.terms = OptionTerms(HoldOptions())
            plan.terms?.fares = seats.map { seat in
                let price = content.price(of: seat, asType: 0)
                return Fare(
                    seat: seat, amount: price > limit ? former.price(of: seat, asType: 0) : price,
                    type: content.ticketTypes.first?.id)
            }
        }
        if let holder = wish.holder {
            plan.terms = plan.terms ?? OptionTerms(HoldOptions())
            plan.terms?.inherited = Annotations(holder: holder)
        }
        // An offer ends when the show starts, or at the show's end if it has already started.
        let show = kernel.events[index].row.content
        let end = now < show.startsAt ? show.startsAt : show.lastsUntil
        if kernel.level.boundsWishes { plan.ttl = min(plan.ttl, end - now) }
        kernel.holdFreeSeats(command, plan, at: now)
        reportOffer(
            ofEvent: index, toWish: place, seats: seats, until: now + plan.ttl, at: now, &kernel)
        budget.pay(.offer)
        budget.pay(.seat, seats.count)
    }
}

extension WishSearch {
    /// With more sections than this, the search looks at all of them.
    private static let sectionsMax = 64

    /// One search that covers both. An overdue search keeps its rank, so that the wishes at the
    /// back are reached at all, and then repeats from the front.
    fileprivate func union(_ other: WishSearch) -> WishSearch {
        let both = sections + other.sections.filter { !sections.contains($0) }
        let areAll = sections.isEmpty || other.sections.isEmpty || both.count > Self.sectionsMax
        return WishSearch(
            rank: isOverdue ? rank : min(rank, other.rank), sections: areAll ? [] : both,
            wastedWork: wastedWork, repeats: repeats || isOverdue)
    }
}
