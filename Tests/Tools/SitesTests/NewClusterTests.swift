import API
import CommandSupport
import NodeDirectory
import Primitives
import SystemIO
import TestSupport
import Testing

@testable import Sites

/// Nodes must accept the files that `holdfast new-cluster` writes.
struct NewClusterTests {
    private func cluster(_ argumentList: [String]) throws -> NewCluster {
        try NewCluster(ParsedArguments(argumentList, NewClusterCommand.command.syntax))
    }

    private func nodes(of argumentList: [String]) throws -> [NodeConfiguration] {
        let cluster = try cluster(argumentList)
        let files = Dictionary(
            uniqueKeysWithValues: cluster.files.map { ($0.path, Array($0.text.utf8)) })
        return try cluster.nodes.map { node in
            try NodeConfiguration(file: "node-\(node.id)/holdfast/node.json") {
                path throws(DiskError) in
                guard let bytes = files[path] else {
                    throw DiskError(operation: "open", path: path, errno: 2)
                }
                return bytes
            }
        }
    }

    @Test func threeMachinesShareAllButTheirNamesAndWhereTheyListen() throws {
        let nodes = try nodes(of: [
            "--node", "10.0.0.1", "--node", "[fd00::2]:8201", "--node=three.example",
            "--payments", "stripe", "--edge", "10.0.0.9",
        ])
        #expect(nodes.map(\.httpListen) == ["10.0.0.1:8101", "[fd00::2]:8201", "0.0.0.0:8101"])
        #expect(nodes.map(\.raftListen) == ["10.0.0.1:9101", "[fd00::2]:9201", "0.0.0.0:9101"])
        #expect(nodes[0].members.map(\.raftAddress)[2] == "three.example:9101")
        for node in nodes {
            #expect(node.members.map(\.httpURL) == nodes.map(\.httpURL))
            #expect(node.dataDirectory == "/var/lib/holdfast")
            #expect(node.clusterID == nodes[0].clusterID)
            #expect(node.clusterSecret.bytes == nodes[0].clusterSecret.bytes)
            #expect(node.api.keys == nodes[0].api.keys && node.api.keys.count == 4)
            #expect(node.callRules.trustedProxies.count == 4)
            #expect(node.payments.url == "http://127.0.0.1:10100")
            #expect(node.warnings.isEmpty)
        }
    }

    @Test(arguments: ["one/node-1", "three/node-1", "kubernetes/base/nodes/node"])
    func theExamplesHaveTheLimitsOfANewCluster(_ example: String) throws {
        func limits(_ text: String) -> Set<Substring> {
            Set(text.split(separator: "\n").filter { $0.contains(#""calls""#) })
        }
        let root = "\(#filePath)".split(separator: "/").dropLast(4).joined(separator: "/")
        let bytes = try readFile("/\(root)/cluster-configs/\(example).json")
        let own = limits(try cluster(["--node", "10.0.0.1"]).files[0].text)
        let others = limits(String(decoding: bytes, as: UTF8.self))
        // The single-node example sells to browsers by default, so it has further limits.
        #expect(example.hasPrefix("one") ? own.isSubset(of: others) : own == others)
    }

    /// Debian resolves a machine's own name to 127.0.1.1, which the other nodes can't reach.
    @Test(arguments: [("alpha", "0.0.0.0:10100"), ("10.0.0.1", "10.0.0.1:10100")])
    func theSimulatedProviderListensForAllNodes(_ host: String, _ address: String) throws {
        let cluster = try cluster(["--node", host, "--node", "beta", "--payments", "simulated"])
        let settings = cluster.files.first { $0.path.hasSuffix("/settings") }
        #expect(settings?.text.contains(" --listen \(address) ") == true)
        #expect(cluster.files[0].text.contains(#""url": "http://\#(host):10100""#))
    }

    @Test func aNodeOnLocalhostListensOnlyOnLoopback() throws {
        let node = try nodes(of: ["--node", "localhost"])[0]
        #expect([node.httpListen, node.raftListen] == ["127.0.0.1:8101", "127.0.0.1:9101"])
        #expect(
            try !cluster(["--node", "localhost"]).files.contains { $0.text.contains("0.0.0.0") })
    }

    @Test func nodesOfOneMachineKeepTheirDataApart() throws {
        let nodes = try nodes(of: (1...3).flatMap { ["--node", "127.0.0.1:810\($0)"] })
        #expect(nodes.map(\.dataDirectory) == (1...3).map { "node-\($0)/holdfast/data" })
        #expect(nodes.allSatisfy { $0.payments.url == "http://127.0.0.1:10100" })
    }

    @Test func keyFilesMatchTheConfiguredDigests() throws {
        let cluster = NewCluster(nodes: [], payments: .simulated, edges: [])
        let text = try #require(cluster.kubernetesFiles.first).text
        for file in cluster.keyFiles {
            let key = Array(file.text.utf8.dropLast())
            #expect(text.contains(Hex.encode(SHA256.digest(key).bytes)))
            #expect(!text.contains(String(decoding: key, as: UTF8.self)))
        }
    }

    @Test func existingKeysAreNeverOverwritten() throws {
        let folder = try TemporaryDirectory()
        let argumentList = ["--node", "10.0.0.1", "--dir", folder.file("cluster")]
        #expect(NewClusterCommand.command.run(argumentList) == 0)
        let key = try readFile(folder.file("cluster/admin-key"))
        #expect(NewClusterCommand.command.run(argumentList) == 1)
        #expect(try readFile(folder.file("cluster/admin-key")) == key)
        #expect(try !FileSystem.isWorldReadable(folder.file("cluster/admin-key")))
    }

    @Test(
        arguments: [
            [], ["--node", "a", "--node", "a"], ["--node", "a", "--node", "a:9101"],
            ["--node", "10.0.0.300"], ["--node", "10.0.0"], ["--node", "-x"],
            ["--node", "fd00::1"], ["--node", "a:x"],
            ["--node", "http://a"], ["--kubernetes", "--node", "a"],
            ["--node", "a", "--edge", "b"],
            ["--node", "a", "--payments", "cash"], ["--node", "a", "--node", "b"],
        ])
    func invalidNewClusterArgumentsAreRefused(_ argumentList: [String]) {
        #expect(throws: CommandError.self) { try cluster(argumentList) }
    }
}
