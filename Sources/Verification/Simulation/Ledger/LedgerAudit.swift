import Inventory
import NodeCore
import PaymentProtocol
import Primitives
import SaleChecks

/// Compares the final ledger with the provider's, with the books, and with every page that was read
/// before.
struct LedgerAudit {
    private(set) var violations: [Violation] = []

    init(_ provider: NodeProvider, _ history: NodeHistory, _ inventory: Inventory, _ books: Books?)
    {
        var all = LedgerPage(from: LedgerPosition(at: .zero), limit: .max)
        while !all.isComplete { inventory.fill(&all) }
        violations = books?.flaws(ofLedger: all.entries, inventory) ?? []
        func isKnown(_ id: PaymentID) -> Bool {
            inventory.payment(id).flatMap { inventory.order($0.order) } != nil
        }
        var sums: [PaymentID: Int64] = [:]
        for entry in all.entries where entry.provider == NodeSale.provider {
            sums[entry.payment, default: 0] += entry.amount
        }
        for id in provider.created where isKnown(id) {
            guard let charge = provider.payments[id] else { continue }
            // A dead member keeps the cluster at level 11, where a win stays an unmatched webhook.
            if charge.hasWonDispute, inventory.appliedLevel < .twelfth { continue }
            let kept =
                charge.status == .succeeded
                ? charge.amount - charge.refunded - charge.chargedBack : 0
            guard kept != sums[id] ?? 0 else { continue }
            violations.append(
                Violation(.ledgerMatches, "\(id.text) has \(sums[id] ?? 0), and \(kept) there"))
        }
        for call in history.calls {
            guard case .read(.feature(.ledger(let asked)), _) = call.operation,
                case .feature(.ledger(let page))? = call.answer,
                let first = asked.entries.first?.position ?? asked.next
            else { continue }
            let read = page.entries.filter { isKnown($0.payment) }
            let now = all.entries.drop { $0.position < first }
            guard !now.starts(with: read) else { continue }
            let change = zip(read, now).first(where: !=)
            violations.append(Violation(.ledgerOnlyGrows, "a page differs: \(change as Any)"))
        }
    }
}
