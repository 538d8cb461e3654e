import Inventory
import NodeCore
import PaymentProtocol
import Primitives
import Simulation
import Testing

/// How a leader asks for refunds if the provider may know more of them than the cluster.
struct RestoredRefundTests {
    @Test(arguments: [false, true]) func onlyARestoredClusterListsItsRefunds(isRestored: Bool) {
        var checkout = Checkout { $0.beganWithBackup = isRestored }
        checkout.commit()
        for (bits, seat) in ["A-1", "A-2"].enumerated() {
            _ = checkout.cluster.answer(
                to: .cancelOrder(checkout.sale.orderID(2), seats: [seat], refundBits: UInt128(bits))
            )
        }
        checkout.cluster.run(for: .seconds(2))
        #expect(checkout.charged() == 0)
        let lists = checkout.cluster.provider.log.compactMap { call -> [Int64]?? in
            guard case .refund = call.request else { return nil }
            return .some(call.settledRefunds?.map(\.amount))
        }
        #expect(lists == (isRestored ? [[], [2_500]] : [nil, nil]))
    }

    /// The refund with this id may be a forgotten one, whose money has counted for another.
    @Test func noticeDoesNotConfirmARestoredClustersRefund() throws {
        var checkout = Checkout { $0.beganWithBackup = true }
        checkout.commit()
        checkout.cluster.provider.isDown = true
        _ = checkout.cluster.answer(to: .cancelOrder(checkout.sale.orderID(2), refundBits: 1))
        let refund = try #require(checkout.inventory.dueRefunds().first)
        let notice = ProviderNotice(
            provider: "simulated",
            subject: .refund(refund.id, reference: "re_1", amount: refund.amount), body: [1],
            bodyHash: 1, refundBits: 2)
        #expect(checkout.cluster.answer(to: .webhook(notice)).summary == "done")
        #expect(checkout.inventory.dueRefunds() == [refund])
    }
}
