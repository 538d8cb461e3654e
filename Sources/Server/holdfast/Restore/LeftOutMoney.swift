import CommandSupport
import Inventory
import NodeCore
import NodeDirectory
import Primitives
import Raft
import Storage
import SystemIO

/// Lists the payments and refunds in the entries that a restoration has left out. A command doesn't
/// say what it costs, so the entries are applied to a copy of the state, in memory.
final class LeftOutMoney {
    private var inventory: Inventory
    private let files: Shelves
    /// Money that moved before this time is in the restored state.
    private var since: WallTime?
    private var listed: Set<String> = []
    private var totals: [String: (paid: Int64, refunded: Int64)] = [:]
    /// The lines for payments whose outcome only the provider knows.
    private var unsettled: [PaymentID: String] = [:]
    private var applying: LogIndex?

    /// - Parameter directory: the restored node's, which has the state's shelved orders.
    init(after state: consuming Inventory, in directory: DataDirectory) {
        files = Shelves(directory: DirectoryLayout(directory.path).shardDirectory)
        inventory = state
    }

    /// Prints the list. If an entry traps, the list ends there, and so does the process, with 0.
    /// - Parameter read: passes the left-out entries to its argument, in order.
    func list(_ read: (_ take: (Entry) throws -> Void) throws -> Void) {
        writeToStandardOutput("The money in the entries that were left out:\n")
        Trap.watch { [weak self] in
            guard let self, let applying else { return }
            finish("Entry \(applying.rawValue) traps, so no money has moved from there on.")
            exitAtOnce(ExitCode.success)
        }
        do {
            try read(take)
            finish(nil)
        } catch {
            finish("The list is INCOMPLETE: \(error)")
        }
    }

    private func take(_ entry: Entry) throws {
        applying = entry.index
        defer { applying = nil }
        try inventory.replay(entry, files: files)
        guard entry.kind == .commands else { return }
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
                    ? line("MAY HAVE PAID", row.amount, row.id.text, of: row.id, in: entry) : nil
                guard row.status == .succeeded else { continue }
                note("paid", row.amount, row.id.text, of: row.id, in: entry) { $0.paid += $1 }
            }
            // A refund that is due may have reached the provider, whatever the log says later.
            for row in changes.refunds where row.createdAt >= since {
                guard let payment = inventory.refund(row.id)?.payment else { continue }
                note("refunded", row.amount, row.id.text, of: payment, in: entry) {
                    $0.refunded += $1
                }
            }
        }
    }

    private func note(
        _ verb: String, _ amount: Int64, _ id: String, of paymentID: PaymentID, in entry: Entry,
        add: (inout (paid: Int64, refunded: Int64), Int64) -> Void
    ) {
        // Money that pays for an exchange between events stays where it is.
        guard amount > 0, let payment = inventory.payment(paymentID),
            payment.provider != PaymentRow.moved, listed.insert(id).inserted
        else { return }
        add(&totals[Currency(payment.currency).code, default: (0, 0)], amount)
        writeToStandardOutput("  \(line(verb, amount, id, of: paymentID, in: entry) ?? id)\n")
    }

    private func line(
        _ verb: String, _ amount: Int64, _ id: String, of paymentID: PaymentID, in entry: Entry
    ) -> String? {
        guard let payment = inventory.payment(paymentID) else { return nil }
        let currency = Currency(payment.currency)
        return [
            "entry \(entry.index.rawValue)", inventory.clock.text,
            "\(verb) \(currency.text(amount)) \(currency.code)", id, payment.order.text,
            payment.provider, payment.reference.lineForTerminal,
        ].filter { !$0.isEmpty }.joined(separator: "  ")
    }

    private func finish(_ caveat: String?) {
        var lines = totals.sorted { $0.key < $1.key }.map { code, total in
            let currency = Currency(code)
            return "in all, \(currency.text(total.paid)) \(code) paid and "
                + "\(currency.text(total.refunded)) \(code) refunded"
        }
        lines = unsettled.values.sorted() + lines
        if lines.isEmpty { lines = ["none"] }
        writeToStandardOutput(lines.map { "  \($0)\n" }.joined() + (caveat.map { "\($0)\n" } ?? ""))
    }
}
