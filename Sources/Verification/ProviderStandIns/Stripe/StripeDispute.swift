import HTTPProtocol
import Primitives

/// A cardholder's dispute of a payment, in our test double of Stripe (docs.stripe.com/disputes).
struct StripeDispute: Identifiable, Hashable, Sendable {
    /// An arrow names the states that can follow.
    enum State: String, Hashable, Sendable {
        /// → won, lost, prevented
        case needsResponse = "needs_response"
        case won
        /// → won
        case lost
        case prevented
    }

    let id: String
    let intent: String
    let charge: String?
    let amount: Int64
    let currency: String
    let createdAt: WallTime
    var state = State.needsResponse
    /// A prevented dispute is a `block`, which leaves the money with the shop, or a `resolution`,
    /// which returns it to the cardholder.
    var caseType = "chargeback"

    var hasTakenMoney: Bool { state == .lost || caseType == "resolution" }

    /// Whether refunds are refused, because the bank holds the money or has already returned it to
    /// the cardholder.
    var isRefundBarred: Bool { state == .needsResponse || hasTakenMoney }

    /// - Parameter intent: the expanded object, if it was requested instead of its id.
    func json(_ intent: JSONFragment? = nil) -> JSONFragment {
        var bytes: [UInt8] = []
        bytes.appendJSONObject { dispute in
            dispute.field("id", id)
            dispute.field("object", "dispute")
            dispute.field("status", state.rawValue)
            dispute.field("reason", "fraudulent")
            dispute.field("amount", amount)
            dispute.field("currency", currency)
            dispute.field("charge", charge)
            if let intent {
                dispute.field("payment_intent", intent)
            } else {
                dispute.field("payment_intent", self.intent)
            }
            dispute.object("payment_method_details") { details in
                details.field("type", "card")
                details.object("card") { $0.field("case_type", caseType) }
            }
            dispute.field("created", createdAt.rawValue / 1_000)
        }
        return JSONFragment(bytes)
    }
}

extension StripeAccount {
    func dispute(_ id: String) throws(StripeProblem) -> StripeDispute {
        guard let dispute = disputes[id] else { throw .missing("dispute", id) }
        return dispute
    }

    func json(of dispute: StripeDispute, _ call: StripeCall) -> JSONFragment {
        dispute.json(call.expands("payment_intent") ? intents[dispute.intent]?.json : nil)
    }

    mutating func openDispute(of id: String, at now: WallTime) {
        guard let intent = intents[id] else { return }
        let dispute = StripeDispute(
            id: ids.next("dp", at: now), intent: id, charge: intent.charge, amount: intent.amount,
            currency: intent.currency, createdAt: now)
        disputes.append(dispute)
        for (slot, refund) in refunds.rows.enumerated()
        where refund.intent == id && refund.state == .pending {
            refunds[slot].failureReason = "charge_for_pending_refund_disputed"
            settleRefund(refund.id, .failed, at: now)
        }
        emit(.disputeCreated, dispute.json(), because: nil, at: now)
    }

    /// Submits the shop's evidence. Stripe's test strings determine the bank's decision
    /// (docs.stripe.com/testing, "Evidence"). Stripe has none for a prevention or a late win.
    mutating func submitEvidence(_ id: String, _ call: StripeCall) throws(StripeProblem)
        -> JSONFragment
    {
        let dispute = try dispute(id)
        let ends: [String: StripeDispute.State] = [
            "winning_evidence": .won, "losing_evidence": .lost, "block": .prevented,
            "resolution": .prevented,
        ]
        let evidence = call.parameters["evidence"]?["uncategorized_text"]?.text ?? ""
        // Known evidence decides an open dispute, or reverses a lost one. Anything else is ignored.
        guard let end = ends[evidence], let slot = disputes.slot(of: id),
            dispute.state == .needsResponse || dispute.state == .lost && end == .won
        else { return json(of: dispute, call) }
        disputes[slot].state = end
        if end == .prevented { disputes[slot].caseType = evidence }
        // Stripe doesn't promise to close a dispute a second time.
        let kind: StripeEvent.Kind = dispute.state == .lost ? .disputeReinstated : .disputeClosed
        emit(kind, disputes[slot].json(), because: call.cause, at: call.time)
        return json(of: disputes[slot], call)
    }
}
