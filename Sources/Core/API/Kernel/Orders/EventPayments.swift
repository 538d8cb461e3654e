import HTTPProtocol
import Inventory
import NodeCore
import Primitives

// An event's payments and refunds, for accountants.

extension NamedSchema {
    static let refund = ResponseBody<RefundView>("Refund") { refund, fields in
        fields.always("refund_id", refund?.id)
        fields.always("payment_id", refund?.payment)
        fields.always("provider", refund?.provider)
        fields.always("status", refund?.word, as: .oneOf(["due", "succeeded", "failed"]))
        fields.always("reason", refund?.reason)
        fields.always("amount", refund?.amount)
        fields.nullable("reference", refund?.reference.nilIfEmpty)
        fields.always("created_at", refund?.createdAt)
        fields.nullable("settled_at", refund?.settledAt)
        fields.maybe("method", refund?.payoutMethod)
    }

    static let ledgerRow = ResponseBody<LedgerRow>("LedgerRow") { row, fields in
        let refund = row?.refund
        let payment = refund == nil ? row?.payment : nil
        let type = refund == nil ? "payment" : "refund"
        fields.always("type", type, as: .oneOf(["payment", "refund"]))
        fields.always("order_id", row?.order.id)
        fields.always("user_id", row?.order.buyer)
        fields.maybe("refund_id", refund?.id)
        fields.always("payment_id", row?.payment.id)
        fields.always("provider", refund?.provider ?? payment?.provider)
        fields.when(refund == nil) { $0.nullable("method", payment?.method.nilIfEmpty) }
        fields.always("status", refund?.word ?? payment?.status.word)
        fields.maybe("reason", refund?.reason)
        fields.always("amount", refund?.netAmount ?? payment?.amount)
        fields.nullable("reference", (refund?.reference ?? payment?.reference)?.nilIfEmpty)
        fields.always("created_at", refund?.createdAt ?? payment?.createdAt)
        fields.nullable("settled_at", refund?.settledAt ?? payment?.settledAt)
        // This field is described above, where a refund has it.
        if let reason = payment?.reason { fields.always("reason", reason) }
        fields.disputes(payment?.disputes)
        fields.always("currency", row?.order.event.content.event.currency, as: .currency)
        fields.list("movements", row?.movements, .ledgerEntry)
    }

    static let ledgerPage = ledgerRow.page("LedgerPage")
}

extension RefundView {
    /// If its provider can't make a refund, a person still has to.
    var word: String {
        switch status {
        case .confirmed: "succeeded"
        case .due: failedAt == nil ? "due" : "failed"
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
            refund?.word ?? payment.status.word, refund?.reason ?? payment.remark,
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
    var ledgerRows: [LedgerRow] {
        order.payments.flatMap { payment in
            func row(_ refund: RefundView?) -> LedgerRow {
                LedgerRow(
                    order: order, refund: refund, payment: payment,
                    movements: movements.filter {
                        $0.payment == payment.id && $0.refund == refund?.id
                    })
            }
            return (payment.isMoney ? [row(nil)] : [])
                + refunds.filter { $0.payment == payment.id && !$0.isPassedOn }.map(row)
        }
    }
}
