import HTTPProtocol
import Testing

extension ClusterTests {
    @Suite struct EventLogTests {
        @Test func eventLogShowsWhichKeyDidWhat() throws {
            try withCluster(.one) { cluster in
                let globe = try Tenant("globe", in: cluster)
                let cashier = try cluster.issue("till", "seller", by: globe.admin.text).text
                let event = "/events/\(globe.event)"
                let moved = try globe.sell(2, exchanging: (try globe.sell(1), 1), as: cashier)
                for call in [
                    Call(.patch, event, #"{"prices":{"*":900},"max_seats_per_user":null}"#),
                    .post(event + "/blocks", #"{"seat_ids":["S-A-9"],"allotment":"fans"}"#),
                    .post(event + "/blocks", #"{"seat_ids":["S-A-9"],"blocked":false}"#),
                    Call(.put, event + "/allotments/fans", #"{"code":"F4N","opens_at":null}"#),
                    Call(.put, event + "/queue", #"{"state":"paused"}"#),
                    Call(.patch, "/orders/\(moved)", #"{"user_id":"v","keep_tickets":true}"#),
                    .post("/orders/\(moved)/cancel"),
                    Call(.patch, event, #"{"status":"cancelled"}"#),
                ] {
                    for _ in 1...2 { try globe.ask(call).expect(200) }
                }
                let first = try globe.ask(.get(event + "/log?limit=3"))
                let cursor = try #require(first["next_cursor"]?.text)
                let log =
                    try first.elements + globe.ask(.get(event + "/log?cursor=\(cursor)")).elements
                #expect(log.first?["changes"]?["name"]?.text == "Show")
                #expect(log.contains { $0["moved_to"]?.text == moved })
                #expect(
                    lines(log.dropFirst(), "key_name", "type", "changes", "seat_ids", "user_id")
                        == """
                        till exchange.offered [S-A-1]
                        till order.exchanged [S-A-1]
                        boss event.changed {prices:{*:900},max_seats_per_user:null}
                        boss seats.blocked {seat_ids:[S-A-9],allotment:fans,blocked:true}
                        boss seats.blocked {seat_ids:[S-A-9],blocked:false}
                        boss allotment.changed {allotment:fans,opens_at:null,has_code:true}
                        boss queue.changed {state:paused}
                        boss order.handed_over v
                        boss order.cancelled [S-A-2]
                        boss event.changed {status:cancelled}
                        """)
                let changes = try globe.ask(.get("/changes")).elements.filter { $0["event"] != nil }
                #expect(
                    lines(changes[...], "type", "seat_ids", "blocked", "allotment") == """
                        event.created
                        event.changed
                        seats.blocked [S-A-9] true fans
                        seats.blocked [S-A-9] false
                        allotment.changed fans
                        queue.changed
                        event.changed
                        """)
            }
        }

        /// These members of each object, without quotes.
        private func lines(_ objects: ArraySlice<JSONValue>, _ names: String...) -> String {
            objects.map { object in
                names.compactMap { object[$0] }.map { value in
                    var text: [UInt8] = []
                    value.appendJSON(to: &text)
                    return String(decoding: text, as: UTF8.self).replacing("\"", with: "")
                }.joined(separator: " ")
            }.joined(separator: "\n")
        }
    }
}
