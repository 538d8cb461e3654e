public import Foundation

/// A movement of money.
public struct LedgerEntry: Decodable, Hashable, Sendable {
    public let id: String
    public let at: Date
    public let type: String
    /// Negative if the money went out.
    public let amount: Int64
    public let currency: String
    public let provider: String
    public let method: String?
    public let reference: String?
    public let paymentID: String
    public let orderNumber: String
    public let eventID: String
    public let seller: String?

    private enum CodingKeys: String, CodingKey {
        case at, type, amount, currency, provider, method, reference, seller
        case id = "entry_id"
        case paymentID = "payment_id"
        case orderNumber = "order_number"
        case eventID = "event_id"
    }
}

/// Money that hasn't reached its buyer.
public struct OwedRefund: Decodable, Hashable, Sendable {
    public let id: String?
    public let amount: Int64
    public let currency: String
    public let waitsFor: String
    public let provider: String?
    public let method: String?
    public let eventID: String
    public let orderID: String
    public let orderNumber: String
    public let seller: String?
    public let userID: String?
    public let holder: Holder?
    public let formerHolder: Bool?

    private enum CodingKeys: String, CodingKey {
        case amount, currency, provider, method, seller, holder
        case userID = "user_id"
        case formerHolder = "former_holder"
        case id = "refund_id"
        case waitsFor = "waits_for"
        case eventID = "event_id"
        case orderID = "order_id"
        case orderNumber = "order_number"
    }
}
