import HTTPProtocol
import Primitives

/// A cardholder's dispute of a payment, in our test double of Stripe (docs.stripe.com/disputes).
struct StripeDispute: Identifiable, Hashable, Sendable {
    /// An arrow names the states that can follow.
    enum State: String, Hashable, Sendable {
        /// The bank only asks, and has taken no money. → inquiryClosed, needsResponse
        case inquiry = "warning_needs_response"
        case inquiryClosed = "warning_closed"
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
    var state: State
    /// A prevented dispute is a `block`, which leaves the money with the shop, or a `resolution`,
    /// which returns it to the cardholder.
    var caseType: String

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
            dispute.field("is_charge_refundable", !isRefundBarred)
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
    /// An inquiry closes after this time, or with a full refund
    /// (docs.stripe.com/disputes/how-disputes-work, "Inquiries").
    private static let inquiryLifetime = Milliseconds.seconds(120 * 24 * 3_600)

    func dispute(_ id: String) throws(StripeProblem) -> StripeDispute {
        guard let dispute = disputes[id] else { throw .missing("dispute", id) }
        return dispute
    }

    func json(of dispute: StripeDispute, _ call: StripeCall) -> JSONFragment {
        dispute.json(call.expands("payment_intent") ? intents[dispute.intent]?.json : nil)
    }

    mutating func openDispute(of id: String, isInquiry: Bool, at now: WallTime) {
        guard let intent = intents[id] else { return }
        let dispute = StripeDispute(
            id: ids.next("dp", at: now), intent: id, charge: intent.charge, amount: intent.amount,
            currency: intent.currency, createdAt: now, state: isInquiry ? .inquiry : .needsResponse,
            caseType: isInquiry ? "inquiry" : "chargeback")
        disputes.append(dispute)
        if isInquiry {
            schedule.add(.closeInquiry(intent: id), at: now + Self.inquiryLifetime)
        } else {
            failPendingRefunds(of: id, at: now)
        }
        emit(.disputeCreated, dispute.json(), because: nil, at: now)
    }

    private mutating func failPendingRefunds(of intent: String, at now: WallTime) {
        for (slot, refund) in refunds.rows.enumerated()
        where refund.intent == intent && refund.state == .pending {
            refunds[slot].failureReason = "charge_for_pending_refund_disputed"
            settleRefund(refund.id, .failed, at: now)
        }
    }

    /// Closes the payment's inquiry, if it has one that is open.
    mutating func closeInquiry(of intent: String, at now: WallTime) {
        guard let slot = disputes.rows.firstIndex(where: { $0.intent == intent }),
            disputes[slot].state == .inquiry
        else { return }
        disputes[slot].state = .inquiryClosed
        emit(.disputeClosed, disputes[slot].json(), because: nil, at: now)
    }

    /// Submits the shop's evidence. Stripe's test strings determine the bank's decision
    /// (docs.stripe.com/testing, "Evidence"). Stripe has none for a prevention or a late win.
    mutating func submitEvidence(_ id: String, _ call: StripeCall) throws(StripeProblem)
        -> JSONFragment
    {
        var dispute = try dispute(id)
        let evidence = call.parameters["evidence"]?["uncategorized_text"]?.text ?? ""
        var kind = StripeEvent.Kind.disputeClosed
        switch (dispute.state, evidence) {
        case (.inquiry, "winning_evidence"), (.inquiry, "losing_evidence"):
            dispute.state = .inquiryClosed
        case (.inquiry, "escalate_inquiry_evidence"):
            (dispute.state, kind) = (.needsResponse, .disputeUpdated)
            dispute.caseType = "chargeback"
            failPendingRefunds(of: dispute.intent, at: call.time)
        case (.needsResponse, "winning_evidence"): dispute.state = .won
        case (.needsResponse, "losing_evidence"): dispute.state = .lost
        case (.needsResponse, "block"), (.needsResponse, "resolution"):
            (dispute.state, dispute.caseType) = (.prevented, evidence)
        // Stripe doesn't promise to close a dispute a second time.
        case (.lost, "winning_evidence"): (dispute.state, kind) = (.won, .disputeReinstated)
        default: return json(of: dispute, call)
        }
        if let slot = disputes.slot(of: id) { disputes[slot] = dispute }
        emit(kind, dispute.json(), because: call.cause, at: call.time)
        return json(of: dispute, call)
    }
}
