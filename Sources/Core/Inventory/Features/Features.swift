package import Primitives

// Where features take part in a sale: their commands, and the moments of an event's life at which
// the kernel calls them. Each list has a line for each feature concerned. The manual's
// Extending.md names the other lists.

package enum FeatureCommand: Hashable, Sendable {
    case allotments(SetAllotment)
    case waitingRoom(WaitingRoomCommand)
    case door(DoorCommand)
    case wishes(WishCommand)
    case certificate(IssueCertificate)
    case resend(ResendTickets)
}

/// The outcome of a feature's command, or the result of a read.
package enum FeatureOutcome: Sendable {
    case allotments(AllotmentView)
    case waitingRoom(WaitingRoomOutcome)
    case key(KeyRow)
    case shop(Shop)
    case drawing(Drawing)
    case door(DoorOutcome)
    case wishes(WishOutcome)
    /// With the time at which it was issued.
    case certificate(CertificateID, WallTime, Replay)
}

package enum FeatureRefusal: Hashable, Sendable {
    case waitingRoom(WaitingRoomRefusal)
    case draw(DrawFault)
    case keys(KeyRefusal)
    case drawing(DrawingRefusal)
    case wishes(WishRefusal)
    case certificate(CertificateFault)
    /// A seller wants to undo a sale that another key has made.
    case soldByAnother
    case tooManyShops
}

/// The facts about a feature's command that the kernel needs.
package struct FeatureCommandTraits {
    package var event: EventID
    /// The command's name in `holdfast log dump`.
    package var name: String
    /// The command is needed when a sale is busiest, so it is accepted however many others wait.
    package var isUrgent = false
    /// Set if whole crowds send this command. It then waits behind the sale, and needs room.
    package var user: String?
}

extension FeatureCommand {
    package var traits: FeatureCommandTraits {
        switch self {
        case .allotments(let command): command.traits
        case .waitingRoom(let command): command.traits
        case .door(let command): command.traits
        case .wishes(let command): command.traits
        case .certificate(let command): command.traits
        case .resend(let command): command.traits
        }
    }

    func visit(_ visitor: inout some CommandVisitor, _ shard: ShardID) {
        switch self {
        case .allotments(let command): visitor.visit(command, shard)
        case .waitingRoom(let command): command.visit(&visitor, shard)
        case .door(let command): command.visit(&visitor, shard)
        case .wishes(let command): command.visit(&visitor, shard)
        case .certificate(let command): visitor.visit(command, shard)
        case .resend(let command): visitor.visit(command, shard)
        }
    }
}

/// Changed rows of features' tables.
package struct FeatureChanges: Sendable {
    package var allotments = AllotmentChanges()
    package var queues = QueueChanges()
    package var eventLogs = EventLogChanges()
    package var checkIns: [CheckInRow] = []
    package var wishes = WishRows()
    /// Only in the system shard.
    package var keys = KeyChanges()
    package var drawings: [DrawingChange] = []
    package var shops: [Shop] = []
    package init() {}

    var count: Int {
        var count = 0
        count += allotments.count
        count += queues.count
        count += eventLogs.count
        count += checkIns.count
        count += wishes.count
        count += keys.count
        count += drawings.count
        count += shops.count
        return count
    }
}

/// All rows of features' tables.
package struct FeatureImage: Sendable {
    package var allotments = AllotmentImage()
    package var queues = QueueImage()
    /// Sorted by event number, then by number.
    package var eventLogs: [EventLogRow] = []
    /// Sorted by event number, then by seat.
    package var checkIns: [CheckInRow] = []
    package var wishes = WishRows()
    /// Only in the system shard. Oldest first.
    package var keys: [KeyRow] = []
    /// Only in the system shard. Sorted by venue, hash and number.
    package var drawings: [DrawingPart] = []
    /// Only in the system shard. Sorted by organization.
    package var shops: [Shop] = []
    package init() {}

    /// The rows that belong to events.
    package var count: Int {
        var count = 0
        count += allotments.count
        count += queues.count
        count += eventLogs.count
        count += checkIns.count
        count += wishes.count
        return count
    }

    var digest: UInt64 {
        var digest: UInt64 = 0
        digest &+= allotments.digest
        digest &+= queues.digest
        for row in eventLogs { digest &+= row.hash }
        for row in checkIns { digest &+= row.hash }
        digest &+= wishes.digest
        return digest
    }

    /// Carries out the changes, for files that are plain values.
    package mutating func applyFeatureChanges(_ changes: RowChanges) {
        allotments.applyAllotmentChanges(changes)
        queues.applyQueueChanges(changes)
        changes.features.eventLogs.apply(to: &eventLogs)
        changes.features.keys.apply(to: &keys)
        shops.applyShops(changes.features.shops)
        checkIns.applyCheckIns(changes)
        wishes.applyWishChanges(changes)
        for change in changes.features.drawings { change.apply(to: &drawings) }
    }
}

/// The features' additions to an event's seats.
package struct SeatMapFeatures: Sendable {
    package var queue: QueueView?
}

extension EventShard {
    mutating func judge(_ command: FeatureCommand, at now: WallTime) -> Outcome? {
        switch command {
        case .allotments(let command): decideAllotment(command).answer
        case .waitingRoom(let command): judge(command, at: now)
        case .door(let command): judge(command, at: now)
        case .wishes(let command): judge(command, at: now)
        case .certificate(let command): decideCertificate(command, at: now).answer
        case .resend(let command): decideResending(command).answer
        }
    }

    mutating func apply(_ command: FeatureCommand, at now: WallTime) -> Outcome {
        switch command {
        case .allotments(let command):
            perform(decideAllotment(command)) { $0.performAllotment($1, at: now) }
        case .waitingRoom(let command): apply(command, at: now)
        case .door(let command): apply(command, at: now)
        case .wishes(let command): apply(command, at: now)
        case .certificate(let command):
            perform(decideCertificate(command, at: now)) {
                $0.performCertificate($1.certificate, ofEvent: $1.eventIndex)
            }
        case .resend(let command):
            perform(decideResending(command)) { $0.performResending(command, ofEvent: $1, at: now) }
        }
    }
}

extension EventShard {
    /// Called once the rows of events, holds and orders are loaded.
    mutating func loadFeatures(_ image: ShardImage) throws(InventoryRestoreError) {
        try loadAllotments(image.features.allotments)
        try loadQueues(image.features.queues)
        try loadEventLogs(image.features.eventLogs)
        try loadCheckIns(image.features.checkIns)
        try loadWishes(image.features.wishes)
        loadAddresses()
    }

    /// Memory for the rows of whole crowds while a start reads them. An array takes up to three
    /// times its size while it grows.
    var loadingBytesOfFeatures: Int {
        let places = waitingRooms.rooms.indices.reduce(0) {
            $0 + waitingRooms.rooms[$1].joinedCount
        }
        let wished = wishes.lists.indices.reduce(0) { $0 + wishes.lists[$1].wishes.count }
        return 3
            * (places * MemoryLayout<QueuePlaceRow>.stride + wished * MemoryLayout<WishRow>.stride)
    }

    /// The lowest feature level at which the features' rows can have been written.
    var levelOfFeatures: FeatureLevel {
        if hasAllotments { return .eighth }
        if !waitingRooms.rooms.isEmpty { return .sixth }
        return .first
    }

    /// The organizer is about to change the event.
    mutating func prepareChange(ofEvent index: EventIndex, at now: WallTime) {
        advanceTurnClock(ofEvent: index, at: now)
        prepareBlocking(ofEvent: index, at: now)
        reviewWishes(ofEvent: index)
    }

    /// The organizer is about to block or unblock seats.
    mutating func prepareBlocking(ofEvent index: EventIndex, at now: WallTime) {
        closeDueLot(ofEvent: index, at: now)
    }

    /// The organizer has changed the event.
    mutating func finishChange(ofEvent index: EventIndex, from before: EventRow, at now: WallTime) {
        recordLimit(ofEvent: index, at: now)
        noteOpening(ofEvent: index, from: before, at: now)
        adjustWishes(ofEvent: index, from: before, at: now)
    }

    /// A buyer's command is about to be decided. It names these seats, or none.
    @inline(__always)
    mutating func prepareTaking(
        _ seats: @autoclosure () -> [SeatIndex], ofEvent index: (inout EventShard) -> EventIndex?,
        at now: WallTime
    ) {
        if !wishes.lists.isEmpty { serveWishes(before: seats(), ofEvent: index(&self), at: now) }
    }

    /// When the hold ends at the latest, once seats are added. Nil if that makes no difference.
    func end(ofGrowing hold: HoldRow, at now: WallTime) -> WallTime? {
        // An offer may last for days, but only for the seats that were wished for.
        guard level.boundsWishes, wish(offered: hold) != nil else { return nil }
        let ttl = events[hold.eventIndex].row.content.ttl
        return now + .seconds(Int64(ttl.defaultSeconds))
    }

    /// The seat has become free for the public.
    @inline(__always) mutating func noteFree(_ seat: SeatIndex, ofEvent index: EventIndex) {
        if !wishes.lists.isEmpty { noteFreeForWishes(seat, ofEvent: index) }
    }

    /// The entry's last command has been applied, and the clock is at its stamp.
    @inline(__always)
    mutating func finishEntry() {
        if !wishes.dirtyLists.isEmpty { finishSearches() }
    }

    /// Whether the sale's time has come, but something else has to happen before the public buys.
    func isSaleDelayed(atEvent index: EventIndex) -> Bool { isBallotPending(atEvent: index) }

    /// Whether buyers need a turn for the event's free seats.
    func hasLine(atEvent index: EventIndex) -> Bool { waitingRooms.areNeeded(atEvent: index) }

    /// A restore is about to release holds.
    /// - Returns: the holds that stay.
    mutating func prepareRestore() -> Set<HoldID> {
        keepOffers()
    }

    /// The hold has been paid.
    mutating func noteBooking(ofHold slot: HoldSlot, event index: EventIndex) {
        endAdmission(byHold: slot, ofEvent: index)
        recordOrigin(ofHold: slot, event: index)
        noteReturn(ofHold: slot)
    }

    /// The hold's payment failed, and its buyer may try again.
    mutating func noteFailure(ofHold slot: HoldSlot) { noteReturn(ofHold: slot) }

    /// The order belongs to another user than its buyer. Also called when the order is loaded.
    mutating func noteHandover(of order: OrderRow) {
        noteHandedOverOrder(of: order)
    }

    /// When work is due that no command asks for.
    mutating func nextWorkDue() -> WallTime? {
        if hasCancellations() { return .zero }
        return [nextWishWork, nextCancellation?.at, nextRelease?.at].compactMap(\.self).min()
    }

    /// - Returns: refunds that have become due.
    mutating func doWorkDue(_ budget: StepBudget, at now: WallTime) -> [RefundID] {
        cancelDueEvent(at: now)
        releaseDueAllotment(budget, at: now)
        advanceWishes(WishBudget(budget), at: now)
        return windUpEvents(budget, at: now)
    }

    /// The event is being archived, so data about its seats is deleted.
    mutating func forgetSale(ofEvent index: EventIndex) {
        forgetAllotments(ofEvent: index)
        events[index].vacancies = []
        forgetQueue(ofEvent: index)
        forgetDoor(ofEvent: index)
        events[index].addresses = []
        forgetWishes(ofEvent: index)
    }

    /// The event has lost its last order, and is being deleted.
    mutating func forgetPurged(event index: EventIndex) {
        forgetCancellation(ofEvent: index)
        forgetLog(ofEvent: index)
    }

    /// Adds the features' part to what clients see of an event.
    func describe(event index: EventIndex, in view: inout EventView) {
        view.needsTicket = waitingRooms.areNeeded(atEvent: index)
    }

    /// The same for an event's seats.
    func describe(event index: EventIndex, in map: inout SeatMapFeatures) {
        map.queue = queueView(ofEvent: index)
    }
}

extension EventState {

    /// The seat has changed its state. Inlined, because each hold changes several.
    @inline(__always)
    mutating func noteChange(of seat: SeatIndex, from former: SeatState, to state: SeatState) {
        allotments.note(seat, wasFree: former == .blocked, isFree: state == .blocked)
        if state == .available || !Mutant.takenSeatChosen.isPlanted { noteVacancy(of: seat) }
        if stock != nil { noteStock(of: seat, from: former, to: state) }
    }

    /// The organizer has changed the event, or its layout has become known.
    mutating func noteDescription(after before: EventContent?) {
        if stock != nil { repriceStock(after: before) }
    }

}

extension EventShard {
    /// The number of the hold's allotment, or 0 for none.
    func allotment(ofHold number: UInt64) -> UInt8 { holdTerms[forRules: number]?.allotment ?? 0 }

    /// When the allotment's buyers may hold these seats. Nil for any time.
    func opening(
        of seats: [SeatIndex], for allotment: UInt8, ofEvent index: EventIndex, at now: WallTime
    ) throws(Refusal) -> WallTime? {
        if let time = try opening(ofAllotment: allotment, seats, index, at: now) { return time }
        return events[index].row.content.onSaleAt
    }

    /// Whether the hold may have these seats without a turn in the waiting room, because it returns
    /// as many or they belong to a presale.
    /// - Parameter count: how many seats the hold will have.
    func arePromised(
        _ seats: [SeatIndex], count: Int, to allotment: UInt8, exchanged: Int,
        ofEvent index: EventIndex
    ) -> Bool {
        if exchanged > 0, count <= exchanged { return true }
        if isPresale(seats, of: allotment, ofEvent: index) { return true }
        return false
    }

    /// The same for seats of an existing hold.
    func arePromised(
        _ seats: [SeatIndex], toHold number: UInt64, having count: Int, ofEvent index: EventIndex
    ) -> Bool {
        guard !holdTerms.isEmpty, let terms = holdTerms[number] else { return false }
        return arePromised(
            seats, count: count, to: allotment(ofHold: number),
            exchanged: countReturned(terms.exchangedSeats, terms.moveSource), ofEvent: index)
    }

    func countReturned(_ exchanged: [SeatIndex], _ move: MoveSource?) -> Int {
        exchanged.count + (level.promisesMovedSeats ? move?.seats.count ?? 0 : 0)
    }
}
