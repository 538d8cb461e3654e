import HTTPProtocol
package import PaymentProtocol
package import Primitives

/// The adapter for Razorpay, where the buyer pays first, in Razorpay's own window.
///
/// Our payment is a Razorpay *order* with manual capture. The order's `receipt` is our id, and
/// nodes use the order's id as the provider's id. Each attempt of the buyer is a Razorpay
/// *payment*, whose id begins with `pay_`, as ours do. Capturing such a payment takes the money,
/// and uncaptured money returns to the buyer automatically (razorpay.com/docs, "Capture Settings").
///
/// For example, `create` makes `order_A`. The buyer pays it in the window, which makes the
/// authorized payment `pay_B`. `confirm` captures `pay_B`, and the node sees that `order_A` has
/// succeeded.
package struct RazorpayAdapter: Sendable {
    let keyID: String
    private let keySecret: String
    /// Both secrets during a rotation, because earlier events are still signed with the old one.
    private let webhookSecrets: [[UInt8]]

    package init(keyID: String, keySecret: String, webhookSecrets: [[UInt8]]) {
        self.keyID = keyID
        self.keySecret = keySecret
        self.webhookSecrets = webhookSecrets
    }

    /// Whether the buyer's proof is for this order. It implies nothing about amounts or the current
    /// state.
    func verifies(_ proof: PaymentProof, order: String) -> Bool {
        let expected = HMACSHA256.authenticate(
            Array("\(order)|\(proof.payment)".utf8), key: Array(keySecret.utf8))
        return Hex.decode(proof.signature.utf8).map { constantTimeEqual($0, expected) } ?? false
    }

    package var hasTestKey: Bool { keyID.hasPrefix("rzp_test_") }

    // MARK: calls

    func get(
        _ operation: OutgoingCall.Operation, _ path: String, _ query: FormBody = [:]
    ) -> OutgoingCall {
        let target = query.text.isEmpty ? path : "\(path)?\(query.text)"
        return OutgoingCall(
            operation, WebRequest("GET", target, headers: headers), isRepeatable: true)
    }

    /// - Parameter refundKey: only for refunds. It consists of letters, digits, `-` and `_`.
    func send(
        _ operation: OutgoingCall.Operation, _ path: String, method: String = "POST",
        refundKey: String? = nil, _ write: (inout JSONObjectWriter) -> Void
    ) -> OutgoingCall {
        var headers = headers
        headers["Content-Type"] = "application/json"
        headers["X-Refund-Idempotency"] = refundKey
        var body: [UInt8] = []
        body.appendJSONObject(write)
        return OutgoingCall(
            operation, WebRequest(method, path, headers: headers, body: body),
            isRepeatable: refundKey != nil || method == "PATCH")
    }

    private var headers: WebHeaders {
        ["Authorization": "Basic \(Base64.encode(Array("\(keyID):\(keySecret)".utf8)))"]
    }
}

extension RazorpayAdapter: ProviderAdapter {
    package func conversation(
        for request: PaymentRequest, key _: String, at _: WallTime
    ) -> any Conversation {
        if case .refund(let terms) = request {
            return RazorpayRefund(adapter: self, terms: terms)
        }
        return RazorpayPayment(adapter: self, request: request)
    }

    package func shouldRepeat(_ call: OutgoingCall, after response: WebResponse?) -> Bool {
        switch response?.status {
        case nil: call.isRepeatable
        case 409, 429: true
        case 500, 502, 503, 504: call.isRepeatable
        default: false
        }
    }

    /// Checks and reads a webhook. The signature has no timestamp, so a recorded webhook stays
    /// valid for ever. That is harmless, because a webhook only triggers a lookup.
    package func read(
        webhook body: [UInt8], _ headers: WebHeaders, at _: WallTime
    ) -> WebhookVerdict {
        guard let code = headers["X-Razorpay-Signature"].flatMap({ Hex.decode($0.utf8) }),
            webhookSecrets.contains(where: {
                constantTimeEqual(HMACSHA256.authenticate(body, key: $0), code)
            })
        else { return .forged }
        guard let event = try? JSONValue(parsing: body), let payload = event["payload"] else {
            return .irrelevant
        }
        let order = payload["payment"]?["entity"]?["order_id"]?.text
        switch event["event"]?.text {
        // A failed attempt isn't final, because the buyer may try again in the same window.
        case "payment.authorized", "payment.captured", "order.paid":
            return order.map { .relevant(RazorpayPayment(adapter: self, order: $0)) }
                ?? .irrelevant
        case "refund.processed", "refund.failed":
            guard let refund = RazorpayRefundObject(payload["refund"]?["entity"]),
                !refund.ourID.isEmpty
            else { return .irrelevant }
            return .relevant(
                RazorpayRefund(adapter: self, checking: refund.id, order: order ?? ""))
        case "payment.dispute.created", "payment.dispute.won", "payment.dispute.lost",
            "payment.dispute.closed":
            return (payload["dispute"]?["entity"]?["id"]?.text).map {
                .relevant(RazorpayDispute(adapter: self, dispute: $0))
            } ?? .irrelevant
        default: return .irrelevant
        }
    }

    package var url: String { Self.url }
    package static let url = "https://api.razorpay.com"

    /// The script that opens Razorpay's window, which loads everything else into a frame
    /// (razorpay.com/docs/payments/payment-gateway/web-integration/standard/integration-steps). The
    /// sources are those that Razorpay's own module for Magento allows
    /// (`razorpay/razorpay-magento`, `etc/csp_whitelist.xml`). The script lifts its frame above its
    /// backdrop with a `style` attribute.
    package func form(from standIn: String?) -> PaymentForm {
        var members = [JSONValue.Member("provider", .string("razorpay"))]
        if let standIn {
            var form = PaymentForm(members: members, script: Self.script, at: standIn)
            form.sources.append(.styleAttributes)
            form.sources.append(PaymentForm.Source("form-action", ["http://*:*", "https://*:*"]))
            return form
        }
        let scripts = "https://checkout.razorpay.com"
        let files = "https://cdn.razorpay.com"
        members.append(JSONValue.Member("script", .string(scripts + Self.script)))
        return PaymentForm(
            members: members,
            sources: [
                PaymentForm.Source("script-src", [scripts, files]),
                PaymentForm.Source("frame-src", [Self.url, scripts]),
                // With `redirect`, the script posts a form that leads to any bank.
                PaymentForm.Source("form-action", ["https://*"]),
                PaymentForm.Source("img-src", [files]), .styleAttributes,
                PaymentForm.Source(
                    "connect-src",
                    [
                        Self.url, "https://lumberjack.razorpay.com",
                        "https://lumberjack-metrics.razorpay.com",
                    ]),
            ])
    }

    private static let script = "/v1/checkout.js"

    package var formCall: OutgoingCall {
        OutgoingCall(.fetchForm, WebRequest("GET", Self.script), isRepeatable: true)
    }

    /// Razorpay doesn't publish its limits, so these are Stripe's.
    package var operationsPerSecond: Int { 25 }
    package var callsPerSecond: Int { 100 }

    /// There is nothing to try, because Razorpay's API keys have no separate permissions.
    /// `AccountCheck` lists orders anyway, and a key that can do that can make every call.
    package func accountProblem(
        isRehearsal _: Bool, calling _: (OutgoingCall) throws -> WebResponse
    ) -> String? { nil }

    package var canCancelDuringConfirm: Bool { false }

    /// Razorpay doesn't say which webhooks were delivered, so a review (a poll for missed events)
    /// reads all orders in this span.
    package var reviewSpan: Milliseconds { .seconds(900) }

    /// A third of `reviewSpan`, so that the next review still finds any order that this one failed
    /// to report.
    package var reviewPauseMax: Milliseconds { .seconds(300) }

    private static let reviewPageCount = 100

    /// Lists recent orders with their payments.
    package func reviewCall(since: WallTime, at now: WallTime, page: String?) -> OutgoingCall {
        get(
            .listPayments, "/v1/orders",
            [
                "from": "\(since.rawValue / 1_000)", "to": "\(now.rawValue / 1_000)",
                "authorized": "1", "count": "\(Self.reviewPageCount)", "skip": page ?? "0",
                "expand[]": "payments",
            ])
    }

    package func reviewPage(
        _ response: WebResponse, page: String?, at _: WallTime
    ) -> ReviewPage? {
        guard response.status == 200,
            let orders = (try? JSONValue(parsing: response.body))?.items
        else { return nil }
        let skipped = page.flatMap { Int($0) } ?? 0
        return ReviewPage(
            items: orders.compactMap(reviewItem),
            next: orders.count < Self.reviewPageCount ? nil : "\(skipped + orders.count)")
    }

    private func reviewItem(_ value: JSONValue) -> ReviewPage.Item? {
        guard let order = RazorpayOrder(value), !order.ourID.isEmpty,
            let attempts = value["payments"]?.items?.compactMap({ RazorpayPaymentObject($0) })
        else { return nil }
        let payment: ProviderPayment
        switch order.outcome(of: attempts) {
        case .captured(let paid): payment = order.payment(.succeeded, paid, keyID: keyID)
        case .capturable: payment = order.payment(.requiresConfirmation, keyID: keyID)
        case .cancelled, .open: return nil
        }
        return ReviewPage.Item(
            id: "\(order.id) \(payment.status.rawValue)",
            conversation: FinishedConversation(finding: .payment(payment)))
    }
}

extension RazorpayAdapter {
    /// The test cases for `--rehearse`. None takes money, because a buyer can only pay in
    /// Razorpay's window.
    package var testCases: [ProviderTestCase] {
        let open = "requires_action razorpay"
        let forged = PaymentProof(payment: "pay_00000000000000", signature: "00")
        return [
            ProviderTestCase(
                "an order is made once, and found again", in: "INR",
                [.find: "problem 404", .create: open, .create: open, .find: open, .fetch: open]),
            ProviderTestCase(
                "an unpaid order is neither captured nor refunded", in: "INR",
                [
                    .create: open, .confirm(""): open, .confirm("", proof: forged): open,
                    .refund(500): "problem 422",
                ]),
            ProviderTestCase(
                "a cancelled order stays cancelled", in: "INR",
                [
                    .create: open, .cancel: "cancelled", .fetch: "cancelled",
                    .confirm(""): "cancelled",
                ]),
        ]
    }
}
