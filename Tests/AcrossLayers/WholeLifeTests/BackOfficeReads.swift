import Primitives
import Testing

@testable import Inventory
@testable import SeatStore

/// Compares the reads that use an index with a plain scan of all orders.
struct BackOfficeReads {
    /// The node under test. It may lack cold orders.
    var node: Inventory
    private let files: Files?
    private let whole: Inventory
    private let events: [EventID]
    private let all: [OrderMoney]

    /// - Parameters:
    ///   - whole: the same state as `node`, with all orders in memory.
    ///   - files: has the cold orders.
    init(_ node: Inventory, like whole: Inventory, events: [EventID], files: Files? = nil) {
        (self.node, self.whole, self.files) = (node, whole, files)
        self.events = Set(events).sorted().filter { whole.stage(of: $0) != nil }
        all = self.events.flatMap {
            whole.orders(
                ofEvent: $0, skipping: 0, status: nil, limit: .max, hasSeats: false,
                hasMovements: true)?.orders ?? []
        }
    }

    /// Every text that names one of the orders.
    var texts: Set<String> { Set(all.flatMap(names)) }

    private func names(of money: OrderMoney) -> [String] {
        let order = money.order
        let annotations = order.terms?.annotations
        var names = [order.id.text, OrderNumber(order.id).text, order.user]
        names += [annotations?.reference ?? "", annotations?.holder?.email?.uppercased() ?? ""]
        names += order.payments.map(\.id.text) + money.refunds.map(\.id.text)
        names += order.seats.map { order.code(of: $0).text } + references(of: money)
        return names.filter { !$0.isEmpty }
    }

    /// After a reissue or an exchange, earlier orders have the money.
    private func inheritedReferences(of money: OrderMoney) -> [String] {
        guard money.order.confirmedAt != nil, let id = money.order.terms?.exchange?.order,
            let former = all.first(where: { $0.order.id == id })
        else { return [] }
        return references(of: former) + inheritedReferences(of: former)
    }

    private func references(of money: OrderMoney) -> [String] {
        let payouts = money.refunds.flatMap { refund in
            whole.read(refund.id.shard) { $0.refundIndex(refund.id).map($0.payouts) } ?? []
        }
        return money.order.payments.map(\.reference) + money.refunds.map(\.reference)
            + payouts.map(\.reference)
            + money.movements.filter { $0.refund != nil }.map(\.reference)
    }

    private mutating func load(_ needs: (Inventory) -> [ColdOrderQuery]) throws {
        while let query = needs(node).first {
            node.load(try #require(files).shard.answer(query))
        }
    }

    /// Reads page by page, and evicts in between.
    mutating func search(_ text: String) throws -> [OrderID] {
        var (found, after) = ([OrderID](), OrderPosition?.none)
        while true {
            let lookup = OrderLookup(text, after: after, limit: 7)
            try load { $0.queries(for: lookup, in: nil) }
            node.indexOrders()
            guard let page = node.orders(foundBy: lookup, in: nil) else { continue }
            node.evict(atMost: .max)
            found += page.prefix(7).map(\.id)
            guard page.count > 7 else { return found }
            after = OrderPosition(createdAt: page[6].createdAt, order: page[6].id)
        }
    }

    /// - Parameter texts: may include some that no order has any more.
    mutating func expectSearches(for texts: [String]) throws {
        let named = all.sorted {
            ($0.order.createdAt, $0.order.id) > ($1.order.createdAt, $1.order.id)
        }
        .map { (id: $0.order.id, names: Set(names(of: $0)), others: inheritedReferences(of: $0)) }
        for text in texts {
            // A code finds its order for ever, also after the order has lost that seat.
            let isFormerCode =
                TicketCode(text) != nil && !named.contains { $0.names.contains(text) }
            // Safe to skip: the model doesn't know which order had the code.
            guard !isFormerCode else { continue }
            let found = try search(text)
            let isOnOnePage = named.count { $0.names.contains(text) } <= 7
            // A page has the successors only of the orders that it has looked at.
            let scanned = named.filter {
                $0.names.contains(text)
                    || $0.others.contains(text) && (isOnOnePage || found.contains($0.id))
            }
            #expect(found == scanned.map(\.id), "\(text)")
        }
    }

    mutating func expectTotalsAndFilters() throws {
        let owed = whole.openRefunds(OpenRefundQuery(after: nil, limit: .max), in: nil).rows
        for event in events {
            let orders = all.map(\.order).filter { $0.event.content.event.event == event }
            try expectTotals(of: event, orders)
            let pending = node.orders(ofEvent: event, skipping: 0, status: .pending, limit: .max)
            #expect(
                pending?.orders.map(\.order.id) == orders.filter { $0.status == .pending }.map(\.id)
            )
            try expectOwed(owed.filter { $0.event.event.event == event }.map(\.refund)) {
                $0.event = event
            }
        }
        for order in Set(owed.compactMap(\.refund.creditor?.order)) {
            try expectOwed(owed.map(\.refund).filter { $0.creditor?.order == order }) {
                $0.order = order
            }
        }
    }

    private mutating func expectTotals(of event: EventID, _ orders: [OrderView]) throws {
        var totals: EventTotals?
        while totals == nil {
            try load { $0.queries(forTotalsOf: event, latest: 2) }
            node.countSales(of: event)
            totals = node.totals(of: event, latest: 2)
        }
        let sold = orders.filter { $0.status == .confirmed }
        #expect(totals?.orderCount == orders.count)
        #expect(totals?.latestOrders.map(\.id) == orders.suffix(2).reversed().map(\.id))
        let sums = totals?.sections.map(\.sold) ?? []
        #expect(sums.reduce(0) { $0 + $1.count } == sold.reduce(0) { $0 + $1.seats.count })
        #expect(sums.reduce(0) { $0 + $1.revenue } == sold.reduce(0) { $0 + $1.amount })
    }

    /// A node without an index goes through all of the event's orders.
    func expectHistories(at event: EventID) {
        var scanning = node
        scanning.eventShards[0].lookupIndex = LookupIndex()
        for seat in (0..<Sale.rowCount * Sale.seatsInRow).map(SeatIndex.init(_:)) {
            #expect(
                node.history(of: seat, at: event)?.moments
                    == scanning.history(of: seat, at: event)?.moments)
        }
    }

    private mutating func expectOwed(
        _ scanned: [OpenRefund], narrow: (inout OpenRefundQuery) -> Void
    ) throws {
        var query = OpenRefundQuery(after: nil, limit: .max)
        narrow(&query)
        try load { $0.queries(for: query, in: nil) }
        #expect(node.openRefunds(query, in: nil).rows.map(\.refund.id) == scanned.map(\.id))
    }
}
