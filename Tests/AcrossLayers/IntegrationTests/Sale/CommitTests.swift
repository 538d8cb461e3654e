import HTTPProtocol
import Primitives
import SystemIO
import Testing

// Commits, orders and cancellations, with a provider whose charges are counted from outside.

extension ClusterTests {
    @Suite struct CommitTests {
        /// A sale with one hold of two seats.
        private func checkOut(
            _ settings: [String: String] = [:], ttlSeconds: Int = 600,
            _ body: (TestCluster, Sale, String) throws -> Void
        ) throws {
            try withCluster(.one, settings: settings) { cluster in
                try cluster.startProvider()
                let sale = try Sale(in: cluster)
                let held = try cluster.send(
                    sale.hold(["S-A-1", "S-A-2"], key: "k", ttlSeconds: ttlSeconds), to: 1)
                try body(cluster, sale, try #require(held["hold_id"]?.text))
            }
        }

        private func cancel(_ order: String) -> Call {
            Call.post("/orders/\(order)/cancel").asAdmin
        }

        @Test func commitBooksTheSeats() throws {
            try checkOut { cluster, sale, hold in
                let paid = try cluster.send(sale.purchase(hold, key: "p"), to: 1)
                #expect(paid.status == 200, "\(paid.text)")
                let order = try #require(paid["order_id"]?.text)
                let payment = try #require(paid["payment"]?["payment_id"]?.text)
                let confirmedAt = try #require(paid["confirmed_at"]?.text)
                let codes = try [0, 1].map { try #require(paid["tickets"]?[$0]?["code"]?.text) }
                let tickets =
                    #""tickets":[{"seat_id":"S-A-1","code":"\#(codes[0])"},"#
                    + #"{"seat_id":"S-A-2","code":"\#(codes[1])"}],"#
                let number = try #require(paid["number"]?.text)
                let common =
                    #"{"order_id":"\#(order)","number":"\#(number)","#
                    + #""hold_id":"\#(hold)","event_id":"\#(sale.event)","#
                    + #""user_id":"ann","seat_ids":["S-A-1","S-A-2"],"seats":["#
                    + #"{"seat_id":"S-A-1","amount":5000,"ticket_type":null},"#
                    + #"{"seat_id":"S-A-2","amount":5000,"ticket_type":null}],"#
                    + #"\#(tickets)"status":"confirmed","#
                    + #""amount":10000,"currency":"EUR","refunded":0,"refund_owed":0,"#
                    + #""confirmed_at":"\#(confirmedAt)","#
                    + #""payment":{"payment_id":"\#(payment)","provider":"simulated","#
                    + #""status":"succeeded"}"#
                #expect(paid.text == common + "}")
                #expect(order.hasPrefix("ord_") && payment.hasPrefix("pay_"))
                let read = try cluster.send(sale.order(order), to: 1)
                #expect(read.status == 200)
                #expect(read.text.hasPrefix(common + #","payments":[{"payment_id":"\#(payment)""#))
                let now = try cluster.send(sale.read(hold), to: 1)
                #expect(now["status"]?.text == "booked")
                #expect(now["order_id"]?.text == order)
                #expect(try sale.seatsNow(at: 1)["S-A-2"] == "B")
                #expect(try cluster.charges().map { $0["amount"]?.integer } == [10_000])
            }
        }

        @Test func declinedCommitCanBeRetriedWithAnotherKey() throws {
            try checkOut { cluster, sale, hold in
                let declined = sale.purchase(hold, key: "p", token: "tok_declined")
                #expect(try cluster.send(declined, to: 1).status == 402)
                let paid = try cluster.send(sale.purchase(hold, key: "q"), to: 1)
                #expect(paid.status == 200)
                let order = try cluster.send(
                    sale.order(try #require(paid["order_id"]?.text)), to: 1)
                guard case .array(let payments)? = order["payments"] else {
                    Issue.record("no payments: \(order.text)")
                    return
                }
                #expect(payments.map { $0["status"]?.text } == ["declined", "succeeded"])
                #expect(payments.map { $0["reason"] != nil } == [true, false])
                // The node has fetched the payment form by now.
                let form = try eventually("the node knows the payment form") {
                    let answer = try cluster.send(sale.paymentForm, to: 1)
                    return answer.status == 200 ? answer : nil
                }
                #expect(form["provider"]?.text == "simulated")
            }
        }

        @Test func slowCommitIsAnswered202AndSettlesLater() throws {
            let timeout = ["commit_patience_ms": "300"]
            try checkOut(timeout, ttlSeconds: 1) { cluster, sale, hold in
                cluster.pauseProvider()
                let slow = sale.purchase(hold, key: "p")
                let pending = try cluster.send(slow, to: 1)
                guard pending.code != "hold_expired" else {
                    throw LostPrecondition("the hold lapsed before its commit came")
                }
                #expect(pending.status == 202, "\(pending.text)")
                let order = try #require(pending["order_id"]?.text)
                #expect(pending.header("Location") == "/orders/\(order)")
                #expect(pending.header("Retry-After") == "1")
                #expect(pending["status"]?.text == "pending")
                let read = try cluster.send(sale.order(order), to: 1)
                #expect(read.text == pending.text)
                // A retry with the same key waits again. Another key is refused as in progress.
                #expect(try cluster.send(slow, to: 1).status == 202)
                let other = try cluster.send(sale.purchase(hold, key: "q"), to: 1)
                #expect(other.status == 409)
                #expect(other.code == "idempotency_in_progress")
                // The seats stay locked for payment after the hold's expiry. A later hold with the
                // same TTL has lapsed.
                let later = try cluster.send(sale.hold(["S-B-1"], key: "l", ttlSeconds: 1), to: 1)
                let witness = try #require(later["hold_id"]?.text)
                _ = try eventually("the later hold lapses") {
                    let answer = try cluster.send(sale.read(witness), to: 1)
                    return answer["status"]?.text == "expired" ? true : nil
                }
                #expect(try sale.seatsNow(at: 1)["S-A-1"] == "H")
                cluster.resumeProvider()
                _ = try eventually("the payment is settled") {
                    let letter = try sale.seatsNow(at: 1)["S-A-1"]
                    #expect(["H", "B"].contains(letter))
                    return letter == "B" ? true : nil
                }
                let paid = try cluster.send(slow, to: 1)
                #expect(paid.status == 200)
                #expect(paid["order_id"]?.text == order)
                #expect(try cluster.charges().count == 1)
            }
        }

        @Test func cancellingAnOrderFreesItsSeatsAndRefundsIt() throws {
            try checkOut { cluster, sale, hold in
                let paid = try cluster.send(sale.purchase(hold, key: "p"), to: 1)
                let order = try #require(paid["order_id"]?.text)
                #expect(try cluster.send(.post("/orders/\(order)/cancel"), to: 1).status == 401)
                for replayed in [nil, "true"] as [String?] {
                    let cancelled = try cluster.send(
                        cancel(order).with("Idempotency-Key", "c"), to: 1)
                    #expect(cancelled.status == 200, "\(cancelled.text)")
                    #expect(cancelled["status"]?.text == "cancelled")
                    #expect(cancelled.header("Idempotent-Replayed") == replayed)
                }
                #expect(
                    try cluster.send(sale.order(order), to: 1)["status"]?.text == "cancelled")
                #expect(try cluster.send(sale.read(hold), to: 1)["status"]?.text == "released")
                #expect(try sale.taken(at: 1) == [])
                let replay = try cluster.send(sale.purchase(hold, key: "p"), to: 1)
                #expect(replay.status == 410)
                #expect(replay.code == "hold_released")
                _ = try eventually("the money is given back") {
                    try cluster.charges().first?["amount_refunded"]?.integer == 10_000
                        ? true : nil
                }
            }
        }
    }
}
