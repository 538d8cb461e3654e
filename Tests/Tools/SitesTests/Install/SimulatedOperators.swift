import CommandSupport
import Primitives

@testable import Sites

/// Two operators, each with a copy of the folder, who change and install a site on a bad day. At
/// the end, all machines work again, and one more run must finish the site.
final class SimulatedOperators {
    let machines: SimulatedMachines
    private(set) var runCount = 0
    private(set) var trace: [String] = []
    private var random: PRNG
    private let desks: [Desk]
    /// Each change of a file fills a line of its own with a note, such as `// note 3.`.
    private var noteCount = 0
    /// The notes that must be there at the end: edits on a machine, and installed changes.
    private var edits: [(host: String, note: String)] = []
    private var installedNotes: Set<String> = []
    private var certificateCount: UInt8 = 0
    private var installedCertificate: UInt8 = 0

    private static let notesMax = 6
    private static let site = Machine.nginxSites + "holdfast"

    init(seed: UInt64, bug: SimulatedMachines.Bug? = nil) {
        random = PRNG(seed: seed)
        machines = SimulatedMachines(count: seed % 8 == 0 ? 5 : 3, bug: bug)
        let folder = Self.folder(for: machines.hosts, hasStandbys: seed % 8 != 1)
        desks = [Desk(folder), Desk(folder)]
        if seed % 8 == 1 { setUpByHand() }
    }

    private func chance(_ oneIn: UInt64) -> Bool { random.next(below: oneIn) == 0 }
    private func any<Element>(of all: [Element]) -> Element {
        all[random.next(in: 0...all.count - 1)]
    }

    // MARK: the site at the start

    private static func folder(for hosts: [String], hasStandbys: Bool) -> Files {
        let slots = (1...notesMax).map { "// slot \($0).\n//\n" }.joined()
        let members = hosts.enumerated().map {
            #"{"node_id":\#($0 + 1),"raft_address":"\#($1):9","http_url":"http://\#($1):8"}"#
        }
        let keys = SiteKey.installedNames.map {
            NewCluster.keyEntry(name: SiteKey.holder(of: $0), key: $0, role: "admin")
        }
        var texts = [
            "admin-key": "admin", "backup/holdfast-backup/key": "backup",
            "edge/domain": "a.example",
            SiteFiles.backupSettings: "ARGUMENTS=\"http://\(hosts[0]):8 --follow b\"\n",
            "webhooks/holdfast-webhooks/key": "webhooks",
            SiteFiles.webhookSettings: "ARGUMENTS=\"--to http://a --secret-file s --key-file k"
                + "\(hasStandbys ? " --standby" : "")\"\n",
            "edge" + site: "listen 443 ssl;\n\n\(slots)",
        ]
        for (index, host) in hosts.enumerated() {
            texts["node-\(index + 1)/holdfast/secret"] = "the cluster's first secret"
            texts[SiteFiles.configuration(of: index + 1)] = """
                {
                "cluster_id": "\(String(repeating: "1", count: 32))",
                "node_id": \(index + 1), "data_dir": "/var/lib/holdfast",
                "http_listen": "\(host):8", "raft_listen": "\(host):9",
                "http_url": "http://\(host):8",
                "members": [\(members.joined(separator: ","))], "cluster_secret_file": "secret",
                "payment_provider": { "kind": "own" },
                "api_keys": [\([keys[0], keys[3], keys[4]].joined(separator: ",\n"))],
                //
                \(slots)}
                """
        }
        return texts.mapValues { Array($0.utf8) }
    }

    /// As the guide of version 0.4 did: no copies of the folder, one backup and one sender.
    private func setUpByHand() {
        let folder = SiteFiles(name: "", files: desks[0].folder)
        for (index, host) in machines.hosts.enumerated() {
            let services: [Service] = [.node] + (index == 0 ? [.webhooks, .backup] : [])
            var files = folder.machineFiles(of: index + 1)
            files[Service.backup.settings] = folder[SiteFiles.backupSettings]
            machines[host].disk.files = files.filter { path, _ in
                path == Self.site || services.contains { path.hasPrefix($0.folder) }
            }
            for service in services { try? machines.start(service, on: host) }
            machines[host].oldVersions = Set(services)
            machines[host].isCatchingUp = false
        }
        for host in machines.hosts { machines.found(on: host) }
    }

    // MARK: a bad day

    /// - Returns: the promises that were broken.
    func play() -> [String] {
        // Before its first installation, a site of 0.4 can't tell an edit from a change.
        if machines.isSelling {
            for _ in 0..<2 { _ = install(request(restarts: true), at: desks[0], isDisturbed: true) }
        }
        if machines.isSelling || !chance(4) { finish(at: desks[0]) }
        desks[1].folder = desks[0].folder
        for _ in 0..<random.next(in: 2...5) where machines.violations.isEmpty {
            if installedCertificate > 0, chance(8) { restore() } else { changeAndInstall() }
        }
        if machines.violations.isEmpty { finish(at: any(of: hasTwoOperators ? desks : [desks[0]])) }
        if machines.violations.isEmpty, chance(6) { restoreWithoutAMachine() }
        return machines.violations
    }

    /// A second operator gets the folder only after its first installation.
    private var hasTwoOperators: Bool { desks[1].folder[SiteFiles.history] != nil }

    private func changeAndInstall() {
        let desk = hasTwoOperators && chance(3) ? desks[1] : desks[0]
        for host in machines.hosts where chance(2) { repair(host) }
        if chance(3) { edit(on: any(of: machines.hosts)) }
        if chance(8) { for host in machines.hosts { installPackage(on: host) } }
        let unlucky = any(of: machines.hosts)
        if chance(4) { machines.cutPower(of: unlucky) }
        if chance(8) { machines[unlucky].isFull = true }
        var request = change(desk)
        let hasFault = !machines[unlucky].isUp || machines[unlucky].isFull
        if hasFault ? !chance(4) : chance(5) { request.leftOut = [unlucky] }
        request.isDryRun = chance(10)
        let faults = [
            SimulatedMachines.misspeltSetting, SimulatedMachines.refusedSetting,
            SimulatedMachines.uselessSetting,
        ]
        if chance(5) { editConfigurations(at: desk, "\n}", "\n\(any(of: faults))\n}") }
        let error = install(request, at: desk, isDisturbed: true)
        if let error { follow(error, at: desk) }
        for desk in desks { for fault in faults { editConfigurations(at: desk, "\n\(fault)", "") } }
    }

    private func restore() {
        let desk = desks[0]
        var request = request()
        let lost = chance(2) ? any(of: machines.hosts) : nil
        let new = "10.0.1.\(runCount)"
        request.restore = .init(source: "backup", replacements: lost.map { [($0, new)] } ?? [])
        let former = lost.flatMap { machines.computers.removeValue(forKey: $0) }
        if lost != nil { machines[new] = SimulatedMachines.Computer() }
        var error = install(request, at: desk, isDisturbed: true)
        for attempt in 0..<3 where desk.restore != nil {
            for host in machines.hosts { repair(host) }
            error = install(request, at: desk, isDisturbed: attempt == 0)
        }
        machines.require(desk.restore == nil, "the restore can't be finished: \(error ?? "")")
        guard error == nil else {
            // No data has moved, so the operator goes back to the old cluster.
            machines.computers[new] = nil
            if let lost { machines.computers[lost] = former }
            return
        }
        edits.removeAll { $0.host == lost }
        desks[1].folder = desk.folder
        let settings = machines[machines.hosts[0]].loaded[.webhooks]?[Service.webhooks.settings]
        machines.require(
            settings?.asText.has("--after-restore continue --from restore") == true,
            "the shop doesn't hear of the restore")
    }

    /// The machine returns with the old cluster's files, and nobody may call it.
    private func restoreWithoutAMachine() {
        let (desk, dead) = (desks[0], any(of: machines.hosts))
        finish(at: desk)
        desks[1].folder = desk.folder
        machines.cutPower(of: dead)
        var request = request()
        request.restore = .init(source: "backup", leftOut: [dead])
        var error = install(request, at: desk, isDisturbed: true)
        for host in machines.hosts { repair(host) }
        guard error == nil || desk.restore != nil else { return }
        if desk.restore != nil { error = install(request, at: desk, isDisturbed: false) }
        machines.require(error == nil, "the restore can't be finished: \(error ?? "")")
        edits.removeAll { $0.host == dead }
        finish(at: desk)
        let old = machines[dead].disk.files
        for host in machines.hosts where host != dead {
            let files = machines[host].disk.files
            machines.require(
                !files.values.contains { $0.asText.has("\(dead):") }, "\(host) calls \(dead)")
            for path in ["/etc/holdfast/secret", "/etc/holdfast-backup/key"] {
                machines.require(files[path] != old[path], "\(dead) knows \(path)")
            }
        }
    }

    // MARK: changes

    private func request(restarts: Bool = false) -> InstallRequest {
        var request = InstallRequest(
            folder: "tickets", version: SimulatedRun.version, time: "2027-01-16T13:59:30",
            random: { [unowned self] count in (0..<count).map { _ in UInt8(random.next() & 255) } })
        request.restartsOldVersions = restarts || chance(2)
        if installedCertificate == 0 { request.certificate = newCertificate() }
        return request
    }

    private func newCertificate() -> Certificate {
        certificateCount += 1
        return Certificate(chain: [certificateCount], key: [certificateCount])
    }

    private func change(_ desk: Desk) -> InstallRequest {
        var request = request()
        switch random.next(below: 4) {
        case 0: request.certificate = newCertificate()
        case 1 where noteCount < Self.notesMax:
            noteCount += 1
            editConfigurations(at: desk, "slot \(noteCount).", "note \(noteCount).")
        case 2:
            let (path, key) = ("webhooks/holdfast-webhooks/key", "key-\(runCount)")
            let old = desk.folder[path]?.asText.filter { !$0.isWhitespace } ?? ""
            editConfigurations(at: desk, NewCluster.digest(old), NewCluster.digest(key))
            desk.folder[path] = Array(key.utf8)
        default:
            let option = ["", " --keep-days 7", " --keep-days 90"][runCount % 3]
            desk.folder[SiteFiles.backupSettings] = desk.folder[SiteFiles.backupSettings].map {
                let rest = ServiceSettings($0).removing("--keep-days").asText
                return Array(rest.replacing("--follow b", with: "--follow b\(option)").utf8)
            }
        }
        return request
    }

    private func editConfigurations(at desk: Desk, _ old: String, _ new: String) {
        for id in 1...machines.memberCount {
            let path = SiteFiles.configuration(of: id)
            guard let text = desk.folder[path]?.asText, text.has(old) else { continue }
            desk.folder[path] = Array(text.replacing(old, with: new).utf8)
        }
    }

    /// An edit of a half-written update may need a person to merge it, so it is left out.
    private func edit(on host: String) {
        let path = any(of: [Service.node.settings, Self.site])
        guard noteCount < Self.notesMax, machines[host].disk.journal.isEmpty,
            !machines[host].disk.copy.isEmpty, let text = machines[host].disk.files[path]?.asText
        else { return }
        noteCount += 1
        let note = "note \(noteCount)."
        machines[host].disk.files[path] = Array(
            text.replacing("slot \(noteCount).", with: note).utf8)
        if path == Self.site { machines[host].disk.edge = .outdated }
        edits.append((host, note))
        trace.append("\(note) in \(path) on \(host)")
    }

    private func installPackage(on host: String) {
        machines[host].oldVersions = Set(machines[host].loaded.keys)
    }

    private func repair(_ host: String) {
        machines.switchOn(host)
        machines[host].isFull = false
    }

    /// Does what the message about an outdated folder says.
    private func follow(_ error: String, at desk: Desk) {
        guard error.has("has a newer folder") else { return }
        desk.folder = machines[String(error.prefix { $0 != " " })].disk.copy
        editConfigurations(at: desk, "\n\(SimulatedMachines.uselessSetting)", "")
    }

    // MARK: runs

    private func install(_ request: InstallRequest, at desk: Desk, isDisturbed: Bool) -> String? {
        runCount += 1
        let run = SimulatedRun(number: runCount, on: machines, at: desk)
        run.hasConsent = isDisturbed && chance(3) || machines.bug == .pauseWithoutConsent
        var countdown = isDisturbed && !chance(3) ? random.next(in: 1...30) : 0
        run.disturb = { [unowned self] run in
            countdown -= 1
            if countdown == 0 { try disturb(run, of: request) }
        }
        let error = run.install(request)
        trace.append(
            "desk \(desk === desks[0] ? 0 : 1), without \(request.leftOut), "
                + "\(run.stepCount) steps: \(error ?? run.output.last ?? "")")
        machines.require(!request.isDryRun || run.stepCount == 0, "a dry run has changed something")
        // The operator has been told that these machines lose what another copy has installed.
        edits.removeAll { edit in run.doubts.contains { $0.hasPrefix("\(edit.host) ") } }
        if error == nil, !request.isDryRun {
            installedCertificate = max(installedCertificate, request.certificate?.chain[0] ?? 0)
            installedNotes.formUnion(commonNotes(in: desk.folder))
        }
        return error
    }

    private func commonNotes(in folder: Files) -> [String] {
        let texts = SiteFiles(name: "", files: folder).nodeIDs.prefix(2)
            .map { folder[SiteFiles.configuration(of: $0)]?.asText ?? "" }
        return (0...noteCount).map { "note \($0)." }.filter { texts[0].has($0) && texts[1].has($0) }
    }

    private func disturb(_ run: SimulatedRun, of request: InstallRequest) throws {
        guard !run.connected.isEmpty else { throw CommandError("killed") }
        let host = any(of: run.connected)
        switch random.next(below: 7) {
        case 0: machines.cutPower(of: host)
        case 1: machines[host].isFull = true
        case 2: edit(on: host)
        case 3 where hasTwoOperators, 4 where hasTwoOperators:
            // The first installer may also have lost a connection, and with it that lock.
            let other = run.desk === desks[0] ? desks[1] : desks[0]
            if request.restore == nil, chance(2) { machines[host].lock = nil }
            var second = change(other)
            if request.restore == nil, chance(2) { second.leftOut = [any(of: machines.hosts)] }
            _ = install(second, at: other, isDisturbed: true)
        default: throw CommandError("killed")
        }
    }

    /// With all machines back, a run must finish the site, at most after taking newer folders.
    private func finish(at desk: Desk) {
        for host in machines.hosts { repair(host) }
        for host in machines.hosts { machines[host].isCatchingUp = false }
        var error: String?
        for _ in 0...machines.memberCount {
            error = install(request(restarts: true), at: desk, isDisturbed: false)
            guard let error, error.has("has a newer folder") else { break }
            follow(error, at: desk)
        }
        machines.require(error == nil, "the next run can't finish the site: \(error ?? "")")
        let folder = SiteFiles(name: "", files: desk.folder)
        for member in (try? folder.members(adding: nil)) ?? [] { check(member, against: folder) }
    }

    private func check(_ member: SiteMember, against folder: SiteFiles) {
        let (host, computer) = (member.host, machines[member.host])
        machines.require(machines.isReady(host), "\(host) isn't ready")
        machines.require(computer.oldVersions.isEmpty, "\(host) runs an old version")
        for service in [Service.node, .backup, .webhooks] {
            machines.require(
                computer.loaded[service] == computer.files(of: service),
                "\(service) on \(host) doesn't run with its files")
        }
        let configuration = folder[SiteFiles.configuration(of: member.id)]?.asText ?? ""
        machines.require(computer.configuration == configuration, "\(host) differs from the folder")
        machines.require(
            installedNotes.allSatisfy(configuration.has), "an installed change is undone on \(host)"
        )
        let texts = configuration + (computer.disk.files[Self.site]?.asText ?? "")
        for edit in edits where edit.host == host {
            machines.require(texts.has(edit.note), "\(edit.note) on \(host) is lost in silence")
        }
        machines.require(
            computer.disk.certificate?.chain[0] ?? 0 >= installedCertificate
                && computer.disk.edge == .current, "\(host) has an outdated edge")
    }
}
