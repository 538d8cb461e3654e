import HTTPProtocol
import Testing

extension ClusterTests {
    @Suite struct TimeZoneTests {
        @Test func eventsShowTheirVenuesTimeZone() throws {
            try withCluster(.one) { cluster in
                let event = "/events/\(try Sale(in: cluster).event)"
                let before = try cluster.expect(200, .get, event)
                let venue = "/venues/\(try #require(before["venue_id"]?.text))"
                let tags = try [event, venue].map {
                    try cluster.expect(200, .get, $0).header("etag")
                }
                let wrong = try cluster.expect(422, .patch, venue, #"{"time_zone":"New York"}"#)
                #expect(wrong.text.contains("such as America/New_York"))
                try cluster.expect(
                    200, .patch, venue, #"{"time_zone":"america/new_york","name":"Hall 2"}"#)
                try cluster.restartFromFiles()
                for (path, tag) in zip([event, venue], tags) {
                    let answer = try cluster.persist(
                        .get(path).asAdmin.with("If-None-Match", tag ?? ""))
                    #expect(answer["time_zone"]?.text == "America/New_York")
                }
                #expect(try cluster.expect(200, .get, "/events").text.contains("America/New_York"))
                #expect(
                    try cluster.expect(200, .patch, venue, #"{"time_zone":null}"#)["name"]?.text
                        == "Hall 2")
                try cluster.restartFromFiles()
                #expect(try cluster.expect(200, .get, event)["time_zone"] == .null)
            }
        }

        @Test func venuesAreListedInPages() throws {
            try withCluster(.one) { cluster in
                for name in ["First", "Second", "Third"] {
                    let body =
                        #"{"name":"\#(name)","time_zone":"Asia/Kolkata","sections":"#
                        + #"[{"id":"P","name":"Pit","standing":9}]}"#
                    _ = try cluster.persist(
                        .post("/venues", body).asAdmin.with("Idempotency-Key", name))
                }
                let first = try cluster.expect(200, .get, "/venues?limit=2")
                #expect(first["data"]?[1]?["name"]?.text == "Second")
                try cluster.restartFromFiles()
                let rest = try cluster.expect(
                    200, .get, "/venues?cursor=\(first["next_cursor"]?.text ?? "")")
                #expect(
                    rest["data"]?[0]?["name"]?.text == "Third"
                        && rest["has_more"] == .boolean(false))
                #expect(rest["data"]?[0]?["time_zone"]?.text == "Asia/Kolkata")
            }
        }
    }
}
