import HTTPProtocol
import PaymentProtocol

// The objects in Stripe's answers, and their translation for the nodes. A PaymentIntent, or
// *intent*, is Stripe's object for one of our payments.

/// The parts of a PaymentIntent that we use.
struct StripeIntent: Hashable, Sendable {
    enum Status: String, Sendable {
        case requiresPaymentMethod = "requires_payment_method"
        case requiresConfirmation = "requires_confirmation"
        case requiresAction = "requires_action"
        case processing
        /// Occurs only with a capture method other than ours.
        case requiresCapture = "requires_capture"
        case succeeded
        case canceled
    }

    let id: String
    let status: Status
    /// Our id of the payment. Empty if the intent isn't ours.
    let ourID: String
    private let amount: Int64
    private let amountReceived: Int64
    private let currency: String
    /// Whether a payment attempt has failed since the last change.
    let hasFailed: Bool
    /// Why the last attempt failed. Nil if the intent no longer has it, although its charge may.
    let declineReason: DeclineReason?
    private let cancellationReason: String?
    /// The page that the buyer must visit next, if there is one.
    private let redirect: String?

    /// Returns nil if the value isn't a PaymentIntent.
    init?(_ value: JSONValue?) {
        guard let value, value["object"]?.text == "payment_intent", let id = value["id"]?.text,
            let status = value["status"]?.text.flatMap(Status.init(rawValue:)),
            let amount = value["amount"]?.integer, let currency = value["currency"]?.text
        else { return nil }
        self.id = id
        self.status = status
        self.amount = amount
        self.currency = currency.uppercased()
        amountReceived = value["amount_received"]?.integer ?? 0
        ourID = value["metadata"]?[StripeIntent.ourIDField]?.text ?? ""
        hasFailed = value["last_payment_error"].map { $0 != .null } ?? false
        cancellationReason = value["cancellation_reason"]?.text
        if cancellationReason == Self.refusalMark {
            declineReason = .requestRefused
        } else if hasFailed {
            declineReason = DeclineReason(stripeError: value["last_payment_error"])
        } else {
            let charge = value["latest_charge"]
            declineReason = charge?["id"] == nil ? nil : DeclineReason(stripeCharge: charge)
        }
        // Methods that show a code instead of redirecting have a page at Stripe for it.
        let next = value["next_action"]
        let details = next?["type"]?.text.flatMap { next?[$0] }
        redirect =
            ["url", "hosted_instructions_url", "hosted_voucher_url"].lazy
            .compactMap { details?[$0]?.text }.first
    }

    /// The metadata key under which the intent has our id.
    static let ourIDField = "holdfast_attempt"
    /// The `cancellation_reason` that we give if Stripe has rejected our request. It is only a
    /// mark, borrowed from Stripe's fixed list of reasons, that tells this case from a bank's
    /// decline later.
    static let refusalMark = "duplicate"

    /// The status to report to a node. Nil if the intent has to be cancelled first. After a failed
    /// attempt, for example, Stripe would accept another card, but for a node a decline is final.
    var reportableStatus: ProviderPayment.Status? {
        switch status {
        case .requiresPaymentMethod: hasFailed ? nil : .requiresConfirmation
        case .requiresConfirmation: .requiresConfirmation
        case .requiresAction: .requiresAction
        case .processing: .processing
        case .requiresCapture: nil
        case .succeeded: .succeeded
        // `StripePayment` cancels a declined intent without a reason, and an abandoned one with a
        // reason.
        case .canceled:
            cancellationReason == nil || cancellationReason == Self.refusalMark
                ? .declined : .cancelled
        }
    }

    /// The payment as nodes know it, with the amount that was really taken. The intent doesn't show
    /// refunds, and nodes don't need them here, because each refund has its own answer.
    func payment(_ status: ProviderPayment.Status) -> ProviderPayment {
        let units = MinorUnits.stripe
        return ProviderPayment(
            id: ourID, reference: id, status: status,
            amount: units.fromProvider(status == .succeeded ? amountReceived : amount, currency),
            currency: currency, action: status == .requiresAction ? action : nil,
            reason: status == .declined ? declineReason ?? .declined : nil)
    }

    /// The buyer's next step. BLIK, MB WAY and Bizum have no page, because the buyer approves in
    /// their bank's app.
    private var action: PaymentAction {
        guard let redirect else { return .object([JSONValue.Member("type", .string("app"))]) }
        return .object([
            JSONValue.Member("type", .string("redirect")),
            JSONValue.Member("url", .string(redirect)),
        ])
    }
}

/// The parts of a Refund that we use.
struct StripeRefundObject: Hashable, Sendable {
    let id: String
    /// Our id of the refund. Empty if somebody else created it.
    let ourID: String
    let intent: String
    /// In ISO 4217's minor units.
    let amount: Int64
    let status: ProviderRefund.Status
    private let lacksFunds, isDisputed: Bool

    static let ourIDField = "holdfast_refund"

    /// Returns nil if the value isn't a refund.
    init?(_ value: JSONValue?) {
        guard let value, value["object"]?.text == "refund", let id = value["id"]?.text,
            let amount = value["amount"]?.integer
        else { return nil }
        self.id = id
        self.amount = MinorUnits.stripe.fromProvider(amount, value["currency"]?.text ?? "")
        intent = value["payment_intent"]?.text ?? ""
        ourID = value["metadata"]?[Self.ourIDField]?.text ?? ""
        switch value["status"]?.text {
        case "succeeded": status = .succeeded
        case "failed", "canceled": status = .failed
        default: status = .pending
        }
        lacksFunds = status == .pending && value["pending_reason"]?.text == "insufficient_funds"
        isDisputed = value["failure_reason"]?.text == "charge_for_pending_refund_disputed"
    }

    /// - Parameter terms: the refund that we requested, if this one is to be reported in its place.
    func refund(for terms: RefundTerms? = nil) -> ProviderRefund {
        var refund = ProviderRefund(
            id: terms?.id ?? ourID, reference: id, paymentReference: intent,
            amount: terms?.amount ?? amount, status: status)
        refund.lacksFunds = lacksFunds
        refund.isDisputed = isDisputed
        return refund
    }
}

/// Classifies Stripe's answer to a call (docs.stripe.com/error-low-level).
enum StripeReply {
    /// - Parameter isReplay: the answer is from the key's first use, and may be stale.
    case success(JSONValue, isReplay: Bool)
    /// The bank or Stripe declined this card, so nothing was taken.
    case declined(DeclineReason)
    /// Our request is wrong, which implies nothing about the card.
    /// - Parameter isReplay: the answer is from the key's first use, and may be stale.
    case refused(ProviderRejection, isReplay: Bool)
    /// The idempotency key belongs to a request with other parameters.
    case keyConflict
    /// The payment isn't in the state that we assumed.
    case unexpectedState
    case busy
    /// Our API key, our account or our program is wrong.
    case misconfigured(String)
    /// A failure at Stripe. If it is a replay, the idempotency key will never return anything else.
    case failed(isReplay: Bool)
    case unknown

    init(_ response: WebResponse?) {
        guard let response else {
            self = .unknown
            return
        }
        let isReplay = response.headers["Idempotent-Replayed"] == "true"
        let body = try? JSONValue(parsing: response.body)
        let error = body?["error"]
        let type = error?["type"]?.text ?? ""
        // Never uses the message, which may contain part of the API key.
        let name = error?["code"]?.text ?? (type.isEmpty ? "status \(response.status)" : type)
        switch response.status {
        case 200...299: self = body.map { .success($0, isReplay: isReplay) } ?? .unknown
        case 400 where type == "idempotency_error": self = .keyConflict
        case 400 where name == "payment_intent_unexpected_state": self = .unexpectedState
        case 400 where error != nil:
            let parameter = error?["param"]?.text ?? ""
            self = .refused(
                ProviderRejection(code: name, parameter: parameter), isReplay: isReplay)
        case 402: self = .declined(DeclineReason(stripeError: error))
        case 401, 403, 404: self = .misconfigured(name)
        case 429: self = .busy
        case 500: self = .failed(isReplay: isReplay)
        default: self = .unknown
        }
    }
}

extension StripeReply {
    /// The answer for a node if there is nothing else to try.
    var problem: ConversationStep {
        switch self {
        case .busy: .problem(.busy, "Stripe's rate limit was exceeded")
        case .misconfigured(let reason):
            .problem(.misconfigured, "Stripe rejected the call: \(reason)")
        case .refused(let rejection, _):
            .problem(.misconfigured, "Stripe rejected the call: \(rejection.code)")
        case .declined(let reason):
            .problem(.misconfigured, "Stripe rejected the call: \(reason.rawValue)")
        case .keyConflict:
            .problem(.misconfigured, "this idempotency key was used for another request")
        case .success, .unexpectedState, .failed, .unknown:
            .problem(.unknown, "Stripe did not report the outcome")
        }
    }
}

extension ConversationStep {
    static let unreadable = problem(.unknown, "unreadable response")
}

extension DeclineReason {
    /// Maps Stripe's codes to reasons that help a buyer (docs.stripe.com/declines/codes).
    /// - Parameter error: from an answer, or from a PaymentIntent's last attempt.
    init(stripeError error: JSONValue?) {
        self.init(
            stripeCode: error?["decline_code"]?.text ?? error?["code"]?.text,
            advice: error?["advice_code"]?.text)
    }

    /// - Parameter charge: a declined charge. A cancelled PaymentIntent no longer has the reason.
    init(stripeCharge charge: JSONValue?) {
        let outcome = charge?["outcome"]
        self.init(
            stripeCode: outcome?["reason"]?.text ?? charge?["failure_code"]?.text,
            advice: outcome?["advice_code"]?.text)
    }

    private init(stripeCode code: String?, advice: String?) {
        switch code {
        case "insufficient_funds", "card_velocity_exceeded", "withdrawal_count_limit_exceeded":
            self = .insufficientFunds
        case "expired_card": self = .expiredCard
        case "authentication_required", "payment_intent_authentication_failure",
            "payment_method_customer_decline":
            self = .authenticationFailed
        case "processing_error", "issuer_not_available", "reenter_transaction", "try_again_later",
            "approve_with_id", "payment_method_provider_timeout":
            self = .tryAgain
        // Banks use these codes when they withhold the reason, regardless of the advice.
        case "generic_decline", "do_not_honor": self = .declined
        default: self = advice == "try_again_later" ? .tryAgain : .declined
        }
    }
}
