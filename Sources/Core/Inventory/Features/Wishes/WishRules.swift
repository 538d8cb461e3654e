package import Primitives

/// The rules for organizers' and buyers' commands on wishes.
extension EventShard {
    mutating func judge(_ command: WishCommand, at now: WallTime) -> Outcome? {
        switch command {
        case .set(let command): decideWishSettings(command, at: now).answer
        case .make(let command): decideWish(command, at: now).answer
        case .withdraw(let command): decideWithdrawal(command, at: now).answer
        }
    }

    mutating func apply(_ command: WishCommand, at now: WallTime) -> Outcome {
        switch command {
        case .set(let command):
            perform(decideWishSettings(command, at: now)) { $0.performWishSettings($1, at: now) }
        case .make(let command):
            perform(decideWish(command, at: now)) { $0.performWish(command, $1, at: now) }
        case .withdraw(let command):
            perform(decideWithdrawal(command, at: now)) { $0.performWithdrawal($1, at: now) }
        }
    }

    /// The position of the event's list.
    func wishList(of event: EventID) throws(Refusal) -> WishListIndex {
        guard let index = eventIndex(event) else { throw .notFound(.event) }
        guard !events[index].isArchived else { throw .eventArchived }
        guard let list = wishes.place(ofEvent: index) else { throw .wishes(.noList) }
        return list
    }

    // MARK: settings

    private func decideWishSettings(
        _ command: SetWishes, at now: WallTime
    ) -> Decision<WishListRow> {
        guard let index = eventIndex(command.event) else { return .refuse(.notFound(.event)) }
        guard !events[index].isArchived else { return .refuse(.eventArchived) }
        let list = wishes.place(ofEvent: index)
        let before = list.map { wishes.lists[$0].row }
        guard let state = command.state ?? before?.state else { return .refuse(.wishes(.noState)) }
        var row = before ?? WishListRow(eventNumber: events[index].row.number, state: state)
        row.state = state
        row.offerSeconds = command.offerSeconds ?? row.offerSeconds
        guard SetWishes.offerLengths ~= row.offerSeconds else {
            return .refuse(.wishes(.outOfRange))
        }
        do throws(Refusal) {
            try command.setLot(
                &row.lot, isEmpty: list.map { wishes.lists[$0].wishes.count == 0 } ?? true,
                isOpening: DrawnEvent(events[index], at: now, level).isOpening)
        } catch {
            return .refuse(error)
        }
        guard let list, row == before else { return .perform(row) }
        return .answer(.wishes(.list(view(ofWishes: list))))
    }

    private mutating func performWishSettings(_ row: WishListRow, at now: WallTime) -> Outcome {
        let index = EventIndex(number: row.eventNumber)
        var list = wishes.place(ofEvent: index)
        // An empty list starts over, because its lobby may belong to a former lot.
        if let former = list, wishes.lists[former].wishes.count == 0,
            wishes.lists[former].row.lot?.secret != row.lot?.secret
                || wishes.lists[former].row.lot?.draw.closedAt != row.lot?.draw.closedAt
        {
            forgetWishes(ofEvent: index)
            list = nil
        }
        if list == nil {
            digest &+= row.rowHash
            journal.changes.features.wishes.note(row)
        }
        let place = list ?? wishes.insert(WishList(row))
        let wasOff = wishes.lists[place].row.state == .off
        changeWishes(place) { $0.update(&$1) { $0 = row } }
        advanceLot(place, at: now, wasOff: wasOff)
        // Seats may have come free while the list was off.
        searchNow(place, at: now)
        return .wishes(.list(view(ofWishes: place)))
    }

    // MARK: wishing

    private mutating func decideWish(
        _ command: MakeWish, at now: WallTime
    ) -> Decision<WishListIndex> {
        do throws(Refusal) {
            let list = try wishList(of: command.event)
            let index = wishes.lists[list].eventIndex
            if let status = events[index].endOfWishes(at: now) { throw .saleClosed(status) }
            if let place = wishes.lists[list].place(ofUser: command.user),
                isAlive(wishes.lists[list].wishes[place], in: list, at: now),
                !Mutant.secondWishTaken.isPlanted
            {
                let wish = wishes.lists[list].wishes[place]
                guard wish.pick == command.pick, wish.validUntil == command.validUntil else {
                    throw .wishes(.exists(wish.id))
                }
                return .answer(.wishes(.wish(view(ofWish: place, list, at: now), .replayed)))
            }
            try checkNew(command, in: list, at: now)
            if let max = events[index].row.content.maxSeatsPerUser,
                !isWithinSeatLimit(
                    Int(command.pick.quantity), of: command.user, max, eventIndex: index, at: now)
            {
                throw .limitExceeded(.seatsPerUser(max: max))
            }
            if level.boundsWishes, events[index].content?.layout.couldSeat(command.pick) == false {
                throw .wishes(.neverFits)
            }
            if jumpsLine(command, list, at: now) { throw .wishes(.needsTurn) }
            return .perform(list)
        } catch {
            return .refuse(error)
        }
    }

    private func checkNew(
        _ command: MakeWish, in list: WishListIndex, at now: WallTime
    ) throws(Refusal) {
        switch wishes.lists[list].row.state {
        case .open: break
        case .closed: throw .wishes(.closed)
        case .off: throw .wishes(.noList)
        }
        // The sale was postponed after a draw without entries, so the organizer must renew the lot.
        if wishes.lists[list].wishes.count == 0, wishes.lists[list].row.lot?.draw.closedAt != nil,
            !events[wishes.lists[list].eventIndex].isOpening(at: now)
        {
            throw .wishes(.closed)
        }
        try command.pick.checkQuantity()
        let sectionCount = events[wishes.lists[list].eventIndex].content?.layout.sections.count
        guard command.pick.sections.count <= MakeWish.sectionsMax,
            command.pick.sections.allSatisfy({ $0 < sectionCount ?? 0 })
        else { throw .wishes(.outOfRange) }
        if let time = command.validUntil, time <= now { throw .wishes(.validUntilPassed) }
        guard wishes.lists[list].wishes.count < MakeWish.countMax else { throw .wishes(.full) }
    }

    /// Whether the wish would get seats that people in a waiting room are queueing for. A lot takes
    /// precedence over the waiting room on purpose.
    private mutating func jumpsLine(
        _ wish: MakeWish, _ list: WishListIndex, at now: WallTime
    ) -> Bool {
        let (index, lot) = (wishes.lists[list].eventIndex, wishes.lists[list].row.lot)
        let entersLot =
            lot != nil && lot?.draw.closedAt == nil
            && !DrawnEvent(events[index], at: now, level).isOpening
        guard hasLine(atEvent: index), !entersLot, events[index].content != nil else {
            return false
        }
        return level.boundsWishes && areBuyersAhead(of: wish.user, atEvent: index, at: now)
            || hasSeats(for: wish.pick, atEvent: index)
    }

    fileprivate mutating func hasSeats(for pick: SeatPick, atEvent index: EventIndex) -> Bool {
        guard let rows = events[index].content?.rows(for: pick) else { return false }
        return events[index].seats(for: pick, in: rows, allotment: 0, level) != nil
    }

    /// Whether the wish waits, or has seats.
    private func isAlive(_ wish: WishRow, in list: WishListIndex, at now: WallTime) -> Bool {
        guard wish.status == .offered else {
            return wishes.lists[list].waits(wish) && wish.isWaiting(at: now)
        }
        return holds.place(ofID: wish.hold).map { status(ofHold: $0, at: now).isLive } ?? false
    }

    /// The first wish after the sale's opening closes the lobby, and stands behind the lot.
    private mutating func performWish(
        _ command: MakeWish, _ list: WishListIndex, at now: WallTime
    ) -> Outcome {
        let (index, place) = (wishes.lists[list].eventIndex, wishes.lists[list].wishes.count)
        var wish = WishRow(
            eventNumber: events[index].row.number,
            id: WishID(
                beside: events[index].row.content.event,
                bits: (command.bits >> 32) << 32 | UInt128(place)),
            user: command.user, pick: command.pick, validUntil: command.validUntil)
        wish.holder = command.holder
        advanceLot(list, at: now)
        changeWishes(list) { $0.add(wish, &$1) }
        beginSearch(list, WishSearch(rank: wishes.lists[list].isLinedUp ? UInt32(place) : 0))
        searchNow(list, at: now)
        return .wishes(.wish(view(ofWish: WishIndex(position: place), list, at: now), .first))
    }

    // MARK: withdrawing

    private enum Withdrawal {
        case wish(WishIndex, list: WishListIndex)
        case offer(slot: HoldSlot)
    }

    private func decideWithdrawal(
        _ command: WithdrawWish, at now: WallTime
    ) -> Decision<Withdrawal> {
        do throws(Refusal) {
            let list = try wishList(of: command.event)
            guard let place = wishes.lists[list].place(of: command.wish) else {
                throw .wishes(.noWish)
            }
            let wish = wishes.lists[list].wishes[place]
            guard isAlive(wish, in: list, at: now) else { return .answer(.released) }
            guard wish.status == .offered else { return .perform(.wish(place, list: list)) }
            return switch decideRelease(of: wish.hold, at: now) {
            case .answer(let outcome): .answer(outcome)
            case .perform(let slot): .perform(.offer(slot: slot))
            }
        } catch {
            return .refuse(error)
        }
    }

    private mutating func performWithdrawal(_ withdrawal: Withdrawal, at now: WallTime) -> Outcome {
        switch withdrawal {
        case .offer(let slot): return performRelease(slot, at: now)
        case .wish(let place, let list):
            changeWishes(list) { $0.update(wish: place, &$1) { $0.status = .withdrawn } }
            return .released
        }
    }
}

extension Inventory {
    /// Whether a new wish would get its offer at once.
    package mutating func wouldServe(_ wish: MakeWish, at now: WallTime, by level: FeatureLevel)
        -> Bool
    {
        guard let (place, index) = locate(wish.event) else { return false }
        return eventShards[place].ask(by: level) { shard in
            shard.events[index].servesWishes(at: max(shard.clock, now))
                && !shard.isBallotPending(atEvent: index)
                && shard.hasSeats(for: wish.pick, atEvent: index)
        }
    }
}

extension SetWishes {
    /// Settings that people were shown when they made their wishes can't change.
    fileprivate func setLot(_ lot: inout Lot?, isEmpty: Bool, isOpening: Bool) throws(Refusal) {
        // If the sale is postponed after a draw without entries, there can be another draw.
        let isSpent = isEmpty && !isOpening && lot?.draw.closedAt != nil
        if let order, (order == .lot) != (lot != nil) || isSpent {
            guard isEmpty else { throw .wishes(.orderFixed) }
            guard order == .arrival || !isOpening else { throw .wishes(.lotTooLate) }
            lot = order == .lot ? Lot(secret: secret) : nil
        }
        if let beacon, lot?.draw.beacon?.isSameRound(as: beacon) != true {
            guard lot != nil else { throw .drawInvalid(.noBeacon) }
            guard isEmpty else { throw .drawInvalid(.beaconFixed) }
            guard !isOpening else { throw .wishes(.lotTooLate) }
            lot = Lot(secret: secret, draw: EntryDraw(beacon: beacon))
        }
        guard let beaconValue else { return }
        guard let isDrawn = lot.map({ $0.drawnAt != nil }) else { throw .drawInvalid(.noBeacon) }
        try lot?.draw.accept(beaconValue, isDrawn: isDrawn, isOpening: isOpening)
    }
}

extension WishRow {
    func isWaiting(at now: WallTime) -> Bool {
        status == .waiting && validUntil.map { now < $0 } ?? true
    }
}

extension EventRow {
    var lastOfWishes: WallTime { min(content.lastsUntil, terms?.offSaleAt ?? WallTime(.max)) }

    /// Why wishes can no longer be served. Nil if they can, now or later.
    func endOfWishes(at now: WallTime) -> EventStatus? {
        if let status = terms?.status, status.isFinal { return status }
        return lastOfWishes <= now ? .ended : nil
    }
}

extension EventState {
    func endOfWishes(at now: WallTime) -> EventStatus? { row.endOfWishes(at: now) }

    func servesWishes(at now: WallTime) -> Bool {
        isOpening(at: now) && endOfWishes(at: now) == nil
            && (row.terms?.status != .paused || Mutant.offeredWhilePaused.isPlanted)
    }
}
