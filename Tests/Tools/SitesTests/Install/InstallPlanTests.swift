import CommandSupport
import SystemIO
import Testing

@testable import Sites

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

    @Test(arguments: [(UInt16(14), true), (15, false)])
    mutating func nodesFromBefore070AreNotRestartedOneByOne(level: UInt16, isRefused: Bool) {
        request.restartsOldVersions = true
        for id in view.machines.keys {
            view.machines[id]?.running[.node]?.isOldVersion = true
            view.machines[id]?.runningLevel = level
        }
        var reason = ""
        do { _ = try plan() } catch { reason = "\(error)" }
        #expect(isRefused ? reason.has("systemctl stop holdfast") : reason.isEmpty, "\(reason)")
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

    @Test mutating func twoEmptyMachinesAreNamedWithTheAdviceToRestore() {
        view.machines[3]?.files[Machine.foundingRecord] = Array("has begun".utf8)
        let machines = SimulatedMachines(count: 3, bug: nil)
        machines["10.0.0.11"] = .init(disk: view.included[2].machine, data: "1")
        let run = SimulatedRun(number: 1, on: machines, at: Desk(folder.files))
        let error = run.install(request) ?? ""
        #expect(error.has("10.0.0.1, 10.0.0.2") && error.has("--restore"), "\(error)")
        #expect(run.stepCount == 0)
    }

    @Test mutating func aPauseOfSalesIsAskedAboutEvenIfNoMachineIsLeftOut() {
        let machines = SimulatedMachines(count: 3, bug: nil)
        for (member, machine) in view.included.prefix(2) {
            machines[member.host] = .init(disk: machine, loaded: [.node: machine.files], data: "1")
        }
        request.newNode = 2
        let run = SimulatedRun(number: 1, on: machines, at: Desk(folder.files))
        _ = run.install(request)
        #expect(run.doubts.contains { $0.has("sales would pause") })
    }
}
