import CommandSupport
import Inventory
import Primitives

/// The steps that make a site's machines match its folder. A plan is a pure function of the request
/// and of what the installer has seen, so the run after an interrupted one simply makes a new plan.
struct InstallPlan {
    /// All of them must pass before the first step.
    var checks: [InstallCheck] = []
    var steps: [InstallStep] = []
    /// The edits that move from the machines into the folder.
    var edits: [String] = []
    /// A line for each setting that changes on a machine, with its old and new value.
    var changedSettings: [String] = []
    var warnings: [String] = []
    /// Warnings about which a person is asked.
    var doubts: [String] = []
    /// Whether a restart leaves no majority for some seconds, because a member is down.
    private(set) var pausesSales = false
    /// The programs that go on running an old version, such as `holdfast on 10.0.0.1`.
    private(set) var oldPrograms: [String] = []

    let request: InstallRequest
    /// The site as it will be after the steps so far.
    var view: SiteView
    var folder: SiteFiles
    /// The updates that have no step yet, by their nodes' ids.
    private var updates: [Int: InstallStep.Update] = [:]

    init(_ view: SiteView, _ request: InstallRequest) throws(CommandError) {
        self.view = view
        self.request = request
        folder = SiteFiles(name: request.folder, files: view.newestFolder)
        try checkHistories()
        if request.restore == nil, request.newNode == nil { try checkData() }
        try mergeEdits()
        if request.newNode == nil, lacksStandbys { try addStandbys() }
        do {
            try folder.check(view.included.map(\.member))
        } catch {
            throw CommandError(([error.reason] + edits).joined(separator: ". "))
        }
        if request.newNode == nil { numberKeys() }
        if let restore = request.restore { try planStop(for: restore) }
        for (member, machine) in view.included where machine.version != request.version {
            warnings.append("\(member.host) has another version of the package than this machine")
        }
        noteCertificate()
        let changes = prepareUpdates()
        compareSettings(changes)
        saveFolder()
        if request.restore != nil { planData() }
        try planNodes(changes)
        guard request.newNode == nil else { return }
        planPrograms(changes)
        planEdges(changes)
    }

    /// A machine's files after its update, and what that update changes.
    struct Change {
        let member: SiteMember
        let machine: Machine
        let files: Files
        let written: Files

        func writes(in folder: String) -> Bool {
            written.keys.contains { $0.hasPrefix(folder) && $0 != Machine.foundingRecord }
        }
    }

    // MARK: files

    private mutating func prepareUpdates() -> [Change] {
        var isAnyDue = false
        let changes = view.included.map { member, machine in
            let files = wantedFiles(of: member, on: machine)
            let written = files.filter { path, bytes in
                guard let found = machine.files[path] else { return true }
                let isSite = path.hasPrefix(Machine.nginxSites)
                return (isSite ? unfitted(found, like: bytes) : found) != bytes
            }
            let removed = machine.files.keys.sorted().filter {
                files[$0] == nil && folder.place(of: $0, on: member.id) != nil
            }
            updates[member.id] = .init(copy: [:], written: written, removed: removed)
            // The copy needn't know that the cluster has begun, because its machine does.
            var copy = machine.copy
            copy[SiteFiles.opened] = folder[SiteFiles.opened]
            isAnyDue =
                isAnyDue || !written.isEmpty || !removed.isEmpty || copy != folder.files
                || !machine.journal.isEmpty
            return Change(member: member, machine: machine, files: files, written: written)
        }
        if !isAnyDue { updates = [:] }
        // A line that only a new node has would set it apart from the members for good.
        if isAnyDue, request.newNode == nil {
            let line = "\(request.time)Z \(Hex.encode(request.random(16)))\n"
            folder.files[SiteFiles.history, default: []] += line.utf8
        }
        for change in changes where isAnyDue {
            checks.append(.machine(change.member, needsRclone: change.files[Machine.remote] != nil))
        }
        return changes
    }

    private mutating func wantedFiles(of member: SiteMember, on machine: Machine) -> Files {
        var files = folder.machineFiles(of: member.id)
        if machine.edge == .missing {
            files = files.filter { !$0.key.hasPrefix(Machine.nginxSites) }
        }
        if machine.files[Machine.foundingRecord]?.isEmpty == false {
            files[Machine.foundingRecord] = nil
        }
        func borrowed(_ path: String) -> [UInt8]? {
            view.included.lazy.compactMap { $0.machine.files[path] }.first
        }
        // A machine without a remote gets that of another. Tokens of OAuth can't be shared, though.
        if let own = files[Machine.remote] ?? machine.files[Machine.remote] {
            files[Machine.remote] = own
        } else if let remote = borrowed(Machine.remote) {
            if remote.asText.split(separator: "\n").contains(where: { $0.contains(/^token *=/) }) {
                warnings.append(
                    "\(member.host) has no copy off site. Authorize it in \(Machine.remote)")
            } else {
                files[Machine.remote] = remote
            }
        }
        // Without a cursor, the webhooks might send the changes of a whole week again.
        if machine.files[Machine.cursor] == nil, machine.running[.webhooks] == nil {
            files[Machine.cursor] = borrowed(Machine.cursor)
        }
        return files.merging(mailFiles(on: machine)) { $1 }
    }

    mutating func saveFolder() {
        let written = folder.files.filter { view.folder[$0.key] != $0.value }
        let removed = view.folder.keys.filter { folder[$0] == nil }.sorted()
        guard !written.isEmpty || !removed.isEmpty else { return }
        steps.append(.saveFolder(written: written, removed: removed))
        view.folder = folder.files
    }

    private mutating func planUpdate(of member: SiteMember) {
        guard var update = updates.removeValue(forKey: member.id) else { return }
        update.copy = folder.files
        steps.append(.update(member, update))
    }

    /// Whether a service runs, and needs a restart.
    private mutating func decideRestart(of service: Service, after change: Change) -> Bool {
        guard let process = change.machine.running[service] else { return false }
        // Mail isn't part of the folder, so only a restore changes its files.
        let isOurs = change.files[service.settings] != nil
        if isOurs, process.hasOldFiles || change.writes(in: service.folder) { return true }
        guard process.isOldVersion, !request.restartsOldVersions else {
            return process.isOldVersion
        }
        oldPrograms.append("\(service.rawValue) on \(change.member.host)")
        return false
    }

    // MARK: nodes

    /// Updates one machine after the other, so that settings with which a node doesn't become ready
    /// go no further. Nodes that aren't ready come first, because the others' restarts need them.
    private mutating func planNodes(_ changes: [Change]) throws(CommandError) {
        let included = changes.map(\.member)
        let stopped = changes.filter { $0.machine.running[.node] == nil }.map(\.member)
        let due = changes.filter { decideRestart(of: .node, after: $0) }.map(\.member)
        if request.restore == nil, !(due + stopped).isEmpty { try checkRunningVersions() }
        for change in changes
        where due.contains(change.member) || change.writes(in: Service.node.folder) {
            // A restored node's new `cluster_id` doesn't fit the data that is there now.
            let data = request.restore == nil ? Machine.dataFolder : "restored"
            let files = folder.movableFiles(of: change.member.id, dataFolder: data)
            checks.append(.node(change.member, files))
        }
        let isSelling = included.contains(where: view.isReady)
        let unready = due.filter { !view.isReady($0) }
        var expected = Set(included + view.members.filter(view.isReady)).subtracting(unready)
        for member in isSelling ? stopped + unready + due.filter(view.isReady) : due + stopped {
            planUpdate(of: member)
            if isSelling, due.contains(member) {
                let others = view.members.filter { $0 != member && expected.contains($0) }
                // A site of one or two nodes can't restart without a pause.
                if others.count < min(view.majority, view.members.count - 1) { pausesSales = true }
                steps.append(.awaitNodes(member, others))
            }
            steps.append(due.contains(member) ? .restart(member, .node) : .start(member, .node))
            if isSelling { steps.append(.awaitNodes(member, [member])) }
            expected.insert(member)
        }
        for member in included { planUpdate(of: member) }
        if request.newNode == nil { try planOpening(of: included) }
    }

    /// A node that starts with this version can't talk to nodes from before 0.7.0.
    private func checkRunningVersions() throws(CommandError) {
        let old = view.included.filter {
            $0.machine.runningLevel ?? .max < FeatureLevel.oldestWritten.rawValue
        }
        guard !old.isEmpty else { return }
        let hosts = old.map(\.member.host).joined(separator: ", ")
        throw CommandError(
            "this version can't form a cluster with the one that runs on \(hosts). Take a backup, "
                + "run `systemctl stop holdfast` on every machine, and run this again with "
                + "--restart.")
    }

    private var hasBegun: Bool {
        folder[SiteFiles.opened] != nil
            || view.machines.values.contains {
                $0.files[Machine.foundingRecord]?.asText.contains("has begun") == true
            }
    }

    /// Without a majority that has the cluster's data, no node can ever become ready.
    private func checkData() throws(CommandError) {
        let empty = view.included.filter { !$0.machine.hasData }.map(\.member.host)
        guard hasBegun, view.members.count - empty.count < view.majority else { return }
        throw CommandError(
            "the cluster's data is missing on \(empty.joined(separator: ", ")), so no majority is "
                + "left. Restore the site from a backup, or from another machine's "
                + "\(Machine.dataFolder): holdfast-install \(folder.name) --restore SOURCE")
    }

    private mutating func planOpening(of included: [SiteMember]) throws(CommandError) {
        if !hasBegun {
            guard included == view.members else {
                throw CommandError("a new cluster needs all of its machines")
            }
            steps += included.map { .foundCluster($0) }
        }
        // All nodes come first, so that they know a new key before a program uses it.
        if !included.allSatisfy(view.isReady) { steps.append(.awaitNodes(included[0], included)) }
        noteOpening()
        saveFolder()
    }

    mutating func noteOpening() {
        guard folder[SiteFiles.opened] == nil else { return }
        folder[SiteFiles.opened] = Array("\(request.time.prefix { $0 != "T" })\n".utf8)
    }

    // MARK: programs

    /// The restarts come first, so that a lone sender of webhooks is a standby before others start.
    private mutating func planPrograms(_ changes: [Change]) {
        var starts: [InstallStep] = []
        for change in changes {
            for service in Service.allCases where service != .node {
                if decideRestart(of: service, after: change) {
                    steps.append(.restart(change.member, service))
                } else if change.machine.running[service] == nil, decideStart(of: service, change) {
                    starts.append(.start(change.member, service))
                } else {
                    continue
                }
                if service == .payments { planPaymentCheck(after: change) }
            }
        }
        steps += starts
    }

    /// The simulated provider can't be tried, because it locks its book.
    private mutating func planPaymentCheck(after change: Change) {
        let arguments = ServiceSettings(change.files[Service.payments.settings] ?? []).arguments
        guard let provider = arguments.first, provider != "simulated" else { return }
        checks.append(.payments(change.member, change.files.below(Service.payments.folder)))
    }

    private mutating func decideStart(of service: Service, _ change: Change) -> Bool {
        guard let settings = change.files[service.settings] else { return false }
        switch service {
        case .node, .backup, .webhooks: return true
        case .mail: return false
        case .offsite: return change.files[Machine.remote] != nil
        case .payments:
            let key = service.folder + "key"
            guard change.files[key] == nil, settings.asText.contains("--key-file \(key)") else {
                return true
            }
            warnings.append(
                "the payment program on \(change.member.host) can't start without \(key)")
            return false
        }
    }
}
