package import Inventory
package import Primitives

/// Checks the sale's rules after each log entry, using the rows that the entry changes. It runs a
/// `ShardAudit` for each shard, and itself checks what spans shards or needs the inventory's sums.
package struct SaleAudit {
    private var shards: [ShardAudit]
    private var priceRises: [ShardID: PriceRiseAudit] = [:]
    private var halls: [ShardID: HallAudit] = [:]
    private var blocks: [ShardID: BlockAudit] = [:]
    private var exchanges = ExchangeAudit()
    /// Open payments, and for each whether its seller reports the result.
    private var openPayments: [PaymentID: Bool] = [:]
    /// All refund ids so far. A provider's report on a payment carries an id for the refund that it
    /// may cause, and is refused if that id is taken.
    private var refunds: Set<RefundID> = []
    private let reportsKnownFaults: Bool

    /// - Parameters:
    ///   - inventory: an empty inventory. Its system shard sells nothing.
    ///   - reportsKnownFaults: whether to report violations that a `KnownBug` explains.
    package init(_ inventory: Inventory, reportsKnownFaults: Bool = false) {
        // The last shard is the system shard.
        shards = inventory.shards.dropLast().map { ShardAudit($0) }
        self.reportsKnownFaults = reportsKnownFaults
    }

    /// Checks one entry.
    /// - Parameters:
    ///   - commands: the entry's commands.
    ///   - deltas: the rows that it changes.
    ///   - inventory: the state after the entry. Its counts must match the rows.
    /// - Returns: the rules that the entry breaks.
    package mutating func take(
        _ commands: [Command], _ deltas: [ShardDelta], _ inventory: Inventory
    ) -> [Violation] {
        let facts = EntryFacts(commands, inventory)
        var violations = exchanges.take(deltas, facts)
        for block in facts.blocks { halls[block.event.shard, default: HallAudit()].record(block) }
        for delta in deltas {
            guard let slot = inventory.shards.firstIndex(of: delta.shard), slot < shards.count
            else { continue }
            violations += shards[slot].take(delta, facts)
            violations += priceRises[delta.shard, default: PriceRiseAudit()]
                .take(delta.changes, facts)
            violations += halls[delta.shard, default: HallAudit()].take(
                delta.changes, facts, inventory)
            violations += blocks[delta.shard, default: BlockAudit()].take(delta.changes, facts)
            for refund in delta.changes.refunds
            where facts.hasOnlyPaidGoodwill == true && !refunds.contains(refund.id)
                && !facts.statedRefunds.contains(refund.id)
                && refund.reason == RefundReason.goodwill.rawValue && refund.status == .due
            {
                violations.append(Violation(.paidOnce, "\(refund) was paid, and is due"))
            }
            for order in delta.changes.orders {
                guard let money = inventory.money(of: order.id), !money.isBalanced else { continue }
                violations.append(Violation(.moneyBalances, "order \(order.number) has \(money)"))
            }
            for event in delta.changes.events {
                let money = inventory.money(of: event.content.event) ?? EventMoney()
                // `carried` is money that exchanges move between the event's own orders, so it sums
                // to 0.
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
        for block in facts.blocks { halls[block.event.shard]?.confirm(block, inventory) }
        violations += checkPayments(facts, deltas, inventory)
        return reportsKnownFaults ? violations : violations.filter { !$0.isKnown }
    }

    /// Checks that a payment ends with its final report, even if that report is refused.
    private mutating func checkPayments(
        _ facts: EntryFacts, _ deltas: [ShardDelta], _ inventory: Inventory
    ) -> [Violation] {
        for row in deltas.lazy.flatMap(\.changes.payments) {
            // The provider `external` means that a seller takes the money and reports the result.
            openPayments[row.id] = row.status.isOpen ? row.provider == PaymentRow.external : nil
        }
        // The payments that are still open, although this entry has their final report. A
        // provider's report doesn't count if it reuses a refund id.
        let providersReports = facts.observed.filter {
            openPayments[$0.payment] != nil && !refunds.contains($0.refund)
        }
        let sellersReports = facts.settled.filter {
            openPayments[$0.payment] == true && !mayStayOpen(after: $0, facts, inventory)
        }
        let wronglyOpen = providersReports.map(\.payment) + sellersReports.map(\.payment)
        refunds.formUnion(deltas.lazy.flatMap(\.changes.refunds).map(\.id))
        return wronglyOpen.map { Violation(.lastWordEnds, "\($0.text) is still open") }
    }

    /// Whether a seller's report may leave the payment open. That is so if the seller expected
    /// another amount, reported money that another payment has, or took the money of a pay-later
    /// order whose event is cancelled. If the same entry changes the order's seats, the amount at
    /// the time of the report is unknown.
    private func mayStayOpen(
        after report: SettlePayment, _ facts: EntryFacts, _ inventory: Inventory
    ) -> Bool {
        guard report.isPaid, let payment = inventory.payment(report.payment),
            let order = inventory.order(payment.order)
        else { return false }
        if let expected = report.expectedAmount,
            expected != payment.amount || facts.amendedBySellers.contains(payment.hold)
        {
            return true
        }
        // A pay-later order that has become dearer needs an expected amount.
        if report.expectedAmount == nil,
            facts.amendedBySellers.contains(payment.hold)
                || priceRises[payment.id.shard]?.mayHaveRisen(payment.hold, to: payment.amount)
                    == true,
            order.payments.contains(where: { $0.id == payment.id && $0.isPayLater })
        {
            return true
        }
        // Money after the show is refused if its timed lock has ended, which an entry may record
        // only later.
        if payment.deadlineRule == .free, payment.deadline <= inventory.clock,
            order.event.content.event.endsAt.map({ $0 <= inventory.clock }) == true
        {
            return true
        }
        if order.payments.contains(where: { $0.isSurplus && $0.reference == report.reference }) {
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
