import HTTPProtocol
import Inventory
import NodeCore
import Primitives

// The rows of `GET /events/{id}/payments`, which lists an event's payments and refunds for
// accountants, as JSON or CSV.

extension NamedSchema {
    static let refund = ResponseBody<RefundView>("Refund") { refund, fields in
        fields.always("refund_id", refund?.id)
        fields.always("payment_id", refund?.payment)
        fields.always("provider", refund?.provider)
        fields.always("status", refund?.apiStatus, as: .oneOf(["due", "succeeded", "failed"]))
        fields.always("reason", refund?.reason)
        fields.always("amount", refund?.amount)
        fields.nullable("reference", refund?.reference.nilIfEmpty)
        fields.always("created_at", refund?.createdAt)
        fields.nullable("settled_at", refund?.settledAt)
        fields.optional("method", refund?.payoutMethod)
    }

    static let ledgerRow = ResponseBody<LedgerRow>("LedgerRow") { row, fields in
        let refund = row?.refund
        // A row is either a refund or a payment, so exactly one of the two is set.
        let payment = refund == nil ? row?.payment : nil
        let type = refund == nil ? "payment" : "refund"
        fields.always("type", type, as: .oneOf(["payment", "refund"]))
        fields.always("order_id", row?.order.id)
        fields.always("user_id", row?.order.buyer)
        fields.optional("refund_id", refund?.id)
        fields.always("payment_id", row?.payment.id)
        fields.always("provider", refund?.provider ?? payment?.provider)
        fields.when(refund == nil) { $0.nullable("method", payment?.method.nilIfEmpty) }
        fields.always("status", refund?.apiStatus ?? payment?.status.apiName)
        fields.optional("reason", refund?.reason)
        fields.always("amount", refund?.netAmount ?? payment?.amount)
        fields.nullable("reference", (refund?.reference ?? payment?.reference)?.nilIfEmpty)
        fields.always("created_at", refund?.createdAt ?? payment?.createdAt)
        fields.nullable("settled_at", refund?.settledAt ?? payment?.settledAt)
        // A payment's `reason` is written under an `if`, because the refund's `reason` above
        // already puts the field into the schema.
        if let reason = payment?.reason { fields.always("reason", reason) }
        fields.disputes(payment?.disputes)
        fields.always("currency", row?.order.event.content.event.currency, as: .currency)
        fields.list("movements", row?.movements, .ledgerEntry)
    }

    static let ledgerPage = ledgerRow.page("LedgerPage")
}

extension RefundView {
    /// The refund's status in the API. `failed` means that the provider couldn't make the refund,
    /// and a person still has to.
    var apiStatus: String {
        switch status {
        case .confirmed: "succeeded"
        case .due: failedAt == nil || hasPendingPayout ? "due" : "failed"
        }
    }
}

/// A payment or a refund, as a row for accountants.
struct LedgerRow {
    let order: OrderView
    /// Nil if the row is a payment.
    let refund: RefundView?
    let payment: PaymentView
    let movements: [LedgerEntry]

    /// In the order of `columns`.
    var cells: [String] {
        let settledAt = refund == nil ? payment.settledAt : refund?.settledAt
        return [
            refund == nil ? "payment" : "refund", order.id.text, order.buyer, payment.id.text,
            refund?.id.text ?? "", payment.provider, payment.method,
            refund?.apiStatus ?? payment.status.apiName, refund?.reason ?? payment.remark,
            "\(refund?.netAmount ?? payment.amount)", order.event.content.event.currency,
            refund?.reference ?? payment.reference,
            (refund?.createdAt ?? payment.createdAt).text, settledAt?.text ?? "",
        ]
    }

    static let columns = [
        "type", "order_id", "user_id", "payment_id", "refund_id", "provider", "method", "status",
        "reason", "amount", "currency", "reference", "created_at", "settled_at",
    ]
}

extension OrderMoney {
    /// A row for each of the order's payments, followed by rows for its refunds. Payments without
    /// money, such as for a free order, are left out. So are refunds that are passed on: after an
    /// exchange from another event, that event has the payment, and makes the refund.
    var ledgerRows: [LedgerRow] {
        order.payments.flatMap { payment in
            func row(_ refund: RefundView?) -> LedgerRow {
                LedgerRow(
                    order: order, refund: refund, payment: payment,
                    movements: movements.filter {
                        $0.payment == payment.id && $0.refund == refund?.id
                    })
            }
            return (payment.involvesMoney ? [row(nil)] : [])
                + refunds.filter { $0.payment == payment.id && !$0.isPassedOn }.map(row)
        }
    }
}
