import Inventory
import NodeCore
import Primitives

/// Takes payments back and bounces refunds. The provider repeats each notice until a node has
/// acknowledged it.
struct Bank {
    private var random: PRNG
    private var notices: [(subject: ProviderNotice.Subject, requests: [RequestID])] = []

    init(_ random: PRNG) { self.random = random }

    var isHeard: Bool { notices.isEmpty }

    mutating func act(_ cluster: inout NodeCluster) {
        let recent = cluster.provider.charges.suffix(20)
        if cluster.safety.sale.inventory.appliedLevel.keepsLedger, !recent.isEmpty,
            notices.count < 4
        {
            let news =
                switch random.next(below: 8) {
                case 0: cluster.provider.chargeBack(recent.pick(&random))
                case 1: cluster.provider.bounce()
                default: [ProviderNotice.Subject]()
                }
            notices += news.map { ($0, []) }
        }
        repeatNotices(&cluster)
    }

    mutating func repeatNotices(_ cluster: inout NodeCluster) {
        notices.removeAll { notice in
            notice.requests.suffix(20).contains {
                if case .outcome? = cluster.replies[$0]?.answer { true } else { false }
            }
        }
        for place in notices.indices {
            let notice = ProviderNotice(
                provider: NodeSale.provider, subject: notices[place].subject, body: [2],
                refundBits: 0)
            notices[place].requests.append(cluster.submit(.webhook(notice), by: &random))
        }
    }
}
