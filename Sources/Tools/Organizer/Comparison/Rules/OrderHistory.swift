import CommandSupport

/// Everything that is known about one order, across all restores. The repair sells a lost order
/// again under a new id, and a second restore may lose that order too. So one history can have
/// several ids.
struct OrderHistory {
    typealias Snapshot = ShopRecords.Snapshot

    /// The order's first id.
    let id: String
    private(set) var record: ShopRecords.Order
    /// The order's states from its booking on. Each state has fewer seats, more refunds or another
    /// holder than the one before.
    private(set) var course: [Snapshot] = []
    /// The cluster's order, unless that has failed.
    var current: OrderState?
    /// The cluster's order, if that has failed.
    var failed: OrderState?
    /// The histories of the orders that have replaced some of its seats, oldest first.
    var successors: [String] = []

    /// The order as it must be sold again: as it was booked, or else as it was last reserved.
    var booking: Snapshot { course.first ?? last }
    var first: Snapshot { record.snapshots[0] }
    var last: Snapshot { course.last ?? record.snapshots[record.snapshots.count - 1] }

    init(_ id: String, _ record: ShopRecords.Order) {
        self.id = id
        self.record = record
        extendCourse(by: record.snapshots)
    }

    /// Adds the records of the order that has repeated this one.
    mutating func append(_ other: ShopRecords.Order) {
        record.snapshots += other.snapshots
        record.refunds += other.refunds
        record.settledRefunds += other.settledRefunds
        record.failures += other.failures
        record.disputeClosedAt = record.disputeClosedAt ?? other.disputeClosedAt
        record.creditors += other.creditors
        record.hasGoodwill = record.hasGoodwill || other.hasGoodwill
        record.seller = record.seller ?? other.seller
        extendCourse(by: other.snapshots)
    }

    /// Adds the new states to `course`, except those that a repair has merely gone through again.
    /// If the order went from, and a repair then did the same, the course has
    /// just these two states.
    private mutating func extendCourse(by snapshots: [Snapshot]) {
        for next in snapshots where next.order.isBooked {
            if let last = course.last {
                let (before, after) = (Set(last.order.seats), Set(next.order.seats))
                let hasLessRefunded = next.order.refunded ?? 0 < last.order.refunded ?? 0
                let hasLostSeats = after.isStrictSubset(of: before)
                let isUpdate = after == before && next.isFinal && !(hasLessRefunded && last.isFinal)
                guard hasLostSeats || isUpdate else { continue }
                // A snapshot from a refund's change isn't final, so the complete state replaces it.
                if after == before, !last.isFinal { course.removeLast() }
            }
            course.append(next)
        }
    }

    /// The person who gets the refund for the change at this time. That is the creditor of the
    /// first refund from then on, because the refund becomes due a moment later if another event's
    /// payment has the money.
    func creditor(at: RecordedTime) -> Holder? {
        record.creditors.filter { $0.at >= at }.min { $0.at < $1.at }?.holder
    }
}

extension [OrderHistory] {
    /// Oldest first, and then by id. It sorts only the keys, because a history is slow to copy.
    func sorted(byTime time: (OrderHistory) -> Stamp) -> [OrderHistory] {
        enumerated().map { (time($1), $1.id, $0) }.sorted(by: <).map { self[$0.2] }
    }
}

/// Finds the order that repeats a lost one. It has another id, so these facts must identify it:
///
/// | the lost order | its repetition has |
/// |---|---|
/// | was an exchange or a reissue | replaced the same seats of the same order |
/// | was paid for | the same seats and the same reference, or the lost order's id as reference |
/// | was free, or is to be paid later | the same seats and the same user |
struct OrderMatcher {
    /// Something that a lost order and its repetition have in common.
    private enum Fact: Hashable {
        case exchange(event: String, former: String, seats: [String])
        case paid(event: String, reference: String, seat: String)
        case unpaid(event: String, seat: String)
        /// The lost order's id, or its charge's id, which the repetition has as its reference.
        case named(String)

        var isPaid: Bool { if case .paid = self { true } else { false } }
        var isUnpaid: Bool { if case .unpaid = self { true } else { false } }
    }

    private(set) var histories: [String: OrderHistory] = [:]
    /// For each order's id, the first id of its history.
    private(set) var origins: [String: String] = [:]
    /// The ids of the histories that have each fact.
    private var index: [Fact: [String]] = [:]
    /// For each history, the eras in which it has an order. An era is the period between two
    /// restores, and a history has at most one order in each.
    private var eras: [String: Set<UInt32>] = [:]
    /// The references that several orders of an event have, such as `box office: cash`.
    private var sharedReferences: Set<[String]> = []
    /// The seats that each order has exchanged, because it no longer lists them.
    private var exchangedSeats: [String: [String]] = [:]
    private let books: ClusterBooks

    /// - Parameter chargeIDs: the provider's charge id for each payment. An order that staff have
    ///   sold again by hand has that id as its reference.
    init(_ shop: ShopRecords, _ books: ClusterBooks, chargeIDs: [String: String]) {
        self.books = books
        let all = books.ordersByAge
        let recorded = shop.orders.map(OrderHistory.init).sorted(byTime: \.first.stamp)
        for exchange in (all + recorded.map(\.booking.order)).compactMap(\.exchange) {
            exchangedSeats[exchange.order, default: []] += exchange.seats
        }
        findSharedReferences(in: all.map { ($0, nil) })
        findSharedReferences(in: recorded.map { ($0.booking.order, $0.booking.stamp.history) })
        findSharedReferences(amongBookings: recorded.map(\.booking).filter(\.isBooking))
        // An exchange is identified by the order that it replaces, so that order is matched first.
        // If an earlier repair has made that order, the records may lack it or have only its last
        // changes.
        let byID = Dictionary(recorded.map { ($0.id, $0) }) { first, _ in first }
        var seen: Set<String> = []
        for newest in recorded.map(\.id) + all.map(\.id) {
            let chain = sequence(first: newest) {
                (byID[$0]?.booking.order ?? books.orders[$0])?.exchange?.order
            }
            for id in Array(chain.prefix { seen.insert($0).inserted }).reversed() {
                if let history = byID[id] {
                    add(history, chargeIDs)
                } else if let order = books.orders[id] {
                    attachIfRepetition(order)
                }
            }
        }
        for history in recorded where histories[history.id] != nil {
            guard history.booking.order.isBooked, let former = history.booking.order.exchange?.order
            else { continue }
            histories[origins[former] ?? former]?.successors.append(history.id)
        }
    }

    private mutating func findSharedReferences(in orders: [(order: OrderState, era: UInt32?)]) {
        var seen: Set<[String]> = []
        for (order, era) in orders {
            guard let reference = order.payment?.reference else { continue }
            if !seen.insert([order.event, reference, "\(era ?? 0)"]).inserted {
                sharedReferences.insert([order.event, reference])
            }
        }
    }

    /// Finds the references that several sales share. A repair sells the same seats again, so
    /// bookings with the same reference and other seats are separate sales, even across a restore.
    private mutating func findSharedReferences(amongBookings bookings: [ShopRecords.Snapshot]) {
        var firstSeats: [[String]: Set<String>] = [:]
        for order in bookings.map(\.order) {
            guard let reference = order.payment?.reference else { continue }
            let key = [order.event, reference]
            let seats = Set(order.listedSeats)
            if firstSeats[key, default: seats] != seats { sharedReferences.insert(key) }
            firstSeats[key] = firstSeats[key] ?? seats
        }
    }

    /// Attaches the order to the history of the lost order that it repeats, if there is one.
    /// - Parameter order: an order that the cluster has, and the shop's records don't.
    private mutating func attachIfRepetition(_ order: OrderState) {
        guard order.status != .failed || order.payment?.isPayLater == true else { return }
        let buyer = books.paymentsByOrder[order.id]?.first?.buyer
        let isRecent = books.feed.recent.contains(order.id)
        let origin = match(order, users: [order.user, buyer ?? order.user]) { lost in
            lost.current == nil && (isRecent || order.createdAt >= lost.booking.stamp.at)
        }
        if let origin { attach(order.id, to: origin) }
    }

    /// Adds a recorded order, either to the history that it repeats or as a new history.
    private mutating func add(_ new: OrderHistory, _ chargeIDs: [String: String]) {
        let order = new.booking.order
        let era = new.booking.stamp.history
        // The records may begin after a handover, but the cluster knows who has paid.
        let buyers = (books.paymentsByOrder[new.id] ?? []).map(\.buyer)
        let users = new.record.snapshots.map(\.order.user) + buyers
        let origin = match(order, users: users) { [eras, books] earlier in
            // An order can't repeat another order of the same era, because no restore lies between
            // them.
            if let era, eras[earlier.id]?.contains(era) == true { return false }
            return earlier.current == nil || books.orders[new.id] == nil
        }
        if let origin { histories[origin]?.append(new.record) } else { histories[new.id] = new }
        let id = origin ?? new.id
        attach(new.id, to: id)
        if let era { eras[id, default: []].insert(era) }
        let names = [new.id, chargeIDs[order.payment?.id ?? ""]].compactMap(\.self)
        for fact in facts(of: order) + names.map(Fact.named) {
            index[fact, default: []].append(id)
        }
    }

    private mutating func attach(_ id: String, to origin: String) {
        origins[id] = origin
        guard let order = books.orders[id] else { return }
        if order.status == .failed {
            histories[origin]?.failed = order
        } else {
            histories[origin]?.current = order
        }
    }

    private func facts(of order: OrderState) -> [Fact] {
        let event = books.replacements[order.event] ?? order.event
        let seats = order.listedSeats + (exchangedSeats[order.id] ?? [])
        var facts: [Fact] = []
        if let exchange = order.exchange, order.isBooked {
            let former = origins[exchange.order] ?? exchange.order
            facts.append(.exchange(event: event, former: former, seats: exchange.seats.sorted()))
        }
        if let reference = order.payment?.reference, order.isBooked {
            facts += seats.map { .paid(event: event, reference: reference, seat: $0) }
        }
        if order.exchange == nil, order.payment?.isPayLater ?? true {
            facts += seats.map { .unpaid(event: event, seat: $0) }
        }
        return facts
    }

    /// The oldest history that the order may repeat.
    private func match(
        _ order: OrderState, users: [String], where isPossible: (OrderHistory) -> Bool
    ) -> String? {
        let reference = order.payment?.isExternal == true ? order.payment?.reference : nil
        let isShared =
            order.payment?.method == .cash
            || sharedReferences.contains([order.event, reference ?? ""])
        for fact in facts(of: order) + [reference.map(Fact.named)].compactMap(\.self) {
            // A seat or a shared reference identifies an order only together with its user.
            let isWeak = fact.isUnpaid || fact.isPaid && isShared
            for id in index[fact] ?? [] {
                guard let lost = histories[id], isPossible(lost) else { continue }
                if !isWeak { return id }
                let booking = lost.booking.order
                // An unpaid seat matches only if both orders could be one pay-later order, or both
                // are free.
                let isAlike =
                    fact.isPaid || booking.isPayLater && order.payment != nil
                    || booking.isBooked && booking.payment == nil && order.payment == nil
                if isAlike, lost.current == nil,
                    lost.record.snapshots.contains(where: { users.contains($0.order.user) })
                {
                    return id
                }
            }
        }
        return nil
    }
}
