import CommandSupport
import HTTPProtocol

/// Decides whether the folder may be installed, and takes the machines' edits into it.
extension InstallPlan {
    /// Refuses a folder that lacks an installation which a machine has.
    ///
    /// Histories can also part. For example, one installer is interrupted after machine 1, and a
    /// second one, with another copy of the folder, leaves that machine out. Every finished
    /// installation has reached a majority, so the folder that a majority agrees with wins.
    mutating func checkHistories() throws(CommandError) {
        let ours = folder[SiteFiles.history] ?? []
        var histories = view.included.map { ($0.host, $1.copy[SiteFiles.history] ?? []) }
        let agreeing = histories.count { !$0.1.isEmpty && ours.starts(with: $0.1) }
        // A new node's machine has no history to compare with.
        if request.newNode != nil { histories.append(("this machine", view.ownHistory)) }
        for (host, theirs) in histories where !ours.starts(with: theirs) {
            let isSameSite = ours.starts(with: theirs.prefix { $0 != UInt8(ascii: "\n") })
            guard isSameSite, !theirs.starts(with: ours), agreeing >= view.majority else {
                throw CommandError(
                    "\(host) has a newer folder than \(folder.name), or that of another cluster. "
                        + "Use a copy of its \(Machine.copyFolder) instead")
            }
            doubts.append(
                "\(host) has an installation from another copy of the folder, which most machines "
                    + "never got. This undoes it, and keeps that copy in \(Machine.copyFolder).old."
            )
        }
        for (member, machine) in view.included {
            let origins = machine.journal.filter { $0.hasPrefix(InstallStep.Update.origin) }
                .map { $0.dropFirst(InstallStep.Update.origin.count) }
            guard !origins.allSatisfy(ours.asText.contains) else { continue }
            doubts.append(
                "\(member.host) has files of an interrupted installation from another copy of the "
                    + "folder. This replaces them, so take any edits from that copy.")
        }
    }

    /// Whether the webhooks' settings lack `--standby`, as in a folder from version 0.4. Each
    /// machine runs a sender, so the senders must take turns.
    var lacksStandbys: Bool {
        guard view.members.count > 1, let settings = folder[SiteFiles.webhookSettings] else {
            return false
        }
        return !ServiceSettings(settings).arguments.contains("--standby")
    }

    mutating func addStandbys() throws(CommandError) {
        let isUpgraded = view.members.allSatisfy { member in
            guard let machine = view.machines[member.id] else { return false }
            let runsOldVersion = machine.running.values.contains(where: \.isOldVersion)
            return machine.version == request.version
                && (!runsOldVersion || request.restartsOldVersions || request.restore != nil)
        }
        guard isUpgraded else {
            throw CommandError(
                "\(folder.name) is from version 0.4, and each machine would send every webhook. "
                    + "Install this package on all machines, and run holdfast-install "
                    + "\(folder.name) --restart")
        }
        folder[SiteFiles.webhookSettings] = folder[SiteFiles.webhookSettings].map(Self.withStandby)
    }

    private static func withStandby(_ settings: [UInt8]) -> [UInt8] {
        ServiceSettings(settings).adding("--standby", before: "--key-file")
    }

    /// Takes what somebody has edited in the machines' /etc into the folder.
    mutating func mergeEdits() throws(CommandError) {
        var conflicts: [String] = []
        for (member, machine) in view.included {
            // Its files would pass for edits.
            let text = try? ConfigurationText(machine.files[Service.node.settings] ?? [], at: "")
            guard text?.settings.nodeID ?? member.id == member.id else {
                throw CommandError(
                    "\(member.host) has the files of another node than \(member.id). Use an empty "
                        + "machine")
            }
            for path in machine.files.keys.sorted() {
                guard let place = folder.place(of: path, on: member.id),
                    let edited = edit(of: path, at: place, on: machine)
                else { continue }
                guard !edited.isEmpty else {
                    throw CommandError("\(path) on \(member.host) is empty. Remove it there")
                }
                let origin = "\(path) on \(member.host)"
                guard let merged = combine(edited, with: place, from: machine.copy[place]) else {
                    conflicts.append(
                        "\(origin) and \(folder.name)/\(place) differ, and can't be merged. ")
                    continue
                }
                adopt(merged, at: place, from: origin)
            }
        }
        guard conflicts.isEmpty else {
            throw CommandError(
                conflicts.joined() + "Put what you need into the files in \(folder.name), and move "
                    + "the machines' files out of /etc")
        }
    }

    /// A machine's file in the folder's form. Nil if nobody has edited it.
    private func edit(of path: String, at place: String, on machine: Machine) -> [UInt8]? {
        let (ours, base) = (folder[place], machine.copy[place])
        guard let found = machine.files[path], found != ours, found != base else { return nil }
        var edited = found
        if path == Service.backup.settings {
            edited = ServiceSettings(found).removing("--machine", start: "node-")
        } else if path.hasPrefix(Machine.nginxSites) {
            edited = unfitted(found, like: base ?? ours ?? [])
        }
        guard edited != ours, edited != base else { return nil }
        // An interrupted run may have converted only the folder of a site of version 0.4.
        if path == Service.webhooks.settings, Self.withStandby(found) == ours { return nil }
        let known = machine.journal.union(view.restore?.seenDigests ?? [])
        return known.contains(Files.digest(of: found, at: path)) ? nil : edited
    }

    private func combine(_ edited: [UInt8], with place: String, from base: [UInt8]?) -> [UInt8]? {
        guard folder[place] != base else { return edited }
        guard let ours = folder[place], let base else { return nil }
        return merge(edited, and: ours, from: base)
    }

    private mutating func adopt(_ bytes: [UInt8], at place: String, from origin: String) {
        guard folder[place] != bytes else { return }
        // The folder may have the last copy of a secret.
        if let former = view.folder[place] { folder["before-edits/\(place)"] = former }
        folder[place] = bytes
        if place == SiteFiles.webhookSecret { folder["hook-secret"] = bytes }
        edits.append("\(folder.name)/\(place) gets what was edited in \(origin)")
    }
}
