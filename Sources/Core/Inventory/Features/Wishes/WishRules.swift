package import Primitives

/// The rules for the commands on wishes: an organizer changes the settings, and a buyer makes or
/// withdraws a wish. A `decide…` function changes nothing, and `perform…` carries out its plan.
///
/// A *wish* is a standing request for seats, and an *offer* is the hold that it gets. A *lot* is a
/// draw among the wishes that were made before the sale opened (the *lobby*).
extension WishLists {
    func dryRun(_ command: WishCommand, at now: WallTime, _ kernel: inout some WishKernel)
        -> Outcome?
    {
        switch command {
        case .set(let command): decideWishSettings(command, at: now, kernel).answer
        case .make(let command): decideWish(command, at: now, &kernel).answer
        case .withdraw(let command): decideWithdrawal(command, at: now, kernel).answer
        }
    }

    /// - Returns: the answer, or the hold of a withdrawn offer, which the kernel must release.
    mutating func apply(_ command: WishCommand, at now: WallTime, _ kernel: inout some WishKernel)
        -> Decision<HoldSlot>
    {
        switch command {
        case .set(let command):
            .answer(
                perform(decideWishSettings(command, at: now, kernel)) {
                    $0.performWishSettings($1, at: now, &kernel)
                })
        case .make(let command):
            .answer(
                perform(decideWish(command, at: now, &kernel)) {
                    $0.performWish(command, $1, at: now, &kernel)
                })
        case .withdraw(let command): withdraw(command, at: now, kernel)
        }
    }

    /// The position of the event's list.
    func wishList(of event: EventID, _ kernel: some WishKernel) throws(Refusal) -> WishListIndex {
        guard let index = kernel.eventIndex(event) else { throw .notFound(.event) }
        guard !kernel.events[index].isArchived else { throw .eventArchived }
        guard let list = position(ofEvent: index) else { throw .wishes(.noList) }
        return list
    }

    // MARK: settings

    private func decideWishSettings(
        _ command: SetWishes, at now: WallTime, _ kernel: some WishKernel
    ) -> Decision<WishListRow> {
        guard let index = kernel.eventIndex(command.event) else {
            return .refuse(.notFound(.event))
        }
        guard !kernel.events[index].isArchived else { return .refuse(.eventArchived) }
        let list = position(ofEvent: index)
        let before = list.map { lists[$0].row }
        guard let state = command.state ?? before?.state else { return .refuse(.wishes(.noState)) }
        var row = before ?? WishListRow(eventNumber: kernel.events[index].row.number, state: state)
        row.state = state
        row.offerSeconds = command.offerSeconds ?? row.offerSeconds
        guard SetWishes.offerLengths ~= row.offerSeconds else {
            return .refuse(.wishes(.outOfRange))
        }
        let wishCount = list.map { lists[$0].wishes.count } ?? 0
        do throws(Refusal) {
            try command.setLot(
                &row.lot, isEmpty: wishCount == 0,
                hasOpened: DrawnEvent(kernel.events[index], at: now, kernel.level).hasOpened)
        } catch {
            return .refuse(error)
        }
        if let list, row == before { return .answer(.wishes(.list(view(ofWishes: list, kernel)))) }
        return .perform(row)
    }

    private mutating func performWishSettings(
        _ row: WishListRow, at now: WallTime, _ kernel: inout some WishKernel
    ) -> Outcome {
        let index = EventIndex(number: row.eventNumber)
        var list = position(ofEvent: index)
        // If the command has replaced the lot, the list is made anew, because its `lobby` may still
        // be closed or drawn for the former lot. No wish is lost, because the list is empty.
        if let former = list, lists[former].wishes.count == 0,
            lists[former].row.lot?.secret != row.lot?.secret
                || lists[former].row.lot?.draw.closedAt != row.lot?.draw.closedAt
        {
            forgetWishes(ofEvent: index)
            list = nil
        }
        if list == nil {
            digestChange &+= row.rowHash
            changes.record(row)
        }
        let target = list ?? insert(WishList(row))
        let wasOff = lists[target].row.state == .off
        changeWishes(target) { $0.update(&$1) { $0 = row } }
        advanceLot(target, at: now, wasOff: wasOff, &kernel)
        // Seats may have come free while the list was off.
        searchNow(target, at: now, &kernel)
        return .wishes(.list(view(ofWishes: target, kernel)))
    }

    // MARK: wishing

    private func decideWish(
        _ command: MakeWish, at now: WallTime, _ kernel: inout some WishKernel
    ) -> Decision<WishListIndex> {
        do throws(Refusal) {
            let list = try wishList(of: command.event, kernel)
            let index = lists[list].eventIndex
            if let status = kernel.events[index].endOfWishes(at: now) { throw .saleClosed(status) }
            var latestWish = lists[list].place(ofUser: command.user)
            // A planted bug, which only the simulator can switch on.
            plant(.secondWishTaken) { latestWish = nil }
            // A user has one live wish at a time. Repeating it returns that wish, and a different
            // one is refused.
            if let place = latestWish, isAlive(lists[list].wishes[place], in: list, at: now, kernel)
            {
                let wish = lists[list].wishes[place]
                guard wish.pick == command.pick, wish.validUntil == command.validUntil else {
                    throw .wishes(.exists(wish.id))
                }
                return .answer(
                    .wishes(.wish(view(ofWish: place, list, at: now, kernel), .replayed)))
            }
            try checkNew(command, in: list, at: now, kernel)
            if let max = kernel.events[index].row.content.maxSeatsPerUser,
                !kernel.isWithinSeatLimit(
                    Int(command.pick.quantity), of: command.user, max, eventIndex: index, at: now)
            {
                throw .limitExceeded(.seatsPerUser(max: max))
            }
            if kernel.level.boundsWishes,
                kernel.events[index].content?.layout.couldSeat(command.pick) == false
            {
                throw .wishes(.neverFits)
            }
            if bypassesWaitingRoom(command, list, at: now, &kernel) { throw .wishes(.needsTurn) }
            return .perform(list)
        } catch {
            return .refuse(error)
        }
    }

    private func checkNew(
        _ command: MakeWish, in list: WishListIndex, at now: WallTime, _ kernel: some WishKernel
    ) throws(Refusal) {
        switch lists[list].row.state {
        case .open: break
        case .closed: throw .wishes(.closed)
        case .off: throw .wishes(.noList)
        }
        // The sale was postponed after a draw without entries. That draw has published its secret,
        // so no wish is taken until the organizer sets up a new lot.
        if lists[list].wishes.count == 0, lists[list].row.lot?.draw.closedAt != nil,
            !kernel.events[lists[list].eventIndex].hasOpened(at: now)
        {
            throw .wishes(.closed)
        }
        try command.pick.checkQuantity()
        let sectionCount = kernel.events[lists[list].eventIndex].content?.layout.sections.count
        guard command.pick.sections.count <= MakeWish.sectionsMax,
            command.pick.sections.allSatisfy({ $0 < sectionCount ?? 0 })
        else { throw .wishes(.outOfRange) }
        if let time = command.validUntil, time <= now { throw .wishes(.validUntilPassed) }
        guard lists[list].wishes.count < MakeWish.countMax else { throw .wishes(.full) }
    }

    /// Whether the wish would get seats that people in a waiting room are queueing for. A lot takes
    /// precedence over the waiting room on purpose.
    private func bypassesWaitingRoom(
        _ wish: MakeWish, _ list: WishListIndex, at now: WallTime, _ kernel: inout some WishKernel
    ) -> Bool {
        let index = lists[list].eventIndex
        let lot = lists[list].row.lot
        let entersLot =
            lot != nil && lot?.draw.closedAt == nil
            && !DrawnEvent(kernel.events[index], at: now, kernel.level).hasOpened
        guard kernel.hasWaitingRoom(atEvent: index), !entersLot, kernel.events[index].content != nil
        else {
            return false
        }
        return kernel.level.boundsWishes
            && kernel.areBuyersAhead(of: wish.user, atEvent: index, at: now)
            || hasSeats(for: wish.pick, atEvent: index, &kernel)
    }

    fileprivate func hasSeats(
        for pick: SeatPick, atEvent index: EventIndex, _ kernel: inout some WishKernel
    ) -> Bool {
        guard let rows = kernel.events[index].content?.rows(for: pick) else { return false }
        let level = kernel.level
        return kernel.findSeats(ofEvent: index) { $0.seats(for: pick, in: rows, pool: 0, level) }
            != nil
    }

    /// Whether the wish waits, or its offer is still held, being paid for or booked.
    private func isAlive(
        _ wish: WishRow, in list: WishListIndex, at now: WallTime, _ kernel: some WishKernel
    ) -> Bool {
        guard wish.status == .offered else {
            return lists[list].waits(wish) && wish.isWaiting(at: now)
        }
        guard let slot = kernel.holds.slot(ofID: wish.hold) else { return false }
        return kernel.status(ofHold: slot, at: now).isLive
    }

    /// Adds the wish. If it is the first one after the sale's opening, it closes the lobby, and is
    /// served after all wishes in the lot.
    private mutating func performWish(
        _ command: MakeWish, _ list: WishListIndex, at now: WallTime,
        _ kernel: inout some WishKernel
    ) -> Outcome {
        let index = lists[list].eventIndex
        let place = lists[list].wishes.count
        // The wish's place in order of arrival replaces the last 32 of its id's random bits.
        var wish = WishRow(
            eventNumber: kernel.events[index].row.number,
            id: WishID(
                beside: kernel.events[index].row.content.event,
                bits: (command.randomBits >> 32) << 32 | UInt128(place)),
            user: command.user, pick: command.pick, validUntil: command.validUntil)
        wish.holder = command.holder
        advanceLot(list, at: now, &kernel)
        changeWishes(list) { $0.add(wish, &$1) }
        // The older wishes have already been tried against the free seats, so only the new one is
        // searched, which is last in the line. If a draw's ranks are still to be given out, the
        // whole line is searched.
        beginSearch(list, WishSearch(rank: lists[list].isLinedUp ? UInt32(place) : 0))
        searchNow(list, at: now, &kernel)
        return .wishes(
            .wish(view(ofWish: WishIndex(position: place), list, at: now, kernel), .first))
    }

    // MARK: withdrawing

    private enum Withdrawal {
        case wish(WishIndex, list: WishListIndex)
        case offer(slot: HoldSlot)
    }

    private func decideWithdrawal(
        _ command: WithdrawWish, at now: WallTime, _ kernel: some WishKernel
    ) -> Decision<Withdrawal> {
        do throws(Refusal) {
            let list = try wishList(of: command.event, kernel)
            guard let place = lists[list].place(of: command.wish) else {
                throw .wishes(.noWish)
            }
            let wish = lists[list].wishes[place]
            guard isAlive(wish, in: list, at: now, kernel) else { return .answer(.released) }
            guard wish.status == .offered else { return .perform(.wish(place, list: list)) }
            return switch kernel.decideRelease(of: wish.hold, at: now) {
            case .answer(let outcome): .answer(outcome)
            case .perform(let slot): .perform(.offer(slot: slot))
            }
        } catch {
            return .refuse(error)
        }
    }

    private mutating func withdraw(
        _ command: WithdrawWish, at now: WallTime, _ kernel: some WishKernel
    ) -> Decision<HoldSlot> {
        switch decideWithdrawal(command, at: now, kernel) {
        case .answer(let outcome): return .answer(outcome)
        case .perform(.offer(let slot)): return .perform(slot)
        case .perform(.wish(let place, let list)):
            changeWishes(list) { $0.update(wish: place, &$1) { $0.status = .withdrawn } }
            return .answer(.released)
        }
    }
}

extension Inventory {
    /// Whether a new wish would get its offer at once.
    package mutating func wouldServe(_ wish: MakeWish, at now: WallTime, by level: FeatureLevel)
        -> Bool
    {
        guard let (shardNumber, index) = locate(wish.event) else { return false }
        return eventShards[shardNumber].withLevel(level) { shard in
            shard.events[index].servesWishes(at: max(shard.clock, now))
                && !shard.isSaleDelayed(atEvent: index)
                && shard.with(\.wishes) { $0.hasSeats(for: wish.pick, atEvent: index, &$1) }
        }
    }
}

extension SetWishes {
    /// Applies the command's settings for the lot. Settings that people were shown when they made
    /// their wishes can't change.
    /// - Parameter isEmpty: whether nobody has made a wish yet.
    fileprivate func setLot(_ lot: inout Lot?, isEmpty: Bool, hasOpened: Bool) throws(Refusal) {
        // If the sale is postponed after a draw without entries, there can be another draw.
        let needsNewDraw = isEmpty && !hasOpened && lot?.draw.closedAt != nil
        let currentOrder: WishOrder = lot == nil ? .arrival : .lot
        if let order, order != currentOrder || needsNewDraw {
            guard isEmpty else { throw .wishes(.orderFixed) }
            guard order == .arrival || !hasOpened else { throw .wishes(.lotTooLate) }
            lot = order == .lot ? Lot(secret: secret) : nil
        }
        // A beacon is a public random value that the draw depends on. Naming another one begins a
        // new lot.
        if let beacon, lot?.draw.beacon?.isSameRound(as: beacon) != true {
            guard lot != nil else { throw .drawInvalid(.noBeacon) }
            guard isEmpty else { throw .drawInvalid(.beaconFixed) }
            guard !hasOpened else { throw .wishes(.lotTooLate) }
            lot = Lot(secret: secret, draw: EntryDraw(beacon: beacon))
        }
        guard let beaconValue else { return }
        guard let isDrawn = lot.map({ $0.drawnAt != nil }) else { throw .drawInvalid(.noBeacon) }
        try lot?.draw.accept(beaconValue, isDrawn: isDrawn, hasOpened: hasOpened)
    }
}

extension WishRow {
    func isWaiting(at now: WallTime) -> Bool {
        if let validUntil, validUntil <= now { return false }
        return status == .waiting
    }
}

extension EventRow {
    /// When all wishes end: at the end of the show or of the sale, whichever comes first.
    var wishDeadline: WallTime { min(content.lastsUntil, terms?.offSaleAt ?? WallTime(.max)) }

    /// Why wishes can no longer be served. Nil if they can, now or later.
    func endOfWishes(at now: WallTime) -> EventStatus? {
        if let status = terms?.status, status.isFinal { return status }
        return wishDeadline <= now ? .ended : nil
    }
}

extension EventState {
    func endOfWishes(at now: WallTime) -> EventStatus? { row.endOfWishes(at: now) }

    /// Whether wishes can get offers now: the sale has opened, and is neither over nor paused.
    func servesWishes(at now: WallTime) -> Bool {
        guard hasOpened(at: now), endOfWishes(at: now) == nil else { return false }
        var isPaused = row.terms?.status == .paused
        plant(.offeredWhilePaused) { isPaused = false }
        return !isPaused
    }
}
