import HTTPProtocol
import Inventory
import NodeCore
import Primitives

extension RouteGroup {
    /// The routes that create, read and change venues and events, together called the catalog.
    static let catalog = RouteGroup(
        routes: [
            Route(
                .createVenue, .post, "/venues", for: .organizer, "Create a venue",
                headers: [.idempotencyKey.required], body: .json(.newVenue),
                answers: [.json(.created, .venue)],
                refusals: [
                    .idempotencyKeyMissing, .idempotencyKeyReused, .idempotencyInProgress,
                    .limitExceeded,
                ]
            ) { request, _ throws(Problem) in .write(try request.newVenue()) },
            Route(
                .readVenue, .get, "/venues/{id}", [.id(VenueID.self)], for: .buyer,
                also: [.doorKeys, .singleEventCallers, .openReads], "Read a venue",
                [.read, .largeResponse, .hasETag], answers: [.json(.ok, .venue)]
            ) { request, _ throws(Problem) in
                try request.read(.venue(try request.id(.venue)))
            },
            Route(
                .readLayout, .get, "/layouts/{hash}", [.layoutHash], for: .buyer,
                also: [.singleEventCallers, .openReads], "Read a layout by its hash",
                [.read, .largeResponse, .hasETag],
                answers: [.json(.ok, .layout)]
            ) { request, _ throws(Problem) in
                guard let hash = Layout.hash(ofText: request.incoming.parameter) else {
                    throw Problem(.notFound, "There is no layout with this hash.")
                }
                return try request.read(.layout(hash: hash))
            },
            Route(
                .createEvent, .post, "/events", for: .organizer, "Create an event",
                headers: [.idempotencyKey.required], body: .json(.newEvent),
                answers: [.json(.created, .event)],
                refusals: [
                    .idempotencyKeyMissing, .idempotencyKeyReused, .notFound, .ttlOutOfRange,
                ]
            ) { request, _ throws(Problem) in .write(try request.newEvent()) },
            Route(
                .listEvents, .get, "/events", for: .buyer,
                also: [.doorKeys, .singleEventCallers, .openReads], "List events by start time",
                [.read, .largeResponse, .hasETag],
                query: [
                    DescribedParameter("from", .time),
                    DescribedParameter("to", .time),
                    DescribedParameter(
                        "q", .anyText(bytesMin: 1, bytesMax: QueryParameters.searchBytesMax)),
                    DescribedParameter("listed", .oneOf(["any"])),
                    .limit(QueryParameters.eventCounts), .cursor,
                ],
                answers: [.json(.ok, .eventPage)], refusals: [.forbidden]
            ) { request, _ throws(Problem) in
                let query = try request.query()
                var events = try query.eventQuery()
                request.incoming.isSearch = !events.words.isEmpty
                events.hasUnlisted = try query.has("listed", "any")
                if !events.hasUnlisted { return try request.read(.events(events), query) }
                // `listed=any` also shows unlisted events, which only staff may see. The roles that
                // permit `.door` are door, organizer and admin.
                guard request.incoming.role?.permits(.door) == true else {
                    throw Problem(
                        .forbidden, field: "listed",
                        "requires a key with role organizer, door or admin")
                }
                try request.requireKnownParameters()
                // A key that is limited to one event gets only that event.
                events.only = request.incoming.issued?.event
                // Unlisted events must not reach a cache. `Rendering.conditional` marks the
                // response to a linearizable read as `no-store`.
                request.incoming.consistency = .linearizable
                return .submit(.read(.events(events), .linearizable))
            },
            Route(
                .readEvent, .get, "/events/{id}", for: .buyer, also: [.doorKeys, .openReads],
                "Read an event", [.read, .largeResponse, .hasETag],
                query: [DescribedParameter("cached", .oneOf(["true"]))],
                answers: [.json(.ok, .event)]
            ) { request, _ throws(Problem) in
                let event: EventID = try request.id(.event)
                let query = try request.query()
                request.incoming.acceptsCached = try query.has("cached", "true")
                return try request.read(.event(event), query)
            },
            Route(
                .amendEvent, .patch, "/events/{id}", for: .organizer,
                "Change, pause, end or cancel an event", [.hasETag],
                headers: [DescribedParameter("If-Match", .string)],
                body: .json(.eventChange), answers: [.json(.ok, .event)],
                refusals: [.revisionMismatch, .notOnSale, .eventArchived, .ttlOutOfRange]
            ) { request, _ throws(Problem) in .write(try request.eventChange()) },
        ],
        documents: [
            .newVenue, .newSection, .newRow, .seatRange, .namedSeat, .newEvent, .eventChange,
            .venue, .section, .row, .layout, .event, .refundCounts, .holdSeconds, .eventPage,
            .ticketType, .priceCategory,
        ])
}

extension QueryParameters {
    /// The allowed values of `limit` in lists of events and venues.
    static let eventCounts = 1...200
    /// The limit for a search text, because folding the case of a longer text takes too long.
    static let searchBytesMax = 256
    /// The limit for a search's words, because each word is compared with every event's name.
    private static let wordsMax = 8

    /// Returns the search text in the parameter `q`, and its words. Both are empty without `q`.
    /// - Parameter findsAddresses: whether an email address counts as one word.
    func search(findsAddresses: Bool = true) throws(Problem) -> (text: String, words: [String]) {
        guard let text = try text("q") else { return ("", []) }
        guard text.utf8.count <= Self.searchBytesMax else {
            throw .invalid("q", "must have at most \(Self.searchBytesMax) bytes")
        }
        if findsAddresses, EmailAddress(text) != nil { return (text, [text]) }
        let words = Inventory.words(of: text)
        guard 1...Self.wordsMax ~= words.count else {
            throw .invalid("q", "must have 1 to \(Self.wordsMax) words")
        }
        return (text, words)
    }

    func eventQuery() throws(Problem) -> EventQuery {
        let words = try search(findsAddresses: false).words
        return EventQuery(
            from: try time("from"), to: try time("to"), words: words,
            after: try cursor(EventCursor.position), limit: try limit(Self.eventCounts) ?? 50)
    }
}

extension Schema {
    fileprivate static let layoutHash = Schema("string")
        .with("pattern", .string("^[0-9a-f]{32}$")).withExample("48fc7bfb98341a5a479474763242616b")
}
