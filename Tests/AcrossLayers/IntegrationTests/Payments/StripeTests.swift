import Foundation
import HTTPProtocol
import Primitives
import Testing

// Card payments from the buyer to the provider's books, through the payment program to a stand-in.

extension ClusterTests {
    @Suite struct StripeTests {
        @Test func buyerAuthenticatesAStripePayment() throws {
            try withCluster(.one, prepare: ProviderSetup.prepare(.stripe)) { cluster in
                let stripe = try ProviderSetup(.stripe, for: cluster)
                let sale = try Sale(in: cluster)
                let held = try cluster.persist(sale.hold(["S-A-1"], key: "k"))
                let hold = try #require(held["hold_id"]?.text)
                let purchase = sale.purchase(
                    hold, key: "p", token: "pm_card_threeDSecure2Required")
                let asked = try cluster.persist(purchase)
                #expect(asked.status == 202 && asked["action"]?["type"]?.text == "redirect")
                #expect(try sale.seatsNow(at: 1)["S-A-1"] == "H")
                #expect(try stripe.charges().isEmpty)
                try stripe.act(at: try #require(asked["action"]?["url"]?.text))
                let order = try eventually("the order is confirmed") {
                    let answer = try cluster.persist(purchase)
                    #expect([200, 202].contains(answer.status), "\(answer.text)")
                    return answer.status == 200 ? answer : nil
                }
                let payment = try #require(order["payment"]?["payment_id"]?.text)
                #expect(try stripe.charges()[payment]?.amount == Int64(Sale.price))
            }
        }

        @Test func stripeChargesEachOrderOnceWhicheverProcessDies() throws {
            try withCluster(.three, prepare: ProviderSetup.prepare(.stripe)) { cluster in
                let stripe = try ProviderSetup(.stripe, for: cluster)
                let sale = try Sale(in: cluster)
                var orders: [String: Int64] = [:]
                for number in 1...18 {
                    let held = try cluster.persist(sale.hold(["S-A-\(number)"], key: "\(number)"))
                    let hold = try #require(held["hold_id"]?.text)
                    let purchase = sale.purchase(hold, key: "p\(number)", token: "pm_card_visa")
                    // Its answer may never come.
                    let deaf = try RawConversation(
                        purchase, to: cluster.files.httpPort(of: number % 3 + 1))
                    switch number % 6 {
                    case 0: try stripe.restart(.provider)
                    case 2: try stripe.restart(.gateway)
                    case 4 where number < 12:
                        let leader = try cluster.awaitReady()
                        try cluster.kill([leader])
                        try cluster.start(leader)
                    default: break
                    }
                    withExtendedLifetime(deaf) {}
                    let order = try eventually("purchase \(number) is settled") {
                        let answer = try cluster.persist(purchase)
                        #expect([200, 202].contains(answer.status), "\(answer.text)")
                        return answer.status == 200 ? answer : nil
                    }
                    let payment = try #require(order["payment"]?["payment_id"]?.text)
                    orders[payment] = order["amount"]?.integer
                }
                #expect(orders.count == 18)
                #expect(try stripe.charges().mapValues(\.amount) == orders)
                #expect(try cluster.metric("holdfast_unbalanced_events", of: 1) == 0)
            }
        }
    }
}
