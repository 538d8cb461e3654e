import HTTPProtocol
import PaymentProtocol

/// An order, as far as it concerns us.
struct RazorpayOrder: Hashable, Sendable {
    enum Status: String, Sendable {
        /// Nobody has tried to pay.
        case created
        case attempted
        /// A payment was captured. It stays so after a refund.
        case paid
    }

    let id: String
    let status: Status
    /// Our id of the payment; empty when the order is not one of ours.
    let ourID: String
    /// In Razorpay's minor units.
    let amount: Int64
    let currency: String
    /// Whether a node has given the payment up. No call closes an order, so it is written on it.
    let isCancelled: Bool

    static let ourIDField = "holdfast_attempt"
    static let cancelledField = "holdfast_cancelled"

    /// Nil when the value is something else.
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

    /// What has come of an order.
    enum Outcome: Hashable, Sendable {
        case taken(RazorpayPaymentObject)
        /// Nothing is captured, and nothing will be.
        case cancelled
        /// At least one.
        case capturable([RazorpayPaymentObject])
        case open
    }

    /// - Parameter tries: all that was paid on the order, or tried.
    func outcome(of tries: [RazorpayPaymentObject]) -> Outcome {
        let tries = tries.filter { $0.order == id }
        if let taken = tries.first(where: \.isCaptured) { return .taken(taken) }
        if isCancelled { return .cancelled }
        let capturable = tries.filter { $0.status == .authorized }
        return capturable.isEmpty ? .open : .capturable(capturable)
    }

    /// The order as nodes know it. Its amount is what the shop gets: the buyer may have paid less
    /// with an offer, or a fee besides (razorpay.com/docs/payments/offers).
    /// - Parameter tried: what the buyer has paid, if that is known.
    func payment(
        _ status: ProviderPayment.Status, _ tried: RazorpayPaymentObject? = nil, keyID: String
    ) -> ProviderPayment {
        let units = MinorUnits.razorpay
        return ProviderPayment(
            id: ourID, reference: id, status: status,
            amount: units.received(amount, currency), currency: currency,
            amountRefunded: units.received(tried?.amountRefunded ?? 0, currency),
            action: status == .requiresAction ? action(keyID) : nil)
    }

    /// What the buyer's page opens Razorpay's window with.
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

/// What Razorpay calls a payment: one try to pay an order.
struct RazorpayPaymentObject: Hashable, Sendable {
    enum Status: String, Sendable {
        case created
        /// The buyer's money is taken, and goes back to him unless we capture it.
        case authorized
        case captured
        case refunded
        /// It may still turn into another one, days later.
        case failed
    }

    let id: String
    let status: Status
    let order: String
    let amount: Int64
    let currency: String
    let amountRefunded: Int64
    /// Whether the money ever was ours: what goes back by itself is `refunded`, too.
    let isCaptured: Bool

    /// Nil when the value is something else.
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

/// A refund, as far as it concerns us.
struct RazorpayRefundObject: Hashable, Sendable {
    let id: String
    /// Our id of the refund; empty when somebody else has made it.
    let ourID: String
    /// What it was asked for, in ISO 4217's minor units. The buyer gets less if he had an offer.
    let amount: Int64
    let status: ProviderRefund.Status

    static let ourIDField = "holdfast_refund"
    static let ourAmountField = "holdfast_amount"

    /// Nil when the value is something else.
    init?(_ value: JSONValue?) {
        guard let value, value["entity"]?.text == "refund", let id = value["id"]?.text,
            let amount = value["amount"]?.integer
        else { return nil }
        self.id = id
        let notes = value["notes"]
        self.amount =
            notes?[Self.ourAmountField]?.text.flatMap { Int64($0) }
            ?? MinorUnits.razorpay.received(amount, value["currency"]?.text ?? "")
        ourID = notes?[Self.ourIDField]?.text ?? ""
        switch value["status"]?.text {
        case "processed": status = .succeeded
        case "failed": status = .failed
        default: status = .pending
        }
    }

    /// - Parameters:
    ///   - terms: of the refund that it stands for, if it may be another one.
    ///   - order: what nodes call the payment by.
    func refund(for terms: RefundTerms? = nil, order: String) -> ProviderRefund {
        ProviderRefund(
            id: terms?.id ?? ourID, reference: id, paymentReference: order,
            amount: terms?.amount ?? amount, status: status)
    }
}

/// What an answer of Razorpay's says about the call. Nearly every error has the same code, so the
/// status decides (razorpay.com/docs, "Common Errors").
enum RazorpayReply {
    case success(JSONValue)
    /// It had no effect. Of the buyer's money that says nothing: look.
    case refused(String)
    case absent
    case busy
    /// Our key or our account is wrong.
    case misconfigured(String)
    case unknown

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
        case 400 where error != nil: self = .refused(reason)
        case 401, 403: self = .misconfigured(reason)
        case 404: self = .absent
        case 429: self = .busy
        default: self = .unknown
        }
    }

    /// The answer for a node when nothing else is to be done.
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
    /// The elements of a list of Razorpay's; nil when this is none.
    var items: [JSONValue]? {
        guard case .array(let items)? = self["items"] else { return nil }
        return items
    }
}
