import CommandSupport
import Primitives

@testable import Sites

/// An operator's copy of the site's folder, with the restore beside it.
final class Desk {
    var folder: Files
    var restore: UnfinishedRestore?

    init(_ folder: Files) { self.folder = folder }
}

/// One run of the installer against machines in memory.
final class SimulatedRun: SiteAccess {
    static let version = "0.6.0"

    let number: Int
    let machines: SimulatedMachines
    let desk: Desk
    var hasConsent = false
    private var leavesOut = false
    /// Called wherever a real run can be disturbed. It may throw, as if the installer were killed.
    var disturb: (SimulatedRun) throws -> Void = { _ in }
    private(set) var connected: [String] = []
    private(set) var doubts: [String] = []
    private(set) var output: [String] = []
    private(set) var stepCount = 0
    /// Whether the site was selling when the run made its plan.
    private var wasSelling = false
    private var seen: [String: Files] = [:]
    private var postponed: [InstallStep] = []

    private var bug: SimulatedMachines.Bug? { machines.bug }

    init(number: Int, on machines: SimulatedMachines, at desk: Desk) {
        self.number = number
        self.machines = machines
        self.desk = desk
    }

    /// - Returns: the error, if the run has failed.
    func install(_ request: InstallRequest) -> String? {
        leavesOut = !request.leftOut.isEmpty
        defer {
            for host in connected where machines[host].lock == number { machines[host].lock = nil }
        }
        do {
            if try SiteInstaller(request: request, access: self).run() != nil { desk.restore = nil }
            return nil
        } catch {
            return "\(error)"
        }
    }

    // MARK: looking

    func readFolder() -> SiteView { SiteView(folder: desk.folder, restore: desk.restore) }

    func connect(to member: SiteMember) throws {
        try disturb(self)
        guard machines[member.host].isUp else { throw CommandError("\(member.host) is down") }
        machines.require(!connected.contains(member.host), "a second connection to \(member.host)")
        guard machines[member.host].lock == nil || bug == .noLocks else {
            throw CommandError("another installer is working")
        }
        machines[member.host].lock = number
        connected.append(member.host)
    }

    func requireLocks() throws {
        try disturb(self)
        for host in connected where !machines[host].isUp || machines[host].lock != number {
            if bug != .noLocks || !machines[host].isUp { throw CommandError("\(host) is lost") }
        }
    }

    func look(at member: SiteMember, and absent: [SiteMember]) throws -> Machine {
        try requireLocks()
        for step in postponed { try carryOut(step) }
        postponed = []
        // A machine waits a while for its own node.
        if number % 4 != 0 { machines[member.host].isCatchingUp = false }
        var machine = machines.report(of: member.host, version: Self.version)
        machine.readyURLs = Set(([member] + absent).filter { machines.isReady($0.host) }.map(\.url))
        seen[member.host] = settings(on: member.host)
        wasSelling = machines.isSelling
        plantBug(in: &machine, of: member)
        return machine
    }

    private func plantBug(in machine: inout Machine, of member: SiteMember) {
        if bug == .noJournal { machine.journal = [] }
        if bug == .certificateNotRecognised { machine.certificate?.chain.append(UInt8(number)) }
        if bug == .historyNotCompared {
            machine.copy[SiteFiles.history] = desk.folder[SiteFiles.history]
        }
        if bug == .retentionUnseen {
            machine.files[Service.backup.settings] = nil
            machine.copy[SiteFiles.backupSettings] = nil
        }
        if bug == .editsUnseen {
            machine.copy[SiteFiles.configuration(of: member.id)] =
                machine.files[Service.node.settings]
        }
    }

    private func settings(on host: String) -> Files {
        machines[host].disk.files.filter { $0.key != Machine.foundingRecord }
    }

    private func requireNoEdit(on host: String) throws {
        guard seen[host] != settings(on: host), bug != .lateEditOverwritten else { return }
        throw CommandError("somebody has just edited a file")
    }

    func run(_ check: InstallCheck) throws {
        guard bug != .noMachineChecks else { return }
        switch check {
        case .machine(let member, _):
            if machines[member.host].isFull { throw CommandError("\(member.host) is full") }
        case .node(_, let files):
            if files["node.json"]?.asText.has(SimulatedMachines.refusedSetting) == true {
                throw CommandError("the node would not start")
            }
        case .payments, .edge: break
        }
    }

    func tryOut(_ restore: UnfinishedRestore, on members: [SiteMember]) throws { try disturb(self) }

    func say(_ text: String) { output.append(text) }

    /// The operator agrees to everything, except that leaving a machine out may pause sales only
    /// with `hasConsent`.
    func confirm(despite doubts: [String]) throws {
        self.doubts += doubts
        let pauses = doubts.contains { $0.has("sales would pause") }
        if pauses, leavesOut, !hasConsent { throw CommandError("no consent") }
    }

    // MARK: acting

    func perform(_ step: InstallStep) throws {
        stepCount += 1
        if bug == .programsBeforeNodes, case .restart(_, .node) = step {
            return postponed.append(step)
        }
        try carryOut(step)
    }

    private func carryOut(_ step: InstallStep) throws {
        switch step {
        case .saveFolder(let written, let removed):
            for path in written.keys.sorted() {
                desk.folder[path] = written[path]
                if path == SiteFiles.history { try disturb(self) }
            }
            for path in removed { desk.folder[path] = nil }
        case .update(let member, let update): try apply(update, on: member.host)
        case .start(let member, let service), .restart(let member, let service):
            try start(service, on: member.host)
        case .foundCluster(let member): machines.found(on: member.host)
        case .awaitNodes(_, let nodes):
            guard bug != .noWaiting else { return }
            for node in nodes { machines[node.host].isCatchingUp = false }
            guard nodes.allSatisfy({ machines.isReady($0.host) }) else {
                throw CommandError("a node isn't ready")
            }
        case .setUpEdge(let member, let certificate): try setUpEdge(on: member.host, certificate)
        case .saveChanges: break
        case .stop(let member, let services):
            guard bug != .noStopBeforeRestore else { return }
            for service in services { machines[member.host].loaded[service] = nil }
            machines[member.host].enabled.subtract(services)
        case .makeData(let restore):
            machines.require(!machines.isSelling, "the source is read while the cluster sells")
            desk.restore = restore
        case .dropDraft: desk.restore?.draft = nil
        case .sendData(let member): try sendData(to: member)
        }
    }

    private func apply(_ update: InstallStep.Update, on host: String) throws {
        guard !machines[host].isFull else { throw CommandError("\(host) is full") }
        try requireNoEdit(on: host)
        machines[host].disk.journal.formUnion(update.journal)
        for path in update.written.keys.sorted() {
            let text = update.written[path]?.asText ?? ""
            machines.require(
                !text.has(SimulatedMachines.refusedSetting)
                    && !text.has(SimulatedMachines.misspeltSetting),
                "\(host) gets settings with which its node can't start")
            if path == Service.backup.settings, let old = machines[host].disk.files[path] {
                machines.require(
                    Self.keepDays(text) >= Self.keepDays(old.asText)
                        || doubts.contains { $0.has("backups are kept") },
                    "backups are deleted without a question")
            }
            machines[host].disk.files[path] = update.written[path]
            if path.hasPrefix(Machine.nginxSites) { machines[host].disk.edge = .outdated }
            if path == Service.node.settings { try requireLocks() }
        }
        for path in update.removed { machines[host].disk.files[path] = nil }
        machines[host].disk.copy = update.copy
        machines[host].disk.journal = []
        seen[host] = settings(on: host)
    }

    private static func keepDays(_ settings: String) -> Int {
        let words = settings.split { " \"".contains($0) }
        return words.firstIndex(of: "--keep-days").flatMap { Int(words[$0 + 1]) } ?? 30
    }

    private func start(_ service: Service, on host: String) throws {
        try requireNoEdit(on: host)
        let sells = wasSelling && machines.isSelling
        try machines.start(service, on: host)
        // A restore can leave a site with two members, which are both needed.
        let isAllowed =
            hasConsent && bug != .pauseWithoutConsent && connected != machines.hosts
            || SiteFiles(name: "", files: desk.folder).nodeIDs.count == 2
        machines.require(!sells || machines.isSelling || isAllowed, "a majority is stopped")
        guard service == .webhooks else { return }
        let key = machines[host].disk.files[service.folder + "key"]?.asText ?? ""
        let digest = NewCluster.digest(key.filter { !$0.isWhitespace })
        machines.require(
            connected.allSatisfy { machines[$0].configuration?.has(digest) != false },
            "the webhooks on \(host) use a key that a node doesn't know")
        let senders = machines.computers.values.compactMap { $0.loaded[service]?[service.settings] }
        machines.require(
            senders.count == 1 || senders.allSatisfy { $0.asText.has("--standby") },
            "several machines send every webhook")
    }

    private func setUpEdge(on host: String, _ certificate: Certificate?) throws {
        try requireNoEdit(on: host)
        let site = machines[host].disk.copy[SiteFiles.nginxSites + "holdfast"]?.asText ?? ""
        machines[host].disk.files[Machine.nginxSites + "holdfast"] = Array(
            site.replacing(" ssl;", with: " ssl reuseport;").utf8)
        machines[host].disk.certificate = certificate ?? machines[host].disk.certificate
        machines[host].disk.edge = .current
    }

    private func sendData(to member: SiteMember) throws {
        let cluster = SimulatedMachines.clusterID(
            in: desk.folder[SiteFiles.configuration(of: member.id)])
        let computer = machines[member.host]
        machines.require(computer.loaded[.node] == nil, "a running node loses its data")
        machines.require(computer.data != cluster || !computer.hasVoted, "a node forgets its votes")
        machines[member.host].data = cluster
        machines[member.host].hasVoted = false
        try disturb(self)
        if bug != .dataSentAgain { desk.restore?.unsent.remove(member.id) }
    }
}
