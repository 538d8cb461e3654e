import Foundation
import HTTPProtocol
import Primitives
import Raft
import SystemIO
import Testing
import WriteAheadLog

// Two of three disks are lost during a sale, so only the third node's data remains.

extension ClusterTests {
    @Suite struct LostMajorityTests {
        /// The remaining node doesn't know what was committed, and its shards' files are behind its
        /// log.
        @Test func everyPaidOrderIsRecoveredFromTheLastNode() throws {
            try withCluster(.three) { old in
                try old.startProvider()
                let rush = Rush(at: try Sale(in: old, rows: 8, seatsPerRow: 50))
                try rush.run(untilAcknowledged: 150)
                try old.kill(Array(old.nodes))
                try rush.awaitSilence()
                #expect(rush.orders.count > 20)

                let last = try #require(old.nodes.max { try end(of: $0, old) < end(of: $1, old) })
                let folder = old.files.dataFolder(of: last)
                try expectOrders(of: rush, restoredFrom: folder)

                try old.start(last)
                let before = try eventually("node \(last) answers") { try? old.status(last) }
                let running = try restore(try ClusterFiles(.one), from: folder)
                #expect(running.errors.contains("stop the node first"), "\(running.errors)")
                let file = old.files.folder.file("backup.tar")
                try old.files.folder.write(ClusterFiles.adminKey, to: "key")
                let backup = try Program.run([
                    "backup", "http://127.0.0.1:\(old.files.httpPort(of: last))", "--to", file,
                    "--key-file", old.files.folder.file("key"),
                ])
                #expect(backup.exitCode == 0)
                #expect(backup.errors.contains("No leader has confirmed it"), "\(backup.errors)")
                try expectOrders(of: rush, restoredFrom: file)

                // Its own files are unchanged, because the end of its log may be uncommitted.
                let after = try old.status(last)
                #expect(after.digest == before.digest && after.appliedIndex == before.appliedIndex)
                for node in old.nodes where node != last { try old.start(node) }
                try old.awaitReady()
                #expect(try old.digestsWhenEqual(Array(old.nodes)).count == 1)
            }
        }

        private func end(of node: Int, _ cluster: TestCluster) throws -> UInt64 {
            let log = try LogReader(
                disk: PosixDisk(for: .reading),
                directory: "\(cluster.files.dataFolder(of: node))/wal", identity: nil)
            defer { log.close() }
            return log.last.index.rawValue
        }

        private func restore(_ files: ClusterFiles, from source: String) throws -> Program.Result {
            try Program.run(["restore", source, "--config", files.config(of: 1), "--open"])
        }

        /// Restores a cluster of one node, and expects it to have every paid order.
        private func expectOrders(of rush: Rush, restoredFrom source: String) throws {
            let files = try ClusterFiles(.one)
            try files.folder.write(
                try files.folder.text("node-1/config.json")
                    .replacing("\"simulated\"", with: "\"none\""),
                to: "node-1/config.json")
            let made = try restore(files, from: source)
            #expect(made.exitCode == 0, "\(made.errors)")
            let new = try TestCluster(files, .byOrder)
            try new.startAll()
            let missing = try rush.orders.values.filter { order in
                let answer = try new.send(.get("/orders/\(order)"), to: 1)
                return answer["status"]?.text != "confirmed"
            }
            #expect(missing.isEmpty, "\(missing.count) of \(rush.orders.count) paid orders")
        }
    }
}
