// Answers the question of who has had a seat, and when. Nothing is stored for it: the history is
// derived from the event's orders and the seat's current hold.
//
// For example, Ann books A-1 and hands her order over to Bob, who cancels it. Then Cem holds the
// seat. Its history is: booked (Ann), transferred (Bob), cancelled (Bob), held (Cem).

package import Primitives

/// A seat's past holders, as far as orders show, and its current one.
package struct SeatHistoryView: Sendable {
    /// The kinds of change in a seat's history.
    package enum Change: String, CaseIterable, Sendable {
        case held, booked, cancelled
        /// The seat was given back in exchange for another.
        case exchanged
        /// The seat's order has a new holder, who is the moment's `user`.
        case transferred
    }

    /// One change in the seat's history.
    package struct Moment: Hashable, Sendable {
        /// Nil if an earlier version didn't record the time.
        package var at: WallTime?
        package var change: Change
        package var hold: HoldID
        package var user: String
        package var order: OrderID?
        package init(
            at: WallTime?, change: Change, hold: HoldID, user: String, order: OrderID? = nil
        ) {
            self.at = at
            self.change = change
            self.hold = hold
            self.user = user
            self.order = order
        }
    }

    /// The event, whose layout names the seat.
    package var event: EventView
    package var seat: SeatIndex
    package var state: SeatState
    /// Oldest first.
    package var moments: [Moment]
    package init(event: EventView, seat: SeatIndex, state: SeatState, moments: [Moment]) {
        self.event = event
        self.seat = seat
        self.state = state
        self.moments = moments
    }
}

extension Inventory {
    /// Nil if the event is unknown.
    package func history(of seat: SeatIndex, at id: EventID) -> SeatHistoryView? {
        guard let (shard, event) = locate(id), let view = eventShards[shard].view(ofEvent: event)
        else { return nil }
        return SeatHistoryView(
            event: view, seat: seat, state: eventShards[shard].lastState(of: seat, ofEvent: event),
            moments: eventShards[shard].moments(of: seat, ofEvent: event))
    }
}

extension KernelView {
    /// At least the orders that concern the seat. An archived event's orders may be only on disk,
    /// but the node loads those before it makes this read.
    private func candidates(for seat: SeatIndex, ofEvent index: EventIndex) -> [OrderIndex] {
        guard events[index].isArchived else { return orders(concerning: seat, ofEvent: index) }
        return events[index].orders.filter { orders.contains($0) }
    }

    /// An archived event has no seats, so its orders decide whether the seat was booked at the end.
    fileprivate func lastState(of seat: SeatIndex, ofEvent index: EventIndex) -> SeatState {
        guard events[index].isArchived else { return events[index].state(of: seat) }
        let isBooked = candidates(for: seat, ofEvent: index).contains { orderIndex in
            let order = orders[orderIndex].row
            return order.status == .confirmed && order.seats.contains(seat)
        }
        return isBooked ? .booked : .available
    }

    fileprivate func moments(
        of seat: SeatIndex, ofEvent index: EventIndex
    ) -> [SeatHistoryView.Moment] {
        let exchanges = exchanges(of: seat, ofEvent: index)
        let claim = events[index].isArchived ? nil : events[index].claim(of: seat)
        var currentHold = claim.map { slot in
            SeatHistoryView.Moment(
                at: holds[slot].row.createdAt, change: .held, hold: holds[slot].row.id,
                user: holds[slot].row.user)
        }
        // A stay is the moments of one order. Stays don't overlap, because an order gets the seat
        // only after the previous one lost it.
        var stays: [[SeatHistoryView.Moment]] = candidates(for: seat, ofEvent: index).compactMap {
            orderIndex in
            let exchangedAt = exchanges.isEmpty ? nil : exchanges[orderIndex]
            guard exchangedAt != nil || orders[orderIndex].hasHad(seat) else { return nil }
            let order = orders[orderIndex].row
            let moments = order.moments(of: seat, exchangedAt: exchangedAt)
            guard !moments.isEmpty else { return nil }
            // If the seat's current hold belongs to this order, it begins the order's stay.
            guard let first = currentHold, first.hold == order.hold else { return moments }
            currentHold = nil
            return [first] + moments
        }
        if let currentHold { stays.append([currentHold]) }
        return stays.sorted { $0[0].at ?? .zero < $1[0].at ?? .zero }.flatMap(\.self)
    }

    /// For each order that gave the seat back in an exchange, when it did so.
    private func exchanges(of seat: SeatIndex, ofEvent index: EventIndex) -> [OrderIndex: WallTime]
    {
        var exchanges: [OrderIndex: WallTime] = [:]
        for orderIndex in candidates(for: seat, ofEvent: index) {
            let order = orders[orderIndex].row
            // A move is an exchange for seats of another event. The old order records it. An
            // exchange within the event is recorded by the new order's hold.
            if let move = order.terms?.moves.first(where: { $0.seats.contains(seat) }) {
                exchanges[orderIndex] = move.movedAt
            }
            guard let time = order.confirmedAt, let terms = holdTerms[forRules: order.holdNumber],
                terms.exchangedSeats.contains(seat)
            else { continue }
            exchanges[OrderIndex(number: terms.exchangedOrder)] = time
        }
        return exchanges
    }
}

extension OrderRecord {
    /// Whether the order has the seat, or has cancelled it. An exchanged seat is in neither list.
    /// This is a quick test that copies no row, because an event may have a hundred thousand
    /// orders.
    fileprivate func hasHad(_ seat: SeatIndex) -> Bool {
        row.seats.contains(seat) || row.cancelledSeats.contains(seat)
    }
}

extension OrderRow {
    /// Empty if the order never had the seat.
    fileprivate func moments(
        of seat: SeatIndex, exchangedAt: WallTime?
    ) -> [SeatHistoryView.Moment] {
        let wasCancelledAlone = cancelledSeats.contains(seat)
        guard let confirmedAt, wasCancelledAlone || exchangedAt != nil || seats.contains(seat)
        else {
            return []
        }
        var moments: [SeatHistoryView.Moment] = []
        var currentHolder = user
        func record(_ change: SeatHistoryView.Change, _ time: WallTime?) {
            moments.append(
                SeatHistoryView.Moment(
                    at: time, change: change, hold: hold, user: currentHolder, order: id)
            )
        }
        /// Records a handover, unless `next` already has the order. The time is nil if an earlier
        /// version didn't store it.
        func pass(to next: String, at time: WallTime? = nil) {
            guard currentHolder != next else { return }
            currentHolder = next
            record(.transferred, time)
        }
        record(.booked, confirmedAt)
        let past = terms?.history ?? []
        for (offset, entry) in past.enumerated() {
            if let exchangedAt, entry.at > exchangedAt { break }
            switch entry.change {
            case .seatsCancelled(let seats) where seats.contains(seat):
                record(.cancelled, entry.at)
                return moments
            case .seatsCancelled: break
            case .handedOver(let former):
                // The entry names only the former holder. The new one is named by the next
                // handover, or else is today's `holder`.
                pass(to: former)
                pass(to: past[(offset + 1)...].nextHolder ?? holder, at: entry.at)
            }
        }
        if let exchangedAt {
            record(.exchanged, exchangedAt)
            return moments
        }
        // Earlier versions kept no history, so the order's present state supplies what is missing.
        pass(to: holder)
        if wasCancelledAlone || status == .cancelled {
            record(.cancelled, wasCancelledAlone ? nil : cancelledAt)
        }
        return moments
    }
}

extension ArraySlice<OrderHistoryEntry> {
    /// The user who held the order until the next handover.
    fileprivate var nextHolder: String? {
        lazy.compactMap { entry in
            if case .handedOver(let holder) = entry.change { holder } else { nil }
        }.first
    }
}
