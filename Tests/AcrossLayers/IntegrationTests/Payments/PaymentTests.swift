import Foundation
import HTTPProtocol
import Primitives
import SystemIO
import Testing

// Payments that involve several nodes. The provider is a separate process, whose charges are
// counted from outside.

extension ClusterTests {
    @Suite struct PaymentTests {
        private static let settings = ["leader_routing": #""redirect""#]

        /// The leader dies during the provider's call, and the next one settles the payment.
        @Test func paymentSurvivesTheLeadersDeath() throws {
            try withCluster(.three, .bySilence, settings: Self.settings) { cluster in
                try cluster.startProvider()
                let sale = try Sale(in: cluster)
                let held = try cluster.persist(sale.hold(["S-A-1", "S-A-2"], key: "k"))
                let hold = try #require(held["hold_id"]?.text)
                let leader = try cluster.awaitReady()
                let term = try cluster.status(leader).term
                let commit = sale.purchase(hold, key: "pay", token: "tok_slow_1000")
                let deaf = try RawConversation(commit, to: cluster.files.httpPort(of: leader))
                let follower = cluster.followers(of: leader)[0]
                _ = try eventually("the payment is under way") {
                    let answer = try cluster.send(sale.read(hold), to: follower)
                    if answer["status"]?.text == "payment_pending" { return true }
                    try cluster.expectLeadership(of: leader, since: term)
                    guard answer["status"]?.text == "held" else {
                        throw LostPrecondition("the payment was settled before anybody looked")
                    }
                    return nil
                }
                try cluster.kill([leader])
                withExtendedLifetime(deaf) {}
                let order = try eventually("the commit is settled") {
                    let answer = try cluster.persist(commit, startingAt: follower)
                    #expect([200, 202].contains(answer.status), "\(answer.text)")
                    return answer.status == 200 ? answer : nil
                }
                #expect(order["status"]?.text == "confirmed")
                #expect(order["amount"]?.integer == Int64(2 * Sale.price))
                let other = try cluster.persist(sale.purchase(hold, key: "again"))
                #expect(other.status == 200)
                #expect(other["order_id"] == order["order_id"])
                let charges = try cluster.charges()
                #expect(charges.count == 1)
                #expect(charges[0]["amount"]?.integer == Int64(2 * Sale.price))
                #expect(try sale.seatsNow(at: follower)["S-A-2"] == "B")
            }
        }

        /// When a customer asks about an order, its id must find the log line.
        @Test func logNamesTheOrderOfAnUnansweredPayment() throws {
            try withCluster(.one, settings: ["commit_patience_ms": "0"]) { cluster in
                let sale = try Sale(in: cluster)
                let held = try cluster.persist(sale.hold(["S-A-1"], key: "k"))
                let hold = try #require(held["hold_id"]?.text)
                let pending = try cluster.persist(sale.purchase(hold, key: "pay"))
                #expect(pending.status == 202)
                let line = try eventually("the log says so") {
                    try cluster.log(of: 1).first {
                        $0["message"]?.text == "payment provider gave no usable response"
                    }
                }
                // Only prefixes are logged, because a whole id lets a reader act on it.
                let order = line["order_id"]?.text
                let lineHold = line["hold_id"]?.text
                #expect(lineHold.map { hold.hasPrefix($0) && $0 != hold } == true, "\(line)")
                #expect(order.map { pending["order_id"]?.text?.hasPrefix($0) == true } == true)
                #expect(line["payment_id"]?.text?.hasPrefix("pay_") == true, "\(line)")
                #expect(line["reason"] != nil)
            }
        }

        /// Providers treat a 3xx as a failure, so even a node that redirects forwards webhooks.
        @Test(arguments: HTTPThreads.allCases)
        func everyNodeAcceptsWebhooks(_ threads: HTTPThreads) throws {
            try withCluster(.three, settings: threads.settings(Self.settings)) { cluster in
                let leader = try cluster.awaitReady()
                for node in cluster.nodes {
                    let body = #"{"id":"evt_\#(node)","type":"x","data":{"object":"other"}}"#
                    let good = try cluster.send(webhook(body, signedAs: body), to: node)
                    #expect(good.status == 200, "\(good.text)")
                    let bad = try cluster.send(webhook(body, signedAs: body + " "), to: node)
                    #expect(bad.status == 400, "\(bad.text)")
                }
                let unmatched = try cluster.messages(of: leader)
                    .count { $0 == "webhook matches no known payment" }
                #expect(unmatched == cluster.nodes.count)
                let followers = cluster.followers(of: leader)
                try cluster.kill([leader, followers[0]])
                _ = try eventually("webhooks are to come again") {
                    let answer = try cluster.ask(webhook("{}", signedAs: "{}"), of: followers[1])
                    return answer.status == 503 ? true : nil
                }
            }
        }

        private func webhook(_ body: String, signedAs signed: String) -> Call {
            let seconds = SystemClock.wallNow().rawValue / 1_000
            let code = HMACSHA256.authenticate(
                Array("\(seconds).\(signed)".utf8), key: Array(ClusterFiles.webhookSecret.utf8))
            return Call.post("/payments/webhooks/simulated", body)
                .with("Stripe-Signature", "t=\(seconds),v1=\(Hex.encode(code))")
        }
    }
}
