import HTTPProtocol
import PaymentProtocol

/// A refund at Razorpay. Nodes name the order, and its captured payment is refunded. The
/// conversation looks for the refund before creating it, because it may be pending for days, and
/// Razorpay doesn't say how long it remembers an idempotency key.
///
/// For example, to refund 500 of `order_A`, this lists the order's payments and finds the captured
/// `pay_B`. It lists the refunds of `pay_B`, finds none with our id, and creates one. If Razorpay
/// refuses that, it lists them again, because somebody else may have been faster.
struct RazorpayRefund: Conversation {
    /// The call whose answer is awaited. An arrow names the states that can follow.
    private enum State {
        case begun
        /// Looks for the captured payment. → listingRefunds
        case listingAttempts(RefundTerms)
        /// → creating, or the end
        case listingRefunds(RefundTerms, RazorpayPaymentObject, refusal: String?)
        /// → listingRefunds
        case creating(RefundTerms, RazorpayPaymentObject)
        case fetching(order: String)
    }

    private enum Goal {
        case make(RefundTerms)
        case check(reference: String, order: String)
    }

    private let adapter: RazorpayAdapter
    private let goal: Goal
    private var state = State.begun

    init(adapter: RazorpayAdapter, terms: RefundTerms) {
        self.adapter = adapter
        goal = .make(terms)
    }

    init(adapter: RazorpayAdapter, checking reference: String, order: String) {
        self.adapter = adapter
        goal = .check(reference: reference, order: order)
    }

    mutating func begin() -> ConversationStep {
        switch goal {
        case .make(let terms):
            state = .listingAttempts(terms)
            let order = percentEncoded(terms.paymentReference)
            return .call(adapter.get(.listTries, "/v1/orders/\(order)/payments"))
        case .check(let reference, let order):
            state = .fetching(order: order)
            return .call(adapter.get(.fetchRefund, "/v1/refunds/\(percentEncoded(reference))"))
        }
    }

    mutating func takeResponse(_ response: WebResponse?) -> ConversationStep {
        let reply = RazorpayReply(response)
        switch (state, reply) {
        case (.listingAttempts(let terms), .success(let list)):
            guard let attempts = list.items?.compactMap({ RazorpayPaymentObject($0) }) else {
                return .unreadable
            }
            guard let captured = attempts.first(where: \.isCaptured) else {
                return .problem(.refused, "this payment captured no money")
            }
            return listRefunds(terms, captured)
        case (.listingRefunds(let terms, let captured, let refusal), .success(let list)):
            guard let refunds = list.items?.compactMap({ RazorpayRefundObject($0) }) else {
                return .unreadable
            }
            return didListRefunds(refunds, terms, captured, refusal)
        case (.creating(let terms, _), .success(let value)):
            guard let refund = RazorpayRefundObject(value) else { return .unreadable }
            return .end(.refund(refund.refund(for: terms, order: terms.paymentReference)))
        case (.creating(let terms, let captured), .refused(let reason)):
            return listRefunds(terms, captured, refusal: reason)
        case (.fetching(let order), .success(let value)):
            guard let refund = RazorpayRefundObject(value) else { return .unreadable }
            return .end(.refund(refund.refund(order: order)))
        case (.begun, _), (.listingAttempts, _), (.listingRefunds, _), (.creating, _),
            (.fetching, _):
            return reply.problem
        }
    }

    private mutating func listRefunds(
        _ terms: RefundTerms, _ captured: RazorpayPaymentObject, refusal: String? = nil
    ) -> ConversationStep {
        state = .listingRefunds(terms, captured, refusal: refusal)
        return .call(
            adapter.get(
                .listRefunds, "/v1/payments/\(percentEncoded(captured.id))/refunds",
                ["count": "100"]))
    }

    /// Decides from the payment's refunds whether to create one. `RefundTerms.step` finds an
    /// existing refund with our id, or says how much is missing. `part` is above 0 only if a
    /// cluster that was restored from a backup asks for more under an old id.
    private mutating func didListRefunds(
        _ refunds: [RazorpayRefundObject], _ terms: RefundTerms, _ captured: RazorpayPaymentObject,
        _ refusal: String?
    ) -> ConversationStep {
        let order = terms.paymentReference
        switch terms.step(after: refunds.map { $0.refund(order: order) }) {
        case .answer(var refund):
            refund.amount = terms.amount
            return .end(.refund(refund))
        case .review: return .problem(.refused, RefundStep.reviewReason)
        case .make(let amount, let part):
            // If nothing is left, the buyer is fully refunded. They may have paid less with an
            // offer, or a person may have refunded them in Razorpay's dashboard.
            if captured.amountRefunded >= captured.amount,
                let refund = refunds.first(where: { $0.status != .failed })
            {
                return .end(.refund(refund.refund(for: terms, order: order)))
            }
            // Create the refund, unless Razorpay has just refused that.
            guard let refusal else { return create(terms, captured, amount, part: part) }
            return .problem(
                refusal == RazorpayReply.lowBalance ? .balanceTooLow : .refused,
                "Razorpay rejected the refund: \(refusal)")
        }
    }

    private mutating func create(
        _ terms: RefundTerms, _ captured: RazorpayPaymentObject, _ missing: Int64, part: Int
    ) -> ConversationStep {
        guard let amount = MinorUnits.razorpay.toProvider(missing, captured.currency) else {
            return .problem(.refused, "Razorpay can't refund this amount")
        }
        state = .creating(terms, captured)
        return .call(
            adapter.send(
                .createRefund, "/v1/payments/\(percentEncoded(captured.id))/refund",
                refundKey: part == 0 ? terms.id : "\(terms.id)-\(part)"
            ) { refund in
                refund.field("amount", min(amount, captured.amount - captured.amountRefunded))
                refund.object("notes") { notes in
                    notes.field(key: RazorpayRefundObject.ourIDField, terms.id)
                    notes.field(key: RazorpayRefundObject.ourAmountField, "\(missing)")
                }
            })
    }
}
