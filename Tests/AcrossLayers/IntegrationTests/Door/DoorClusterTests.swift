import HTTPProtocol
import Primitives
import Testing

extension ClusterTests {
    @Suite struct DoorTests {
        @Test func ticketIsAdmittedOnceAcrossLeadersAndRestarts() throws {
            try withCluster(.three, .late) { cluster in
                let globe = try Tenant("globe", in: cluster)
                let key = try cluster.issue("gate", "door", by: globe.admin.text).text
                let door = "/events/\(globe.event)/admissions"
                func scan(_ code: String, _ more: String = "") throws -> Answer {
                    try globe.ask(.post(door, #"{"code":"\#(code)"\#(more)}"#), as: key)
                }
                let orders = try [1, 2].map { try globe.sell($0) }
                let codes = try orders.map(globe.code)
                let north = #","gate":"North","scan_id":"1""#
                let first = try scan(codes[0], north)
                #expect(first["seat_id"]?.text == "S-A-1" && first["holder"] == .null)
                try cluster.kill([try cluster.awaitReady()])
                #expect(try scan(codes[0], north).text == first.text)
                try cluster.restartFromFiles()
                let again = try scan(codes[0])
                #expect(again.status == 409 && again["code"]?.text == "already_admitted")
                #expect(
                    again["admitted_at"] == first["admitted_at"] && again["gate"]?.text == "North")
                let new = try globe.code(of: try globe.sell(3, exchanging: (orders[1], 2)))
                try scan(codes[1]).expect(410)
                let timed = try globe.code(of: try globe.sell(4))
                for status in [200, 409] {
                    try scan(timed, #","admitted_at":"2085-12-31T19:00:00Z""#).expect(status)
                }
                try scan(String(repeating: "x", count: 999)).expect(404)
                let late = [codes[0], new].map {
                    #"{"code":"\#($0)","admitted_at":"2085-12-31T19:00:00Z"}"#
                }
                let report = try globe.ask(
                    .post(door, #"{"gate":"South","admissions":[\#(late[0]),\#(late[1])]}"#),
                    as: key)
                #expect(report["admitted"]?.integer == 1)
                #expect(report["conflicts"]?[0]?["gate"]?.text == "North")
                try globe.ask(.delete("\(door)/\(codes[0])"), as: key).expect(204)
                let counts = try globe.ask(.get(door), as: key)
                #expect(counts["tickets"]?.integer == 3 && counts["admitted"]?.integer == 2)
                #expect(counts["duplicates"]?[0]?["admissions"]?[1]?["gate"]?.text == "South")
                let digests = try globe.ask(.get(door + "/list"), as: key).elements
                #expect(
                    digests.map { $0["digest"]?.text }
                        == [codes[0], new, timed].map {
                            String(Hex.encode(SHA256.digest(Array($0.utf8)).bytes).prefix(16))
                        })
                #expect(try cluster.digestsWhenEqual(Array(cluster.nodes)).count == 1)
            }
        }

        @Test func doorKeyReadsEventsButNotOrders() throws {
            try withCluster(.one, settings: ["open_sales": "false"]) { cluster in
                let globe = try Tenant("globe", in: cluster)
                let key = try cluster.issue("gate", "door", by: globe.admin.text).text
                let event = "/events/\(globe.event)"
                let order = try globe.sell(1)
                for path in [event, "/events?listed=any", "/venues/\(globe.venue)"] {
                    try globe.ask(.get(path), as: key).expect(200)
                }
                for call in [.get(event + "/orders"), .get("/orders/\(order)"), globe.hold(2)] {
                    try globe.ask(call, as: key).expect(403)
                }
            }
        }
    }
}
