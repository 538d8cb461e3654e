import CommandSupport
import HTTPProtocol
import Inventory
import Primitives

/// A payment's rows in the ledger, added up as its provider should see them.
struct LedgerPayment {
    let id: String
    let event, orderNumber: String
    let currency: Currency
    var reference: String?
    var method: PaymentMethod?
    var seller, provider: String?
    /// Whether a seller took the money, and not the cluster's provider.
    var isExternal = true
    /// Nil if it has taken no money. It can still have rows, such as a dispute that came early.
    var paidAt: WallTime?
    var amount: Int64 = 0
    /// The amount less refunds and lost disputes.
    var net: Int64 = 0
    /// The refunds that aren't in `net`, and that the provider may or may not have deducted.
    var possibleRefunds: [Int64] = []
    var lostDisputes: [Dispute] = []
    /// Whether staff have found that another payment of the order is the same money.
    var isSameMoney = false
    /// The refunds that wait for a person.
    var openRefunds: [(id: String, amount: Int64)] = []

    // The ledger lacks these, so they are only set if the payment's order has been read.
    var openDispute: Dispute?
    var hasEndedDispute = false
    /// The number of the order that has replaced the payment's, after a reissue or an exchange.
    var successorNumber: String?
    /// Whether a refund of the current order could take another payment's money.
    var hasSiblings = false
    /// Whether the seats were exchanged for those of another event.
    var hasMoved = false
    /// What lost disputes have taken, even if the export doesn't show them.
    var lostAmount: Int64 = 0

    var mayBeCharge: Bool { method != .cash && method != .imported }
    var currentOrderNumber: String { successorNumber ?? orderNumber }

    /// The payment as an export shows it that says this about its dispute.
    func asExported(with outcome: Charge.DisputeOutcome) -> LedgerPayment {
        guard outcome == .notShown || outcome == .prevented else { return self }
        var payment = self
        payment.net &+= lostDisputes.sum(\.amount)
        payment.lostDisputes = []
        if outcome == .prevented { payment.possibleRefunds += lostDisputes.map(\.amount) }
        return payment
    }
}

/// Adds up the rows of `GET /ledger` and `GET /ledger/owed` by payment.
struct LedgerTotals {
    /// In the order of their first rows.
    private(set) var payments: [LedgerPayment] = []
    private var indexes: [String: Int] = [:]

    mutating func add(entry row: JSONValue) throws(CommandError) {
        guard let id = row["payment_id"]?.text, let amount = row["amount"]?.integer,
            let kind = row.decode("type", as: Movement.Kind.self)
        else { throw CommandError("the ledger has a row that this version can't read") }
        let index = indexes[id] ?? payments.count
        if index == payments.count {
            indexes[id] = index
            let (event, number) = (row.id("event_id") ?? "", row.id("order_number") ?? "")
            payments.append(
                LedgerPayment(id: id, event: event, orderNumber: number, currency: row.currency))
        }
        payments[index].add(amount, kind, row)
    }

    /// Call this after all entries were added.
    mutating func add(owed row: JSONValue) {
        guard let amount = row.money("amount"), let index = indexes[row["payment_id"]?.text ?? ""]
        else { return }
        let wait = row.decode("waits_for", as: RefundWait.self)
        if wait == .provider || wait == .balance {
            payments[index].possibleRefunds.append(amount)
        } else {
            payments[index].openRefunds.append((row.id("refund_id") ?? "", amount))
        }
    }

    /// The events in which a payment may have got a reference after its row was written. That
    /// happens if staff report a payment before the shop does.
    var eventsWithLaterReferences: [String] {
        let open = payments.filter { $0.reference == nil && $0.mayBeCharge || $0.isSameMoney }
        return Set(open.filter(\.isExternal).map(\.event)).sorted()
    }

    /// Takes a payment's present reference from a row of `GET /events/{id}/payments`.
    mutating func add(present row: JSONValue) {
        guard row.id("refund_id") == nil, row.isExternal, row.paymentStatus == .succeeded,
            let index = indexes[row.id("payment_id") ?? ""]
        else { return }
        payments[index].reference = row.id("reference")
    }

    /// Without the second records of the same money, if the first ones have taken over their
    /// references. Before level 15 they haven't, so the second record stands for the charge.
    var distinctPayments: [LedgerPayment] {
        let byOrder = Dictionary(grouping: payments.indices) { payments[$0].orderNumber }
        return payments.filter { second in
            !second.isSameMoney
                || !(byOrder[second.orderNumber] ?? []).contains {
                    !payments[$0].isSameMoney && payments[$0].reference == second.reference
                }
        }
    }
}

extension LedgerPayment {
    fileprivate mutating func add(_ amount: Int64, _ kind: Movement.Kind, _ row: JSONValue) {
        let rowMethod = row["method"]?.text.map(PaymentMethod.init)
        switch kind {
        case .payment:
            reference = row["reference"]?.text
            method = rowMethod
            seller = row["seller"]?.text
            provider = row["provider"]?.text
            isExternal = row.isExternal
            self.amount &+= amount
            paidAt = amount > 0 ? row.time("at") : nil
        case .payout, .refundReturned:
            if rowMethod == .other("same_money") { isSameMoney = kind == .payout }
            // The provider never saw a payout by another method, such as cash for a card payment.
            guard rowMethod == method else { return }
            if row.isExternal, !isExternal { return addPayoutOfUnknownMethod(amount) }
        case .refund: break
        case .disputeLost:
            let id = row.id("reference") ?? ""
            lostDisputes.append(Dispute(id: id, status: .lost, amount: 0 &- amount))
        case .disputeWon: lostDisputes.removeAll { $0.id == row.id("reference") }
        }
        net &+= amount
    }

    /// If the cluster's provider has failed a refund, staff may pay it in the provider's dashboard
    /// or in another way. Without a method, the ledger doesn't say which.
    private mutating func addPayoutOfUnknownMethod(_ amount: Int64) {
        if amount < 0 {
            possibleRefunds.append(0 &- amount)
        } else if let returned = possibleRefunds.firstIndex(of: amount) {
            possibleRefunds.remove(at: returned)
        }
    }
}
