package import Inventory
package import Primitives

/// Checks the sale's rules in all shards, using the rows that each entry changes.
package struct SaleAudit {
    private var shards: [ShardAudit]
    private var exchanges = ExchangeAudit()
    /// Open payments, and for each whether its seller reports the result.
    private var openPayments: [PaymentID: Bool] = [:]
    /// A payment report is refused if it reuses an earlier refund's id for a new refund.
    private var refunds: Set<RefundID> = []
    private let reportsKnownFaults: Bool

    /// - Parameters:
    ///   - inventory: an empty inventory. Its system shard sells nothing.
    ///   - reportsKnownFaults: whether to report violations that a `KnownFault` explains.
    package init(_ inventory: Inventory, reportsKnownFaults: Bool = false) {
        shards = inventory.shards.dropLast().map { ShardAudit($0) }
        self.reportsKnownFaults = reportsKnownFaults
    }

    /// Judges an entry.
    /// - Parameters:
    ///   - commands: the entry's commands.
    ///   - deltas: the rows that it changes.
    ///   - inventory: the state after the entry. Its counts must match the rows.
    ///   - level: the entry's feature level.
    /// - Returns: the rules that the entry breaks.
    package mutating func take(
        _ commands: [Command], _ deltas: [ShardDelta], _ inventory: Inventory,
        by level: FeatureLevel = .current
    ) -> [Violation] {
        let words = EntryFacts(commands, inventory, by: level)
        var violations = exchanges.take(deltas, words)
        for delta in deltas {
            guard let slot = inventory.shards.firstIndex(of: delta.shard), slot < shards.count
            else { continue }
            violations += shards[slot].take(delta, words)
            for order in delta.changes.orders {
                guard let money = inventory.money(of: order.id), !money.isBalanced else { continue }
                violations.append(Violation(.moneyBalances, "order \(order.number) has \(money)"))
            }
            for event in delta.changes.events {
                let money = inventory.money(of: event.content.event) ?? EventMoney()
                if !money.isBalanced || event.archivedAt == nil && money.carried != 0 {
                    violations.append(
                        Violation(.moneyBalances, "event \(event.number) has \(money)"))
                }
                let counted = shards[slot].counts(ofEvent: event.number)
                guard let counts = inventory.counts(of: event.content.event), counts != counted
                else { continue }
                violations.append(
                    Violation(
                        .conservation,
                        "event \(event.number): \(counts), by its rows \(counted)"))
            }
        }
        violations += checkPayments(words, deltas, inventory)
        return reportsKnownFaults
            ? violations
            : violations.filter { violation in
                !KnownFault.all.contains { $0.explains(violation, at: level) }
            }
    }

    /// A payment ends with its final report, even if that report is refused.
    private mutating func checkPayments(
        _ words: EntryFacts, _ deltas: [ShardDelta], _ inventory: Inventory
    ) -> [Violation] {
        for row in deltas.lazy.flatMap(\.changes.payments) {
            openPayments[row.id] = row.status.isOpen ? row.provider == PaymentRow.external : nil
        }
        let ended =
            words.observed.filter {
                openPayments[$0.payment] != nil && !refunds.contains($0.refund)
            }
            .map(\.payment)
            + words.settled.filter {
                openPayments[$0.payment] == true && !mayStayOpen(after: $0, words, inventory)
            }.map(\.payment)
        refunds.formUnion(deltas.lazy.flatMap(\.changes.refunds).map(\.id))
        return ended.map { Violation(.lastWordEnds, "\($0.text) is still open") }
    }

    /// A till must not take another amount than it expects, nor money for a cancelled show.
    private func mayStayOpen(
        after report: SettlePayment, _ words: EntryFacts, _ inventory: Inventory
    ) -> Bool {
        guard report.isPaid, let payment = inventory.payment(report.payment),
            let order = inventory.order(payment.order)
        else { return false }
        if let expected = report.expectedAmount,
            expected != payment.amount || words.changedAtTills.contains(payment.hold)
        {
            return true
        }
        return order.event.content.status == .cancelled
            && order.payments.contains { $0.id == payment.id && $0.isPayLater }
    }

    /// Reports background work that is due at this time, but isn't done.
    package func unfinished(at clock: WallTime) -> [Violation] {
        shards.flatMap { $0.features.unfinished(at: clock) } + exchanges.unfinished
    }

    /// Counts all seats again, the slow and obvious way.
    /// - Parameter isOver: whether cancelled events must be fully settled.
    package func recount(isOver: Bool = true) -> [Violation] {
        shards.flatMap { $0.recount(isOver: isOver) }
    }
}
