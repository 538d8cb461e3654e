import HTTPProtocol
import Inventory
import NodeCore
import Primitives

extension RouteGroup {
    /// The route for an event's audit log, which shows which API key has changed the event or its
    /// orders.
    static let eventLog = RouteGroup(
        routes: [
            Route(
                .readEventLog, .get, "/events/{id}/log", for: .organizer,
                "Read who changed an event and its orders", [.read, .largeResponse],
                query: [.limit(QueryParameters.pageSizes), .cursor, .entryType],
                answers: [.json(.ok, .logPage)]
            ) { request, _ throws(Problem) in
                let query = try request.query()
                let event: EventID = try request.id(.event)
                let filter = EventLogFilter(
                    after: try query.cursor(CursorFormat.logEntry) ?? 0,
                    action: try query.loggedAction())
                let limit = try query.limit(QueryParameters.pageSizes) ?? 100
                let page = FeatureRead.eventLog(event, filter, limit: limit)
                return try request.read(.feature(page), query, byDefault: .linearizable)
            }
        ],
        documents: [.logEntry, .logPage],
        response: { answer, rendering in
            guard case .feature(.eventLog(let page)) = answer else { return nil }
            let last = page.hasMore ? page.rows.last : nil
            let next = last.map { row in CursorFormat.log.text { $0.u64(row.number) } }
            return rendering.uncached(.logPage, (page.rows.map { ($0, page.layout) }, next))
        })
}

extension DescribedParameter {
    fileprivate static let entryType = DescribedParameter("type", .oneOf(LoggedAction.self))
}

extension QueryParameters {
    /// The action that `type` names.
    fileprivate func loggedAction() throws(Problem) -> LoggedAction? {
        guard let name = try text("type") else { return nil }
        guard let action = LoggedAction(rawValue: name) else {
            throw .invalid("type", "must be the type of an entry, such as queue.changed")
        }
        return action
    }
}

extension CursorFormat {
    fileprivate static let log = CursorFormat(number: 11)

    fileprivate static func logEntry(_ text: String) -> UInt64? {
        log.position(text) { reader throws(ByteReaderError) in try reader.u64() }
    }
}

extension NamedSchema {
    fileprivate static let logEntry = ResponseBody<(EventLogRow, Layout)>("LogEntry") {
        entry, fields in
        let (row, layout) = (entry?.0, entry?.1)
        // The name and organization of the API key that made the change.
        let key = row?.owner.map { Owner($0) }
        let changes = both(row?.decodedCommand, layout).map { LoggedFields(of: $0, $1).members }
        // The meaning of a row's `subject` depends on its action.
        var user, successor, refund, payment, amount: String?
        switch row?.action {
        case .orderHandedOver: user = row?.subject
        case .orderExchanged, .orderReissued: successor = row?.subject
        case .orderRefunded: amount = row?.subject
        case .refundPaidOut: refund = row?.subject
        case .paymentSucceeded, .paymentFailed, .paymentDisputed, .disputeLost, .disputeWon:
            payment = row?.subject
        case .eventCreated, .eventChanged, .seatsBlocked, .allotmentChanged, .queueChanged,
            .wishesChanged, .orderCancelled, .orderAnnotated, .exchangeOffered, nil:
            break
        }
        fields.always("number", row?.number)
        fields.always("at", row?.at)
        fields.always("type", row?.action.rawValue, as: .oneOf(LoggedAction.self))
        fields.nullable("key_name", key?.name)
        fields.nullable("organization", key?.organization)
        fields.optional(
            "changes", changes.map(JSONValue.object),
            as: .map(to: .any))
        fields.optional("order_id", row?.order)
        fields.optional("seat_ids", row?.seats == [] ? nil : SeatNames(row?.seats, layout))
        fields.optional("user_id", user)
        fields.optional("moved_to", successor, as: .id(OrderID.self))
        fields.optional("refund_id", refund, as: .id(RefundID.self))
        fields.optional("payment_id", payment, as: .id(PaymentID.self))
        fields.optional("amount", amount.map { Int64($0) ?? 0 })
    }

    fileprivate static let logPage = logEntry.page("LogPage")
}
