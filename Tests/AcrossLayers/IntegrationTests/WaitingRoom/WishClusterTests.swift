import HTTPProtocol
import Testing

extension ClusterTests {
    @Suite struct WishTests {
        /// Five couples wish for two rows of four seats.
        @Test func wishesPassFromABallotToAWaitingList() throws {
            try withCluster(.three, .late) { cluster in
                let sale = try Sale(
                    in: cluster, terms: #","on_sale_at":"2085-01-01T10:00:00Z""#, rows: 2,
                    seatsPerRow: 4)
                let event = "/events/\(sale.event)"
                let path = "/events/\(sale.event)/wishes"
                func ask(_ call: Call) throws -> Answer { try cluster.persist(call.asAdmin) }
                func read(_ path: String) throws -> Answer {
                    try ask(.get(path + "?consistency=linearizable"))
                }
                func wish(_ user: String, _ pick: String = #""quantity":2"#) throws -> Answer {
                    try ask(.post(path, #"{"user_id":"\#(user)","pick":{\#(pick)}}"#))
                }
                try wish("early").expect(404)
                let lot = #"{"state":"open","order":"lot","beacon":{"chain":"dice","round":7}}"#
                try ask(Call(.put, path, lot)).expect(200)
                try wish("lost", #""quantity":2,"sections":["T"]"#).expect(422)
                let ids = try (1...5).map { try #require(try wish("u\($0)")["wish_id"]?.text) }
                let other = try wish("u1", #""quantity":1,"sections":["S"]"#)
                #expect(other.code == "wish_exists" && other["wish_id"]?.text == ids[0])
                try cluster.restartFromFiles()
                try ask(Call(.patch, event, #"{"on_sale_at":null}"#)).expect(200)
                #expect(try ask(sale.hold(["S-A-1"], key: "bot")).code == "not_on_sale")
                let value = String(repeating: "c4", count: 32)
                try ask(Call(.put, path, #"{"value":"\#(value)"}"#)).expect(200)
                _ = try eventually("the ballot ends") {
                    try read(path)["ballot"]?["ended_at"]?.text
                }
                try cluster.restartFromFiles()
                let wishes = try ids.map { try read("\(path)/\($0)") }
                    .sorted { $0["number"]?.integer ?? 0 < $1["number"]?.integer ?? 0 }
                let states = wishes.compactMap { $0["state"]?.text }
                #expect(states == Array(repeating: "offered", count: 4) + ["waiting"])
                let port = cluster.files.httpPort(of: try cluster.awaitReady())
                try cluster.files.folder.write(ClusterFiles.adminKey, to: "key")
                let check = try Program.run([
                    "ballot", "check", "http://127.0.0.1:\(port)", sale.event, "--wish", ids[2],
                    "--key-file", cluster.files.folder.file("key"),
                ])
                #expect(check.exitCode == 3, "\(check)")
                #expect(check.output.contains("4 wishes got 8 seats"), "\(check)")
                let (first, last) = (wishes[0]["wish_id"]?.text, wishes[4]["wish_id"]?.text)
                try ask(.delete("\(path)/\(first ?? "")")).expect(204)
                let offer = try read("\(path)/\(last ?? "")")
                #expect(offer["seat_ids"] == wishes[0]["seat_ids"])
                let change = try read("/changes").elements.last
                #expect(change?["type"]?.text == "wish.offered")
                #expect(change?["wish"]?["hold_id"] == offer["hold_id"])
                #expect(try read(event + "/log").text.contains("wishes.changed"))
                #expect(try cluster.digestsWhenEqual(Array(cluster.nodes)).count == 1)
            }
        }
    }
}
