import CommandSupport
import Primitives
import SystemIO

/// A site's real folder and machines. It decides nothing.
final class SSHSite: SiteAccess {
    let restoreFolder: RestoreFolder
    private let request: InstallRequest
    private let arguments: ParsedArguments
    private let script: [UInt8]
    private var sessions: [Int: MachineSession] = [:]

    /// The folders of `install-machine`, for files that are only checked and for an update.
    private static let trialFolder = "/run/holdfast-install/trial"
    private static let updateFolder = "\(Machine.copyFolder).new"

    init(_ request: InstallRequest, _ arguments: ParsedArguments) throws {
        self.request = request
        self.arguments = arguments
        let scripts = try arguments.required("--scripts")
        let parts = ["machine", "space", "certificate", "restore"].map {
            "\(scripts)/install-\($0)"
        }
        script = try parts.flatMap { try readFile($0) } + "serve\n".utf8
        restoreFolder = RestoreFolder(request)
    }

    /// Returns once the machines have given up their locks.
    func close() {
        if !sessions.isEmpty { restoreFolder.removeTrial() }
        for session in sessions.values { session.close() }
    }

    private func session(_ member: SiteMember) -> MachineSession {
        guard let session = sessions[member.id] else {
            invariantFailure("a plan has a step for node \(member.id), which it has left out")
        }
        return session
    }

    /// Adds the way around a machine that is down or full to the error.
    private func offeringToLeaveOut(_ member: SiteMember, _ work: () throws -> Void) throws {
        do {
            try work()
        } catch  where request.newNode == nil {
            throw CommandError("\(error). To go on without it, add --without \(member.host)")
        }
    }

    // MARK: looking

    func readFolder() throws -> SiteView {
        SiteView(
            folder: try Files(folder: request.folder), restore: try restoreFolder.read(),
            ownHistory: (try? readFile("\(Machine.copyFolder)/\(SiteFiles.history)")) ?? [])
    }

    func connect(to member: SiteMember) throws {
        let session = try MachineSession(
            to: member, as: arguments.value("--user") ?? "root", script: script)
        try offeringToLeaveOut(member) { try session.call(["true"]) }
        try session.call(["take_lock"])
        sessions[member.id] = session
    }

    func look(at member: SiteMember, and absent: [SiteMember]) throws -> Machine {
        let reports = try session(member).call(["look", member.url] + absent.map(\.url))
        func lines(_ name: String) -> [String] {
            reports[name]?.asText.split(separator: "\n").map(String.init) ?? []
        }
        var machine = Machine(files: reports.below("file:"), copy: reports.below("copy:"))
        machine.journal = Set(lines("journal"))
        if let chain = reports["certificate"], let key = reports["certificate-key"] {
            machine.certificate = Certificate(chain: chain, key: key)
        }
        for service in Service.allCases where lines("running").contains(service.rawValue) {
            machine.running[service] = Machine.Process(
                hasOldFiles: lines("old-files").contains(service.rawValue),
                isOldVersion: lines("old-version").contains(service.rawValue))
        }
        machine.edge = lines("edge").first.flatMap(Machine.Edge.init) ?? .missing
        machine.version = reports["version"]?.asText ?? ""
        machine.runningLevel = lines("level").first.flatMap { UInt16($0) }
        machine.hasData = reports["data"] != nil
        machine.readyURLs = Set(lines("ready"))
        return machine
    }

    func run(_ check: InstallCheck) throws {
        switch check {
        case .machine(let member, let needsRclone):
            try offeringToLeaveOut(member) { try session(member).call(["check_space_for_update"]) }
            if needsRclone { try session(member).call(["check_rclone"]) }
        case .node(let member, let files):
            try session(member).put(files, in: "\(Self.trialFolder)/\(Service.node.rawValue)")
            try session(member).call(["check_node"])
        case .payments(let member, let files):
            try session(member).put(files, in: "\(Self.trialFolder)/\(Service.payments.rawValue)")
            try session(member).call(["check_payments"])
        case .edge(let member, let sites, let certificate, let domain):
            try offeringToLeaveOut(member) { try session(member).call(["check_space_for_edge"]) }
            try session(member).put(sites, in: "\(Self.trialFolder)/sites")
            try session(member).put(
                certificate?.files ?? [:], in: "\(Self.trialFolder)/certificate")
            try session(member).call(["check_edge", domain])
        }
    }

    func tryOut(_ restore: UnfinishedRestore, on members: [SiteMember]) throws {
        let shows = request.isDryRun || isStandardInputTerminal
        let bytes = try restoreFolder.tryOut(restore, on: members, showsResult: shows)
        for member in members { try session(member).call(["check_space_for_data", "\(bytes)"]) }
    }

    // MARK: acting

    func requireLocks() throws {
        for id in sessions.keys.sorted() { try sessions[id]?.call(["true"]) }
    }

    func perform(_ step: InstallStep) throws {
        switch step {
        case .saveFolder(let written, let removed):
            try written.write(to: request.folder)
            for path in removed { FileSystem.removeAll("\(request.folder)/\(path)") }
            // Other commands would take the empty folder of a former member for a node.
            for path in FileSystem.paths(below: request.folder).reversed()
            where removed.contains(where: { $0.hasPrefix("\(path)/") }) {
                FileSystem.removeEmptyFolder("\(request.folder)/\(path)")
            }
        case .update(let member, let update): try send(update, to: session(member))
        case .start(let member, let service):
            say("Starting \(service.rawValue) on \(member.host).")
            try session(member).call(["start", service.rawValue])
        case .restart(let member, let service):
            say("Restarting \(service.rawValue) on \(member.host).")
            try session(member).call(["start", service.rawValue])
        case .foundCluster(let member): try session(member).call(["found_cluster"])
        case .awaitNodes(let member, let nodes):
            try session(member).call(["await_nodes"] + nodes.map(\.url))
        case .setUpEdge(let member, let certificate):
            // The check has left the certificate there.
            try session(member).call(["set_up_edge"] + (certificate == nil ? [] : ["new"]))
        case .saveChanges: try restoreFolder.saveChanges()
        case .stop(let member, let services):
            try session(member).call(["stop"] + services.map(\.rawValue))
        case .makeData(let restore): try restoreFolder.makeData(for: restore)
        case .dropDraft: try restoreFolder.drop("site")
        case .sendData(let member):
            say("Sending its data to node \(member.id), on \(member.host).")
            try restoreFolder.sendData(of: member.id, to: session(member))
        }
    }

    private func send(_ update: InstallStep.Update, to session: MachineSession) throws {
        let journal = update.journal.sorted().map { "\n\($0)" }.joined()
        try session.call(["begin_update"])
        try session.put(update.copy, in: "\(Self.updateFolder)/site")
        try session.put(update.written, in: "\(Self.updateFolder)/root")
        try session.put(["journal": Array(journal.utf8)], in: Self.updateFolder)
        try session.call(["finish_update"] + update.removed)
    }

    // MARK: the operator

    func say(_ text: String) {
        text.hasPrefix("warning: ")
            ? writeToStandardError(text + "\n") : writeToStandardOutput(text + "\n")
    }

    func confirm(despite doubts: [String]) throws {
        try CommandSupport.confirm(despite: doubts, arguments)
    }
}

extension Certificate {
    fileprivate var files: Files { ["certificate.pem": chain, "key.pem": key] }
}

extension Files {
    /// Reads all files below a folder. Empty if there is no such folder.
    init(folder: String) throws {
        self.init()
        for path in FileSystem.paths(below: folder) where FileSystem.isFile("\(folder)/\(path)") {
            self[path] = try readFile("\(folder)/\(path)")
        }
    }

    /// Writes each file in one step. A person's keys are at the top, and only their owner may read
    /// those. A program's files stay readable by their Unix group, as `new-cluster` writes them.
    func write(to folder: String) throws {
        var disk = PosixDisk()
        defer { FileSystem.makeNewFilesGroupReadable() }
        for (path, bytes) in sorted(by: { $0.key < $1.key }) {
            let parents = path.split(separator: "/").dropLast().map(String.init)
            parents.isEmpty
                ? FileSystem.makeNewFilesOwnerOnly() : FileSystem.makeNewFilesGroupReadable()
            try disk.makeDirectory(([folder] + parents).joined(separator: "/"))
            try SiteFolder.write(bytes, to: "\(folder)/\(path)")
        }
    }
}

extension FileSystem {
    /// The relative paths of everything below a folder. A folder precedes its contents.
    static func paths(below folder: String) -> [String] {
        names(in: folder).flatMap { name in
            [name] + paths(below: "\(folder)/\(name)").map { "\(name)/\($0)" }
        }
    }
}
