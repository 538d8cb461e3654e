import HTTPProtocol
import PaymentProtocol

// The objects in Razorpay's answers, and their translation for the nodes. A Razorpay *order*
// represents one of our payments. A Razorpay *payment* is one attempt of the buyer to pay an order.

/// The parts of an order that we use.
struct RazorpayOrder: Hashable, Sendable {
    enum Status: String, Sendable {
        /// Nobody has tried to pay.
        case created
        case attempted
        /// A payment was captured. A refund doesn't change this status.
        case paid
    }

    let id: String
    let status: Status
    /// Our id of the payment. Empty if the order isn't ours.
    let ourID: String
    /// In Razorpay's minor units.
    let amount: Int64
    let currency: String
    /// Whether a node has cancelled the payment. Razorpay has no call that closes an order, so we
    /// store this in the order's `notes`.
    let isCancelled: Bool

    static let ourIDField = "holdfast_attempt"
    static let cancelledField = "holdfast_cancelled"

    /// Returns nil if the value isn't an order.
    init?(_ value: JSONValue?) {
        guard let value, value["entity"]?.text == "order", let id = value["id"]?.text,
            let status = value["status"]?.text.flatMap(Status.init(rawValue:)),
            let amount = value["amount"]?.integer, let currency = value["currency"]?.text
        else { return nil }
        self.id = id
        self.status = status
        self.amount = amount
        self.currency = currency
        ourID = value["notes"]?[Self.ourIDField]?.text ?? ""
        isCancelled = value["notes"]?[Self.cancelledField] != nil
    }

    /// An order's outcome.
    enum Outcome: Hashable, Sendable {
        /// This payment was captured.
        case captured(RazorpayPaymentObject)
        /// Nothing is captured, and nothing will be.
        case cancelled
        /// These payments are authorized, and can be captured. There is at least one.
        case capturable([RazorpayPaymentObject])
        /// The buyer hasn't paid yet.
        case open
    }

    /// - Parameter attempts: the buyer's attempts to pay the order.
    func outcome(of attempts: [RazorpayPaymentObject]) -> Outcome {
        let attempts = attempts.filter { $0.order == id }
        if let taken = attempts.first(where: \.isCaptured) { return .captured(taken) }
        if isCancelled { return .cancelled }
        let capturable = attempts.filter { $0.status == .authorized }
        return capturable.isEmpty ? .open : .capturable(capturable)
    }

    /// The order as nodes know it. Its amount is what the shop gets. The buyer may have paid less
    /// with an offer, or more with a fee (razorpay.com/docs/payments/offers).
    /// - Parameter attempt: the buyer's payment, if it is known.
    func payment(
        _ status: ProviderPayment.Status, _ attempt: RazorpayPaymentObject? = nil, keyID: String
    ) -> ProviderPayment {
        let units = MinorUnits.razorpay
        return ProviderPayment(
            id: ourID, reference: id, status: status,
            amount: units.fromProvider(amount, currency), currency: currency,
            amountRefunded: units.fromProvider(attempt?.amountRefunded ?? 0, currency),
            action: status == .requiresAction ? action(keyID) : nil)
    }

    /// The parameters with which the buyer's page opens Razorpay's window.
    private func action(_ keyID: String) -> PaymentAction {
        .object([
            JSONValue.Member("type", .string("razorpay")),
            JSONValue.Member("key_id", .string(keyID)),
            JSONValue.Member("provider_order_id", .string(id)),
            JSONValue.Member("amount", .integer(amount)),
            JSONValue.Member("currency", .string(currency)),
        ])
    }
}

/// A Razorpay payment, which is one attempt to pay an order.
struct RazorpayPaymentObject: Hashable, Sendable {
    enum Status: String, Sendable {
        case created
        /// The buyer's money is taken, and returns to them unless we capture it.
        case authorized
        case captured
        case refunded
        /// The status may still change, days later.
        case failed
    }

    let id: String
    let status: Status
    let order: String
    let amount: Int64
    let currency: String
    let amountRefunded: Int64
    /// Whether the money was ever ours. The status can't tell, because uncaptured money that
    /// returns automatically is `refunded` too.
    let isCaptured: Bool

    /// Returns nil if the value isn't a payment.
    init?(_ value: JSONValue?) {
        guard let value, value["entity"]?.text == "payment", let id = value["id"]?.text,
            let status = value["status"]?.text.flatMap(Status.init(rawValue:)),
            let amount = value["amount"]?.integer, let currency = value["currency"]?.text
        else { return nil }
        self.id = id
        self.status = status
        self.amount = amount
        self.currency = currency
        order = value["order_id"]?.text ?? ""
        amountRefunded = value["amount_refunded"]?.integer ?? 0
        isCaptured = status == .captured || value["captured"] == .boolean(true)
    }
}

/// The parts of a refund that we use.
struct RazorpayRefundObject: Hashable, Sendable {
    let id: String
    /// Our id of the refund. Empty if somebody else created it.
    let ourID: String
    /// The requested amount, in ISO 4217's minor units. The buyer gets less if they had an offer.
    let amount: Int64
    let status: ProviderRefund.Status

    static let ourIDField = "holdfast_refund"
    static let ourAmountField = "holdfast_amount"

    /// Returns nil if the value isn't a refund.
    init?(_ value: JSONValue?) {
        guard let value, value["entity"]?.text == "refund", let id = value["id"]?.text,
            let amount = value["amount"]?.integer
        else { return nil }
        self.id = id
        let notes = value["notes"]
        self.amount =
            notes?[Self.ourAmountField]?.text.flatMap { Int64($0) }
            ?? MinorUnits.razorpay.fromProvider(amount, value["currency"]?.text ?? "")
        ourID = notes?[Self.ourIDField]?.text ?? ""
        switch value["status"]?.text {
        case "processed": status = .succeeded
        case "failed": status = .failed
        default: status = .pending
        }
    }

    /// - Parameters:
    ///   - terms: the refund that we requested, if this one is to be reported in its place.
    ///   - order: the id by which nodes know the payment.
    func refund(for terms: RefundTerms? = nil, order: String) -> ProviderRefund {
        ProviderRefund(
            id: terms?.id ?? ourID, reference: id, paymentReference: order,
            amount: terms?.amount ?? amount, status: status)
    }
}

/// Classifies Razorpay's answer to a call. Nearly every error has the same code, so the status
/// decides (razorpay.com/docs, "Common Errors").
enum RazorpayReply {
    case success(JSONValue)
    /// The call had no effect. That implies nothing about the buyer's money, so look it up.
    case refused(String)
    case absent
    case busy
    /// Our API key or our account is wrong.
    case misconfigured(String)
    case unknown

    static let lowBalance = "balance_insufficient"

    init(_ response: WebResponse?) {
        guard let response else {
            self = .unknown
            return
        }
        let body = try? JSONValue(parsing: response.body)
        let error = body?["error"]
        let reason = error?["reason"]?.text ?? error?["code"]?.text ?? "status \(response.status)"
        switch response.status {
        case 200...299: self = body.map(Self.success) ?? .unknown
        // Only the description tells this error from others.
        case 400 where error?["description"]?.text?.contains("enough balance") == true:
            self = .refused(Self.lowBalance)
        case 400 where error != nil: self = .refused(reason)
        case 401, 403: self = .misconfigured(reason)
        case 404: self = .absent
        case 429: self = .busy
        default: self = .unknown
        }
    }

    /// The answer for a node if there is nothing else to try.
    var problem: ConversationStep {
        switch self {
        case .busy: .problem(.busy, "Razorpay's rate limit was exceeded")
        case .misconfigured(let reason), .refused(let reason):
            .problem(.misconfigured, "Razorpay rejected the call: \(reason)")
        case .success, .absent, .unknown:
            .problem(.unknown, "Razorpay did not report the outcome")
        }
    }
}

extension JSONValue {
    /// The elements of a Razorpay list, or nil if this isn't one.
    var items: [JSONValue]? {
        guard case .array(let items)? = self["items"] else { return nil }
        return items
    }
}
