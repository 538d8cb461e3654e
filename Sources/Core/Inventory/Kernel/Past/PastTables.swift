import Primitives

/// The shelf of a file that only exists as a value.
struct PastTables: Sendable {
    /// By number.
    private(set) var orders: [UInt64: PastOrder] = [:]
    private var events: [UInt32: PastEvent] = [:]

    mutating func applyPastChanges(_ changes: RowChanges) {
        for change in changes.past.orders {
            switch change {
            case .shelve(let past): orders[past.order.number] = past
            case .unshelve(let past): orders[past.order.number] = nil
            }
        }
        for row in changes.past.events { events[row.number] = row }
        for number in changes.forgottenEvents { events[number] = nil }
    }

    /// Replaces the image's shelved rows with their sums.
    func leaveOut(of image: inout ShardImage) {
        let holds = Set(orders.values.map(\.order.holdNumber))
        let refunds = Set(orders.values.flatMap(\.refunds).map(\.number))
        image.orders.removeAll { orders[$0.number] != nil }
        image.payments.removeAll { orders[$0.orderNumber] != nil }
        image.refunds.removeAll { refunds.contains($0.number) }
        image.terms.holds.removeAll { holds.contains($0.holdNumber) }
        image.holdPrices.removeAll { holds.contains($0.holdNumber) }
        image.pastEvents = events.values.sorted { $0.number < $1.number }
        image.pastEventsOfFeed = image.feed.map { orders[$0.orderNumber]?.order.eventNumber ?? 0 }
    }
}

/// A file's index and rows of shelved orders.
package protocol PastFile {
    associatedtype Fault: Error
    /// The positions of the orders that are found, rising.
    func cursors(_ search: PastSearch) throws(Fault) -> [PastCursor]
    /// The numbers of the event's shelved orders, rising.
    func numbers(ofEvent event: UInt32) throws(Fault) -> [UInt64]
    /// - Parameter numbers: of shelved orders, rising.
    func orders(_ numbers: [UInt64]) throws(Fault) -> [PastOrder]
}

extension PastFile {
    package func answer(_ query: PastQuery) throws(Fault) -> PastAnswer {
        var answer = PastAnswer(query)
        var wanted: Set<UInt64> = []
        switch query.subject {
        case .list(let event): answer.numbers = try numbers(ofEvent: event)
        case .orders(let numbers): wanted = Set(numbers)
        case .search(var search):
            let count = search.count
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

extension PastTables: PastFile {
    func cursors(_ search: PastSearch) -> [PastCursor] {
        let all = orders.flatMap { number, past in
            let ranks =
                search.key == .movements
                ? past.movementTimes.map(\.rawValue)
                : past.keys.filter { $0.key == search.key }.map(\.rank)
            return ranks.map { PastCursor(rank: $0, order: number) }
        }
        return Array(all.filter { $0 >= search.first }.sorted().prefix(search.count))
    }

    func numbers(ofEvent event: UInt32) -> [UInt64] {
        orders.filter { $0.value.order.eventNumber == event }.keys.sorted()
    }

    func orders(_ numbers: [UInt64]) -> [PastOrder] {
        numbers.map { number in
            guard let past = orders[number] else {
                invariantFailure("order \(number) isn't shelved")
            }
            return past
        }
    }
}
