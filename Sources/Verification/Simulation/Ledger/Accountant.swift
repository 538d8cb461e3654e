import Inventory
import NodeCore
import Primitives

/// Reads the ledger again and again, in small pages from any node.
struct Accountant: Participant {
    let interval = Milliseconds(150)
    private var random: PRNG
    private var request: RequestID?

    init(_ random: PRNG) { self.random = random }

    mutating func act(_ cluster: inout NodeCluster, _: ArraySlice<NodeSale>) {
        guard cluster.safety.sale.inventory.appliedLevel.keepsLedger else { return }
        let first = LedgerPage(from: LedgerPosition(at: .zero), limit: random.next(in: 1...60))
        let read: ReadOperation =
            switch request.flatMap({ cluster.replies[$0]?.answer }) {
            case .unfinished(let rest)?: rest
            case .feature(.ledger(let page))?: .feature(.ledger(page.following ?? first))
            default: .feature(.ledger(first))
            }
        request = cluster.submit(.read(read, .linearizable), to: cluster.ids.pick(&random))
    }
}
