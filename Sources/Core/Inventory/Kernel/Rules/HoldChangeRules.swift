import Primitives

/// Releasing a hold, amending it, and ending it. An *amendment* adds or releases seats, extends the
/// hold's time, or changes its ticket types or annotations. A *pool* is a set of seats that are
/// kept for some buyers, as `SeatPools` explains.
extension EventShard {
    /// Why a buyer can't change the hold. Nil while it is held.
    func refusal(toChange hold: HoldSlot, at now: WallTime) -> Refusal? {
        var state = status(ofHold: hold, at: now)
        // A planted bug, which only the simulator can switch on.
        plant(.paidSeatsReleased) { if state == .booked { state = .held } }
        return switch state {
        case .held: nil
        case .paymentPending: .paymentPending
        case .booked: .holdCommitted(orders[bookedOrder(ofHold: hold)].row.id)
        case .released: .holdReleased
        case .expired: .holdExpired
        }
    }

    // MARK: release

    func decideRelease(of hold: HoldID, at now: WallTime) -> Decision<HoldSlot> {
        guard let slot = findHold(hold) else { return .refuse(refusal(ofMissing: hold)) }
        guard let refusal = refusal(toChange: slot, at: now) else { return .perform(slot) }
        return refusal == .holdReleased ? .answer(.released) : .refuse(refusal)
    }

    mutating func performRelease(_ slot: HoldSlot, at now: WallTime) -> Outcome {
        endHold(slot, as: .released, at: now)
        advanceRevisions()
        return .released
    }

    // MARK: amendment

    struct AmendPlan {
        var slot: HoldSlot
        var expiresAt: WallTime
        var extensions: UInt8
        /// The seats that stay, in their order, and then the added ones.
        var seats: [SeatIndex]
        /// Seats that amendments have added. The hold remembers them, so that a repeated request to
        /// release one isn't refused as unknown.
        var furtherSeats: [SeatIndex] = []
        /// Seats that are released now and were added after the hold was created.
        var releasedAddedSeats: [SeatIndex] = []
        /// The hashes of the request's idempotency key and body, for recognising a repetition. Nil
        /// if the request had no key.
        var record: AmendmentRecord?
        /// The seats' new prices and ticket types. Nil if they stay as they are.
        var fares: [Fare]?
        var annotations: Annotations?
        /// What the features want to remember in the hold's row. Only used if seats are added.
        var featureRecord: AmendmentRecord?
        /// The open payment, if the hold belongs to a pay-later order. That order and its payment
        /// must then get the hold's new seats and amount.
        var laterPayment: PaymentIndex?

        /// Extends the hold, but not beyond the event's longest time for a hold. An extension
        /// that gains no time only counts at levels without `keepsIdleExtensions`.
        mutating func extend(
            _ row: HoldRow, by time: Milliseconds, within ttl: HoldTTL, _ level: FeatureLevel
        ) {
            let latest = max(row.expiresAt, row.createdAt + .seconds(Int64(ttl.maxSeconds)))
            expiresAt = min(row.expiresAt + time, latest)
            if expiresAt > row.expiresAt || !level.keepsIdleExtensions { extensions += 1 }
        }
    }

    func decideHoldChange(_ command: AmendHold, at now: WallTime) -> Decision<AmendPlan> {
        guard let slot = findHold(command.hold) else {
            return .refuse(refusal(ofMissing: command.hold))
        }
        let record = command.key.map { key in
            AmendmentRecord(
                keyHash: KeyDigest.of(.amendment, key),
                bodyHash: KeyDigest.ofBody(command))
        }
        let row = holds.row(at: slot)
        if let record, let earlier = row.amendments.first(where: { $0.keyHash == record.keyHash }) {
            // A retry has the same body. Older nodes ignored `fares`, so it may match without them.
            var withoutFares = command
            withoutFares.fares = []
            return earlier == record || earlier.bodyHash == KeyDigest.ofBody(withoutFares)
                ? .answer(.hold(view(ofHold: slot, at: now), .replayed))
                : .refuse(.idempotencyKeyReused)
        }
        // A seller may change a pay-later order's hold, although its payment is open.
        let laterPayment =
            command.isBySeller && level.managesPayLaterOrders
            ? payLaterPayment(ofOrder: row.orderIndex) : nil
        if laterPayment == nil, let refusal = refusal(toChange: slot, at: now) {
            return .refuse(refusal)
        }
        // Only requests with an idempotency key leave a record, so only they count.
        if record != nil, row.amendmentCount >= AmendHold.recordsMax(level) {
            return .refuse(.limitExceeded(.amendments))
        }
        for seat in command.releaseSeats
        where !row.requestedSeats.contains(seat) && !row.seats.contains(seat) {
            return .refuse(.unknownSeat(seat))
        }
        var plan = AmendPlan(
            slot: slot, expiresAt: row.expiresAt, extensions: row.extensions,
            seats: row.seats.filter { !command.releaseSeats.contains($0) }, record: record)
        if let extendSeconds = command.extendSeconds {
            guard row.extensions == 0 else { return .refuse(.limitExceeded(.extensions)) }
            let ttl = events[row.eventIndex].row.content.ttl
            plan.extend(row, by: .seconds(Int64(extendSeconds)), within: ttl, level)
        }
        let added = command.addSeats.filter { !plan.seats.contains($0) }
        plan.seats += added
        do throws(Refusal) {
            if !added.isEmpty { try check(adding: added, plan, command, at: now) }
            plan.fares = try fares(of: row, having: plan.seats, command.fares)
        } catch {
            return .refuse(error)
        }
        if !added.isEmpty {
            plan.featureRecord = featureRecord(
                forGrowing: row, adding: added, having: plan.seats.count,
                isBySeller: command.isBySeller)
            // A feature may shorten a hold that grows, such as an offer that lasts for days.
            if let end = end(ofGrowing: row, at: now) {
                plan.expiresAt = min(plan.expiresAt, end)
            }
        }
        if alters(command.annotations, hold: row.number) { plan.annotations = command.annotations }
        if level.remembersSeats {
            plan.furtherSeats = (row.seats + added).filter { !row.requestedSeats.contains($0) }
            let released = row.seats.filter { !plan.seats.contains($0) }
            plan.releasedAddedSeats = released.filter { !row.firstSeats.contains($0) }
        }
        let altersOrder = plan.seats != row.seats || plan.fares != nil || plan.annotations != nil
        if altersOrder { plan.laterPayment = laterPayment }
        let changesNothing = !altersOrder && plan.extensions == row.extensions && record == nil
        return changesNothing
            ? .answer(.hold(view(ofHold: slot, at: now), .first)) : .perform(plan)
    }

    /// Adding seats to a hold has the same requirements as creating another hold.
    private func check(
        adding seats: [SeatIndex], _ plan: AmendPlan, _ command: AmendHold, at now: WallTime
    ) throws(Refusal) {
        let row = holds.row(at: plan.slot)
        let index = row.eventIndex
        guard let content = events[index].content else { throw .notFound(.event) }
        let terms = holdTerms[forRules: row.number]
        let givenBack = terms.map { $0.exchangedSeats.count + ($0.moveSource?.seats.count ?? 0) }
        let movesGuests =
            command.isByOrganizer == true
            && content.allowsExchange(of: givenBack ?? 0, for: plan.seats.count)
        if content.isClosed(at: now, level), !movesGuests,
            !content.staysOpen(isBySeller: command.isBySeller, level)
        {
            throw .saleClosed(content.status)
        }
        let pool = pool(ofHold: row.number)
        // If the hold is an exchange, it may take the seats that it gives back, although the old
        // order still has them.
        let kept = level.keepsSeatsInExchanges ? holdTerms.keptSeats(of: row) : []
        try checkNobodyIsAhead(
            toAdd: seats, keeping: kept, to: row, having: plan.seats,
            isBySeller: command.isBySeller, at: now)
        if let refusal = refusal(
            ofSeats: seats, keeping: kept, in: content.layout, index, for: pool, at: now)
        {
            throw refusal
        }
        if !command.isBySeller, pool > 0,
            seats.contains(where: { !kept.contains($0) && events[index].pools.number(of: $0) > 0 })
        {
            try checkBuyer(ofPool: pool, ofEvent: index)
        }
        try checkOpening(ofAdded: seats, keeping: kept, for: pool, ofEvent: index, at: now)
        guard plan.seats.count <= command.seatsMax else {
            throw .limitExceeded(.seatsPerHold(max: command.seatsMax))
        }
        let difference =
            addedSeats(by: row, having: plan.seats.count)
            - addedSeats(by: row, having: row.seats.count)
        if difference > 0, let max = content.event.maxSeatsPerUser,
            !isWithinSeatLimit(difference, of: row.user, max, eventIndex: index, at: now)
        {
            throw .limitExceeded(.seatsPerUser(max: max))
        }
    }

    /// Checks that the added seats are on sale. If they are all public, the public sale's opening
    /// applies, and not that of the hold's pool. So a presale hold can still gain public seats
    /// after its presale has closed. A seat that an exchange keeps is already the buyer's, so it
    /// needn't be on sale.
    private func checkOpening(
        ofAdded seats: [SeatIndex], keeping kept: [SeatIndex], for pool: UInt8,
        ofEvent index: EventIndex, at now: WallTime
    ) throws(Refusal) {
        var checksEachSeat = level.appliesHoursBySeat
        plant(.closedPoolBindsHold) { checksEachSeat = false }
        guard checksEachSeat else {
            return try checkOpening(of: seats, for: pool, ofEvent: index, at: now)
        }
        let taken = seats.filter { !kept.contains($0) }
        guard !taken.isEmpty else { return }
        let arePublic = taken.allSatisfy { events[index].pools.number(of: $0) == 0 }
        try checkOpening(of: taken, for: arePublic ? 0 : pool, ofEvent: index, at: now)
    }

    mutating func performHoldChange(_ plan: AmendPlan, at now: WallTime) -> Outcome {
        let slot = plan.slot
        let index = holds[slot].row.eventIndex
        let added = plan.seats.filter { !holds[slot].row.seats.contains($0) }
        free(holds[slot].row.seats.filter { !plan.seats.contains($0) }, ofHold: slot, event: index)
        let kept = holdTerms.keptSeats(of: holds[slot].row)
        let state: SeatState = plan.laterPayment == nil ? .held : .paymentPending
        for seat in added where !kept.contains(seat) {
            freeLapsed(seat, ofEvent: index, at: now)
            setSeat(seat, ofEvent: index, to: state, claim: slot)
        }
        changePrices(
            ofHold: holds[slot].row.number, adding: added, dropping: plan.releasedAddedSeats,
            event: index)
        if let fares = plan.fares {
            updateTerms(ofHold: holds[slot].row.number) { $0.fares = fares }
        }
        annotate(holds[slot].row, with: plan.annotations)
        let amount = amount(ofSeats: plan.seats, ofHold: holds[slot].row.number, event: index)
        let isExtended = plan.expiresAt != holds[slot].row.expiresAt
        let remembersAmount = level.guardsPriceRises && amount != holds[slot].row.amount
        updateHold(slot) { row in
            if remembersAmount { row.recordFirstAmount() }
            row.recordRequest(forMore: plan.furtherSeats)
            var seats = plan.seats
            plant(.releasedSeatsKept) { seats = row.seats }
            row.seats = seats
            row.amount = amount
            row.expiresAt = plan.expiresAt
            row.extensions = plan.extensions
            if let record = plan.record { row.amendments.append(record) }
            if !added.isEmpty { row.setFeatureRecord(plan.featureRecord) }
        }
        if let payment = plan.laterPayment { followHold(ofLaterPayment: payment, at: now) }
        var finalSlot = slot
        if plan.seats.isEmpty {
            finalSlot = endHold(slot, as: .released, at: now)
        } else if isExtended {
            schedule(slot)
        }
        advanceRevisions()
        return .hold(view(ofHold: finalSlot, at: now), .first)
    }

    // MARK: ends

    /// Frees those of the seats that this hold claims. In an exchange, a hold may also name seats
    /// that the old order's hold still claims, and those stay taken.
    mutating func free(_ seats: [SeatIndex], ofHold slot: HoldSlot, event index: EventIndex) {
        for seat in seats where events[index].claim(of: seat) == slot {
            setSeat(seat, ofEvent: index, to: .available, claim: nil)
        }
    }

    /// Frees a live hold's seats and ends the hold.
    /// - Returns: the hold's new position. A hold with an order keeps its slot, because a late
    ///   payment may still need it.
    @discardableResult
    mutating func endHold(_ slot: HoldSlot, as status: HoldStatus, at now: WallTime) -> HoldSlot {
        let index = holds[slot].row.eventIndex
        free(holds[slot].row.seats, ofHold: slot, event: index)
        updateHold(slot) { row in
            row.status = status
            row.endedAt = now
        }
        guard holds[slot].row.orderNumber == nil else { return slot }
        journal.changes.holds.append(holds[slot].row)
        return holds.pack(slot)
    }
}

extension AmendHold {
    /// The number of amendments with a key that a hold remembers, for as long as the hold itself is
    /// remembered.
    package static let recordsMax = 250

    fileprivate static func recordsMax(_ level: FeatureLevel) -> Int {
        level.remembersSeats ? recordsMax : 16
    }
}
