import HTTPProtocol
import Inventory
import NodeCore
import Primitives

extension RouteGroup {
    /// The read that finds the same seats on all dates of a season.
    static let suggestions = RouteGroup(
        routes: [
            Route(
                .suggestSeats, .get, "/seat-suggestions", for: .seller, limit: .reads,
                "Find seats that are free on several dates", [.read, .largeResponse],
                query: [
                    DescribedParameter("event_ids", .string, isRequired: true),
                    DescribedParameter("quantity", .integer(quantities), isRequired: true),
                    DescribedParameter("sections", .string),
                    DescribedParameter("category", .string),
                    DescribedParameter("price_min", .price),
                    DescribedParameter("price_max", .price),
                    DescribedParameter("together", .flag),
                    DescribedParameter("accessible", .string),
                ], answers: [.json(.ok, .suggestedSeats)],
                refusals: [.seatsUnavailable, .eventArchived, .notOnSale, .invalidField]
            ) { request, _ throws(Problem) in
                let query = try request.query()
                let events = try query.dates()
                try request.configuration.requireOwnGroup(events[0].group)
                let sections = try query.text("sections")?.split(separator: ",") ?? []
                let wanted = SeatSuggestion(
                    events: events, pick: try query.pick(), sections: sections.map(String.init),
                    category: try query.text("category")?.visible)
                return try request.read(
                    .feature(.suggestion(wanted)), query, byDefault: .linearizable)
            }
        ], documents: [.suggestedSeats],
        response: { answer, rendering in
            guard case .feature(.suggestedSeats(let seats)) = answer else { return nil }
            return rendering.uncached(.suggestedSeats, seats, isForSeller: true)
        })
}

private let quantities = 1...HoldSeats.seatsMax

extension NamedSchema {
    fileprivate static let suggestedSeats = ResponseBody<[String]>("SuggestedSeats") {
        seats, fields in
        fields.always("seat_ids", seats)
    }
}

extension QueryParameters {
    fileprivate func dates() throws(Problem) -> [EventID] {
        let texts = try text("event_ids")?.split(separator: ",", omittingEmptySubsequences: false)
        let ids = (texts ?? []).compactMap { EventID(String($0)) }
        guard ids.count == texts?.count, ids.count <= SeatSuggestion.eventsMax else {
            throw .invalid(
                "event_ids",
                "must be 1 to \(SeatSuggestion.eventsMax) events' ids, with commas between them")
        }
        guard ids.allSatisfy({ $0.group == ids[0].group }) else {
            throw .unprocessable("event_ids", "must be dates of one venue, or of its extensions")
        }
        return ids
    }

    fileprivate func pick() throws(Problem) -> SeatPick {
        guard let quantity = try integer("quantity", quantities) else {
            throw .invalid("quantity", "is missing")
        }
        let prices = 0...Int(SectionPrice.amountMax)
        let (lowest, highest) = (try integer("price_min", prices), try integer("price_max", prices))
        guard lowest ?? 0 <= highest ?? .max else {
            throw .unprocessable("price_min", "must not be more than price_max")
        }
        guard let isTogether = Bool(try text("together") ?? "true") else {
            throw .invalid("together", "must be true or false")
        }
        let isAccessible = Bool(try text("accessible") ?? "false")
        let count = isAccessible == nil ? try integer("accessible", 0...quantity) : nil
        return SeatPick(
            quantity: UInt32(quantity), priceMin: Int64(lowest ?? 0),
            priceMax: highest.map { Int64($0) }, isTogether: isTogether,
            isAccessible: isAccessible ?? false,
            accessibleCount: count.flatMap { $0 > 0 ? UInt32($0) : nil })
    }
}
