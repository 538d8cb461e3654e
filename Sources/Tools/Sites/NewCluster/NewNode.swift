import API
import CommandSupport
import HTTPProtocol
import NodeDirectory
import Primitives
import Raft
import SystemIO

/// Builds the files that `holdfast new-node` writes for a further member of a running cluster. It
/// copies the settings and secrets of an existing member, the `template`.
struct NewNode {
    let node: NewCluster.Node
    let template: NodeConfiguration
    /// The paths start at the node's folder.
    private(set) var files: [(path: String, bytes: [UInt8])] = []

    private static let ownSettings: Set = [
        "cluster_id", "node_id", "data_dir", "http_listen", "raft_listen", "http_url", "members",
    ]
    private static let configurationPath = "holdfast/node.json"

    init(_ node: NewCluster.Node, like path: String) throws {
        self.node = node
        template = try NodeConfiguration(file: path)
        try checkIDAndAddressesAreFree()
        let original = try JSONValue(parsing: try readFile(path), dialect: .configuration)
        let text = configuration(with: copyingSecrets(of: original))
        let record = DataDirectory(of: template).foundingRecord
        files.append((Self.configurationPath, Array(text.utf8)))
        // This file says that the cluster has begun, so `holdfast init` won't found it again.
        files.append((Self.configurationPath + ".began", Array(record.utf8)))
        if needsPaymentProgram { try copyPaymentProgram() }
    }

    private func checkIDAndAddressesAreFree() throws(CommandError) {
        let own = [node.address, node.raftAddress].map { "http://\($0)" }.map(Self.endpoint)
        for member in template.members {
            guard member.id.rawValue != node.id else {
                throw CommandError(
                    "the id \(node.id) is taken in \(template.file); choose one that was never used"
                )
            }
            let taken = [member.httpURL, "http://\(member.raftAddress)"].map(Self.endpoint)
            if !takesOverAddress(member), let endpoint = taken.first(where: own.contains) {
                throw CommandError(
                    "\(endpoint) is taken by node \(member.id) in \(template.file); choose another "
                        + "address or port")
            }
        }
    }

    /// Whether the new node has this member's address. That is allowed, because a dead machine may
    /// have been set up again, and the template's list doesn't show who has left since.
    private func takesOverAddress(_ member: MemberAddress) -> Bool {
        member.id != template.nodeID && Self.endpoint(member.httpURL) == Self.endpoint(node.url)
    }

    // MARK: where it runs

    private static func host(_ url: String) -> String {
        let host = HTTPURL(url)?.host.lowercased() ?? ""
        return host == "localhost" ? "127.0.0.1" : host
    }

    private static func endpoint(_ url: String) -> String {
        "\(host(url)):\(HTTPURL(url)?.port ?? 0)"
    }

    static func isLoopback(_ url: String) -> Bool {
        let host = host(url)
        return SocketAddress(host.contains(":") ? "[\(host)]:0" : "\(host):0")?.isLoopback == true
    }

    /// Whether the new node shares the template's machine. If so, its data is beside its
    /// configuration.
    var isLocal: Bool {
        Self.isLoopback(node.url) || Self.host(node.url) == Self.host(template.httpURL)
    }

    /// Whether the new machine needs its own payment program, because the template calls a real
    /// provider's program on loopback.
    var needsPaymentProgram: Bool {
        !isLocal && template.payments.provider != .simulated
            && template.payments.url.map(Self.isLoopback) == true
    }

    var hasPaymentProgram: Bool { files.contains { $0.path == "holdfast-payments/settings" } }

    // MARK: files

    private var templateFolder: String {
        template.file.lastIndex(of: "/").map { String(template.file[..<$0]) } ?? "."
    }

    private func configuration(with original: JSONValue) -> String {
        guard case .object(let settings) = original else {
            invariantFailure("INV-73: a checked configuration is not an object")
        }
        // `members` may list at most `votersMax` nodes, and the new one takes a place.
        let others = template.members.filter { !takesOverAddress($0) }
            .suffix(VoterSets.votersMax - 1).map {
                NewCluster.Node.entry(
                    id: Int($0.id.rawValue), raftAddress: $0.raftAddress, url: $0.httpURL)
            }
        let shared = settings.filter { !Self.ownSettings.contains($0.key) }
        let absolute = original["data_dir"]?.text.flatMap { $0.hasPrefix("/") ? $0 : nil }
        return """
            \(node.heading(by: "new-node"))
            {
                "cluster_id": "\(template.clusterID.hex)",
            \(node.ownSettings(dataDirectory: isLocal ? "data" : absolute ?? "/var/lib/holdfast"))
                // Where this node looks for the cluster until it has been added.
                "members": [
            \(others.joined())\(node.entry)    ],

                // The same as on node \(template.nodeID).
            \(shared.map { $0.value.setting($0.key) }.joined())}

            """
    }

    /// Copies the file of each setting whose key ends in `_file`.
    /// - Returns: the settings, with the names of the copies.
    private mutating func copyingSecrets(of value: JSONValue, key: String = "") -> JSONValue {
        switch value {
        case .object(let members):
            return .object(members.map { .init($0.key, copyingSecrets(of: $0.value, key: $0.key)) })
        case .array(let elements): return .array(elements.map { copyingSecrets(of: $0) })
        case .string(let path) where key.hasSuffix("_file"):
            // The template has been validated, so a file that is missing is one that no node reads.
            let source = path.hasPrefix("/") ? path : "\(templateFolder)/\(path)"
            return (try? readFile(source)).map { .string(addSecret($0, from: path)) } ?? value
        case .string, .integer, .number, .boolean, .null: return value
        }
    }

    /// Adds a copy of a secret file to `files`.
    /// - Returns: the copy's name, which no other file has.
    private mutating func addSecret(_ bytes: [UInt8], from path: String) -> String {
        // `scp holdfast/*` would leave out a hidden file.
        var name = String(path.split(separator: "/").last?.drop { $0 == "." } ?? "")
        if name.isEmpty || name.hasPrefix("node.json") { name = "secret" }
        // `writeFile` uses names that end in `.new` for its drafts.
        if name.hasSuffix(".new") { name += "-secret" }
        while let other = files.first(where: { $0.path == "holdfast/\(name)" }) {
            if other.bytes == bytes { return name }
            name += "-2"
        }
        files.append(("holdfast/\(name)", bytes))
        return name
    }

    /// Copies the payment program's files. Their folder is beside the node's, both in `/etc` and in
    /// the folder that `new-cluster` writes.
    private mutating func copyPaymentProgram() throws {
        let folder = "\(templateFolder)/../holdfast-payments"
        guard FileSystem.isFile("\(folder)/settings") else { return }
        var disk = PosixDisk(for: .reading)
        for name in try disk.list(directory: folder).sorted()
        where FileSystem.isFile("\(folder)/\(name)") {
            files.append(("holdfast-payments/\(name)", try readFile("\(folder)/\(name)")))
        }
    }
}
