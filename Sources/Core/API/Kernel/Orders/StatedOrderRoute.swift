import HTTPProtocol
import Inventory
import NodeCore
import Primitives

extension RouteGroup {
    /// The route that books orders as they were, for a repair after a restore and for an import.
    static let statedOrders = RouteGroup(
        routes: [
            Route(
                .bookOrders, .post, "/events/{id}/orders", for: .organizer,
                "Book orders as they were", headers: [.idempotencyKey], body: .json(.statedOrders),
                answers: [.json(.ok, .bookedOrders)],
                refusals: [
                    .seatsUnavailable, .notOnSale, .eventArchived, .unknownSeat, .limitExceeded,
                    .idempotencyKeyMissing, .idempotencyKeyReused, .forbidden,
                ]
            ) { request, _ throws(Problem) in
                var orders = NewOrders(event: try request.id(.event))
                let body = try request.body(StatedOrdersBody())
                for (position, order) in body.orders.enumerated() {
                    try order.add(to: &orders, at: position, request.incoming)
                }
                request.incoming.level = .v16
                return .write(.bookOrders(orders))
            }
        ],
        documents: [
            .statedOrders, .statedOrder, .statedSeat, .statedPayment, .statedRefund, .statedTicket,
            .statedExchange, .bookedOrders,
        ])
}

extension NamedSchema {
    static let bookedOrders = ResponseBody<[OrderView]>("BookedOrders") { orders, fields in
        fields.list("data", orders, .order)
    }
}

extension StatedOrderBody {
    fileprivate func add(to request: inout NewOrders, at position: Int, _ incoming: Incoming)
        throws(Problem)
    {
        let field = "orders[\(position)]"
        // An id or a provider's reference could be another organization's.
        if let name = fieldForAdmins,
            incoming.role != .admin || incoming.issued?.organization != nil
        {
            throw Problem(
                .forbidden, field: "\(field).\(name)",
                "requires a key with role admin, and without an organization")
        }
        let event = request.command.event
        let id =
            if let order { order } else {
                OrderID(beside: event, bits: try incoming.secretBits(position, event))
            }
        func own<Kind>(_ stated: ResourceID<Kind>?, _ name: String) throws(Problem)
            -> ResourceID<Kind>
        {
            let found = stated ?? ResourceID(beside: id, bits: StatedOrder.bits(for: name, of: id))
            guard found.group == event.group, found.shard == event.shard else {
                throw .unprocessable("\(field).\(name)", "is not an id of this event")
            }
            return found
        }
        var facts = StatedOrder(try own(id, "order_id"), hold: try own(hold, "hold_id"), user: user)
        (facts.isCancelled, facts.isKeyed) = (isCancelled, order == nil)
        facts.annotations = annotations.additions ?? Annotations()
        facts.seats = seats.map { $0.facts(request.placeholder(for: $0.name)) }
        for (slot, payment) in (payments ?? []).enumerated() {
            facts.payments.append(
                payment.facts(try own(payment.id, "payments[\(slot)].payment_id")))
        }
        for (slot, refund) in (refunds ?? []).enumerated() {
            let name = "refunds[\(slot)]"
            guard let payment = refund.payment ?? facts.payments.only?.id else {
                throw .invalid("\(field).\(name).payment_id", "is missing")
            }
            facts.refunds.append(
                refund.facts(
                    try own(refund.id, "\(name).refund_id"),
                    of: try own(payment, "\(name).payment_id")))
        }
        if let exchange {
            facts.exchange = SeatExchange(
                order: try own(exchange.order, "exchange.order_id"),
                seats: exchange.seats.map { request.placeholder(for: $0) })
            facts.isReissue = exchange.isReissue == true
        }
        let codes = (tickets ?? []).compactMap { ticket in
            ticket.code.map { (request.placeholder(for: ticket.seat), $0) }
        }
        request.tickets.append(codes)
        request.command.orders.append(facts)
    }
}

extension Array {
    fileprivate var only: Element? { count == 1 ? first : nil }
}

extension Incoming {
    /// The bits of the id of an order that has none. A retry must get the same, but anyone who
    /// knows an order's id can read its tickets, so they depend on the caller's secret key too.
    fileprivate func secretBits(_ position: Int, _ event: EventID) throws(Problem) -> UInt128 {
        var writer = ByteWriter(capacity: 256)
        writer.string(head.fields.text("authorization") ?? "")
        writer.string(try requiredIdempotencyKey().text)
        writer.string(event.text)
        let request = SHA256.first128(writer.bytes)
        writer.u64(UInt64(position))
        return SHA256.first128(writer.bytes).sorting(near: request)
    }
}

extension StatedOrderError {
    func problem(at position: Int) -> Problem {
        func about(_ name: String, _ message: String) -> Problem {
            .unprocessable("orders[\(position)]\(name)", message)
        }
        let byHand = "so its facts can't be merged. Change it with the usual calls"
        return switch self {
        case .outOfRange: about("", "names a seat twice, or has more money than an event can")
        case .tooLarge:
            Problem(.limitExceeded, field: "orders", "has too much data. Send fewer at a time")
        case .unknownSeat(let name):
            Problem(
                .unknownSeat, field: "orders[\(position)]",
                "names \(name), which is not a seat of this event")
        case .otherTickets: about(".tickets", "has a code that is not this order's, for that seat")
        case .otherID(.hold): about(".hold_id", "belongs to another order, user or event")
        case .otherID(.payment):
            about("", "has a payment_id of another order, or with another amount")
        case .otherID(.refund):
            about(".refunds", "has a refund_id of another payment, or with another amount")
        case .otherID: about(".order_id", "is given twice, or belongs to another event")
        case .otherSeats: about(".seats", "has a seat or a price that this paid order never had")
        case .otherExchange:
            about(
                ".exchange",
                "must name the order that this one has replaced, which is paid or comes earlier. "
                    + "A reissue has no payments of its own")
        case .shortfall(let amount):
            about(".payments", "lack \(amount) to cover the seats and refunds (in minor units)")
        case .disputed: about("", "has a dispute, \(byHand)")
        case .surplusMoney: about("", "has a payment that didn't pay for it, \(byHand)")
        case .movedBetweenEvents: about("", "has an exchange between events, \(byHand)")
        }
    }
}
