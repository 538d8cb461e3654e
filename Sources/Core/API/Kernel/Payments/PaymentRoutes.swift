import HTTPProtocol
import Inventory
import NodeCore
import PaymentProtocol
import Primitives

extension RouteGroup {
    /// The routes with which buyers pay for holds, and with which payment providers report the
    /// outcome. The API calls a purchase a commit.
    static let payments = RouteGroup(
        routes: [
            Route(
                .purchase, .post, "/reservations/{id}/commit", [.id(HoldID.self)], for: .buyer,
                limit: .payments, "Pay for a hold", headers: [.idempotencyKey],
                body: .json(.purchase),
                answers: [.json(.ok, .order), .json(.accepted, .pendingOrder)],
                refusals: [
                    .idempotencyKeyMissing, .paymentDeclined, .paymentRefused, .forbidden,
                    .idempotencyInProgress, .holdCommitted, .holdExpired, .holdReleased,
                    .eventArchived, .idempotencyKeyReused, .limitExceeded, .amountMismatch,
                    .notOnSale, .amountChanged, .noProvider,
                ]
            ) { request, random throws(Problem) in .write(try request.newPayment(random)) },
            Route(
                .readPaymentForm, .get, "/payment-form", for: .buyer,
                "Read what a page needs to show the provider's payment form",
                answers: [.json(.ok, .paymentForm)], refusals: [.notReady]
            ) { _, _ in .page },
            Route(
                .webhook, .post, "/payments/webhooks/{provider}",
                [.string.withExample("simulated")],
                for: .open, "Report the outcome of a payment or refund (for providers)", [.anyNode],
                headers: [
                    DescribedParameter("Stripe-Signature", .string, isRequired: true)
                ],
                body: .signed, answers: [.json(.ok, .receipt)]
            ) { request, random throws(Problem) in
                let notice = try request.verifiedWebhook(random)
                // Several clusters (groups) may share a provider's account, and then each gets the
                // webhooks of all. Those for another group are acknowledged and dropped.
                if request.configuration.isOther(notice.subject.group) {
                    return .respond(request.incoming.webhookReceipt)
                }
                return .write(.webhook(notice))
            },
        ],
        documents: [
            .purchase, .moneyTaken, .moneyExpected, .pendingOrder, .paymentAction, .paymentForm,
            .receipt,
        ])
}

// MARK: documents

extension NamedSchema {
    /// The response while a payment is still open. It says what the buyer or the seller has to do.
    fileprivate static let pendingOrder = ResponseBody<(order: OrderView, step: PaymentStep?)>(
        "PendingOrder"
    ) { pending, fields in
        var buyer: (action: PaymentAction, until: WallTime)?
        var seller: (payment: PaymentID, until: WallTime?)?
        switch pending?.step {
        case .buyer(let action, let until): buyer = (action, until)
        case .seller(let payment, let until): seller = (payment, until)
        case nil: break
        }
        fields.include(pending?.order, .order)
        fields.optional("action", buyer, .paymentAction)
        fields.optional("payment_id", seller?.payment)
        fields.when(seller != nil) { $0.nullable("pay_by", seller?.until) }
    }

    fileprivate static let paymentAction = ResponseBody<(action: PaymentAction, until: WallTime)>(
        "PaymentAction"
    ) { step, fields in
        fields.members(
            step?.action.members,
            as: [
                .always("type", .string), .optional("url", .string), .optional("key_id", .string),
                .optional("provider_order_id", .string), .optional("amount", .count),
                .optional("currency", .currency),
            ])
        fields.always("expires_at", step?.until)
    }

    static let paymentForm = ResponseBody<[JSONValue.Member]>("PaymentForm") { form, fields in
        fields.members(
            form,
            as: [
                .always("provider", .string), .optional("script", .string),
                .optional("publishable_key", .string), .optional("methods", .string),
            ])
    }

    fileprivate static let receipt = ResponseBody<Void>("Receipt") { $1.always("received", true) }
}

extension Incoming {
    /// The response that acknowledges a provider's webhook.
    var webhookReceipt: HTTPResponse { json(.ok, .receipt, ()) }
}

extension Problem {
    static let noProvider = Problem(
        .noProvider,
        "This cluster has no payment provider. The shop has to take the money, and commit with "
            + "paid or paying.")

    static func amountChanged(to amount: Int64, _ currency: String, at call: Endpoint?) -> Problem {
        let money = "\(amount) \(currency) (in minor units)"
        let detail =
            switch call {
            case .payOutRefund, .reportPayout:
                "The buyer is now owed \(money). Nothing was recorded, so pay nothing yet."
            case .reportDispute: "This dispute is already recorded as lost, for \(money)."
            case .settlePayment: "This payment is for \(money). Nothing was recorded or booked."
            default: "The hold now costs \(money). Nothing was charged."
            }
        var problem = Problem(.amountChanged, detail)
        problem.members = [
            JSONValue.Member("amount", .integer(amount)),
            JSONValue.Member("currency", .string(currency)),
        ]
        return problem
    }
}

extension Rendering {
    var tokenMissing: HTTPResponse {
        incoming.problemResponse(
            .invalid("payment_token", "is missing; the payment provider requires one"))
    }

    /// The 202 response while a payment is still open.
    /// - Parameter step: what the buyer or seller has to do, if anything.
    func pendingPayment(_ order: OrderView, _ step: PaymentStep? = nil) -> HTTPResponse {
        incoming.json(.accepted, .pendingOrder, (order, step)) { headers in
            headers.add("Cache-Control", "no-store")
            headers.addLocation("/orders/", order.id)
            headers.add("Retry-After", "1")
        }
    }
}
