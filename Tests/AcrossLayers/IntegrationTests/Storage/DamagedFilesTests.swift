import Foundation
import Glibc
import HTTPProtocol
import Testing

// Damage that a disk, or a bug in the program, may do to all nodes at once.

extension ClusterTests {
    @Suite struct DamagedFilesTests {
        /// Flips a bit in the header of the log's first file. A second call repairs it.
        static func flipBit(ofLogIn folder: String) throws {
            let log = URL(filePath: "\(folder)/wal")
            let names = try FileManager.default.contentsOfDirectory(atPath: log.path).sorted()
            let file = log.appending(path: try #require(names.first))
            var bytes = try Data(contentsOf: file)
            bytes[bytes.startIndex + 20] ^= 0x10
            try bytes.write(to: file)
        }

        /// Follows the runbook's steps under "Damaged files".
        private func putBack(_ node: Int, _ files: ClusterFiles) throws {
            let folder = files.dataFolder(of: node)
            try Self.flipBit(ofLogIn: "\(folder)/damaged")
            for name in ["identity", "wal", "shards"] {
                try FileManager.default.removeItem(atPath: "\(folder)/\(name)")
                try FileManager.default.moveItem(
                    atPath: "\(folder)/damaged/\(name)", toPath: "\(folder)/\(name)")
            }
        }

        /// No other node has its data.
        @Test func lastMemberWithDamagedFilesRefusesToStart() throws {
            try withCluster(.three) { cluster in
                try cluster.lead(1)
                for other in [2, 3] {
                    let removal = Call.delete("/cluster/members/\(other)").asAdmin
                    _ = try eventually("node \(other) is removed") {
                        try cluster.ask(removal, of: 1).status == 204 ? true : nil
                    }
                }
                let last = try cluster.process(1)
                last.signal(SIGTERM)
                try last.wait()
                try Self.flipBit(ofLogIn: cluster.files.dataFolder(of: 1))
                try cluster.start(1)
                #expect(try cluster.process(1).wait() == .exited(1))
                let logText = try String(contentsOfFile: cluster.files.log(of: 1), encoding: .utf8)
                #expect(logText.contains("No other node has this data"), "\(logText.suffix(500))")
            }
        }

        /// The node set the first files aside and reached no other node, so there may be no other
        /// copy.
        @Test func filesDamagedTwiceInARowAreBothKept() throws {
            try withCluster(.three) { cluster in
                let folder = cluster.files.dataFolder(of: 1)
                try cluster.kill(cluster.nodes)
                for _ in 0..<2 {
                    try Self.flipBit(ofLogIn: folder)
                    try cluster.start(1)
                    _ = try eventually("node 1 answers") {
                        try? cluster.send(.get("/cluster/status"), to: 1)
                    }
                    try cluster.kill([1])
                }
                let names = try FileManager.default.contentsOfDirectory(atPath: folder)
                let kept = names.filter { $0.hasPrefix("damaged") }
                #expect(kept.count == 2, "\(names)")
                for name in kept {
                    let files = try FileManager.default.contentsOfDirectory(
                        atPath: "\(folder)/\(name)/wal")
                    #expect(!files.isEmpty)
                }
            }
        }

        /// The files are intact but lack acknowledged entries, which only the leader can tell.
        @Test func rolledBackFilesAreReplacedFromTheOtherNodes() throws {
            try withCluster(.three) { cluster in
                try cluster.lead(1)
                let sale = try Sale(in: cluster)
                let folder = cluster.files.dataFolder(of: 3)
                let temporary = try TemporaryFolder()
                let names = ["wal", "shards"]
                try cluster.kill([3])
                for name in names {
                    try FileManager.default.copyItem(
                        atPath: "\(folder)/\(name)", toPath: temporary.file(name))
                }
                try cluster.start(3)
                try cluster.awaitReady()
                #expect(try cluster.persist(sale.hold(["S-A-1"], key: "a")).status == 201)
                // Node 3 may apply the entry before its disk has it, and so before it acknowledges.
                let leader = try cluster.status(1)
                _ = try eventually("the leader has node 3's acknowledgement") {
                    let members = try cluster.ask(.get("/cluster/status"), of: 1)["members"]
                    let match = members?[2]?["match_index"]?.integer ?? 0
                    return match >= leader.commitIndex ? true : nil
                }
                try cluster.kill([3])
                for name in names {
                    try FileManager.default.removeItem(atPath: "\(folder)/\(name)")
                    try FileManager.default.copyItem(
                        atPath: temporary.file(name), toPath: "\(folder)/\(name)")
                }
                // A new leader wouldn't know what node 3 has acknowledged.
                try cluster.expectLeadership(of: 1, since: leader.term)
                try cluster.start(3)
                #expect(try cluster.process(3).wait() == .exited(1))
                let message = "this node's disk has lost an entry that the node had acknowledged"
                #expect(try cluster.messages(of: 3).contains(message))
                try cluster.start(3)
                try cluster.awaitReady()
                #expect(try cluster.digestsWhenEqual(Array(cluster.nodes)).count == 1)
                #expect(FileManager.default.fileExists(atPath: "\(folder)/damaged/identity"))
            }
        }

        /// Some disks leave files like this after a power cut.
        @Test func emptyOrMissingFilesAreTreatedAsDamaged() throws {
            try withCluster(.three) { cluster in
                try cluster.lead(1)
                let folder = cluster.files.dataFolder(of: 3)
                let damages: [() throws -> Void] = [
                    {
                        for name in ["01.sqlite", "01.sqlite-wal"] {
                            try Data().write(to: URL(filePath: "\(folder)/shards/\(name)"))
                        }
                    },
                    { try FileManager.default.removeItem(atPath: "\(folder)/shards") },
                    { try FileManager.default.removeItem(atPath: "\(folder)/wal") },
                ]
                for (number, damage) in damages.enumerated() {
                    try cluster.kill([3])
                    try damage()
                    try cluster.start(3)
                    _ = try eventually("node 3 answers") {
                        try? cluster.send(.get("/cluster/status"), to: 3)
                    }
                    let log = cluster.files.log(of: 3)
                    let logText = try String(contentsOfFile: log, encoding: .utf8)
                    #expect(
                        logText.ranges(of: "files are damaged").count == number + 1, "\(logText)")
                }
            }
        }

        /// The nodes must not bootstrap the cluster again, because every seat would be free.
        @Test func damageOnAllNodesStopsTheSaleButLosesNothing() throws {
            try withCluster(.three) { cluster in
                let sale = try Sale(in: cluster)
                let held = try cluster.persist(sale.hold(["S-A-1"], key: "a"))
                let hold = try #require(held["hold_id"]?.text, "\(held.text)")
                try cluster.kill(cluster.nodes)
                for node in cluster.nodes {
                    try Self.flipBit(ofLogIn: cluster.files.dataFolder(of: node))
                    try cluster.start(node)
                }
                for node in cluster.nodes {
                    let status = try eventually("node \(node) answers") {
                        try? cluster.send(.get("/cluster/status"), to: node)
                    }
                    #expect(status["role"]?.text == "learner", "\(status.text)")
                    let identity = "\(cluster.files.dataFolder(of: node))/identity"
                    let text = try String(contentsOfFile: identity, encoding: .utf8)
                    #expect(text.contains(#""members":[]"#), "\(text)")
                }
                try cluster.kill(cluster.nodes)
                for node in [1, 2] { try putBack(node, cluster.files) }
                for node in cluster.nodes { try cluster.start(node) }
                try cluster.awaitReady()
                #expect(try cluster.persist(sale.read(hold)).status == 200)
                #expect(try cluster.persist(sale.hold(["S-A-1"], key: "b")).status == 409)
                #expect(try cluster.digestsWhenEqual(Array(cluster.nodes)).count == 1)
            }
        }
    }
}
