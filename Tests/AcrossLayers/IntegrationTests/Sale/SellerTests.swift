import Foundation
import HTTPProtocol
import Primitives
import Testing

// Sellers and accountants over HTTP: payments without a provider, partial cancellations, and the
// feed that a shop's own database follows.

extension ClusterTests {
    @Suite struct SellerTests {
        private func commit(_ hold: String, _ form: String, key: String) -> Call {
            Call.post("/reservations/\(hold)/commit", #"{\#(form),"idempotency_key":"\#(key)"}"#)
                .asAdmin
        }

        private func hold(_ seats: [String], key: String, in sale: Sale) throws -> String {
            let held = try sale.cluster.persist(sale.hold(seats, key: key))
            return try #require(held["hold_id"]?.text, "\(held.text)")
        }

        private func paid(_ amount: Int, _ reference: String) -> String {
            #""paid":{"method":"cash","reference":"\#(reference)","amount":\#(amount),"#
                + #""currency":"EUR"}"#
        }

        private func awaitRefundsDue(_ amount: Int, in cluster: TestCluster) throws {
            let series = #"holdfast_money{kind="refund_due"}"#
            try cluster.awaitMetric(series, of: 1, toBe: amount)
        }

        @Test func sellerBooksACashPayment() throws {
            try withCluster(.one) { cluster in
                let sale = try Sale(in: cluster)
                let hold = try hold(["S-A-1", "S-A-2"], key: "k", in: sale)
                let wrong = try cluster.send(commit(hold, paid(9_999, "R-1"), key: "p"), to: 1)
                #expect(wrong.status == 422 && wrong.code == "amount_mismatch", "\(wrong.text)")
                let order = try cluster.send(commit(hold, paid(10_000, "R-1"), key: "p"), to: 1)
                #expect(order.status == 200 && order["status"]?.text == "confirmed")
                #expect(order["payment"]?["provider"]?.text == "external")
                let again = try cluster.send(commit(hold, paid(10_000, "R-1"), key: "p"), to: 1)
                #expect(again["order_id"] == order["order_id"])
                // A buyer can't claim to have paid.
                let buyer = Call.post(
                    "/reservations/\(hold)/commit",
                    #"{\#(paid(10_000, "R-2")),"idempotency_key":"q"}"#)
                #expect([401, 403].contains(try cluster.send(buyer, to: 1).status))
            }
        }

        /// The reference passes from the hold to the accountant's table, and survives a restart.
        @Test func shopsReferenceReachesTheFeedAndTheExport() throws {
            try withCluster(.one) { cluster in
                let sale = try Sale(in: cluster)
                let held = try cluster.send(
                    Call.post(
                        "/events/\(sale.event)/reservations",
                        #"{"client_reservation_id":"k","user_id":"ann","seat_ids":["S-A-1"],"#
                            + #""reference":"Order 17"}"#
                    ).asAdmin, to: 1)
                #expect(held["reference"]?.text == "Order 17", "\(held.text)")
                let hold = try #require(held["hold_id"]?.text)
                let order = try cluster.send(commit(hold, paid(5_000, "R"), key: "p"), to: 1)
                #expect(order["reference"]?.text == "Order 17", "\(order.text)")
                try cluster.kill([1])
                try cluster.start(1)
                _ = try cluster.awaitReady()
                let changes = try cluster.persist(.get("/changes").asAdmin)
                #expect(changes["data"]?[1]?["order"]?["reference"]?.text == "Order 17")
                let table = Call.get("/events/\(sale.event)/orders").asAdmin
                let rows = try cluster.send(table.with("Accept", "text/csv"), to: 1).text
                #expect(rows.contains(",0,Order 17,"), "\(rows)")
            }
        }

        /// The seats are locked until `pay_by`. A later report counts if they are still free.
        @Test func seatsStayLockedWhileTheSellerTakesTheMoney() throws {
            try withCluster(.one) { cluster in
                let sale = try Sale(in: cluster)
                var payments: [String] = []
                for seat in ["S-A-1", "S-A-2"] {
                    let hold = try hold([seat], key: seat, in: sale)
                    let begun = try cluster.send(
                        commit(hold, #""paying":{"seconds":1}"#, key: seat), to: 1)
                    #expect(begun.status == 202 && begun["pay_by"]?.text != nil, "\(begun.text)")
                    payments.append(try #require(begun["payment_id"]?.text))
                }
                _ = try eventually("the seats are free") {
                    try sale.taken(at: 1).isEmpty ? true : nil
                }
                _ = try hold(["S-A-2"], key: "other", in: sale)
                let report = #"{"status":"succeeded","reference":"INV-1"}"#
                let late = try payments.map {
                    try cluster.send(.post("/payments/\($0)", report).asAdmin, to: 1)
                }
                #expect(late[0].status == 200 && late[0]["status"]?.text == "confirmed")
                #expect(late[1].status == 409 && late[1].code == "seats_unavailable")
                #expect(try sale.seatsNow(at: 1)["S-A-1"] == "B")
            }
        }

        @Test func partialRefundAppearsInTheAccountantsExport() throws {
            try withCluster(.one) { cluster in
                let sale = try Sale(in: cluster)
                let hold = try hold(["S-A-1", "S-A-2"], key: "k", in: sale)
                let order = try cluster.send(commit(hold, paid(10_000, "=R"), key: "p"), to: 1)
                let path = "/orders/\(try #require(order["order_id"]?.text))/cancel"
                for body in ["[]", "7", #"{"seat_ids":["S-A-3"]}"#, #"{"seat_ids":null}"#] {
                    let refused = try cluster.send(.post(path, body).asAdmin, to: 1)
                    #expect([400, 422].contains(refused.status), "\(body): \(refused.text)")
                }
                #expect(try sale.taken(at: 1) == ["S-A-1", "S-A-2"])
                let part = try cluster.send(
                    .post(path, #"{"seat_ids":["S-A-2"]}"#).asAdmin, to: 1)
                #expect(part["amount"]?.integer == 5_000 && part["refunded"]?.integer == 5_000)
                #expect(try sale.taken(at: 1) == ["S-A-1"])
                try awaitRefundsDue(5_000, in: cluster)

                let table = Call.get("/events/\(sale.event)/payments").asAdmin
                    .with("Accept", "text/csv")
                let rows = try cluster.send(table, to: 1).text.split(separator: "\r\n")
                    .map { $0.split(separator: ",", omittingEmptySubsequences: false) }
                #expect(rows.map(\.[0]) == ["type", "payment", "refund"])
                #expect(rows[1][11] == "'=R", "a spreadsheet would run it")
                #expect(rows[2][7] == "due" && rows[2][9] == "5000")
                let paidOut = try cluster.send(
                    .post("/payments/\(rows[2][4])/refunded", #"{"reference":"OUT"}"#).asAdmin,
                    to: 1)
                #expect(paidOut.status == 200)
                try awaitRefundsDue(0, in: cluster)
                #expect(try cluster.metric("holdfast_unbalanced_events", of: 1) == 0)
            }
        }

        /// A reader that keeps `next` misses nothing and gets nothing twice, from any node.
        @Test func feedContinuesThroughTheLeadersDeath() throws {
            try withCluster(.three) { cluster in
                let sale = try Sale(in: cluster)
                let leader = try cluster.awaitReady()
                let follower = cluster.followers(of: leader)[0]
                let latest = Call.get("/changes?after=latest&consistency=linearizable").asAdmin
                let start = try cluster.send(latest, to: follower)
                var cursor = try #require(start["next"]?.text, "\(start.text)")
                var booked: [String] = []
                func book(_ seat: String) throws {
                    let hold = try hold([seat], key: seat, in: sale)
                    let order = try cluster.persist(commit(hold, paid(5_000, seat), key: seat))
                    booked.append(try #require(order["order_id"]?.text, "\(order.text)"))
                }

                // This request waits for a change that hasn't happened yet.
                var waited: Answer?
                let port = cluster.files.httpPort(of: follower)
                try cluster.client.start(
                    .get("/changes?after=\(cursor)&wait_seconds=30").asAdmin, to: port,
                    timeout: .seconds(60)
                ) { waited = try? $0.get() }
                try book("S-A-1")
                _ = try eventually("the answer that waited") {
                    cluster.client.iterate()
                    return waited
                }
                #expect(waited?["data"]?[0]?["type"]?.text == "order.confirmed")
                cursor = try #require(waited?["next"]?.text)

                try book("S-A-2")
                try cluster.kill([leader])
                try book("S-A-3")
                let rest = try eventually("both changes") {
                    let page = try cluster.persist(
                        .get("/changes?after=\(cursor)").asAdmin, startingAt: follower)
                    return page["data"]?[1] == nil ? nil : page
                }
                let orders = (0..<3).map { rest["data"]?[$0]?["order"]?["order_id"]?.text }
                #expect(orders == [booked[1], booked[2], nil])
            }
        }
    }
}
