import HTTPProtocol
import Inventory
import NodeCore
import Primitives

extension RouteGroup {
    /// The reads that spare a back office from going through all orders.
    static let backOffice = RouteGroup(
        routes: [
            Route(
                .searchOrders, .get, "/orders/search", for: .seller, limit: .orders,
                "Find orders in all events", [.read, .largeResponse],
                query: [
                    DescribedParameter(
                        "q", .anyText(bytesMin: 1, bytesMax: lookupBytesMax), isRequired: true),
                    .limit(QueryParameters.pageSizes), .cursor,
                ], answers: [.json(.ok, .orderPage)]
            ) { request, _ throws(Problem) in
                let query = try request.query()
                guard let text = try query.text("q"), 1...lookupBytesMax ~= text.utf8.count else {
                    throw .invalid("q", "must have 1 to \(lookupBytesMax) bytes")
                }
                guard !text.allSatisfy(\.isWhitespace) else { throw .invalid("q", "is blank") }
                let lookup = OrderLookup(
                    text, after: try query.cursor(OrderCursor.position),
                    limit: try query.limit(QueryParameters.pageSizes) ?? 100)
                return try request.read(.feature(.lookup(lookup)), query, byDefault: .linearizable)
            },
            Route(
                .readEventTotals, .get, "/events/{id}/totals", for: .seller, limit: .orders,
                "Sum an event's sales", [.read, .largeResponse],
                query: [DescribedParameter("latest", .integer(latestCounts))],
                answers: [.json(.ok, .eventTotals)]
            ) { request, _ throws(Problem) in
                let query = try request.query()
                let totals = FeatureRead.totals(
                    try request.id(.event), latest: try query.integer("latest", latestCounts) ?? 0)
                return try request.read(.feature(totals), query, byDefault: .linearizable)
            },
        ],
        documents: [.eventTotals, .sectionTotals, .categoryTotals],
        response: { answer, rendering in
            guard case .feature(.totals(let totals)) = answer else { return nil }
            return rendering.uncached(.eventTotals, totals, isForSeller: true)
        })

    /// More than any reference or address may have.
    private static let lookupBytesMax = 1_024
    private static let latestCounts = 0...100
}

extension NamedSchema {
    fileprivate static let eventTotals = ResponseBody<EventTotals>("EventTotals") {
        totals, fields in
        fields.always("event_id", totals?.event.event.event)
        fields.always("currency", totals?.event.event.currency, as: .currency)
        fields.always("order_count", totals?.orderCount)
        fields.always("sold", totals?.sections.reduce(0) { $0 + $1.sold.count })
        fields.always("revenue", totals?.sections.reduce(0) { $0 + $1.sold.revenue })
        fields.list("sections", totals?.sections, .sectionTotals)
        // Always written, but optional in the schema, because a node of 0.7.0 doesn't send it.
        fields.when(true) { $0.list("categories", totals?.categories, .categoryTotals) }
        fields.list("latest_orders", totals?.latestOrders, .order)
    }

    fileprivate static let sectionTotals = ResponseBody<(id: String, sold: SoldSeats)>(
        "SectionTotals"
    ) { section, fields in
        fields.always("section_id", section?.id)
        fields.always("sold", section?.sold.count)
        fields.always("revenue", section?.sold.revenue)
    }

    fileprivate static let categoryTotals = ResponseBody<(id: String, sold: SoldSeats)>(
        "CategoryTotals"
    ) { category, fields in
        fields.always("category_id", category?.id)
        fields.always("sold", category?.sold.count)
        fields.always("revenue", category?.sold.revenue)
    }
}

extension DescribedParameter {
    static let orderFilter = DescribedParameter("order_id", .string)
}
