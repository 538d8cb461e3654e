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
    private(set) var priceCategories: [PriceCategory]??
    /// The name of an unknown field that asks to keep some money, such as `"refund": false`.
    /// Cancelling an event refunds everything, so a cancellation with such a field is rejected.
    private var fieldThatLimitsRefunds: String?

    init(of event: EventID, bounds: HoldTTL) {
        self.bounds = bounds
        change = AmendEvent(event: event)
    }

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.optional("name", &change.name, .name)
        fields.optional("starts_at", &change.startsAt, .time)
        fields.ignoringIfInvalid { $0.removable("ends_at", &change.endsAt, .time) }
        fields.removable("on_sale_at", &change.onSaleAt, .time)
        fields.removable("off_sale_at", &change.offSaleAt, .time)
        fields.optional("prices", &change.prices, .prices)
        fields.ignoringIfInvalid { $0.removable("ticket_types", &ticketTypes, TicketTypesKind()) }
        fields.nullable("hold_ttl_seconds", &ttl, .object(TTLBody(bounds: bounds)))
        fields.removable("max_seats_per_user", &change.maxSeatsPerUser, IntegerKind(1...UInt32.max))
        fields.optional("listed", &change.isListed, .flag)
        fields.optional("status", &change.status, .status)
        fields.ignoringIfInvalid {
            $0.removable("cancel_at", &change.cancelAt, .time)
            $0.removable("description", &change.description, .description)
            $0.removable("image_url", &change.imageURL, .link)
            $0.removable("price_categories", &priceCategories, PriceCategoriesKind())
        }
    }

    mutating func inspectIgnored(_ field: IgnoredField) {
        let name = FieldName(field.name)
        // A shop may send its own record of the event, with a `refund_policy` or a count of
        // `refunds`. Neither asks to keep money.
        guard name.has(anyOf: ["refund"]), !name.has(anyOf: ["policy", "type", "mode"]),
            let limit = (try? field.value()).flatMap({ RefundLimit(name, $0) })
        else { return }
        // A number counts as a limit only in a field that is named exactly `refund`.
        if case .amount = limit, field.name != "refund" { return }
        // The orders' prices aren't known here, so reject only a limit that is below every price.
        // The lowest price is 1, which leaves a refund of 0 or of a part.
        if limit.isBelow(1) { fieldThatLimitsRefunds = field.name }
    }

    func check() throws(Problem) {
        let schedulesCancellation = (change.cancelAt ?? nil) != nil
        guard let fieldThatLimitsRefunds, change.status == .cancelled || schedulesCancellation
        else { return }
        throw .invalid(
            fieldThatLimitsRefunds, "is unknown; cancelling an event refunds all orders in full")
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
        command.priceCategories = priceCategories.map { $0 ?? [] }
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
            ("later", #"{"starts_at": "2030-02-16T19:30:00Z", "prices": {"*": 4000}}"#),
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
        // If `cancel_at` is in the past, the core rejects it, and the request is decoded again with
        // that field ignored (see `DecodingState`). `refusal` is then set. If nothing else is left
        // to change, the client gets the error after all.
        let refusal = incoming.decoding.ignored.invalidValueProblem("cancel_at")
        let categories = "price_categories"
        let sent = try body(EventChangeBody(of: event, bounds: configuration.holdTTL))
        if let refusal = refusal ?? incoming.decoding.ignored.invalidValueProblem(categories),
            sent.command(seen: nil) == AmendEvent(event: event)
        {
            throw refusal
        }
        if sent.priceCategories != nil { incoming.decoding.newField = categories }
        // `"status": "cancelled"` cancels at once, so a time in `cancel_at` is ignored with a
        // warning.
        if sent.change.status == .cancelled, case .some(.some) = sent.change.cancelAt {
            let problem = Problem.unprocessable("cancel_at", "can't delay the status cancelled")
            guard incoming.ignore("cancel_at", for: problem) else { throw problem }
        }
        let (revision, history) = try incoming.expectedState()
        return .amendEvent(sent.command(seen: revision), seenIn: history)
    }
}

extension Incoming {
    /// The state that `If-Match` expects the event to have. An `ETag` from an earlier version has a
    /// revision, but names no history (see `EventVersion`).
    fileprivate func expectedState() throws(Problem) -> (Revision?, SeenHistory) {
        guard let text = head.fields.text("if-match"), text != "*" else { return (nil, .any) }
        if let version = EventVersion(text) { return (version.revision, .named(version.history)) }
        let digits = text.split(separator: "\"").last?.prefix { $0 != "-" }
        guard let revision = digits.flatMap({ UInt64($0) }) else {
            throw Problem(
                .revisionMismatch, "If-Match must be an ETag of this event.")
        }
        return (Revision(revision), .unnamed)
    }
}
