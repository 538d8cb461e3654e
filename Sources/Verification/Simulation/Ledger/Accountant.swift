import Inventory
import NodeCore
import Primitives

/// Reads the ledger again and again, in small pages from any node. With tills, it also follows the
/// feed.
struct Accountant: Participant {
    let interval = Milliseconds(150)
    private var random: PRNG
    private var request: RequestID?
    private var feed: (start: FeedQuery.Start, request: RequestID?)?

    init(_ random: PRNG, hasTills: Bool) {
        self.random = random
        if hasTills { feed = (.oldest, nil) }
    }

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
