import HTTPProtocol
package import Inventory
import NodeCore
package import Primitives

extension RouteGroup {
    /// The feed of changes to orders, payments, refunds and events.
    static let changes = RouteGroup(
        routes: [
            Route(
                .listChanges, .get, "/changes", for: .seller, "Follow orders, payments and refunds",
                [.read, .long],
                query: [
                    DescribedParameter(
                        "after", .word.saying("`next` from the previous response, or `latest`.")),
                    DescribedParameter(
                        "rewind",
                        Schema.oneOf(["restore"])
                            .saying("Answer only with a cursor for the moment that was restored.")),
                    .limit(QueryParameters.orderCounts),
                    DescribedParameter("wait_seconds", .integer(QueryParameters.waits)),
                ],
                answers: [.json(.ok, .changePage)], refusals: [.changesGone]
            ) { request, _ throws(Problem) in
                let query = try request.query()
                // How long to wait for a change before sending an empty answer.
                let seconds = try query.integer("wait_seconds", QueryParameters.waits) ?? 0
                request.exchange.changesWait = .seconds(Int64(seconds))
                return try request.read(
                    .changes(try query.feedQuery(in: request.configuration.group)), query)
            }
        ],
        documents: [.change, .changePage])
}

extension QueryParameters {
    /// How many seconds a reader of the feed may wait.
    fileprivate static let waits = 0...30

    func feedLimit() throws(Problem) -> Int { try limit(Self.orderCounts) ?? 100 }

    func feedQuery(in group: GroupID) throws(Problem) -> FeedQuery {
        let limit = try feedLimit()
        let rewinds = try text("rewind") == "restore"
        switch try text("after") {
        case nil where rewinds, "latest"? where rewinds:
            return FeedQuery(start: .restored(from: nil), limit: limit)
        case nil, ""?: return FeedQuery(start: .oldest, limit: limit)
        case "latest"?: return FeedQuery(start: .latest, limit: limit)
        case let text?:
            guard let place = FeedCursor.place(text, in: group) else {
                throw .invalid(
                    "after",
                    "must be latest, or a next or cursor value from this group's earlier responses")
            }
            return FeedQuery(
                start: rewinds ? .restored(from: place) : .after(place), limit: limit)
        }
    }
}

extension NamedSchema {
    fileprivate static let change = NamedSchema(
        "Change",
        [
            .always("cursor", .word), .always("at", .time),
            // Both outcomes of a dispute have the same word, and so have both kinds of blocks.
            .always(
                "type",
                .oneOf(
                    FeedKind.allCases.filter { $0 != .disputeLost && $0 != .seatsUnblocked }.map(
                        \.word))),
            .maybe("order", .named(.order)), .maybe("event", .named(.event)),
            .maybe("payment_id", .id(PaymentID.self)), .maybe("outcome", .oneOf(["won", "lost"])),
            .maybe("refund", .named(.refund)), .maybe("reason", .oneOf(["exchanged"])),
            .maybe("moved_to", .id(OrderID.self)),
            .maybe("seat_ids", .list(of: .word)), .maybe("blocked", .flag),
            .maybe("allotment", .word), .maybe("wish", .named(.wishOffer)),
            .maybe("former_starts_at", .time), .maybe("tickets_changed", .flag),
        ])

    fileprivate static let changePage = NamedSchema(
        "ChangePage", [.always("data", .list(of: .named(.change))), .always("next", .word)])
}

extension Rendering {
    func changes(_ page: FeedPage) -> HTTPResponse {
        uncached { body in
            body.data(page.changes) { $0.writeChange(to: &$1, page.next, configuration.group) }
            body.field("next", FeedCursor.text(page.next, in: configuration.group))
        }
    }

    var changesGone: HTTPResponse {
        exchange.problemResponse(
            Problem(
                .changesGone,
                "Some changes after this cursor have been deleted. To start over, get a new cursor "
                    + "from GET /changes?after=latest, read every event's orders from GET "
                    + "/events/{id}/orders, then follow changes from that cursor."))
    }
}

extension FeedChange {
    /// The change as `GET /changes` shows it.
    package func json(in history: HistoryID, of group: GroupID) -> [UInt8] {
        var bytes: [UInt8] = []
        let place = FeedPlace(history: history, position: position)
        bytes.appendJSONObject { writeChange(to: &$0, place, group) }
        return bytes
    }

    fileprivate func writeChange(
        to change: inout JSONObjectWriter, _ place: FeedPlace, _ group: GroupID
    ) {
        change.field(
            "cursor",
            FeedCursor.text(FeedPlace(history: place.history, position: position), in: group))
        change.field("at", Timestamp(at))
        change.field("type", kind.word)
        if let order {
            change.object("order") { order.writeWithPayments(to: &$0, isForSeller: true) }
        }
        if let movedTo {
            change.field("reason", "exchanged")
            change.field("moved_to", movedTo)
        }
        if let event { change.object("event") { event.writeEvent(to: &$0) } }
        if let layout = event?.content.layout, !seats.isEmpty {
            change.field("seat_ids", SeatNames(seats: seats, layout: layout))
            change.field("blocked", kind == .seatsBlocked)
        }
        if changesTickets { change.field("tickets_changed", true) }
        if let formerStart { change.field("former_starts_at", Timestamp(formerStart)) }
        if let allotment { change.field("allotment", allotment) }
        if let event { offer?.writeOffer(to: &change, event.content.layout) }
        if let payment { change.field("payment_id", payment) }
        if let outcome = kind.outcome { change.field("outcome", outcome) }
        if let refund = refundAtChange { change.object("refund") { refund.writeRefund(to: &$0) } }
    }

    /// The refund as it was then, without later changes.
    private var refundAtChange: RefundView? {
        guard kind == .refundDue, var refund else { return refund }
        refund.status = .due
        refund.reference = ""
        refund.settledAt = nil
        refund.failedAt = nil
        return refund
    }
}

extension FeedKind {
    var word: String {
        switch self {
        case .orderConfirmed: "order.confirmed"
        case .orderCancelled: "order.cancelled"
        case .orderChanged: "order.changed"
        case .paymentOverdue: "payment.overdue"
        case .refundDue: "refund.due"
        case .refundSucceeded: "refund.succeeded"
        case .refundFailed: "refund.failed"
        case .eventChanged: "event.changed"
        case .eventCreated: "event.created"
        case .seatsBlocked, .seatsUnblocked: "seats.blocked"
        case .allotmentChanged: "allotment.changed"
        case .queueChanged: "queue.changed"
        case .wishOffered: "wish.offered"
        case .ticketsRequested: "tickets.requested"
        case .paymentDisputed: "payment.disputed"
        case .disputeWon, .disputeLost: "payment.dispute_closed"
        }
    }

    /// The outcome of a dispute.
    var outcome: String? {
        switch self {
        case .disputeWon: "won"
        case .disputeLost: "lost"
        case .orderConfirmed, .orderCancelled, .orderChanged, .paymentOverdue, .refundDue,
            .refundSucceeded, .refundFailed, .eventChanged, .paymentDisputed, .eventCreated,
            .seatsBlocked, .seatsUnblocked, .allotmentChanged, .queueChanged, .wishOffered,
            .ticketsRequested:
            nil
        }
    }
}
