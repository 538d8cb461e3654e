import Foundation
import Glibc
import HTTPProtocol
import Testing

// A cluster is founded once, and only on request. A service manager can't distinguish a new machine
// from an unmounted disk, because both have an empty folder.

extension ClusterTests {
    @Suite struct FoundingTests {
        /// Whether the node waits for a cluster, with no members and without founding one.
        private func waits(_ node: Int, _ cluster: TestCluster) throws -> Bool {
            let status = try eventually("node \(node) answers") {
                try? cluster.ask(.get("/cluster/status"), of: node)
            }
            return status["members"] == .array([])
        }

        private func founders(of node: Int, _ files: ClusterFiles) throws -> JSONValue? {
            let identity = "\(files.dataFolder(of: node))/identity"
            return try JSONValue(parsing: Array(try Data(contentsOf: URL(filePath: identity))))[
                "members"]
        }

        /// Units and containers run `init` before each start.
        @Test func clusterIsNotFoundedAgainOnUnmountedDisks() throws {
            try withCluster(.three) { cluster in
                let sale = try Sale(in: cluster)
                #expect(try cluster.persist(sale.hold(["S-A-1"], key: "a")).status == 201)
                let files = cluster.files
                let folders = cluster.nodes.map { files.dataFolder(of: $0) }
                let manager = FileManager.default
                // A node's storage thread writes the record, shortly after the founding or a start.
                for node in cluster.nodes {
                    _ = try eventually("node \(node) records the founding") {
                        manager.contents(atPath: "\(files.config(of: node)).began")
                    }
                }
                try cluster.kill(cluster.nodes)
                for folder in folders { try manager.moveItem(atPath: folder, toPath: "\(folder)~") }
                try cluster.initialise()
                for node in cluster.nodes { try cluster.start(node) }
                for node in cluster.nodes { #expect(try waits(node, cluster)) }
                let explicit = try Program.run([
                    "init", "--new-cluster", "--config", files.config(of: 1),
                ])
                #expect(explicit.exitCode == 1)
                #expect(explicit.errors.contains("already exists"), "\(explicit.errors)")

                try cluster.kill(cluster.nodes)
                for folder in folders {
                    try manager.removeItem(atPath: folder)
                    try manager.moveItem(atPath: "\(folder)~", toPath: folder)
                }
                try cluster.startAll()
                #expect(try sale.taken(at: 1) == ["S-A-1"])
            }
        }

        /// Runs the `init` command of the package's unit on a machine that has never had a node.
        @Test func systemdUnitDoesNotFoundACluster() throws {
            let files = try ClusterFiles(.three)
            let unit = try String(
                contentsOf: ClusterFiles.repository.appending(
                    path: "cluster-configs/systemd/holdfast.service"), encoding: .utf8)
            let line = try #require(unit.split(separator: "\n").first { $0.contains(" init ") })
            let arguments = line.split(separator: " ").dropFirst().map {
                $0 == "/etc/holdfast/node.json" ? files.config(of: 1) : String($0)
            }
            let result = try Program.run(arguments)
            #expect(result.exitCode == 0, "\(result.errors)")
            #expect(try founders(of: 1, files) == .array([]))
        }

        /// Somebody may have a copy of the unit of an earlier release.
        @Test func systemdUnitOfAnEarlierReleaseDoesNotFoundACluster() throws {
            let files = try ClusterFiles(.three)
            // systemd.exec(5): this variable names the process that the service manager started.
            let script = #"SYSTEMD_EXEC_PID=$$ exec "$0" init --config "$1""#
            let result = try Program.run(
                ["-c", script, Program.holdfast, files.config(of: 1)], of: "/bin/sh")
            #expect(result.exitCode == 0, "\(result.errors)")
            #expect(try founders(of: 1, files) == .array([]))
        }

        /// Nodes in services and pods are already running when an operator founds the cluster.
        @Test func clusterIsFoundedOnceEveryMemberIsInitialisedForIt() throws {
            let cluster = try TestCluster(ClusterFiles(.three), .bySilence)
            func initialise(_ node: Int, _ option: String) throws {
                let config = cluster.files.config(of: node)
                let result = try Program.run(["init", option, "--config", config])
                #expect(result.exitCode == 0, "\(result.errors)")
            }
            for node in cluster.nodes {
                try initialise(node, "--join")
                try cluster.start(node)
            }
            for node in cluster.nodes { #expect(try waits(node, cluster)) }
            for node in 1...2 { try initialise(node, "--new-cluster") }
            for node in 1...2 {
                _ = try eventually("node \(node) is to found a cluster") {
                    try waits(node, cluster) ? nil : true
                }
            }
            #expect(try waits(3, cluster))
            try initialise(3, "--new-cluster")
            try cluster.awaitReady()
            // Repeating the command changes nothing.
            for node in cluster.nodes { try initialise(node, "--new-cluster") }
            let sale = try Sale(in: cluster)
            #expect(try cluster.persist(sale.hold(["S-A-1"], key: "a")).status == 201)
        }
    }
}
