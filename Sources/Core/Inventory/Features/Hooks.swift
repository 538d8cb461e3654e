import Primitives

// The moments at which the kernel calls features. The kernel has the rules for seats and money, and
// features are the optional parts, such as waiting rooms, wishes and the door. Each hook has a line
// for every feature concerned. Only the hooks see both sides, and a test keeps it so.
//
// Don't reorder a hook's lines, because old log entries must give the same state when a node
// replays them.
//
// A sale pays nothing for features that it doesn't use. So the hooks of a hold and a purchase are
// inlined, and begin with a cheap check. Some are `mutating` only because Swift would otherwise
// copy the shard for the call.
//
// `with(\.wishes) { … }` runs a rule that changes one feature. Its closure gets the feature as `$0`
// and the kernel as `$1`. A *pool* is the kernel's name for an allotment's seats.

// MARK: commands

extension EventShard {
    mutating func dryRun(_ command: FeatureCommand, at now: WallTime) -> Outcome? {
        switch command {
        case .allotments(let command): features.allotments.decideAllotment(command, self).answer
        case .waitingRoom(let command): features.waitingRooms.dryRun(command, at: now, self)
        case .door(let command): features.doors.dryRun(command, at: now, self)
        case .wishes(let command): with(\.wishes) { $0.dryRun(command, at: now, &$1) }
        case .certificate(let command):
            Certificates.decideCertificate(command, at: now, self).answer
        case .resend(let command): features.resending.decideResending(command, self).answer
        }
    }

    mutating func apply(_ command: FeatureCommand, at now: WallTime) -> Outcome {
        switch command {
        case .allotments(let command):
            perform(features.allotments.decideAllotment(command, self)) { shard, row in
                shard.with(\.allotments) { $0.performAllotment(row, at: now, &$1) }
            }
        case .waitingRoom(let command): with(\.waitingRooms) { $0.apply(command, at: now, &$1) }
        case .door(let command): with(\.doors) { $0.apply(command, at: now, $1) }
        case .wishes(let command):
            // Withdrawing a wish may leave the hold of its offer, which only the kernel can
            // release.
            perform(with(\.wishes) { $0.apply(command, at: now, &$1) }) { shard, offer in
                shard.performRelease(offer, at: now)
            }
        case .certificate(let command):
            perform(Certificates.decideCertificate(command, at: now, self)) {
                Certificates.performCertificate($1.certificate, ofEvent: $1.eventIndex, &$0)
            }
        case .resend(let command):
            perform(features.resending.decideResending(command, self)) { shard, event in
                shard.with(\.resending) {
                    $0.performResending(command, ofEvent: event, at: now, &$1)
                }
            }
        }
    }

    /// A command that names its API key is about to be applied. Returns the facts that the event's
    /// audit log needs and that the command will overwrite.
    mutating func willApplyAttributed(_ command: ShardCommand) -> EventLogs.Intent {
        features.eventLogs.intent(of: command, self)
    }

    /// A command that names its API key has changed something, so the event's audit log records it.
    mutating func didApplyAttributed(
        _ command: ShardCommand, _ intent: EventLogs.Intent, _ outcome: Outcome, at now: WallTime
    ) {
        with(\.eventLogs) { $0.record(command, intent, outcome, at: now, &$1) }
    }

    /// The log entry's last command has been applied. Seats that it has freed are now offered to
    /// wishes.
    @inline(__always) mutating func finishEntry() {
        if !features.wishes.dirtyLists.isEmpty { with(\.wishes) { $0.finishSearches(&$1) } }
    }

    /// When a feature next has timed work, such as a draw. The leader then proposes an expiry step,
    /// which calls `doWorkDue`.
    mutating func nextWorkDue() -> WallTime? {
        [with(\.wishes) { $0.nextWork($1) }, with(\.allotments) { $0.nextReleaseTime($1) }]
            .compactMap(\.self).min()
    }

    mutating func doWorkDue(_ budget: StepBudget, at now: WallTime) {
        if let (release, index) = with(\.allotments, { $0.dueReleaseCommand(budget, at: now, &$1) })
        {
            changeSeats(release, BlockPlan(eventIndex: index, state: .available, pool: 0), at: now)
            with(\.eventLogs) { $0.logBlocking(release, at: now, &$1) }
        }
        with(\.wishes) { $0.advanceWishes(WishBudget(budget), at: now, &$1) }
    }

    func hasPersonalData(inFeatures erasure: ErasePersonalData) -> Bool {
        !features.wishes.lists(naming: erasure, self).isEmpty
    }

    mutating func erasePersonalData(inFeatures erasure: ErasePersonalData) {
        with(\.wishes) { $0.erase(erasure, $1) }
    }
}

// MARK: an event's life

extension EventShard {
    func prepareCreation(of row: inout EventRow, at now: WallTime) {
        row.record = SaleRecord(ofNew: row.content, at: now, level)
    }

    /// The organizer is about to change the event. Features first catch up under the old settings.
    mutating func prepareChange(ofEvent index: EventIndex, at now: WallTime) {
        with(\.waitingRooms) { $0.advanceTurnClock(ofEvent: index, at: now, $1) }
        prepareBlocking(ofEvent: index, at: now)
        with(\.wishes) { wishes, _ in wishes.searchAllWishes(ofEvent: index) }
    }

    /// The organizer has changed the event.
    mutating func finishChange(ofEvent index: EventIndex, from before: EventRow, at now: WallTime) {
        Certificates.recordLimit(ofEvent: index, at: now, &self)
        if features.waitingRooms.hasLobby(atEvent: index)
            || features.wishes.hasLobby(atEvent: index)
        {
            DrawnEvent.recordEarlyOpening(index, from: before, at: now, &self)
        }
        with(\.wishes) { $0.adjustWishes(ofEvent: index, from: before, at: now, &$1) }
    }

    /// Whether seats can't be added now, because a draw is about to give out the present ones.
    func forbidsGrowth(ofEvent index: EventIndex) -> Bool {
        features.wishes.isBallotPending(atEvent: index)
    }

    /// The event has gained this many seats.
    mutating func didAddSeats(_ count: Int, toEvent index: EventIndex) {
        with(\.doors) { doors, _ in doors.addSeats(count, toEvent: index) }
        Certificates.recordGrowth(by: count, ofEvent: index, &self)
    }

    /// The kernel has made a change that the organizer had scheduled.
    mutating func didApplyScheduled(_ change: AmendEvent, at now: WallTime) {
        with(\.eventLogs) {
            $0.log(.eventChanged, .amendEvent(change), of: change.event, at: now, $1)
        }
    }

    /// The event is being archived, so data about its seats is deleted.
    mutating func forgetSale(ofEvent index: EventIndex) {
        with(\.allotments) { allotments, _ in allotments.forgetAllotments(ofEvent: index) }
        with(\.waitingRooms) { rooms, _ in rooms.forgetQueue(ofEvent: index) }
        with(\.doors) { doors, _ in doors.forgetDoor(ofEvent: index) }
        with(\.resending) { resending, _ in resending.forgetAddresses(ofEvent: index) }
        with(\.wishes) { wishes, _ in wishes.forgetWishes(ofEvent: index) }
    }

    /// Some of the event's orders are about to be deleted.
    mutating func preparePurge(ofEvent index: EventIndex) {
        Certificates.forgetRecord(ofEvent: index, &self)
    }

    /// The event has lost its last order, and is being deleted.
    mutating func forgetPurged(event index: EventIndex) {
        with(\.eventLogs) { logs, _ in logs.forgetLog(ofEvent: index) }
    }

    /// The commands that created and changed the event, as far as a feature remembers them.
    func recordedChanges(ofEvent index: EventIndex) -> [(ShardCommand, WallTime)] {
        features.eventLogs.changes(ofEvent: index)
    }

    func lastRecordedChange(ofEvent index: EventIndex) -> WallTime? {
        features.eventLogs[index].lastRow()?.at
    }

    func lastRecordedPayout(ofEvent index: EventIndex) -> WallTime? {
        features.eventLogs[index].lastRow(of: .refundPaidOut)?.at
    }
}

// MARK: blocked seats

extension EventShard {
    /// The pool that the seats will be kept for, which may be a new one.
    func pool(namedBy command: SetBlocked, ofEvent index: EventIndex) throws(Refusal) -> UInt8 {
        try allotment(named: command.allotment, ofEvent: index)
    }

    /// The organizer is about to block or unblock seats.
    mutating func prepareBlocking(ofEvent index: EventIndex, at now: WallTime) {
        // If a lottery of wishes is due, it records the seats on sale before they change.
        with(\.wishes) { $0.closeLobbyIfDue(ofEvent: index, at: now, &$1) }
    }

    /// The command is about to move seats to the pool that it names, which may be new.
    mutating func preparePool(_ pool: UInt8, for command: SetBlocked, ofEvent index: EventIndex) {
        with(\.allotments) { allotments, _ in
            allotments.makeAllotment(pool, for: command, ofEvent: index)
        }
    }

    mutating func didMove(
        _ seat: SeatIndex, ofEvent index: EventIndex, from former: SeatPlace, to place: SeatPlace
    ) {
        with(\.allotments) { allotments, _ in
            allotments.allot(seat, ofEvent: index, from: former, to: place)
        }
    }

    /// This many seats have gone on the public sale, or off it.
    mutating func didChangeBlocking(
        of count: Int, as target: SetBlocked.Target, ofEvent index: EventIndex
    ) {
        Certificates.recordBlocking(of: count, as: target, ofEvent: index, &self)
    }
}

// MARK: a hold

extension EventShard {
    /// A buyer's command that takes seats is about to be decided. If wishes are waiting, this frees
    /// the named seats whose holds have expired, and lets the wishes have them first.
    @inline(__always)
    mutating func prepareTaking(
        _ seats: @autoclosure () -> [SeatIndex], ofEvent index: (inout EventShard) -> EventIndex?,
        at now: WallTime
    ) {
        guard !features.wishes.lists.isEmpty, let index = index(&self),
            let list = features.wishes.list(awaitingSeatsOf: index, at: now, self)
        else { return }
        for seat in seats() where seat.rawValue < events[index].row.seatCount {
            freeLapsed(seat, ofEvent: index, at: now)
        }
        advanceRevisions()
        with(\.wishes) { $0.searchNow(list, at: now, &$1) }
    }

    /// The pool that the hold may take seats from, besides the public's.
    @inline(__always)
    func pool(namedBy command: HoldSeats, ofEvent index: EventIndex) throws(Refusal) -> UInt8 {
        guard let key = command.options?.allotment else { return 0 }
        let pool = try features.allotments[index].row(for: key, level).number
        if !command.isBySeller { try checkBuyer(ofPool: pool, ofEvent: index) }
        return pool
    }

    /// Throws if only sellers may take the pool's seats.
    func checkBuyer(ofPool pool: UInt8, ofEvent index: EventIndex) throws(Refusal) {
        try features.allotments.checkBuyer(ofAllotment: pool, index, level)
    }

    /// When the pool's buyers may hold these seats. Nil if they wait for the public's sale.
    func opening(
        ofPool pool: UInt8, for seats: [SeatIndex], ofEvent index: EventIndex, at now: WallTime
    ) throws(Refusal) -> WallTime? {
        try features.allotments.opening(ofAllotment: pool, seats, index, at: now, self)
    }

    /// Refuses a new hold if other buyers come first.
    @inline(__always)
    mutating func checkNobodyIsAhead(
        of command: HoldSeats, _ plan: HoldPlan, at now: WallTime
    ) throws(Refusal) {
        if !features.wishes.lists.isEmpty {
            try features.wishes.checkWishes(
                before: command.seats, for: plan.pool, ofEvent: plan.eventIndex, at: now, self)
        }
        if !features.waitingRooms.rooms.isEmpty {
            try features.waitingRooms.checkTurn(of: command, plan, at: now, self)
        }
    }

    /// The same for seats that are added to a hold.
    func checkNobodyIsAhead(
        toAdd seats: [SeatIndex], keeping kept: [SeatIndex], to hold: HoldRow,
        having all: [SeatIndex], isBySeller: Bool, at now: WallTime
    ) throws(Refusal) {
        try features.waitingRooms.checkTurn(
            toAdd: seats, to: hold, having: all, isBySeller: isBySeller, at: now, self)
        try features.wishes.checkWishes(
            before: seats.filter { !kept.contains($0) }, for: pool(ofHold: hold.number),
            ofEvent: hold.eventIndex, at: now, self)
    }

    /// A hold is about to take its seats.
    /// - Returns: why the hold could take its seats, for the sale's certificates. The hold's row
    ///   has no field for that, so it is packed as an `AmendmentRecord` (see `HoldNotes.swift`).
    @inline(__always)
    mutating func prepareHold(
        _ command: HoldSeats, _ plan: HoldPlan, isRequested: Bool, at now: WallTime
    ) -> AmendmentRecord? {
        Certificates.recordOpening(ofEvent: plan.eventIndex, at: now, &self)
        return Certificates.admissionBasis(of: command, plan, isRequested: isRequested, &self)?
            .featureRecord
    }

    /// The record that replaces the one from `prepareHold` when seats are added to the hold.
    func featureRecord(
        forGrowing hold: HoldRow, adding seats: [SeatIndex], having count: Int, isBySeller: Bool
    ) -> AmendmentRecord? {
        Certificates.admissionBasis(
            of: hold, adding: seats, having: count, isBySeller: isBySeller, self)?.featureRecord
    }

    /// The latest time at which the hold may expire once seats are added. Only a hold that was
    /// offered to a wish has such a limit.
    func end(ofGrowing hold: HoldRow, at now: WallTime) -> WallTime? {
        features.wishes.end(ofGrowing: hold, at: now, self)
    }

    /// Whether the hold was made for a wish.
    func isOffer(_ hold: HoldRow) -> Bool { features.wishes.wish(offered: hold) != nil }

    /// The seat has become free for the public.
    @inline(__always) mutating func didFree(_ seat: SeatIndex, ofEvent index: EventIndex) {
        guard !features.wishes.lists.isEmpty else { return }
        with(\.wishes) { $0.didFree(seat, ofEvent: index, $1) }
    }
}

// MARK: an order

extension EventShard {
    /// The hold has been paid.
    mutating func didBook(ofHold slot: HoldSlot, order: OrderIndex, event index: EventIndex) {
        if !features.waitingRooms.rooms.isEmpty {
            with(\.waitingRooms) { $0.endAdmission(byHold: slot, ofEvent: index, $1) }
        }
        Certificates.recordOrigin(ofHold: slot, event: index, &self)
        // Email addresses are stored in holds' terms, so without any there is nothing to index.
        if !holdTerms.isEmpty { with(\.resending) { $0.indexAddress(ofOrder: order, $1) } }
    }

    /// The order was booked or has lost seats. The hook may change the order's row directly,
    /// because the caller hashes the row afterwards.
    mutating func didChangeSoldSeats(ofOrder index: OrderIndex, before: UInt32?) {
        guard let seats = Certificates.certifiedSeatsToSave(before, ofOrder: index, &self) else {
            return
        }
        orders[index].row.origin.certified.append(seats)
    }

    /// The order was handed over, so it belongs to a user other than its buyer. Also called when
    /// the order is loaded.
    mutating func didHandOver(of order: OrderRow) {
        with(\.waitingRooms) { $0.recordHandover(of: order, $1) }
    }

    mutating func didChangeAddress(ofOrder index: OrderIndex) {
        with(\.resending) { $0.didChangeAddress(ofOrder: index, &$1) }
    }

    /// The order was booked from its facts, outside the sale's rules.
    mutating func didBookAsStated(_ index: OrderIndex) {
        Certificates.recordExemption(of: index, &self)
    }

    mutating func didCancelAsStated(
        _ seats: [SeatIndex], ofOrder index: OrderIndex, at now: WallTime
    ) {
        with(\.eventLogs) {
            $0.log(.orderCancelled, of: $1.orders[index].row.id, seats, at: now, $1)
        }
    }

    mutating func didReissue(_ index: OrderIndex, of former: OrderIndex) {
        Certificates.recordReissue(index, of: former, &self)
    }

    /// In an exchange, the seat stays booked, but in another order.
    mutating func didKeep(_ seat: SeatIndex, from former: OrderIndex, to order: OrderIndex) {
        with(\.doors) { $0.passCheckIns(of: seat, from: former, to: order, $1) }
    }

    /// In an exchange, these seats are given back for others.
    mutating func didReplace(
        _ old: [SeatIndex], of former: OrderIndex, by new: [SeatIndex], of order: OrderIndex
    ) {
        with(\.doors) { $0.passCheckIns(of: old, from: former, to: new, of: order, $1) }
    }

    mutating func didExchange(
        of seats: [SeatIndex], ofOrder former: OrderIndex, for order: OrderIndex, at now: WallTime
    ) {
        with(\.eventLogs) { $0.logExchange(of: seats, ofOrder: former, for: order, at: now, $1) }
    }

    /// Seats of the order were exchanged for seats of another event.
    mutating func didFinishMove(_ move: Move, ofOrder index: OrderIndex, at now: WallTime) {
        with(\.eventLogs) { $0.logMove(move, ofOrder: index, at: now, $1) }
    }

    /// The seats whose tickets have let somebody in.
    func usedSeats(ofOrder index: OrderIndex) -> [SeatIndex] {
        features.doors.admittedSeats(ofOrder: index, self)
    }
}

// MARK: the features' part of what clients see

extension EventShard {
    func describe(event index: EventIndex, in view: inout EventView) {
        view.needsTicket = hasWaitingRoom(atEvent: index)
    }

    func describe(event index: EventIndex, in map: inout SeatMapFeatures) {
        map.queue = features.waitingRooms.queueView(ofEvent: index, self)
    }

    func count(event index: EventIndex, in counts: inout FeatureCounts) {
        if let queue = features.waitingRooms.position(ofEvent: index) {
            counts.queues.add(features.waitingRooms.rooms[queue])
        }
        features.wishes.countWishes(ofEvent: index, in: &counts, self)
    }

    func describe(pool: UInt8, ofEvent index: EventIndex, in view: inout HoldTermsView) {
        view.allotment = features.allotments.allotmentName(pool, ofEvent: index)
    }

    func describe(_ row: FeedRow, ofEvent index: EventIndex, in change: inout FeedChange) {
        if row.kind == .wishOffered {
            change.offer = features.wishes.offer(in: row)
            change.seats = []
        } else if case .allotment(let number) = row.eventDetails {
            change.isUntilBooked = number == SeatPools.awaited
            if change.isUntilBooked { return }
            change.allotment = features.allotments.allotmentName(number, ofEvent: index)
        }
    }
}

// MARK: startup and restores

extension EventShard {
    /// Called once the rows of events, holds and orders are loaded.
    mutating func loadFeatures(_ image: ShardImage) throws(InventoryRestoreError) {
        var loaded = features
        try loaded.allotments.loadAllotments(image.features.allotments, &self)
        try loaded.waitingRooms.loadQueues(image.features.queues, &self)
        try loaded.eventLogs.loadEventLogs(image.features.eventLogs, self)
        try loaded.doors.loadCheckIns(image.features.checkIns, self)
        try loaded.wishes.loadWishes(image.features.wishes, self)
        loaded.resending.loadAddresses(self)
        features = loaded
    }

    /// The memory that startup needs to read the rows of waiting rooms and wishes. An array takes
    /// up to three times its size while it grows.
    var loadingBytesOfFeatures: Int {
        3 * (features.waitingRooms.loadingBytes + features.wishes.loadingBytes)
    }

    /// A restore is about to release holds.
    /// - Returns: the holds that stay.
    mutating func prepareRestore() -> Set<HoldID> { with(\.wishes) { $0.markOpenOffers($1) } }
}
