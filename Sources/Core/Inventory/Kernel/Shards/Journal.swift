import Primitives

// Rules change memory, and SQLite follows later, because the Raft log already makes an answer
// durable. So each change of a row has to do two more things, and the functions here do both.
//
// It records the row for the next write. A hold that is made, paid and booked between two writes is
// then written once.
//
// It also updates the shard's digest, which is the sum of all rows' hashes. A sum doesn't depend on
// the order of the rows, and a change only subtracts the old hash and adds the new one. So nodes
// can compare their whole state several times a second, and a node that starts can check a file
// against the digest that was stored with it.

/// The changes in a shard since it was last written. Seats are recorded change by change. For other
/// rows only the index is recorded, and `takeChanges` reads their current state.
struct Journal: Sendable {
    /// All changes except for the rows below.
    var changes = RowChanges()
    /// Indices of events, slots of holds, indices of orders, payments and refunds, each once.
    var events: [EventIndex] = []
    var holds: [HoldSlot] = []
    var orders: [OrderIndex] = []
    var payments: [PaymentIndex] = []
    var refunds: [RefundIndex] = []

    var count: Int {
        changes.count + events.count + holds.count + orders.count + payments.count + refunds.count
    }
}

extension EventShard {
    /// At least the number of changes that `takeChanges` returns.
    var changeCount: Int { journal.count + features.changeCount }

    /// Takes the changes so far.
    mutating func takeChanges() -> RowChanges {
        var changes = journal.changes
        changes.features = features.takeChanges()
        // Rows that were purged since are already among the changes.
        for index in journal.events where events.contains(index) {
            changes.events.append(events[index].row)
            events[index].isDirty = false
        }
        changes.holds.reserveCapacity(changes.holds.count + journal.holds.count)
        for slot in journal.holds where holds[slot].isDirty {
            changes.holds.append(holds[slot].row)
            holds[slot].isDirty = false
        }
        for index in journal.orders where orders.contains(index) {
            changes.orders.append(orders[index].row)
            orders[index].isDirty = false
        }
        for index in journal.payments where payments.contains(index) {
            changes.payments.append(payments[index].row)
            payments[index].isDirty = false
        }
        for index in journal.refunds where refunds.contains(index) {
            changes.refunds.append(refunds[index].row)
            refunds[index].isDirty = false
        }
        journal = Journal()
        return changes
    }

    // MARK: every change of a row goes through one of these

    /// Changes a seat and records the change. The event's revision rises when the command ends. If
    /// a seat becomes free but is kept for a pool, it stays blocked.
    mutating func setSeat(
        _ seat: SeatIndex, ofEvent index: EventIndex, to newState: SeatState, claim slot: HoldSlot?
    ) {
        let isKept = newState == .available && events[index].pools.number(of: seat) > 0
        let state = isKept ? .blocked : newState
        let number = events[index].row.number
        let before = image(of: seat, ofEvent: index)
        let after = SeatImage(
            state: state, version: before.version + 1,
            holdNumber: slot.map { holds[$0].row.number } ?? 0)
        events[index].step(seat, to: state, claim: slot)
        let change =
            RowHash.seat(eventNumber: number, seat, after)
            &- RowHash.seat(eventNumber: number, seat, before)
        digest &+= change
        events[index].seatsHash &+= change
        journal.changes.seats.append(
            SeatChange(eventNumber: number, seat: seat, before: before, after: after))
        if state == .available { didFree(seat, ofEvent: index) }
        guard !events[index].isTouched else { return }
        events[index].isTouched = true
        touchedEvents.append(index)
    }

    func image(of seat: SeatIndex, ofEvent index: EventIndex) -> SeatImage {
        let state = events[index].state(of: seat)
        let claim = events[index].claim(of: seat)
        return SeatImage(
            state: state, version: events[index].version(of: seat),
            holdNumber: claim.map { holds[$0].row.number } ?? 0)
    }

    /// Increments the revision of each event whose seats the command changed, once for all of its
    /// seats. Call this before creating a view of an event.
    mutating func advanceRevisions() {
        for index in touchedEvents {
            let number = events[index].row.number
            let revision = events[index].row.revision
            digest &-= RowHash.revision(eventNumber: number, revision)
            digest &+= RowHash.revision(eventNumber: number, revision.next)
            events[index].row.revision = revision.next
            events[index].isTouched = false
            markEventDirty(index)
        }
        touchedEvents.removeAll(keepingCapacity: true)
    }

    /// Changes the event's row in a way that clients don't see, so its revision stays as it is.
    mutating func updateEvent(_ index: EventIndex, _ change: (inout EventRow) -> Void) {
        var row = events[index].row
        change(&row)
        digest &-= events[index].contentHash
        events[index].amend(row)
        digest &+= events[index].contentHash
        markEventDirty(index)
    }

    mutating func markEventDirty(_ index: EventIndex) {
        guard !events[index].isDirty else { return }
        events[index].isDirty = true
        journal.events.append(index)
    }

    mutating func updateHold(_ slot: HoldSlot, _ change: (inout HoldRow) -> Void) {
        let wasOpen = holds[slot].row.status.isOpen
        let seatsBefore = countedSeats(ofHold: slot)
        subtractHash(ofHold: slot)
        change(&holds[slot].row)
        recordHold(slot)
        let status = holds[slot].row.status
        if wasOpen != status.isOpen { holds.openCount += wasOpen ? -1 : 1 }
        updateClaims(of: slot, seatsBefore: seatsBefore)
    }

    /// Adds a hold's row to the digest and the journal.
    mutating func recordHold(_ slot: HoldSlot) {
        addHash(ofHold: slot)
        guard !holds[slot].isDirty else { return }
        holds[slot].isDirty = true
        journal.holds.append(slot)
    }

    /// Adds the hold's hash to the digest. Ended holds are excluded from that digest, so their
    /// hashes go to a sum of their own, `sumOutsideDigest`.
    mutating func addHash(ofHold slot: HoldSlot) {
        let hash = RowHash.hold(holds[slot].row)
        if holds[slot].row.status.isLive { digest &+= hash } else { sumOutsideDigest &+= hash }
    }

    /// Undoes `addHash(ofHold:)`, before the row changes.
    mutating func subtractHash(ofHold slot: HoldSlot) {
        let hash = RowHash.hold(holds[slot].row)
        if holds[slot].row.status.isLive { digest &-= hash } else { sumOutsideDigest &-= hash }
    }

    /// The number of a live hold's seats, if the event keeps users' claims. Otherwise zero.
    private func countedSeats(ofHold slot: HoldSlot) -> Int {
        let index = holds[slot].row.eventIndex
        guard events[index].keepsClaims, holds[slot].row.status.isLive else { return 0 }
        return holds[slot].row.seats.count
    }

    /// Updates the claims of the hold's user, if the event keeps claims.
    mutating func updateClaims(of slot: HoldSlot, seatsBefore: Int = 0) {
        let seats = countedSeats(ofHold: slot)
        guard seats != seatsBefore else { return }
        let index = holds[slot].row.eventIndex
        let user = KeyHash.of(.user, holds[slot].row.user)
        if seatsBefore == 0 {
            events[index].claimsByUser[user, default: UserClaims()].insert(slot)
        }
        events[index].claimsByUser[user]?.seatCount += seats - seatsBefore
        guard seats == 0 else { return }
        events[index].claimsByUser[user]?.remove(slot)
        if events[index].claimsByUser[user]?.holds.isEmpty == true {
            events[index].claimsByUser[user] = nil
        }
    }

    mutating func updateOrder(_ index: OrderIndex, _ change: (inout OrderRow) -> Void) {
        let seats = orders[index].row.soldSeats
        digest &-= RowHash.order(orders[index].row)
        changeMoney(ofOrder: index) { change(&$0.orders[index].row) }
        if seats != orders[index].row.soldSeats {
            didChangeSoldSeats(ofOrder: index, before: seats)
        }
        recordOrder(index)
    }

    /// Adds an order's row to the digest and the journal.
    mutating func recordOrder(_ index: OrderIndex) {
        digest &+= RowHash.order(orders[index].row)
        guard !orders[index].isDirty else { return }
        orders[index].isDirty = true
        journal.orders.append(index)
    }

    mutating func updatePayment(_ index: PaymentIndex, _ change: (inout PaymentRow) -> Void) {
        digest &-= RowHash.payment(payments[index].row)
        changeMoney(ofOrder: orderIndex(ofPayment: index)) { change(&$0.payments[index].row) }
        recordPayment(index)
    }

    /// Adds a payment's row to the digest, the journal and the lists of open payments.
    mutating func recordPayment(_ index: PaymentIndex) {
        digest &+= RowHash.payment(payments[index].row)
        adjustAwaitedCount(
            payments[index].row.status.isOpen
                ? openPayments.insert(index) : openPayments.remove(index),
            payment: index)
        trackSpentToken(of: index)
        guard !payments[index].isDirty else { return }
        payments[index].isDirty = true
        journal.payments.append(index)
    }

    /// Keeps `spentTokens` up to date. It lists the settled payments that still have a payment
    /// token, which they no longer need.
    mutating func trackSpentToken(of index: PaymentIndex) {
        _ =
            payments[index].row.status.isOpen || payments[index].row.token.isEmpty
            ? spentTokens.remove(index) : spentTokens.insert(index)
    }

    /// Adds `change` to the number of open payments and due refunds of the payment's event.
    mutating func adjustAwaitedCount(_ change: Int, payment index: PaymentIndex) {
        guard change != 0 else { return }
        events[orders[orderIndex(ofPayment: index)].row.eventIndex].awaitedCount += change
    }

    /// Lists a due refund in `dueRefunds` if it waits for its provider or a person, and in
    /// `refundsToPassOn` if a payment of another event has the money.
    mutating func trackDueRefund(_ row: RefundRow) {
        let isDue = row.status == .due
        let needsPassingOn = needsPassingOn(row)
        let index = RefundIndex(number: row.number)
        var change = isDue && !needsPassingOn ? dueRefunds.insert(index) : dueRefunds.remove(index)
        change +=
            isDue && needsPassingOn ? refundsToPassOn.insert(index) : refundsToPassOn.remove(index)
        adjustAwaitedCount(change, payment: row.paymentIndex)
        listByEvent(row, isDue: isDue && !needsPassingOn)
    }

    mutating func updateRefund(_ index: RefundIndex, _ change: (inout RefundRow) -> Void) {
        let payment = refunds[index].row.paymentIndex
        digest &-= RowHash.refund(refunds[index].row)
        changeMoney(ofOrder: orderIndex(ofPayment: payment)) { change(&$0.refunds[index].row) }
        recordRefund(index)
    }

    /// Adds a refund's row to the digest, the journal and the lists of due refunds.
    mutating func recordRefund(_ index: RefundIndex) {
        let row = refunds[index].row
        digest &+= RowHash.refund(row)
        trackDueRefund(row)
        guard !refunds[index].isDirty else { return }
        refunds[index].isDirty = true
        journal.refunds.append(index)
    }
}
