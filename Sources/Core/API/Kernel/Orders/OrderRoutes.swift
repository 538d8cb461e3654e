import HTTPProtocol
import Inventory
import NodeCore
import Primitives

extension RouteGroup {
    /// The routes that read, list, hand over and cancel orders. An order is the purchase of one
    /// hold. `for:` names the role that a caller's API key needs, and `also:` admits further
    /// callers (see `Grants`).
    static let orders = RouteGroup(
        routes: [
            Route(
                .readOrder, .get, "/orders/{id}", [.id(OrderID.self)], for: .buyer,
                also: .openReads, "Read an order", [.read],
                query: [DescribedParameter("expand", .string)], answers: [.json(.ok, .order)]
            ) { request, _ throws(Problem) in
                let order = try request.id(.order) as OrderID
                let query = try request.query()
                request.incoming.wantsOrderHistory = try query.has("expand", "history")
                return try request.read(.order(order), query, byDefault: .linearizable)
            },
            Route(
                .amendOrder, .patch, "/orders/{id}", [.id(OrderID.self)], for: .seller,
                "Change an order's annotations, or its user", body: .json(.orderChange),
                answers: [.json(.ok, .order)],
                refusals: [.paymentPending, .holdReleased]
            ) { request, _ throws(Problem) in
                let order: OrderID = try request.id(.order)
                let change = try request.body(OrderChangeBody())
                guard change.user == nil || request.incoming.isByOrganizer else {
                    throw Problem(
                        .forbidden, field: "user_id", "requires a key with role organizer or admin")
                }
                var command = GiveOrder(
                    order: order, user: change.user, annotations: change.annotations.change)
                command.mayKeepTickets = change.user == nil || change.keepsTickets == true
                return .write(.giveOrder(command))
            },
            Route(
                .cancelOrder, .post, "/orders/{id}/cancel", [.id(OrderID.self)], for: .seller,
                limit: .orders, "Cancel an order or some of its seats",
                body: .optionalJSON(.cancellation), answers: [.json(.ok, .order)],
                refusals: [
                    .paymentPending, .idempotencyKeyReused, .limitExceeded, .unknownSeat,
                    .orderReplaced,
                ]
            ) { request, random throws(Problem) in try request.cancellation(random) },
            // A buyer's token may list its own user's orders, even if it is limited to one event.
            // `Rendering.orders` below then leaves out the orders of other events.
            Route(
                .listUserOrders, .get, "/users/{id}/orders", [.text()], for: .admin,
                also: [.ownUserTokens, .singleEventCallers], "List a user's orders",
                [.read, .largeResponse, .anyPathValue],
                query: [.limit(QueryParameters.pageSizes), .cursor],
                answers: [.json(.ok, .orderPage)]
            ) { request, _ throws(Problem) in
                try FieldRule.requireID(request.incoming.parameter, "user_id")
                let user = try request.incoming.user(named: request.incoming.parameter)
                let query = try request.query()
                return try request.read(
                    .orders(
                        OrderQuery(
                            user: user, after: try query.cursor(OrderCursor.position),
                            limit: try query.limit(QueryParameters.pageSizes) ?? 1_000)), query,
                    byDefault: .linearizable)
            },
            Route(
                .listEventOrders, .get, "/events/{id}/orders", for: .seller,
                "List an event's orders", [.read, .largeResponse], query: eventOrderParameters,
                answers: [.json(.ok, .orderPage).or("text/csv")]
            ) { request, _ throws(Problem) in try request.readEventOrders() },
            Route(
                .listEventPayments, .get, "/events/{id}/payments", for: .organizer,
                "List an event's payments and refunds", [.read, .largeResponse],
                query: eventOrderParameters,
                answers: [.json(.ok, .ledgerPage).or("text/csv")]
            ) { request, _ throws(Problem) in try request.readEventOrders() },
        ],
        documents: [
            .seatRemoval, .orderRefund, .refundMovement,
            .orderChange, .cancellation, .order, .payment, .dispute, .orderPage, .refund,
            .ledgerRow,
            .ledgerPage,
        ])

    private static let eventOrderParameters = [
        DescribedParameter("status", .oneOf(OrderStatus.all.map(\.apiName))),
        DescribedParameter("q", .anyText(bytesMin: 1, bytesMax: QueryParameters.searchBytesMax)),
        .orderFilter, DescribedParameter("seat_id", .string), .limit(QueryParameters.pageSizes),
        .cursor,
    ]
}

/// The body of `PATCH /orders/{id}`: the order's new user, its new annotations (`reference`,
/// `metadata` and `holder`), or both.
private struct OrderChangeBody: RequestBody {
    var user: String?
    var keepsTickets: Bool?
    var annotations = AnnotationFields()

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.optional("user_id", &user, .id)
        annotations.visit(&fields)
        fields.optional("keep_tickets", &keepsTickets, .flag)
    }

    func check() throws(Problem) {
        guard user != nil || annotations.areGiven else { throw .invalid("user_id", "is missing") }
        guard user != nil || keepsTickets == nil else {
            throw .unprocessable("keep_tickets", "needs a user_id")
        }
    }
}

extension Request {
    fileprivate mutating func readEventOrders() throws(Problem) -> Decision {
        try read(.eventOrders(try incoming.eventOrderQuery()), byDefault: .linearizable)
    }
}

extension Incoming {
    /// The requested page of the event's orders.
    func eventOrderQuery() throws(Problem) -> EventOrderQuery {
        let parameters = try QueryParameters.of(self)
        var query = EventOrderQuery(
            event: try id(.event), skipped: try parameters.cursor(OffsetCursor.skipped) ?? 0,
            status: try parameters.orderStatus(),
            limit: try parameters.limit(QueryParameters.pageSizes) ?? 1_000)
        // CSV needs a line for each seat or payment, which `isTable` asks for. Movements are the
        // ledger's records of money that came in or went out. Only the JSON list of payments shows
        // them.
        query.isTable = wantsCSV
        query.hasMovements = endpoint == .listEventPayments && !query.isTable
        let seat = try parameters.text("seat_id")?.normalized
        guard seat != "" else { throw .invalid("seat_id", "must not be empty") }
        query.filter = OrderFilter(order: try parameters.filter("order_id"), seat: seat)
        let search = try parameters.search()
        if !search.words.isEmpty { query.search = OrderSearch(search.text) }
        return query
    }
}

extension QueryParameters {
    /// The allowed values of `limit` in most lists, such as orders, holds and changes.
    static let pageSizes = 1...1_000

    fileprivate func orderStatus() throws(Problem) -> OrderStatus? {
        guard let text = try text("status") else { return nil }
        guard let status = OrderStatus.all.first(where: { $0.apiName == text }) else {
            throw .invalid("status", "must be pending, confirmed, failed or cancelled")
        }
        return status
    }
}

// MARK: documents

extension NamedSchema {
    fileprivate static let orderChange = NamedSchema(
        "OrderChange", examples: [("named", #"{"holder": {"name": "A. Buyer"}}"#)]
    ) { _ in OrderChangeBody().schema.with("minProperties", .integer(1)) }

    fileprivate static let cancellation = NamedSchema(
        "Cancellation",
        examples: [
            ("all", "{}"), ("one_seat", #"{"seat_ids": ["STALLS-A-2"]}"#),
            ("no_refund", #"{"refund": 0}"#),
        ]
    ) { CancellationBody(seatsMax: $0.seatsOfAnyRequestMax).schema }

    static let orderPage = order.page("OrderPage")
}

extension Rendering {
    func order(_ order: OrderView, _ replay: Replay) -> HTTPResponse {
        var order = order
        // The history is shown only for `?expand=history`.
        if !incoming.wantsOrderHistory { order.history = nil }
        // `seller` names the API key that made the sale, and `incoming.owner` names the caller's
        // API key in the same form.
        if incoming.isBySeller, let seller = order.history?.seller {
            order.history?.isOwnSale = seller.hasSameUTF8(as: incoming.owner)
        }
        return uncached(
            incoming.endpoint == .purchase ? .purchasedOrder : .order, order,
            revision: order.event.revision, replay)
    }

    func orders(_ page: OrderPage) -> HTTPResponse {
        // A token that is limited to one event sees only that event's orders.
        let onlyEvent = incoming.issued?.event
        let orders = page.orders.filter {
            onlyEvent == nil || $0.event.content.event.event == onlyEvent
        }
        let next = page.next.map(OrderCursor.text)
        // These routes admit only buyers' tokens, and keys that may see the fields for sellers.
        return uncached(.orderPage, (orders, next), isForSeller: incoming.buyer == nil)
    }

    func eventOrders(_ page: EventOrderPage) -> HTTPResponse {
        let next = page.next.map { OffsetCursor.text(skipped: $0) }
        // Both lists read a page of orders. The list of payments shows each order's payments and
        // refunds instead of the order.
        return incoming.endpoint == .listEventPayments
            ? uncached(.ledgerPage, (page.orders.flatMap(\.ledgerRows), next), isForSeller: true)
            : uncached(.orderPage, (page.orders.map(\.order), next), isForSeller: true)
    }
}
