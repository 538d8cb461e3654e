import HTTPProtocol
import PaymentProtocol

/// A refund at Stripe. The conversation looks for the refund before creating it, because a refund
/// may be pending for days, and Stripe forgets its idempotency key after one day.
///
/// Until then, the key replays its first answer. A rejection for lack of money would therefore be
/// replayed even after the balance was topped up (docs.stripe.com/error-low-level). After a
/// replayed answer, the refund is requested with the next key. Keys are numbered, so every
/// conversation tries the same ones in the same order. It therefore runs into any call that is
/// still in progress, and money is never refunded twice.
///
/// For example, Stripe rejects the key `ref_1:refund` because the balance is too low. When the node
/// asks again, that key replays the rejection, so the conversation tries `ref_1:refund:1`, which
/// Stripe decides afresh.
struct StripeRefund: Conversation {
    /// The call whose answer is awaited. An arrow names the states that can follow.
    private enum State {
        /// → listing, fetching
        case begun
        /// → creating, or the end
        case listing(RefundTerms)
        /// → fetching, listingAgain
        case creating(RefundTerms)
        /// Stripe has refused, so somebody may have refunded the money already.
        case listingAgain(RefundTerms, ProviderRejection)
        case fetching
    }

    private enum Goal {
        case make(RefundTerms)
        case check(reference: String)
    }

    private let adapter: StripeAdapter
    private let goal: Goal
    private var state = State.begun
    private let key: String
    /// How many keys have replayed an old answer.
    private var usedKeys = 0
    /// The amount that is still to be refunded, according to the last list, and how many refunds
    /// Stripe already has under our id. `RefundTerms.step` computes both. The part is above 0 only
    /// after a restore, and gets its own keys.
    private var missing: (amount: Int64, part: Int) = (0, 0)
    private(set) var rejection: ProviderRejection?

    /// The most keys to try. Each rejection uses up a key, and `RefundPauses` allows some 30
    /// rejections a day. After a day Stripe forgets the first key, so about 30 are used up at a
    /// time.
    private static let keysMax = 100

    init(adapter: StripeAdapter, terms: RefundTerms, key: String) {
        self.adapter = adapter
        self.key = key.isEmpty ? "\(terms.id):refund" : key
        goal = .make(terms)
    }

    init(adapter: StripeAdapter, checking reference: String) {
        self.adapter = adapter
        key = ""
        goal = .check(reference: reference)
    }

    mutating func begin() -> ConversationStep {
        switch goal {
        case .make(let terms):
            state = .listing(terms)
            return list(terms)
        case .check(let reference): return fetch(reference)
        }
    }

    mutating func takeResponse(_ response: WebResponse?) -> ConversationStep {
        let reply = StripeReply(response)
        switch (state, reply) {
        case (.listing(let terms), .success(let value, _)):
            guard let refunds = Self.refunds(value) else { return .unreadable }
            switch terms.step(after: refunds.map { $0.refund() }) {
            case .answer(let refund): return .end(.refund(refund))
            case .review: return .problem(.refused, RefundStep.reviewReason)
            case .make(let amount, let part):
                missing = (amount, part)
                return create(terms)
            }
        case (.creating, .success(let value, let isReplay)):
            guard let refund = StripeRefundObject(value) else { return .unreadable }
            return isReplay ? fetch(refund.id) : end(with: refund)
        case (.creating(let terms), .refused(_, isReplay: true)) where usedKeys < Self.keysMax:
            usedKeys += 1
            return create(terms)
        case (.creating(let terms), .refused(let rejection, isReplay: false)):
            state = .listingAgain(terms, rejection)
            return list(terms)
        // The refund may exist anyway, so look for it before creating it with the next key.
        case (.creating(let terms), .failed(isReplay: true)) where usedKeys < Self.keysMax:
            usedKeys += 1
            state = .listing(terms)
            return list(terms)
        case (.listingAgain(let terms, let rejection), .success(let value, _)):
            guard let refunds = Self.refunds(value) else { return .unreadable }
            return didListAfterRefusal(refunds, terms, rejection)
        case (.fetching, .success(let value, _)):
            guard let refund = StripeRefundObject(value) else { return .unreadable }
            return end(with: refund)
        case (.begun, _), (.listing, _), (.creating, _), (.listingAgain, _), (.fetching, _):
            return reply.problem
        }
    }

    /// Ends with this refund. A cluster that was restored from a backup may ask for 50 EUR and not
    /// know that 20 EUR were refunded already. Stripe then refunds 30 EUR, but the node is told the
    /// 50 EUR that it asked for.
    private func end(with refund: StripeRefundObject) -> ConversationStep {
        // Only a restored cluster sends `settled`.
        if case .make(let terms) = goal, terms.settled != nil {
            return .end(.refund(refund.refund(for: terms)))
        }
        return .end(.refund(refund.refund()))
    }

    /// Handles the list that was read after a refusal. A person may have refunded money in Stripe's
    /// dashboard. If nothing is left, the buyer is fully refunded.
    private mutating func didListAfterRefusal(
        _ refunds: [StripeRefundObject], _ terms: RefundTerms, _ rejection: ProviderRejection
    ) -> ConversationStep {
        if case .answer(var refund) = terms.step(after: refunds.map { $0.refund() }) {
            refund.amount = terms.amount
            return .end(.refund(refund))
        }
        if rejection.code == "charge_already_refunded",
            let refund = refunds.first(where: { $0.status != .failed })
        {
            return .end(.refund(refund.refund(for: terms)))
        }
        self.rejection = rejection
        return .problem(
            rejection.code == "balance_insufficient" ? .balanceTooLow : .refused,
            "Stripe rejected the refund: \(rejection.code)")
    }

    private mutating func create(_ terms: RefundTerms) -> ConversationStep {
        guard let amount = MinorUnits.stripe.toProvider(missing.amount, terms.currency) else {
            return .problem(.refused, "Stripe can't refund this amount")
        }
        state = .creating(terms)
        let key = missing.part == 0 ? key : "\(key)+\(missing.part)"
        return .call(
            adapter.post(
                .createRefund, "/v1/refunds",
                [
                    "payment_intent": terms.paymentReference, "amount": "\(amount)",
                    "metadata[\(StripeRefundObject.ourIDField)]": terms.id,
                ], idempotencyKey: usedKeys == 0 ? key : "\(key):\(usedKeys)"))
    }

    /// Lists the payment's refunds. One page is enough, because a payment has few.
    private func list(_ terms: RefundTerms) -> ConversationStep {
        .call(
            adapter.get(
                .listRefunds, "/v1/refunds",
                ["payment_intent": terms.paymentReference, "limit": "100"]))
    }

    private mutating func fetch(_ reference: String) -> ConversationStep {
        state = .fetching
        return .call(
            adapter.get(.fetchRefund, "/v1/refunds/\(percentEncoded(reference))"))
    }

    private static func refunds(_ list: JSONValue) -> [StripeRefundObject]? {
        guard case .array(let refunds)? = list["data"] else { return nil }
        return refunds.compactMap { StripeRefundObject($0) }
    }
}
