public import Foundation

// A field that a type gains is optional, because older nodes and saved documents lack it.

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
    public let eventID: String?
    public let userID: String?
    public let orderID: String?
    public let key: String?
    public let createdAt: Date?
    public let seconds: Int?
    public let revision: Int64?
    public let allotment: String?
    public let exchange: ExchangedSeats?

    private enum CodingKeys: String, CodingKey {
        case id = "hold_id"
        case seats = "seat_ids"
        case pricedSeats = "seats"
        case status, amount, currency, reference, metadata, holder
        case expiresAt = "expires_at"
        case revision, allotment, exchange
        case eventID = "event_id"
        case userID = "user_id"
        case orderID = "order_id"
        case key = "client_reservation_id"
        case createdAt = "created_at"
        case seconds = "ttl_seconds"
    }
}

/// One seat of a hold or an order.
public struct PricedSeat: Decodable, Hashable, Sendable {
    public let id: String
    /// In minor units. Nil if the price is no longer known.
    public let amount: Int64?
    /// Nil if the event has no ticket types.
    public let ticketType: String?
    public let refunded: Int64?

    private enum CodingKeys: String, CodingKey {
        case id = "seat_id"
        case amount
        case ticketType = "ticket_type"
        case refunded
    }
}

/// The person whom the tickets are for. The payment provider sends its receipt to `email`.
public struct Holder: Codable, Hashable, Sendable {
    public let name: String?
    public let email: String?
    /// The language of mail, such as `de-CH`.
    public let language: String?

    public init(name: String? = nil, email: String? = nil) {
        self.init(name: name, email: email, language: nil)
    }

    public init(name: String? = nil, email: String? = nil, language: String?) {
        self.name = name
        self.email = email
        self.language = language
    }
}

/// The seats that a hold or an order replaces.
public struct ExchangedSeats: Decodable, Hashable, Sendable {
    public let seats: [String]
    public let orderID: String?
    public let reissued: Bool?

    private enum CodingKeys: String, CodingKey {
        case reissued
        case seats = "seat_ids"
        case orderID = "order_id"
    }
}

/// An anonymous user of an open sale. Its `token` can be a client's `key`.
public struct BuyerSession: Decodable, Hashable, Sendable {
    public let token: String
    public let userID: String

    private enum CodingKeys: String, CodingKey {
        case token
        case userID = "user_id"
    }
}
