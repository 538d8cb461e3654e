import Inventory
package import Primitives

/// Checks the sale's rules for one shard, using only its rows. Each change is compared with the
/// previous row, related changes must be consistent, and buyers must get the organizer's terms. The
/// audit knows nothing about how the inventory decides.
package struct ShardAudit {
    private let shard: ShardID
    private var events: [UInt32: EventRow] = [:]
    /// By event number. Archived events have no seats.
    private var seats: [UInt32: [SeatImage]] = [:]
    private var seatCounts: [UInt32: SeatCounts] = [:]
    private var lastEvent: UInt32 = 0
    /// When the organizer last changed each event, and whether it was closed before that.
    private var changedEvents: [UInt32: TermsChange] = [:]
    /// Holds of events that limit a user's seats.
    private var limitedHolds: [UInt32: [UInt64]] = [:]
    private var holds: [UInt64: HoldRow] = [:]
    private var holdsByKey: [ScopedKey: UInt64] = [:]
    private var orders: [UInt64: OrderRow] = [:]
    private var payments: [UInt64: PaymentRow] = [:]
    private var refunds: [UInt64: RefundRow] = [:]
    private var paymentsOfOrder: [UInt64: [UInt64]] = [:]
    private var paymentsByKey: [ScopedKey: UInt64] = [:]
    private var refundsOfPayment: [UInt64: Set<UInt64>] = [:]
    private var prices = PriceAudit()
    /// The amounts that the provider reports as taken, which may differ from those requested.
    private var amountsTaken: [PaymentID: Int64] = [:]
    /// The initial durations of offers, which are holds that waiting buyers get unasked.
    private var offerLengths: [UInt64: Milliseconds] = [:]
    /// The holds that have replaced others. `HallAudit` compares the two.
    private var replacements: Set<UInt64> = []
    /// The holds of orders that were booked from facts, outside the sale's terms.
    private var stated: Set<UInt64> = []
    private(set) var features = FeatureAudits()
    private var terms = TermsAudit()
    private var feed = FeedAudit()
    private var payLaterOrders = PayLaterAudit()
    private var violations: [Violation] = []

    package init(_ shard: ShardID) { self.shard = shard }

    func counts(ofEvent number: UInt32) -> SeatCounts {
        seatCounts[number] ?? SeatCounts(available: 0, held: 0, booked: 0, blocked: 0)
    }

    private mutating func expect(
        _ holds: Bool, _ rule: Violation.Rule, _ what: @autoclosure () -> String
    ) {
        if !holds { violations.append(Violation(rule, "shard \(shard.rawValue): \(what())")) }
    }

    /// Checks the changes of one entry.
    /// - Returns: the rules that it breaks.
    mutating func take(_ delta: ShardDelta, _ facts: EntryFacts) -> [Violation] {
        violations = []
        let changes = delta.changes
        for row in changes.events {
            violations += row.cancellationFlaws(after: events[row.number], at: delta.clock, facts)
            violations += row.dateFlaws(after: events[row.number], at: delta.clock, facts)
        }
        recordEventChanges(changes, at: delta.clock, facts.level)
        checkRevisions(changes)
        for row in changes.events where row.number > lastEvent || seats[row.number] != nil {
            lastEvent = max(lastEvent, row.number)
            let added = Int(row.seatCount) - seats[row.number, default: []].count
            seats[row.number, default: []] += repeatElement(.initial, count: added)
            seatCounts[row.number] = counts(ofEvent: row.number)
            seatCounts[row.number]?.available += added
        }
        for row in changes.holds where facts.options[row.id]?.replaced != nil {
            replacements.insert(row.number)
        }
        stated.formUnion(changes.holds.filter { facts.statedHolds.contains($0.id) }.map(\.number))
        for report in facts.observed
        where report.status == .succeeded && amountsTaken[report.payment] == nil {
            amountsTaken[report.payment] = report.amount
        }
        violations += prices.take(changes, facts, terms, orders)
        // `BlockAudit` judges the seats that stated orders move.
        if facts.blocks.isEmpty, facts.statedOrders.isEmpty {
            let seats = terms.allotments.unreleased(changes, at: delta.clock)
            expect(seats.isEmpty, .termsOfSale, "nobody has released \(seats)")
        }
        terms.record(changes)
        violations += payLaterOrders.take(delta, orders, facts)
        for change in changes.seats { applySeatChange(change, at: delta.clock, facts) }
        for number in changes.forgottenHolds {
            let row = changes.holds.last { $0.number == number } ?? holds[number]
            if let row { forget(row, facts.windows[shard], at: delta.clock) }
        }
        // Archiving an event may remove a hold that the same entry changed.
        let forgotten = Set(changes.forgottenHolds)
        let rows = changes.holds.filter { !forgotten.contains($0.number) }
        // A reissue (a new order for the same seats) isn't a sale, so it doesn't count as new.
        let new = rows.filter {
            holds[$0.number] == nil && terms.holds[$0.number]?.isReissue != true
                && !stated.contains($0.number)
        }
        let holdChanges = rows.map { HoldChange(row: $0, former: holds[$0.number]) }
        for row in holdChanges.filter(facts.isOffer).map(\.row) {
            offerLengths[row.number] = row.expiresAt - row.createdAt
        }
        for row in rows { record(row, at: delta.clock, facts) }
        for row in new { checkSale(row, at: delta.clock, facts) }
        let after = RowsAfterEntry(events: events, seats: seats, holds: holds)
        violations += features.take(delta, after, changedEvents, holdChanges, facts, terms)
        for row in new { violations += terms.check(row, facts) }
        violations += feed.take(changes, orders)
        for row in changes.orders {
            violations += row.feeFlaws(after: orders.updateValue(row, forKey: row.number), facts)
        }
        for row in changes.payments {
            violations += row.flaws(after: payments[row.number], told: changes.feed)
            record(row)
        }
        let confirmedBefore = changes.refunds.map(\.number).filter {
            refunds[$0]?.status == .confirmed
        }
        for row in changes.refunds { record(row) }
        for row in changes.events { archive(row, despite: confirmedBefore) }
        checkConsistency(changes)
        purge(changes)
        return violations
    }

    // MARK: rows

    /// Whether the provider or the seller has reported on a payment for the hold, or the seller's
    /// report is overdue and the rule `free` releases the seats.
    private func hasPaymentReport(_ facts: EntryFacts, onHold number: UInt64, at clock: WallTime)
        -> Bool
    {
        if let id = holds[number]?.id, facts.statedHolds.contains(id) { return true }
        guard let order = holds[number]?.orderNumber else { return false }
        return paymentsOfOrder[order, default: []].contains { number in
            guard let row = payments[number] else { return false }
            return facts.hasReport(on: row.id) || row.deadlineRule == .free && row.deadline <= clock
        }
    }

    /// Checks and applies one change of a seat's state.
    /// Hold number 0 means that the seat has no hold.
    private mutating func applySeatChange(
        _ change: SeatChange, at clock: WallTime, _ facts: EntryFacts
    ) {
        let (event, seat) = (change.eventNumber, Int(change.seat.rawValue))
        guard let found = seats[event]?[seat] else {
            return expect(false, .rowsFollow, "\(change) after its event's archive")
        }
        let (before, after) = (change.before, change.after)
        expect(
            found == before && after.version == before.version + 1, .rowsFollow,
            "\(change) after \(found)")
        let isAllotted = terms.isReserved(change)
        // In an exchange, a booked seat may pass straight from the old order to the new one.
        // So may a held seat to a hold that replaces its own.
        let passesToNewOrder =
            (before.state, after.state) == (.booked, .booked)
            && terms.isKept(change.seat, byHold: after.holdNumber)
            || (before.state, after.state) == (.held, .held)
                && replacements.contains(after.holdNumber)
        // A seat joins a pay-later order as it would join any other hold.
        let joinsPayLaterOrder =
            after.state == .paymentPending && before.holdNumber == 0
            && payLaterOrders.unlocked.contains(after.holdNumber)
        let isStated = after.state == .booked && stated.contains(after.holdNumber)
        expect(
            passesToNewOrder || isStated
                || before.state.mayBecome(
                    joinsPayLaterOrder ? .held : after.state, isAllotted: isAllotted),
            .oneClaimASeat, "\(change)")
        if before.holdNumber != 0, after.holdNumber != 0, !passesToNewOrder {
            expect(before.holdNumber == after.holdNumber, .oneClaimASeat, "\(change)")
        }
        if before.state == .paymentPending, !payLaterOrders.unlocked.contains(before.holdNumber) {
            expect(
                hasPaymentReport(facts, onHold: before.holdNumber, at: clock), .lockHolds,
                "\(change) without the provider's word")
        }
        expect(
            after.state.isClaimed == (after.holdNumber != 0), .oneClaimASeat, "\(change)")
        seatCounts[event]?.move(from: before.state, to: after.state)
        seats[event]?[seat] = after
    }

    private mutating func record(_ row: HoldRow, at clock: WallTime, _ facts: EntryFacts) {
        checkTerms(of: row)
        let isPaymentKnown = hasPaymentReport(facts, onHold: row.number, at: clock)
        // A hold that is past its deadline must expire. A new hold must have an unused key.
        if let before = holds[row.number] {
            // A late payment may still book a hold that expired in the same entry.
            let isOver = before.status == .held && before.expiresAt <= clock
            expect(
                !isOver || row.status == .expired || isPaymentKnown && row.status != .held,
                .endIsFinal, "at \(clock.rawValue) \(before) became \(row)")
        } else {
            let key = ScopedKey(eventNumber: row.eventNumber, user: row.user, key: row.key)
            if let other = holdsByKey.updateValue(row.number, forKey: key) {
                expect(
                    false, .oneOutcomeAKey, "\(key) holds \(other) and \(row.number)")
            }
        }
        let wasOpen = holds[row.number].map { $0.status == .held } ?? true
        // One entry may begin a pay-later order, cancel its event, and so end the hold.
        let isWoundUp =
            row.orderNumber != nil && events[row.eventNumber]?.terms?.status == .cancelled
        if row.status == .expired, wasOpen, !isPaymentKnown, !isWoundUp {
            let endedAt = row.endedAt ?? .zero
            expect(
                endedAt >= row.expiresAt && clock >= row.expiresAt, .expiryNotEarly,
                "hold \(row.number) ended at \(endedAt.rawValue), not \(row.expiresAt.rawValue)")
        }
        holds[row.number] = row
    }

    /// Drops a removed hold. A hold with an order goes with its event. Any other hold must stay
    /// until its replay window ends, so that a repeated request gets the same answer.
    private mutating func forget(_ row: HoldRow, _ window: Milliseconds?, at clock: WallTime) {
        holds[row.number] = nil
        holdsByKey[ScopedKey(eventNumber: row.eventNumber, user: row.user, key: row.key)] = nil
        guard row.orderNumber == nil else { return }
        let isOver = window.map { (row.endedAt ?? clock) + $0 <= clock } ?? false
        expect(
            isOver, .termsOfSale,
            "\(row) is forgotten at \(clock), to be remembered for \(window as Any)")
    }

    private mutating func record(_ row: PaymentRow) {
        guard payments.updateValue(row, forKey: row.number) == nil else { return }
        paymentsOfOrder[row.orderNumber, default: []].append(row.number)
        guard let key = key(of: row) else { return }
        if let other = paymentsByKey.updateValue(row.number, forKey: key) {
            expect(false, .oneOutcomeAKey, "\(key) pays with \(other) and \(row.number)")
        }
    }

    /// The payment's idempotency key, which is scoped to user and event, regardless of the hold.
    private func key(of payment: PaymentRow) -> ScopedKey? {
        orders[payment.orderNumber].map {
            ScopedKey(eventNumber: $0.eventNumber, user: $0.user, key: payment.key)
        }
    }

    private mutating func record(_ row: RefundRow) {
        refunds[row.number] = row
        refundsOfPayment[row.paymentNumber, default: []].insert(row.number)
    }

    private func amountGivenBack(ofPayment number: UInt64) -> Int64 {
        refundsOfPayment[number, default: []].reduce(0) { $0 + (refunds[$1]?.netAmount ?? 0) }
    }

    // MARK: the organizer's terms

    private mutating func recordEventChanges(
        _ changes: RowChanges, at clock: WallTime, _ level: FeatureLevel
    ) {
        for row in changes.events {
            guard let terms = row.terms else { continue }
            let before = events[row.number]
            expect(
                !(before?.terms?.status.isOver ?? false) || terms.status.isOver, .termsOfSale,
                "event \(row.number) is \(terms.status) after \(before as Any)")
            guard terms.revision != before?.terms?.revision else { continue }
            changedEvents[row.number] = (clock, before?.isClosed(at: clock, level) ?? false)
        }
    }

    /// Checks that an event's revision rises whenever its seats change.
    private mutating func checkRevisions(_ changes: RowChanges) {
        let former = Set(changes.seats.lazy.map(\.eventNumber)).map { ($0, events[$0]?.revision) }
        for row in changes.events { events[row.number] = row }
        for (number, revision) in former {
            guard let event = events[number] else { continue }
            expect(
                event.revision > revision ?? .zero, .termsOfSale,
                "seats of event \(number) changed, and not revision \(revision as Any)")
        }
    }

    /// Checks that a hold costs what its seats do, and lasts as long as the event allows.
    private mutating func checkTerms(of row: HoldRow) {
        guard let event = events[row.eventNumber]?.content else { return }
        violations += prices.flaws(of: row, at: events[row.eventNumber], terms, orders)
        let isExempt = replacements.contains(row.number) || stated.contains(row.number)
        if terms.holds[row.number]?.isReissue == true || isExempt { return }
        // The organizer may have changed the times since then.
        if let change = changedEvents[row.eventNumber], row.createdAt <= change.at { return }
        violations += row.deadlineFlaws(within: event.ttl, asOfferOf: offerLengths[row.number])
    }

    /// Checks that a new hold was made while the event was on sale, and within the user's limit. If
    /// the entry has a payment report, a late payment may exceed that limit.
    private mutating func checkSale(_ new: HoldRow, at clock: WallTime, _ facts: EntryFacts) {
        let hasPaymentReport = facts.hasPaymentReports
        let isBySeller = facts.requestedBySellers.contains(new.id)
        guard let row = events[new.eventNumber] else { return }
        let (event, change) = (row.content, changedEvents[new.eventNumber])
        // One entry may contain both the hold and a later change by the organizer.
        let isClosed =
            row.isClosed(at: new.createdAt, facts.level, toSellers: isBySeller)
            && !facts.takesNoFurtherSeat(new, row.terms?.status)
        let mayHaveBeenOpen =
            change?.wasClosed == false || isBySeller || facts.reopened.contains(event.event)
        expect(
            !isClosed || change?.at == clock && mayHaveBeenOpen || hasPaymentReport,
            .termsOfSale, "\(new) of an event that isn't sold")
        guard change?.at != clock else { return }
        let opensAt = replacements.contains(new.number) ? .zero : terms.opening(for: new, at: event)
        expect(
            new.createdAt >= opensAt, .termsOfSale, "\(new) before the sale opens at \(opensAt)")
        guard let max = event.maxSeatsPerUser else { return }
        limitedHolds[new.eventNumber, default: []].append(new.number)
        guard !hasPaymentReport else { return }
        var seats = 0
        // Counts the user's seats in live holds, and drops the holds that have ended for good.
        var numbers = limitedHolds[new.eventNumber].take() ?? []
        numbers.removeAll { number in
            guard let row = holds[number], row.isLive(at: clock) else {
                // A late payment may revive a hold that has an order.
                return holds[number]?.orderNumber == nil
            }
            if row.user == new.user { seats += terms.addedSeats(by: row) }
            return false
        }
        limitedHolds[new.eventNumber] = numbers
        expect(
            seats <= max || !new.isLive(at: clock) || terms.addedSeats(by: new) == 0, .termsOfSale,
            "\(new) gives a user \(seats) of \(max)")
    }

    // MARK: past events

    /// Checks that an event is archived only when no purchase or refund is pending.
    /// - Parameter confirmedBefore: refunds that were done before this entry, but may fail in it.
    private mutating func archive(_ event: EventRow, despite confirmedBefore: [UInt64]) {
        guard let archivedAt = event.archivedAt,
            let counts = seatCounts.removeValue(forKey: event.number)
        else { return }
        seats[event.number] = nil
        expect(counts.held == 0, .lockHolds, "event \(event.number) was archived with \(counts)")
        for order in orders.values where order.eventNumber == event.number {
            expect(
                isSettled(order.number, before: archivedAt, despite: confirmedBefore),
                .moneyBalances,
                "\(order) was archived unsettled")
        }
    }

    /// Whether the provider's reports on the order's money are final. Only refunds due before
    /// `time` count, because the entry that archives an event may go on to cancel its orders.
    private func isSettled(
        _ order: UInt64, before time: WallTime = WallTime(.max), despite ignored: [UInt64] = []
    ) -> Bool {
        paymentsOfOrder[order, default: []].allSatisfy { number in
            guard payments[number]?.status.isOpen == false else { return false }
            return refundsOfPayment[number, default: []].allSatisfy { number in
                if ignored.contains(number) { return true }
                guard let refund = refunds[number] else { return false }
                return refund.status == .confirmed || refund.createdAt >= time
            }
        }
    }

    private mutating func purge(_ changes: RowChanges) {
        for number in changes.forgottenPayments {
            if let key = payments[number].flatMap(key) { paymentsByKey[key] = nil }
        }
        for number in changes.forgottenOrders {
            expect(isSettled(number), .moneyBalances, "order \(number) was purged unsettled")
            let order = orders.removeValue(forKey: number)
            expect(
                order.map { seats[$0.eventNumber] == nil } ?? false, .conservation,
                "order \(number) was purged before its event's archive")
            paymentsOfOrder[number] = nil
        }
        for number in changes.forgottenPayments {
            if let row = payments.removeValue(forKey: number) { amountsTaken[row.id] = nil }
            refundsOfPayment[number] = nil
        }
        for number in changes.forgottenRefunds { refunds[number] = nil }
        for number in changes.forgottenEvents {
            expect(
                !orders.values.contains { $0.eventNumber == number }, .conservation,
                "event \(number) was purged before its orders")
            events[number] = nil
            limitedHolds[number] = nil
        }
    }

    // MARK: consistency between rows

    private mutating func checkConsistency(_ changes: RowChanges) {
        for change in changes.seats { checkClaim(change) }
        for row in changes.holds {
            check(row)
            if let order = holds[row.number]?.orderNumber { checkOrder(order) }
        }
        for row in changes.orders { checkOrder(row.number) }
        for row in changes.payments { checkOrder(row.orderNumber) }
        for row in changes.refunds {
            if let order = payments[row.paymentNumber]?.orderNumber { checkOrder(order) }
        }
    }

    /// A claimed seat belongs to a live hold, and its previous hold no longer claims it.
    private mutating func checkClaim(_ change: SeatChange) {
        guard let image = seats[change.eventNumber]?[Int(change.seat.rawValue)] else { return }
        if let former = holds[change.before.holdNumber], former.number != image.holdNumber {
            expect(
                former.status.seatState == nil || !former.seats.contains(change.seat),
                .oneClaimASeat, "\(former) lost \(change.seat)")
        }
        guard image.holdNumber != 0 else { return }
        let hold = holds[image.holdNumber]
        expect(
            hold?.status.seatState == image.state && hold?.eventNumber == change.eventNumber
                && hold?.seats.contains(change.seat) == true,
            .oneClaimASeat, "\(image) of \(change.seat) is claimed by \(hold as Any)")
    }

    /// A live hold has all its seats, except those that an unpaid exchange keeps from its old
    /// order. An ended hold has none.
    private mutating func check(_ row: HoldRow) {
        guard let images = seats[row.eventNumber] else { return }
        if let state = row.status.seatState {
            for seat in row.seats where state == .booked || !terms.isKept(seat, byHold: row.number)
            {
                let image = images[Int(seat.rawValue)]
                expect(
                    image.holdNumber == row.number && image.state == state, .oneClaimASeat,
                    "\(row) has not \(seat): \(image)")
            }
        } else {
            for seat in row.requestedSeats {
                expect(
                    images[Int(seat.rawValue)].holdNumber != row.number, .oneClaimASeat,
                    "\(row) ended and still has \(seat)")
            }
        }
    }

    /// Checks that an order matches its hold, and keeps exactly its price plus any fees.
    private mutating func checkOrder(_ number: UInt64) {
        guard let order = orders[number] else {
            return expect(false, .moneyBalances, "no order \(number)")
        }
        let isConfirmed = order.status == .confirmed
        let hold = holds[order.holdNumber]
        if seats[order.eventNumber] == nil {
            // The event is archived, so its holds are removed, or soon will be.
        } else if isConfirmed {
            expect(
                hold?.status == .booked && hold?.seats == order.seats
                    && hold?.amount == order.amount, .bookedOnce,
                "\(order) of \(hold as Any)")
        } else {
            expect(hold?.status != .booked, .bookedOnce, "\(order) of \(hold as Any)")
        }
        // The money that the order keeps is what was paid, less refunds.
        var kept: Int64 = 0
        for payment in paymentsOfOrder[number, default: []] {
            guard let row = payments[payment], row.status == .succeeded else { continue }
            kept += amountsTaken[row.id] ?? row.amount
            kept -= amountGivenBack(ofPayment: payment)
        }
        // Exchanges move money between orders. Adds what this order got from an earlier one, and
        // subtracts what later orders got from its payments.
        kept += terms.credit(of: order) - terms.lent(by: paymentsOfOrder[number, default: []])
        // `retained` is the fees that the seller has kept from cancellations.
        let due = (isConfirmed ? order.amount : 0) + (order.terms?.retained ?? 0)
        expect(kept == due, .moneyBalances, "\(order) keeps \(kept) of \(due)")
    }

    /// Counts all seats again, and compares the result with the running counts.
    /// - Parameter isOver: whether the run has ended, so cancelled events must have been refunded.
    func recount(isOver: Bool) -> [Violation] {
        var violations: [Violation] = []
        for (event, images) in seats.sorted(by: { $0.key < $1.key }) {
            var counted = SeatCounts(available: 0, held: 0, booked: 0, blocked: 0)
            for image in images { counted[image.state] += 1 }
            if counted != seatCounts[event] {
                violations.append(
                    Violation(.conservation, "\(shard.rawValue): event \(event) has \(counted)"))
            }
        }
        for order in orders.values.sorted(by: { $0.number < $1.number })
        where isOver && order.status == .confirmed
            && events[order.eventNumber]?.terms?.status == .cancelled
        {
            violations.append(
                Violation(.moneyBalances, "\(order) of a cancelled event was never given back"))
        }
        return violations
    }
}
