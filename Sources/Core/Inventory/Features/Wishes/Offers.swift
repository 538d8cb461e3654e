import Primitives

/// Free seats go to the first wish that they fit, as a hold. This happens in the entry that has
/// freed them. If that entry's budget isn't enough, the leader's expiry steps go on with it, and
/// the public can't take seats in between.
extension EventShard {
    // MARK: what the kernel calls

    /// The seat has become free for the public.
    @inline(never) mutating func noteFreeForWishes(_ seat: SeatIndex, ofEvent index: EventIndex) {
        guard let list = wishes.place(ofEvent: index), let layout = events[index].content?.layout
        else { return }
        beginSearch(list, WishSearch(rank: 0, sections: [UInt32(layout.section(of: seat))]))
    }

    /// The event's prices or times are about to change, so any wish may fit.
    mutating func reviewWishes(ofEvent index: EventIndex) {
        if let list = wishes.place(ofEvent: index) { beginSearch(list, WishSearch(rank: 0)) }
    }

    /// Called when the event has changed.
    mutating func adjustWishes(ofEvent index: EventIndex, from before: EventRow, at now: WallTime) {
        guard let list = wishes.place(ofEvent: index), level.boundsWishes else { return }
        let count = UInt32(wishes.lists[list].wishes.count)
        let haveEnded = before.endOfWishes(at: now) != nil
        // A mistyped date must not cost buyers their places.
        let wasMistyped = before.dateHistory?.movedIntoPastAt != nil
        if count > 0, haveEnded, !wasMistyped, events[index].endOfWishes(at: now) == nil {
            updateEvent(index) { $0.endedWishCount = count }
            changeWishes(list) { list, changes in
                list.endAll()
                list.update(&changes) { $0.search = nil }
            }
        }
        // Both decide who is passed over, and the ballot's record has neither.
        if wishes.lists[list].hall != nil,
            haveEnded || before.content.maxSeatsPerUser != events[index].row.content.maxSeatsPerUser
        {
            changeWishes(list) { $0.endBallot(at: now, &$1) }
        }
    }

    /// Somebody is about to ask for these seats. If their holds have lapsed, wishes come first.
    @inline(never) mutating func serveWishes(
        before seats: [SeatIndex], ofEvent index: EventIndex?, at now: WallTime
    ) {
        guard let index, let list = wishes.place(ofEvent: index),
            wishes.lists[list].waitingCount > 0, !Mutant.wishesOvertaken.isPlanted
        else { return }
        // Otherwise a request would change something although it was judged to be refused.
        guard canServe(list, at: now), !wishes.lists[list].row.isBallotPending,
            wishes.lists[list].row.search == nil || wishes.dirtyLists.contains(index)
        else { return }
        for seat in seats where seat.rawValue < events[index].row.seatCount {
            freeLapsed(seat, ofEvent: index, at: now)
        }
        advanceRevisions()
        searchNow(list, at: now)
    }

    /// Nobody may take public seats while a wish may have a right to them.
    /// - Parameter seats: empty if the cluster chooses them among the allotment's.
    @inline(never)
    func checkWishes(
        before seats: [SeatIndex], for allotment: UInt8, ofEvent index: EventIndex, at now: WallTime
    ) throws(Refusal) {
        guard let list = wishes.place(ofEvent: index), wishes.lists[list].waitingCount > 0,
            wishes.lists[list].row.state != .off, events[index].servesWishes(at: now),
            !Mutant.wishesOvertaken.isPlanted
        else { return }
        let arePublic =
            allotment == 0
            || seats.contains {
                $0.rawValue < events[index].row.seatCount
                    && events[index].allotments.number(of: $0) == 0
            }
        guard arePublic else { return }
        if wishes.lists[list].row.isBallotPending { throw .wishes(.ballotRuns) }
        if wishes.lists[list].row.search?.isOverdue == false { throw .wishes(.searchRuns) }
    }

    /// Whether the public has to wait for a ballot.
    func isBallotPending(atEvent index: EventIndex) -> Bool {
        guard let list = wishes.place(ofEvent: index) else { return false }
        return wishes.lists[list].row.isBallotPending && wishes.lists[list].row.state != .off
    }

    /// Called at the end of an entry, so seats that come back together are offered together.
    mutating func finishSearches() {
        for index in wishes.dirtyLists {
            if let list = wishes.place(ofEvent: index) { searchNow(list, at: clock) }
        }
        wishes.dirtyLists = []
        wishes.budget = .ofEntry
    }

    /// When `advanceWishes` next has something to do.
    var nextWishWork: WallTime? {
        wishes.lists.indices.compactMap { list in
            let row = wishes.lists[list].row
            let event = events[wishes.lists[list].eventIndex].row
            let opening = event.content.onSaleAt ?? .zero
            let isPaused = event.terms?.status == .paused
            let next: WallTime? =
                if row.state == .off {
                    nil
                } else if !wishes.lists[list].isDrawn, isPaused,
                    row.lot?.draw.closedAt != nil || event.content.onSaleAt == nil
                {
                    nil
                } else if !wishes.lists[list].isDrawn {
                    row.lot?.draw.deadline(closedLateAt: event.closedLateAt) ?? opening
                } else if !wishes.lists[list].isLinedUp {
                    .zero
                } else if row.isBallotPending || row.search != nil, !isPaused {
                    opening
                } else {
                    nil
                }
            // Readers see that wishes have ended once the log's clock has passed that time.
            let ends = wishes.lists[list].waitingCount > 0 && event.endOfWishes(at: clock) == nil
            return [next, wishes.lists[list].nextLapse, ends ? event.lastOfWishes : nil].compactMap(
                \.self
            ).min()
        }.min()
    }

    /// Does the next part of the work that time brings, or that is too long for one entry.
    mutating func advanceWishes(_ budget: WishBudget, at now: WallTime) {
        // Each step begins with another list, so that a long one doesn't hold up the others.
        var (budget, dice) = (budget, StableHash(seed: 74))
        dice.combine(UInt64(truncatingIfNeeded: now.rawValue))
        for offset in 0..<wishes.lists.count where !budget.isSpent {
            let list = WishListIndex(
                position: (Int(dice.value >> 32) + offset) % wishes.lists.count)
            let index = wishes.lists[list].eventIndex
            let isOver =
                events[index].isOpening(at: now) && events[index].endOfWishes(at: now) != nil
            changeWishes(list) { list, changes in
                while !budget.isSpent, list.endLapsed(at: now, &changes) { budget.pay(.row) }
            }
            guard wishes.lists[list].row.state != .off else { continue }
            advanceLot(list, at: now)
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
            guard canServe(list, at: now) else { continue }
            if wishes.lists[list].row.isBallotPending { runBallot(list, &budget, at: now) }
            search(list, &budget, at: now)
        }
    }

    // MARK: searching

    /// Widens the list's search, or begins one.
    mutating func beginSearch(_ list: WishListIndex, _ search: WishSearch) {
        guard wishes.lists[list].waitingCount > 0 else { return }
        changeWishes(list) { $0.update(&$1) { $0.search = $0.search?.union(search) ?? search } }
        stir(list)
    }

    private mutating func stir(_ list: WishListIndex) {
        let index = wishes.lists[list].eventIndex
        if !wishes.dirtyLists.contains(index) { wishes.dirtyLists.append(index) }
    }

    /// Searches with the entry's budget.
    mutating func searchNow(_ list: WishListIndex, at now: WallTime) {
        guard wishes.lists[list].row.search != nil, canServe(list, at: now) else { return }
        stir(list)
        var budget = wishes.budget
        search(list, &budget, at: now)
        wishes.budget = budget
    }

    private func canServe(_ list: WishListIndex, at now: WallTime) -> Bool {
        wishes.lists[list].row.state != .off && wishes.lists[list].isLinedUp
            && events[wishes.lists[list].eventIndex].servesWishes(at: now)
    }

    /// Goes along the line once. That is enough, because an offer never makes another wish fit.
    private mutating func search(
        _ list: WishListIndex, _ budget: inout WishBudget, at now: WallTime
    ) {
        guard let search = wishes.lists[list].row.search, !wishes.lists[list].row.isBallotPending
        else { return }
        renewOffers(list, &budget, at: now)
        guard wishes.lists[list].interrupted.isEmpty else { return }
        let (index, end) = (wishes.lists[list].eventIndex, wishes.lists[list].line.count)
        var matcher = WishMatcher(sections: search.sections, level)
        var (rank, waste) = (Int(search.rank), Int(search.waste) + budget.units)
        while rank < end, !budget.isSpent, events[index].counts.available > 0 {
            rank = matcher.firstCandidate(in: wishes.lists[list].line, from: rank, &budget)
            guard rank < end, !budget.isSpent else { break }
            let place = WishIndex(packed: wishes.lists[list].line[rank].place)
            let pick = wishes.lists[list].wishes[place].pick
            rank += 1
            guard let seats = matcher.seats(for: pick, in: &events[index], &budget),
                admit(wish: place, list, &budget, at: now)
            else { continue }
            offer(seats, to: place, list, &budget, at: now)
            waste -= WishBudget.wasteAllowedPerOffer
            if Mutant.wishSkipped.isPlanted { rank += 1 }
        }
        var rest = search
        (rest.rank, rest.waste) = (UInt32(rank), UInt32(clamping: waste - budget.units))
        if rank >= end, search.repeats { (rest.rank, rest.repeats) = (0, false) }
        let isThrough = rest.rank >= end || events[index].counts.available == 0
        changeWishes(list) { $0.update(&$1) { $0.search = isThrough ? nil : rest } }
    }

    // MARK: offering

    /// Whether the wish may have seats now. If a waiting wish may not, it is over.
    mutating func admit(
        wish place: WishIndex, _ list: WishListIndex, _ budget: inout WishBudget, at now: WallTime
    ) -> Bool {
        var wish = wishes.lists[list].wishes[place]
        guard wishes.lists[list].waits(wish) else { return false }
        let index = wishes.lists[list].eventIndex
        let isWithinLimit = events[index].row.content.maxSeatsPerUser.map { max in
            isWithinSeatLimit(
                Int(wish.pick.quantity), of: wish.user, max, eventIndex: index, at: now)
        }
        wish.offerCount += 1
        let key = KeyHash.of(.hold, eventNumber: wish.eventNumber, wish.user, wish.holdKey)
        let status: WishRow.Status =
            if !wish.isWaiting(at: now) {
                .expired
            } else if isWithinLimit == false, !Mutant.offerAboveLimit.isPlanted {
                .overLimit
            } else if holds.place(ofKey: key) != nil {
                // The user has made a hold of their own with the wish's id as its key.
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
    /// - Parameter former: the event when the seats were promised. A seat whose price has risen
    ///   above the wish's limit since keeps its former price.
    mutating func offer(
        _ seats: [SeatIndex], to place: WishIndex, _ list: WishListIndex,
        _ budget: inout WishBudget, pricedAs former: EventContent? = nil, at now: WallTime
    ) {
        let isBallot = wishes.lists[list].row.isBallotPending
        changeWishes(list) { list, changes in
            list.update(wish: place, &changes) { wish in
                (wish.status, wish.offerCount) = (.offered, wish.offerCount + 1)
                if isBallot { wish.won = seats }
            }
        }
        let (wish, index) = (wishes.lists[list].wishes[place], wishes.lists[list].eventIndex)
        let command = HoldSeats(
            event: events[index].row.content.event, hold: wish.hold, user: wish.user,
            key: wish.holdKey, seats: seats, ttlSeconds: nil)
        var plan = HoldPlan(
            eventIndex: index,
            keyHash: KeyHash.of(.hold, eventNumber: wish.eventNumber, wish.user, command.key),
            ttl: .seconds(Int64(wishes.lists[list].row.offerSeconds)), details: command.details)
        // Only fares that a buyer chooses can be refused.
        try? events[index].content?.addFares(of: command, to: &plan)
        if let former, let content = events[index].content, let limit = wish.pick.priceMax,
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
        let show = events[index].row.content
        let end = now < show.startsAt ? show.startsAt : show.lastsUntil
        if level.boundsWishes { plan.ttl = min(plan.ttl, end - now) }
        _ = performHold(command, plan, at: now)
        noteOffer(ofEvent: index, toWish: place, seats: seats, until: now + plan.ttl, at: now)
        budget.pay(.offer)
        budget.pay(.seat, seats.count)
    }
}

extension WishSearch {
    /// With more sections than this, the search looks at all of them.
    private static let sectionsMax = 64

    fileprivate func union(_ other: WishSearch) -> WishSearch {
        let both = sections + other.sections.filter { !sections.contains($0) }
        let areAll = sections.isEmpty || other.sections.isEmpty || both.count > Self.sectionsMax
        return WishSearch(
            rank: isOverdue ? rank : min(rank, other.rank), sections: areAll ? [] : both,
            waste: waste, repeats: repeats || isOverdue)
    }
}

/// How much work one step may still do for wishes. A unit is about 2 ns. These prices decide which
/// entry makes an offer, so they are rules, and can only change with a feature level.
struct WishBudget: Sendable {
    enum Work: Int {
        /// Comparing a wish's summary with the free seats.
        case summary = 1
        /// Looking at a row of seats, or at one seat in it.
        case glance = 8
        /// Looking at a section for a pick.
        case section = 40
        /// Finding a rank's wish, or reading its pick.
        case rank = 200
        /// Choosing seats for a pick.
        case choice = 500
        /// Holding one seat.
        case seat = 250
        /// Changing a wish's row.
        case row = 600
        case offer = 4_000
    }

    static let ofEntry = WishBudget(units: 1_000_000)

    static let wasteAllowedPerOffer = 200_000

    private(set) var units: Int

    private init(units: Int) { self.units = units }

    /// As much as the rest of an expiry step would take.
    init(_ step: StepBudget) { units = Int(step.remaining) * 1_000 }

    var isSpent: Bool { units <= 0 }

    /// At least one.
    func count(of work: Work) -> Int { max(1, units / work.rawValue) }

    mutating func pay(_ work: Work, _ count: Int = 1) { units -= work.rawValue * count }
}
