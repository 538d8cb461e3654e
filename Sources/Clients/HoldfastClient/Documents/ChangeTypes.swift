public import Foundation

/// Something that has happened to an order or an event.
public struct Change: Decodable, Hashable, Sendable {
    public internal(set) var cursor: String
    public let at: Date
    /// Such as `order.confirmed`. Skip types that you don't know.
    public let type: String
    public let order: Order?
    public let event: Event?
    public let refund: Refund?
    public let refundedOrderID: String?
    public let creditor: Creditor?
    public let wish: Offer?
    public let paymentID: String?
    public let outcome: String?
    public let reason: String?
    public let movedTo: String?
    public let ticketsChanged: Bool?
    public let formerStartsAt: Date?
    public let seats: [String]?
    public let blocked: Bool?
    public let allotment: String?

    public struct Refund: Decodable, Hashable, Sendable {
        public let id: String
        public let paymentID: String
        public let provider: String
        public let status: String
        public let reason: String
        public let amount: Int64
        public let reference: String?
        public let createdAt: Date
        public let settledAt: Date?
        /// How it was paid out, if its report said so.
        public let method: String?

        private enum CodingKeys: String, CodingKey {
            case provider, status, reason, amount, reference, method
            case id = "refund_id"
            case paymentID = "payment_id"
            case createdAt = "created_at"
            case settledAt = "settled_at"
        }
    }

    public struct Creditor: Decodable, Hashable, Sendable {
        public let userID: String
        public let holder: Holder?
        public let formerHolder: Bool?

        private enum CodingKeys: String, CodingKey {
            case holder
            case userID = "user_id"
            case formerHolder = "former_holder"
        }
    }

    public struct Offer: Decodable, Hashable, Sendable {
        public let wishID: String
        public let userID: String
        public let holdID: String
        public let seats: [String]
        public let expiresAt: Date
        public let holder: Holder?

        private enum CodingKeys: String, CodingKey {
            case holder
            case wishID = "wish_id"
            case userID = "user_id"
            case holdID = "hold_id"
            case seats = "seat_ids"
            case expiresAt = "expires_at"
        }
    }

    private enum CodingKeys: String, CodingKey {
        case cursor, at, type, order, event, refund, wish, outcome, reason, blocked, allotment
        case creditor
        case paymentID = "payment_id"
        case movedTo = "moved_to"
        case refundedOrderID = "refunded_order_id"
        case ticketsChanged = "tickets_changed"
        case formerStartsAt = "former_starts_at"
        case seats = "seat_ids"
    }
}

/// Save `changes` and `next` in one transaction.
public struct ChangePage: Decodable, Hashable, Sendable {
    public let changes: [Change]
    public let next: String

    private enum CodingKeys: String, CodingKey {
        case next
        case changes = "data"
    }
}
