import HTTPProtocol
import Primitives
import Testing

// The buyer pays first, in the provider's window.

extension ClusterTests {
    @Suite struct RazorpayTests {
        private func commit(_ hold: String, _ more: String = "", in sale: Sale) -> Call {
            let body = #"{"idempotency_key":"\#(hold)"\#(more)}"#
            return sale.asBuyer(.post("/reservations/\(hold)/commit", body))
        }

        private func hold(_ seat: String, in sale: Sale) throws -> String {
            let held = try sale.cluster.persist(sale.hold([seat], key: seat))
            return try #require(held["hold_id"]?.text, "\(held.text)")
        }

        /// The provider's order that the buyer has to pay.
        private func window(for hold: String, in sale: Sale) throws -> String {
            let asked = try sale.cluster.persist(commit(hold, in: sale))
            #expect(asked.status == 202, "\(asked.text)")
            let action = try #require(asked["action"])
            #expect(action["type"]?.text == "razorpay")
            #expect(action["key_id"]?.text == "rzp_live_key")
            #expect(action["amount"]?.integer == Int64(Sale.price))
            #expect(action["currency"]?.text == "EUR")
            return try #require(action["provider_order_id"]?.text)
        }

        @Test func buyerPaysInRazorpaysWindow() throws {
            try withCluster(.three, prepare: ProviderSetup.prepare(.razorpay)) { cluster in
                let razorpay = try ProviderSetup(.razorpay, for: cluster)
                let sale = try Sale(in: cluster)
                let hold = try hold("S-A-1", in: sale)
                let paid = try razorpay.pay(try window(for: hold, in: sale))
                let payment = try #require(paid["razorpay_payment_id"]?.text, "\(paid.text)")
                let signature = try #require(paid["razorpay_signature"]?.text)
                #expect(try sale.seatsNow(at: 1)["S-A-1"] == "H")
                // The next leader has never seen the buyer's request.
                let leader = try cluster.awaitReady()
                try cluster.kill([leader])
                try cluster.start(leader)
                try razorpay.restart(.gateway)
                let window = #","payment_token":"\#(payment)","payment_signature":"\#(signature)""#
                let order = try eventually("the order is confirmed") {
                    let answer = try cluster.persist(commit(hold, window, in: sale))
                    #expect([200, 202].contains(answer.status), "\(answer.text)")
                    return answer.status == 200 ? answer : nil
                }
                let ours = try #require(order["payment"]?["payment_id"]?.text)
                #expect(try razorpay.charges()[ours]?.amount == Int64(Sale.price))
            }
        }

        /// The buyer pays, and closes the page before it can report the payment.
        @Test func razorpayPaymentIsNoticedWithoutTheBuyer() throws {
            try withCluster(.one, prepare: ProviderSetup.prepare(.razorpay)) { cluster in
                let razorpay = try ProviderSetup(.razorpay, for: cluster)
                let sale = try Sale(in: cluster)
                let hold = try hold("S-A-1", in: sale)
                _ = try razorpay.pay(try window(for: hold, in: sale))
                _ = try eventually("the seat is booked") {
                    try sale.seatsNow(at: 1)["S-A-1"] == "B" ? true : nil
                }
                #expect(try razorpay.charges().values.map(\.amount) == [Int64(Sale.price)])
            }
        }
    }
}
