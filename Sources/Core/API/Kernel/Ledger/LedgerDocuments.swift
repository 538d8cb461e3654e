import Inventory
import Primitives

// The JSON responses and CSV rows of the ledger, which lists all money that has moved, and of the
// refunds that are still owed. A creditor is the person whom a refund is owed to.

extension NamedSchema {
    static let ledgerEntry = ResponseBody<LedgerEntry>("LedgerEntry") { entry, fields in
        fields.always("entry_id", entry?.id)
        fields.always("at", entry?.position.at)
        fields.always("type", entry?.kind.rawValue, as: .oneOf(Movement.Kind.self))
        fields.always("amount", entry?.amount, as: .integer())
        fields.always("currency", entry?.currency, as: .currency)
        fields.always("provider", entry?.provider)
        fields.nullable("method", entry?.method.nilIfEmpty)
        fields.nullable("reference", entry?.reference.nilIfEmpty)
        fields.always("payment_id", entry?.payment)
        fields.always("order_number", entry?.order.text)
        fields.always("event_id", entry?.event)
        fields.nullable("seller", entry?.seller)
        fields.optional("seller_organization", entry?.sellerOrganization)
    }

    static let ledgerEntries = ledgerEntry.page("LedgerEntryPage")

    static let creditor = ResponseBody<Creditor>("Creditor") { creditor, fields in
        fields.always("user_id", creditor?.user)
        fields.optional("holder", creditor?.holder, .shownHolder)
        fields.ifTrue("former_holder", creditor?.isFormerHolder)
    }

    static let openRefund = ResponseBody<OpenRefund>("OpenRefund") { refund, fields in
        // `wait` is what the refund is waiting for. Buyers must not learn that the shop's balance
        // at the provider is too low, so they see `review` instead.
        let wait = refund?.wait == .balance && !fields.isForSeller ? .review : refund?.wait
        fields.always("amount", refund?.amount)
        fields.always("waits_for", wait?.rawValue, as: .oneOf(RefundWait.self))
        fields.ifTrue("former_holder", refund?.creditor?.isFormerHolder)
        fields.when(fields.isForSeller) {
            $0.always("refund_id", refund?.id)
            $0.always("provider", refund?.provider)
            $0.nullable("method", refund?.method.nilIfEmpty)
            $0.optional("seller", refund?.seller)
            $0.optional("payment_reference", refund?.paymentReference.nilIfEmpty)
            $0.optional("payout_reference", refund?.payoutReference)
            $0.optional("user_id", refund?.creditor?.user)
            $0.optional("holder", refund?.creditor?.holder, .shownHolder)
            $0.optional("paid_by", refund?.payer == refund?.creditor?.user ? nil : refund?.payer)
        }
    }

    static let owedRefund = ResponseBody<(refund: OpenRefund, event: EventContent)>("OwedRefund") {
        row, fields in
        let order = row?.refund.creditor?.order
        let content = row?.event
        fields.include(row?.refund, .openRefund)
        fields.optional("payment_id", row?.refund.payment)
        fields.always("currency", content?.event.currency, as: .currency)
        fields.always("event_id", content?.event.event)
        fields.always("order_id", order)
        fields.always("order_number", order.map { OrderNumber($0).text })
    }

    static let owedRefunds = owedRefund.page("OwedRefundPage")
}

extension LedgerEntry {
    fileprivate var id: String { "\(payment.text).\(position.serial)" }

    static let columns = [
        "entry_id", "at", "type", "amount", "currency", "provider", "method", "reference",
        "payment_id", "order_number", "event_id", "seller",
    ]

    /// The entry as a row of CSV, in the order of `columns`.
    var cells: [String] {
        [
            id, position.at.text, kind.rawValue, "\(amount)", currency, provider, method, reference,
            payment.text, order.text, event.text, seller ?? "",
        ]
    }
}
