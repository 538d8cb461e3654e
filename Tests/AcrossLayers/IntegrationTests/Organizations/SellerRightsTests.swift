import HTTPProtocol
import Testing

extension ClusterTests {
    @Suite struct SellerRightsTests {
        @Test func sellerCanRefundOnlyOrdersThatItsKeySold() throws {
            try withCluster(.one) { cluster in
                let globe = try Tenant("globe", in: cluster)
                let cashier = try cluster.issue("till", "seller", by: globe.admin.text).text
                let shop = try cluster.issue("shop", "seller", by: globe.admin.text).text
                // It has the same name, but sees every organization.
                let namesake = try cluster.issue("till", "seller").text
                let cancel = Call.post("/orders/\(try globe.sell(1, as: cashier))/cancel")
                for key in [shop, namesake] { try globe.ask(cancel, as: key).expect(403) }
                for _ in 1...2 { try globe.ask(cancel, as: cashier).expect(200) }
                let payout = Call.post("/payments/\(try globe.lastRefund())/refunded", "{}")
                // Any seller may pay out cash, but only one of them.
                try globe.ask(payout, as: shop).expect(200)
                try globe.ask(payout, as: cashier).expect(409)

                let sold = try globe.sell(2, as: cashier)
                let moved = try globe.sell(3, exchanging: (sold, 2), as: shop)
                try globe.ask(.post("/orders/\(moved)/cancel"), as: shop).expect(403)
                let own = try globe.sell(
                    5, exchanging: (try globe.sell(4, as: cashier), 4), as: cashier)
                // A key that replaces another one under the same name inherits its sales.
                let successor = try cluster.issue("till", "seller", by: globe.admin.text).text
                try globe.ask(.post("/orders/\(own)/cancel"), as: successor).expect(200)

                let event = "/events/\(globe.event)"
                #expect(try globe.ask(.get(event + "/orders"), as: shop).elements.count == 5)
                for call in [
                    .get(event + "/payments"), .get(event + "/log"),
                    Call(.patch, "/orders/\(moved)", #"{"user_id":"v"}"#),
                ] { try globe.ask(call, as: shop).expect(403) }

                let other = try globe.sell(6, as: cashier)
                let name = Call(.patch, "/orders/\(other)", #"{"holder":{"name":"N"}}"#)
                try globe.ask(name, as: shop).expect(403)
                try globe.ask(name, as: cashier).expect(200)
                // An exchange for a free seat would refund the order.
                var free = globe.hold(7, exchanging: (other, 6))
                let hold = try globe.text("hold_id", free, as: shop)
                let amounts = #""amounts":{"S-A-7":0}}"#
                try globe.ask(Call(.patch, "/reservations/\(hold)", "{" + amounts), as: shop)
                    .expect(403)
                free.body = free.body.dropLast() + ("," + amounts).utf8
                try globe.ask(free, as: shop).expect(403)
            }
        }
    }
}
