import CommandSupport
import HTTPProtocol
import Inventory
import Primitives

/// A payment's rows in the ledger, added up as its provider should see them.
struct LedgerPayment {
    let id: String
    let orderNumber: String
    let currency: Currency
    var reference: String?
    var method: PaymentMethod?
    var seller: String?
    /// Whether a seller took the money, and not the cluster's provider.
    var isExternal = true
    /// Nil if it has taken no money. It can still have rows, such as a dispute that came early.
    var paidAt: WallTime?
    /// The amount less refunds and lost disputes.
    var net: Int64 = 0
    /// The refunds that aren't in `net`, and that the provider may or may not have deducted.
    var possibleRefunds: [Int64] = []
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
            let number = row["order_number"]?.text ?? ""
            payments.append(LedgerPayment(id: id, orderNumber: number, currency: row.currency))
        }
        payments[index].add(amount, kind, row)
    }

    /// Call this after all entries were added.
    mutating func add(owed row: JSONValue) {
        let wait = row.decode("waits_for", as: RefundWait.self)
        guard wait == .provider || wait == .balance, let amount = row.money("amount"),
            let index = indexes[row["payment_id"]?.text ?? ""]
        else { return }
        payments[index].possibleRefunds.append(amount)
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
            isExternal = row.isExternal
            paidAt = amount > 0 ? row.time("at") : nil
        case .payout, .refundReturned:
            // The provider never saw a payout by another method, such as cash for a card payment.
            guard rowMethod == method else { return }
            if row.isExternal, !isExternal { return addPayoutOfUnknownMethod(amount) }
        case .refund, .disputeLost, .disputeWon: break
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
