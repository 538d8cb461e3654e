import Foundation
import HTTPProtocol
import Primitives
import Testing

// A node that was away for so long that the others' logs no longer have what it missed.

extension ClusterTests {
    @Suite struct SnapshotTests {
        /// The smallest possible log, cut as early as possible.
        private static let settings = [
            "log_segment_bytes": "65536", "log_retention_seconds": "0",
        ]

        /// The fate of the node's disk while it is away.
        private enum Disk: CaseIterable {
            case kept
            case lost
            case damaged
        }

        private func applyFate(_ disk: Disk, _ node: Int, _ files: ClusterFiles) throws {
            let folder = files.dataFolder(of: node)
            switch disk {
            case .kept: break
            case .lost:
                try FileManager.default.removeItem(atPath: folder)
                let made = try Program.run(["init", "--config", files.config(of: node)])
                #expect(made.exitCode == 0, "\(made.errors)")
            case .damaged: try DamagedFilesTests.flipBit(ofLogIn: folder)
            }
        }

        /// Each venue adds a layout of about 30 KB to the log.
        private func importVenues(_ range: Range<Int>, _ cluster: TestCluster) throws {
            for number in range {
                let rows = (0..<40).map { row in
                    let seats = (0..<60).map { #""seat \#(number) \#($0)""# }
                    return #"{"id":"\#(row)","seats":[\#(seats.joined(separator: ","))]}"#
                }
                let venue = Call.post(
                    "/venues",
                    #"{"name":"Hall","sections":[{"id":"S","name":"Stalls","rows":["#
                        + rows.joined(separator: ",") + "]}]}"
                ).asAdmin.with("Idempotency-Key", "venue \(number)")
                #expect(try cluster.persist(venue).status == 201)
            }
        }

        /// Waits until no running node's log has the entry.
        private func awaitCut(beyond index: Int64, _ cluster: TestCluster) throws {
            var number = 0
            _ = try eventually("the log is cut beyond \(index)") {
                try importVenues(number..<number + 1, cluster)
                number += 1
                return try cluster.runningNodes.allSatisfy { node in
                    try cluster.metric("holdfast_wal_first_index", of: node)
                        .map { Int64($0) > index } ?? false
                } ? true : nil
            }
        }

        @Test(arguments: Disk.allCases)
        private func laggingNodeInstallsASnapshotAndSells(_ disk: Disk) throws {
            try withCluster(.three, .late, settings: Self.settings) { cluster in
                let leader = try cluster.awaitReady()
                let sale = try Sale(in: cluster)
                #expect(try cluster.persist(sale.hold(["S-A-1"], key: "a")).status == 201)
                // Waits for the feature level that keys need. It can't rise while a node is away.
                _ = try cluster.issue("first", "seller")
                let away = cluster.followers(of: leader)[0]
                try cluster.kill([away])
                let others = cluster.nodes.filter { $0 != away }
                try cluster.awaitReady(others)
                let held = try cluster.persist(sale.hold(["S-A-2"], key: "b"))
                let key = try cluster.issue("till", "seller").text
                let index = try cluster.status(others[0]).commitIndex
                try awaitCut(beyond: index, cluster)
                try applyFate(disk, away, cluster.files)
                try cluster.start(away)
                try cluster.awaitReady()
                let messages = try cluster.messages(of: away)
                #expect(messages.contains("snapshot installed"))
                #expect(
                    messages.contains { $0.hasPrefix("files are damaged") } == (disk == .damaged))
                #expect(try cluster.digestsWhenEqual(Array(cluster.nodes)).count == 1)
                #expect(try sale.taken(at: away) == ["S-A-1", "S-A-2"])
                #expect(
                    try cluster.persist(.get("/changes").key(key), startingAt: away).status == 200)
                _ = try eventually("it votes") {
                    try cluster.status(away).role == "follower" ? true : nil
                }
                // The node counts for the majority: with one other, it loses nothing.
                try cluster.lead(away)
                try cluster.kill([others[0]])
                try cluster.awaitReady()
                let hold = try #require(held["hold_id"]?.text)
                #expect(try cluster.persist(sale.read(hold)).status == 200)
                #expect(try cluster.persist(sale.hold(["S-A-2"], key: "c")).status == 409)
                #expect(try cluster.persist(sale.hold(["S-A-3"], key: "d")).status == 201)
                // It also restarts from the installed snapshot.
                try cluster.kill([away])
                try cluster.start(away)
                try cluster.awaitReady()
                #expect(try sale.taken(at: away) == ["S-A-1", "S-A-2", "S-A-3"])
            }
        }
    }
}
