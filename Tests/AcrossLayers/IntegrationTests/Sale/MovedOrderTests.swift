import HTTPProtocol
import Testing

extension ClusterTests {
    @Suite struct MovedOrderTests {
        private func exchange(_ order: String, _ seat: String) -> String {
            let id = order.dropFirst("/orders/".count)
            return #","exchange":{"order_id":"\#(id)","seat_ids":["\#(seat)"]}"#
        }

        @Test func movedOrderLinksToItsSuccessor() throws {
            try withCluster(.one) { cluster in
                try cluster.startProvider()
                let (friday, saturday) = (
                    try Sale(in: cluster), try Sale(in: cluster, key: "other")
                )
                let first = try friday.buy("S-A-1", #","holder":{"name":"A. Buyer"}"#)
                let second = try friday.buy("S-A-2", exchange(first, "S-A-1"))
                let third = try saturday.buy("S-B-1", exchange(second, "S-A-2"))
                try cluster.restartFromFiles()
                for (old, new) in [(first, second), (second, third)] {
                    let order = try cluster.persist(friday.asBuyer(.get(old)))
                    #expect("/orders/\(order["moved_to"]?.text ?? "")" == new)
                }
                #expect(try cluster.expect(200, .get, third)["holder"]?["name"]?.text == "A. Buyer")
                #expect(try friday.taken(at: 1) == [])
                let feed = try cluster.expect(200, .get, "/changes").text
                #expect(
                    feed.contains(#""reason":"exchanged","moved_to":"\#(third.dropFirst(8))"}"#))

                try cluster.expect(200, .patch, third, #"{"user_id":"heir","keep_tickets":true}"#)
                #expect(
                    try cluster.persist(friday.asBuyer(.get(third)))["exchange"]?["order_id"] == nil
                )
                try cluster.expect(422, .post, "\(third)/cancel", #"{"refund":5001}"#)
                let cancelled = try cluster.expect(
                    200, .post, "\(third)/cancel", #"{"refund":1500}"#)
                #expect(cancelled["refunded"]?.integer == 1_500)
                let ledger = try cluster.expect(200, .get, "/events/\(friday.event)/payments")[
                    "data"]
                #expect(
                    ledger?[1]?["amount"]?.integer == 1_500 && ledger?[1]?["user_id"]?.text == "ann"
                )
                // Its only payment is the difference, which was nothing.
                let other = try cluster.expect(200, .get, "/events/\(saturday.event)/payments")
                #expect(other["data"]?[0]?["amount"]?.integer == 0 && other["data"]?[1] == nil)
                try cluster.awaitMetric(#"holdfast_money{kind="refunded"}"#, of: 1, toBe: 1_500)
                #expect(try cluster.metric("holdfast_unbalanced_events", of: 1) == 0)
            }
        }

        @Test func ledgerKeepsThePayerAfterATransfer() throws {
            try withCluster(.one) { cluster in
                try cluster.startProvider()
                let sale = try Sale(in: cluster)
                let order = try sale.buy("S-A-1")
                try cluster.expect(200, .patch, order, #"{"user_id":"heir","keep_tickets":true}"#)
                #expect(
                    try cluster.expect(200, .post, "\(order)/cancel", #"{"refund":0}"#)["refunded"]?
                        .integer == 0)
                let ledger = try cluster.expect(200, .get, "/events/\(sale.event)/payments")["data"]
                #expect(ledger?[0]?["user_id"]?.text == "ann" && ledger?[1] == nil)
            }
        }
    }
}
