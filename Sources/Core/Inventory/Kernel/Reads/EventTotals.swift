import Primitives

// Sums an event's sales by section and category, so that a page needn't read its orders.
//
// The first read counts the event's orders, in short steps. From then on, each change of a counted
// order corrects the sums, and a read only counts the orders that are new. So an event whose totals
// nobody reads costs nothing. The sums aren't part of the state.

/// Seats of confirmed orders, and their prices in minor units.
package struct SoldSeats: Hashable, Sendable {
    package var count = 0
    package var revenue: Int64 = 0
    package init() {}
}

package struct EventTotals: Sendable {
    package var event: EventContent
    /// In any status.
    package var orderCount = 0
    /// The sections with sold seats, in the layout's order.
    package var sections: [(id: String, sold: SoldSeats)] = []
    /// The event's categories, and then the removed ones with sold seats.
    package var categories: [(id: String, sold: SoldSeats)] = []
    /// Newest first.
    package var latestOrders: [OrderView] = []
    package init(event: EventContent) { self.event = event }
}

/// The sums of an event's first orders.
struct CountedSales: Sendable {
    fileprivate var orderCount = 0
    fileprivate var lastOrder = OrderIndex(number: 0)
    fileprivate var bySection: [Int: SoldSeats] = [:]
    fileprivate var byCategory: [Int: SoldSeats] = [:]

    /// The most seats that one step counts.
    fileprivate static let seatsMax = 4_000
}

extension Inventory {
    /// Takes one step of counting the event's orders, unless cold orders are missing for it.
    package mutating func countSales(of id: EventID) {
        guard let (shard, event) = locate(id) else { return }
        eventShards[shard].beginCountingSales(ofEvent: event)
        guard queries(forTotalsOf: id, latest: 0).isEmpty else { return }
        eventShards[shard].countSales(ofEvent: event)
    }

    /// Nil if the event isn't known, `countSales` has work left, or cold orders are missing.
    package func totals(of id: EventID, latest: Int) -> EventTotals? {
        guard queries(forTotalsOf: id, latest: latest).isEmpty else { return nil }
        var totals = read(id.shard) { shard in
            shard.eventIndex(id).flatMap { shard.totals(ofEvent: $0, latest: latest) }
        }
        let orders = totals?.latestOrders.map { withLinks($0) } ?? []
        totals?.latestOrders = orders
        return totals
    }

    /// For the next step of `countSales`, and after the last one for `totals(of:latest:)`.
    package func queries(forTotalsOf id: EventID, latest: Int) -> [ColdOrderQuery] {
        let needed = read(id.shard) { shard -> Range<Int>? in
            guard let event = shard.eventIndex(id) else { return nil }
            let count = shard.events[event].orderCount
            let counted = shard.events[event].sales?.orderCount ?? 0
            return counted < count
                ? counted..<min(count, counted + ColdOrderQuery.ordersMax)
                : max(0, count - latest)..<count
        }
        guard let needed, !needed.isEmpty else { return [] }
        return queries(
            forOrdersOf: id, skipping: needed.lowerBound, limit: needed.count, mayEndEarly: false)
    }
}

extension EventShard {
    /// A purge removes orders without changing them, so the count then begins anew.
    fileprivate mutating func beginCountingSales(ofEvent event: EventIndex) {
        guard events[event].sales?.orderCount ?? .max > events[event].orderCount else { return }
        events[event].sales = CountedSales()
    }

    fileprivate mutating func countSales(ofEvent event: EventIndex) {
        let first = events[event].sales?.orderCount ?? 0
        var seatsLeft = CountedSales.seatsMax
        for order in events[event].orders.dropFirst(first).prefix(ColdOrderQuery.ordersMax) {
            guard seatsLeft > 0 else { break }
            seatsLeft -= orders[order].row.seats.count
            events[event].sales?.orderCount += 1
            events[event].sales?.lastOrder = order
            addSales(ofOrder: order, times: 1)
        }
    }

    /// Adds a counted order's seats to the sums. `factor` is -1 before a change, and 1 after it.
    mutating func addSales(ofOrder index: OrderIndex, times factor: Int) {
        let event = orders[index].row.eventIndex
        guard let last = events[event].sales?.lastOrder, index <= last,
            orders[index].row.status == .confirmed, let content = events[event].content
        else { return }
        let hold = orders[index].row.holdNumber
        let fares = ownFares(ofHold: hold)
        let firstHold = holdTerms[forRules: hold]?.firstHold ?? hold
        for seat in orders[index].row.seats {
            let section = content.layout.section(of: seat)
            let fare = content.fare(of: seat, atHold: hold, own: fares)
            let price = fare.amount
            events[event].sales?.bySection[section, default: SoldSeats()].count += factor
            events[event].sales?.bySection[section]?.revenue += Int64(factor) * price
            let stated = fare.category.flatMap { content.categories?.number(of: $0) }
            guard
                let category = stated.map({ Int($0) })
                    ?? content.categoryNumber(of: seat, atHold: firstHold)
            else { continue }
            events[event].sales?.byCategory[category, default: SoldSeats()].count += factor
            events[event].sales?.byCategory[category]?.revenue += Int64(factor) * price
        }
    }

    fileprivate func totals(ofEvent index: EventIndex, latest: Int) -> EventTotals? {
        guard let content = events[index].content, let sales = events[index].sales,
            sales.orderCount == events[index].orderCount
        else { return nil }
        var totals = EventTotals(event: content)
        totals.orderCount = sales.orderCount
        totals.sections = sales.bySection.filter { $0.value.count > 0 }.sorted { $0.key < $1.key }
            .map { (content.layout.sections[$0.key].id, $0.value) }
        if let categories = content.categories {
            let present = categories.all.compactMap { categories.number(of: $0.id).map { Int($0) } }
            let removed = sales.byCategory.filter { $1.count > 0 && !present.contains($0) }.keys
            totals.categories = (present + removed.sorted()).map {
                (categories.ids[$0], sales.byCategory[$0] ?? SoldSeats())
            }
        }
        totals.latestOrders = events[index].orders.suffix(latest).reversed().map {
            view(ofOrder: $0)
        }
        return totals
    }
}
