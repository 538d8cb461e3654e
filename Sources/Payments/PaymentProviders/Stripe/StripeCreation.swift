import PaymentProtocol

/// The call that creates a PaymentIntent, and how it changes if Stripe refuses an optional field.
///
/// A payment must never get two intents, so it may change its idempotency key only if the old key
/// has certainly created nothing. Stripe has two kinds of refusals
/// (docs.stripe.com/api/idempotent_requests).
///
/// Most refusals come before Stripe looks at the key. An earlier call, such as one whose
/// description had the show's former name, may then have created an intent under it. So the changed
/// call keeps the key.
///
/// Other refusals are stored under the key, and replayed from then on. That key can never create
/// anything, so the changed call takes the next one. Every gateway numbers the keys in the same
/// way. To tell the two kinds apart, a refused call is first sent again unchanged.
///
/// For example, Stripe refuses `description` under the key `pay_1:create`, so the same call is sent
/// again. If the second refusal isn't marked as a replay, the third call leaves out `description`
/// and keeps the key. If it is a replay, the third call also changes the key to `pay_1:create:1`.
struct StripeCreation {
    let terms: PaymentTerms
    private let adapter: StripeAdapter
    private var required: FormBody
    private var optional: [(name: String, value: String)] = []
    /// How many keys have a stored refusal.
    private var usedKeys = 0
    /// Whether this call repeats a refused one unchanged, to see whether the refusal is replayed.
    private var isRepetition = false

    /// The body must not depend on the clock, because Stripe rejects a different body under the
    /// same key.
    /// - Parameter amount: in Stripe's units.
    init(_ terms: PaymentTerms, amount: Int64, _ adapter: StripeAdapter) {
        self.terms = terms
        self.adapter = adapter
        required = [
            "amount": "\(amount)", "currency": terms.currency.lowercased(),
            "metadata[\(StripeIntent.ourIDField)]": terms.id,
        ]
        adapter.methods.add(to: &required)
        if let suffix = adapter.statementSuffix {
            optional.append(("statement_descriptor_suffix", suffix))
        }
        if let purpose = terms.purpose {
            optional.append(("description", purpose.description))
            optional += purpose.ids.map { ("metadata[\($0.name)]", $0.id) }
        }
    }

    var call: OutgoingCall {
        var body = required
        for (name, value) in optional { body.add(name, value) }
        return adapter.post(
            .createPayment, "/v1/payment_intents", body,
            idempotencyKey: "\(terms.id):create" + (usedKeys == 0 ? "" : ":\(usedKeys)"))
    }

    /// The next attempt, or nil if no optional field can be the cause.
    func after(_ rejection: ProviderRejection, isReplay: Bool) -> StripeCreation? {
        guard !optional.isEmpty, !["amount", "currency"].contains(rejection.parameter) else {
            return nil
        }
        var next = self
        // After a fresh refusal, first repeat the call unchanged. After that, drop the refused
        // field.
        next.isRepetition = !isReplay && !isRepetition
        if next.isRepetition { return next }
        if isReplay { next.usedKeys += 1 }
        next.optional.removeAll { $0.name == rejection.parameter }
        // If no field matched, drop them all, because Stripe doesn't always name the parameter.
        if next.optional.count == optional.count { next.optional = [] }
        return next
    }
}
