import CommandSupport
import HTTPProtocol
import SystemIO

/// Updates the folder that `holdfast new-cluster` wrote after the cluster's members have changed.
///
/// Only the members' ids come from the cluster. Their addresses come from the nodes' own files in
/// the folder. Otherwise, somebody with an operator's API key could change an address, and so
/// receive other programs' API keys.
struct SiteMembers {
    /// An element of `members`.
    private struct Member {
        let id: Int
        let raftAddress: String
        let url: String
        /// Without brackets.
        let host: String

        init?(_ entry: JSONValue) {
            guard let id = entry.nodeID, let raftAddress = entry["raft_address"]?.text,
                let url = entry["http_url"]?.text, let host = HTTPURL(url)?.host
            else { return nil }
            self.id = id
            self.raftAddress = raftAddress
            self.url = url
            self.host = host
        }
    }

    private let folder: SiteFolder
    private var configurations: [ConfigurationText] = []
    private var members: [Member] = []
    /// The members that any file lists, also former ones.
    private var listed: [Member] = []

    /// Changes nothing yet. Throws if the folder can't describe these members.
    init(_ ids: [String], ofCluster cluster: String, in folder: SiteFolder) throws(CommandError) {
        self.folder = folder
        for id in Set(ids.compactMap { Int($0) }).sorted() {
            let path = folder.configuration(of: id)
            guard FileSystem.exists(path) else {
                throw CommandError(
                    "\(path) is missing. Copy it there, with the other files in that node's "
                        + "/etc/holdfast. With groups, --dir must be the group's folder")
            }
            let configuration = try ConfigurationText(path: path)
            let entries = configuration.settings.list("members").compactMap(Member.init)
            guard let member = entries.first(where: { $0.id == id }) else {
                throw CommandError("`members` in \(path) lacks node \(id) itself")
            }
            configurations.append(configuration)
            members.append(member)
            listed += entries
        }
        // One match is enough. A restore gives the cluster a new id, and the folder may have it
        // only for members that were added since.
        guard configurations.contains(where: { $0.settings["cluster_id"]?.text == cluster }) else {
            throw CommandError(
                "\(folder.path) is not the folder of cluster \(cluster). After a restore, correct "
                    + "its `cluster_id`")
        }
    }

    /// Rewrites the folder. The configurations come last, because a repeated command needs the
    /// former addresses in them.
    func write() throws {
        let former = listed.filter { old in !members.contains { $0.url == old.url } }
        let addresses = AddressChange(from: former.map(\.url), to: members.map(\.url))
        let programs =
            ["backup/holdfast-backup", "webhooks/holdfast-webhooks"]
            + members.map { "node-\($0.id)/holdfast-payments" }
        for path in programs.flatMap(folder.files)
        where path.split(separator: "/").last?.hasPrefix("settings") == true {
            try rewrite(path, addresses.applied(toArguments:))
        }
        for path in folder.files(in: "edge/etc/nginx/sites-available") {
            try rewrite(path, addresses.applied(toUpstreams:))
        }
        try retireFolders()
        for var configuration in configurations {
            let entries = members.map {
                let entry = NewCluster.Node.entry(
                    id: $0.id, raftAddress: $0.raftAddress, url: $0.url)
                return "\n" + entry.dropLast(",\n".count)
            }
            configuration.edit("members", removing: { _ in true }, adding: entries)
            trustMembers(in: &configuration, insteadOf: former)
            try SiteFolder.write(configuration.bytes, to: configuration.path)
        }
    }

    /// Updates `trusted_proxies`. Members' addresses are added, because each member's machine may
    /// run a proxy. Former members' addresses are removed, because they may go to a stranger.
    private func trustMembers(in configuration: inout ConfigurationText, insteadOf former: [Member])
    {
        let hosts = Set(members.map(\.host).filter(NewCluster.isAddress))
        let gone = Set(former.map(\.host)).subtracting(hosts).subtracting(["127.0.0.1"])
        let trusted = configuration.settings.list("trusted_proxies").compactMap(\.text)
        configuration.edit(
            "trusted_proxies", removing: { gone.contains($0.text ?? "") },
            adding: hosts.subtracting(trusted).sorted().map { " \"\($0)\"" })
    }

    /// Renames the folders of former members to `removed-node-N`. The folder of a node that has yet
    /// to join stays, unless it has the lowest id, and so would be taken for `firstConfiguration`.
    private func retireFolders() throws {
        var disk = PosixDisk()
        for id in folder.nodeIDs where !members.contains(where: { $0.id == id }) {
            guard listed.contains(where: { $0.id == id }) || members.allSatisfy({ $0.id > id })
            else { continue }
            var target = "\(folder.path)/removed-node-\(id)"
            while FileSystem.exists(target) { target += "-again" }
            try disk.rename("\(folder.path)/node-\(id)", to: target)
        }
    }

    private func rewrite(_ path: String, _ change: (String) -> String) throws {
        let text = String(decoding: try readFile(path), as: UTF8.self)
        try SiteFolder.write(Array(change(text).utf8), to: path)
    }
}

/// A folder that `holdfast new-cluster` has written. The commands that change members or keys keep
/// it up to date, and `holdfast-install` copies it to the machines.
struct SiteFolder {
    let path: String

    init(_ path: String) { self.path = path.withoutTrailingSlashes }

    /// The ids of its folders `node-N`, in ascending order. Some may have yet to join.
    var nodeIDs: [Int] { numbers(after: "node-") }

    /// The folders of its groups, if it has several.
    var groups: [SiteFolder] { numbers(after: "group-").map { SiteFolder("\(path)/group-\($0)") } }

    func configuration(of id: Int) -> String { "\(path)/node-\(id)/holdfast/node.json" }

    /// The configuration of the node with the lowest id. Its `members` are taken as the cluster's.
    var firstConfiguration: String { configuration(of: nodeIDs.first ?? 1) }

    /// The paths of the files in one of its folders. Empty if there is no such folder.
    func files(in folder: String) -> [String] {
        FileSystem.names(in: "\(path)/\(folder)").map { "\(path)/\(folder)/\($0)" }
            .filter(FileSystem.isFile)
    }

    /// Replaces a file in one step.
    static func write(_ bytes: [UInt8], to path: String) throws {
        guard (try? readFile(path)) != bytes else { return }
        let parts = path.split(separator: "/", omittingEmptySubsequences: false)
        var disk = PosixDisk()
        try disk.writeFile(
            String(parts.last ?? ""), in: parts.dropLast().joined(separator: "/"), bytes)
    }

    private func numbers(after prefix: String) -> [Int] {
        FileSystem.names(in: path).filter { $0.hasPrefix(prefix) }
            .compactMap { Int($0.dropFirst(prefix.count)) }.sorted()
    }
}
