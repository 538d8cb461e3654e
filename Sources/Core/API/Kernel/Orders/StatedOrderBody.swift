import HTTPProtocol
import Inventory
import Primitives

/// The body of `POST /events/{id}/orders`. Its fields have the names that an order's document has.
struct StatedOrdersBody: RequestBody {
    static let bytesMax = 1_024 * 1_024

    var orders: [StatedOrderBody] = []

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.required(
            "orders", &orders,
            CountedKind(StatedOrderBody(), .statedOrder, 1...BookOrders.ordersMax)
        )
    }
}

struct StatedOrderBody: RequestBody {
    var order: OrderID?
    var hold: HoldID?
    var user = ""
    var isCancelled = false
    var seats: [Seat] = []
    var annotations = AnnotationFields()
    var payments: [Payment]?
    var refunds: [Refund]?
    var tickets: [Ticket]?
    var exchange: Exchange?

    mutating func visitFields(_ fields: inout BodyReader) {
        let seatCounts = 0...HoldSeats.seatsMax
        fields.nullable("order_id", &order, ResourceIDKind<OrderKind>())
        fields.nullable("hold_id", &hold, ResourceIDKind<HoldKind>())
        fields.required("user_id", &user, .id)
        fields.required(
            "status", &isCancelled,
            .choice([("confirmed", false), ("cancelled", true)], "must be confirmed or cancelled"))
        fields.required("seats", &seats, CountedKind(Seat(), .statedSeat, seatCounts))
        annotations.visit(&fields)
        fields.nullable(
            "payments", &payments,
            CountedKind(Payment(), .statedPayment, 0...StatedOrder.paymentsMax))
        fields.nullable(
            "refunds", &refunds, CountedKind(Refund(), .statedRefund, 0...StatedOrder.refundsMax))
        fields.nullable("tickets", &tickets, CountedKind(Ticket(), .statedTicket, seatCounts))
        fields.nullable("exchange", &exchange, .object(Exchange(), .statedExchange))
    }

    var flaw: (field: String, message: String)? {
        seats.isEmpty && !isCancelled ? ("seats", "must not be empty in a confirmed order") : nil
    }

    /// A field that only the cluster's admins may send. Nil if the order has none.
    var fieldForAdmins: String? {
        let given = [
            ("order_id", order != nil), ("hold_id", hold != nil), ("exchange", exchange != nil),
            ("payments", payments?.contains(where: \.isForAdmins) == true),
            ("refunds", refunds?.contains { $0.id != nil || $0.payment != nil } == true),
        ]
        return given.first(where: \.1)?.0
    }
}

extension StatedOrderBody: ListedBody {
    struct Seat: ListedBody {
        var name = ""
        var amount: Int64 = 0
        var refunded: Int64?
        var type, category: String?

        mutating func visitFields(_ fields: inout BodyReader) {
            fields.required("seat_id", &name, .id)
            fields.required("amount", &amount, IntegerKind(0...SectionPrice.amountMax))
            fields.nullable("ticket_type", &type, .label)
            fields.nullable("category", &category, .name)
            fields.nullable("refunded", &refunded, IntegerKind(0...SectionPrice.amountMax))
        }

        var flaw: (field: String, message: String)? {
            refunded ?? 0 > amount ? ("refunded", "must not be more than amount") : nil
        }

        func facts(_ seat: SeatIndex) -> StatedOrder.Seat {
            var facts = StatedOrder.Seat(seat, amount: amount)
            (facts.refunded, facts.type, facts.category) = (refunded ?? 0, type, category)
            return facts
        }
    }

    struct Payment: ListedBody {
        var id: PaymentID?
        var amount: Int64 = 0
        var provider, method, reference, seller, organization: String?
        var isPayLater: Bool?

        mutating func visitFields(_ fields: inout BodyReader) {
            fields.nullable("payment_id", &id, ResourceIDKind<PaymentKind>())
            fields.nullable("provider", &provider, .id)
            fields.nullable("method", &method, .id)
            fields.nullable("reference", &reference, .id)
            fields.nullable("seller", &seller, .id)
            fields.nullable("seller_organization", &organization, .id)
            fields.nullable("reservation", &isPayLater, .flag)
            fields.required("amount", &amount, IntegerKind(0...StatedOrder.amountMax))
        }

        var isForAdmins: Bool { id != nil || provider != nil || seller != nil }

        var flaw: (field: String, message: String)? {
            if provider == PaymentRow.moved || provider == PaymentRow.own {
                return ("provider", "must be external, or the provider that took the money")
            }
            if isPayLater == true, provider ?? PaymentRow.external != PaymentRow.external {
                return ("reservation", "needs a payment that a seller has taken")
            }
            return organization != nil && seller == nil ? ("seller", "is missing") : nil
        }

        func facts(_ id: PaymentID) -> StatedOrder.Payment {
            var facts = StatedOrder.Payment(id, amount: amount)
            // A payment of nothing by no method only names the seller, and no answer shows it.
            facts.provider = provider ?? (amount == 0 && method == nil ? "" : PaymentRow.external)
            (facts.method, facts.reference) = (method ?? "", reference ?? "")
            facts.seller = seller.map { Owner(name: $0, organization: organization).text }
            facts.isPayLater = isPayLater == true
            return facts
        }
    }

    struct Refund: ListedBody {
        var id: RefundID?
        var payment: PaymentID?
        var amount: Int64 = 0
        var isGoodwill: Bool?
        var isPaid = false
        var reference, method: String?

        mutating func visitFields(_ fields: inout BodyReader) {
            let reasons = [
                (RefundReason.orderCancelled.rawValue, false),
                (RefundReason.goodwill.rawValue, true),
            ]
            fields.nullable("refund_id", &id, ResourceIDKind<RefundKind>())
            fields.nullable("payment_id", &payment, ResourceIDKind<PaymentKind>())
            fields.required("amount", &amount, IntegerKind(1...StatedOrder.amountMax))
            fields.nullable(
                "reason", &isGoodwill, .choice(reasons, "must be order_cancelled or goodwill"))
            fields.nullable("reference", &reference, .id)
            fields.nullable("method", &method, .id)
            fields.required(
                "status", &isPaid,
                .choice([("due", false), ("succeeded", true)], "must be due or succeeded"))
        }

        var flaw: (field: String, message: String)? {
            if method == ObserveRefund.sameMoney {
                return ("method", "is reserved for two reports of the same money")
            }
            let hasPayout = reference != nil || method != nil
            return hasPayout && !isPaid
                ? ("status", "must be succeeded in a refund with a reference or a method") : nil
        }

        func facts(_ id: RefundID, of payment: PaymentID) -> StatedOrder.Refund {
            var facts = StatedOrder.Refund(id, of: payment, amount: amount)
            facts.isGoodwill = isGoodwill == true
            facts.paid = isPaid ? PaidRefund(method: method, reference: reference ?? "") : nil
            return facts
        }
    }

    struct Ticket: ListedBody {
        var seat = ""
        private var text = ""

        var code: TicketCode? { TicketCode(text) }

        mutating func visitFields(_ fields: inout BodyReader) {
            fields.required("seat_id", &seat, .id)
            fields.required("code", &text, .text(.ticketCode))
        }

        var flaw: (field: String, message: String)? {
            code == nil ? ("code", "is not a ticket's code") : nil
        }
    }

    struct Exchange: RequestBody {
        var order = OrderID.blank
        var seats: [String] = []
        var isReissue: Bool?

        mutating func visitFields(_ fields: inout BodyReader) {
            fields.required("order_id", &order, ResourceIDKind<OrderKind>())
            fields.required("seat_ids", &seats, .seats(max: HoldSeats.seatsMax))
            fields.nullable("reissued", &isReissue, .flag)
        }
    }
}

/// An element of a list, which can't name its own place in the request.
protocol ListedBody: RequestBody {
    /// The field that contradicts the others. Nil if there is none.
    var flaw: (field: String, message: String)? { get }
}

/// A list of objects, whose length and elements are checked.
private struct CountedKind<Element: ListedBody>: FieldKind {
    private let list: ObjectsKind<Element>

    init(_ empty: Element, _ name: NamedSchema, _ counts: ClosedRange<Int>) {
        list = ObjectsKind(empty: empty, name: name, counts: counts)
    }

    var schema: Schema { list.schema }

    func read(_ body: inout BodyReader) throws(JSONError) -> [Element] {
        let (elements, counts) = (try list.read(&body), list.counts)
        // Finding a path reads the whole body again, and only the first problem is reported.
        guard body.firstProblem == nil else { return elements }
        if !counts.contains(elements.count) {
            let rule = "must have \(counts.lowerBound) to \(counts.upperBound) elements"
            body.reject(.unprocessable(body.json.path, rule))
        } else if let slot = elements.firstIndex(where: { $0.flaw != nil }),
            let (field, message) = elements[slot].flaw
        {
            body.reject(.unprocessable("\(body.json.path)[\(slot)].\(field)", message))
        }
        return elements
    }
}

extension NamedSchema {
    private static let example = #"""
        {"orders": [{"user_id": "u-17", "status": "confirmed",
         "seats": [{"seat_id": "STALLS-A-1", "amount": 4500}],
         "payments": [{"method": "import", "reference": "import-1001", "amount": 4500}]}]}
        """#

    static let statedOrders = NamedSchema("OrdersRequest", examples: [("import", example)]) { _ in
        StatedOrdersBody().schema
    }
    static let statedOrder = NamedSchema("StatedOrder") { _ in StatedOrderBody().schema }
    static let statedSeat = NamedSchema("StatedSeat") { _ in StatedOrderBody.Seat().schema }
    static let statedPayment = NamedSchema("StatedPayment") { _ in StatedOrderBody.Payment().schema
    }
    static let statedRefund = NamedSchema("StatedRefund") { _ in StatedOrderBody.Refund().schema }
    static let statedTicket = NamedSchema("StatedTicket") { _ in StatedOrderBody.Ticket().schema }
    static let statedExchange = NamedSchema("StatedExchange") { _ in
        StatedOrderBody.Exchange().schema
    }
}
