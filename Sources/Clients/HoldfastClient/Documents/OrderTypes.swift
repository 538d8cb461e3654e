public import Foundation

// A field that a type gains is optional, because older nodes and saved documents lack it.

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
    /// For people, such as `46DS-9KQ2`.
    public let number: String?
    public let holdID: String?
    public let eventID: String?
    public let userID: String?
    public let confirmedAt: Date?
    public let payment: Payment?
    public let payments: [Payment]?
    /// After `paying`.
    public let paymentID: String?
    public let payBy: Date?
    /// The part of `refunded` that hasn't reached the buyer.
    public let refundOwed: Int64?
    public let openRefunds: [OpenRefund]?
    public let disputed: Bool?
    public let disputeLost: Bool?
    public let exchange: ExchangedSeats?
    public let reason: String?

    public struct Payment: Decodable, Hashable, Sendable {
        public let id: String
        public let provider: String
        public let status: String
        public let method: String?
        public let reference: String?
        public let amount: Int64?
        public let createdAt: Date?
        public let reason: String?
        public let disputes: [Dispute]?
        public let reservation: Bool?

        private enum CodingKeys: String, CodingKey {
            case provider, status, method, reference, amount, reason, disputes, reservation
            case id = "payment_id"
            case createdAt = "created_at"
        }
    }

    public struct Dispute: Decodable, Hashable, Sendable {
        public let reference: String
        public let status: String
        public let amount: Int64
    }

    /// Only sellers see the fields from `id` on.
    public struct OpenRefund: Decodable, Hashable, Sendable {
        public let amount: Int64
        public let waitsFor: String
        public let formerHolder: Bool?
        public let id: String?
        public let provider: String?
        public let method: String?
        public let seller: String?
        public let userID: String?
        public let holder: Holder?

        private enum CodingKeys: String, CodingKey {
            case amount, provider, method, seller, holder
            case userID = "user_id"
            case formerHolder = "former_holder"
            case waitsFor = "waits_for"
            case id = "refund_id"
        }
    }

    private enum CodingKeys: String, CodingKey {
        case id = "order_id"
        case seats = "seat_ids"
        case pricedSeats = "seats"
        case movedTo = "moved_to"
        case status, amount, refunded, currency, action, reference, metadata, holder, tickets
        case number, payment, payments, disputed, exchange, reason
        case holdID = "hold_id"
        case eventID = "event_id"
        case userID = "user_id"
        case confirmedAt = "confirmed_at"
        case paymentID = "payment_id"
        case payBy = "pay_by"
        case refundOwed = "refund_owed"
        case openRefunds = "open_refunds"
        case disputeLost = "dispute_lost"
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

/// A step that the buyer must take, such as 3-D Secure. Afterwards, pay again with the same key.
public struct PaymentAction: Decodable, Hashable, Sendable {
    /// With `redirect`, send the buyer to `url`. The API's page lists the other types.
    public let type: String
    public let url: String?
    public let keyID: String?
    public let providerOrderID: String?
    public let amount: Int64?
    public let currency: String?
    public let expiresAt: Date?

    private enum CodingKeys: String, CodingKey {
        case type, url, amount, currency
        case keyID = "key_id"
        case providerOrderID = "provider_order_id"
        case expiresAt = "expires_at"
    }
}

/// What a page needs to show the provider's form.
public struct PaymentForm: Decodable, Hashable, Sendable {
    public let provider: String
    public let script: String?
    public let publishableKey: String?
    public let methods: String?

    private enum CodingKeys: String, CodingKey {
        case provider, script, methods
        case publishableKey = "publishable_key"
    }
}
