import Primitives

// *Winding up* a cancelled event means releasing its holds, and cancelling and refunding its
// orders. A large event has too many for one command, so each `ExpireDue` step does a part.

/// A cancelled event that may still have holds or orders to wind up. This state is derived entirely
/// from the rows.
struct Cancellation: Sendable {
    /// The event's index.
    let event: EventIndex
    /// The search for the next held seat.
    var seats: ResumedSearch
    /// The search for the event's next confirmed order.
    var orders: ResumedSearch
}

extension EventShard {
    /// Starts the searches for the event's holds and orders, or starts them again from the
    /// beginning.
    mutating func startWindingUp(ofEvent index: EventIndex) {
        let position = indexOrInsert(ofCancellation: index, from: 0)
        cancellations[position].seats.goBack(to: 0)
        cancellations[position].orders.goBack(to: 0)
    }

    /// Finds the cancelled events and the scheduled cancellations, once all rows are loaded.
    mutating func rebuildCancellations() {
        for index in events.presentIndices {
            indexScheduledCancellation(ofEvent: index)
            if events[index].isCancelled { startWindingUp(ofEvent: index) }
        }
        pruneCancellations()
    }

    /// Called when a payment has ended and its hold is held or booked. If the event is cancelled,
    /// this hold must be wound up, too, and the searches may already have passed it.
    mutating func revisitIfEventCancelled(ofHold slot: HoldSlot) {
        let event = holds[slot].row.eventIndex
        guard events[event].isCancelled else { return }
        // New searches begin at the end (`.max`), so they only go back as far as this hold.
        let position = indexOrInsert(ofCancellation: event, from: .max)
        if let seat = holds[slot].row.seats.min() {
            cancellations[position].seats.goBack(to: Int(seat.rawValue))
        }
        if let order = holds[slot].row.orderIndex {
            cancellations[position].orders.goBack(
                to: events[event].orders.partitionIndex { $0 >= order })
        }
    }

    private mutating func indexOrInsert(ofCancellation event: EventIndex, from start: Int) -> Int {
        let position = cancellations.partitionIndex { $0.event >= event }
        if position == cancellations.count || cancellations[position].event != event {
            let search = ResumedSearch(from: start)
            cancellations.insert(
                Cancellation(event: event, seats: search, orders: search), at: position)
        }
        return position
    }

    /// Called when the event is purged.
    mutating func forgetCancellation(ofEvent index: EventIndex) {
        cancellations.removeAll { $0.event == index }
    }

    /// Drops the searches if nothing is left to wind up.
    /// - Returns: whether a cancelled event still has holds to release or orders to cancel.
    @discardableResult mutating func pruneCancellations() -> Bool {
        if cancellations.isEmpty { return false }
        if nextHeldSlot() != nil || nextOrderToCancel() != nil { return true }
        cancellations = []
        return false
    }

    /// The hold with the lowest held seat, in the first cancelled event that has one.
    private mutating func nextHeldSlot() -> HoldSlot? {
        for position in cancellations.indices {
            let event = cancellations[position].event
            let states = events[event].states
            let seat = cancellations[position].seats.next(upTo: states.count) {
                states[$0] == .held
            }
            if let seat { return events[event].claim(of: SeatIndex(UInt32(seat))) }
        }
        return nil
    }

    /// The oldest confirmed order among all cancelled events.
    private mutating func nextOrderToCancel() -> OrderIndex? {
        // A planted bug, which only the simulator can switch on.
        if Mutant.cancelledEventKept.isPlanted { return nil }
        var next: OrderIndex?
        for position in cancellations.indices {
            let all = events[cancellations[position].event].orders
            var search = cancellations[position].orders
            let found = search.next(upTo: all.count) {
                // An order that isn't in memory can be skipped, because `isAtRest` keeps a
                // cancelled event's confirmed orders from being evicted. An order whose seats are
                // locked for an exchange with another event (`hasPledge`) is skipped, too.
                // `updateMoves` restarts this search when that exchange ends.
                orders.contains(all[$0]) && orders[all[$0]].row.status == .confirmed
                    && !orders[all[$0]].row.hasPledge
            }
            cancellations[position].orders = search
            if let found { next = min(next ?? all[found], all[found]) }
        }
        return next
    }

    /// Releases the holds of cancelled events, and cancels their orders as the organizer would.
    /// - Returns: the refunds that became due.
    mutating func windUpEvents(_ budget: StepBudget, at now: WallTime) -> [RefundID] {
        var budget = budget
        var refunds: [RefundID] = []
        while !budget.isSpent, let slot = nextHeldSlot() {
            budget.take(seats: holds[slot].row.seats.count)
            let isExpired = holds[slot].row.status(at: now) == .expired
            endHold(slot, as: isExpired ? .expired : .released, at: now)
        }
        while !budget.isSpent, let order = nextOrderToCancel() {
            budget.take(seats: orders[order].row.seats.count)
            let command = CancelOrder(
                order: orders[order].row.id, refund: freeRefundID(ofOrder: order))
            _ = performCancellation(command, order, at: now)
            if refundIndex(command.refund) != nil { refunds.append(command.refund) }
        }
        return refunds
    }

    /// The id for the order's refund. It is derived from the payment's id, so a cluster that is
    /// restored from a backup asks the provider for the same refund again. Parts of the order may
    /// already have been refunded, so the id must be an unused one.
    private func freeRefundID(ofOrder index: OrderIndex) -> RefundID {
        let paid = orders[index].payments.last { payments[$0].row.status == .succeeded }
        return freeRefundID(
            of: paid.map { payments[$0].row.id.refund }
                ?? RefundID(beside: orders[index].row.id, bits: orders[index].row.id.bits))
    }
}
