import Foundation
import HTTPProtocol
import Testing

extension ClusterTests {
    @Suite struct MemoryTests {
        private static let bytesMax = 160 << 20

        /// Events in a large hall fill the memory with few requests.
        private func fill(_ cluster: TestCluster, _ sale: Sale, at leader: Int) throws -> Answer {
            let venue = try cluster.persist(.get("/events/\(sale.event)").asAdmin)["venue_id"]?.text
            let body =
                #"{"name":"More","venue_id":"\#(venue ?? "")","currency":"EUR","#
                + #""starts_at":"2086-01-01T20:00:00Z","prices":{"*":1}}"#
            var number = 0
            return try eventually("an event is refused") {
                number += 1
                let call = Call.post("/events", body).asAdmin.with("Idempotency-Key", "\(number)")
                let answer = try cluster.send(call, to: leader)
                return answer.status == 201 ? nil : answer
            }
        }

        private func awaitImpairment(_ cluster: TestCluster) throws {
            for node in cluster.nodes {
                _ = try eventually("node \(node) says that memory is full") {
                    try cluster.send(.get("/readyz"), to: node).text.contains("memory_full")
                        && cluster.metric("holdfast_memory_full", of: node) == 1 ? true : nil
                }
            }
        }

        @Test func fullMemoryRefusesNewHoldsUntilTheLimitIsRaised() throws {
            let limit = ["memory_bytes_max": "\(Self.bytesMax)"]
            try withCluster(.three, settings: limit) { cluster in
                let leader = try cluster.awaitReady()
                let sale = try Sale(in: cluster, rows: 20, seatsPerRow: 10_000)
                let hold = try cluster.persist(sale.hold(["S-A-1"], key: "a"))["hold_id"]?.text
                #expect(try fill(cluster, sale, at: leader).code == "memory_full")
                #expect(try cluster.send(.get("/cluster/backup").asAdmin, to: leader).status == 200)

                // One follower has a lower limit, which it has reached. It must still start.
                let small = cluster.followers(of: leader)[0]
                let needed = try #require(
                    try cluster.metric("process_resident_memory_bytes", of: small))
                #expect(needed < Self.bytesMax)
                #expect(try cluster.send(.post("/cluster/flush").asAdmin, to: small).status == 204)
                try cluster.kill([small])
                let lower = ["memory_bytes_max": "\(needed * 11 / 10)"]
                try cluster.start(
                    small, with: try cluster.files.variant(of: small, settings: lower))
                try cluster.awaitReady()
                try awaitImpairment(cluster)
                let refused = try cluster.send(sale.hold(["S-A-2"], key: "b"), to: leader)
                #expect(refused.status == 503 && refused.code == "memory_full")
                #expect(refused.header("Retry-After") != nil)
                #expect(try cluster.send(sale.release(hold ?? ""), to: leader).status == 204)

                for node in cluster.nodes {
                    try cluster.kill([node])
                    let raised = ["memory_bytes_max": "\(4 * Self.bytesMax)"]
                    try cluster.start(
                        node, with: try cluster.files.variant(of: node, settings: raised))
                    try cluster.awaitReady()
                }
                #expect(try cluster.persist(sale.hold(["S-A-2"], key: "b")).status == 201)
            }
        }
    }
}
