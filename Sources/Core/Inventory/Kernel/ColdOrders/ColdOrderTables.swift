import Primitives

// How a file answers queries for *cold orders*, which are orders of archived events that a node
// loads only when they are needed. `ColdOrderFile` is what a file must provide.

/// The cold orders of a file that is only simulated in memory.
struct ColdOrderTables: Sendable {
    /// By number.
    private(set) var orders: [UInt64: ColdOrder] = [:]
    private var events: [UInt32: ColdOrderTotals] = [:]

    mutating func applyColdOrderChanges(_ changes: RowChanges) {
        for change in changes.coldOrders.orders {
            switch change {
            case .makeCold(let cold): orders[cold.order.number] = cold
            case .makeHot(let cold): orders[cold.order.number] = nil
            }
        }
        for row in changes.coldOrders.events { events[row.number] = row }
        for number in changes.forgottenEvents { events[number] = nil }
    }

    /// Removes the cold orders' rows from the image, and adds their events' totals, as a real file
    /// does at startup.
    func leaveOut(of image: inout ShardImage) {
        let holds = Set(orders.values.map(\.order.holdNumber))
        let refunds = Set(orders.values.flatMap(\.refunds).map(\.number))
        image.orders.removeAll { orders[$0.number] != nil }
        image.payments.removeAll { orders[$0.orderNumber] != nil }
        image.refunds.removeAll { refunds.contains($0.number) }
        image.terms.holds.removeAll { holds.contains($0.holdNumber) }
        image.holdPrices.removeAll { holds.contains($0.holdNumber) }
        image.coldOrderTotals = events.values.sorted { $0.number < $1.number }
        image.coldOrderEventsOfFeed = image.feed.map {
            orders[$0.orderNumber]?.order.eventNumber ?? 0
        }
    }
}

/// A file's index and rows of cold orders.
package protocol ColdOrderFile {
    associatedtype Failure: Error
    /// The positions of the orders that are found, rising.
    func cursors(_ search: ColdOrderSearch) throws(Failure) -> [ColdOrderCursor]
    /// The numbers of the event's cold orders, rising.
    func numbers(ofEvent event: UInt32) throws(Failure) -> [UInt64]
    /// - Parameter numbers: of cold orders, rising.
    func orders(_ numbers: [UInt64]) throws(Failure) -> [ColdOrder]
}

extension ColdOrderFile {
    /// Finds the orders that the query asks for, and all orders that exchanges link them with.
    package func answer(_ query: ColdOrderQuery) throws(Failure) -> ColdOrderAnswer {
        var answer = ColdOrderAnswer(query)
        var wanted: Set<UInt64> = []
        switch query.subject {
        case .list(let event): answer.numbers = try numbers(ofEvent: event)
        case .orders(let numbers): wanted = Set(numbers)
        case .search(var search):
            let count = search.count
            // Asks for one more, to learn where the next search begins.
            search.count += 1
            let found = try cursors(search)
            wanted = Set(found.prefix(count).map(\.order))
            answer.next = found.dropFirst(count).first
        }
        var seen = wanted
        while !wanted.isEmpty {
            let found = try orders(wanted.sorted())
            answer.orders += found
            wanted = Set(found.flatMap(\.linked)).subtracting(seen)
            seen.formUnion(wanted)
        }
        answer.orders.sort { $0.order.number < $1.order.number }
        return answer
    }
}

extension ColdOrderTables: ColdOrderFile {
    func cursors(_ search: ColdOrderSearch) -> [ColdOrderCursor] {
        let all = orders.flatMap { number, cold in
            let keys = search.key.kind == .text ? cold.lookupKeys : cold.keys
            let ranks =
                search.key == .movements
                ? cold.movementTimes.map(\.rawValue)
                : keys.filter { $0.key == search.key }.map(\.rank)
            return ranks.map { ColdOrderCursor(rank: $0, order: number) }
        }
        return Array(all.filter { $0 >= search.first }.sorted().prefix(search.count))
    }

    func numbers(ofEvent event: UInt32) -> [UInt64] {
        orders.filter { $0.value.order.eventNumber == event }.keys.sorted()
    }

    func orders(_ numbers: [UInt64]) -> [ColdOrder] {
        numbers.map { number in
            guard let cold = orders[number] else {
                invariantFailure("order \(number) isn't shelved")
            }
            return cold
        }
    }
}
