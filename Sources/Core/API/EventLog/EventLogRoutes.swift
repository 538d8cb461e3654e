import HTTPProtocol
import Inventory
import NodeCore
import Primitives

extension RouteGroup {
    /// The route that shows who has changed an event and its orders.
    static let eventLog = RouteGroup(
        routes: [
            Route(
                .readEventLog, .get, "/events/{id}/log", for: .organizer,
                "Read who changed an event and its orders", [.read, .long],
                query: [.limit(QueryParameters.orderCounts), .cursor],
                answers: [.json(.ok, .logPage)]
            ) { request, _ throws(Problem) in
                let query = try request.query()
                let page = FeatureRead.eventLog(
                    try request.id(.event), after: try query.cursor(CursorForm.logEntry) ?? 0,
                    limit: try query.limit(QueryParameters.orderCounts) ?? 100)
                return try request.read(.feature(page), query, normally: .linearizable)
            }
        ],
        documents: [.logEntry, .logPage],
        response: { answer, rendering in
            guard case .feature(.eventLog(let page)) = answer else { return nil }
            let last = page.hasMore ? page.rows.last : nil
            let next = last.map { row in CursorForm.log.text { $0.u64(row.number) } }
            return rendering.page(page.rows, next: next) { $0.writeEntry(to: &$1, page.layout) }
        })
}

extension CursorForm {
    fileprivate static let log = CursorForm(number: 11)

    fileprivate static func logEntry(_ text: String) -> UInt64? {
        log.position(text) { reader throws(ByteReaderError) in try reader.u64() }
    }
}

extension NamedSchema {
    fileprivate static let logEntry = NamedSchema(
        "LogEntry",
        [
            .always("number", .count), .always("at", .time),
            .always("type", .oneOf(LoggedAction.allCases.map(\.rawValue))),
            .always("key_name", .word.orNull), .always("organization", .word.orNull),
            .maybe("changes", .map(to: .any).saying("The fields that the request has set.")),
            .maybe("order_id", .id(OrderID.self)), .maybe("seat_ids", .list(of: .word)),
            .maybe("user_id", .word), .maybe("moved_to", .id(OrderID.self)),
            .maybe("refund_id", .id(RefundID.self)), .maybe("payment_id", .id(PaymentID.self)),
            .maybe("amount", .count),
        ])
    fileprivate static let logPage = NamedSchema("LogPage", pageOf: .logEntry)
}

extension EventLogRow {
    fileprivate func writeEntry(to entry: inout JSONObjectWriter, _ layout: Layout) {
        let key = owner.map { Owner($0) }
        entry.field("number", number)
        entry.field("at", Timestamp(at))
        entry.field("type", action.rawValue)
        entry.field("key_name", key?.name)
        entry.field("organization", key?.organization)
        if let command = decodedCommand {
            entry.field("changes", JSONValue.object(LoggedFields(of: command, layout).members))
        }
        if let order { entry.field("order_id", order) }
        if !seats.isEmpty { entry.field("seat_ids", SeatNames(seats: seats, layout: layout)) }
        guard let subject else { return }
        switch action {
        case .orderHandedOver: entry.field("user_id", subject)
        case .orderExchanged, .orderReissued: entry.field("moved_to", subject)
        case .orderRefunded: entry.field("amount", Int64(subject) ?? 0)
        case .refundPaidOut: entry.field("refund_id", subject)
        case .paymentSucceeded, .paymentFailed: entry.field("payment_id", subject)
        case .eventCreated, .eventChanged, .seatsBlocked, .allotmentChanged, .queueChanged,
            .wishesChanged, .orderCancelled, .orderAnnotated, .exchangeOffered:
            break
        }
    }
}
