import Inventory
import NodeCore
import PaymentProtocol
import Primitives

/// The buyers' simulated bank. It takes payments back (a chargeback, or lost dispute), returns
/// refunds that it can't deliver (a bounce), and may later decide a dispute for the shop.
///
/// The payment provider reports each of these in a webhook (a notice), which it repeats until a
/// node has acknowledged it. `books` is the checkers' own record of the money in the committed log.
/// Only runs with cashiers have it.
struct Bank {
    private var random: PRNG
    private var notices: [(subject: ProviderNotice.Subject, requests: [RequestID])] = []

    /// Whether it often charges back payments whose refunds wait for a cashier to pay them out.
    private let disputesDebts: Bool

    init(_ random: PRNG, disputesDebts: Bool) {
        self.random = random
        self.disputesDebts = disputesDebts
    }

    /// Whether the nodes have acknowledged every notice.
    var areNoticesAcknowledged: Bool { notices.isEmpty }

    mutating func act(_ cluster: inout NodeCluster) {
        let recent = cluster.provider.charges.suffix(20)
        let inventory = cluster.safety.sale.inventory
        let books = cluster.safety.sale.books
        if !recent.isEmpty, notices.count < 4 {
            let subjects =
                switch random.next(below: 8) {
                case 0: cluster.provider.chargeBack(recent.pick(&random), opens: books != nil)
                case 1: cluster.provider.bounce { _ in true }
                case 3 where disputesDebts: cluster.provider.bounce { _ in true }
                case 2 where books != nil: reverseDispute(&cluster)
                case 4 where disputesDebts: disputeDebt(&cluster)
                // Otherwise, tries the rarest case: a bounce after exchanges between events, of
                // which some are purged by now.
                default: cluster.provider.bounce { books?.isPartlyForgotten($0, inventory) == true }
                }
            notices += subjects.map { ($0, []) }
        }
        repeatNotices(&cluster)
    }

    /// Charges back a payment whose refund waits to be paid out by hand.
    private func disputeDebt(_ cluster: inout NodeCluster) -> [ProviderNotice.Subject] {
        let debt = cluster.safety.sale.inventory.dueRefunds().last {
            $0.isByHand && cluster.provider.payments[$0.payment]?.chargedBack == 0
        }
        return debt.map { cluster.provider.chargeBack($0.payment, opens: false) } ?? []
    }

    /// Turns a lost dispute into a won one, preferably one whose chargeback has taken the place of
    /// a refund that was due.
    ///
    /// In reality this takes weeks. So it picks only disputes that the nodes know to be lost. It
    /// also makes the provider refuse the refunds that the nodes no longer expect from it, because
    /// no call would be delayed that long.
    private func reverseDispute(_ cluster: inout NodeCluster) -> [ProviderNotice.Subject] {
        let inventory = cluster.safety.sale.inventory
        let lost = cluster.provider.charges.filter { id in
            cluster.provider.payments[id]?.chargedBack != 0
                && cluster.safety.sale.books?.chargedBack(of: id) != 0
        }
        let refunds = lost.map { inventory.refunds(ofPayment: $0) }
        // Takes the last dispute that has refunds. Otherwise takes the oldest, if there are
        // several.
        guard let index = refunds.lastIndex(where: { !$0.isEmpty }) ?? lost.indices.dropLast().first
        else { return [] }
        let settled = refunds[index].filter { $0.status == .confirmed || $0.isByHand }
        cluster.provider.close(settled.map(\.id))
        return [cluster.provider.winDispute(of: lost[index])]
    }

    mutating func repeatNotices(_ cluster: inout NodeCluster) {
        // Drops the notices that a node has acknowledged, and sends all others again.
        notices.removeAll { notice in
            notice.requests.suffix(20).contains {
                if case .outcome? = cluster.replies[$0]?.answer { true } else { false }
            }
        }
        for index in notices.indices {
            let notice = ProviderNotice(
                provider: NodeSale.provider, subject: notices[index].subject, body: [2],
                bodyHash: notices[index].subject.wonPayment.map { ~$0.bits },
                refundBits: 0)
            notices[index].requests.append(cluster.submit(.webhook(notice), by: &random))
        }
    }
}

extension ProviderNotice.Subject {
    /// The payment whose dispute the notice reports as won.
    var wonPayment: PaymentID? {
        if case .dispute(let id, let dispute) = self, dispute.status == .won { id } else { nil }
    }
}
