import HTTPProtocol
import Inventory
import NodeCore

extension RouteGroup {
    /// The routes that correct a confirmed order. A reissue gives the same seats a new order, which
    /// makes the old ticket codes invalid. A goodwill refund gives money back and keeps the seats.
    static let corrections = RouteGroup(
        routes: [
            Route(
                .reissueOrder, .post, "/orders/{id}/reissue", [.id(OrderID.self)], for: .seller,
                "Give an order's seats a new order, link and codes",
                headers: [.idempotencyKey.required],
                body: .optionalJSON(.reissue), answers: [.json(.ok, .order)],
                refusals: [.paymentPending, .holdReleased, .eventArchived, .idempotencyKeyReused]
            ) { request, random throws(Problem) in
                let order: OrderID = try request.id(.order)
                let key = try request.incoming.requiredIdempotencyKey()
                let body = request.bytes.isEmpty ? ReissueBody() : try request.body(ReissueBody())
                // `beside:` puts the new ids into the same shard as the old order.
                let reissue = Reissue(
                    order: OrderID(beside: order, bits: random()),
                    hold: HoldID(beside: order, bits: random()), user: body.user,
                    annotations: body.annotations.change)
                return .write(
                    .correctOrder(OrderCorrection(order: order, key: key.text, .reissue(reissue))))
            },
            Route(
                .refundOrder, .post, "/orders/{id}/refunds", [.id(OrderID.self)], for: .seller,
                limit: .orders,
                "Give money back without cancelling a seat", headers: [.idempotencyKey.required],
                body: .json(.goodwill),
                answers: [.json(.ok, .order)],
                refusals: [.paymentPending, .limitExceeded, .idempotencyKeyReused]
            ) { request, _ throws(Problem) in
                let order: OrderID = try request.id(.order)
                let key = try request.incoming.requiredIdempotencyKey()
                let body = try request.body(GoodwillBody())
                var correction = OrderCorrection(order: order, key: key.text, .refund(body.amount))
                correction.payment = body.payment
                correction.paid = body.paid
                if body.paid != nil { request.incoming.level = .v16 }
                return .write(.correctOrder(correction))
            },
        ], documents: [.reissue, .goodwill, .paidRefund])
}

/// `POST /orders/{id}/reissue`
private struct ReissueBody: RequestBody {
    var user: String?
    var annotations = AnnotationFields()

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.optional("user_id", &user, .id)
        annotations.visitHolder(&fields)
    }
}

/// `POST /orders/{id}/refunds`
private struct GoodwillBody: RequestBody {
    var amount: Int64 = 0
    var payment: PaymentID?
    var paid: PaidRefund?

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.required("amount", &amount, IntegerKind(1...Int64.max))
        fields.nullable("payment_id", &payment, ResourceIDKind<PaymentKind>())
        fields.optional("paid", &paid, .object(PaidRefund.blank, .paidRefund))
    }
}

extension PaidRefund: RequestBody {
    mutating func visitFields(_ fields: inout BodyReader) {
        fields.nullable("method", &method, .id)
        fields.required("reference", &reference, .id)
    }

    func check() throws(Problem) {
        guard method == ObserveRefund.sameMoney else { return }
        throw .unprocessable("paid.method", "is reserved for two reports of the same money")
    }
}

extension NamedSchema {
    fileprivate static let reissue = NamedSchema(
        "Reissue", examples: [("lost", "{}"), ("friend", #"{"user_id": "u-2"}"#)]
    ) { _ in ReissueBody().schema }

    fileprivate static let goodwill = NamedSchema(
        "RefundRequest", examples: [("restricted_view", #"{"amount": 500}"#)]
    ) { _ in GoodwillBody().schema }

    fileprivate static let paidRefund = NamedSchema("PaidRefund") { _ in PaidRefund.blank.schema }
}
