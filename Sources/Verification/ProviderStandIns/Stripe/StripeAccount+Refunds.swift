import HTTPProtocol
import Primitives

/// How our test double of Stripe makes refunds (docs.stripe.com/refunds).
///
/// For example, if the shop's balance is 300 and it refunds 500 of a card payment, the refund stays
/// `pending` until the balance is raised. For other payment methods, it is refused.
extension StripeAccount {
    func refund(_ id: String) throws(StripeProblem) -> StripeRefund {
        guard let refund = refunds[id] else { throw .missing("refund", id) }
        return refund
    }

    mutating func createRefund(_ call: StripeCall) throws(StripeProblem) -> JSONFragment {
        let parameters = call.parameters
        let metadata = try parameters.metadata()
        let intent = try refundedIntent(parameters)
        guard case .succeeded(let method) = intent.state else {
            throw .invalidParameter("payment_intent", "\(intent.id) has taken no money.")
        }
        guard !disputes.rows.contains(where: { $0.intent == intent.id && $0.isRefundBarred }) else {
            throw StripeProblem(
                code: "charge_disputed", "\(intent.id) is disputed: the bank decides.")
        }
        let rest = intent.received - intent.refunded
        guard rest > 0 else {
            throw StripeProblem(
                code: "charge_already_refunded", "All of \(intent.id) has been refunded already.")
        }
        let amount = parameters.integer("amount") ?? rest
        guard (1...rest).contains(amount) else {
            throw .invalidParameter("amount", "A refund of \(intent.id) must be from 1 to \(rest).")
        }
        let lacksFunds = balance.map { $0 < amount } ?? false
        guard !lacksFunds || method.type == "card" else {
            throw StripeProblem(
                code: "balance_insufficient", "The account's balance is less than \(amount).")
        }
        if !lacksFunds { balance? -= amount }
        var refund = StripeRefund(
            id: ids.next("re", at: call.time), intent: intent.id, charge: intent.charge,
            amount: amount, currency: intent.currency, metadata: metadata,
            reason: parameters.text("reason"), createdAt: call.time, state: .succeeded)
        if lacksFunds {
            refund.state = .pending
            refund.lacksFunds = true
        } else if case .pays(let refunds) = method.behaviour {
            switch refunds {
            case .succeed: break
            case .arePending:
                refund.state = .pending
                schedule.add(.succeedRefund(refund.id), at: call.time + Self.taskDelay)
            case .failLater: schedule.add(.failRefund(refund.id), at: call.time + Self.taskDelay)
            }
        }
        refunds.append(refund)
        addRefunded(amount, of: intent.id)
        emit(.refundCreated, refund.json, because: call.cause, at: call.time)
        if amount == rest { closeInquiry(of: intent.id, at: call.time) }
        return refund.json
    }

    private func refundedIntent(
        _ parameters: StripeParameters
    ) throws(StripeProblem) -> StripeIntent {
        if let id = parameters.text("payment_intent") {
            guard let intent = intents[id] else {
                throw .missing("PaymentIntent", id, parameter: "payment_intent")
            }
            return intent
        }
        guard let charge = parameters.text("charge") else {
            throw StripeProblem(
                code: "parameter_missing", parameter: "payment_intent",
                "Say what is to be refunded: a payment_intent or a charge.")
        }
        guard let intent = intents.rows.first(where: { $0.charge == charge }) else {
            throw .missing("charge", charge, parameter: "charge")
        }
        return intent
    }

    /// Completes the refunds that have waited for the balance, as far as the balance covers them.
    mutating func fundRefunds(at now: WallTime) {
        for refund in refunds.rows where refund.lacksFunds && refund.state == .pending {
            guard refund.amount <= balance ?? .max else { continue }
            balance? -= refund.amount
            settleRefund(refund.id, .succeeded, at: now)
        }
    }

    /// Completes a refund, or fails one that seemed to have succeeded. A failed refund returns the
    /// money to the shop.
    mutating func settleRefund(_ id: String, _ state: StripeRefund.State, at now: WallTime) {
        guard let slot = refunds.slot(of: id) else { return }
        refunds[slot].state = state
        let refund = refunds[slot]
        emit(.refundUpdated, refund.json, because: nil, at: now)
        if state == .failed {
            addRefunded(-refund.amount, of: refund.intent)
            emit(.refundFailed, refund.json, because: nil, at: now)
        }
    }

    private mutating func addRefunded(_ amount: Int64, of intent: String) {
        if let slot = intents.slot(of: intent) { intents[slot].refunded += amount }
    }
}

/// A refund (docs.stripe.com/refunds).
struct StripeRefund: Identifiable, Hashable, Sendable {
    enum State: String, Hashable, Sendable {
        /// → succeeded
        case pending
        /// → failed
        case succeeded
        /// The money is back with the shop.
        case failed
    }

    let id: String
    let intent: String
    let charge: String?
    let amount: Int64
    let currency: String
    let metadata: [Metadatum]
    let reason: String?
    let createdAt: WallTime
    var state: State
    /// Whether it waits for the shop's balance.
    var lacksFunds = false
    var failureReason = "lost_or_stolen_card"

    /// The object as it appears in responses and events.
    var json: JSONFragment {
        var bytes: [UInt8] = []
        bytes.appendJSONObject { object in
            object.field("id", id)
            object.field("object", "refund")
            object.field("status", state.rawValue)
            object.field("amount", amount)
            object.field("currency", currency)
            object.field("payment_intent", intent)
            object.field("charge", charge)
            object.field("created", createdAt.rawValue / 1_000)
            object.field("reason", reason)
            if state == .failed { object.field("failure_reason", failureReason) }
            if state == .pending {
                object.field("pending_reason", lacksFunds ? "insufficient_funds" : "processing")
            }
            metadata.writeMetadata(to: &object)
        }
        return JSONFragment(bytes)
    }
}
