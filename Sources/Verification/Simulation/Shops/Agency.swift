import Inventory
import NodeCore
import Primitives

/// Two sellers with issued keys, and their organizer. They sell named tickets of several types,
/// exchange them within and between events, cancel for a fee, correct orders, and erase their
/// buyers. Keys are replaced, and the old ones are still tried.
struct Agency: Participant {
    let interval = Milliseconds(40)
    private static let salesMax = 3
    private static let types = ["adult", "child"]
    private static let organizer = Requester(name: "office", maySell: true, mayOrganize: true)

    private var random: PRNG
    private var inbox = Inbox()
    private var keys: [IssueKey] = []
    private var step = 0

    init(_ random: PRNG) { self.random = random }

    mutating func act(_ cluster: inout NodeCluster, _ sales: ArraySlice<NodeSale>) {
        inbox.collect(from: cluster)
        step += 1
        let operation = operation(at: sales.suffix(Self.salesMax).pick(&random))
        inbox.expect(cluster.submit(operation, by: &random))
    }

    private mutating func operation(at sale: NodeSale) -> WriteOperation {
        let order = inbox.orders.isEmpty ? nil : inbox.orders.suffix(4).pick(&random)
        switch (keys.count < 2 ? 0 : random.next(below: 40), inbox.holds.last, order) {
        case (0, _, _): return changeOfKeys()
        case (1...2, _, _): return changeOfTypes(at: sale)
        case (3, _, _): return .erasePersonalData(ErasePersonalData(user: anyUser()))
        case (4...17, let hold?, _): return signed(payment(for: hold))
        case (18...25, _, let order?) where !order.seats.isEmpty:
            return signed(exchange(order, for: sale))
        case (26...28, _, let order?): return signed(cancellation(of: order))
        case (29...30, _, let order?): return signed(correction(of: order))
        case (31, _, let order?) where !order.payments.isEmpty:
            let payment = order.payments.pick(&random).id
            return .settlePayment(SettlePayment(payment: payment, isPaid: true, reference: "late"))
        default:
            var options = NewHoldOptions()
            let guest = Annotations(holder: TicketHolder(name: "Guest \(step)"))
            let seats = seats(count: random.next(in: 1...3))
            options.tickets[seats[0]] = [nil, "child"].pick(&random)
            return signed(
                hold(
                    seats, at: sale, for: anyUser(), options.tickets.isEmpty ? nil : options, guest)
            )
        }
    }

    private mutating func changeOfKeys() -> WriteOperation {
        if keys.count > 2, random.next(below: 2) == 0 {
            return .keys(.revoke(RevokeKey(key: keys.suffix(3).first?.id ?? keys[0].id)))
        }
        let key = IssueKey(
            digest: Digest256(high: bits, low: 0), name: "agent \(keys.count % 2)", role: "seller",
            issuer: "office")
        keys.append(key)
        return .keys(.issue(key))
    }

    private mutating func signed(_ operation: WriteOperation) -> WriteOperation {
        if random.next(below: 2) == 0 { return .by(Self.organizer, operation) }
        let key = keys.suffix(3).pick(&random)
        return .by(
            Requester(name: key.name, issuedKey: key.id, maySell: true, mayOrganize: false),
            operation)
    }

    private mutating func changeOfTypes(at sale: NodeSale) -> WriteOperation {
        var change = AmendEvent(event: sale.event)
        change.ticketTypes = Self.types.map { id in
            let price = SectionPrice(section: "*", amount: [0, 900, 4_000].pick(&random))
            return TicketType(id: id, name: id, prices: id == "child" ? [price] : [])
        }
        return .amendEvent(change)
    }

    /// The new seats may be the old ones, with another type.
    private mutating func exchange(_ order: OrderView, for sale: NodeSale) -> WriteOperation {
        let old = order.seats.prefix(random.next(in: 1...2)).map {
            NodeSale.seat(Int($0.rawValue))
        }
        var options = NewHoldOptions()
        options.exchange = (order.id, old)
        guard random.next(below: 6) > 0 else {
            options.tickets[old[0]] = Self.types.pick(&random)
            return hold(
                old, at: NodeSale(order.event.content.event.event), for: order.user, options)
        }
        let count = random.next(below: 2) == 0 ? old.count : random.next(in: 1...3)
        return hold(seats(count: count), at: sale, for: order.user, options)
    }

    private mutating func payment(for hold: HoldView) -> WriteOperation {
        let forms: [PurchaseForm] = [
            .token("tok_visa"), .token("tok_visa"), .token("tok_declined"), .token("tok_slow_1000"),
            .paying(seconds: 1),
            .paid(method: "cash", reference: "a", amount: hold.amount, currency: "EUR"),
        ]
        return .purchase(
            NewPayment(
                hold: hold.id, key: "a\(step)", hold.amount > 0 ? forms.pick(&random) : .token(""),
                paymentBits: bits, orderBits: bits))
    }

    private mutating func cancellation(of order: OrderView) -> WriteOperation {
        let seat = order.seats.first.map { [NodeSale.seat(Int($0.rawValue))] }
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
                order: order.id, key: "a\(step / 4)",
                [.reissue(reissue), .refund(333)].pick(&random)))
    }

    private func hold(
        _ seats: [String], at sale: NodeSale, for user: String, _ options: NewHoldOptions?,
        _ annotations: Annotations? = nil
    ) -> WriteOperation {
        .hold(
            NewHold(
                event: sale.event, user: user, key: "a\(step)", seats: seats, ttlSeconds: 1,
                options: options, annotations: annotations, holdBits: bits))
    }

    private mutating func seats(count: Int) -> [String] {
        let first = random.next(in: 0...(NodeSale.seatCount - count))
        return (first..<first + count).map(NodeSale.seat)
    }

    private mutating func anyUser() -> String { "a\(random.next(below: 3))" }

    /// Far from the bits that other clients use.
    private var bits: UInt128 { NodeSale.bits(1 << 42 + step) }
}
