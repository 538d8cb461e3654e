package import HTTPProtocol

// The answers of a payment program to a node: a payment, a refund, or an error. A payment program
// is the process that talks to the payment provider on the nodes' behalf.

/// A payment as its provider knows it. It appears in answers, in webhooks, and in the simulated
/// provider's records.
package struct ProviderPayment: Hashable, Sendable {
    /// The raw values are sent on the wire.
    package enum Status: String, Sendable {
        case requiresConfirmation = "requires_confirmation"
        /// The buyer has to do something at the provider, described by `action`.
        case requiresAction = "requires_action"
        case processing
        case succeeded
        case declined
        case cancelled

        /// Whether the status can't change any more. Every payment ends in exactly one of these.
        package var isFinal: Bool {
            switch self {
            case .requiresConfirmation, .requiresAction, .processing: false
            case .succeeded, .declined, .cancelled: true
            }
        }
    }

    /// Our id, set when the payment was created. If the answer to that call is lost, the node finds
    /// the payment by this id.
    package var id: String
    /// The provider's own id.
    package var reference: String
    package var status: Status
    /// In minor units. The amount to collect, or collected if the payment has succeeded.
    package var amount: Int64
    package var currency: String
    /// Refunded so far, in minor units.
    package var amountRefunded: Int64
    package var action: PaymentAction?
    /// Why the payment was declined. Nil if the program doesn't say.
    package var reason: DeclineReason?

    package init(
        id: String, reference: String, status: Status, amount: Int64, currency: String,
        amountRefunded: Int64 = 0, action: PaymentAction? = nil, reason: DeclineReason? = nil
    ) {
        self.id = id
        self.reference = reference
        self.status = status
        self.amount = amount
        self.currency = currency
        self.amountRefunded = amountRefunded
        self.action = action
        self.reason = reason
    }

    /// Writes the members that the initialiser below reads.
    package func writeProviderPayment(to object: inout JSONObjectWriter) {
        object.field("payment_id", reference)
        object.field("attempt_id", id)
        object.field("status", status.rawValue)
        object.field("amount", amount)
        object.field("currency", currency)
        object.field("amount_refunded", amountRefunded)
        if let action { object.field("action", JSONValue.object(action.members)) }
        if let reason { object.field("reason", reason.rawValue) }
    }

    /// Nil if a member is missing or invalid. Only `amount_refunded`, `action` and `reason` are
    /// optional.
    init?(from reader: inout JSONReader) throws(JSONError) {
        var reference: String?, id: String?, status: String?, currency: String?
        var amount: JSONValue?, refunded: JSONValue?, action: JSONValue?, reason: JSONValue?
        try reader.beginObject()
        while let key = try reader.nextKey() {
            switch key {
            case "payment_id": try reader.read(into: &reference)
            case "attempt_id": try reader.read(into: &id)
            case "status": try reader.read(into: &status)
            case "amount": try reader.read(into: &amount)
            case "currency": try reader.read(into: &currency)
            case "amount_refunded": try reader.read(into: &refunded)
            case "action": try reader.read(into: &action)
            case "reason": try reader.read(into: &reason)
            default: try reader.skipValue()
            }
        }
        guard let reference, !reference.isEmpty, let id, let currency,
            let status = status.flatMap(Status.init(rawValue:)),
            let amount = amount?.integer, amount >= 0
        else { return nil }
        self.init(
            id: id, reference: reference, status: status, amount: amount, currency: currency,
            amountRefunded: refunded?.integer ?? 0, action: action.flatMap(PaymentAction.init),
            reason: reason?.text.map { DeclineReason(rawValue: $0) ?? .declined })
    }

    package init?(parsing body: [UInt8]) {
        var reader = JSONReader(body)
        guard let payment = try? Self(from: &reader), (try? reader.finish()) != nil else {
            return nil
        }
        self = payment
    }

    /// Parses a payment that is part of a larger JSON document.
    package init?(_ value: JSONValue) {
        var text: [UInt8] = []
        value.appendJSON(to: &text)
        self.init(parsing: text)
    }
}

/// Why a payment was declined, as far as it helps the buyer. The raw values are sent on the wire.
package enum DeclineReason: String, CaseIterable, Sendable {
    case insufficientFunds = "insufficient_funds"
    case expiredCard = "expired_card"
    /// The buyer failed to authenticate, or didn't try.
    case authenticationFailed = "authentication_failed"
    /// The same card may work in a moment.
    case tryAgain = "try_again"
    /// Any other reason, including those that the bank keeps to itself.
    case declined
    /// The provider rejected the program's request. The card was never tried, and another one
    /// won't help.
    case requestRefused = "request_refused"
}

/// The buyer's next step at the provider, such as a redirect to their bank. Nodes pass the members
/// on to the buyer's page without interpreting them.
package struct PaymentAction: Hashable, Sendable {
    package let members: [JSONValue.Member]

    package static func object(_ members: [JSONValue.Member]) -> PaymentAction {
        PaymentAction(members: members)
    }

    private init(members: [JSONValue.Member]) { self.members = members }

    package subscript(key: String) -> JSONValue? { JSONValue.object(members)[key] }

    /// Nil for anything but an object.
    package init?(_ value: JSONValue) {
        guard case .object(let members) = value else { return nil }
        self.members = members
    }
}

/// A refund as its provider knows it.
package struct ProviderRefund: Hashable, Sendable {
    /// Whether the money has reached the buyer. The raw values are sent on the wire.
    package enum Status: String, Sendable {
        case pending
        /// The refund may still fail, days later.
        case succeeded
        /// The shop has the money again, and must return it to the buyer another way.
        case failed
    }

    /// Whether the refund is pending until the shop tops up its balance.
    package var lacksFunds = false
    /// Whether the refund has failed because the buyer has disputed the payment.
    package var isDisputed = false
    /// Our id, set when the refund was requested.
    package var id: String
    /// The provider's own id of the refund.
    package var reference: String
    /// The provider's own id of the payment.
    package var paymentReference: String
    /// In minor units.
    package var amount: Int64
    package var status: Status

    package init(
        id: String, reference: String, paymentReference: String, amount: Int64,
        status: Status = .succeeded
    ) {
        self.id = id
        self.reference = reference
        self.paymentReference = paymentReference
        self.amount = amount
        self.status = status
    }

    /// Writes the members that the initialiser below reads.
    package func writeProviderRefund(to object: inout JSONObjectWriter) {
        object.field("refund_id", id)
        object.field("refund_reference", reference)
        object.field("payment_id", paymentReference)
        object.field("amount", amount)
        object.field("status", status.rawValue)
        if lacksFunds { object.field("lacks_funds", true) }
        if isDisputed { object.field("disputed", true) }
    }

    /// Nil if a member is missing or invalid. `payment_id` is optional, and so is `status`, which
    /// defaults to `succeeded`.
    package init?(_ value: JSONValue) {
        guard let id = value["refund_id"]?.text,
            let reference = value["refund_reference"]?.text, !reference.isEmpty,
            let amount = value["amount"]?.integer,
            let status = Status(rawValue: value["status"]?.text ?? Status.succeeded.rawValue)
        else { return nil }
        self.init(
            id: id, reference: reference, paymentReference: value["payment_id"]?.text ?? "",
            amount: amount, status: status)
        lacksFunds = value["lacks_funds"] == .boolean(true)
        isDisputed = status == .failed && value["disputed"] == .boolean(true)
    }
}

/// Why a provider refused a request, as a problem document (RFC 9457).
package struct ProviderProblem: Error, Hashable {
    package var status: HTTPStatus
    package var detail: String
    /// For 405: the methods that the resource supports.
    package var allow: String?

    package init(_ status: HTTPStatus, _ detail: String, allow: String? = nil) {
        self.status = status
        self.detail = detail
        self.allow = allow
    }

    package static let noSuchResource = Self(.notFound, "there is nothing at this path")
    package static let noSuchPayment = Self(.notFound, "there is no such payment")

    package var response: HTTPResponse {
        var response = HTTPResponse.json(status, type: "application/problem+json") { object in
            object.field("title", status.reason.description)
            object.field("status", Int(status.rawValue))
            object.field("detail", detail)
        }
        if let allow = allow.flatMap(HTTPHeaderValue.init) { response.headers.add("Allow", allow) }
        return response
    }

    /// Reads the body of an unsuccessful answer.
    /// - Returns: the detail, if there is one, and whether the body names the answer's own status.
    ///   If it does, the answer is the provider's and not a proxy's.
    package static func read(
        _ body: JSONValue?, status: UInt16
    ) -> (isFromProvider: Bool, detail: String) {
        (body?["status"]?.integer == Int64(status), body?["detail"]?.text ?? "")
    }
}

extension HTTPResponse {
    /// A response whose body is one JSON object.
    package static func json(
        _ status: HTTPStatus = .ok, type: HTTPHeaderValue = "application/json",
        _ write: (inout JSONObjectWriter) -> Void
    ) -> HTTPResponse {
        var headers = HeaderBlock()
        headers.add("Content-Type", type)
        var body: [UInt8] = []
        body.reserveCapacity(256)
        body.appendJSONObject(write)
        return HTTPResponse(status, headers: headers, body: body)
    }
}
