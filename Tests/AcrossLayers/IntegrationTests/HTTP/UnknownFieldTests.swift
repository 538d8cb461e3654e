import HTTPProtocol
import Testing

extension ClusterTests {
    @Suite struct UnknownFieldTests {
        private static func strict(_ call: Call) -> Call { call.with("Prefer", "handling=strict") }

        /// Whether these fields can be ignored depends on the order or the event.
        @Test func ignoredFieldsAreCheckedByTheSaleAndNamedThroughAFollower() throws {
            try withCluster(.three) { cluster in
                try cluster.startProvider()
                try cluster.awaitFeatureLevel(9)
                let sale = try Sale(in: cluster)
                let follower = cluster.followers(of: try cluster.awaitReady())[0]
                func send(_ call: Call) throws -> Answer {
                    try cluster.persist(call.asAdmin, startingAt: follower)
                }

                let typed = Call.post(
                    "/events/\(sale.event)/reservations",
                    #"{"client_reservation_id":"k","user_id":"u","seat_ids":["S-A-1"],"#
                        + #""tickets":{"S-A-1":"adult"}}"#)
                #expect(try send(Self.strict(typed)).status == 422)
                let (hold, again) = (try send(typed), try send(typed))
                #expect(hold.status == 201 && again["hold_id"] == hold["hold_id"])
                #expect(hold.header("Holdfast-Warning")?.contains(#"field "tickets""#) == true)

                let path = "/reservations/\(try #require(hold["hold_id"]?.text))"
                func change(_ fields: String) throws -> Answer {
                    try send(Call(method: .patch, path: path, body: Array("{\(fields)}".utf8)))
                }
                #expect(try change(#""amounts":{"net":1}"#).code == "unknown_seat")
                let longer = try change(#""extend_seconds":9,"amounts":{"net":1}"#)
                #expect(longer.status == 200 && longer["amount"] == hold["amount"])

                let order = try sale.buy(with: #""seat_ids":["S-B-1","S-B-2"]"#, user: "ann")
                func cancel(_ body: String) -> Call { .post("/orders/\(order)/cancel", body) }
                for less in [#"{"amount":9999}"#, #"{"seat":"S-B-1"}"#, #"{"refund":false}"#] {
                    #expect(try send(cancel(less)).status == 400, "\(less)")
                }
                let whole = cancel(#"{"amount":10000}"#)
                #expect(try send(Self.strict(whole)).status == 400)
                #expect(try send(.get("/orders/\(order)"))["status"] == .string("confirmed"))
                for answer in [try send(whole), try send(whole)] {
                    #expect(answer["refunded"] == .integer(10_000))
                    #expect(answer.header("Holdfast-Warning") == #"unknown field "amount""#)
                }
            }
        }
    }
}
