import API
import CommandSupport
import Daemons
import HTTPProtocol
import NodeDirectory
import Primitives
import SystemIO

/// The contents of a site's folder, and where they go on the machines.
struct SiteFiles {
    /// Each installation adds a line to this file, so a folder that is outdated lacks some.
    static let history = "installations"
    /// Exists once the cluster has begun.
    static let opened = "opened"
    /// Ends the names of the backups' folders off site. A restore with new secrets renews it.
    static let copySuffix = "copy-suffix"
    /// Counts the installations that have changed the API keys.
    static let keysVersion = "keys-version"
    static let backupSettings = "backup/holdfast-backup/settings"
    static let webhookSettings = "webhooks/holdfast-webhooks/settings"
    static let webhookSecret = "webhooks/holdfast-webhooks/secret"
    static let nginxSites = "edge" + Machine.nginxSites

    /// The folder's path, for messages.
    let name: String
    var files: Files

    subscript(path: String) -> [UInt8]? {
        get { files[path] }
        set { files[path] = newValue }
    }

    /// Nil if the site has no edge.
    var domain: String? { files["edge/domain"]?.asText.filter { !$0.isWhitespace } }

    /// The ids of its folders `node-N`, in ascending order. Some may have yet to join.
    var nodeIDs: [Int] {
        files.keys.filter { $0.hasPrefix("node-") && $0.hasSuffix("/holdfast/node.json") }
            .compactMap { Int($0.dropFirst("node-".count).prefix { $0 != "/" }) }.sorted()
    }

    static func configuration(of id: Int) -> String { "node-\(id)/holdfast/node.json" }

    func text(of id: Int) throws(CommandError) -> ConfigurationText {
        let path = Self.configuration(of: id)
        return try ConfigurationText(files[path] ?? [], at: "\(name)/\(path)")
    }

    /// The first node's file lists the members, and each node's own file has its address.
    func members(adding newNode: Int?) throws(CommandError) -> [SiteMember] {
        let listed = try text(of: nodeIDs.first ?? 1).settings.list("members").compactMap(\.nodeID)
        var members: [SiteMember] = []
        for id in Set(listed + [newNode].compactMap(\.self)).sorted() {
            guard let url = try text(of: id).settings["http_url"]?.text?.withoutTrailingSlashes,
                let host = HTTPURL(url)?.host
            else { throw CommandError("\(name)/\(Self.configuration(of: id)) has no http_url") }
            // A new node may take over the address of the member that it replaces.
            guard id == newNode || !members.contains(where: { $0.host == host && $0.id != newNode })
            else { throw CommandError("each node of \(name) needs a machine of its own") }
            members.append(SiteMember(id: id, url: url, host: host))
        }
        guard !listed.isEmpty else { throw CommandError("\(name) lists no members") }
        return members
    }

    /// Where the folder has a machine's file. Nil if the file belongs to the machine alone.
    func place(of path: String, on id: Int) -> String? {
        guard path != Machine.foundingRecord, path != Machine.keysVersion,
            let (folder, place) = places(on: id).first(where: { path.hasPrefix($0.folder) })
        else { return nil }
        let file = place + path.dropFirst(folder.count)
        return path == Machine.remote && files[file] == nil ? nil : file
    }

    private func places(on id: Int) -> [(folder: String, place: String)] {
        [
            (Service.node.folder, "node-\(id)/holdfast/"),
            (Service.payments.folder, "node-\(id)/holdfast-payments/"),
            (Service.backup.folder, "backup/holdfast-backup/"),
            (Service.webhooks.folder, "webhooks/holdfast-webhooks/"),
        ] + (files["edge/domain"] == nil ? [] : [(Machine.nginxSites, Self.nginxSites)])
    }

    /// The files that a node's machine should have, by their paths there.
    func machineFiles(of id: Int) -> Files {
        var result = Files()
        for (folder, place) in places(on: id) {
            for (name, bytes) in files.below(place) {
                let isSite = name == "holdfast" || name == "holdfast-redirect"
                guard folder == Machine.nginxSites ? isSite : name.first != ".",
                    !name.utf8.contains(UInt8(ascii: "/"))
                else { continue }
                result[folder + name] = bytes
            }
        }
        result[Machine.keysVersion] = files[Self.keysVersion]
        // Each machine copies its backup to a folder of its own at the remote.
        let suffix = files[Self.copySuffix]?.asText.filter { !$0.isWhitespace } ?? ""
        result[Service.backup.settings] = result[Service.backup.settings].map {
            ServiceSettings($0).adding("--machine node-\(id)\(suffix)", before: "--follow")
        }
        return result
    }

    /// The files of a node's /etc/holdfast, changed so that they work in any other folder.
    /// - Parameter dataFolder: replaces `data_dir`.
    func movableFiles(of id: Int, dataFolder: String = Machine.dataFolder) -> Files {
        var result = files.below("node-\(id)/holdfast/")
        result["node.json"] = result["node.json"].map { bytes in
            let text = bytes.asText.replacing("\"\(Service.node.folder)", with: "\"")
                .replacing("\"\(Machine.dataFolder)/\"", with: "\"\(dataFolder)\"")
                .replacing("\"\(Machine.dataFolder)\"", with: "\"\(dataFolder)\"")
            return Array(text.utf8)
        }
        return result
    }

    // MARK: checks

    /// Reads a node's settings as the node would. Only its machine can check a secret that is
    /// outside /etc/holdfast.
    func configuration(of id: Int) throws(CommandError) -> NodeConfiguration {
        let place = "node-\(id)/holdfast/"
        do {
            return try NodeConfiguration(file: Service.node.settings) { path throws(DiskError) in
                let file = path.dropFirst(Service.node.folder.count)
                guard path.hasPrefix(Service.node.folder), !file.contains("/") else {
                    return Array("the unknown secret in \(path)".utf8)
                }
                guard let bytes = files[place + file] else {
                    throw DiskError(operation: "open", path: path, errno: DiskError.noSuchFile)
                }
                return bytes
            }
        } catch {
            throw CommandError("\(error)".replacing(Service.node.folder, with: "\(name)/\(place)"))
        }
    }

    /// Throws if one of these members' nodes or programs would refuse its settings.
    func check(_ members: [SiteMember]) throws(CommandError) {
        var firstKeys: Set<Digest256>?
        for member in members {
            let configuration = try configuration(of: member.id)
            guard configuration.nodeID.rawValue == member.id else {
                throw CommandError(
                    "\(name)/\(Self.configuration(of: member.id)) has another node_id")
            }
            // A node that was added between `new-key` and the next installation lacks the new key.
            let keys = Set(configuration.api.keys.map(\.digest))
            guard keys == firstKeys ?? keys else {
                throw CommandError(
                    "nodes \(members[0].id) and \(member.id) have different api_keys in \(name). "
                        + "Give each node.json there the newest list")
            }
            firstKeys = keys
        }
        try check(Self.backupSettings, of: BackupCommand.command, with: BackupCommand.check)
        try check(Self.webhookSettings, of: WebhookCommand.command) { arguments in
            try WebhookCommand.check(arguments) { place(of: $0, on: 0).flatMap { files[$0] } }
        }
    }

    private func check(
        _ path: String, of command: Subcommand, with checkValues: (ParsedArguments) throws -> Void
    ) throws(CommandError) {
        guard let bytes = files[path] else { return }
        var defaults = ClusterDefaults { _ in nil }
        do {
            try checkValues(command.parse(ServiceSettings(bytes).arguments, &defaults))
        } catch {
            throw CommandError("\(name)/\(path): \(error)")
        }
    }
}

extension JSONValue {
    /// The `node_id` of a configuration, or of one of its `members`.
    var nodeID: Int? {
        self["node_id"].flatMap { $0.integer ?? $0.text.flatMap { Int64($0) } }.map(Int.init)
    }
}
