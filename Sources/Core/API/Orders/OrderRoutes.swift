import HTTPProtocol
import Inventory
import NodeCore
import Primitives

extension RouteGroup {
    static let orders = RouteGroup(
        routes: [
            Route(
                .readOrder, .get, "/orders/{id}", [.id(OrderID.self)], for: .buyer, "Read an order",
                [.read], answers: [.json(.ok, .order)]
            ) { request, _ throws(Problem) in
                try request.read(.order(try request.id(.order)), normally: .linearizable)
            },
            Route(
                .amendOrder, .patch, "/orders/{id}", [.id(OrderID.self)], for: .seller,
                "Hand an order over, or change its annotations", body: .json(.newHolder),
                answers: [.json(.ok, .order)],
                refusals: [.paymentPending, .holdReleased]
            ) { request, _ throws(Problem) in
                let order: OrderID = try request.id(.order)
                let change = try request.body(OrderChangeBody())
                guard change.user == nil || request.exchange.isByOrganizer else {
                    throw Problem(
                        .forbidden, field: "user_id", "requires a key with role organizer or admin")
                }
                return .write(
                    .giveOrder(
                        GiveOrder(
                            order: order, user: change.user, annotations: change.annotations.change)
                    ))
            },
            Route(
                .cancelOrder, .post, "/orders/{id}/cancel", [.id(OrderID.self)], for: .seller,
                "Cancel an order or some of its seats", body: .optionalJSON(.cancellation),
                answers: [.json(.ok, .order)],
                refusals: [.paymentPending, .idempotencyKeyReused, .limitExceeded, .unknownSeat]
            ) { request, draw throws(Problem) in
                let order: OrderID = try request.id(.order)
                // The request can be repeated without a key, but a key must be well formed.
                _ = try request.exchange.idempotencyKey()
                let all = CancellationBody(seatsMax: request.configuration.seatsPerRequestMax)
                let wanted = request.bytes.isEmpty ? all : try request.body(all)
                return .write(
                    .cancelOrder(
                        order, seats: wanted.seats, refund: wanted.refund ?? nil, refundBits: draw()
                    ))
            },
            Route(
                .listUserOrders, .get, "/users/{id}/orders", [.text()], for: .admin,
                "List a user's orders", [.read, .long, .anyName],
                query: [.limit(QueryParameters.orderCounts), .cursor],
                answers: [.json(.ok, .orderPage)]
            ) { request, _ throws(Problem) in
                let user = request.exchange.parameter
                try FieldRule.requireID(user, "user_id")
                let query = try request.query()
                return try request.read(
                    .orders(
                        OrderQuery(
                            user: user, after: try query.cursor(OrderCursor.position),
                            limit: try query.limit(QueryParameters.orderCounts) ?? 1_000)), query,
                    normally: .linearizable)
            },
            Route(
                .listEventOrders, .get, "/events/{id}/orders", for: .seller,
                "List an event's orders", [.read, .long], query: eventOrderParameters,
                answers: [.json(.ok, .orderPage).or("text/csv")]
            ) { request, _ throws(Problem) in try request.readEventOrders() },
            Route(
                .listEventPayments, .get, "/events/{id}/payments", for: .organizer,
                "List an event's payments and refunds", [.read, .long], query: eventOrderParameters,
                answers: [.json(.ok, .ledgerPage).or("text/csv")]
            ) { request, _ throws(Problem) in try request.readEventOrders() },
        ],
        documents: [
            .newHolder, .cancellation, .order, .payment, .dispute, .orderPage, .refund, .ledgerRow,
            .ledgerPage,
        ])

    private static let eventOrderParameters = [
        DescribedParameter("status", .oneOf(OrderStatus.all.map(\.word))),
        DescribedParameter("q", .text(bytesMin: 0, bytesMax: QueryParameters.searchBytesMax)),
        .limit(QueryParameters.orderCounts), .cursor,
    ]
}

/// `PATCH /orders/{id}`
private struct OrderChangeBody: RequestBody {
    var user: String?
    var annotations = AnnotationFields()

    mutating func visitFields(_ fields: inout some FieldVisitor) {
        fields.optional("user_id", &user, .id)
        annotations.visit(&fields)
    }

    var synonyms: Synonyms { AnnotationFields.synonyms }

    func readOther(
        _ name: JSONKey, from reader: inout JSONReader, known: [StaticString]
    ) throws(JSONError) {
        try reader.skipValue(of: name, besides: known.withoutAnnotations)
    }

    func check() throws(Problem) {
        guard user != nil || annotations.areGiven else { throw .invalid("user_id", "is missing") }
    }
}

/// The size of a refund. Nil for the full price, which programs have always been able to ask for in
/// words.
private struct RefundKind: FieldKind {
    var remark: StaticString? = "In minor units. By default, the seats' full price."
    var schema: Schema { .count }

    func read(_ body: inout BodyReader) throws(JSONError) -> Int64? {
        switch try body.peek() {
        case .boolean(true), .string("full"):
            try body.json.skipValue()
            return nil
        case _: return try body.json.integer(in: 0...Int64.max)
        }
    }
}

/// `POST /orders/{id}/cancel`
private struct CancellationBody: RequestBody {
    let seatsMax: Int
    /// Nil for all seats.
    private(set) var seats: [String]?
    private(set) var refund: Int64??
    /// Any other list was probably meant as seats. Ignoring it would cancel all of them.
    private var otherList: String?
    /// A field that asks for a different refund. Ignoring it would refund the full price.
    private var otherRefund: String?

    init(seatsMax: Int) { self.seatsMax = seatsMax }

    mutating func visitFields(_ fields: inout some FieldVisitor) {
        fields.optional("seat_ids", &seats, .seats(max: seatsMax))
        fields.nullable("refund", &refund, RefundKind())
    }

    var synonyms: Synonyms {
        [
            (
                "seat_ids",
                ["ticket_id", "only", "cancel_seat_id", "seat_label", "seat_code", "quantity"]
            )
        ]
    }

    mutating func readOther(
        _ name: JSONKey, from reader: inout JSONReader, known: [StaticString]
    ) throws(JSONError) {
        var ahead = reader
        try reader.skipValue(of: name, besides: known)
        switch try ahead.value() {
        case .array: otherList = name.text
        case .null: break
        case .string("full"): break
        // Such as a `refund_reason`.
        case .string(let text) where text.first?.isNumber != true: break
        case _:
            let text = name.text.lowercased()
            if ["refund", "amount", "fee"].contains(where: { text.contains($0) }) {
                otherRefund = name.text
            }
        }
    }

    func check() throws(Problem) {
        if let otherList { throw .invalid(otherList, "is unknown; use seat_ids") }
        if let otherRefund, refund == nil { throw .invalid(otherRefund, "is unknown; use refund") }
    }
}

extension Request {
    fileprivate mutating func readEventOrders() throws(Problem) -> Decision {
        try read(.eventOrders(try exchange.eventOrderQuery()), normally: .linearizable)
    }
}

extension Exchange {
    /// The requested page of the event's orders.
    func eventOrderQuery() throws(Problem) -> EventOrderQuery {
        let parameters = try QueryParameters.of(self)
        var query = EventOrderQuery(
            event: try id(.event), skipped: try parameters.cursor(EventOrderCursor.skipped) ?? 0,
            status: try parameters.orderStatus(),
            limit: try parameters.limit(QueryParameters.orderCounts) ?? 1_000)
        query.isTable = wantsTable
        let search = try parameters.search()
        if !search.words.isEmpty { query.search = OrderSearch(search.text) }
        return query
    }
}

extension QueryParameters {
    /// The allowed number of orders or changes on a page.
    static let orderCounts = 1...1_000

    fileprivate func orderStatus() throws(Problem) -> OrderStatus? {
        guard let text = try text("status") else { return nil }
        guard let status = OrderStatus.all.first(where: { $0.word == text }) else {
            throw .invalid("status", "must be pending, confirmed, failed or cancelled")
        }
        return status
    }
}

// MARK: documents

extension NamedSchema {
    fileprivate static let newHolder = NamedSchema(
        "OrderChange", examples: [("friend", #"{"user_id": "u-2"}"#)]
    ) { _ in OrderChangeBody().schema.with("minProperties", .integer(1)) }

    fileprivate static let cancellation = NamedSchema(
        "Cancellation",
        examples: [
            ("all", "{}"), ("one_seat", #"{"seat_ids": ["STALLS-A-2"]}"#),
            ("no_refund", #"{"refund": 0}"#),
        ]
    ) { CancellationBody(seatsMax: $0.seatsPerRequestMax).schema }

    fileprivate static let orderPage = NamedSchema("OrderPage", pageOf: .order)
}

extension Rendering {
    /// The answer to a purchase has only the deciding payment. All others have all payments.
    func order(_ order: OrderView, _ replay: Replay) -> HTTPResponse {
        uncached(revision: order.event.revision, replay) { body in
            if exchange.endpoint == .purchase {
                order.writeOrder(to: &body, isForSeller: exchange.isBySeller)
            } else {
                order.writeWithPayments(to: &body, isForSeller: exchange.isBySeller)
            }
        }
    }

    func orders(_ page: OrderPage) -> HTTPResponse {
        self.page(page.orders, next: page.next.map(OrderCursor.text)) {
            $0.writeWithPayments(to: &$1, isForSeller: true)
        }
    }

    func eventOrders(_ page: EventOrderPage) -> HTTPResponse {
        let next = page.next.map { EventOrderCursor.text(skipped: $0) }
        return exchange.endpoint == .listEventPayments
            ? self.page(page.orders.flatMap(\.ledgerRows), next: next) {
                $0.writeLedgerRow(to: &$1)
            }
            : self.page(page.orders, next: next) {
                $0.order.writeWithPayments(to: &$1, isForSeller: true)
            }
    }
}
