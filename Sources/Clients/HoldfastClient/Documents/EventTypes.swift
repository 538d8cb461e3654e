public import Foundation

// A field that a type gains is optional, because older nodes and saved documents lack it.

/// One show, and what its seats cost.
public struct Event: Decodable, Hashable, Sendable {
    /// `evt_…`
    public let id: String
    public let name: String
    public let startsAt: Date
    /// Nil means that the event goes on sale at once.
    public let onSaleAt: Date?
    /// ISO 4217.
    public let currency: String
    /// By section, in minor units. `*` covers every other section.
    public let prices: [String: Int64]
    /// The venue's time zone, such as `Europe/Berlin`.
    public let timeZone: String?
    public let description: String?
    public let imageURL: String?
    public let venueID: String?
    public let venueAddress: String?
    public let endsAt: Date?
    public let offSaleAt: Date?
    public let cancelAt: Date?
    /// `on_sale`, `paused`, `ended` or `cancelled`.
    public let status: String?
    public let listed: Bool?
    public let waitingRoom: Bool?
    public let ticketTypes: [TicketType]?
    /// `min`, `default` and `max`.
    public let holdSeconds: [String: Int]?
    public let maxSeatsPerUser: Int?
    /// `due` and `done`, once the event is cancelled.
    public let refunds: [String: Int]?
    public let revision: Int64?
    public let group: Int?

    public struct TicketType: Decodable, Hashable, Sendable {
        public let id: String
        public let name: String
        public let prices: [String: Int64]?
        public let sellersOnly: Bool?

        private enum CodingKeys: String, CodingKey {
            case id, name, prices
            case sellersOnly = "sellers_only"
        }
    }

    private enum CodingKeys: String, CodingKey {
        case id = "event_id"
        case name, currency, prices
        case startsAt = "starts_at"
        case onSaleAt = "on_sale_at"
        case timeZone = "time_zone"
        case description, status, listed, refunds, revision, group
        case imageURL = "image_url"
        case venueID = "venue_id"
        case venueAddress = "venue_address"
        case endsAt = "ends_at"
        case offSaleAt = "off_sale_at"
        case cancelAt = "cancel_at"
        case waitingRoom = "waiting_room"
        case ticketTypes = "ticket_types"
        case holdSeconds = "hold_ttl_seconds"
        case maxSeatsPerUser = "max_seats_per_user"
    }
}

/// One page of a list of events.
public struct EventPage: Decodable, Hashable, Sendable {
    public let events: [Event]
    /// Where the next page begins, or nil after the last one.
    public let next: String?

    private enum CodingKeys: String, CodingKey {
        case events = "data"
        case next = "next_cursor"
    }
}

/// Which seats of an event are free.
public struct SeatMap: Decodable, Hashable, Sendable {
    public let eventID: String
    public let revision: Int64
    public let layout: Layout?
    public let availability: Availability
    public let allotment: String?

    public struct Availability: Decodable, Hashable, Sendable {
        public let asOf: Date
        public let counts: [String: Int]
        /// By section and row, one of A, H, B and X for each seat.
        public let sections: [String: [String: String]]

        private enum CodingKeys: String, CodingKey {
            case counts, sections
            case asOf = "as_of"
        }
    }

    public struct Layout: Decodable, Hashable, Sendable {
        public let hash: String
        public let sections: [Section]
    }

    public struct Section: Decodable, Hashable, Sendable {
        public let id: String
        public let name: String
        public let color: String?
        public let rows: [Row]?
        public let standing: Int?
    }

    public struct Row: Decodable, Hashable, Sendable {
        public let id: String
        /// Nil is an aisle.
        public let seats: [Seat?]
    }

    public struct Seat: Decodable, Hashable, Sendable {
        public let id: String
        public let accessible: Bool

        private enum CodingKeys: CodingKey { case id, accessible }

        /// An ordinary seat is only its label.
        public init(from decoder: any Decoder) throws {
            let fields = try? decoder.container(keyedBy: CodingKeys.self)
            id = try fields?.decode(String.self, forKey: .id) ?? String(from: decoder)
            accessible = try fields?.decodeIfPresent(Bool.self, forKey: .accessible) ?? false
        }
    }

    private enum CodingKeys: String, CodingKey {
        case revision, layout, availability, allotment
        case eventID = "event_id"
    }
}
