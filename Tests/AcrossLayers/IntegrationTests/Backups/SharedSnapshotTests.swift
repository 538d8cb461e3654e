import Glibc
import HTTPProtocol
import Primitives
import Testing

// A snapshot takes as long as a node's files take to copy, and a backup as long as its client
// reads. Neither may keep the next one waiting.

extension ClusterTests {
    @Suite struct SharedSnapshotTests {
        @Test func concurrentRequestsShareOneSnapshot() throws {
            // A snapshot takes a second or more at that speed.
            let slow = ["snapshot_bytes_per_second_max": "1048576"]
            try withCluster(.one, settings: slow) { cluster in
                let sale = try Sale(in: cluster)
                for _ in 0..<40 {
                    let answer = try cluster.ask(.post("/cluster/snapshot").asAdmin, of: 1)
                    #expect(answer.status == 202)
                }
                // The backup needs a snapshot that includes this hold.
                #expect(try cluster.persist(sale.hold(["S-A-1"], key: "a")).status == 201)
                let backup = try cluster.ask(
                    .get("/cluster/backup").asAdmin, of: 1, timeout: .seconds(110))
                #expect(backup.status == 200)
                let made = try cluster.metric("holdfast_snapshots_made_total", of: 1) ?? 0
                #expect((1...2).contains(made))
            }
        }

        /// Stores more than the sockets and the node buffer for a client that doesn't read.
        private func fill(_ cluster: TestCluster) throws {
            let name = String(repeating: "x", count: 40)
            let rows = (0..<30).map { row in
                let seats = (0..<250).map { #""\#(name)\#($0)""# }
                return #"{"id":"\#(row)","seats":[\#(seats.joined(separator: ","))]}"#
            }
            for number in 0..<12 {
                let venue = Call.post(
                    "/venues",
                    #"{"name":"Hall","sections":[{"id":"S","name":"Stalls","rows":["#
                        + rows.joined(separator: ",") + "]}]}"
                ).asAdmin.with("Idempotency-Key", "venue \(number)")
                let answer = try cluster.persist(venue)
                #expect(answer.status == 201, "\(answer.text)")
            }
        }

        @Test func slowBackupClientsDoNotBlockOthersForever() throws {
            try withCluster(.one) { cluster in
                try fill(cluster)
                let port = cluster.files.httpPort(of: 1)
                let call = Call.get("/cluster/backup").asAdmin
                let slowClient = { try RawConversation(call, to: port, bufferBytes: 4_096) }
                let clients = [try slowClient(), try slowClient()]
                for client in clients {
                    _ = try eventually("a slow client's backup begins") {
                        client.readSome().hasPrefix("HTTP/1.1 200") ? true : nil
                    }
                }
                #expect(try cluster.ask(call, of: 1).code == "overloaded")
                let head = try eventually("somebody else gets one", within: .seconds(60)) {
                    for client in clients { _ = client.readSome() }
                    usleep(100_000)
                    // The body is too long for a test to read, and the head is enough.
                    let other = try slowClient()
                    return try eventually("an answer") {
                        let text = other.readSome()
                        return text.isEmpty ? nil : text
                    }.hasPrefix("HTTP/1.1 200") ? true : nil
                }
                #expect(head)
            }
        }
    }
}
