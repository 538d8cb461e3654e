import Inventory
import Primitives
import Testing

/// Sales are restored to a random earlier moment, twice. Then the lost cancellations and exchanges
/// are repeated: as they were, in another way, or not at all.
struct RestoreTests {
    /// The provider refunds exactly what the books owe, unless it had refunded more already.
    @Test(arguments: Effort.restoreSeeds) func providerPaysWhatIsOwedOnce(seed: UInt64) throws {
        var story = Story(seed: seed, listsRefunds: true)
        #expect(try story.play() == [])
    }

    /// Shows that the stories find the fault.
    @Test func idsAloneLetTheProviderPayTwice() throws {
        let paysTwice = try (UInt64(1)...30).contains { seed in
            var story = Story(seed: seed, listsRefunds: false)
            return try story.play().contains { $0.hasPrefix("too much") }
        }
        #expect(paysTwice)
    }
}

private struct Story {
    private enum Deed {
        case cancel(OrderID, [SeatIndex], refund: Int64?)
        /// Books seats at a price each, as the order with this id.
        case book(OrderID, EventID, [SeatIndex], price: Int64, for: SeatExchange?)
    }

    private var sale: RestoredSale
    private let listsRefunds: Bool
    private var orders: [OrderID] = []
    private var payments: [PaymentID] = []
    /// Each deed since the last restore, with the files as they were before it.
    private var past: [(files: [RowTables], deed: Deed)] = []
    /// What the provider had refunded at the last restore.
    private var remembered: [String: Int64] = [:]
    private var faults: [String] = []

    /// A third of the stories begin with a release whose refunds had other ids.
    init(seed: UInt64, listsRefunds: Bool) {
        sale = RestoredSale(seed: seed, level: seed % 3 == 0 ? .v8 : .current)
        self.listsRefunds = listsRefunds
    }

    mutating func play() throws -> [String] {
        for _ in 0..<3 { try perform(booking(for: nil)) }
        past = []
        for _ in 0..<2 {
            for _ in 0..<8 { try perform(anyDeed()) }
            let lost = past[sale.random.next(in: 0...past.count - 1)...]
            try sale.restore(lost[lost.startIndex].files)
            remembered = try sale.refunded()
            sale.listsRefunds = listsRefunds
            past = []
            var deeds = lost.map(\.deed)
            if chance(2) { deeds.reverse() }
            for deed in deeds where !chance(6) { try perform(chance(2) ? deed : varied(deed)) }
            for _ in 0..<300 where !sale.isQuiet { sale.tick() }
            if !sale.isQuiet { faults.append("refunds stay due") }
            try check(isOver: true)
        }
        return faults
    }

    private mutating func check(isOver: Bool) throws {
        let refunded = try sale.refunded()
        for id in payments where sale.inventory.payment(id) != nil {
            let owed = sale.inventory.refunds(ofPayment: id).reduce(0) { $0 + $1.amount }
            let (paid, right) = (refunded[id.text] ?? 0, max(owed, remembered[id.text] ?? 0))
            if paid > right { faults.append("too much: \(paid) for \(right)") }
            if paid < right, isOver { faults.append("too little: \(paid) for \(right)") }
        }
    }

    // MARK: choosing

    private mutating func chance(_ oneIn: UInt64) -> Bool { sale.random.next(below: oneIn) == 0 }

    private mutating func anyDeed() -> Deed {
        let open = orders.compactMap { sale.inventory.order($0) }.filter { $0.status == .confirmed }
        guard !open.isEmpty else { return booking(for: nil) }
        let order = open[sale.random.next(in: 0...open.count - 1)]
        let seats = some(of: order.seats)
        return chance(2)
            ? .cancel(order.id, seats, refund: anyRefund())
            : booking(for: SeatExchange(order: order.id, seats: seats))
    }

    private mutating func some(of seats: [SeatIndex]) -> [SeatIndex] {
        let first = sale.random.next(in: 0...seats.count - 1)
        return Array(seats[first...].prefix(sale.random.next(in: 1...2)))
    }

    private mutating func anyRefund() -> Int64? {
        sale.level < .v9 || chance(2) ? nil : 100 * Int64(sale.random.next(in: 0...6))
    }

    private mutating func booking(for exchange: SeatExchange?) -> Deed {
        var event = sale.events[sale.random.next(in: 0...2)]
        if let exchange, sale.level < .v9 {
            event = sale.inventory.order(exchange.order)?.event.content.event.event ?? event
        }
        let states = sale.inventory.seatMap(event)?.states ?? []
        let free = states.indices.filter { states[$0] == .available }.map { SeatIndex(UInt32($0)) }
        return .book(
            OrderID(beside: event, bits: sale.bits()), event,
            exchange == nil ? Array(free.prefix(5)) : some(of: free),
            price: exchange == nil ? 1_000 : 300 * Int64(sale.random.next(in: 1...4)), for: exchange
        )
    }

    private mutating func varied(_ deed: Deed) -> Deed {
        switch deed {
        case .cancel(let id, let seats, _):
            let others = sale.inventory.order(id)?.seats.filter { !seats.contains($0) } ?? []
            return .cancel(id, seats + others.prefix(chance(2) ? 1 : 0), refund: anyRefund())
        case .book(_, _, _, _, let exchange?) where chance(2):
            return .cancel(exchange.order, exchange.seats, refund: anyRefund())
        case .book(_, _, _, _, let exchange): return booking(for: exchange)
        }
    }

    // MARK: doing

    /// The rules refuse some deeds, such as those whose order was lost.
    private mutating func perform(_ deed: Deed) throws {
        past.append((sale.files, deed))
        switch deed {
        case .cancel(let order, let seats, let amount):
            let refund = RefundID(beside: order, bits: sale.bits())
            let command = CancelSeats(order: order, seats: seats, refund: refund, amount: amount)
            sale.apply(.shard(order.shard, .cancelSeats(command)))
        case .book(let order, let event, let seats, let price, let exchange):
            guard let hold = hold(seats, at: event, price, for: exchange) else { break }
            if let pledge = sale.inventory.pledge(for: hold) { sale.apply(pledge.command) }
            let command = BeginPayment(
                hold: hold, key: hold.text, token: "t", provider: "stripe",
                payment: PaymentID(beside: event, bits: sale.bits()), order: order,
                deadline: .seconds(120))
            if case .payment(let payment, _) = sale.apply(
                .shard(event.shard, .beginPayment(command)))
            {
                try sale.pay(payment)
                payments.append(payment.id)
            }
            if !orders.contains(order) { orders.append(order) }
        }
        for _ in 0..<sale.random.next(in: 1...3) { sale.tick() }
        try check(isOver: false)
    }

    private mutating func hold(
        _ seats: [SeatIndex], at event: EventID, _ price: Int64, for exchange: SeatExchange?
    ) -> HoldID? {
        let id = HoldID(beside: event, bits: sale.bits())
        var options = exchange.map { HoldOptions(exchange: $0) }
        if let exchange, sale.inventory.order(exchange.order)?.event.content.event.event != event {
            guard
                let move = try? sale.inventory.moveSource(exchange, to: event, for: ("u", id.text))
            else { return nil }
            options = HoldOptions()
            options?.move = move.source
        }
        let command = HoldSeats(
            event: event, hold: id, user: "u", key: id.text, seats: seats, ttlSeconds: nil,
            amounts: seats.map { _ in price }, options: options)
        guard case .hold = sale.apply(.shard(event.shard, .hold(command))) else { return nil }
        return id
    }
}
