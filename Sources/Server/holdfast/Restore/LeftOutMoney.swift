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
    /// The lines for payments whose outcome only the provider knows.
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
                unsettled[row.id] =
                    row.status.isOpen && row.provider != PaymentRow.external
                    ? line(
                        "MAY HAVE PAID", row.amount, row.id.text, of: row.id, in: entry, inventory)
                    : nil
                guard row.status == .succeeded else { continue }
                note("paid", row.amount, row.id.text, of: row.id, in: entry, inventory) {
                    $0.paid += $1
                }
            }
            // A refund that is due may have reached the provider, whatever the log says later.
            for row in changes.refunds where row.createdAt >= since {
                guard let payment = inventory.refund(row.id)?.payment else { continue }
                note("refunded", row.amount, row.id.text, of: payment, in: entry, inventory) {
                    $0.refunded += $1
                }
            }
        }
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
