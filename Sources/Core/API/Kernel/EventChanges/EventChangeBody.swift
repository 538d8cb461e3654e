import HTTPProtocol
import Inventory
import NodeCore
import Primitives

/// The body of `PATCH /events/{id}`, with which an organizer changes, pauses or cancels an event.
struct EventChangeBody: RequestBody {
    /// The widest limits that an event may set for the lifetime (TTL) of its holds.
    let bounds: HoldTTL
    var change: AmendEvent
    private var ttl: TTLBody?
    private var ticketTypes: TicketTypeList??
    private var priceCategories: [SeatCategory]??
    private var venue: String?

    init(of event: EventID, bounds: HoldTTL) {
        self.bounds = bounds
        change = AmendEvent(event: event)
    }

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.optional("name", &change.name, .name)
        fields.optional("starts_at", &change.startsAt, .time)
        fields.removable("ends_at", &change.endsAt, .time)
        fields.removable("on_sale_at", &change.onSaleAt, .time)
        fields.removable("off_sale_at", &change.offSaleAt, .time)
        fields.optional("prices", &change.prices, .prices)
        fields.removable("ticket_types", &ticketTypes, TicketTypesKind())
        fields.nullable("hold_ttl_seconds", &ttl, .object(TTLBody(bounds: bounds)))
        fields.removable("max_seats_per_user", &change.maxSeatsPerUser, IntegerKind(1...UInt32.max))
        fields.optional("listed", &change.isListed, .flag)
        fields.optional("status", &change.status, .status)
        fields.removable("cancel_at", &change.cancelAt, .time)
        fields.removable("description", &change.description, .description)
        fields.removable("image_url", &change.imageURL, .link)
        fields.removable("price_categories", &priceCategories, PriceCategoriesKind())
        fields.optional("category_prices", &change.categoryPrices, .prices)
        fields.optional("venue_id", &venue, .text(.id(VenueID.self)))
    }

    /// A time in `cancel_at` pauses the sale now, and cancels the event later.
    func check() throws(Problem) {
        if let venue, VenueID(venue.normalized) == nil {
            throw .unprocessable("venue_id", "is not a venue's id")
        }
        let ids = change.categoryPrices?.map(\.section) ?? []
        guard ids.count <= SeatCategory.countMax, Set(ids).count == ids.count else {
            throw .unprocessable("category_prices", "must name each category at most once")
        }
        guard case .some(.some) = change.cancelAt, let status = change.status,
            status == .cancelled || status == .onSale
        else { return }
        throw .unprocessable("cancel_at", "can't be combined with the status \(status.apiName)")
    }

    /// Returns the command. If `revision` is set, it applies only while the event has that
    /// revision.
    func command(seen revision: Revision?) -> AmendEvent {
        var command = change
        command.name = change.name?.visible
        command.ttl = ttl?.value
        command.ticketTypes = ticketTypes.map { $0?.types ?? [] }
        command.sellersTypes = ticketTypes??.sellersTypes
        command.publicTypes = ticketTypes??.publicTypes
        command.categories = priceCategories.map { $0 ?? [] }
        command.venue = venue.flatMap { VenueID($0.normalized) }
        command.seen = revision
        if change.status == .cancelled { command.cancelAt = nil }
        return command
    }
}

extension FieldKind where Self == ChoiceKind<EventStatus> {
    fileprivate static var status: Self {
        let names = EventStatus.allCases.map(\.apiName)
        return .choice(
            Array(zip(names, EventStatus.allCases)),
            "must be one of \(names.joined(separator: ", "))")
    }
}

extension Problem {
    static var cancellationInThePast: Problem {
        .unprocessable("cancel_at", "must be in the future")
    }
}

extension NamedSchema {
    static let eventChange = NamedSchema(
        "EventChange",
        examples: [
            ("later", #"{"starts_at": "2099-02-16T19:30:00Z", "prices": {"*": 4000}}"#),
            ("paused", #"{"status": "paused"}"#),
        ]
    ) { EventChangeBody(of: .blank, bounds: $0.holdTTL).schema }
}

extension Request {
    mutating func eventChange() throws(Problem) -> WriteOperation {
        let event: EventID = try id(.event)
        // A retry is harmless with or without an idempotency key, so only the key's form is
        // checked.
        _ = try incoming.idempotencyKey()
        let sent = try body(EventChangeBody(of: event, bounds: configuration.holdTTL))
        let (revision, history) = try incoming.expectedState()
        let change = sent.command(seen: revision)
        if change.venue != nil || change.categoryPrices != nil
            || change.categories?.haveSeats == true
        {
            incoming.level = .v16
        }
        return .amendEvent(change, seenIn: history)
    }
}

extension Incoming {
    /// The state that `If-Match` expects the event to have.
    fileprivate func expectedState() throws(Problem) -> (Revision?, HistoryID?) {
        guard let text = head.fields.text("if-match"), text != "*" else { return (nil, nil) }
        guard let version = EventVersion(text) else {
            throw Problem(.revisionMismatch, "If-Match must be an ETag of this event.")
        }
        return (version.revision, version.history)
    }
}
