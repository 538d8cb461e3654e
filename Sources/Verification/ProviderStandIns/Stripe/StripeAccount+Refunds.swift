import HTTPProtocol
import Primitives

/// Refunds (docs.stripe.com/refunds).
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
            throw .unfit("payment_intent", "\(intent.id) has taken no money.")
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
            throw .unfit("amount", "A refund of \(intent.id) must be from 1 to \(rest).")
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
            (refund.state, refund.lacksFunds) = (.pending, true)
        } else if case .pays(let refunds) = method.behaviour {
            switch refunds {
            case .succeed: break
            case .arePending:
                refund.state = .pending
                schedule.add(.succeedRefund(refund.id), at: call.time + Self.slowness)
            case .failLater: schedule.add(.failRefund(refund.id), at: call.time + Self.slowness)
            }
        }
        refunds.append(refund)
        giveBack(amount, of: intent.id)
        tell(.refundCreated, refund.json, because: call.cause, at: call.time)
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

    /// Makes the refunds that have waited for the balance, as far as it goes.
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
        tell(.refundUpdated, refund.json, because: nil, at: now)
        if state == .failed {
            giveBack(-refund.amount, of: refund.intent)
            tell(.refundFailed, refund.json, because: nil, at: now)
        }
    }

    private mutating func giveBack(_ amount: Int64, of intent: String) {
        if let slot = intents.slot(of: intent) { intents[slot].refunded += amount }
    }
}
