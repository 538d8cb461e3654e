import HTTPProtocol
import Testing

extension ClusterTests {
    @Suite struct DrawingTests {
        private static let pit = #""shapes":[{"points":[[0,0],[9,0],[9,9]],"section":"PIT"}]"#

        private func drawing(_ seats: String, _ shapes: String = pit) -> String {
            #"{"size":[900,80.5],"seats":\#(seats),\#(shapes)}"#
        }

        private func path(_ cluster: TestCluster, seats: Int) throws -> String {
            let hall =
                #"{"name":"Hall","sections":[{"id":"PIT","name":"Pit","standing":9},{"id":"S","#
                + #""name":"S","rows":[{"id":"A","seats":{"from":1,"to":\#(seats)}}]}]}"#
            let venue = try cluster.persist(
                .post("/venues", hall).asAdmin.with("Idempotency-Key", "k"))
            return "/venues/\(try #require(venue["venue_id"]?.text))/drawing"
        }

        @Test func aStadiumsDrawingSurvivesItsLeader() throws {
            try withCluster(.three, .late) { cluster in
                let path = try path(cluster, seats: 20_000)
                try cluster.expect(404, .get, path)
                let points = (1...20_000).map { "[\($0),-1.25]" }.joined(separator: ",")
                let sent = drawing(#"{"S":{"A":[\#(points)]}}"#)
                let tag = try #require(try cluster.expect(200, .put, path, sent).header("etag"))
                try cluster.kill([try cluster.awaitReady()])
                let read = path + "?consistency=linearizable"
                #expect(try cluster.expect(200, .get, read).text == sent)
                let other = Call(.put, path, sent.replacing("80.5", with: "81")).asAdmin
                try cluster.persist(other.with("If-None-Match", "*")).expect(412)
                try cluster.persist(other.with("If-Match", "W/" + tag)).expect(200)
                try cluster.persist(Call(.put, path, sent).asAdmin.with("If-Match", tag)).expect(
                    412)
                try cluster.restartFromFiles()
                let now = try cluster.persist(.get(read).asAdmin.with("If-None-Match", tag))
                #expect(now.status == 200 && now["size"]?[1]?.integer == 81)
                #expect(try cluster.digestsWhenEqual(Array(cluster.nodes)).count == 1)
            }
        }

        @Test func drawingThatDoesNotFitTheVenueIsRefusedWithTheReason() throws {
            try withCluster(.one) { cluster in
                let path = try path(cluster, seats: 2)
                let whole = #"{"S":{"A":[[1,2],[3,4]]}}"#
                for (body, message) in [
                    (drawing(#"{"S":{"A":[[1,2]]}}"#), "row A: 2, not 1"),
                    (drawing(#"{"S":{"A":[[1,2],[3,4],[5,6]]}}"#), "row A: 2, not 3"),
                    (drawing("{}"), "row A: 2, not 0"),
                    (drawing(#"{"S":{"a":[[1,2],[3,4]]}}"#), "seats.S.a is not a row"),
                    (drawing(#"{"T":{}}"#), "this venue lacks"),
                    (drawing(#"{"S":{"A":[[1,2],[3,4e9]]}}"#), "must be two numbers"),
                    (drawing(whole, #""shapes":[]"#), "standing section PIT, not 0"),
                    (drawing(whole, #""shapes":[{"points":[[0,0]],"color":"url(x)"}]"#), "colour"),
                ] {
                    let answer = try cluster.persist(Call(.put, path, body).asAdmin)
                    #expect(answer.text.contains(message), "\(answer.text)")
                }
                try cluster.expect(404, .get, path)
                try cluster.expect(200, .put, path, drawing(whole))
            }
        }
    }
}
