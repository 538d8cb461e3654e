import HTTPProtocol
import Testing

extension ClusterTests {
    @Suite struct TicketTypeSaleTests {
        @Test func holdShowsEachSeatsTicketTypeAndPrice() throws {
            try withCluster(.one) { cluster in
                try cluster.startProvider()
                let types =
                    #"[{"id":"adult","name":"Adult"},"#
                    + #"{"id":"child","name":"Child","prices":{"S":2000}}]"#
                let sale = try Sale(in: cluster, terms: #","ticket_types":\#(types)"#)
                let request =
                    #"{"client_reservation_id":"k","user_id":"u","seat_ids":["S-A-1","S-A-2"],"#
                    + #""tickets":{"S-A-2":"child"},"amounts":{"S-A-1":5500}}"#
                let hold = try cluster.expect(
                    201, .post, "/events/\(sale.event)/reservations", request)
                #expect(
                    hold.text.contains(
                        #""seats":[{"seat_id":"S-A-1","amount":5500,"ticket_type":"adult"},"#
                            + #"{"seat_id":"S-A-2","amount":2000,"ticket_type":"child"}]"#))
                let id = try #require(hold["hold_id"]?.text)
                let wrong = try cluster.expect(
                    422, .patch, "/reservations/\(id)", #"{"tickets":{"S-A-1":"dog"}}"#)
                #expect(wrong.text.contains("must be one of adult, child"))
                let cheap = try cluster.persist(sale.amend(id, #"{"amounts":{"S-A-1":1}}"#))
                #expect([401, 403].contains(cheap.status))
                let changed = try cluster.persist(sale.amend(id, #"{"tickets":{"S-A-2":"adult"}}"#))
                #expect(changed["amount"]?.integer == 10_500)
                try cluster.restartFromFiles()
                let again = try cluster.expect(
                    201, .post, "/events/\(sale.event)/reservations", request)
                #expect(again["seats"] == changed["seats"])
                let order = try cluster.expect(
                    200, .post, "/reservations/\(id)/commit",
                    #"{"payment_token":"tok_visa","idempotency_key":"p","expected_amount":10500}"#)
                #expect(order["seats"] == changed["seats"])
            }
        }
    }
}
