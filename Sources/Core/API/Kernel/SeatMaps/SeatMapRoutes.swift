import HTTPProtocol
import Inventory
import NodeCore
import Primitives

extension RouteGroup {
    /// Calls to see which seats of an event are free, and to block seats.
    static let seatMaps = RouteGroup(
        routes: [
            Route(
                .setBlocked, .post, "/events/{id}/blocks", for: .organizer,
                "Take seats off sale, or put them back on sale", body: .json(.seatBlock),
                answers: [.json(.ok, .blockResult)],
                refusals: [.seatsUnavailable, .unknownSeat, .eventArchived, .limitExceeded]
            ) { request, _ throws(Problem) in
                let event: EventID = try request.id(.event)
                let body = try request.body(BlockBody())
                if body.includesTaken == true || body.isUntilBooked == true {
                    request.incoming.level = .v16
                }
                return .write(try body.operation(at: event))
            },
            Route(
                .readSeatMap, .get, "/events/{id}/seatmap", for: .buyer, also: .openReads,
                "Read which seats are free", [.read, .largeResponse, .hasETag],
                query: [
                    DescribedParameter("include", .oneOf(["availability"])),
                    .allotment, .allotmentCode,
                ],
                answers: [.json(.ok, .seatMap).or("application/octet-stream", .bytes)],
                refusals: [.eventArchived, .forbidden]
            ) { request, _ throws(Problem) in try request.readSeatMap() },
            Route(
                .followEvent, .get, "/events/{id}/stream", for: .buyer, also: .openReads,
                "Follow an event's seats", [.read, .largeResponse],
                headers: [DescribedParameter("Last-Event-ID", .string)],
                answers: [.other("text/event-stream")], refusals: [.eventArchived]
            ) { request, _ throws(Problem) in
                let event: EventID = try request.id(.event)
                request.incoming.event = event
                return try request.read(.followedSeats(event))
            },
        ],
        documents: [.seatBlock, .blockResult, .seatMap, .availability])
}

/// `POST /events/{id}/blocks`.
private struct BlockBody: RequestBody {
    private var seats: [String] = []
    private var isBlocked: Bool?
    /// The name under which the seats are set aside, for example for a presale.
    private var allotment: String?
    private(set) var includesTaken: Bool?
    private(set) var isUntilBooked: Bool?

    /// A presale may have thousands of seats.
    private static let seatsMax = 1_000

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.required("seat_ids", &seats, .seats(max: Self.seatsMax))
        fields.optional("blocked", &isBlocked, .flag)
        fields.nullable("allotment", &allotment, .label)
        fields.optional("include_taken", &includesTaken, .flag)
        fields.optional("until_booked", &isUntilBooked, .flag)
    }

    func operation(at event: EventID) throws(Problem) -> WriteOperation {
        // Setting seats aside for an allotment blocks them, so `blocked` may then be omitted.
        guard let isBlocked = isBlocked ?? (allotment == nil ? nil : true) else {
            throw .invalid("blocked", "is missing")
        }
        // Unblocked seats go on public sale, whatever allotment they were in.
        guard isBlocked || allotment == nil else {
            throw .unprocessable("allotment", "can't be combined with \"blocked\": false")
        }
        guard includesTaken != true || allotment == nil else {
            throw .unprocessable("include_taken", "can't be combined with allotment")
        }
        guard isUntilBooked != true || allotment == nil else {
            throw .unprocessable("until_booked", "can't be combined with allotment")
        }
        return .setBlocked(
            event: event, seats: seats, target: isBlocked ? .blocked : .available,
            allotment: allotment, includesTaken: includesTaken ?? false,
            isUntilBooked: isUntilBooked ?? false)
    }
}

private struct SeatMapQuery {
    let event: EventID
    var form = SeatMapForm.full
    /// An allotment whose free seats this client sees as available.
    var allotment: AllotmentKey?
}

extension Request {
    fileprivate mutating func readSeatMap() throws(Problem) -> Decision {
        let query = try query()
        var wanted = SeatMapQuery(event: try id(.event))
        wanted.allotment = try query.allotment()
        wanted.form = try query.seatMapForm(accept: incoming.head.fields.values("accept"))
        // `ResponseRenderer.cachedResponse` answers without the core only if `incoming.event` is
        // set. So leave it nil for an allotment, whose access code only the core can check.
        if wanted.allotment == nil { incoming.event = wanted.event }
        incoming.seatMapForm = wanted.form
        return try read(.seatMap(wanted.event, wanted.allotment), query)
    }
}

extension QueryParameters {
    /// The requested form of a seat map.
    fileprivate func seatMapForm(accept: [ArraySlice<UInt8>]) throws(Problem) -> SeatMapForm {
        guard try has("include", "availability") else { return .full }
        // Without the header, or with */*, the answer is JSON.
        let binary = MediaType.quality(
            type: "application", subtype: "octet-stream", accept: accept)
        let json = MediaType.quality(type: "application", subtype: "json", accept: accept)
        return binary > json ? .binary : .availability
    }
}

// MARK: documents

extension NamedSchema {
    fileprivate static let seatBlock = NamedSchema(
        "SeatBlock",
        examples: [
            ("off_sale", #"{"seat_ids": ["STALLS-B-1"], "blocked": true}"#),
            (
                "presale",
                #"{"seat_ids": ["STALLS-A-5"], "blocked": true, "allotment": "fanclub"}"#
            ),
        ]
    ) { _ in BlockBody().schema.requiring("blocked", orText: "allotment") }

    static let blockResult = ResponseBody<(id: EventID, revision: Revision, orders: [OrderID]?)>(
        "BlockResult"
    ) {
        event, fields in
        fields.always("event_id", event?.id)
        fields.always("revision", event?.revision.rawValue)
        fields.optional("order_ids", event?.orders?.map(\.text))
    }
}
