import CommandSupport
import Inventory
import Primitives
import Raft
import SystemIO

/// Lists the payments and refunds in the log entries that a restore has left out. The money has
/// moved, but the restored cluster doesn't know it.
///
/// For example, if those entries have a successful payment of 90 EUR and a refund of 45 EUR, each
/// gets a line, and `summary` ends with both totals. A payment that began in them and is still open
/// at their end is listed as "MAY HAVE PAID".
struct LeftOutMoney {
    /// The time of the first left-out entry. Money that moved before it is in the restored state.
    private var since: WallTime?
    /// The ids of the payments and refunds that have been printed.
    private var listed: Set<String> = []
    private var totals: [String: (paid: Int64, refunded: Int64)] = [:]
    /// The refunds that are listed, by shard and number.
    private var refunds: [ShardID: Set<UInt64>] = [:]
    /// The lines for payments that the operator has to settle, because the feed doesn't report
    /// them.
    private var unsettled: [PaymentID: String] = [:]

    /// Prints the money that one entry has moved.
    /// - Parameter inventory: the state, which has just applied the entry.
    mutating func process(_ entry: Entry, _ inventory: inout Inventory) {
        let since = since ?? inventory.clock
        self.since = since
        for shard in inventory.shards {
            guard let changes = inventory.takeDelta(of: shard, idle: .skip)?.changes else {
                continue
            }
            // List the payments that began after the restore point. Earlier ones are in the
            // restored state, and the new cluster asks the provider how they ended. It can't ask
            // about money that the shop took itself (`external`), so such a payment is also listed
            // if it ended after the restore point.
            for row in changes.payments
            where row.createdAt >= since
                || (row.provider == PaymentRow.external && (row.settledAt ?? .zero) >= since)
            {
                unsettled[row.id] = Self.unsettledLabel(of: row, since: since).flatMap {
                    line($0, row.amount, row.id.text, of: row.id, in: entry, inventory)
                }
                guard row.status == .succeeded else { continue }
                record("paid", row.amount, row.id.text, of: row.id, in: entry, inventory) {
                    $0.paid += $1
                }
            }
            // List every new refund, even if the log shows it only as due, because it may have
            // reached the provider.
            for row in changes.refunds where row.createdAt >= since {
                refunds[shard, default: []].insert(row.number)
                // A refund may be settled by a chargeback. If the shop then wins that dispute, the
                // money is owed again, in a new refund whose `original` is the first. Don't count
                // both.
                guard let payment = inventory.refund(row.id)?.payment,
                    refunds[shard]?.contains(row.original ?? 0) != true
                else { continue }
                record("refund of", row.amount, row.id.text, of: payment, in: entry, inventory) {
                    $0.refunded += $1
                }
            }
        }
    }

    /// The label for a payment that the operator has to settle. Nil if the payment has succeeded,
    /// or has left nothing to settle.
    private static func unsettledLabel(of row: PaymentRow, since: WallTime) -> String? {
        if row.status.isOpen { return row.reservedUntil == nil ? "MAY HAVE PAID" : "reserved" }
        return row.status != .succeeded && row.createdAt < since
            ? "ENDED UNPAID, so run `holdfast order release`:" : nil
    }

    /// Prints a payment or refund, unless it has been printed before, and adds it to the totals.
    private mutating func record(
        _ verb: String, _ amount: Int64, _ id: String, of paymentID: PaymentID, in entry: Entry,
        _ inventory: borrowing Inventory,
        add: (inout (paid: Int64, refunded: Int64), Int64) -> Void
    ) {
        // Skip a `moved` payment. It records that a buyer has exchanged seats for another event's,
        // and pays with the money of the old order, so nothing was charged.
        guard amount > 0, let payment = inventory.payment(paymentID),
            payment.provider != PaymentRow.moved, listed.insert(id).inserted
        else { return }
        add(&totals[Currency(payment.currency).code, default: (0, 0)], amount)
        let text = line(verb, amount, id, of: paymentID, in: entry, inventory)
        writeToStandardOutput("  \(text ?? id)\n")
    }

    private func line(
        _ verb: String, _ amount: Int64, _ id: String, of paymentID: PaymentID, in entry: Entry,
        _ inventory: borrowing Inventory
    ) -> String? {
        guard let payment = inventory.payment(paymentID) else { return nil }
        let currency = Currency(payment.currency)
        return [
            "entry \(entry.index.rawValue)", inventory.clock.text,
            "\(verb) \(currency.text(amount)) \(currency.code)", id, payment.order.text,
            payment.provider, payment.reference.lineForTerminal,
        ].filter { !$0.isEmpty }.joined(separator: "  ")
    }

    var summary: [String] {
        let lines = totals.sorted { $0.key < $1.key }.map { code, total in
            let currency = Currency(code)
            return "in all, \(currency.text(total.paid)) \(code) paid and "
                + "\(currency.text(total.refunded)) \(code) in refunds"
        }
        return unsettled.values.sorted() + lines
    }
}
