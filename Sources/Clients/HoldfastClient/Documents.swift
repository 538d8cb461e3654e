public import Foundation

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

    private enum CodingKeys: String, CodingKey {
        case id = "event_id"
        case name, currency, prices
        case startsAt = "starts_at"
        case onSaleAt = "on_sale_at"
        case timeZone = "time_zone"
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

/// Seats that are reserved for a user for a limited time.
public struct Hold: Decodable, Hashable, Sendable {
    /// `hold_…`. Anyone who knows it may pay for the hold or release it.
    public let id: String
    public let seats: [String]
    /// `held`, `payment_pending`, `booked`, `released` or `expired`.
    public let status: String
    /// By the cluster's clock.
    public let expiresAt: Date
    /// In minor units of `currency`.
    public let amount: Int64
    public let currency: String
    /// Nil if the node's release has no ticket types.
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
    /// The action that the buyer must take to complete the payment.
    public let action: PaymentAction?
    /// Nil if the node's release has no ticket types.
    public let pricedSeats: [PricedSeat]?
    public let reference: String?
    /// Only for the keys of sellers and above.
    public let metadata: [String: String]?
    public let holder: Holder?
    /// The id of the order that has replaced seats of this one.
    public let movedTo: String?
    /// Empty unless the order is confirmed. Nil if the node's release has no codes.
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

/// A step that the buyer must take, such as 3-D Secure. Afterwards, pay again with the same key.
public struct PaymentAction: Decodable, Hashable, Sendable {
    /// With `redirect`, send the buyer to `url`. The API's page lists the other types.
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
    /// The seats that are already taken.
    public let conflicts: [Conflict]?

    /// A seat that isn't available.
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

/// The time limit passed before any node reported the request's outcome. It may have taken effect.
public struct NoAnswer: Error, Hashable, Sendable {}

// MARK: request bodies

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
