import HTTPProtocol
import Inventory
import NodeCore
import Primitives

extension RouteGroup {
    /// The routes that create, read, change and release holds. A hold keeps seats for a user for a
    /// limited time. The API's paths call it a reservation.
    static let holds = RouteGroup(
        routes: [
            Route(
                .hold, .post, "/events/{id}/reservations", for: .buyer, limit: .holds, "Hold seats",
                headers: [.queueTicket],
                body: .json(.newHold), answers: [.json(.created, .hold)],
                refusals: [
                    .forbidden, .admissionRequired, .seatsUnavailable, .notOnSale, .holdExpired,
                    .holdReleased, .eventArchived, .idempotencyKeyReused, .limitExceeded,
                    .unknownSeat, .ttlOutOfRange, .paymentPending, .holdCommitted,
                ]
            ) { request, random throws(Problem) in .write(try request.newHold(random)) },
            Route(
                .listUserHolds, .get, "/events/{id}/reservations", for: .keyedBuyer,
                also: .ownUserTokens,
                "List a user's live holds, or everybody's", [.read, .largeResponse],
                query: [
                    DescribedParameter("user_id", .text()), .limit(QueryParameters.pageSizes),
                    .cursor,
                ],
                answers: [.json(.ok, .holdList)]
            ) { request, _ throws(Problem) in try request.holdList() },
            Route(
                .readHold, .get, "/reservations/{id}", [.id(HoldID.self)], for: .buyer,
                "Read a hold", [.read], answers: [.json(.ok, .hold)], refusals: [.eventArchived]
            ) { request, _ throws(Problem) in
                try request.read(.hold(try request.id(.hold)), byDefault: .linearizable)
            },
            Route(
                .amendHold, .patch, "/reservations/{id}", [.id(HoldID.self)], for: .buyer,
                limit: .holds, "Extend or change a hold",
                headers: [.idempotencyKey], body: .json(.holdChange), answers: [.json(.ok, .hold)],
                refusals: [
                    .paymentPending, .holdCommitted, .holdExpired, .holdReleased, .eventArchived,
                    .idempotencyKeyReused, .limitExceeded, .unknownSeat, .ttlOutOfRange,
                    .seatsUnavailable, .notOnSale, .admissionRequired, .forbidden,
                ]
            ) { request, _ throws(Problem) in try request.holdChange() },
            Route(
                .releaseHold, .delete, "/reservations/{id}", [.id(HoldID.self)], for: .buyer,
                limit: .commits, "Release a hold", answers: [.empty],
                refusals: [.paymentPending, .holdCommitted, .holdExpired, .eventArchived]
            ) { request, _ throws(Problem) in .write(.releaseHold(try request.id(.hold))) },
        ],
        documents: [
            .newHold, .pick, .exchange, .holdChange, .hold, .exchangedSeats, .holdList,
            .pricedSeat, .holder,
        ])
}

/// `PATCH /reservations/{id}`, with at least one change.
private struct HoldChangeBody: RequestBody {
    let seatsMax: Int
    var extendSeconds: UInt32?
    var releaseSeats: [String]?
    var addSeats: [String]?
    var tickets: [String: String]?
    var amounts: [String: Int64]?
    var annotations = AnnotationFields()

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.nullable("extend_seconds", &extendSeconds, IntegerKind(1...UInt32.max))
        fields.optional("release_seat_ids", &releaseSeats, .seats(max: seatsMax))
        fields.optional("add_seat_ids", &addSeats, .seats(max: seatsMax))
        fields.nullable("tickets", &tickets, TicketsKind())
        fields.nullable("amounts", &amounts, AmountsKind())
        annotations.visit(&fields)
    }

    func check() throws(Problem) {
        guard
            extendSeconds != nil || releaseSeats != nil || addSeats != nil || tickets != nil
                || amounts != nil || annotations.areGiven
        else {
            throw .invalid("extend_seconds", "is required if nothing else is changed")
        }
        for (index, seat) in (addSeats ?? []).enumerated()
        where releaseSeats?.contains(seat) == true {
            throw .unprocessable("add_seat_ids[\(index)]", "is also in release_seat_ids")
        }
    }
}

extension Request {
    fileprivate mutating func holdList() throws(Problem) -> Decision {
        let event: EventID = try id(.event)
        let query = try query()
        let counts = QueryParameters.pageSizes
        let after = try query.cursor(HoldCursor.number) ?? 0
        let limit = try query.limit(counts) ?? counts.upperBound
        if let userID = try query.text("user_id") ?? incoming.buyer?.user {
            try FieldRule.requireID(userID, "user_id")
            let user = try incoming.user(named: userID)
            return try read(.userHolds(user: user, of: event), query, byDefault: .linearizable)
        }
        // Without a user, this lists everybody's holds, which only organizers may see.
        guard incoming.isByOrganizer else { throw .invalid("user_id", "is missing") }
        try requireKnownParameters()
        let page = ReadOperation.liveHolds(of: event, after: after, limit: limit)
        return try read(page, query, byDefault: .linearizable)
    }

    fileprivate mutating func holdChange() throws(Problem) -> Decision {
        let hold: HoldID = try id(.hold)
        let key = try incoming.idempotencyKey()
        let seatsMax = seatsPerHoldMax
        let change = try body(HoldChangeBody(seatsMax: seatsMax))
        if change.amounts != nil { try incoming.requireSeller("amounts") }
        func operation(_ key: String?) -> WriteOperation {
            var amendment = HoldAmendment(
                hold: hold, extendSeconds: change.extendSeconds,
                releaseSeats: change.releaseSeats ?? [], addSeats: change.addSeats ?? [],
                seatsMax: UInt32(seatsMax), key: key)
            amendment.tickets = change.tickets ?? [:]
            amendment.amounts = change.amounts ?? [:]
            amendment.annotations = change.annotations.change
            amendment.isBySeller = incoming.isBySeller
            amendment.isByOrganizer = incoming.isByOrganizer
            return .amendHold(amendment)
        }
        return .write(try key?.operation(operation) ?? operation(nil))
    }
}

extension NamedSchema {
    fileprivate static let holdChange = NamedSchema(
        "HoldChange",
        examples: [
            ("longer", #"{"extend_seconds": 120}"#),
            ("fewer_seats", #"{"release_seat_ids": ["STALLS-A-2"]}"#),
            ("named", #"{"holder": {"name": "A. Buyer", "email": "buyer@example.com"}}"#),
        ]
    ) {
        HoldChangeBody(seatsMax: $0.seatsOfAnyRequestMax).schema.with("minProperties", .integer(1))
    }
}
