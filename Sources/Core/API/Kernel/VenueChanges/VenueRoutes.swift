import HTTPProtocol
import Inventory
import NodeCore
import Primitives

extension RouteGroup {
    /// The routes that list venues and change their name, time zone or address. A venue's seats
    /// never change.
    static let venueChanges = RouteGroup(
        routes: [
            Route(
                .listVenues, .get, "/venues", for: .organizer, "List venues, oldest first",
                [.read, .largeResponse], query: [.limit(QueryParameters.eventCounts), .cursor],
                answers: [.json(.ok, .venuePage)]
            ) { request, _ throws(Problem) in
                let query = try request.query()
                let page = FeatureRead.venues(
                    skipped: try query.cursor(OffsetCursor.skipped) ?? 0,
                    limit: try query.limit(QueryParameters.eventCounts) ?? 50)
                return try request.read(.feature(page), query, byDefault: .linearizable)
            },
            Route(
                .amendVenue, .patch, "/venues/{id}", [.id(VenueID.self)], for: .organizer,
                "Change a venue's name, time zone or address", [.largeResponse],
                body: .json(.venueChange),
                answers: [.json(.ok, .venue)]
            ) { request, _ throws(Problem) in
                let venue: VenueID = try request.id(.venue)
                let body = try request.body(VenueChangeBody())
                // In the command, an empty string removes the time zone or the address.
                var change = AmendVenue(
                    venue: venue, name: body.name?.visible, timeZone: body.timeZone.map { $0 ?? "" }
                )
                change.address = body.address.map { $0 ?? "" }
                return .write(.amendVenue(change))
            },
        ],
        documents: [.venueChange, .listedVenue, .venuePage],
        response: { answer, rendering in
            guard case .feature(.venues(let venues, let next)) = answer else { return nil }
            return rendering.uncached(.venuePage, (venues, next.map(OffsetCursor.text)))
        })
}

/// `PATCH /venues/{id}`
private struct VenueChangeBody: RequestBody {
    var name: String?
    var timeZone, address: String??

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.optional("name", &name, .name)
        fields.removable("time_zone", &timeZone, TimeZoneKind())
        fields.removable("address", &address, .address)
    }

    func check() throws(Problem) {
        guard name == nil, timeZone == nil, address == nil else { return }
        throw .invalid("time_zone", "is required if nothing else is changed")
    }
}

/// The name of a time zone, in any case.
struct TimeZoneKind: FieldKind {
    var schema: Schema { .string.withExample("Europe/Berlin") }

    func read(_ body: inout BodyReader) throws(JSONError) -> String {
        let sent = String(
            try body.json.string().normalized.lowercased().map { $0 == " " ? "_" : $0 })
        if let name = timeZoneNames.first(where: { $0.lowercased() == sent }) { return name }
        // Suggest a zone with the same city, such as `America/New_York` for "New York".
        let city = "/" + (sent.split(separator: "/").last ?? "")
        let example = timeZoneNames.first { $0.lowercased().hasSuffix(city) } ?? "Europe/Berlin"
        body.reject(.unprocessable(body.json.path, "must be an IANA time zone, such as \(example)"))
        return ""
    }
}

extension NamedSchema {
    fileprivate static let venueChange = NamedSchema(
        "VenueChange", examples: [("new_york", #"{"time_zone": "America/New_York"}"#)]
    ) { _ in VenueChangeBody().schema.with("minProperties", .integer(1)) }

    fileprivate static let venuePage = listedVenue.page("VenuePage")
}
