import Inventory
import NodeCore
import Primitives
import Simulation
import Testing

/// Sellers who take money themselves, and readers of the feed.
@Suite struct SellerTests {
    private func purchase(
        _ checkout: Checkout, _ form: PurchaseForm, key: String = "c", number: Int = 2
    ) -> WriteOperation {
        .purchase(
            NewPayment(
                hold: checkout.sale.holdID(1), key: key, form, paymentBits: NodeSale.bits(number),
                orderBits: NodeSale.bits(number)))
    }

    private let cash = PurchaseForm.paid(
        method: "cash", reference: "R-17", amount: 5_000, currency: "EUR")

    @Test func cashNeverReachesTheProvider() {
        var checkout = Checkout()
        #expect(checkout.cluster.answer(to: purchase(checkout, cash)).summary == "order confirmed")
        #expect(
            checkout.cluster.answer(to: purchase(checkout, cash)).summary == "order confirmed again"
        )
        #expect(checkout.cluster.provider.log.isEmpty)
        #expect(checkout.cluster.safety.violations == [])
    }

    /// Seats without a seller's price cost the event's price at the time of the hold.
    @Test func partlyPricedHoldReplaysAfterAPriceChange() {
        var cluster = NodeCluster(nodes: 1)
        let sale = cluster.openSale()
        func hold(_ amounts: [String: Int64]) -> WriteOperation {
            .hold(
                NewHold(
                    event: sale.event, user: "u", key: "k", seats: ["A-1", "A-2"], ttlSeconds: nil,
                    amounts: amounts, holdBits: 1))
        }
        #expect(cluster.answer(to: hold(["A-1": 100]))?.hold?.amount == 2_600)
        var change = AmendEvent(event: sale.event)
        change.prices = [SectionPrice(section: "*", amount: 9_000)]
        #expect(cluster.answer(to: .amendEvent(change)).summary == "event")
        #expect(cluster.answer(to: hold(["A-1": 100])).summary == "held again")
        #expect(cluster.answer(to: hold(["A-1": 100, "A-2": 2_500])).summary == "held again")
        let others: [[String: Int64]] = [["A-1": 101], [:], ["A-1": 100, "A-2": 9_000]]
        for other in others {
            #expect(cluster.answer(to: hold(other)).summary == "key reused", "\(other)")
        }
    }

    @Test func sellersOwnCheckoutHasTwoSteps() throws {
        var checkout = Checkout()
        let begin = purchase(checkout, .paying(seconds: 600))
        #expect(checkout.cluster.answer(to: begin).summary == "seller takes money")
        #expect(checkout.hold == .paymentPending)
        checkout.changeLeader()
        #expect(checkout.cluster.answer(to: begin).summary == "seller takes money")
        let settlement = SettlePayment(
            payment: checkout.sale.paymentID(2), isPaid: true, reference: "own-1")
        #expect(
            checkout.cluster.answer(to: .settlePayment(settlement)).summary == "order confirmed")
        #expect(checkout.cluster.answer(to: begin).summary == "order confirmed again")
        #expect(checkout.cluster.provider.log.isEmpty)
    }

    @Test func purchaseWithoutATokenIsRefusedUnlessTheProviderHasAWindow() {
        var checkout = Checkout()
        #expect(
            checkout.cluster.answer(to: purchase(checkout, .token(""))).summary == "token missing")
        #expect(checkout.hold == .held)
        var window = Checkout { $0.paysInWindow = true }
        #expect(window.cluster.answer(to: purchase(window, .token(""))).summary == "buyer must act")
    }

    // MARK: the feed

    private func feed(
        _ checkout: inout Checkout, _ start: FeedQuery.Start, at node: NodeID? = nil
    ) -> FeedPage? {
        let query = ReadOperation.changes(FeedQuery(start: start, limit: 100))
        let request = checkout.cluster.submit(
            .read(query, .local), to: node ?? checkout.leader)
        checkout.cluster.run(atMost: .seconds(3)) { $0.replies[request] != nil }
        guard case .changes(let page)? = checkout.cluster.replies[request]?.answer else {
            return nil
        }
        return page
    }

    @Test func theFeedIsTheSameAtEveryNode() throws {
        var checkout = Checkout()
        let start = try #require(feed(&checkout, .latest))
        #expect(start.changes.isEmpty)
        checkout.commit()
        checkout.changeLeader()
        checkout.cluster.run(for: .seconds(1))
        for node in checkout.cluster.ids {
            let page = try #require(feed(&checkout, .after(start.next), at: node))
            #expect(page.changes.map(\.order?.id) == [checkout.sale.orderID(2)])
            #expect(feed(&checkout, .after(page.next), at: node)?.next == page.next)
        }
    }

    @Test func feedCursorOfAnotherClusterIsRejected() throws {
        var checkout = Checkout()
        checkout.commit()
        var cursor = try #require(feed(&checkout, .oldest)).next
        cursor.history.rawValue &+= 1
        #expect(feed(&checkout, .after(cursor)) == nil)
    }
}
