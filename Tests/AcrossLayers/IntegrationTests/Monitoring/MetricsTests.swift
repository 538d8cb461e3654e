import Glibc
import HTTPProtocol
import Testing

// Metrics whose values come from other threads, nodes or processes.

extension ClusterTests {
    @Suite struct MetricsTests {
        @Test func metricsReportPeers() throws {
            try withCluster(.three) { cluster in
                let leader = try cluster.awaitReady()
                for node in cluster.nodes {
                    try cluster.awaitMetric("holdfast_peers_connected", of: node, toBe: 2)
                    for name in ["frames_sent", "frames_received", "sent_bytes", "received_bytes"] {
                        let count = try cluster.metric("holdfast_peer_\(name)_total", of: node)
                        #expect(try #require(count) > 0, "\(name)")
                    }
                    #expect(
                        try cluster.metric("holdfast_peer_frames_malformed_total", of: node) == 0)
                }
                let losses = [
                    "connections_lost_total", "dials_failed_total",
                    #"frames_dropped_total{reason="not_connected"}"#,
                ].map { "holdfast_peer_\($0)" }
                let before = try losses.map {
                    try #require(try cluster.metric($0, of: leader))
                }
                try cluster.kill([cluster.followers(of: leader)[0]])
                try cluster.awaitMetric("holdfast_peers_connected", of: leader, toBe: 1)
                for (series, count) in zip(losses, before) {
                    _ = try eventually("\(series) rises") {
                        try #require(try cluster.metric(series, of: leader)) > count ? true : nil
                    }
                }
            }
        }

        @Test func metricsReportTheProcess() throws {
            try withCluster(.one) { cluster in
                try cluster.awaitReady()
                let resident = try cluster.metric("process_resident_memory_bytes", of: 1) ?? 0
                let virtual = try cluster.metric("process_virtual_memory_bytes", of: 1) ?? 0
                #expect(resident > 1 << 20 && resident < virtual)
                let open = try cluster.metric("process_open_fds", of: 1) ?? 0
                let limit = try cluster.metric("process_max_fds", of: 1) ?? 0
                #expect(open > 10 && open < limit)
                let size = try cluster.metric("holdfast_disk_size_bytes", of: 1) ?? 0
                #expect(try cluster.metric("holdfast_disk_free_bytes", of: 1) ?? 0 <= size)
            }
        }

        @Test func metricsReportTheLog() throws {
            try withCluster(.one, settings: ["log_segment_bytes": "65536"]) { cluster in
                try cluster.awaitReady()
                #expect(try cluster.metric("holdfast_wal_segments", of: 1) == 1)
                let before = try #require(try cluster.metric("holdfast_wal_bytes", of: 1))
                #expect((1..<65_536).contains(before))
                let seats = (1...10_000).map { #""seat \#($0)""# }.joined(separator: ",")
                let venue = Call.post(
                    "/venues",
                    #"{"name":"Hall","sections":[{"id":"S","name":"S","rows":"#
                        + #"[{"id":"A","seats":[\#(seats)]}]}]}"#)
                let key = venue.asAdmin.with("Idempotency-Key", "venue")
                #expect(try cluster.persist(key).status == 201)
                _ = try eventually("the log has more files") {
                    let segments = try cluster.metric("holdfast_wal_segments", of: 1)
                    return try #require(segments) > 1 ? true : nil
                }
                #expect(try #require(try cluster.metric("holdfast_wal_bytes", of: 1)) > 65_536)
            }
        }

        @Test(.enabled(if: Program.sqlite3 != nil, "sqlite3 is not installed"))
        func metricsReportAReaderThatBlocksACheckpoint() throws {
            // Files are checkpointed in turn, one every half second.
            try withCluster(.one, settings: ["shards": "1"]) { cluster in
                try cluster.awaitReady()
                let sale = try Sale(in: cluster)
                let held = #"holdfast_sqlite_wal_held{shard="system"}"#
                _ = try eventually("the file has been checkpointed") {
                    let bytes = try cluster.metric(
                        #"holdfast_sqlite_wal_bytes{shard="system"}"#, of: 1)
                    return try #require(bytes) > 0 ? true : nil
                }
                #expect(try cluster.metric(held, of: 1) == 0)
                let reader = try Reader(of: "system", cluster)
                // Any write records the applied index in every file.
                #expect(try cluster.persist(sale.hold(["S-A-1"], key: "k")).status == 201)
                try cluster.awaitMetric(held, of: 1, toBe: 1)
                try reader.end()
                try cluster.awaitMetric(held, of: 1, toBe: 0)
            }
        }

        @Test func metricsReportUnansweredProviderCalls() throws {
            try withCluster(.one) { cluster in
                try cluster.awaitReady()
                try cluster.startProvider()
                let sale = try Sale(in: cluster)
                let held = try cluster.persist(sale.hold(["S-A-1"], key: "k"))
                cluster.pauseProvider()
                let commit = sale.purchase(try #require(held["hold_id"]?.text), key: "pay")
                let deaf = try RawConversation(commit, to: cluster.files.httpPort(of: 1))
                let series = #"holdfast_queue_depth{queue="payments"}"#
                try cluster.awaitMetric(series, of: 1, toBe: 1)
                withExtendedLifetime(deaf) {}
                cluster.resumeProvider()
                _ = try eventually("the payment is settled") {
                    try cluster.send(sale.read(try #require(held["hold_id"]?.text)), to: 1)[
                        "status"]?.text == "booked" ? true : nil
                }
                try cluster.awaitMetric(series, of: 1, toBe: 0)
            }
        }
    }
}

/// An `sqlite3` shell in the middle of a read transaction.
private final class Reader {
    private let process: ChildProcess
    private let gate: String

    /// Returns once the transaction has begun.
    init(of shard: String, _ cluster: TestCluster) throws {
        let tool = try #require(Program.sqlite3)
        let folder = cluster.files.folder
        gate = folder.file("gate")
        #expect(mkfifo(gate, 0o600) == 0)
        let file = "\(cluster.files.dataFolder(of: 1))/shards/\(shard).sqlite"
        // The wait at the gate times out, in case the test never opens it.
        process = try ChildProcess(
            tool,
            [
                "-readonly", file, "BEGIN", "SELECT applied_index FROM meta",
                ".shell echo reads; timeout 60 cat '\(gate)'",
            ],
            output: folder.file("reader"), errors: folder.file("reader-errors"))
        _ = try eventually("the reader reads") {
            try folder.text("reader").hasPrefix("reads") ? true : nil
        }
    }

    func end() throws {
        let descriptor = open(gate, O_WRONLY)
        close(descriptor)
        #expect(try process.wait() == .exited(0))
    }
}
