import Primitives

/// Taking seats: all of them or none.
extension EventShard {
    struct HoldPlan {
        var eventIndex: EventIndex
        var keyHash: UInt128
        var ttl: Milliseconds
        /// The command's, with the seats that the hold gets.
        var details: HoldDetails
        /// The allotment that the seats may belong to; 0 for public seats.
        var allotment: UInt8 = 0
        /// The options as the hold remembers them, if it has any.
        @Rare var terms: OptionTerms?

        var seats: [SeatIndex] { details.seats }
        /// See `keptSeats(of:)`.
        var keptSeats: [SeatIndex] { terms?.exchangedSeats ?? [] }
    }

    mutating func decideHold(_ command: HoldSeats, at now: WallTime) -> Decision<HoldPlan> {
        guard let index = eventIndex(command.event), let content = events[index].content else {
            return .refuse(.notFound(.event))
        }
        guard !events[index].isArchived else { return .refuse(.eventArchived) }
        let keyHash = KeyHash.of(command.details, eventNumber: index.number)
        if let hold = holds.place(ofKey: keyHash), !Mutant.retryAppliedTwice.isPlanted {
            return .answer(replay(command, ofHold: hold, at: now))
        }
        // Ids are random, so only a damaged or forged command has an id that already exists.
        guard holds.place(ofID: command.hold) == nil else { return .refuse(.idempotencyKeyReused) }
        let seconds = command.ttlSeconds ?? content.event.ttl.defaultSeconds
        var plan = HoldPlan(
            eventIndex: index, keyHash: keyHash, ttl: .seconds(Int64(seconds)),
            details: command.details, terms: command.options.map(OptionTerms.init))
        do throws(Refusal) {
            try check(command, &plan, content, at: now)
        } catch {
            return .refuse(error)
        }
        return .perform(plan)
    }

    /// The checks for a new hold, in this order. The first refusal is the answer. Inlined, because
    /// the plan would be copied otherwise.
    @inline(__always)
    private mutating func check(
        _ command: HoldSeats, _ plan: inout HoldPlan, _ content: EventContent, at now: WallTime
    ) throws(Refusal) {
        try command.checkTTL(within: content.event.ttl)
        try command.checkAmounts()
        try command.options?.pick?.checkQuantity()
        if plan.terms != nil { try checkAllotment(of: command, &plan) }
        // The opening depends on the seats only in an allotment.
        let allotted = plan.allotment > 0 ? command.seats : []
        try checkOpening(of: allotted, for: plan.allotment, ofEvent: plan.eventIndex, at: now)
        if plan.terms != nil { try checkExchange(of: command, &plan) }
        if content.isClosed(at: now), !content.isOpenAtTill(isBySeller: command.isBySeller, level),
            !Mutant.closedEventSold.isPlanted
        {
            throw .saleClosed(content.status)
        }
        if !wishes.lists.isEmpty {
            try checkWishes(
                before: command.seats, for: plan.allotment, ofEvent: plan.eventIndex, at: now)
        }
        try checkTurn(of: command, plan, at: now)
        if try !chooseSeats(for: command, &plan) {
            try checkSeats(of: plan, in: content.layout, at: now)
        }
        try checkSeatLimit(of: plan, content, at: now)
        if plan.terms != nil || !content.ticketTypes.isEmpty {
            try content.addFares(of: command, to: &plan)
        }
    }

    @inline(__always)
    private mutating func checkSeats(
        of plan: HoldPlan, in layout: Layout, at now: WallTime
    ) throws(Refusal) {
        guard !areFree(plan.details.seatList, ofEvent: plan.eventIndex),
            let refusal = refusal(
                ofSeats: plan.seats, keeping: level.keepsSeatsInExchanges ? plan.keptSeats : [],
                in: layout, plan.eventIndex, for: plan.allotment, at: now)
        else { return }
        throw refusal
    }

    private func checkSeatLimit(
        of plan: HoldPlan, _ content: EventContent, at now: WallTime
    ) throws(Refusal) {
        guard let max = content.event.maxSeatsPerUser else { return }
        let seats = plan.details.seatList.count - (plan.terms?.seatsGivenBack ?? 0)
        let isWithinLimit = isWithinSeatLimit(
            seats, of: plan.details.user, max, eventIndex: plan.eventIndex, at: now)
        if !isWithinLimit { throw .limitExceeded(.seatsPerUser(max: max)) }
    }

    /// - Parameter isRequested: whether the command is in the log, and not made up by the rules.
    mutating func performHold(
        _ command: HoldSeats, _ plan: HoldPlan, at now: WallTime, isRequested: Bool = false
    ) -> Outcome {
        let index = plan.eventIndex
        recordOpening(ofEvent: index, at: now)
        var notes = plan.terms?.notes ?? []
        if let entrance = entrance(of: command, plan, isRequested: isRequested) {
            notes.append(entrance.note)
        }
        let seats = plan.details.seatList
        for seat in seats { freeLapsed(seat, ofEvent: index, at: now) }
        let amount =
            plan.terms?.amount ?? command.amounts?.reduce(0, +)
            ?? events[index].content?.price(of: seats) ?? 0
        var row = HoldRow(
            number: holds.lastNumber + 1, eventNumber: events[index].row.number, for: command,
            plan.details, createdAt: now, expiresAt: now + plan.ttl,
            amount: amount - (plan.terms?.amountGivenBack ?? 0))
        if !notes.isEmpty { row.amendments = notes }
        if let amounts = command.amounts { setPrices(amounts, of: row) }
        let slot = holds.insert(HoldRecord(row: row), key: plan.keyHash)
        if plan.terms != nil || command.isAnnotated {
            setTerms(plan.terms, command.annotations, of: row, in: slot)
        }
        holds.openCount += 1
        noteHold(slot)
        noteClaims(of: slot)
        schedule(slot)
        for seat in seats where plan.terms == nil || !plan.keptSeats.contains(seat) {
            setSeat(seat, ofEvent: index, to: .held, claim: slot)
        }
        advanceRevisions()
        return .hold(view(ofHold: slot, at: now), .first)
    }

    /// The answer if the key was used before.
    private func replay(_ command: HoldSeats, ofHold place: HoldSlot, at now: WallTime) -> Outcome {
        let row = holds.row(at: place)
        // If the cluster chose the seats, they were not part of the request.
        guard command.options?.pick != nil || row.firstSeats == command.seats,
            row.requestedTTLSeconds == command.ttlSeconds,
            row.optionsDigest == command.options?.digest || hasIgnoredFares(row, of: command),
            isPriced(row, as: command), isAnnotated(row, as: command)
        else { return .refused(.idempotencyKeyReused) }
        switch row.status(at: now) {
        case .held, .paymentPending, .booked: return .hold(view(ofHold: place, at: now), .replayed)
        case .released: return .refused(.holdReleased)
        case .expired: return .refused(.holdExpired)
        }
    }

    /// Whether the hold's first seats have the prices in the request. A request without prices
    /// means the event's prices at that time.
    private func isPriced(_ hold: HoldRow, as command: HoldSeats) -> Bool {
        let own = holdPrices.isEmpty ? nil : holdPrices[hold.number]?.amounts
        guard level.remembersSeats, own != nil || command.amounts != nil else {
            return own == command.amounts
        }
        let seats = hold.firstSeats
        let usual = seats.map {
            events[hold.eventIndex].content?.price(of: [$0], atHold: hold.number) ?? 0
        }
        return own.map { Array($0.prefix(seats.count)) } ?? usual == command.amounts ?? usual
    }

    /// Whether these are a few free seats, as in most holds. If so, `refusal` needn't be called,
    /// which would copy the whole shard. So would this function if it weren't `mutating`.
    private mutating func areFree(_ seats: HoldDetails.SeatList, ofEvent index: EventIndex) -> Bool
    {
        guard 1...HoldSeats.seatsMax ~= seats.count, seats.areDistinct else { return false }
        for seat in seats {
            guard seat.rawValue < events[index].row.seatCount,
                events[index].state(of: seat) == .available
            else { return false }
        }
        return true
    }

    func refusal(
        ofSeats seats: [SeatIndex], keeping kept: [SeatIndex] = [], in layout: Layout,
        _ eventIndex: EventIndex, for allotment: UInt8, at now: WallTime
    ) -> Refusal? {
        guard 1...HoldSeats.seatsMax ~= seats.count, seats.areDistinct else {
            return .limitExceeded(.seatsPerHold(max: UInt32(HoldSeats.seatsMax)))
        }
        var conflicts: [SeatConflict] = []
        for seat in seats where !kept.contains(seat) {
            guard seat.rawValue < events[eventIndex].row.seatCount else {
                return .unknownSeat(seat)
            }
            if let conflict = conflict(at: seat, ofEvent: eventIndex, for: allotment, at: now) {
                if conflicts.isEmpty { conflicts.reserveCapacity(seats.count) }
                conflicts.append(SeatConflict(seat: seat, state: conflict))
            }
        }
        return conflicts.isEmpty ? nil : .seatsUnavailable(conflicts, in: layout)
    }

    /// How the seat is taken. Nil if it is free, or held by a hold that has lapsed.
    /// - Parameter allotment: the requester's allotment; 0 for the public.
    func conflict(
        at seat: SeatIndex, ofEvent index: EventIndex, for allotment: UInt8 = 0, at now: WallTime
    ) -> SeatConflict.State? {
        switch events[index].state(of: seat) {
        case .available: nil
        case .held where Mutant.heldSeatsGiven.isPlanted: nil
        case .held where !isHeldByLapsed(seat, ofEvent: index, at: now): .held
        case .held:
            [0, allotment].contains(events[index].allotments.number(of: seat)) ? nil : .blocked
        case .paymentPending: .held
        case .booked: .booked
        case .blocked:
            allotment > 0 && events[index].allotments.number(of: seat) == allotment ? nil : .blocked
        }
    }

    func isHeldByLapsed(_ seat: SeatIndex, ofEvent index: EventIndex, at now: WallTime) -> Bool {
        guard let slot = events[index].claim(of: seat) else { return false }
        return holds[slot].row.status == .held && holds[slot].row.expiresAt <= now
    }

    /// If the seat's hold has lapsed, expires the whole hold.
    mutating func freeLapsed(_ seat: SeatIndex, ofEvent index: EventIndex, at now: WallTime) {
        guard isHeldByLapsed(seat, ofEvent: index, at: now),
            let slot = events[index].claim(of: seat)
        else { return }
        endHold(slot, as: .expired, at: now)
    }
}

extension HoldSeats {
    /// The limit of the state machine. The request path has its own limit, which is not higher.
    package static let seatsMax = 100
}

extension EventShard {
    /// Seats can't be held before their sale opens.
    func checkOpening(
        of seats: [SeatIndex], for allotment: UInt8, ofEvent index: EventIndex, at now: WallTime
    ) throws(Refusal) {
        let opensAt = try opening(of: seats, for: allotment, ofEvent: index, at: now)
        if let opensAt, now < opensAt { throw .notOnSale(opensAt: opensAt) }
    }
}

extension HoldSeats {
    fileprivate func checkTTL(within bounds: HoldTTL) throws(Refusal) {
        let seconds = ttlSeconds ?? bounds.defaultSeconds
        guard bounds.minSeconds <= seconds, seconds <= bounds.maxSeconds else {
            throw .ttlOutOfRange(bounds)
        }
    }

    /// Checks the prices that a seller has set.
    fileprivate func checkAmounts() throws(Refusal) {
        guard let amounts else { return }
        let areSound =
            amounts.count == details.seatList.count
            && amounts.allSatisfy { 0...SectionPrice.amountMax ~= $0 }
        if !areSound { throw .pricesInvalid(.outOfRange(section: "*")) }
    }
}

extension RandomAccessCollection<SeatIndex> where Index == Int {
    /// Compares all pairs, because the lists are short.
    fileprivate var areDistinct: Bool {
        indices.allSatisfy { last in (0..<last).allSatisfy { self[$0] != self[last] } }
    }
}
