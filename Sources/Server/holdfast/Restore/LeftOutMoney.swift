import CommandSupport
import Inventory
import Primitives
import Raft
import SystemIO

/// Lists the payments and refunds in the entries that a restoration has left out.
struct LeftOutMoney {
    /// Money that moved before this time is in the restored state.
    private var since: WallTime?
    private var listed: Set<String> = []
    private var totals: [String: (paid: Int64, refunded: Int64)] = [:]
    /// The refunds that are listed, by shard and number.
    private var refunds: [ShardID: Set<UInt64>] = [:]
    /// The lines for payments that the feed doesn't report.
    private var unsettled: [PaymentID: String] = [:]

    /// - Parameter inventory: has just applied the entry.
    mutating func take(_ entry: Entry, _ inventory: inout Inventory) {
        let since = since ?? inventory.clock
        self.since = since
        for shard in inventory.shards {
            guard let changes = inventory.takeDelta(of: shard, idle: .skip)?.changes else {
                continue
            }
            // The new cluster asks the provider about payments that had begun before its end.
            for row in changes.payments
            where row.createdAt >= since
                || row.provider == PaymentRow.external && row.settledAt ?? .zero >= since
            {
                unsettled[row.id] = Self.fate(of: row, since: since).flatMap {
                    line($0, row.amount, row.id.text, of: row.id, in: entry, inventory)
                }
                guard row.status == .succeeded else { continue }
                note("paid", row.amount, row.id.text, of: row.id, in: entry, inventory) {
                    $0.paid += $1
                }
            }
            // A refund that is due may have reached the provider, whatever the log says later.
            for row in changes.refunds where row.createdAt >= since {
                refunds[shard, default: []].insert(row.number)
                // After a dispute is won, a new refund repeats the part that it had covered.
                guard let payment = inventory.refund(row.id)?.payment,
                    refunds[shard]?.contains(row.original ?? 0) != true
                else { continue }
                note("refunded", row.amount, row.id.text, of: payment, in: entry, inventory) {
                    $0.refunded += $1
                }
            }
        }
    }

    /// Nil if the payment has succeeded, or has left nothing to settle.
    private static func fate(of row: PaymentRow, since: WallTime) -> String? {
        if row.status.isOpen { return row.reservedUntil == nil ? "MAY HAVE PAID" : "reserved" }
        return row.status != .succeeded && row.createdAt < since
            ? "ENDED UNPAID, so run `holdfast order release`:" : nil
    }

    private mutating func note(
        _ verb: String, _ amount: Int64, _ id: String, of paymentID: PaymentID, in entry: Entry,
        _ inventory: borrowing Inventory,
        add: (inout (paid: Int64, refunded: Int64), Int64) -> Void
    ) {
        // Money that pays for an exchange between events stays where it is.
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
                + "\(currency.text(total.refunded)) \(code) refunded"
        }
        return unsettled.values.sorted() + lines
    }
}
