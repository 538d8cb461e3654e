package import Primitives

// The records that pass between a shard and its file for *cold orders*. These are orders of
// archived events that a node keeps in the file, and loads only when they are needed. The file
// indexes them by keys such as their ids and their holder, and stores totals for each event. None
// of this is part of the replicated state, so it differs between nodes. `ColdOrderCache.swift` has
// an example.

/// An order of an archived event, with all rows that belong to it.
package struct ColdOrder: Sendable {
    package var order: OrderRow
    package var payments: [PaymentRow] = []
    package var refunds: [RefundRow] = []
    package var terms: HoldTermsRow?
    package var prices: HoldPricesRow?
    /// The numbers of the orders whose seats it has replaced, or that have replaced its seats. The
    /// rules follow these links, so linked orders leave and enter memory together.
    package var linked: [UInt64] = []
    package init(_ order: OrderRow) { self.order = order }

    /// About the memory that an order without texts takes.
    package static let bytesMin = 1_024

    /// Its part of the shard's digest.
    package var digest: UInt64 {
        var sum = RowHash.order(order)
        for row in payments { sum &+= RowHash.payment(row) }
        for row in refunds { sum &+= RowHash.refund(row) }
        return sum &+ (terms.map(RowHash.holdTerms) ?? 0) &+ (prices.map(RowHash.holdPrices) ?? 0)
    }

    /// The checksum that the file stores.
    package func checksum(digest: UInt64) -> UInt64 {
        var hash = RowHash.start(81, digest)
        for number in linked { hash.combine(number) }
        return hash.value
    }

    /// Whether all ids name this shard and group. The checksum doesn't cover those parts of an id.
    package func isOf(_ shard: ShardID, in group: GroupID) -> Bool {
        order.id.isOf(shard, in: group) && order.hold.isOf(shard, in: group)
            && payments.allSatisfy { $0.id.isOf(shard, in: group) }
            && refunds.allSatisfy { $0.id.isOf(shard, in: group) }
    }

    /// The keys that find the order. Each comes with a *rank*, which sorts the orders that share
    /// the key.
    package var keys: [(key: ColdOrderKey, rank: Int64)] {
        let ids =
            [
                ColdOrderKey(order.id), ColdOrderKey(order.hold),
                ColdOrderKey(number: order.number), ColdOrderKey(event: order.eventNumber),
            ]
            + payments.map { ColdOrderKey($0.id) } + refunds.map { ColdOrderKey($0.id) }
        let seats = order.seats + order.cancelledSeats + order.moves.flatMap(\.seats)
        let ofSeats = Set(seats + (terms?.exchangedSeats ?? [])).map {
            ColdOrderKey(event: order.eventNumber, seat: $0)
        }
        let ofSubjects = (terms?.allSubjects?.users ?? []).map {
            (ColdOrderKey(.subject, $0), Int64(order.holdNumber))
        }
        return (ids + ofSeats).map { ($0, 0) } + ofSubjects
            + [(ColdOrderKey(holder: order.holder), order.createdAt.rawValue)]
    }
}

/// A key of the index of cold orders.
package struct ColdOrderKey: Hashable, Sendable {
    /// Raw values are those in the database column.
    package enum Kind: UInt8, Sendable {
        case order = 0
        case payment = 1
        case refund = 2
        case hold = 3
        /// The user who has the order. Ranked by the order's creation.
        case holder = 4
        /// A user whose personal data the order may have. Ranked by the hold's number.
        case subject = 5
        case event = 6
        /// A seat that the order has, had, or has replaced.
        case seat = 7
        /// Ranked by the times of the order's movements of money. Files have a table for these.
        case movements = 8
        /// One of the `lookupTexts`.
        case text = 9
        /// The order's number in its shard, which a ticket code gives.
        case number = 10
    }

    package static let movements = ColdOrderKey(.movements, 0)

    package let kind: Kind
    package let bits: UInt128

    init(_ kind: Kind, _ bits: UInt128) { (self.kind, self.bits) = (kind, bits) }
    init(_ id: OrderID) { self.init(.order, id.bits) }
    init(_ id: PaymentID) { self.init(.payment, id.bits) }
    init(_ id: RefundID) { self.init(.refund, id.bits) }
    init(_ id: HoldID) { self.init(.hold, id.bits) }
    init(holder: String) { self.init(.holder, KeyDigest.of(.holder, holder)) }
    init(number: UInt64) { self.init(.number, UInt128(number)) }
    init(text: String) {
        var hash = StableHash(seed: 83)
        hash.combine(text)
        self.init(.text, UInt128(hash.value))
    }
    package init(event: UInt32) { self.init(.event, UInt128(event) << 32) }
    init(event: UInt32, seat: SeatIndex) {
        self.init(.seat, UInt128(event) << 32 | UInt128(seat.rawValue))
    }
}

/// The totals of an event's cold orders. At startup, a node reads these instead of the orders.
package struct ColdOrderTotals: Hashable, Sendable {
    package var number: UInt32
    package var orderCount = 0
    package var digest: UInt64 = 0
    var money = EventMoney()
    /// The highest numbers that any of the event's cold rows has had, so that a restarted node
    /// doesn't assign them again.
    var lastOrder: UInt64 = 0
    var lastPayment: UInt64 = 0
    var lastRefund: UInt64 = 0
    package init(number: UInt32) { self.number = number }

    /// The money and the highest numbers, as the file stores them.
    package var figures: [Int64] {
        [
            money.captured, money.refunded, money.due, money.sold, money.carried, money.moved,
            money.retained, Int64(money.refunds.expected), Int64(money.refunds.due),
            Int64(money.refunds.done),
        ] + [lastOrder, lastPayment, lastRefund].map { Int64(bitPattern: $0) }
    }

    /// - Returns: false if the list has another length than `figures`.
    package mutating func setFigures(_ list: [Int64]) -> Bool {
        guard list.count == figures.count else { return false }
        money.captured = list[0]
        money.refunded = list[1]
        money.due = list[2]
        money.sold = list[3]
        money.carried = list[4]
        money.moved = list[5]
        money.retained = list[6]
        money.refunds.expected = Int(list[7])
        money.refunds.due = Int(list[8])
        money.refunds.done = Int(list[9])
        let last = list[10...].map { UInt64(bitPattern: $0) }
        lastOrder = last[0]
        lastPayment = last[1]
        lastRefund = last[2]
        return true
    }

    /// The checksum that the file stores.
    package var checksum: UInt64 {
        var hash = RowHash.start(82, UInt64(number))
        hash.combine(digest)
        for figure in figures + [Int64(orderCount)] { hash.combine(UInt64(bitPattern: figure)) }
        return hash.value
    }
}

/// The orders that have become cold or hot since the last write. The file applies these changes
/// after the rows of the same write.
package struct ColdOrderChanges: Sendable {
    package enum Change: Sendable {
        case makeCold(ColdOrder)
        /// The order is an ordinary one again. The payload has the rows as they were when it became
        /// cold.
        case makeHot(ColdOrder)
    }

    package var orders: [Change] = []
    package var events: [ColdOrderTotals] = []
    /// Whether some orders become cold, so that the node must call `Inventory.didWriteColdOrders`
    /// after the write.
    package var addsColdOrders = false
    /// Whether the file should index its cold orders by time, which earlier versions can't read.
    package var needsTimeIndex = false
    /// The same for the `lookupKeys`.
    package var needsLookupKeys = false
    package init() {}

    package var count: Int { orders.count + events.count }
}

/// A position among the orders that have a key.
package struct ColdOrderCursor: Hashable, Comparable, Sendable {
    package var rank: Int64
    package var order: UInt64
    package init(rank: Int64, order: UInt64 = 0) { (self.rank, self.order) = (rank, order) }

    package static func < (a: Self, b: Self) -> Bool { (a.rank, a.order) < (b.rank, b.order) }
}

/// Asks for `count` orders with the key, from `first` on.
package struct ColdOrderSearch: Hashable, Sendable {
    package var key: ColdOrderKey
    package var first: ColdOrderCursor
    package var count: Int
    /// If set, a file may leave out the orders of other organizations.
    package var organization: String?
    package init(_ key: ColdOrderKey, from first: ColdOrderCursor, count: Int) {
        self.key = key
        self.first = first
        self.count = count
    }
}

/// A question for a shard's file.
package struct ColdOrderQuery: Hashable, Sendable {
    package enum Subject: Hashable, Sendable {
        case search(ColdOrderSearch)
        /// These orders, which must be cold.
        case orders([UInt64])
        /// The numbers of the event's cold orders.
        case list(event: UInt32)
    }

    package var shard: ShardID
    package var subject: Subject
    package init(_ shard: ShardID, _ subject: Subject) {
        self.shard = shard
        self.subject = subject
    }

    /// The most orders that one query asks for. Adding them to memory takes a few milliseconds.
    package static let ordersMax = 512
}

/// A file's answer.
package struct ColdOrderAnswer: Sendable {
    package var query: ColdOrderQuery
    /// With all orders that are linked to them, by rising number.
    package var orders: [ColdOrder] = []
    /// For a list, rising.
    package var numbers: [UInt64] = []
    /// For a search, where the remaining orders begin. Nil if there are none.
    package var next: ColdOrderCursor?
    package init(_ query: ColdOrderQuery) { self.query = query }
}
