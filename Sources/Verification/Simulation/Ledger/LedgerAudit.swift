import Inventory
import NodeCore
import PaymentProtocol
import Primitives
import SaleChecks

/// Checks the ledger (Holdfast's list of all money that has moved) at the end of a run. It must
/// match the payment provider's records and the checkers' own `Books`. Every page that a client
/// read earlier must still be in it, unchanged.
struct LedgerAudit {
    private(set) var violations: [Violation] = []

    init(_ provider: NodeProvider, _ history: NodeHistory, _ inventory: Inventory, _ books: Books?)
    {
        var all = LedgerPage(from: LedgerPosition(at: .zero), limit: .max)
        while !all.isComplete { inventory.fill(&all) }
        violations = books?.flaws(ofLedger: all.entries, inventory) ?? []
        // False once the payment's event is purged.
        func isKnown(_ id: PaymentID) -> Bool {
            inventory.payment(id).flatMap { inventory.order($0.order) } != nil
        }
        var sums: [PaymentID: Int64] = [:]
        for entry in all.entries where entry.provider == NodeSale.provider {
            sums[entry.payment, default: 0] += entry.amount
        }
        for id in provider.created where isKnown(id) {
            guard let charge = provider.payments[id] else { continue }
            let kept =
                charge.status == .succeeded
                ? charge.amount - charge.refunded - charge.chargedBack : 0
            guard kept != sums[id] ?? 0 else { continue }
            violations.append(
                Violation(.ledgerMatches, "\(id.text) has \(sums[id] ?? 0), and \(kept) there"))
        }
        // Each page that a client read must still be in the ledger, at the same position.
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

/// A simulated accountant who reads the ledger again and again, in small pages from any node. In
/// runs with cashiers (`hasCashiers`), it also follows the feed of changes.
struct Accountant: Participant {
    let interval = Milliseconds(150)
    private var random: PRNG
    private var request: RequestID?
    private var feed: (start: FeedQuery.Start, request: RequestID?)?

    init(_ random: PRNG, hasCashiers: Bool) {
        self.random = random
        if hasCashiers { feed = (.oldest, nil) }
    }

    mutating func act(_ cluster: inout NodeCluster, _: ArraySlice<NodeSale>) {
        let first = LedgerPage(from: LedgerPosition(at: .zero), limit: random.next(in: 1...60))
        let read: ReadOperation =
            switch request.flatMap({ cluster.replies[$0]?.answer }) {
            case .unfinished(let rest)?: rest
            case .feature(.ledger(let page))?: .feature(.ledger(page.following ?? first))
            default: .feature(.ledger(first))
            }
        request = cluster.submit(.read(read, .linearizable), to: cluster.ids.pick(&random))
        guard let (former, request) = feed else { return }
        var start = former
        if case .changes(let page)? = request.flatMap({ cluster.replies[$0]?.answer }) {
            // It sometimes starts again, because old changes may be about archived orders.
            start = random.next(below: 40) == 0 ? .oldest : .after(page.next)
        }
        let query = FeedQuery(start: start, limit: 30)
        feed = (start, cluster.submit(.read(.changes(query), .linearizable), by: &random))
    }
}
