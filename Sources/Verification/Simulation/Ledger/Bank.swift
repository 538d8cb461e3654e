import Inventory
import NodeCore
import Primitives

/// Takes payments back and bounces refunds. It may also change its mind about a dispute. The
/// provider repeats each notice until a node has acknowledged it.
struct Bank {
    private var random: PRNG
    private var notices: [(subject: ProviderNotice.Subject, requests: [RequestID])] = []

    init(_ random: PRNG) { self.random = random }

    var isHeard: Bool { notices.isEmpty }

    mutating func act(_ cluster: inout NodeCluster) {
        let recent = cluster.provider.charges.suffix(20)
        let (inventory, books) = (cluster.safety.sale.inventory, cluster.safety.sale.books)
        if inventory.appliedLevel.keepsLedger, !recent.isEmpty, notices.count < 4 {
            let news =
                switch random.next(below: 8) {
                case 0: cluster.provider.chargeBack(recent.pick(&random), opens: books != nil)
                case 1: cluster.provider.bounce { _ in true }
                case 2 where books?.hasTillRules == true: reverseDispute(&cluster)
                default: cluster.provider.bounce { books?.isPartlyForgotten($0, inventory) == true }
                }
            notices += news.map { ($0, []) }
        }
        repeatNotices(&cluster)
    }

    /// That takes weeks, so the nodes know of the loss, and no call for a covered refund is still
    /// on its way. Disputes that have covered a refund come first.
    private func reverseDispute(_ cluster: inout NodeCluster) -> [ProviderNotice.Subject] {
        let inventory = cluster.safety.sale.inventory
        let lost = cluster.provider.charges.filter { id in
            cluster.provider.payments[id]?.chargedBack != 0
                && cluster.safety.sale.books?.chargedBack(of: id) != 0
        }
        let refunds = lost.map { inventory.refunds(ofPayment: $0) }
        guard let place = refunds.lastIndex(where: { !$0.isEmpty }) ?? lost.indices.dropLast().first
        else { return [] }
        let settled = refunds[place].filter { $0.status == .confirmed || $0.isByHand }
        cluster.provider.close(settled.map(\.id))
        return [cluster.provider.winDispute(of: lost[place])]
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
