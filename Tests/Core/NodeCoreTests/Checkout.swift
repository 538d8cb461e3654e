import Inventory
import NodeCore
import PaymentProtocol
import Primitives
import Raft
import Simulation

/// A sale with one hold in a cluster of three, about to be paid.
struct Checkout {
    var cluster: NodeCluster
    let sale: NodeSale

    init(
        seed: UInt64 = 1, ttlSeconds: UInt32 = 60,
        configure: (inout NodeCoreConfiguration) -> Void = { _ in }
    ) {
        cluster = NodeCluster(nodes: 3, seed: seed, configure: configure)
        sale = cluster.openSale(ttlSeconds: ttlSeconds)
        let hold = cluster.answer(to: sale.hold([0, 1], key: "k", number: 1))
        precondition(hold.summary == "held", hold.summary)
    }

    var leader: NodeID { cluster.leader ?? NodeID(1) }
    var inventory: Inventory { cluster.core(leader).inventory }

    @discardableResult
    mutating func commit(
        token: String = "tok_visa", key: String = "c", number: Int = 2
    ) -> Answer? {
        cluster.answer(to: sale.purchase(sale.holdID(1), key: key, token: token, number: number))
    }

    /// Sends a commit without waiting for its answer.
    mutating func beginPurchase(
        token: String = "tok_visa", key: String = "c", number: Int = 2
    ) -> RequestID {
        cluster.submit(
            sale.purchase(sale.holdID(1), key: key, token: token, number: number), to: leader)
    }

    func summary(_ request: RequestID) -> String { (cluster.replies[request]?.answer).summary }

    var hold: HoldStatus? { inventory.hold(sale.holdID(1), at: .zero)?.status }
    func order(_ number: Int = 2) -> OrderStatus? { inventory.order(sale.orderID(number))?.status }
    func payment(_ number: Int = 2) -> PaymentStatus? {
        inventory.payment(sale.paymentID(number))?.status
    }

    /// The amount that the provider has charged for a payment, minus refunds.
    func charged(_ number: Int = 2) -> Int64 {
        let payment = cluster.provider.payments[sale.paymentID(number)]
        guard let payment, payment.status == .succeeded else { return 0 }
        return payment.amount - payment.refunded
    }

    mutating func changeLeader() {
        let old = leader
        cluster.crash(old)
        cluster.run(atMost: .seconds(3)) { $0.leader != nil }
        cluster.elect()
        cluster.start(old)
    }
}

extension Checkout {
    /// The webhook that the provider would send about the payment now.
    mutating func webhook(_ number: Int = 2) -> ProviderNotice {
        let id = sale.paymentID(number)
        guard let payment = cluster.provider.payment(id, at: cluster.time) else {
            preconditionFailure("the provider knows no payment \(number)")
        }
        return ProviderNotice(
            provider: "simulated", subject: .payment(id, payment), body: [1, 2, 3],
            bodyHash: 3, refundBits: 4)
    }
}
