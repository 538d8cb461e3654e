import Foundation
import Glibc
import Primitives
import Synchronization
import SystemIO

/// The number of nodes.
enum ClusterSize: Int {
    case one = 1
    case three = 3
    case five = 5

    var nodes: ClosedRange<Int> { 1...rawValue }
}

/// The files of a cluster on this machine: the project's own examples, with this test's ports,
/// paths and keys in place of the example's.
struct ClusterFiles {
    let folder: TemporaryFolder
    let size: ClusterSize
    let ports: [UInt16]
    let clusterID: String

    static let adminKey = "admin-key-of-the-tests"
    static let webhookSecret = "webhook-secret-of-the-tests"
    static let shopKey = "shop-key-of-the-tests"

    /// - Parameters:
    ///   - settings: keys that differ from the example's, with their values as JSON.
    ///   - ports: two for each node and the provider's; free ones by default.
    init(
        _ size: ClusterSize, settings: [String: String] = [:], ports: [UInt16]? = nil
    ) throws {
        folder = try TemporaryFolder()
        self.size = size
        self.ports = try ports ?? freePorts(2 * size.rawValue + 1)
        clusterID = UUID().uuidString.filter { $0 != "-" }.lowercased()
        try folder.write(String(repeating: "c", count: 32), to: "cluster-secret")
        try folder.write(Self.webhookSecret, to: "webhook-secret")
        for node in size.nodes {
            try folder.makeFolder("node-\(node)")
            try rewrite(node, settings: settings)
        }
    }

    /// Writes a node's configuration again.
    func rewrite(_ node: Int, settings: [String: String]) throws {
        try folder.write(try configuration(of: node, settings), to: "node-\(node)/config.json")
    }

    /// Writes another configuration beside a node's own, in which some settings differ.
    func variant(of node: Int, settings: [String: String]) throws -> String {
        let name = "node-\(node)/variant.json"
        let own = try folder.text("node-\(node)/config.json")
        try folder.write(Self.applying(settings, to: own), to: name)
        return folder.file(name)
    }

    /// Makes one node dial another node at a different Raft port.
    func readdress(_ member: Int, to port: UInt16, for node: Int) throws {
        let name = "node-\(node)/config.json"
        let address = #""raft_address": "127.0.0.1:"#
        try folder.write(
            try folder.text(name).replacing(
                "\(address)\(raftPort(of: member))", with: "\(address)\(port)"),
            to: name)
    }

    /// Makes one node's configuration name no member but itself.
    func forgetOthers(of node: Int) throws {
        let name = "node-\(node)/config.json"
        let member = /\{\s*"node_id": (\d+),\s*"raft_address"[^}]*\},/
        try folder.write(
            try folder.text(name).replacing(member) { $0.1 == "\(node)" ? $0.0 : "" }, to: name)
    }

    func httpPort(of node: Int) -> UInt16 { ports[2 * node - 2] }
    func raftPort(of node: Int) -> UInt16 { ports[2 * node - 1] }
    var providerPort: UInt16 { ports[2 * size.rawValue] }

    func config(of node: Int) -> String { folder.file("node-\(node)/config.json") }
    func log(of node: Int) -> String { folder.file("node-\(node)/node.log") }
    func dataFolder(of node: Int) -> String { folder.file("node-\(node)/data") }

    /// The project's example for the node. Five nodes extend the example of three.
    private func example(of node: Int) throws -> String {
        let name = "cluster-configs/\(size == .five ? .three : size)/node-\(min(node, 3)).json"
        let text = try String(contentsOf: Self.repository.appending(path: name), encoding: .utf8)
        guard size == .five else { return text }
        let members = text.replacing(/\{\s*"node_id": 3,\s*"raft_address"[^}]*\},/) { third in
            (3...5).map { third.0.replacing("3", with: "\($0)") }.joined()
        }
        let url = #""http://holdfast-\#(node).example.net:8101""#
        return Self.applying(["node_id": "\(node)", "http_url": url], to: members)
    }

    private func configuration(of node: Int, _ settings: [String: String]) throws -> String {
        var text = try example(of: node)
        func replace(_ old: String, _ new: String) { text = text.replacing(old, with: new) }
        // Tests pay by card, which the examples for several machines don't offer.
        replace(
            #"{ "kind": "own" }"#,
            """
            {
                    "kind": "simulated",
                    "url": "http://127.0.0.1:10100",
                    "webhook_secret_file": "webhook-secret",
                }
            """)
        // This precedes the other ports, because a node may be given the one that is replaced here.
        replace("127.0.0.1:10100", "127.0.0.1:\(providerPort)")
        for member in size.nodes {
            replace("holdfast-\(member).example.net:8101", "127.0.0.1:\(httpPort(of: member))")
            replace("holdfast-\(member).example.net:9101", "127.0.0.1:\(raftPort(of: member))")
        }
        for host in ["0.0.0.0", "127.0.0.1"] {
            replace("\(host):8101", "127.0.0.1:\(httpPort(of: node))")
            replace("\(host):9101", "127.0.0.1:\(raftPort(of: node))")
        }
        replace(String(repeating: "0", count: 63) + "0", digest(Self.adminKey))
        replace(String(repeating: "0", count: 63) + "1", digest(Self.shopKey))
        replace("\"\(String(repeating: "0", count: 32))\"", "\"\(clusterID)\"")
        replace("\"/var/lib/holdfast\"", "\"data\"")
        replace("\"/etc/holdfast/", "\"../")
        for secret in ["cluster-secret", "webhook-secret"] {
            replace("\"\(secret)\"", "\"../\(secret)\"")
        }
        // Tests make calls faster than the limits allow.
        text = text.replacing(/\ +"limits": \[[^\]]*\],\n/, with: "")
        precondition(!text.contains("example.net"), "a name is left in node \(node)'s example")
        let usual = [
            // A test needn't preallocate 64 MiB for each node.
            "log_segment_bytes": "1048576",
            // A successful payment is reported by its commit, however slow the machine is.
            "commit_patience_ms": "30000",
            // There is no load balancer to wait for.
            "shutdown_delay_ms": "0",
        ]
        return Self.applying(usual.merging(settings) { $1 }, to: text)
    }

    private static func applying(_ settings: [String: String], to text: String) -> String {
        settings.reduce(text) { setting($1.key, to: $1.value, in: $0) }
    }

    /// Replaces a key's line at the top level, or adds one before the end. An empty value removes
    /// the line.
    private static func setting(_ key: String, to value: String, in text: String) -> String {
        var lines = text.split(separator: "\n", omittingEmptySubsequences: false)
        let line = Substring("    \"\(key)\": \(value),")
        if let index = lines.firstIndex(where: { $0.hasPrefix("    \"\(key)\":") }) {
            precondition(lines[index].hasSuffix(","), "\(key) has more than a line")
            lines.replaceSubrange(index...index, with: value.isEmpty ? [] : [line])
        } else if value.isEmpty {
            return text
        } else if let end = lines.lastIndex(of: "}") {
            lines.insert(line, at: end)
        }
        return lines.joined(separator: "\n")
    }

    private func digest(_ key: String) -> String {
        Hex.encode(SHA256.digest(Array(key.utf8)).bytes)
    }

    static let repository = URL(filePath: #filePath).deletingLastPathComponent()
        .deletingLastPathComponent().deletingLastPathComponent().deletingLastPathComponent()
        .deletingLastPathComponent()
}

/// Ports that this process has given to one of its tests.
private let givenPorts = Mutex<Set<UInt16>>([])

/// Unused ports below the kernel's ephemeral range, so that a restarted node finds its port free.
/// No port is returned twice, because another test's node may not be listening on it yet. A port is
/// probed without listening, because a program that another test starts at that moment shares the
/// socket until it runs, and a listener would block the port.
func freePorts(_ count: Int) throws -> [UInt16] {
    var ports: Set<UInt16> = []
    while ports.count < count {
        let port = UInt16.random(in: 10_000..<32_000)
        guard givenPorts.withLock({ $0.insert(port).inserted }) else { continue }
        guard let socket = try? loopbackSocket(port, bind) else { continue }
        close(socket)
        ports.insert(port)
    }
    return ports.sorted()
}

extension SocketAddress {
    static func loopback(_ port: UInt16) -> SocketAddress { .ipv4(0x7F00_0001, port: port) }
}
