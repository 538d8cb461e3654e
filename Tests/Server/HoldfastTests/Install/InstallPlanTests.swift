import CommandSupport
import SystemIO
import Testing

@testable import holdfast

/// What an installation plans for the folder that `holdfast new-cluster` writes.
struct InstallPlanTests {
    private var folder: SiteFiles
    private var view: SiteView
    private var request = InstallRequest(
        folder: "tickets", version: "", time: "2027-01-16T13:59:30",
        random: { SecureRandom.bytes(count: $0) })

    init() throws {
        folder = try SiteFiles(payments: "stripe")
        view = try SiteView(running: folder)
    }

    private func plan() throws -> InstallPlan {
        var changed = view
        changed.folder = folder.files
        return try InstallPlan(changed, request)
    }

    @Test(arguments: [
        (SiteFiles.backupSettings, "--keep-days 30", "--keep-days 30d", "--keep-days"),
        (SiteFiles.backupSettings, "http://10.0.0.2", "10.0.0.2", "not a node's URL"),
        (SiteFiles.webhookSettings, "--standby", "--standby --at-once 0", "--at-once"),
        (SiteFiles.webhookSettings, "https://shop", "shop", "--to"),
        (SiteFiles.webhookSettings, "http://10.0.0.2", "10.0.0.2", "not a node's URL"),
        (SiteFiles.webhookSecret, "whsec_", "", "one secret on each line"),
    ])
    mutating func aValueThatAProgramWouldRefuseStopsThePlan(
        path: String, old: String, new: String, reason: String
    ) {
        folder.edit(path, old, new)
        let error = #expect(throws: CommandError.self) { try plan() }
        #expect(error?.reason.has(reason) == true)
    }

    @Test(arguments: [
        ("\"", "'"), ("\"", ""), (" --", " \\\n  --"), (" --", "\n  --"), ("\n", "\r\n"),
        ("http://10.0.0.1:8101 ", #"\"http://10.0.0.1:8101\" "#),
    ])
    mutating func settingsAreReadInEachFormThatSystemdAccepts(old: String, new: String) throws {
        for path in [SiteFiles.backupSettings, SiteFiles.webhookSettings] {
            folder[path] = folder[path].map { Array($0.drop { $0 != UInt8(ascii: "\n") }) }
            folder.edit(path, old, new)
        }
        #expect(try plan().folder[SiteFiles.webhookSettings] == folder[SiteFiles.webhookSettings])
    }

    @Test mutating func aMachineWithAnotherPackageIsNamed() throws {
        view.machines[2]?.version = "holdfast 0.5.0\n"
        #expect(
            try plan().warnings.filter { $0.has("package") }.map { $0.prefix(8) } == ["10.0.0.2"])
    }

    /// Version 0.5 restarted a new node whatever the other members did.
    @Test mutating func aPauseOfSalesIsOnlyAWarningIfNoMachineIsLeftOut() {
        let machines = SimulatedMachines(count: 3, bug: nil)
        for (member, machine) in view.included.prefix(2) {
            machines[member.host] = .init(disk: machine, loaded: [.node: machine.files], data: "1")
        }
        request.newNode = 2
        let run = SimulatedRun(number: 1, on: machines, at: Desk(folder.files))
        #expect(run.install(request)?.has("--yes") != true)
        #expect(run.doubts.contains { $0.has("sales would pause") })
    }
}

extension SiteFiles {
    /// The folder that `holdfast new-cluster` writes for three machines.
    init(payments: String) throws {
        let line = """
            --payments \(payments) --node 10.0.0.1 --node 10.0.0.2 --node 10.0.0.11 \
            --domain tickets.example.org --webhooks https://shop.example.org/hooks
            """
        let cluster = try NewCluster(
            ParsedArguments(
                line.split(separator: " ").map(String.init), NewClusterCommand.command.syntax))
        self.init(name: "tickets", files: [:])
        for file in cluster.keyFiles + cluster.files + cluster.daemonFiles {
            self[file.path] = Array(file.text.utf8)
        }
        for file in cluster.site?.files(for: cluster) ?? [] {
            self["edge/\(file.path)"] = Array(file.text.utf8)
        }
    }

    mutating func edit(_ path: String, _ old: String, _ new: String) {
        self[path] = self[path].map { Array($0.asText.replacing(old, with: new).utf8) }
    }
}

extension SiteView {
    /// A site whose nodes run with the files of this folder.
    init(running folder: SiteFiles) throws {
        self.init(folder: folder.files, members: try folder.members(adding: nil))
        for id in folder.nodeIDs {
            machines[id] = Machine(
                files: folder.machineFiles(of: id), copy: folder.files, running: [.node: .init()])
        }
    }
}
