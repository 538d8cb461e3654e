import HTTPProtocol
import PaymentProtocol

/// Handles a node's request about a payment at Razorpay. Our payment is a Razorpay *order*, and
/// each attempt of the buyer to pay it is a Razorpay *payment*.
///
/// Confirming captures the buyer's payment. For example, to confirm `order_A`, this fetches the
/// order, lists its payments, finds the authorized `pay_B`, and captures it. If the capture's
/// answer is lost, it lists the payments again to see whether the money was taken.
///
/// Cancelling writes into the order's notes that nothing will be captured, and then checks whether
/// something was captured already. A concurrent capture by another instance may still succeed. Its
/// webhook reports that, and nodes book the seats or refund the money.
struct RazorpayPayment: Conversation {
    /// The conversation's goal.
    private enum Goal {
        case create(PaymentTerms)
        case find(id: String)
        /// Only read the order's state. This is also the goal if the buyer's proof is wrong.
        case check
        /// - Parameter proven: Razorpay's id of the buyer's payment. Nil means any on the order.
        case capture(proven: String?)
        case cancel(id: String)
    }

    /// The call whose answer is awaited. An arrow names the states that can follow.
    private enum State {
        case begun
        /// Looks for the order by our id. → ordering, listingAttempts
        case finding
        /// → finding
        case ordering
        /// → listingAttempts
        case fetchingOrder
        /// → listingAttempts
        case markingCancelled
        /// → capturing
        case listingAttempts(RazorpayOrder, Capture)
        /// → listingAttempts
        case capturing(RazorpayOrder, RazorpayPaymentObject)
    }

    /// Whether this conversation has tried to create the order. It tries again only if Razorpay has
    /// refused, and a lookup has then found no order.
    private enum Ordering {
        case notAsked
        /// It is unknown whether the order exists now.
        case unanswered
        /// The order may exist anyway, if another instance was faster.
        case refused(String)
    }

    /// What became of this conversation's call to capture the payment.
    private enum Capture {
        case notTried
        /// Somebody else has captured it, or it can no longer be captured.
        case refused
        /// It may still succeed.
        case unanswered
    }

    private let adapter: RazorpayAdapter
    private let reference: String
    private let goal: Goal
    private var state = State.begun
    private var ordering = Ordering.notAsked
    /// Set once Razorpay has refused to create the order. The next call then sends no notes except
    /// our id.
    private(set) var rejection: ProviderRejection?

    init(adapter: RazorpayAdapter, request: PaymentRequest) {
        self.adapter = adapter
        switch request {
        case .create(let terms): (goal, reference) = (.create(terms), "")
        case .fetch(let id, let known): (goal, reference) = (.find(id: id), known ?? "")
        case .cancel(let id, let known): (goal, reference) = (.cancel(id: id), known)
        case .confirm(let confirmation):
            reference = confirmation.reference
            guard let proof = confirmation.proof else {
                goal = .capture(proven: nil)
                return
            }
            let isProven = adapter.verifies(proof, order: reference)
            goal = isProven ? .capture(proven: proof.payment) : .check
        case .refund(let terms): (goal, reference) = (.check, terms.paymentReference)
        }
    }

    /// Looks up an order that Razorpay has reported.
    init(adapter: RazorpayAdapter, order: String) {
        self.adapter = adapter
        reference = order
        goal = .check
    }

    var eventHint: PaymentEventHint? { PaymentEventHint(reference: reference, mayBeSuccess: true) }

    mutating func begin() -> ConversationStep {
        switch goal {
        case .create(let terms):
            guard MinorUnits.razorpay.toProvider(terms.amount, terms.currency) != nil else {
                return .problem(
                    .refused, "Razorpay can't charge \(terms.amount) \(terms.currency)")
            }
            return find(terms.id)
        case .find(let id): return reference.isEmpty ? find(id) : fetchOrder()
        case .check, .capture: return fetchOrder()
        case .cancel(let id):
            state = .markingCancelled
            return .call(
                adapter.send(.cancelPayment, orderPath, method: "PATCH") { order in
                    order.object("notes") { notes in
                        notes.field(key: RazorpayOrder.ourIDField, id)
                        notes.field(key: RazorpayOrder.cancelledField, "yes")
                    }
                })
        }
    }

    mutating func takeResponse(_ response: WebResponse?) -> ConversationStep {
        let reply = RazorpayReply(response)
        switch state {
        case .begun: return .problem(.unknown, "unexpected response")
        case .finding: return didSearchOrders(reply)
        case .ordering: return didCreateOrder(reply)
        case .fetchingOrder, .markingCancelled: return didFetchOrder(reply)
        case .listingAttempts(let order, let capture): return didListAttempts(reply, order, capture)
        case .capturing(let order, _): return didCapture(reply, order)
        }
    }

    // MARK: the order

    private var orderPath: String { "/v1/orders/\(percentEncoded(reference))" }

    private mutating func fetchOrder() -> ConversationStep {
        state = .fetchingOrder
        return .call(adapter.get(.fetchPayment, orderPath))
    }

    /// Looks for the order whose `receipt` field is our id. This comes before a creation, because
    /// orders have no idempotency keys, and not every account refuses a duplicate `receipt`.
    private mutating func find(_ id: String) -> ConversationStep {
        state = .finding
        return .call(adapter.get(.listPayments, "/v1/orders", ["receipt": id]))
    }

    private mutating func didSearchOrders(_ reply: RazorpayReply) -> ConversationStep {
        guard case .success(let list) = reply else { return reply.problem }
        guard let items = list.items else { return .unreadable }
        switch goal {
        case .create(let terms):
            if let order = Self.order(of: terms.id, in: items) { return listAttempts(of: order) }
            switch ordering {
            case .notAsked: return createOrder(terms)
            case .unanswered: return RazorpayReply.unknown.problem
            // After the first refusal, try again without the optional notes.
            case .refused(let reason) where rejection == nil && terms.purpose != nil:
                rejection = ProviderRejection(code: reason, parameter: "notes")
                return createOrder(terms)
            case .refused(let reason):
                // The order was refused without the optional notes too, so don't blame them.
                rejection = nil
                return .problem(.refused, "Razorpay rejected the order: \(reason)")
            }
        case .find(let id):
            if let order = Self.order(of: id, in: items) { return listAttempts(of: order) }
            return .problem(.absent, "Razorpay has no such order")
        case .check, .capture, .cancel: return .unreadable
        }
    }

    /// There may be two orders if the account allows duplicates. All instances choose the paid one,
    /// or else the older one, which Razorpay lists last.
    private static func order(of id: String, in items: [JSONValue]) -> RazorpayOrder? {
        let ours = items.compactMap { RazorpayOrder($0) }.filter { $0.ourID == id }
        return ours.first { $0.status == .paid } ?? ours.last
    }

    private mutating func createOrder(_ terms: PaymentTerms) -> ConversationStep {
        state = .ordering
        let amount = MinorUnits.razorpay.toProvider(terms.amount, terms.currency) ?? terms.amount
        // The ids of the purchase are optional notes, which are left out after a refusal.
        let ids = rejection == nil ? terms.purpose?.ids ?? [] : []
        return .call(
            adapter.send(.createPayment, "/v1/orders") { order in
                order.field("amount", amount)
                order.field("currency", terms.currency)
                order.field("receipt", terms.id)
                order.object("notes") { notes in
                    notes.field(key: RazorpayOrder.ourIDField, terms.id)
                    for (name, id) in ids { notes.field(key: name, id) }
                }
                order.object("payment") { payment in
                    payment.field("capture", "manual")
                    payment.object("capture_options") { options in
                        options.field("manual_expiry_period", Self.captureMinutes)
                        options.field("refund_speed", "normal")
                    }
                }
            })
    }

    /// How long a payment can be captured. It exceeds the time that nodes keep seats for a buyer
    /// who must act.
    private static let captureMinutes = 120

    private mutating func didCreateOrder(_ reply: RazorpayReply) -> ConversationStep {
        switch reply {
        case .success(let value):
            guard let order = RazorpayOrder(value) else { return .unreadable }
            return finish(order, .requiresAction)
        case .unknown: return findAfterFailedCreation(.unanswered, reply)
        case .refused(let reason): return findAfterFailedCreation(.refused(reason), reply)
        case .absent, .busy, .misconfigured: return reply.problem
        }
    }

    /// Looks for the order after a creation that was refused or not answered, because the order may
    /// exist anyway.
    private mutating func findAfterFailedCreation(
        _ ordering: Ordering, _ reply: RazorpayReply
    ) -> ConversationStep {
        guard case .create(let terms) = goal else { return reply.problem }
        self.ordering = ordering
        return find(terms.id)
    }

    private mutating func didFetchOrder(_ reply: RazorpayReply) -> ConversationStep {
        if case .absent = reply { return .problem(.absent, "Razorpay has no such order") }
        guard case .success(let value) = reply else { return reply.problem }
        guard let order = RazorpayOrder(value) else { return .unreadable }
        return listAttempts(of: order)
    }

    // MARK: the order's payments

    private mutating func listAttempts(
        of order: RazorpayOrder, after capture: Capture = .notTried
    ) -> ConversationStep {
        var isCapturing = false
        if case .capture = goal { isCapturing = true }
        // The status `created` means that nobody has tried to pay, so there is nothing to list.
        if order.status == .created, !isCapturing {
            return finish(order, order.isCancelled ? .cancelled : .requiresAction)
        }
        state = .listingAttempts(order, capture)
        return .call(
            adapter.get(.listTries, "/v1/orders/\(percentEncoded(order.id))/payments"))
    }

    private mutating func didListAttempts(
        _ reply: RazorpayReply, _ order: RazorpayOrder, _ capture: Capture
    ) -> ConversationStep {
        guard case .success(let list) = reply else { return reply.problem }
        guard let items = list.items else { return .unreadable }
        switch order.outcome(of: items.compactMap { RazorpayPaymentObject($0) }) {
        case .captured(let paid): return finish(order, .succeeded, paid)
        case .cancelled: return finish(order, .cancelled)
        case .open: return finish(order, .requiresAction)
        case .capturable(let paid):
            switch (goal, capture) {
            case (.capture(let proven), .notTried):
                return self.capture(paid.first { $0.id == proven } ?? paid[0], of: order)
            // Our capture has had no visible effect yet. Let the node ask again later.
            case (.capture, .unanswered), (.capture, .refused):
                return RazorpayReply.unknown.problem
            case (.create, _), (.find, _), (.check, _), (.cancel, _):
                return finish(order, .requiresConfirmation)
            }
        }
    }

    private mutating func capture(
        _ paid: RazorpayPaymentObject, of order: RazorpayOrder
    ) -> ConversationStep {
        state = .capturing(order, paid)
        return .call(
            adapter.send(
                .confirmPayment, "/v1/payments/\(percentEncoded(paid.id))/capture"
            ) { body in
                // The order's amount, whatever the buyer paid
                // (razorpay.com/docs/api/payments/capture).
                body.field("amount", order.amount)
                body.field("currency", order.currency)
            })
    }

    private mutating func didCapture(
        _ reply: RazorpayReply, _ order: RazorpayOrder
    ) -> ConversationStep {
        switch reply {
        case .success(let value):
            guard let paid = RazorpayPaymentObject(value), paid.isCaptured else {
                return listAttempts(of: order, after: .unanswered)
            }
            return finish(order, .succeeded, paid)
        case .refused, .absent: return listAttempts(of: order, after: .refused)
        case .unknown: return listAttempts(of: order, after: .unanswered)
        case .busy, .misconfigured: return reply.problem
        }
    }

    private func finish(
        _ order: RazorpayOrder, _ status: ProviderPayment.Status,
        _ paid: RazorpayPaymentObject? = nil
    ) -> ConversationStep {
        .end(.payment(order.payment(status, paid, keyID: adapter.keyID)))
    }
}
