import HTTPProtocol
import Testing

extension ClusterTests {
    @Suite struct EveningTests {
        @Test func doorKeyWithAnEventServesOnlyThatEvening() throws {
            try withCluster(.one, settings: ["open_sales": "false"]) { cluster in
                let (globe, rose) = (
                    try Tenant("globe", in: cluster), try Tenant("rose", in: cluster)
                )
                let next = try globe.text(
                    "event_id", Tenant.newEvent(at: globe.venue).with("Idempotency-Key", "next"))
                func issue(_ role: String, _ event: String) throws -> Answer {
                    let body = #"{"name":"gate","role":"\#(role)","event_id":"\#(event)"}"#
                    return try globe.ask(.post("/keys", body))
                }
                try issue("seller", next).expect(422)
                try issue("door", "evt_1").expect(400)
                try issue("door", rose.event).expect(404)
                let key = try #require(try issue("door", next)["key"]?.text)
                let code = try globe.code(of: try globe.sell(1))
                let foreign = try rose.code(of: try rose.sell(1))
                try cluster.restartFromFiles()

                let other = "/events/\(globe.event)/admissions"
                for call in [
                    .get(other), .get(other + "/list"), .get(other + "/search?q=a"),
                    .post(other, #"{"code":"\#(code)"}"#), Call.delete("\(other)/\(code)"),
                ] {
                    try globe.ask(call, as: key).expect(403)
                }
                let listed = try globe.ask(.get("/events?listed=any"), as: key).elements
                #expect(listed.map { $0["event_id"]?.text } == [next])
                let own = "/events/\(next)/admissions"
                try globe.ask(.post(own, #"{"code":"\#(code)"}"#), as: key).expect(404)
                #expect(try globe.text("event_id", .get("\(own)/\(code)"), as: key) == globe.event)
                try globe.ask(.get("\(own)/\(foreign)"), as: key).expect(404)
            }
        }

        @Test func doorFindsAGuestByNameButNotByPartOfAnAddress() throws {
            try withCluster(.one) { cluster in
                let globe = try Tenant("globe", in: cluster)
                let orders = try [1, 2].map { try globe.sell($0) }
                let notes = #"{"holder":{"name":"Jörg Müller","email":"jm@example.com"}}"#
                for order in orders {
                    try globe.ask(Call(.patch, "/orders/\(order)", notes)).expect(200)
                }
                try globe.ask(.post("/orders/\(orders[0])/cancel", "{}"))
                let admin = globe.admin.text
                let scope = #","event_id":"\#(globe.event)""#
                let key = try cluster.issue("gate", "door", scope, by: admin).text
                let search = "/events/\(globe.event)/admissions/search?q="
                func found(_ text: String) throws -> [String?] {
                    try globe.ask(.get(search + text), as: key).elements.map { $0["code"]?.text }
                }
                for text in ["mull", "joerg", "JM%40example.com", "s-a-2"] {
                    #expect(try found(text) == [try globe.code(of: orders[1])], "\(text)")
                }
                for text in ["jm%40", "example", orders[1]] { #expect(try found(text) == []) }
                let wide = try cluster.issue("all", "door", by: admin).text
                try globe.ask(.get(search + "mull"), as: wide).expect(403)
            }
        }
    }
}
