import Inventory
import Primitives

/// Checks that nobody pays more than their hold cost at first, unless the request has named the
/// amount. That applies to a provider's charge, and to the money for a pay-later order.
struct PriceRiseAudit {
    /// What each hold cost when it was made, if that was at level 16 or later.
    private var firstAmounts: [HoldID: Int64?] = [:]
    /// By order number.
    private var holds: [UInt64: HoldID] = [:]
    /// The numbers of the payments that were judged.
    private var judged: Set<UInt64> = []

    mutating func take(_ changes: RowChanges, _ facts: EntryFacts) -> [Violation] {
        for row in changes.holds where firstAmounts[row.id] == nil {
            let isKnown = facts.level >= .v16 && !facts.amended.contains(row.id)
            firstAmounts[row.id] = .some(isKnown ? max(0, row.amount) : nil)
        }
        for row in changes.orders { holds[row.number] = row.hold }
        return changes.payments.compactMap { row in
            let isCharged = ![PaymentRow.external, PaymentRow.moved].contains(row.provider)
            guard isCharged || row.reservedUntil != nil && row.status == .succeeded,
                judged.insert(row.number).inserted, !facts.withExpectedAmount.contains(row.id),
                case let first?? = holds[row.orderNumber].flatMap({ firstAmounts[$0] }),
                row.amount > first
            else { return nil }
            return Violation(.chargedAsShown, "\(row) is for a hold that cost \(first)")
        }
    }

    func mayHaveRisen(_ hold: HoldID, to amount: Int64) -> Bool {
        guard case let first?? = firstAmounts[hold] else { return true }
        return amount > first
    }
}
