import Inventory

extension OrderRow {
    /// Checks that a seller keeps a fee only if they asked for one, and no more than they asked
    /// for. The balance of the order's payments then proves that the buyer gets the rest.
    func feeFlaws(after before: OrderRow?, _ words: EntryFacts) -> [Violation] {
        guard let before, fees > before.fees else { return [] }
        // One entry may both book an order and cancel some of its seats.
        let worthBefore = before.confirmedAt == nil ? before.amount : before.worth
        let returned = worthBefore - worth - (fees - before.fees)
        if let asked = words.refundsAsked[id]?.min(), returned >= asked { return [] }
        return [Violation(.moneyBalances, "\(self) returns \(returned) of \(before)")]
    }

    private var fees: Int64 { terms?.fees.reduce(0) { $0 + $1.amount } ?? 0 }
    private var worth: Int64 { status == .confirmed ? amount : 0 }
}
