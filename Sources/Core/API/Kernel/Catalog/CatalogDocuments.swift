import HTTPProtocol
import Inventory
import NodeCore
import Primitives

// The JSON responses for venues, their layouts and events. Each `ResponseBody` lists a document's
// fields once, both for writing it and for its schema in `/openapi.json`.

extension NamedSchema {
    static let venue = ResponseBody<VenueView>("Venue") { venue, fields in
        fields.venue(venue) { $0.list("sections", venue?.layout.sections, .section) }
    }

    static let listedVenue = ResponseBody<VenueView>("ListedVenue") { venue, fields in
        fields.venue(venue) { $0.always("seat_count", venue?.layout.seatCount) }
    }

    static let section = ResponseBody<LayoutSection>("Section") { section, fields in
        // A standing section is stored as one row with a seat for each place.
        let standing = section?.rows.first.flatMap { $0.isStanding ? $0.seats.count : nil }
        fields.always("id", section?.id)
        fields.always("name", section?.name.visible)
        fields.optional("color", section?.color)
        fields.when(standing == nil) { $0.list("rows", section?.rows, .row) }
        fields.optional("standing", standing, as: .count)
    }

    static let row = ResponseBody<LayoutRow>("Row") { row, fields in
        fields.always("id", row?.id)
        fields.always("seats", row.map(SeatLabels.init))
    }

    static let layout = ResponseBody<Layout>("Layout") { layout, fields in
        fields.always("hash", layout?.hashText)
        fields.list("sections", layout?.sections, .section)
    }

    static let event = ResponseBody<EventView>("Event") { view, fields in
        let content = view?.content
        let location = view?.venueLocation
        fields.always("event_id", content?.event.event)
        fields.always("name", content?.event.name.visible)
        fields.always("venue_id", content?.event.venue)
        fields.nullable("time_zone", location?.timeZone)
        fields.always("starts_at", content?.event.startsAt)
        fields.nullable("on_sale_at", content?.event.onSaleAt)
        fields.always("currency", content?.event.currency, as: .currency)
        fields.always("prices", Prices(list: content?.event.prices))
        fields.always("hold_ttl_seconds", content?.event.ttl, .holdSeconds)
        fields.nullable("max_seats_per_user", content?.event.maxSeatsPerUser)
        fields.nullable("off_sale_at", content?.offSaleAt)
        fields.always(
            "status", content?.status.apiName, as: .oneOf(EventStatus.allCases.map(\.apiName)))
        fields.always("listed", content?.isListed)
        fields.optional(
            "refunds", content?.status == .cancelled ? view?.refunds : nil, .refundCounts)
        fields.always("revision", view?.revision.rawValue)
        fields.always("waiting_room", view?.needsTicket)
        fields.nullable("ends_at", content?.event.endsAt)
        // Pair each ticket type with whether only sellers may sell it.
        let types = content?.ticketTypes.map { ($0, content?.event.sellersTypes?.contains($0.id)) }
        fields.list("ticket_types", types, .shownType)
        fields.nullable("cancel_at", content?.cancelAt)
        fields.nullable("description", content?.event.description)
        fields.nullable("image_url", content?.event.imageURL)
        fields.nullable("venue_address", location?.address)
        fields.always("group", content?.event.event.group.rawValue)
        // Always written, but optional in the schema, so generated clients accept its absence.
        fields.when(true) {
            $0.list("price_categories", content?.categories?.all, .shownCategory)
        }
        let offset = location?.timeZone == nil ? nil : content?.event.utcOffsetSeconds
        fields.optional("utc_offset_seconds", offset, as: .integer())
        let former = content?.formerVenues.map(\.venue.text)
        fields.optional("former_venue_ids", former == [] ? nil : former)
    }

    static let refundCounts = ResponseBody<RefundCounts>("RefundCounts") { counts, fields in
        fields.always("due", counts?.due)
        fields.always("done", counts?.done)
    }

    static let holdSeconds = ResponseBody<HoldTTL>("HoldSeconds") { ttl, fields in
        fields.always("min", ttl?.minSeconds)
        fields.always("default", ttl?.defaultSeconds)
        fields.always("max", ttl?.maxSeconds)
    }

    private static let shownType = ResponseBody<(TicketType, isForSellers: Bool?)>(ticketType.name)
    { subject, fields in
        let type = subject?.0
        fields.always("id", type?.id)
        fields.always("name", type?.name)
        fields.optional("prices", type?.prices.isEmpty == false ? Prices(list: type?.prices) : nil)
        fields.ifTrue("sellers_only", subject?.isForSellers)
    }

    static let eventPage = event.page("EventPage")
}

extension BodyWriter {
    /// The fields that a single venue and a venue in a list share. `seats` adds those that differ.
    fileprivate mutating func venue(_ venue: VenueView?, seats: (inout BodyWriter) -> Void) {
        always("venue_id", venue?.content.venue)
        // A name that an earlier version has stored may not be normalised.
        always("name", venue?.content.name.visible)
        nullable("time_zone", venue?.content.timeZone)
        always("layout_hash", venue?.layout.hashText)
        seats(&self)
        nullable("address", venue?.content.address)
        always("group", venue?.content.venue.group.rawValue)
    }
}

/// Prices as a JSON object, such as `{"STALLS": 4500}`.
struct Prices: EncodedValue {
    static var schema: Schema { .map(to: .price) }
    let list: [SectionPrice]?

    func appendJSON(to bytes: inout [UInt8]) {
        bytes.appendJSONObject {
            for price in list ?? [] { $0.field(key: price.section, price.amount) }
        }
    }
}

extension Schema {
    /// An element of a row's `seats`: a label, an object for an accessible seat, or `null` for an
    /// aisle.
    static func seatOrAisle(_ label: Schema) -> Schema {
        .either([label, .named(.namedSeat), Schema("null")])
    }
}

extension EventStatus {
    var apiName: String {
        switch self {
        case .onSale: "on_sale"
        case .paused: "paused"
        case .ended: "ended"
        case .cancelled: "cancelled"
        }
    }
}
