import Primitives

/// A hold that the rules are about to make.
struct HoldPlan {
    var eventIndex: EventIndex
    var keyHash: UInt128
    var ttl: Milliseconds
    /// The command's user and key, with the seats that the hold gets.
    var details: HoldDetails
    /// The set of seats for some buyers, such as a presale, that the hold may take from; 0 for
    /// public seats.
    var pool: UInt8 = 0
    /// The options as the hold remembers them, if it has any.
    @Rare var terms: OptionTerms?

    var seats: [SeatIndex] { details.seats }
    /// The seats that an exchange gives back. If the hold names one of them again, the old order
    /// keeps it until the hold is booked.
    var keptSeats: [SeatIndex] { terms?.exchangedSeats ?? [] }
}

/// Everything about a new hold besides taking its seats: who may ask for it and when, what it
/// costs, and what it remembers. Inlined, because the plan would be copied otherwise.
extension EventShard {
    /// The checks that come before the seats, in this order. The first refusal is the answer.
    @inline(__always)
    mutating func checkRequest(
        _ command: HoldSeats, _ plan: inout HoldPlan, _ content: EventContent, at now: WallTime
    ) throws(Refusal) {
        try command.checkTTL(within: content.event.ttl)
        try command.checkAmounts()
        try command.options?.pick?.checkQuantity()
        if plan.terms != nil {
            let pool = try pool(namedBy: command, ofEvent: plan.eventIndex)
            plan.pool = pool
            plan.terms?.pool = pool
        }
        // A pool's opening time may depend on the seats, but the public sale's doesn't.
        let poolSeats = plan.pool > 0 ? command.seats : []
        try checkOpening(of: poolSeats, for: plan.pool, ofEvent: plan.eventIndex, at: now)
        if plan.terms != nil { try checkExchange(of: command, &plan) }
        var isClosed =
            content.isClosed(at: now, level)
            && !content.staysOpen(isBySeller: command.isBySeller, level)
        if isClosed, let options = command.options, options.isByOrganizer == true {
            isClosed = !content.allowsExchange(
                of: options.exchange?.seats.count ?? options.move?.seats.count ?? 0,
                for: options.pick.map { Int($0.quantity) } ?? command.seats.count)
        }
        // A planted bug, which only the simulator can switch on.
        plant(.closedEventSold) { isClosed = false }
        if isClosed { throw .saleClosed(content.status) }
        try checkNobodyIsAhead(of: command, plan, at: now)
    }

    /// Seats can't be held before their sale opens.
    func checkOpening(
        of seats: [SeatIndex], for pool: UInt8, ofEvent index: EventIndex, at now: WallTime
    ) throws(Refusal) {
        let poolOpensAt =
            pool > 0 ? try opening(ofPool: pool, for: seats, ofEvent: index, at: now) : nil
        if let opensAt = poolOpensAt ?? events[index].row.content.onSaleAt, now < opensAt {
            throw .notOnSale(opensAt: opensAt)
        }
    }

    /// Checks the buyer's limit and prices the seats, once they are known.
    @inline(__always)
    mutating func completePlan(
        _ plan: inout HoldPlan, of command: HoldSeats, _ content: EventContent, at now: WallTime
    ) throws(Refusal) {
        try checkSeatLimit(of: plan, content, at: now)
        if plan.terms != nil || !content.ticketTypes.isEmpty {
            try content.addFares(of: command, to: &plan)
        }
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

    /// Stores the hold's rows, and makes it findable by its id and its key.
    @inline(__always)
    mutating func insertHold(
        _ command: HoldSeats, _ plan: HoldPlan, featureRecord: AmendmentRecord?,
        at now: WallTime
    ) -> HoldSlot {
        let index = plan.eventIndex
        // The price is the sum of the hold's fares, or else of a seller's own prices, or else of
        // the event's. Seats that are given back in an exchange are subtracted below.
        let amount =
            plan.terms?.amount ?? command.amounts?.reduce(0, +)
            ?? events[index].content?.price(of: plan.details.seatList) ?? 0
        var row = HoldRow(
            number: holds.lastNumber + 1, eventNumber: events[index].row.number, for: command,
            plan.details, createdAt: now, expiresAt: now + plan.ttl,
            amount: amount - (plan.terms?.amountGivenBack ?? 0))
        // Despite its name, `amendments` also stores digests from the hold's creation, such as that
        // of its options, which `isRepeat` compares.
        if let records = plan.terms?.amendmentRecords, !records.isEmpty { row.amendments = records }
        if let featureRecord { row.amendments.append(featureRecord) }
        if let amounts = command.amounts { setPrices(amounts, of: row) }
        let slot = holds.insert(HoldRecord(row: row), key: plan.keyHash)
        if plan.terms != nil || command.isAnnotated {
            setTerms(plan.terms, command.annotations, of: row, in: slot)
        }
        holds.openCount += 1
        recordHold(slot)
        updateClaims(of: slot)
        return slot
    }

    /// Whether the command repeats the request that made the hold.
    func isRepeat(_ command: HoldSeats, of row: HoldRow) -> Bool {
        // If the cluster chose the seats or took them over, the request needn't have them.
        (command.options?.pick != nil || command.options?.replaced != nil
            || row.firstSeats == command.seats)
            && row.requestedTTLSeconds == command.ttlSeconds
            && (row.optionsDigest == command.options?.digest || hasIgnoredFares(row, of: command))
            && isPriced(row, as: command) && isAnnotated(row, as: command)
    }

    /// Whether the hold's first seats have the prices in the request. A request without prices
    /// means the event's prices at that time.
    private func isPriced(_ hold: HoldRow, as command: HoldSeats) -> Bool {
        let sellersPrices = holdPrices.isEmpty ? nil : holdPrices[hold.number]?.amounts
        guard level.remembersSeats, sellersPrices != nil || command.amounts != nil else {
            return sellersPrices == command.amounts
        }
        let seats = hold.firstSeats
        let listPrices = seats.map {
            events[hold.eventIndex].content?.price(of: [$0], atHold: hold.number) ?? 0
        }
        let heldPrices = sellersPrices.map { Array($0.prefix(seats.count)) } ?? listPrices
        let requestedPrices = command.amounts ?? listPrices
        return heldPrices == requestedPrices
    }
}

extension HoldPlan {
    @inline(__always)
    init(_ command: HoldSeats, key: UInt128, ofEvent index: EventIndex, _ ttl: HoldTTL) {
        self.init(
            eventIndex: index, keyHash: key,
            ttl: .seconds(Int64(command.ttlSeconds ?? ttl.defaultSeconds)),
            details: command.details, terms: command.options.map(OptionTerms.init))
    }

    /// False for a seat that an exchange keeps, because the former order has it until the payment.
    @inline(__always) func takes(_ seat: SeatIndex) -> Bool {
        terms == nil || !keptSeats.contains(seat)
    }
}

extension HoldSeats {
    /// The limit of the state machine. The request path has its own limit, which is not higher.
    package static let seatsMax = 100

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
