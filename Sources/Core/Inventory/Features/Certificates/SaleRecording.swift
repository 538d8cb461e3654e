import Primitives

// The moments at which a sale's record grows. Recording never changes what a command decides.

extension SaleRecord {
    /// Nil below the level at which all members keep records.
    init?(ofNew event: CreateEvent, at now: WallTime, _ level: FeatureLevel) {
        guard level.hasCertificates else { return nil }
        limits = [LimitPeriod(since: now, seatsMax: event.maxSeatsPerUser ?? .max)]
    }
}

extension EventShard {
    mutating func updateRecord(ofEvent index: EventIndex, _ change: (inout SaleRecord?) -> Void) {
        var record = events[index].row.record
        change(&record)
        if record != events[index].row.record { updateEvent(index) { $0.record = record } }
    }

    // MARK: seats and limits

    /// Called before a hold takes its seats. The first hold marks the opening, because the log has
    /// no entry at `on_sale_at`, and because organizers block seats after they create an event.
    @inline(__always) mutating func recordOpening(ofEvent index: EventIndex, at now: WallTime) {
        guard case .some(nil) = events[index].row.record.map(\.opening),
            events[index].row.content.onSaleAt ?? now <= now
        else { return }
        let (counts, allotments) = (events[index].counts, events[index].allotments)
        let allotted = allotments.rows.reduce(0) { $0 + allotments.counts(of: $1.number).free }
        updateRecord(ofEvent: index) {
            $0?.opening = SaleOpening(
                at: now, onSale: UInt32(counts.available), allotted: UInt32(allotted),
                blocked: UInt32(counts.blocked - allotted),
                taken: UInt32(counts.held + counts.booked))
        }
    }

    /// The organizer has put this many seats on the public sale, or taken them off it.
    mutating func recordBlocking(
        of count: Int, as target: SetBlocked.Target, ofEvent index: EventIndex
    ) {
        guard events[index].row.record?.opening != nil else { return }
        updateRecord(ofEvent: index) { record in
            switch target {
            case .available: record?.released += UInt64(count)
            case .blocked: record?.withdrawn += UInt64(count)
            }
        }
    }

    /// The organizer has changed the event.
    mutating func recordLimit(ofEvent index: EventIndex, at now: WallTime) {
        let seatsMax = events[index].row.content.maxSeatsPerUser ?? .max
        guard var limits = events[index].row.record?.limits, let last = limits.last,
            last.seatsMax != seatsMax
        else { return }
        let certified = events[index].row.record?.certificates.last?.limitCount ?? 0
        if limits.count < LimitPeriod.countMax
            || level.sealsCertificates && certified == limits.count
        {
            limits.append(LimitPeriod(since: now, lastHold: holds.lastNumber, seatsMax: seatsMax))
        } else {
            limits[limits.count - 1].seatsMax = max(last.seatsMax, seatsMax)
        }
        updateRecord(ofEvent: index) { $0?.limits = limits }
    }

    // MARK: entrances

    /// Only mutating because Swift would otherwise copy the shard for the call.
    /// - Parameter isRequested: false if the log makes the hold for a wish.
    @inline(__always)
    mutating func entrance(of command: HoldSeats, _ plan: HoldPlan, isRequested: Bool) -> Entrance?
    {
        let index = plan.eventIndex
        guard case .some = events[index].row.record else { return nil }
        guard isRequested else { return Entrance(way: .wish) }
        if let terms = plan.terms {
            let exchanged = countReturned(terms.exchangedSeats, terms.moveSource)
            if plan.seats.count <= exchanged { return Entrance(way: .exchange) }
            if plan.allotment > 0, isPresale(plan.seats, of: plan.allotment, ofEvent: index) {
                return Entrance(way: .presale)
            }
        }
        guard waitingRooms.areNeeded(atEvent: index) else { return nil }
        if command.isBySeller, command.ticketBits == nil { return Entrance(way: .seller) }
        return turn(atEvent: index) { room in command.ticketBits.flatMap(room.place(ofTicket:)) }
    }

    /// The entrance of a hold after these seats were added. It stays unless the new seats need a
    /// turn, and a hold that has passed the line with a seller's help always says so.
    func entrance(
        of hold: HoldRow, adding seats: [SeatIndex], having count: Int, isBySeller: Bool
    ) -> Entrance? {
        let (index, former) = (hold.eventIndex, Entrance(of: hold))
        guard events[index].row.record != nil, former?.way != .seller,
            !arePromised(seats, toHold: hold.number, having: count, ofEvent: index)
        else { return former }
        guard waitingRooms.areNeeded(atEvent: index) else {
            return level.sealsCertificates && former?.way == .wish ? former : nil
        }
        let turn = turn(atEvent: index) {
            $0.place(ofUser: QueuePlaceRow.digest(ofUser: hold.user))
        }
        let isAdmitted = turn.number > 0 && turn.number <= turn.serving
        return isBySeller && !isAdmitted ? Entrance(way: .seller) : turn
    }

    /// The number is 0 if the buyer has none. Certificates show that as a broken rule.
    @inline(__always)
    private func turn(atEvent index: EventIndex, _ place: (WaitingRoom) -> UInt32?) -> Entrance {
        guard let queue = waitingRooms.place(ofEvent: index) else { return Entrance() }
        let number = place(waitingRooms.rooms[queue]).flatMap {
            waitingRooms.rooms[queue].number(ofPlace: $0)
        }
        return Entrance(number: number ?? 0, serving: waitingRooms.rooms[queue].row.serving)
    }

    // MARK: orders

    /// The hold has been paid.
    mutating func recordOrigin(ofHold slot: HoldSlot, event index: EventIndex) {
        guard events[index].row.record != nil, let order = holds[slot].row.orderIndex else {
            return
        }
        let entrance = Entrance(of: holds[slot].row)
        let received = holdTerms.isEmpty ? 0 : receivedSeats(of: holds[slot].row)
        guard entrance != nil || received > 0 else { return }
        updateOrder(order) { row in
            row.origin.entrance = entrance
            row.origin.received = received > 0 ? received : nil
        }
    }

    /// A reissue must not hide how its seats were bought. A turn stays with its buyer.
    mutating func recordReissue(_ index: OrderIndex, of former: OrderIndex) {
        let old = orders[former].row
        guard let limits = events[old.eventIndex].row.record?.limits else { return }
        updateOrder(index) { row in
            row.origin.limit = limits[...].highest(for: old)
            if row.user.hasSameUTF8(as: old.user) || old.origin.entrance?.way == .seller {
                row.origin.entrance = old.origin.entrance
            }
        }
    }

    /// Seats count for their buyer's limit even after a hand-over. So they don't count for the new
    /// holder, and neither do the seats that the holder gets in exchange for them.
    private func receivedSeats(of hold: HoldRow) -> UInt32 {
        guard let former = formerOrder(ofHold: hold.number), let terms = holdTerms[hold.number]
        else { return 0 }
        let (order, count) = (orders[former].row, UInt32(terms.exchangedSeats.count))
        if order.user.hasSameUTF8(as: hold.user) { return min(count, order.origin.received ?? 0) }
        return order.holder.hasSameUTF8(as: hold.user) || terms.isReissue ? count : 0
    }

    /// Called with every change of an order, so that the certificates issued so far stay the same.
    mutating func keepCertified(_ seats: UInt32?, ofOrder index: OrderIndex) {
        guard seats != orders[index].row.soldSeats else { return }
        let event = orders[index].row.eventIndex
        let count = UInt32(events[event].row.record?.certificates.count ?? 0)
        if count > 0, level.outdatesCertificates, events[event].isArchived,
            !events[event].row.isForgotten
        {
            updateRecord(ofEvent: event) { $0?.certificates[Int(count) - 1].sold = -1 }
        }
        guard count > orders[index].row.origin.certified.last?.certificates ?? 0 else { return }
        orders[index].row.origin.certified.append(CertifiedSeats(certificates: count, seats: seats))
    }
}

extension OrderRow {
    /// How many seats the order has now. Nil if it was never booked.
    var soldSeats: UInt32? {
        confirmedAt == nil ? nil : status == .confirmed ? UInt32(seats.count) : 0
    }
}
