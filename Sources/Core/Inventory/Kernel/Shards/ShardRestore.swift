package import Primitives

/// Rebuilds an event shard from its file, when a node starts or installs a snapshot. The file has
/// only rows. The indexes, counts and timers are derived from them here.
///
/// For example, a hold's row says that it is `held` until 12:05, and the row of seat A-1 names that
/// hold. Loading them gives the hold a slot and a timer for 12:05, and makes A-1 point to that
/// slot. If the hold's row were missing, loading would fail.
///
/// The rows are first checked against their stored digest. So if they contradict each other, the
/// disk isn't to blame: a bug in a program has written them.
extension EventShard {
    /// - Parameter pieces: the rows of a growing table, by rising number.
    init(
        restoring image: ShardImage, _ sums: RowSums,
        _ pieces: (GrowingTable) -> AnySequence<ShardImage>
    ) throws(InventoryRestoreError) {
        self.init(id: image.shard)
        let group = image.group
        appliedIndex = image.appliedIndex
        clock = image.clock
        try image.checkEventRows(with: sums)
        digest = image.digest
        // The digest excludes ended holds, whose hashes have a sum of their own.
        sumOutsideDigest = sums.excluded
        retired = image.retired
        try loadEvents(image.events, group)
        let slots = try loadHolds(pieces(.holds), group)
        for piece in pieces(.seats) { try loadSeats(piece.seats, slots) }
        // The highest numbers of the rows that were purged, or that are cold and stay in the file.
        var gone = retired
        for row in image.coldOrderTotals {
            gone.order = max(gone.order, row.lastOrder)
            gone.payment = max(gone.payment, row.lastPayment)
            gone.refund = max(gone.refund, row.lastRefund)
        }
        for piece in pieces(.orders) {
            try loadOrders(piece.orders, slots, group, gone: gone.order)
        }
        for piece in pieces(.payments) {
            try loadPayments(piece.payments, group, gone: gone.payment)
        }
        for piece in pieces(.refunds) { try loadRefunds(piece.refunds, group, gone: gone.refund) }
        for piece in pieces(.holdPrices) { loadPrices(piece.holdPrices) }
        for piece in pieces(.holdTerms) { loadTerms(piece.terms, slots) }
        for piece in pieces(.feed) { try loadFeed(piece.feed, piece.coldOrderEventsOfFeed) }
        try checkClaims()
        try loadColdOrderTotals(image.coldOrderTotals)
        try loadFeatures(image)
        for index in orders.presentIndices {
            events[orders[index].row.eventIndex].money += money(ofOrder: index)
            if !holdTerms.isEmpty { indexSuccessor(index) }
            if orders[index].row.hasPledge { indexPledges(ofOrder: index) }
        }
        for index in payments.presentIndices { updateTimelines(ofPayment: index) { $0.insert($1) } }
        rebuildCancellations()
        events.skip(to: Int(retired.event))
        holds.skip(to: retired.hold)
        orders.skip(to: Int(gone.order))
        payments.skip(to: Int(gone.payment))
        refunds.skip(to: Int(gone.refund))
    }

    /// Whether the row with this number may come next in a table that has `count` positions.
    /// Numbers must rise, and only numbers up to `gone` may be missing. For example, if `gone` is
    /// 5, row 3 may be followed by row 4, 5 or 6, but not by row 7.
    private func follows(_ number: UInt64, _ count: Int, gone: UInt64) -> Bool {
        number > count && (number == UInt64(count) + 1 || number - 1 <= gone)
    }

    /// Throws unless an id names this shard and group. The digest doesn't cover those parts of an
    /// id.
    private func checkIDs(areOwn: Bool) throws(InventoryRestoreError) {
        guard areOwn else { throw .inconsistent("an id of another shard") }
    }

    private mutating func loadEvents(_ rows: [EventRow], _ group: GroupID)
        throws(InventoryRestoreError)
    {
        for row in rows.sorted(by: { $0.number < $1.number }) {
            try checkIDs(
                areOwn: row.content.event.isOf(id, in: group)
                    && row.content.venue.isOf(.system, in: group))
            guard
                follows(UInt64(row.number), events.count, gone: UInt64(retired.event))
            else { throw .inconsistent("event \(row.number) after \(events.count)") }
            let index = EventIndex(number: row.number)
            events.skip(to: index.position)
            let event = EventState(row: row, layout: nil)
            if row.isForgotten {
                _ = forgottenEvents.insert(index)
                // Loading the feed removes the event again if a change mentions it.
                _ = unreferencedEvents.insert(index)
            } else {
                eventsByID.insert(row.content.event.bits, at: index)
                if event.isArchived { eventCounts.archived += 1 } else { eventCounts.live += 1 }
            }
            events.append(event)
            eventsWithoutLayoutCount += 1
        }
    }

    /// - Returns: the slots of the holds that have one, by number.
    private mutating func loadHolds(
        _ pieces: AnySequence<ShardImage>, _ group: GroupID
    ) throws(InventoryRestoreError) -> [UInt64: HoldSlot] {
        var slots: [UInt64: HoldSlot] = [:]
        // Ended holds must be inserted in the order in which they ended. Until all are read, they
        // are kept packed, because there may be millions.
        var packed = EndedHolds()
        var ended: [(at: WallTime, slot: HoldSlot)] = []
        for piece in pieces {
            let rows = piece.holds
            for slot in rows.indices.sorted(by: { rows[$0].number < rows[$1].number }) {
                let row = rows[slot]
                try checkIDs(areOwn: row.id.isOf(id, in: group))
                if !row.status.isLive, row.orderNumber == nil, let end = row.endedAt {
                    ended.append((end, packed.append(row)))
                } else {
                    try loadHold(row, &slots)
                }
            }
        }
        ended.sort { $0.at < $1.at }
        for (_, slot) in ended {
            let row = packed[slot]
            // The hold may outlive its event.
            guard row.eventNumber > 0,
                row.eventNumber <= retired.event || events.contains(row.eventIndex)
            else { throw .inconsistent("hold \(row.number) of event \(row.eventNumber)") }
            holds.insertEnded(row, key: try newKey(of: row))
        }
        return slots
    }

    private mutating func loadHold(
        _ row: HoldRow, _ slots: inout [UInt64: HoldSlot]
    ) throws(InventoryRestoreError) {
        let event = row.eventIndex
        guard events.contains(event), slots[row.number] == nil else {
            throw .inconsistent("hold \(row.number) of event \(row.eventNumber)")
        }
        let slot = holds.insert(HoldRecord(row: row), key: try newKey(of: row))
        slots[row.number] = slot
        if row.status.isOpen { holds.openCount += 1 }
        var claimsSeats = row.status.isLive && !events[event].isArchived
        // A planted bug, which only the simulator can switch on.
        plant(.claimsForgotten) { claimsSeats = false }
        if claimsSeats { updateClaims(of: slot) }
        schedule(slot)
    }

    /// The hold's `KeyHash`. Throws if another hold has the same key or id.
    private func newKey(of row: HoldRow) throws(InventoryRestoreError) -> UInt128 {
        let key = KeyHash.of(row)
        guard holds.slot(ofID: row.id) == nil, holds.slot(ofKey: key) == nil else {
            throw .inconsistent("the id or the key of hold \(row.number) is taken")
        }
        return key
    }

    private mutating func loadSeats(
        _ seats: [(eventNumber: UInt32, images: [SeatImage])], _ slots: [UInt64: HoldSlot]
    ) throws(InventoryRestoreError) {
        for (number, images) in seats {
            let event = EventIndex(number: number)
            guard events.contains(event),
                images.count == events[event].states.count
            else { throw .inconsistent("\(images.count) seats of event \(number)") }
            for (index, image) in images.enumerated() where image != .initial {
                let seat = SeatIndex(UInt32(index))
                let slot = slots[image.holdNumber]
                guard claimFits(image, slot) else {
                    throw .inconsistent(
                        "seat \(index) of event \(number), which hold \(image.holdNumber) has")
                }
                events[event].load(seat, image, claim: slot)
                events[event].seatsHash &+= RowHash.seat(eventNumber: number, seat, image)
            }
        }
    }

    /// Whether the seat's state agrees with the status of the hold that it names.
    private func claimFits(_ image: SeatImage, _ slot: HoldSlot?) -> Bool {
        let status = slot.map { holds[$0].row.status }
        return switch image.state {
        case .available, .blocked: image.holdNumber == 0
        case .held: status == .held
        case .paymentPending: status == .paymentPending
        case .booked: status == .booked
        }
    }

    /// Every live hold must have all of its seats, unless its event is archived.
    private func checkClaims() throws(InventoryRestoreError) {
        for slot in holds.slots where holds[slot].row.status.isLive {
            let row = holds[slot].row
            let event = row.eventIndex
            if events[event].isArchived { continue }
            for seat in row.seats
            where seat.rawValue >= events[event].row.seatCount
                || events[event].claim(of: seat) != slot
                    && !holdTerms.keptSeats(of: row).contains(seat)
            {
                throw .inconsistent("hold \(row.number) lacks seat \(seat.rawValue)")
            }
        }
    }

    private mutating func loadOrders(
        _ rows: [OrderRow], _ slots: [UInt64: HoldSlot], _ group: GroupID, gone: UInt64
    ) throws(InventoryRestoreError) {
        for row in rows.sorted(by: { $0.number < $1.number }) {
            let event = row.eventIndex
            let slot = slots[row.holdNumber]
            try checkIDs(areOwn: row.id.isOf(id, in: group) && row.hold.isOf(id, in: group))
            let isNamedByHold =
                if let slot { holds[slot].row.orderNumber == row.number } else { true }
            guard follows(row.number, orders.count, gone: gone),
                events.contains(event), slot != nil || events[event].isArchived,
                isNamedByHold, rawIndex(of: row.id) == nil
            else { throw .inconsistent("order \(row.number) of hold \(row.holdNumber)") }
            insert(row, holdSlot: slot)
            // An order only stores a holder if its buyer has given it to another user.
            if row.terms?.holder != nil { didHandOver(of: row) }
            if slot == nil { events[event].archivedOrderCount += 1 }
            events[event].orders.append(OrderIndex(number: row.number))
        }
    }

    private mutating func loadPayments(_ rows: [PaymentRow], _ group: GroupID, gone: UInt64)
        throws(InventoryRestoreError)
    {
        for row in rows.sorted(by: { $0.number < $1.number }) {
            try checkIDs(areOwn: row.id.isOf(id, in: group))
            guard follows(row.number, payments.count, gone: gone), orders.contains(row.orderIndex),
                paymentIndex(row.id) == nil
            else { throw .inconsistent("payment \(row.number) of order \(row.orderNumber)") }
            let key = purchaseKey(orders[row.orderIndex].row, row)
            guard paymentIndex(ofPurchase: key) == nil else {
                throw .inconsistent("the key of payment \(row.number) is taken")
            }
            let index = PaymentIndex(number: row.number)
            insert(row, keyHash: key)
            if row.status.isOpen { adjustAwaitedCount(openPayments.insert(index), payment: index) }
            trackSpentToken(of: index)
            schedule(payment: index)
        }
    }

    private mutating func loadRefunds(_ rows: [RefundRow], _ group: GroupID, gone: UInt64)
        throws(InventoryRestoreError)
    {
        for row in rows.sorted(by: { $0.number < $1.number }) {
            try checkIDs(areOwn: row.id.isOf(id, in: group))
            guard follows(row.number, refunds.count, gone: gone),
                payments.contains(row.paymentIndex), refundIndex(row.id) == nil
            else { throw .inconsistent("refund \(row.number) of payment \(row.paymentNumber)") }
            insert(row)
            if row.status == .due { trackDueRefund(row) }
        }
    }

    private mutating func loadPrices(_ rows: [HoldPricesRow]) {
        for row in rows { holdPrices[row.holdNumber] = row }
    }

    private mutating func loadTerms(_ image: TermsImage, _ slots: [UInt64: HoldSlot]) {
        for row in image.holds { insertTerms(row, slots[row.holdNumber]) }
    }

    private mutating func loadFeed(_ rows: [FeedRow], _ eventsOfColdOrders: [UInt32])
        throws(InventoryRestoreError)
    {
        var last: FeedRow?
        for (index, row) in rows.enumerated() {
            guard (last?.index ?? .zero, last?.step ?? 0) <= (row.index, row.step) else {
                throw .inconsistent("change \(row.step) of entry \(row.index)")
            }
            last = row
            loadFeedRow(
                row,
                eventOfColdOrder: index < eventsOfColdOrders.count ? eventsOfColdOrders[index] : 0)
        }
    }

    /// Attaches layouts to events whose venue wasn't known when they were restored.
    mutating func attachLayouts(_ venues: [VenueID: PublishedVenue]) {
        guard eventsWithoutLayoutCount > 0 else { return }
        for index in events.presentIndices where events[index].content == nil {
            guard let venue = venues[events[index].row.content.venue] else { continue }
            events[index].attach(venue.layout)
            eventsWithoutLayoutCount -= 1
        }
    }
}

extension ResourceID {
    /// Whether the id names this shard, in the group that the files belong to.
    func isOf(_ shard: ShardID, in group: GroupID) -> Bool {
        self.shard == shard && self.group == group
    }
}

/// A shard loaded from its file, for `Inventory.adopt`. Several can be loaded at the same time.
package struct RestoredShard: Sendable {
    enum Content: Sendable {
        case system(SystemShard)
        case events(EventShard)
    }

    let shard: ShardID
    let content: Content

    /// The rows must match the digest and the checksum that were stored with them.
    package init(_ image: ShardImage) throws(InventoryRestoreError) {
        var sums = RowSums()
        sums.add(image)
        try self.init(image, sums) { _ in AnySequence(CollectionOfOne(image)) }
    }

    /// The same for an image without its growing tables.
    /// - Parameters:
    ///   - sums: of all pieces, from an earlier pass over them.
    ///   - pieces: the rows of a table, by rising number.
    package init(
        _ image: ShardImage, _ sums: RowSums, pieces: (GrowingTable) -> AnySequence<ShardImage>
    ) throws(InventoryRestoreError) {
        shard = image.shard
        content =
            if shard.isSystem {
                .system(try SystemShard(restoring: image))
            } else {
                .events(try EventShard(restoring: image, sums, pieces))
            }
    }
}

/// Why a shard's file can't be loaded.
package enum InventoryRestoreError: Error, Hashable, Sendable {
    case unknownShard(ShardID)
    /// The rows don't match the digest that was stored with them.
    case digestMismatch(stored: UInt64, computed: UInt64)
    /// The file's index or clock, or a row outside the digest, doesn't match the stored checksum.
    case checksumMismatch(stored: UInt64, computed: UInt64)
    /// Some rows contradict each other.
    case inconsistent(String)
}

extension InventoryRestoreError: CustomStringConvertible {
    package var description: String {
        switch self {
        case .unknownShard(let shard): "the cluster has no shard \(shard.rawValue)"
        case .digestMismatch(let stored, let computed):
            "its rows have the digest \(Hex.encode(computed)), and \(Hex.encode(stored)) was "
                + "stored with them; they were edited by hand, or the disk is faulty"
        case .checksumMismatch(let stored, let computed):
            "its rows have the seal \(Hex.encode(computed)), and \(Hex.encode(stored)) was "
                + "stored with them; they or meta were edited by hand, or the disk is faulty"
        case .inconsistent(let details): "its rows contradict each other: \(details)"
        }
    }
}

extension Inventory {
    /// The highest level of any applied entry. A member that can't read such entries can't rejoin.
    /// The files don't store levels below 9, so a state that was read from such files has level 1.
    package var appliedLevel: FeatureLevel { system.level }
}
