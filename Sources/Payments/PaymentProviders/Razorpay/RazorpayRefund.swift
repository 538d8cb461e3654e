import HTTPProtocol
import PaymentProtocol

/// A refund at Razorpay. Nodes name the order, and its captured payment is refunded. The
/// conversation looks for the refund before creating it, because it may be pending for days, and
/// its key's lifetime is undocumented.
struct RazorpayRefund: Conversation {
    private enum State {
        case begun
        /// Looks for the captured payment. → listingRefunds
        case listingTries(RefundTerms)
        /// → creating, or the end
        case listingRefunds(RefundTerms, RazorpayPaymentObject, refusal: String?)
        /// → listingRefunds
        case creating(RefundTerms, RazorpayPaymentObject)
        case fetching(order: String)
    }

    private enum Aim {
        case make(RefundTerms)
        case look(reference: String, order: String)
    }

    private let adapter: RazorpayAdapter
    private let aim: Aim
    private var state = State.begun

    init(adapter: RazorpayAdapter, terms: RefundTerms) {
        self.adapter = adapter
        aim = .make(terms)
    }

    init(adapter: RazorpayAdapter, lookingAt reference: String, order: String) {
        self.adapter = adapter
        aim = .look(reference: reference, order: order)
    }

    mutating func begin() -> ConversationStep {
        switch aim {
        case .make(let terms):
            state = .listingTries(terms)
            let order = percentEncoded(terms.paymentReference)
            return .call(adapter.get(.listTries, "/v1/orders/\(order)/payments"))
        case .look(let reference, let order):
            state = .fetching(order: order)
            return .call(adapter.get(.fetchRefund, "/v1/refunds/\(percentEncoded(reference))"))
        }
    }

    mutating func takeResponse(_ response: WebResponse?) -> ConversationStep {
        let reply = RazorpayReply(response)
        switch (state, reply) {
        case (.listingTries(let terms), .success(let list)):
            guard let tries = list.items?.compactMap({ RazorpayPaymentObject($0) }) else {
                return .unreadable
            }
            guard let taken = tries.first(where: \.isCaptured) else {
                return .problem(.refused, "this payment captured no money")
            }
            return listRefunds(terms, taken)
        case (.listingRefunds(let terms, let taken, let refusal), .success(let list)):
            guard let refunds = list.items?.compactMap({ RazorpayRefundObject($0) }) else {
                return .unreadable
            }
            return listed(refunds, terms, taken, refusal)
        case (.creating(let terms, _), .success(let value)):
            guard let refund = RazorpayRefundObject(value) else { return .unreadable }
            return .end(.refund(refund.refund(for: terms, order: terms.paymentReference)))
        case (.creating(let terms, let taken), .refused(let reason)):
            return listRefunds(terms, taken, refusal: reason)
        case (.fetching(let order), .success(let value)):
            guard let refund = RazorpayRefundObject(value) else { return .unreadable }
            return .end(.refund(refund.refund(order: order)))
        case (.begun, _), (.listingTries, _), (.listingRefunds, _), (.creating, _), (.fetching, _):
            return reply.problem
        }
    }

    private mutating func listRefunds(
        _ terms: RefundTerms, _ taken: RazorpayPaymentObject, refusal: String? = nil
    ) -> ConversationStep {
        state = .listingRefunds(terms, taken, refusal: refusal)
        return .call(
            adapter.get(
                .listRefunds, "/v1/payments/\(percentEncoded(taken.id))/refunds",
                ["count": "100"]))
    }

    /// If nothing is left, the buyer is fully refunded. They may have paid less with an offer, or a
    /// person may have refunded them in Razorpay's dashboard.
    private mutating func listed(
        _ refunds: [RazorpayRefundObject], _ terms: RefundTerms, _ taken: RazorpayPaymentObject,
        _ refusal: String?
    ) -> ConversationStep {
        let order = terms.paymentReference
        switch terms.step(after: refunds.map { $0.refund(order: order) }) {
        case .answer(var refund):
            refund.amount = terms.amount
            return .end(.refund(refund))
        case .make(let amount, let part):
            if taken.amountRefunded >= taken.amount,
                let refund = refunds.first(where: { $0.status != .failed })
            {
                return .end(.refund(refund.refund(for: terms, order: order)))
            }
            guard let refusal else { return create(terms, taken, amount, part: part) }
            return .problem(
                refusal == RazorpayReply.lowBalance ? .balanceTooLow : .refused,
                "Razorpay rejected the refund: \(refusal)")
        }
    }

    private mutating func create(
        _ terms: RefundTerms, _ taken: RazorpayPaymentObject, _ missing: Int64, part: Int
    ) -> ConversationStep {
        guard let amount = MinorUnits.razorpay.sent(missing, taken.currency) else {
            return .problem(.refused, "Razorpay can't refund this amount")
        }
        state = .creating(terms, taken)
        return .call(
            adapter.send(
                .createRefund, "/v1/payments/\(percentEncoded(taken.id))/refund",
                refundKey: part == 0 ? terms.id : "\(terms.id)-\(part)"
            ) { refund in
                refund.field("amount", min(amount, taken.amount - taken.amountRefunded))
                refund.object("notes") { notes in
                    notes.field(key: RazorpayRefundObject.ourIDField, terms.id)
                    notes.field(key: RazorpayRefundObject.ourAmountField, "\(missing)")
                }
            })
    }
}
