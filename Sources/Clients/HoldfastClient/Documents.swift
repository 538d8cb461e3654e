public import Foundation

/// One show, and what its seats cost.
public struct Event: Decodable, Hashable, Sendable {
    /// `evt_…`
    public let id: String
    public let name: String
    public let startsAt: Date
    /// Nil: at once.
    public let onSaleAt: Date?
    /// ISO 4217.
    public let currency: String
    /// By section, in minor units; `*` is every other section.
    public let prices: [String: Int64]
    /// The venue's, such as `Europe/Berlin`.
    public let timeZone: String?

    private enum CodingKeys: String, CodingKey {
        case id = "event_id"
        case name, currency, prices
        case startsAt = "starts_at"
        case onSaleAt = "on_sale_at"
        case timeZone = "time_zone"
    }
}

/// Some events of a list.
public struct EventPage: Decodable, Hashable, Sendable {
    public let events: [Event]
    /// Where the next page begins; nil after the last one.
    public let next: String?

    private enum CodingKeys: String, CodingKey {
        case events = "data"
        case next = "next_cursor"
    }
}

/// Seats that are kept for a user for some time.
public struct Hold: Decodable, Hashable, Sendable {
    /// `hold_…`. Whoever knows it may pay for the hold or release it.
    public let id: String
    public let seats: [String]
    /// `held`, `payment_pending`, `booked`, `released` or `expired`.
    public let status: String
    /// By the cluster's clock.
    public let expiresAt: Date
    /// In minor units of `currency`.
    public let amount: Int64
    public let currency: String
    /// Nil from a node of a release without ticket types.
    public let pricedSeats: [PricedSeat]?
    public let reference: String?
    /// Only for the keys of sellers and above.
    public let metadata: [String: String]?
    public let holder: Holder?

    private enum CodingKeys: String, CodingKey {
        case id = "hold_id"
        case seats = "seat_ids"
        case pricedSeats = "seats"
        case status, amount, currency, reference, metadata, holder
        case expiresAt = "expires_at"
    }
}

/// The purchase of a hold.
public struct Order: Decodable, Hashable, Sendable {
    /// `ord_…`
    public let id: String
    public let seats: [String]
    /// `pending`, `confirmed`, `failed` or `cancelled`.
    public let status: String
    /// In minor units of `currency`.
    public let amount: Int64
    public let refunded: Int64
    public let currency: String
    /// What the buyer has to do before he has paid.
    public let action: PaymentAction?
    /// Nil from a node of a release without ticket types.
    public let pricedSeats: [PricedSeat]?
    public let reference: String?
    /// Only for the keys of sellers and above.
    public let metadata: [String: String]?
    public let holder: Holder?
    /// The id of the order that has replaced seats of this one.
    public let movedTo: String?
    /// Empty unless the order is confirmed. Nil from a node of a release without codes.
    public let tickets: [SeatTicket]?

    private enum CodingKeys: String, CodingKey {
        case id = "order_id"
        case seats = "seat_ids"
        case pricedSeats = "seats"
        case movedTo = "moved_to"
        case status, amount, refunded, currency, action, reference, metadata, holder, tickets
    }
}

/// The code that admits the guest of one seat.
public struct SeatTicket: Decodable, Hashable, Sendable {
    public let seat: String
    public let code: String

    private enum CodingKeys: String, CodingKey {
        case seat = "seat_id"
        case code
    }
}

/// One seat of a hold or an order.
public struct PricedSeat: Decodable, Hashable, Sendable {
    public let id: String
    /// In minor units. Nil if the price is no longer known.
    public let amount: Int64?
    /// Nil if the event has no ticket types.
    public let ticketType: String?

    private enum CodingKeys: String, CodingKey {
        case id = "seat_id"
        case amount
        case ticketType = "ticket_type"
    }
}

/// The person whom the tickets are for. The payment provider sends its receipt to `email`.
public struct Holder: Codable, Hashable, Sendable {
    public let name: String?
    public let email: String?

    public init(name: String? = nil, email: String? = nil) {
        self.name = name
        self.email = email
    }
}

/// A step of the buyer's, such as 3-D Secure. Afterwards pay again with the same key.
public struct PaymentAction: Decodable, Hashable, Sendable {
    /// `redirect`: send him to `url`. Others are on the API's page.
    public let type: String
    public let url: String?
}

/// Why a request was refused. Nothing was done.
public struct Problem: Error, Decodable, Hashable, Sendable {
    /// For programs, such as `seats_unavailable`.
    public let code: String
    public let status: Int
    /// For people.
    public let detail: String
    /// The seats that others have.
    public let conflicts: [Conflict]?

    /// A seat that can't be had.
    public struct Conflict: Decodable, Hashable, Sendable {
        public let seat: String
        /// `held`, `booked` or `blocked`.
        public let state: String

        private enum CodingKeys: String, CodingKey {
            case seat = "seat_id"
            case state
        }
    }
}

/// The time was up before a node had said what became of the request. It may have been done.
public struct NoAnswer: Error, Hashable, Sendable {}

// MARK: what is sent

struct HoldRequest: Encodable {
    let clientReservationID: String
    let userID: String
    let seatIDs: [String]
    let ttlSeconds: Int?
    let queueTicket: String?
    let tickets: [String: String]?
    let reference: String?
    let metadata: [String: String]?
    let holder: Holder?

    private enum CodingKeys: String, CodingKey {
        case clientReservationID = "client_reservation_id"
        case userID = "user_id"
        case seatIDs = "seat_ids"
        case ttlSeconds = "ttl_seconds"
        case queueTicket = "queue_ticket"
        case tickets, reference, metadata, holder
    }
}

struct PurchaseRequest: Encodable {
    let paymentToken: String
    let idempotencyKey: String
    let holder: Holder?

    private enum CodingKeys: String, CodingKey {
        case paymentToken = "payment_token"
        case idempotencyKey = "idempotency_key"
        case holder
    }
}

struct CancellationRequest: Encodable {
    let seatIDs: [String]?
    let refund: Int64?

    private enum CodingKeys: String, CodingKey {
        case seatIDs = "seat_ids"
        case refund
    }
}
