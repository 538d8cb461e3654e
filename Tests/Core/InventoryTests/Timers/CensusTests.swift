import Inventory
import Primitives
import Testing

/// Compares what timers and gauges read with plain scans of the stored rows.
@Suite struct CensusTests {
    @Test func censusAndCountersAgreeWithAPlainScanThroughRandomSeasons() throws {
        var seen: Set<String> = []
        for seed in 1...3 as ClosedRange<UInt64> {
            var season = RandomSeason(seed: seed)
            for step in 1...300 {
                season.step()
                // Safe to skip: `seen` is checked below.
                guard step.isMultiple(of: 4) else { continue }
                season.pass(.zero)
                let scan = season.world.scannedTotals
                try #require(season.world.census().sorted == scan, "seed \(seed), step \(step)")
                try season.world.expectCountersToMatchRows()
                seen.formUnion(scan.namesOfNonzeroFields + season.world.stages)
                if scan.features.waitingWishes > 0 { seen.insert("wishes") }
                if scan.features.queues.waiting > 0 { seen.insert("queues") }
                if step.isMultiple(of: 40) { season.world.inventory = try season.world.restored() }
            }
        }
        // Otherwise the seasons have proved nothing about a field.
        let fields = Mirror(reflecting: InventoryTotals()).children.compactMap(\.label)
        let wanted = fields + ["wishes", "queues", "archived", "forgotten", "purged"]
        #expect(Set(wanted).subtracting(seen) == ["unbalancedEvents"])
    }

    @Test func censusEndsAndCountsEachRefundOnceWhileNewOnesBecomeDue() throws {
        var (world, event) = World.withEvent()
        func oweRefund() throws {
            _ = world.cancel(try world.paid(event, [0], user: "\(world.index)"))
        }
        for _ in 0..<5 { try oweRefund() }
        var census = Census()
        var results: [Int] = []
        for _ in 0..<3 {
            let totals = census.advance(in: world.inventory, at: world.now, rowsMax: 3) { _ in false
            }
            if let totals { results.append(totals.refundsAtProvider) }
            for _ in 0..<4 { try oweRefund() }
        }
        #expect(results == [5])
    }

    @Test func leaderFindsTheNextLapseAmongMoreWishListsThanOneCheckLooksAt() throws {
        var (world, first) = World.withEvent()
        let events = try (0..<140).map { _ in
            var event = world.newEvent("\(world.bits())")
            event.event = EventID(beside: first, bits: world.bits())
            try #require(world.apply(event).tag == "event")
            world.setWishes(event.event)
            return event.event
        }
        for event in [events[0], events[70], events[139]] {
            let end = world.now + .seconds(100)
            _ = world.block(event, [4, 9])
            _ = try world.wished(event, "u", SeatPick(quantity: 5, isTogether: true), until: end)
            _ = world.nextDue(event)
            #expect([world.nextDue(event), world.nextDue(event)] == [end, end])
            world.pass(.seconds(100))
        }
    }
}

extension InventoryTotals {
    fileprivate var namesOfNonzeroFields: [String] {
        zip(Mirror(reflecting: self).children, Mirror(reflecting: InventoryTotals()).children)
            .compactMap { "\($0.value)" == "\($1.value)" ? nil : $0.label }
    }
}

extension World {
    private static func isBlocked(_ refund: RefundID) -> Bool { refund.bits.isMultiple(of: 3) }

    /// The result of a census in steps of three rows.
    fileprivate func census() -> InventoryTotals {
        var census = Census()
        while true {
            let totals = census.advance(
                in: inventory, at: now, rowsMax: 3, isBlocked: Self.isBlocked)
            if var totals {
                totals.eventsInPast = totals.eventsInPast.sorted { $0.id < $1.id }
                return totals
            }
        }
    }

    fileprivate var stages: [String] {
        tables.shards.values.flatMap { shard in
            shard.events.values.map {
                $0.isForgotten ? "forgotten" : $0.archivedAt == nil ? "live" : "archived"
            } + (shard.retired.event > 0 ? ["purged"] : [])
        }
    }

    fileprivate var scannedTotals: InventoryTotals {
        var totals = InventoryTotals()
        (totals.money, totals.unbalancedEvents) = inventory.ledger()
        totals.features.queues = inventory.queueCounts
        for shard in tables.shards.values {
            for row in shard.events.values where row.archivedAt == nil { scan(row, into: &totals) }
            for row in shard.payments.values where row.status.isOpen {
                if row.provider != PaymentRow.external { totals.paymentsAtProvider += 1 }
                if row.deadlineRule == .reported { totals.overduePayments += 1 }
            }
            for row in shard.refunds.values where row.status == .due {
                if let payment = shard.payments[row.paymentNumber] {
                    scan(row, of: payment, into: &totals)
                }
            }
        }
        totals.eventsInPast.sort { $0.id < $1.id }
        return totals.sorted
    }

    private func scan(_ row: EventRow, into totals: inout InventoryTotals) {
        let event = row.content
        totals.ownersOfLiveEvents.insert(event.owner)
        totals.features.waitingWishes += (try? inventory.wishes(of: event.event))?.waitingCount ?? 0
        if let offset = event.utcOffsetSeconds, ![.ended, .cancelled].contains(row.terms?.status),
            inventory.clock < event.startsAt
        {
            totals.meantStarts.append(
                .init(
                    venue: event.venue, owner: event.owner, time: event.startsAt,
                    utcOffsetSeconds: offset))
        }
        guard let since = row.dateHistory?.movedIntoPastAt, row.terms?.status != .cancelled,
            inventory.counts(of: event.event)?.booked != 0
        else { return }
        totals.eventsInPast.append(
            .init(id: event.event, name: event.name, owner: event.owner, since: since))
    }

    private func scan(_ row: RefundRow, of payment: PaymentRow, into totals: inout InventoryTotals)
    {
        let owner = inventory.owner(of: row.id) ?? "nobody"
        let wait = inventory.openRefund(row.id)?.wait
        if payment.provider == PaymentRow.external {
            totals.refundsByHand += 1
            if now - row.createdAt >= Self.day, wait != .dispute { totals.overduePayouts += 1 }
            return
        }
        if row.failedAt == nil { totals.refundsAtProvider += 1 }
        if Self.isBlocked(row.id), wait != .dispute { totals.ownersOfBlockedRefunds.insert(owner) }
        if wait == .dispute, payment.disputes.isEmpty {
            totals.ownersOfUnexplainedRefunds.insert(owner)
        } else if wait == .payout || wait == .review {
            totals.refundsByHand += 1
            totals.ownersOfBouncedRefunds.insert(owner)
        }
    }

    /// Call this after the leader's expiry steps, which must have left nothing that is due.
    fileprivate func expectCountersToMatchRows() throws {
        for shard in tables.shards.values {
            for row in shard.events.values {
                #expect(row.scheduledCancellation.map { $0.at > now } ?? true)
                let isInFeed = shard.feed.contains {
                    shard.orders[$0.orderNumber]?.eventNumber ?? UInt32($0.subjectNumber)
                        == row.number
                }
                #expect(isInFeed || !row.isForgotten)
            }
            let waiting = shard.features.wishes.wishes.filter { $0.status == .waiting }
            #expect(waiting.allSatisfy { $0.validUntil.map { $0 > now } ?? true })
        }
        let rowBytes = tables.shards.values.map {
            $0.features.queues.places.count * MemoryLayout<QueuePlaceRow>.stride
                + $0.features.wishes.wishes.count * MemoryLayout<WishRow>.stride
        }
        let rest =
            inventory.reservedBytes - inventory.activeHolds * 2_048 - 3 * (rowBytes.max() ?? 0)
        #expect(0...inventory.endedHoldBytes ~= rest)
        expectColdOrderCountToFollowTheRows()
    }

    /// Makes a copy's archived orders cold, and then purges them one by one.
    private func expectColdOrderCountToFollowTheRows() {
        var copy = inventory
        var count = 0
        for (id, shard) in tables.shards where !id.isSystem {
            _ = copy.makeOrdersCold(in: id, atMost: .max)
            for row in shard.events.values where row.archivedAt != nil {
                let step = RetireEvent(event: row.content.event, ageMinSeconds: 0, limit: 1)
                // This level purges orders even while the feed mentions them.
                copy.beginEntry(copy.largestAppliedIndex.next, stamp: now, level: .v2)
                _ = copy.apply(.shard(id, .purgeEvent(step)))
                copy.endEntry()
            }
            for change in copy.takeDelta(of: id, idle: .skip)?.changes.coldOrders.orders ?? [] {
                if case .makeCold = change { count += 1 } else { count -= 1 }
            }
        }
        #expect(copy.coldOrderCount == count)
    }
}

extension InventoryTotals {
    /// A census lists the starts in no particular order.
    fileprivate var sorted: Self {
        var totals = self
        totals.meantStarts.sort { "\($0)" < "\($1)" }
        return totals
    }
}
