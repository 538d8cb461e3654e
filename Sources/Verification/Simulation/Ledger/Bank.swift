import Inventory
import NodeCore
import PaymentProtocol
import Primitives

/// Takes payments back and bounces refunds. It may also change its mind about a dispute. The
/// provider repeats each notice until a node has acknowledged it.
struct Bank {
    private var random: PRNG
    private var notices: [(subject: ProviderNotice.Subject, requests: [RequestID])] = []

    /// Whether it often takes back payments whose refunds wait for a till.
    private let disputesDebts: Bool

    init(_ random: PRNG, disputesDebts: Bool) {
        (self.random, self.disputesDebts) = (random, disputesDebts)
    }

    var isHeard: Bool { notices.isEmpty }

    mutating func act(_ cluster: inout NodeCluster) {
        let recent = cluster.provider.charges.suffix(20)
        let (inventory, books) = (cluster.safety.sale.inventory, cluster.safety.sale.books)
        if inventory.appliedLevel.keepsLedger, !recent.isEmpty, notices.count < 4 {
            let news =
                switch random.next(below: 8) {
                case 0: cluster.provider.chargeBack(recent.pick(&random), opens: books != nil)
                case 1: cluster.provider.bounce { _ in true }
                case 3 where disputesDebts: cluster.provider.bounce { _ in true }
                case 2 where books != nil: reverseDispute(&cluster)
                case 4 where disputesDebts: disputeDebt(&cluster)
                default: cluster.provider.bounce { books?.isPartlyForgotten($0, inventory) == true }
                }
            notices += news.map { ($0, []) }
        }
        repeatNotices(&cluster)
    }

    private func disputeDebt(_ cluster: inout NodeCluster) -> [ProviderNotice.Subject] {
        let debt = cluster.safety.sale.inventory.dueRefunds().last {
            $0.isByHand && cluster.provider.payments[$0.payment]?.chargedBack == 0
        }
        return debt.map { cluster.provider.chargeBack($0.payment, opens: false) } ?? []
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

    /// Level 11 keeps the notice of a won dispute as unmatched, so an operator sends it again.
    private static func awaitsUpgrade(_ subject: ProviderNotice.Subject, _ log: CommittedSale)
        -> Bool
    {
        guard let id = subject.wonPayment, let payment = log.inventory.payment(id) else {
            return false
        }
        return log.inventory.order(payment.order) != nil && log.books?.chargedBack(of: id) != 0
    }

    mutating func repeatNotices(_ cluster: inout NodeCluster) {
        notices.removeAll { notice in
            notice.requests.suffix(20).contains {
                if case .outcome? = cluster.replies[$0]?.answer { true } else { false }
            } && !Self.awaitsUpgrade(notice.subject, cluster.safety.sale)
        }
        for place in notices.indices {
            let notice = ProviderNotice(
                provider: NodeSale.provider, subject: notices[place].subject, body: [2],
                bodyHash: notices[place].subject.wonPayment.map { ~$0.bits },
                refundBits: 0)
            notices[place].requests.append(cluster.submit(.webhook(notice), by: &random))
        }
    }
}

extension ProviderNotice.Subject {
    /// The payment whose dispute the notice reports as won.
    var wonPayment: PaymentID? {
        if case .dispute(let id, let dispute) = self, dispute.status == .won { id } else { nil }
    }
}
