import Primitives

/// The rules for a waiting room's three commands: the operator sets it up, buyers join it, and the
/// leader admits the next people. A `decide…` function changes nothing, and its `perform…` function
/// carries out the plan.
///
/// People who join before the sale opens are in the *lobby*. If the room has a *draw*, it gives
/// them their numbers at the opening, and may first wait for a *beacon*, a public random value. An
/// admitted buyer has a *turn*, which ends by the `TurnClock`. That clock stops while the sale is
/// closed. The rate is a token bucket, whose balance is the room's `credit`.
///
/// For example, a room admits 50 people a second and at most 1,000 at a time. If 995 are admitted
/// and 200 ms have passed since the rate was used up, the rate allows 10 more, but only 5 get in.
extension WaitingRooms {
    /// Changes the waiting room at `queue`, records its changed rows and updates the digest.
    private mutating func changeQueue(
        _ queue: QueueIndex, _ change: (inout WaitingRoom, inout QueueChanges) -> Void
    ) {
        digestChange &-= rooms[queue].digest
        placeCount -= rooms[queue].joinedCount
        change(&rooms[queue], &changes)
        placeCount += rooms[queue].joinedCount
        digestChange &+= rooms[queue].digest
    }

    /// Closes the lobby or runs its draw.
    private mutating func take(
        _ step: EntryDraw.Step, inLobby queue: QueueIndex, at now: WallTime,
        _ kernel: inout some WaitingRoomKernel
    ) {
        let index = rooms[queue].eventIndex
        let event = DrawnEvent(kernel.events[index], at: now, kernel.level)
        changeQueue(queue) { $0.take(step, of: event, at: now, &$1) }
        if step == .close { event.recordLateClosing(index, at: now, &kernel) }
    }

    // MARK: the operator

    struct QueuePlan {
        var eventIndex: EventIndex
        var row: QueueRow
    }

    func decideQueue(_ command: SetQueue, at now: WallTime, _ kernel: some WaitingRoomKernel)
        -> Decision<QueuePlan>
    {
        guard let index = kernel.eventIndex(command.event) else {
            return .refuse(.notFound(.event))
        }
        guard !kernel.events[index].isArchived else { return .refuse(.eventArchived) }
        guard command.isInRange else { return .refuse(.queueInvalid(.outOfRange)) }
        let before = position(ofEvent: index).map { rooms[$0].row }
        guard let state = command.state ?? before?.state else {
            return .refuse(.queueInvalid(.noState))
        }
        var row = before ?? .new(ofEvent: kernel.events[index].row.number, at: now, kernel.level)
        row.state = state
        row.ratePerSecond = command.ratePerSecond ?? row.ratePerSecond
        row.activeMax = command.activeMax ?? row.activeMax
        row.sessionSeconds = command.sessionSeconds ?? row.sessionSeconds
        row.allowsRejoin = command.allowsRejoin ?? row.allowsRejoin
        let joinedCount = position(ofEvent: index).map { rooms[$0].joinedCount } ?? 0
        let isEmpty = joinedCount == 0
        do throws(Refusal) {
            try command.setDraw(
                in: &row, isEmpty: isEmpty,
                hasOpened: DrawnEvent(kernel.events[index], at: now, kernel.level).hasOpened,
                at: now,
                kernel.level)
        } catch {
            return .refuse(error)
        }
        if row == before, let view = pricedQueueView(ofEvent: index, kernel) {
            return .answer(.queue(view))
        }
        // Credit that was unused before a pause doesn't carry over.
        if row.state == .open, before?.state != .open { (row.credit, row.creditAt) = (0, now) }
        return .perform(QueuePlan(eventIndex: index, row: row))
    }

    mutating func performQueue(
        _ plan: QueuePlan, at now: WallTime, _ kernel: inout some WaitingRoomKernel
    ) -> Outcome {
        let index = plan.eventIndex
        let queue: QueueIndex
        if let existing = position(ofEvent: index) {
            queue = existing
        } else {
            queue = rooms.endIndex
            let new = QueueRow.new(ofEvent: plan.row.eventNumber, at: now, kernel.level)
            add(WaitingRoom(row: new, event: kernel.events[index].row.content.event))
            kernel.startCountingByPrice(ofEvent: index)
            digestChange &+= rooms[queue].digest
        }
        var row = plan.row
        if let turnClock = currentTurnClock(ofEvent: index, queue, at: now, kernel) {
            row.terms = QueueTerms(turnClock: turnClock, draw: row.terms?.draw)
        }
        changeQueue(queue) { $0.set(row, &$1) }
        // If the command has brought the value that the draw was waiting for, draw at once.
        if row.hasBeaconValue, !rooms[queue].isDrawn {
            take(.draw, inLobby: queue, at: now, &kernel)
        }
        return pricedQueueView(ofEvent: index, kernel).map { .queue($0) }
            ?? .refused(.notFound(.queue))
    }

    /// Stores the turn clock's current reading. Call this before any change that starts or stops
    /// the clock, because the time since the last reading is computed from the current settings.
    mutating func advanceTurnClock(
        ofEvent index: EventIndex, at now: WallTime, _ kernel: some WaitingRoomKernel
    ) {
        guard let queue = position(ofEvent: index),
            let turnClock = currentTurnClock(ofEvent: index, queue, at: now, kernel)
        else { return }
        changeQueue(queue) { $0.setTurnClock(turnClock, &$1) }
    }

    // MARK: joining

    struct JoinPlan {
        var eventIndex: EventIndex
        var queue: QueueIndex
        var user: UInt128
    }

    func decideJoining(_ command: JoinQueue, at now: WallTime, _ kernel: some WaitingRoomKernel)
        -> Decision<
            JoinPlan
        >
    {
        guard let index = kernel.eventIndex(command.event) else {
            return .refuse(.notFound(.event))
        }
        guard !kernel.events[index].isArchived else { return .refuse(.eventArchived) }
        guard requiresAdmission(atEvent: index),
            let queue = position(ofEvent: index)
        else {
            return .refuse(.notFound(.queue))
        }
        let user = QueuePlaceRow.digest(ofUser: command.user)
        var existingPlace = rooms[queue].place(ofUser: user)
        // A planted bug, which only the simulator can switch on.
        plant(.secondPlaceGiven) { existingPlace = nil }
        // A user who already has a place gets its ticket again, unless they may take a new one.
        if let place = existingPlace,
            !mayRejoin(command.user, after: place, ofEvent: index, queue, at: now, kernel)
        {
            return .answer(
                .ticket(ticketView(at: place, ofEvent: index, queue, at: now, kernel), .replayed))
        }
        guard rooms[queue].joinedCount < WaitingRoom.placesMax else {
            return .refuse(.limitExceeded(.queuePlaces(max: UInt32(WaitingRoom.placesMax))))
        }
        return .perform(JoinPlan(eventIndex: index, queue: queue, user: user))
    }

    /// The first person to join after the sale has begun closes the lobby, and is placed behind
    /// everybody in it.
    mutating func performJoining(
        _ command: JoinQueue, _ plan: JoinPlan, at now: WallTime,
        _ kernel: inout some WaitingRoomKernel
    )
        -> Outcome
    {
        let event = DrawnEvent(kernel.events[plan.eventIndex], at: now, kernel.level)
        if let step = rooms[plan.queue].lobbyStep(at: now, of: event) {
            take(step, inLobby: plan.queue, at: now, &kernel)
        }
        changeQueue(plan.queue) { $0.join(plan.user, ticketBits: command.ticketBits, &$1) }
        let place = UInt32(rooms[plan.queue].joinedCount - 1)
        return .ticket(
            ticketView(at: place, ofEvent: plan.eventIndex, plan.queue, at: now, kernel), .first)
    }

    // MARK: admission

    struct AdmissionPlan {
        var queue: QueueIndex
        var lobbyStep: EntryDraw.Step?
        /// The clock's current reading. Nil below feature level 9, where turns end by the log's
        /// clock.
        var turnClock: TurnClock?
        var count: UInt32
        /// The credit left after these admissions, in thousandths of an admission.
        var credit: UInt32
    }

    func decideAdmission(_ command: AdmitNext, at now: WallTime, _ kernel: some WaitingRoomKernel)
        -> Decision<AdmissionPlan>
    {
        guard let index = kernel.eventIndex(command.event) else {
            return .refuse(.notFound(.event))
        }
        guard let queue = position(ofEvent: index) else {
            return .refuse(.notFound(.queue))
        }
        let room = rooms[queue].row
        let credit = room.credit(at: now)
        let event = DrawnEvent(kernel.events[index], at: now, kernel.level)
        // A draw publishes its secret, which then can't be used again. So an empty lobby isn't
        // drawn, in case the organizer postpones the sale and people join after all. Older feature
        // levels drew it.
        let mayClose = !kernel.level.fixesDraws || rooms[queue].joinedCount > 0
        var plan = AdmissionPlan(
            queue: queue,
            lobbyStep: mayClose ? rooms[queue].lobbyStep(at: now, of: event) : nil,
            turnClock: currentTurnClock(ofEvent: index, queue, at: now, kernel), count: 0,
            credit: credit)
        let turnTime = plan.turnClock?.time ?? now
        let hasTurnClock = plan.turnClock != nil
        // Below feature level 9, there is no turn clock, and people are admitted even while the
        // sale is paused or over.
        let isSelling =
            hasTurnClock
            ? SaleHours(kernel.events[index].row, kernel.level).areOpen(at: now) : event.hasOpened
        let areNumbersKnown = rooms[queue].isDrawn || plan.lobbyStep == .draw
        if room.state == .open, isSelling, areNumbersKnown,
            kernel.events[index].counts.available > 0,
            !kernel.isSaleDelayed(atEvent: index)
        {
            // `serving` is the highest number that has been admitted.
            let waiting = UInt32(rooms[queue].joinedCount) - room.serving
            let active = UInt32(
                clamping: rooms[queue].admissions.activeCount(at: turnTime))
            var isLimited = room.activeMax > 0
            plant(.roomOverfilled) { isLimited = false }
            let freeTurns = isLimited ? room.activeMax - min(active, room.activeMax) : .max
            let allowedByRate = credit / 1_000
            plan.count = min(waiting, freeTurns, allowedByRate, command.limit)
            plan.credit -= plan.count * 1_000
        }
        let isDue =
            plan.count > 0 || plan.lobbyStep != nil
            || rooms[queue].admissions.hasLapsed(at: turnTime)
            || hasTurnClock && needsAdvancing(ofEvent: index, queue, at: now, kernel)
        return isDue ? .perform(plan) : .answer(.done)
    }

    mutating func performAdmission(
        _ plan: AdmissionPlan, at now: WallTime, _ kernel: inout some WaitingRoomKernel
    ) -> Outcome {
        let turnTime = plan.turnClock?.time ?? now
        if let step = plan.lobbyStep { take(step, inLobby: plan.queue, at: now, &kernel) }
        changeQueue(plan.queue) { room, changes in
            if let turnClock = plan.turnClock { room.setTurnClock(turnClock, &changes) }
            room.endLapsed(at: turnTime, &changes)
            guard plan.count > 0 else { return }
            room.admit(plan.count, credit: plan.credit, at: now, turnTime: turnTime, &changes)
        }
        return .done
    }

    /// Ends the turn of a buyer who has completed an order, so that the next person can be
    /// admitted. An order that needed no turn, such as an exchange, leaves the turn running.
    mutating func endAdmission(
        byHold slot: HoldSlot, ofEvent index: EventIndex, _ kernel: some WaitingRoomKernel
    ) {
        guard let queue = position(ofEvent: index) else { return }
        let hold = kernel.holds[slot].row
        let user = QueuePlaceRow.digest(ofUser: hold.user)
        rooms[queue].forfeitRejoinedPlace(ofUser: user)
        // In a room from before feature level 9, every order ends its buyer's turn.
        let isLegacyRoom = rooms[queue].row.terms == nil
        let endsTurn =
            isLegacyRoom
            || !kernel.areExemptFromTurn(
                hold.seats, toHold: hold.number, having: hold.seats.count, ofEvent: index)
        guard endsTurn else { return }
        changeQueue(queue) { $0.endAdmission(ofUser: user, &$1) }
    }

    /// Called when the event is archived. No change is recorded, because the shard's file deletes
    /// an archived event's waiting room by itself (`QueueTables.archive`).
    mutating func forgetQueue(ofEvent index: EventIndex) {
        buyersWhoHandedOver[index] = nil
        guard let queue = position(ofEvent: index) else { return }
        digestChange &-= rooms[queue].digest
        remove(at: queue)
    }
}

extension SetQueue {
    fileprivate var isInRange: Bool {
        ratePerSecond.map(Self.ratesPerSecond.contains) ?? true
            && activeMax.map(Self.activeCounts.contains) ?? true
            && sessionSeconds.map(Self.sessionLengths.contains) ?? true
    }
}

extension QueueRow {
    /// The row of a waiting room that has never been opened.
    fileprivate static func new(
        ofEvent number: UInt32, at now: WallTime, _ level: FeatureLevel
    ) -> QueueRow {
        var row = QueueRow(
            eventNumber: number, state: .off, ratePerSecond: 50, activeMax: 0, sessionSeconds: 600,
            secret: nil, lobbyCount: 0, drawnAt: nil, serving: 0, credit: 0, creditAt: now,
            terms: level.hasTurnClock ? QueueTerms(turnClock: TurnClock(time: now, at: now)) : nil)
        if level.offersRejoin { row.allowsRejoin = true }
        return row
    }

    /// How many admissions the rate allows at `now`, in thousandths. At most one second's worth
    /// builds up, for example while there is no leader.
    fileprivate func credit(at now: WallTime) -> UInt32 {
        // `creditAt` is in the future after a restore has set the log's clock back, so the
        // difference is taken without its sign.
        let elapsed = min((now - creditAt).rawValue.magnitude, 1_000)
        // Milliseconds times admissions per second gives thousandths of an admission.
        let earned = elapsed * UInt64(ratePerSecond)
        return UInt32(min(UInt64(credit) + earned, UInt64(ratePerSecond) * 1_000))
    }
}

extension SetQueue {
    /// Applies the operator's draw settings to the row. Settings that people were shown when they
    /// joined can't change.
    /// - Parameters:
    ///   - isEmpty: whether nobody has joined yet.
    ///   - hasOpened: whether it is time for the lobby to close, if it hasn't already.
    func setDraw(
        in row: inout QueueRow, isEmpty: Bool, hasOpened: Bool, at now: WallTime,
        _ level: FeatureLevel
    ) throws(Refusal) {
        let hadDraw = row.secret != nil
        if let hasDraw, hasDraw != hadDraw {
            guard isEmpty else { throw .drawInvalid(.drawFixed) }
            row.secret = hasDraw ? secret : nil
            row.setDraw(hasDraw && level.drawsEntries ? EntryDraw() : nil, at: now)
        }
        if let beacon, row.terms?.draw?.beacon?.isSameRound(as: beacon) != true {
            guard row.secret != nil else { throw .drawInvalid(.noBeacon) }
            guard isEmpty else { throw .drawInvalid(.beaconFixed) }
            // A draw of the empty lobby has published the old secret, so a new one is needed.
            if row.drawnAt != nil { row.secret = secret }
            row.setDraw(EntryDraw(beacon: beacon), at: now)
        }
        guard let beaconValue else { return }
        guard var draw = row.terms?.draw else { throw .drawInvalid(.noBeacon) }
        try draw.accept(beaconValue, isDrawn: row.drawnAt != nil, hasOpened: hasOpened)
        row.terms?.draw = draw
    }
}

extension QueueRow {
    fileprivate mutating func setDraw(_ draw: EntryDraw?, at now: WallTime) {
        drawnAt = nil
        guard draw != nil || terms != nil else { return }
        terms = QueueTerms(turnClock: terms?.turnClock ?? TurnClock(time: now, at: now), draw: draw)
    }

    var hasBeaconValue: Bool { terms?.draw?.beacon?.value != nil }
}
