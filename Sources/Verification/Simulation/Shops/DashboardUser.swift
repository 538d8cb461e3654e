import Inventory
import NodeCore
import Primitives

/// A simulated member of staff who gives buyers money back in the provider's dashboard. They record
/// only some of those refunds as paid, and then cancel the orders.
///
/// `ChargeAudit` checks that the provider refunds nothing while such a refund isn't recorded.
struct DashboardUser: Participant {
    let interval = Milliseconds(100)
    private static let amount: Int64 = 500

    private var random: PRNG

    init(_ random: PRNG) { self.random = random }

    mutating func act(_ cluster: inout NodeCluster, _: ArraySlice<NodeSale>) {
        let inventory = cluster.safety.sale.inventory
        let recent = cluster.provider.charges.suffix(4)
        guard !recent.isEmpty, let payment = inventory.payment(recent.pick(&random)),
            payment.amount > Self.amount, inventory.order(payment.order)?.status == .confirmed
        else { return }
        guard cluster.provider.dashboardRefunds[payment.id] == nil else {
            cluster.submit(.cancelOrder(payment.order, refundBits: payment.id.bits), by: &random)
            return
        }
        cluster.provider.dashboardRefunds[payment.id] = Self.amount
        guard random.next(below: 2) == 0 else { return }
        var refund = OrderCorrection(order: payment.order, key: "d", .refund(Self.amount))
        refund.paid = PaidRefund(method: nil, reference: "dashboard")
        cluster.submit(.correctOrder(refund), by: &random)
    }
}
