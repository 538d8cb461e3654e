import Inventory
import NodeCore
import Primitives

/// A simulated admin who books orders from their facts in the middle of a sale. The facts are new,
/// later, outdated or wrong, and the usual calls change the same orders in between.
///
/// `Books+StatedOrders.swift`, `ShardAudit` and `BlockAudit` judge the results.
struct Restorer: Participant {
    let interval = Milliseconds(25)

    private static let key = Requester(name: "admin", maySell: true, mayOrganize: true)

    /// Whether they also block seats, and state payments of pay-later orders.
    private let blocks: Bool
    private var random: PRNG
    private var inbox = Inbox()
    private var step = 0
    /// The latest requests, which are sent again when they are outdated.
    private var sent: [(event: EventID, orders: [StatedOrder])] = []
    private var lastBlocked: [Int] = []

    init(_ random: PRNG, blocks: Bool) { (self.random, self.blocks) = (random, blocks) }

    mutating func act(_ cluster: inout NodeCluster, _ sales: ArraySlice<NodeSale>) {
        inbox.collect(from: cluster)
        step += 1
        let sale = sales.suffix(2).pick(&random)
        let inventory = cluster.safety.sale.inventory
        let ids = sent.flatMap { $0.orders.map(\.id) } + inbox.orders.map(\.id)
        let known = ids.compactMap { inventory.order($0) }.filter { $0.status == .confirmed }
        let order = known.isEmpty ? nil : known.suffix(6).pick(&random)
        let write: WriteOperation? =
            switch random.next(below: blocks ? 19 : 16) {
            case 0...2: book([lostOrder(at: sale.event)], at: sale.event)
            case 3: lostChain(at: sale.event)
            case 4, 5: order.map { book([reduced(facts(of: $0, inventory))], at: $0.eventID) }
            case 6: order.map { book([successor(of: facts(of: $0, inventory))], at: $0.eventID) }
            case 7: sent.isEmpty ? nil : request(sent.pick(&random))
            case 8, 9: .hold(hold(at: sale.event, replacing: order))
            case 10: inbox.holds.last.map { lock($0) }
            case 11, 12: inbox.holds.last.map { completion(of: $0, inventory) }
            case 13: order.map { .cancelOrder($0.id, refundBits: newBits()) }
            case 16...18: block(at: sale.event)
            default: order.map { correction(of: $0) }
            }
        if let write { inbox.expect(cluster.submit(.by(Self.key, write), by: &random)) }
    }

    private mutating func newBits() -> UInt128 {
        NodeSale.bits(1 << 51 + step << 16 + random.next(in: 0...65_535))
    }

    private mutating func book(_ orders: [StatedOrder], at event: EventID) -> WriteOperation {
        sent = sent.suffix(7) + [(event, orders)]
        return request((event, orders))
    }

    private func request(_ facts: (event: EventID, orders: [StatedOrder])) -> WriteOperation {
        var request = NewOrders(event: facts.event)
        request.seatNames = (0..<NodeSale.seatCount).map(NodeSale.seat)
        request.command.orders = facts.orders
        request.tickets = facts.orders.map { _ in [] }
        return .bookOrders(request)
    }

    /// Blocks a run of seats as an import or as the organizer, or lifts either's block.
    private mutating func block(at event: EventID) -> WriteOperation {
        let first = random.next(in: 0...(NodeSale.seatCount - 3))
        let isUntilBooked = random.next(below: 2) == 0
        let isBlocking = random.next(below: 3) > 0
        let run = first..<first + (isUntilBooked || !isBlocking ? 3 : 1)
        lastBlocked = (lastBlocked + run).suffix(6)
        return .setBlocked(
            event: event, seats: run.map(NodeSale.seat), target: isBlocking ? .blocked : .available,
            includesTaken: (isUntilBooked || !isBlocking) && random.next(below: 3) > 0,
            isUntilBooked: isUntilBooked)
    }

    // MARK: facts

    private mutating func freshSeat() -> StatedOrder.Seat {
        var number = random.next(in: 0...(NodeSale.seatCount - 1))
        if !lastBlocked.isEmpty, random.next(below: 3) == 0 { number = lastBlocked.pick(&random) }
        let seat = SeatIndex(UInt32(number))
        return StatedOrder.Seat(seat, amount: [0, 900, 2_500].pick(&random))
    }

    /// One in ten is paid too little, and some have paid for a seat that is gone.
    private mutating func lostOrder(at event: EventID) -> StatedOrder {
        var order = StatedOrder(
            OrderID(beside: event, bits: newBits()),
            hold: HoldID(beside: event, bits: newBits()), user: "lost-\(step % 5)")
        let (first, second) = (freshSeat(), freshSeat())
        order.seats = first.seat < second.seat ? [first, second] : [first]
        order.codeNumber = UInt32(random.next(in: 1...40))
        let extra: Int64 = random.next(below: 10) == 0 ? -1 : [0, 0, 700].pick(&random)
        pay(order.seats.reduce(extra) { $0 + $1.amount }, for: &order)
        return random.next(below: 3) == 0 ? reduced(order) : order
    }

    private mutating func pay(_ amount: Int64, for order: inout StatedOrder) {
        for part in random.next(below: 5) == 0 ? [amount / 2, amount - amount / 2] : [amount]
        where part > 0 {
            var payment = StatedOrder.Payment(
                PaymentID(beside: order.id, bits: newBits()), amount: part)
            (payment.method, payment.reference) = ("cash", payment.id.text)
            payment.isPayLater = blocks && random.next(below: 4) == 0
            order.payments.append(payment)
        }
    }

    private mutating func lostChain(at event: EventID) -> WriteOperation {
        let first = lostOrder(at: event)
        let second = successor(of: first)
        return book([first, random.next(below: 2) == 0 ? reduced(second) : second], at: event)
    }

    /// An order that replaces the first seat with another, or with itself.
    private mutating func successor(of former: StatedOrder) -> StatedOrder {
        var order = StatedOrder(
            OrderID(beside: former.id, bits: newBits()),
            hold: HoldID(beside: former.id, bits: newBits()), user: former.user)
        guard let old = former.seats.first else { return order }
        order.seats = [random.next(below: 3) == 0 ? old : freshSeat()]
        order.exchange = SeatExchange(order: former.id, seats: [old.seat])
        order.codeNumber = UInt32(random.next(in: 1...40))
        pay(order.seats[0].amount - old.amount + old.refunded, for: &order)
        return order
    }

    /// The order after a cancellation, a goodwill refund, or the payout of its refunds.
    private mutating func reduced(_ facts: StatedOrder) -> StatedOrder {
        var order = facts
        var amount = order.seats.last.map { $0.amount - $0.refunded } ?? 0
        let isGoodwill = random.next(below: 3) == 0 && amount >= 100
        if isGoodwill {
            amount = 100
            order.seats[order.seats.count - 1].refunded += amount
        } else if order.seats.count > 1 {
            order.seats.removeLast()
        } else {
            order.isCancelled = true
        }
        if let payment = order.payments.last, min(amount, payment.amount) > 50 {
            var refund = StatedOrder.Refund(
                RefundID(beside: order.id, bits: newBits()), of: payment.id,
                amount: min(amount, payment.amount) - [0, 50].pick(&random))
            refund.isGoodwill = isGoodwill
            order.refunds.append(refund)
        }
        for slot in order.refunds.indices where random.next(below: 2) == 0 {
            order.refunds[slot].paid = PaidRefund(method: nil, reference: "paid")
        }
        return order
    }

    private func facts(of view: OrderView, _ inventory: Inventory) -> StatedOrder {
        var order = StatedOrder(view.id, hold: view.hold, user: view.user)
        order.seats = view.seats.map { seat in
            let fare = view.event.content.fare(
                of: seat, atHold: view.holdNumber ?? 0, own: view.terms?.fares ?? [])
            var stated = StatedOrder.Seat(seat, amount: fare.amount)
            stated.refunded = view.terms?.rebates.price(of: [seat]) ?? 0
            return stated
        }
        order.payments = view.payments.filter { $0.status == .succeeded && $0.amount > 0 }.map {
            StatedOrder.Payment($0.id, amount: $0.amount)
        }
        order.refunds = order.payments.flatMap { inventory.refunds(ofPayment: $0.id) }.map {
            StatedOrder.Refund($0.id, of: $0.payment, amount: $0.amount)
        }
        return order
    }

    /// Completes a hold that may have an open payment by now, or may have ended.
    private mutating func completion(of hold: HoldView, _ inventory: Inventory) -> WriteOperation {
        let event = hold.event.content.event.event
        let open = inventory.hold(hold.id)?.payment.flatMap { inventory.payment($0) }
        var order = StatedOrder(
            open?.order ?? OrderID(beside: event, bits: newBits()), hold: hold.id,
            user: hold.user)
        order.seats = hold.seats.map { StatedOrder.Seat($0, amount: 1_200) }
        if random.next(below: 4) == 0 { order.seats = [freshSeat()] }
        let amount = order.seats.reduce(0) { $0 + $1.amount }
        if let open, amount > 0, random.next(below: 3) > 0 {
            order.payments = [StatedOrder.Payment(open.id, amount: amount)]
        } else {
            pay(amount, for: &order)
        }
        return book([order], at: event)
    }

    // MARK: the usual calls

    private mutating func hold(at event: EventID, replacing order: OrderView?) -> NewHold {
        var options = NewHoldOptions()
        options.pick = SeatPick(quantity: UInt32(random.next(in: 1...2)), isTogether: false)
        let former = random.next(below: 2) == 0 && order?.eventID == event ? order : nil
        options.exchange = former.map { ($0.id, $0.seats.prefix(1).map(NodeSale.name)) }
        var hold = NewHold(
            event: event, user: former?.user ?? "lost-\(step % 5)", key: "r\(step)", seats: [],
            ttlSeconds: 2, options: options, holdBits: newBits())
        hold.isBySeller = true
        return hold
    }

    private mutating func lock(_ hold: HoldView) -> WriteOperation {
        .purchase(
            NewPayment(
                hold: hold.id, key: "r\(step)", .paying(seconds: 2), paymentBits: newBits(),
                orderBits: newBits()))
    }

    private mutating func correction(of order: OrderView) -> WriteOperation {
        let reissue = Reissue(
            order: OrderID(beside: order.id, bits: newBits()),
            hold: HoldID(beside: order.id, bits: newBits()), user: nil)
        let action: OrderCorrection.Action =
            random.next(below: 3) == 0 ? .reissue(reissue) : .refund([50, 400].pick(&random))
        return .correctOrder(OrderCorrection(order: order.id, key: "r\(step)", action))
    }
}

extension OrderView {
    fileprivate var eventID: EventID { event.content.event.event }
}
