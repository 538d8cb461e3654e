import Inventory
import NodeCore
import Primitives

/// A simulated ticket agency: two sellers with issued API keys, and their organizer. They sell
/// named tickets of several types, exchange them within and between events, cancel for a fee,
/// correct orders, and erase their buyers. API keys are replaced, and the old ones are still tried.
struct Agency: Participant {
    var interval: Milliseconds { Milliseconds(hasCashiers ? 20 : 40) }
    static let salesMax = 3
    static let types = ["adult", "child"]
    private static let organizer = Requester(name: "office", maySell: true, mayOrganize: true)

    /// Whether every second step is a cashier's action from `Agency+Cashiers.swift`.
    private let hasCashiers: Bool
    /// Whether the tills also sell presales, leave out optional fields, and pay refunds out from
    /// outdated lists.
    let hasVariedCashiers: Bool
    private let namesPayments: Bool
    private var lastPresale: EventID?
    /// The refunds for which `outdatedPayout` has returned a request.
    var paidFromOutdatedLists: Set<RefundID> = []
    var random: PRNG
    private(set) var inbox = Inbox()
    private var keys: [IssueKey] = []
    private(set) var step = 0

    init(_ random: PRNG, _ load: ClientLoad) {
        self.random = random
        hasCashiers = load.hasCashiers
        hasVariedCashiers = load.hasVariedCashiers
        namesPayments = load.namesPayments
    }

    mutating func act(_ cluster: inout NodeCluster, _ sales: ArraySlice<NodeSale>) {
        inbox.collect(from: cluster)
        step += 1
        if hasVariedCashiers, let sale = sales.last, sale.event != lastPresale {
            lastPresale = sale.event
            cluster.submit(Self.beginPresale(at: sale), by: &random)
        } else if hasVariedCashiers, step % 8 == 0 {
            let change = changeOfPresale(at: sales.suffix(Self.salesMax).pick(&random))
            cluster.submit(change, by: &random)
        } else if hasVariedCashiers, step % 8 == 4,
            let change = growth(in: cluster.safety.sale.inventory)
        {
            inbox.expect(cluster.submit(withAnyKey(change), by: &random))
        }
        if namesPayments, step % 8 == 2, let refund = namedRefund(cluster.safety.sale.inventory) {
            inbox.expect(cluster.submit(.by(Self.organizer, refund), by: &random))
        }
        if hasVariedCashiers, let payout = outdatedPayout(cluster.safety.sale) {
            cluster.submit(.by(Self.organizer, payout), by: &random)
        }
        if hasCashiers, keys.count >= 2, step % 2 == 0 {
            for operation in workAtCashDesks(sales, cluster.safety.sale) {
                inbox.expect(cluster.submit(operation, by: &random))
            }
            return
        }
        let operation = operation(at: sales.suffix(Self.salesMax).pick(&random))
        inbox.expect(cluster.submit(operation, by: &random))
    }

    private mutating func operation(at sale: NodeSale) -> WriteOperation {
        let order = inbox.orders.isEmpty ? nil : inbox.orders.suffix(4).pick(&random)
        // Issues keys until there are two. After that, the action is random.
        switch (keys.count < 2 ? 0 : random.next(below: 40), inbox.holds.last, order) {
        case (0, _, _): return changeOfKeys()
        case (1...2, _, _): return changeOfTypes(at: sale)
        case (3, _, _): return .erasePersonalData(ErasePersonalData(user: anyUser()))
        case (4...17, let hold?, _): return withAnyKey(payment(for: hold))
        case (18...25, _, let order?) where !order.seats.isEmpty:
            return withAnyKey(.hold(exchange(order, for: sale)))
        case (26...28, _, let order?): return withAnyKey(cancellation(of: order))
        case (29...30, _, let order?): return withAnyKey(correction(of: order))
        case (31, _, let order?) where !order.payments.isEmpty:
            let payment = order.payments.pick(&random).id
            return .settlePayment(SettlePayment(payment: payment, isPaid: true, reference: "late"))
        default:
            var options = NewHoldOptions()
            let seats = seats(count: random.next(in: 1...3))
            options.tickets[seats[0]] = [nil, "child"].pick(&random)
            let wanted = options.tickets.isEmpty ? nil : options
            return withAnyKey(.hold(hold(seats, at: sale, for: anyUser(), wanted, guest())))
        }
    }

    private mutating func changeOfKeys() -> WriteOperation {
        if keys.count > 2, random.next(below: 2) == 0 {
            return .keys(.revoke(RevokeKey(key: keys.suffix(3).first?.id ?? keys[0].id)))
        }
        let key = IssueKey(
            digest: Digest256(high: bits, low: 0), name: "agent \(keys.count % 2)", role: "seller",
            organization: hasCashiers ? Self.organization : nil, issuer: "office")
        keys.append(key)
        return .keys(.issue(key))
    }

    /// Returns the operation as a request by one of the agency's keys.
    mutating func withAnyKey(_ operation: WriteOperation) -> WriteOperation {
        .by(anyKey(), hasVariedCashiers ? varied(operation) : operation)
    }

    /// Adds the presale's name to a hold that needs it, and leaves out each optional field in one
    /// request of three.
    private mutating func varied(_ operation: WriteOperation) -> WriteOperation {
        func omits() -> Bool { random.next(below: 3) == 0 }
        func omitFields(_ annotations: inout Annotations?) {
            if omits() { annotations?.holder?.email = nil }
            if omits() { annotations = nil }
        }
        if case .hold(var hold) = operation {
            namePresale(in: &hold)
            omitFields(&hold.annotations)
            if omits() { hold.ttlSeconds = nil }
            return .hold(hold)
        }
        if case .settlePayment(var report) = operation {
            if omits() { report.reference = "" }
            if omits() { report.method = nil }
            return .settlePayment(report)
        }
        if case .giveOrder(var change) = operation, change.user != nil {
            omitFields(&change.annotations)
            return .giveOrder(change)
        }
        return operation
    }

    mutating func anyKey() -> Requester {
        if hasCashiers, random.next(below: 8) == 0 { return [Self.shop, Self.rival].pick(&random) }
        if random.next(below: 2) == 0 { return Self.organizer }
        let key = keys.suffix(3).pick(&random)
        return Requester(
            name: key.name, organization: key.organization, issuedKey: key.id, maySell: true,
            mayOrganize: false)
    }

    private mutating func changeOfTypes(at sale: NodeSale) -> WriteOperation {
        var change = AmendEvent(event: sale.event)
        change.ticketTypes = Self.types.map { id in
            let price = SectionPrice(section: "*", amount: [0, 900, 4_000].pick(&random))
            return TicketType(id: id, name: id, prices: id == "child" ? [price] : [])
        }
        if hasCashiers { change.ticketTypes?.append(Self.freeType) }
        return .amendEvent(change)
    }

    /// Returns a hold that exchanges some of the order's seats. The new seats may be the old ones,
    /// with another ticket type.
    private mutating func exchange(_ order: OrderView, for sale: NodeSale) -> NewHold {
        let old = order.seats.prefix(random.next(in: 1...2)).map(NodeSale.name)
        var options = NewHoldOptions()
        options.exchange = (order.id, old)
        // One exchange in six keeps its seats, and only chooses a ticket type again.
        if random.next(below: 6) == 0 {
            options.tickets[old[0]] = Self.types.pick(&random)
            return hold(
                old, at: NodeSale(order.event.content.event.event), for: order.user, options)
        }
        let count = random.next(below: 2) == 0 ? old.count : random.next(in: 1...3)
        return hold(seats(count: count), at: sale, for: order.user, options)
    }

    mutating func payment(for hold: HoldView) -> WriteOperation {
        if hasCashiers, hold.terms?.formerOrder == nil, random.next(below: 3) == 0 {
            return checkout(of: hold)
        }
        let forms: [PurchaseForm] = [
            .token("tok_visa"), .token("tok_visa"), .token("tok_declined"), .token("tok_slow_1000"),
            .paying(seconds: 1),
            .paid(
                method: "cash", reference: "a", amount: hold.amount, currency: hold.event.currency),
        ]
        return .purchase(
            NewPayment(
                hold: hold.id, key: "a\(step)", hold.amount > 0 ? forms.pick(&random) : .token(""),
                paymentBits: bits, orderBits: bits))
    }

    private mutating func cancellation(of order: OrderView) -> WriteOperation {
        let seat = order.seats.first.map { [NodeSale.name($0)] }
        return .cancelOrder(
            order.id, seats: [nil, seat].pick(&random), refund: [nil, 0, 700].pick(&random),
            refundBits: bits)
    }

    private mutating func correction(of order: OrderView) -> WriteOperation {
        let reissue = Reissue(
            order: OrderID(beside: order.id, bits: bits),
            hold: HoldID(beside: order.id, bits: bits), user: nil)
        return .correctOrder(
            OrderCorrection(
                // Four steps share an idempotency key, so some corrections reuse one.
                order: order.id, key: "a\(step / 4)",
                [.reissue(reissue), .refund(333)].pick(&random)))
    }

    /// Gives money back after an exchange, from a payment of the old order or of the new one.
    private mutating func namedRefund(_ inventory: Inventory) -> WriteOperation? {
        guard let order = inbox.orders.last(where: { $0.terms?.exchange != nil }),
            let former = order.terms?.exchange.flatMap({ inventory.order($0.order) })
        else { return nil }
        var refund = OrderCorrection(order: order.id, key: "n\(step)", .refund(150))
        let payments = former.payments + order.payments
        refund.payment = payments.isEmpty ? nil : payments.pick(&random).id
        return .correctOrder(refund)
    }

    func hold(
        _ seats: [String], at sale: NodeSale, for user: String, _ options: NewHoldOptions?,
        _ annotations: Annotations? = nil
    ) -> NewHold {
        var hold = NewHold(
            event: sale.event, user: user, key: "a\(step)", seats: seats, ttlSeconds: 1,
            options: options, annotations: annotations, holdBits: bits)
        hold.isBySeller = hasCashiers
        return hold
    }

    func guest() -> Annotations {
        let address = hasCashiers ? Self.addresses[0] : nil
        return Annotations(holder: TicketHolder(name: "Guest \(step)", email: address))
    }

    mutating func seats(count: Int) -> [String] {
        let first = random.next(in: 0...(NodeSale.seatCount - count))
        return (first..<first + count).map(NodeSale.seat)
    }

    mutating func anyUser() -> String { "a\(random.next(below: 3))" }

    /// The random part of this step's ids. Its range is far from those of other participants.
    var bits: UInt128 { NodeSale.bits(1 << 42 + step) }
}
