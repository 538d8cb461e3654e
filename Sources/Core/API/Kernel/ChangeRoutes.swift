import HTTPProtocol
package import Inventory
import NodeCore
package import Primitives

extension RouteGroup {
    /// `GET /changes`, the feed in which a shop reads all changes to orders, payments, refunds and
    /// events in order. Webhooks have the same `Change` documents.
    static let changes = RouteGroup(
        routes: [
            Route(
                .listChanges, .get, "/changes", for: .seller, limit: .orders,
                "Follow orders, payments and refunds", [.read, .largeResponse],
                query: [
                    DescribedParameter("after", .string),
                    DescribedParameter("rewind", .oneOf(["restore"])),
                    .limit(QueryParameters.pageSizes),
                    DescribedParameter("wait_seconds", .integer(QueryParameters.waits)),
                ],
                answers: [.json(.ok, .changePage)], refusals: [.changesGone]
            ) { request, _ throws(Problem) in
                let query = try request.query()
                // How long to wait for a change before sending an empty answer.
                let seconds = try query.integer("wait_seconds", QueryParameters.waits) ?? 0
                request.incoming.changesWait = .seconds(Int64(seconds))
                let group = request.configuration.group
                return try request.read(.changes(try query.feedQuery(in: group)), query)
            }
        ],
        documents: [.change, .changePage, .webhookMessage, .webhookNotice])
}

extension QueryParameters {
    /// How many seconds a reader of the feed may wait.
    fileprivate static let waits = 0...30

    func feedLimit() throws(Problem) -> Int { try limit(Self.pageSizes) ?? 100 }

    /// Builds the read from `after`, which is a cursor, `latest`, or missing for the oldest change.
    /// The parameter `cursor` may stand in for `after`.
    fileprivate func feedQuery(in group: GroupID) throws(Problem) -> FeedQuery {
        let (after, cursor) = (try position("after"), try position("cursor"))
        if let after, let cursor, after != cursor { throw .invalid("cursor", "differs from after") }
        let limit = try feedLimit()
        // `rewind=restore` asks for no changes, only for the cursor from which to continue after
        // the cluster was restored from a backup.
        let rewinds = try has("rewind", "restore")
        switch after ?? cursor {
        case nil where rewinds, "latest"? where rewinds:
            return FeedQuery(start: .restored(from: nil), limit: limit)
        case nil: return FeedQuery(start: .oldest, limit: limit)
        case "latest"?: return FeedQuery(start: .latest, limit: limit)
        case let text?:
            guard let position = FeedCursor.position(text, in: group) else {
                throw .invalid(
                    after == nil ? "cursor" : "after",
                    "must be latest, or a next or cursor value from this group's earlier responses")
            }
            return FeedQuery(
                start: rewinds ? .restored(from: position) : .after(position), limit: limit)
        }
    }
}

extension NamedSchema {
    static let change = ResponseBody<(FeedChange, String)>("Change") {
        subject, fields in
        // `subject` is nil while the schema is collected, and any change will do for that.
        let (change, cursor) = subject ?? (.blank, "")
        let layout = change.event?.content.layout
        let seats = change.seats == [] ? nil : SeatNames(change.seats, layout)
        fields.always("cursor", cursor)
        fields.always("at", change.at)
        fields.always("type", change.kind.apiName, as: .oneOf(FeedKind.apiNames))
        fields.optional("order", change.order, .order)
        fields.optional(
            "reason", change.movedTo == nil ? nil : "exchanged", as: .oneOf(["exchanged"]))
        fields.optional("moved_to", change.movedTo)
        fields.optional("event", change.event, .event)
        fields.optional("seat_ids", seats)
        // Blocking and unblocking share the type `seats.blocked`, so this flag tells them apart.
        fields.optional("blocked", seats == nil ? nil : change.kind == .seatsBlocked)
        fields.ifTrue("until_booked", change.isUntilBooked)
        fields.ifTrue("tickets_changed", change.changesTickets)
        fields.optional("former_starts_at", change.formerStart)
        fields.ifTrue("ends_at_changed", change.changesEnd)
        fields.ifTrue("venue_changed", change.changesVenue)
        fields.optional("allotment", change.allotment)
        fields.optional("wish", both(change.offer, layout), .wishOffer)
        fields.optional("payment_id", change.payment)
        fields.optional("outcome", change.kind.outcome, as: .oneOf(["won", "lost"]))
        fields.optional("refund", change.refundAtChange, .refund)
        fields.optional("refunded_order_id", change.refundedOrder)
        fields.optional("creditor", change.creditor, .creditor)
        let seller = change.seller.map { Owner($0) }
        fields.optional("seller", seller?.name)
        fields.optional("seller_organization", seller?.organization)
    }

    fileprivate static let changePage = ResponseBody<(FeedPage, GroupID)>("ChangePage") {
        subject, fields in
        let changes = subject.map { page, group in
            page.changes.map { $0.withCursor(page.next.history, group) }
        }
        fields.list("data", changes, .change)
        fields.always("next", subject.map { FeedCursor.text($0.next, in: $1) })
    }
}

extension Rendering {
    func changes(_ page: FeedPage) -> HTTPResponse {
        uncached(.changePage, (page, configuration.group), isForSeller: true)
    }

    var changesGone: HTTPResponse {
        incoming.problemResponse(
            Problem(
                .changesGone,
                "Some changes after this cursor have been deleted. To start over, get a new cursor "
                    + "from GET /changes?after=latest, read every event's orders from GET "
                    + "/events/{id}/orders, then follow changes from that cursor."))
    }
}

extension FeedChange {
    fileprivate static let blank = FeedChange(
        position: .end(of: .zero), at: .zero, kind: .refundDue)

    /// The change as `GET /changes` shows it.
    package func json(in history: HistoryID, of group: GroupID) -> [UInt8] {
        .json(.change, withCursor(history, group), isForSeller: true)
    }

    fileprivate func withCursor(_ history: HistoryID, _ group: GroupID) -> (Self, String) {
        (self, FeedCursor.text(FeedReaderPosition(history: history, position: position), in: group))
    }

    /// The refund as it was at the time of this change. For `refund.due`, that leaves out how the
    /// refund has ended since.
    fileprivate var refundAtChange: RefundView? {
        guard kind == .refundDue, var refund else { return refund }
        refund.status = .due
        refund.reference = ""
        refund.payoutMethod = nil
        refund.settledAt = nil
        refund.failedAt = nil
        return refund
    }
}

extension FeedKind {
    /// The names of the types of changes, each once. A won and a lost dispute share a name, and so
    /// do blocked and unblocked seats.
    static let apiNames = allCases.filter { $0 != .disputeLost && $0 != .seatsUnblocked }
        .map(\.apiName)

    var apiName: String {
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
        case .orderReserved: "order.reserved"
        case .orderReleased: "order.released"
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
            .ticketsRequested, .orderReserved, .orderReleased:
            nil
        }
    }
}
