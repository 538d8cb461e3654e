import API
import CommandSupport
import HTTPProtocol
import NodeDirectory
import Primitives
import SystemIO

/// The part of a plan that replaces the cluster with a restored one, and deletes nothing.
///
/// The new folder and every node's data are made beside the old folder, before any machine's data
/// is moved. So the source may be on one of the machines, and a repetition no longer needs it.
extension InstallPlan {
    /// Drafts the new cluster's folder, and stops the old cluster.
    mutating func planStop(for restore: InstallRequest.Restore) throws(CommandError) {
        if let other = view.included.first(where: { $0.machine.version != request.version }) {
            throw CommandError("\(other.member.host) needs the same package as this machine")
        }
        let unsent = view.restore?.unsent ?? Set(view.members.map(\.id))
        let old = view.included.filter { unsent.contains($0.member.id) }
        warnings += restore.leftOut.map(RestoreAdvice.notice(ofLeavingOut:))
        let selling = old.filter { $0.machine.running[.node] != nil }.map(\.member.host)
        if !selling.isEmpty {
            doubts.append(
                "this stops the cluster that runs on \(selling.joined(separator: ", ")). Sales "
                    + "that the source lacks are lost until they are repaired.")
        }
        if view.restore == nil { steps.append(.saveChanges) }
        // The backups come last, so that they get the last entries.
        steps += old.map { .stop($0.member, [.node]) }
        steps += old.map { .stop($0.member, [.backup, .offsite, .webhooks]) }
        if view.restore == nil { try planDraft(for: restore) }
        for (member, machine) in old {
            view.machines[member.id]?.running = machine.running.filter {
                $0.key == .payments || $0.key == .mail
            }
        }
        if !old.isEmpty {
            for member in view.members { view.machines[member.id]?.readyURLs = [] }
        }
    }

    /// A node gets its data only once, because it must not forget its votes.
    mutating func planData() {
        guard let restore = view.restore else { return }
        if restore.draft != nil { steps.append(.dropDraft) }
        steps += view.members.filter { restore.unsent.contains($0.id) }.map { .sendData($0) }
    }

    /// The restore that this plan begins. Nil if it continues one, or restores nothing.
    var newRestore: UnfinishedRestore? {
        for case .makeData(let restore) in steps { return restore }
        return nil
    }

    private mutating func planDraft(for restore: InstallRequest.Restore) throws(CommandError) {
        let former = folder.files
        // An old machine that this command can't stop may come back.
        let renews =
            restore.asksForNewSecrets || !restore.replacements.isEmpty || !restore.leftOut.isEmpty
            || view.machines.values.contains { $0.files[Service.node.settings] == nil }
        try folder.changeMembers(for: restore)
        try renewClusterID()
        if renews { try renewSecrets() }
        // The repair comes before any webhook, so they needn't stop for it. If the cursors are lost
        // too, the shop must still hear of the restore.
        folder[SiteFiles.webhookSettings] = folder[SiteFiles.webhookSettings].map { settings in
            let rest = ServiceSettings(ServiceSettings(settings).removing("--after-restore"))
            return ServiceSettings(rest.removing("--from"))
                .adding("--after-restore continue --from restore", before: "--key-file")
        }
        noteOpening()
        let repairKey = KnownKeys.newKey { request.random(16).reduce(0) { $0 << 8 | UInt128($1) } }
        folder["repair-key"] = restore.isOpen ? nil : Array("\(repairKey)\n".utf8)
        try folder.check(view.members)
        let record = UnfinishedRestore(
            request: restore.text, draft: folder.files, formerFolder: former,
            seenDigests: Set(view.machines.values.flatMap(\.files.digests)), hasNewSecrets: renews,
            unsent: Set(view.members.map(\.id)))
        steps.append(.makeData(record))
        view.restore = record
    }

    /// Gives all nodes the same new id, so that no old node can take part.
    private mutating func renewClusterID() throws(CommandError) {
        for member in view.members {
            let data = try folder.configuration(of: member.id).dataDirectory
            guard data.withoutTrailingSlashes == Machine.dataFolder else {
                throw CommandError(
                    "the data_dir of node \(member.id) must be \(Machine.dataFolder)")
            }
        }
        let new = Hex.encode(request.random(16))
        for id in folder.nodeIDs {
            let text = try folder.text(of: id)
            guard let old = text.settings["cluster_id"]?.text else { continue }
            let renewed = text.bytes.asText.replacing("\"\(old)\"", with: "\"\(new)\"")
            folder[SiteFiles.configuration(of: id)] = Array(renewed.utf8)
        }
    }

    /// An old machine then refuses the shop's keys and tokens, the shop refuses its webhooks, and
    /// it copies its backup to a folder that the new cluster doesn't use.
    private mutating func renewSecrets() throws(CommandError) {
        for name in SiteKey.installedNames { try renewKey(name) }
        if folder[SiteFiles.webhookSecret] != nil {
            let secret = Array("whsec_\(Base64.encode(request.random(32)))\n".utf8)
            folder[SiteFiles.webhookSecret] = secret
            folder["hook-secret"] = secret
        }
        var secrets = Files()
        for member in view.members {
            let paths =
                try folder.configuration(of: member.id).secrets.map(\.file)
                + folder.tokenSecrets(of: member.id)
            for name in paths.map({ $0.replacing(Service.node.folder, with: "") }) {
                guard folder["node-\(member.id)/holdfast/\(name)"] != nil else {
                    throw CommandError(
                        "\(folder.name) lacks \(name). Put each secret beside its node.json")
                }
                secrets[name] = Array("\(Hex.encode(request.random(32)))\n".utf8)
            }
        }
        for path in folder.files.keys where path.hasPrefix("node-") {
            // The payment program has a copy of the secret with which it signs.
            let name = path.split(separator: "/").dropFirst(2).joined(separator: "/")
            folder[path] = secrets[name] ?? folder[path]
        }
        let digits = request.time.split(separator: "T").map { "-" + $0.filter(\.isNumber) }
        folder[SiteFiles.copySuffix] = Array("\(digits.joined())\n".utf8)
    }

    /// Does what `holdfast new-key` and its `--revoke-old` do together.
    private mutating func renewKey(_ name: String) throws(CommandError) {
        let files = ["\(name)-key", "\(name)/holdfast-\(name)/key"]
        guard let file = files.first(where: { folder[$0] != nil }) else { return }
        let holder = SiteKey.holder(of: name)
        let key = Hex.encode(request.random(24))
        for id in folder.nodeIDs {
            var text = try folder.text(of: id)
            try text.addKey(key, of: holder, removingOthers: true)
            folder[SiteFiles.configuration(of: id)] = text.bytes
        }
        folder["\(name)-key.revoked"] = folder[file]
        folder["\(name)-key.old"] = nil
        folder[file] = Array("\(key)\n".utf8)
    }

    /// Mail isn't part of the folder, but it names the nodes, and may use one of the folder's keys.
    func mailFiles(on machine: Machine) -> Files {
        guard let restore = request.restore, let former = view.restore?.formerFolder,
            let settings = machine.files[Service.mail.settings]
        else { return [:] }
        var text = restore.readdressed(settings).asText
        let members = (try? SiteFiles(name: "", files: former).members(adding: nil)) ?? []
        let gone = members.filter { restore.leftOut.contains($0.host) }
        if !gone.isEmpty {
            text = AddressChange(from: gone.map(\.url), to: view.members.map(\.url))
                .applied(toArguments: text)
        }
        var files = [Service.mail.settings: Array(text.utf8)]
        func key(_ bytes: [UInt8]?) -> String? { bytes?.asText.filter { !$0.isWhitespace } }
        let path = Service.mail.folder + "key"
        for name in ["seller-key", "admin-key"] where key(former[name]) == key(machine.files[path])
        {
            files[path] = folder[name]
        }
        return files
    }
}

extension InstallRequest.Restore {
    /// Changes `OLD:PORT`, `[OLD]:PORT` and `"OLD"`.
    func readdressed(_ bytes: [UInt8]) -> [UInt8] {
        var text = bytes.asText
        for (old, new) in replacements {
            let ends = ["\"", "]:"] + (old.contains(":") ? [] : [":"])
            for start in [" ", "\"", "/", "["] {
                for end in ends { text.replace(start + old + end, with: start + new + end) }
            }
        }
        return replacements.isEmpty ? bytes : Array(text.utf8)
    }
}

extension SiteFiles {
    /// The files that name the members' addresses.
    private var addressedFiles: Files {
        files.filter { path, _ in
            let isSetting = path.hasSuffix("/node.json") || path.hasSuffix("/settings")
            let isUsed = ["node-", "backup/", "webhooks/"].contains(where: path.hasPrefix)
            return isSetting && isUsed || path.hasPrefix(Self.nginxSites)
        }
    }

    /// Gives the nodes, the programs and the edge the new cluster's addresses.
    mutating func changeMembers(for restore: InstallRequest.Restore) throws(CommandError) {
        let gone = try members(adding: nil).filter { restore.leftOut.contains($0.host) }
        for member in gone { try remove(member) }
        for (path, bytes) in addressedFiles { files[path] = restore.readdressed(bytes) }
    }

    /// A machine that is left out may return with the old cluster's node and keys. If it were still
    /// listed, the edges would send it callers, and it would answer their new keys with 401.
    private mutating func remove(_ member: SiteMember) throws(CommandError) {
        let others = try members(adding: nil).filter { $0 != member }
        let change = AddressChange(from: [member.url], to: others.map(\.url))
        files = files.filter { !$0.key.hasPrefix("node-\(member.id)/") }
        for (path, bytes) in addressedFiles {
            let apply =
                path.hasPrefix(Self.nginxSites)
                ? change.applied(toUpstreams:) : change.applied(toArguments:)
            files[path] = Array(apply(bytes.asText).utf8)
        }
        for id in nodeIDs {
            var text = try text(of: id)
            text.edit("members", removing: { $0.nodeID == member.id })
            text.edit("trusted_proxies", removing: { $0.text == member.host })
            files[Self.configuration(of: id)] = text.bytes
        }
    }

    /// The files with the secrets that a node shares with the shop, for buyers' tokens.
    func tokenSecrets(of id: Int) throws(CommandError) -> [String] {
        try text(of: id).settings.list("buyer_tokens").compactMap { $0["secret_file"]?.text }
            .map { $0.replacing(Service.node.folder, with: "") }
    }
}
