package import Primitives

// Reads the *ledger*, the list of all money that has moved, by time and across all shards. A
// *movement* is one of its rows.
//
// A page is filled in steps, and each step reads up to a *horizon*: the time up to which every
// shard has its movements in memory, and not too many for one step. For example, one shard could go
// on until 14:00, but another would have to load cold orders, which are only in its file, from
// 11:30 on. The step then takes both shards' movements before 11:30.

/// A movement's position in the ledger of all shards.
package struct LedgerPosition: Hashable, Comparable, Sendable {
    package var at: WallTime
    package var entry: UInt64 = 0
    package var shard = ShardID(0)
    package var payment: UInt64 = 0
    /// Among the payment's movements, from 1.
    package var serial: UInt32 = 0

    /// Before all movements of this time.
    package init(at time: WallTime) { at = time }

    package static func < (a: Self, b: Self) -> Bool {
        (a.at, a.entry, a.shard, a.payment, a.serial)
            < (b.at, b.entry, b.shard, b.payment, b.serial)
    }
}

/// A movement as accountants see it.
package struct LedgerEntry: Hashable, Sendable {
    package var position: LedgerPosition
    package var kind: Movement.Kind
    package var amount: Int64
    package var currency, provider, method, reference: String
    package var payment: PaymentID
    package var refund: RefundID?
    package var order: OrderNumber
    package var event: EventID
    /// The name and organization of the API key that handled the money.
    package var seller, sellerOrganization: String?
}

/// A page of the ledger, which is filled in short steps, because the sale shares their thread.
package struct LedgerPage: Sendable {
    package private(set) var entries: [LedgerEntry] = []
    /// Where the next step or page begins. Nil at the end.
    package fileprivate(set) var next: LedgerPosition?
    fileprivate let end: WallTime
    fileprivate let limit: Int
    package fileprivate(set) var isComplete = false

    /// - Parameter end: the first time that is left out.
    package init(from first: LedgerPosition, to end: WallTime? = nil, limit: Int) {
        next = first
        self.end = end ?? WallTime(.max)
        self.limit = limit
    }

    /// The empty page that follows this one.
    package var following: LedgerPage? { next.map { LedgerPage(from: $0, to: end, limit: limit) } }

    /// - Parameter found: everything from `next` up to the horizon.
    fileprivate mutating func add(_ found: [LedgerEntry], upTo horizon: WallTime) {
        let capacity = limit - entries.count
        entries += found.prefix(capacity)
        isComplete = found.count > capacity || horizon >= end
        next =
            found.count > capacity
            ? found[capacity].position : isComplete ? nil : .init(at: horizon)
    }
}

extension Inventory {
    /// How many payments one step takes from each shard.
    private func stepCount(for page: LedgerPage) -> Int {
        max(16, min(page.limit, ColdOrderQuery.ordersMax / shardCount))
    }

    /// The cold orders that must be loaded for the page's next step.
    package func queries(for page: LedgerPage, in organization: String?) -> [ColdOrderQuery] {
        guard let time = page.next?.at, time < page.end else { return [] }
        return queriesInEachShard { shard in
            let end = shard.endOfLoadedMovements(from: time, in: organization)
            var search = ColdOrderSearch(.movements, from: end, count: stepCount(for: page))
            search.organization = organization
            // `end.rank` is the time up to which the movements are in memory. If it is after
            // `time`, the step can make progress without loading anything.
            return end.rank > time.rawValue ? nil : .search(search)
        }
    }

    /// Takes the page's next step.
    package func fill(_ page: inout LedgerPage, in organization: String? = nil) {
        guard let first = page.next else { return }
        let count = stepCount(for: page)
        let ids = shards.dropLast()
        let horizon = ids.compactMap { id in
            read(id) { $0.horizon(after: first.at, count: count, in: organization) }
        }.reduce(page.end, min)
        let found = ids.flatMap { id in
            read(id) { $0.entries(from: first, to: horizon, in: organization) } ?? []
        }
        page.add(found.sorted { $0.position < $1.position }, upTo: horizon)
    }
}

extension EventShard {
    /// The first position from `time` on whose cold orders may not be in memory.
    fileprivate func endOfLoadedMovements(from time: WallTime, in organization: String?)
        -> ColdOrderCursor
    {
        let last = ColdOrderCursor(rank: .max)
        guard !coldOrders.events.isEmpty else { return last }
        // Each completed search has loaded a range of times. Joins the ranges that follow `time`
        // without a gap. A search whose value is nil has reached the end.
        return coldOrders.completedSearches.lazy
            .filter { $0.key.key == .movements && $0.key.organization == organization }
            .sorted { $0.key.first < $1.key.first }
            .reduce(ColdOrderCursor(rank: time.rawValue)) { end, search in
                search.key.first <= end ? max(end, search.value ?? last) : end
            }
    }

    private func marks(from time: WallTime, in organization: String?) -> some Sequence<
        Timeline.Mark
    > {
        (organization.map { timelinesByOrganization[$0] ?? Timeline() } ?? timeline)
            .marks(from: time)
    }

    /// The time up to which one step can read this shard's movements.
    fileprivate func horizon(after time: WallTime, count: Int, in organization: String?) -> WallTime
    {
        let loaded = WallTime(endOfLoadedMovements(from: time, in: organization).rank)
        // The first later time after `count` marks. A step never ends between movements of the same
        // time.
        let beyond = marks(from: time, in: organization).dropFirst(count).first { $0.at > time }
        return min(loaded, beyond?.at ?? loaded)
    }

    fileprivate func entries(from first: LedgerPosition, to end: WallTime, in organization: String?)
        -> [LedgerEntry]
    {
        // A mark is a time at which a payment has a movement.
        let paymentsInRange =
            marks(from: first.at, in: organization).prefix { $0.at < end }.map(\.payment)
        return Set(paymentsInRange).flatMap { index -> [LedgerEntry] in
            guard payments.contains(index) else { return [] }
            let order = orderIndex(ofPayment: index)
            guard isKnown(event: orders[order].row.eventIndex),
                Owner.isVisible(owner(ofOrder: order), to: organization)
            else { return [] }
            return entries(ofPayment: index).filter { $0.position >= first && $0.position.at < end }
        }
    }

    func entries(ofPayment index: PaymentIndex) -> [LedgerEntry] {
        let row = payments[index].row
        let order = orderIndex(ofPayment: index)
        let movements = movements(ofPayment: index)
        let capture = movements.firstIndex { $0.kind == .payment } ?? movements.count
        return zip(movements, (1 as UInt32)...).map { movement, serial in
            // A seller's chargeback may overtake the report of its charge. That report sets the
            // method, and a pay-later order's seller, but earlier rows must not change.
            let isEarly = serial <= capture && row.provider == PaymentRow.external
            let seller = isEarly && row.reservedUntil != nil ? nil : row.seller
            let key = (movement.seller ?? seller).map { Owner($0) }
            let paidBy = isEarly ? "" : row.method
            var position = LedgerPosition(at: movement.at)
            position.entry = movement.entry
            position.shard = id
            position.payment = row.number
            position.serial = serial
            let refundIndex = RefundIndex(number: movement.refund)
            let refund = refunds.contains(refundIndex) ? refunds[refundIndex].row : nil
            let isPayout =
                movement.kind == .payout
                || movement.kind == .refundReturned && isOfFailedPayout(movement)
            let payout = refund?.payouts.first(named: movement.reference)
            let method = payout == nil ? refund?.payoutMethod : payout?.method
            return LedgerEntry(
                position: position, kind: movement.kind, amount: movement.amount,
                currency: currency(ofPayment: index),
                provider: isPayout ? PaymentRow.external : row.provider,
                method: (isPayout ? method ?? movement.formerMethod : nil) ?? paidBy,
                reference: movement.kind == .payment ? row.reference : movement.reference,
                payment: row.id, refund: refund?.id,
                order: OrderNumber(orders[order].row.id),
                event: events[orders[order].row.eventIndex].row.content.event,
                seller: key?.name, sellerOrganization: key?.organization)
        }
    }
}
