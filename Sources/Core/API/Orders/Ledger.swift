import HTTPProtocol
import Inventory
import NodeCore
import Primitives

// An event's payments and refunds, for accountants.

extension NamedSchema {
    static let refund = NamedSchema(
        "Refund",
        [
            .always("refund_id", .id(RefundID.self)), .always("payment_id", .id(PaymentID.self)),
            .always("provider", .word), .always("status", .oneOf(["due", "succeeded", "failed"])),
            .always("reason", .word), .always("amount", .count),
            .always("reference", .word.orNull), .always("created_at", .time),
            .always("settled_at", .time.orNull),
        ])

    static let ledgerRow = NamedSchema(
        "LedgerRow",
        [
            .always("type", .oneOf(["payment", "refund"])),
            .always("order_id", .id(OrderID.self)), .always("user_id", .word),
            .maybe("refund_id", .id(RefundID.self)), .always("payment_id", .id(PaymentID.self)),
            .always("provider", .word), .maybe("method", .word.orNull), .always("status", .word),
            .maybe("reason", .word), .always("amount", .count),
            .always("reference", .word.orNull), .always("created_at", .time),
            .always("settled_at", .time.orNull), .maybe("disputes", .list(of: .named(.dispute))),
            .always("currency", .currency),
        ])

    static let ledgerPage = NamedSchema("LedgerPage", pageOf: .ledgerRow)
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

extension RefundView {
    func writeRefund(to refund: inout JSONObjectWriter) {
        refund.field("refund_id", id)
        refund.field("payment_id", payment)
        refund.field("provider", provider)
        refund.field("status", word)
        refund.field("reason", reason)
        refund.field("amount", amount)
        refund.field("reference", reference.nilIfEmpty)
        refund.field("created_at", Timestamp(createdAt))
        refund.field("settled_at", settledAt.map(Timestamp.init))
    }
}

/// A payment or a refund, as a row for accountants.
struct LedgerRow {
    let order: OrderView
    /// Nil if the row is a payment.
    let refund: RefundView?
    let payment: PaymentView

    func writeLedgerRow(to row: inout JSONObjectWriter) {
        row.field("type", refund == nil ? "payment" : "refund")
        row.field("order_id", order.id)
        row.field("user_id", order.buyer)
        if let refund {
            refund.writeRefund(to: &row)
        } else {
            row.field("payment_id", payment.id)
            row.field("provider", payment.provider)
            row.field("method", payment.method.nilIfEmpty)
            row.field("status", payment.status.word)
            row.field("amount", payment.amount)
            row.field("reference", payment.reference.nilIfEmpty)
            row.field("created_at", Timestamp(payment.createdAt))
            row.field("settled_at", payment.settledAt.map(Timestamp.init))
            payment.writeEnd(to: &row, isForSeller: true)
        }
        row.field("currency", order.event.content.event.currency)
    }

    /// In the order of `columns`.
    var cells: [String] {
        let settledAt = refund == nil ? payment.settledAt : refund?.settledAt
        return [
            refund == nil ? "payment" : "refund", order.id.text, order.buyer, payment.id.text,
            refund?.id.text ?? "", payment.provider, payment.method,
            refund?.word ?? payment.status.word, refund?.reason ?? payment.remark,
            "\(refund?.amount ?? payment.amount)", order.event.content.event.currency,
            refund?.reference ?? payment.reference,
            Timestamp(refund?.createdAt ?? payment.createdAt).text,
            settledAt.map { Timestamp($0).text } ?? "",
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
            (payment.isMoney ? [LedgerRow(order: order, refund: nil, payment: payment)] : [])
                + refunds.filter { $0.payment == payment.id && !$0.isPassedOn }.map {
                    LedgerRow(order: order, refund: $0, payment: payment)
                }
        }
    }
}
