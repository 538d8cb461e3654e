import SystemIO
import Testing

@testable import Sites

/// What the installer tells an operator about changed settings, before its first step.
struct SettingChangesTests {
    private static let node = SiteFiles.configuration(of: 2)
    private static let site = SiteFiles.nginxSites + "holdfast"

    private var folder: SiteFiles
    private var view: SiteView

    init() throws {
        folder = try SiteFiles(payments: "stripe")
        folder.edit(SiteFiles.backupSettings, "--keep-days 30", "--keep-days 90")
        view = try SiteView(running: folder)
    }

    private func dryRun() throws -> String {
        let machines = SimulatedMachines(count: 3, bug: nil)
        for (member, var machine) in view.included {
            machine.edge = .current
            machines[member.host] = .init(disk: machine, loaded: [.node: machine.files], data: "1")
        }
        let run = SimulatedRun(number: 1, on: machines, at: Desk(folder.files))
        let request = InstallRequest(
            folder: "tickets", isDryRun: true, version: SimulatedRun.version,
            time: "2027-01-16T13:59:30", random: { SecureRandom.bytes(count: $0) })
        try #require(run.install(request) == nil)
        return run.output.joined(separator: "\n")
    }

    @Test(arguments: [
        (SiteFiles.backupSettings, "days 90", "days=120", "--keep-days: 90 -> 120"),
        (SiteFiles.webhookSettings, "--standby", "--standby --at-once 8", "--at-once: (none) -> 8"),
        (node, "_max\": 100", "_max\": 7", "seller_seats_per_hold_max: 100 -> 7"),
        (node, ":10100", ":10200", "payment_provider.url: \"http://127.0.0.1:10100\" -> \"http:"),
        (node, "\"backup\", \"webhooks\"", "\"backup\"", "watch: \"webhooks\" -> (none)"),
        (node, "\"quota\": 100,", "\"quota\": 5,", "quota: 100, window_seconds: 300} -> {calls: "),
        (site, "default 0;", "default 0;\n10.0.0.77 1; # ours", "10.0.0.77: (none) -> 1"),
        (site, "keepalive 512", "keepalive 64", "keepalive: 512 -> 64"),
    ])
    mutating func thePlanShowsASettingsOldAndNewValue(
        path: String, old: String, new: String, line: String
    ) throws {
        folder.edit(path, old, new)
        let output = try dryRun()
        #expect(output.has(line), "\(output)")
        #expect(!output.has("warning: this shortens"))
    }

    @Test(arguments: [
        (node, "\"cluster_secret_file\": \"cluster-secret\"", "\"cluster_secret\": \"SECRET\""),
        (node, "\"api_keys\": [", #""api_keys": [{"name":"a","sha256":"SECRET","role":"door"},"#),
        (SiteFiles.webhookSettings, "https://shop.example.org/hooks", "https://a.example/?SECRET"),
        (SiteFiles.webhookSettings, "ARGUMENTS=", "HOLDFAST_KEY=SECRET\nARGUMENTS="),
        ("node-2/holdfast-payments/settings", "--node http://", "--node=http://ada:x/SECRET@"),
        (site, "server_name", "proxy_set_header Authorization \"a; SECRET\";\nserver_name"),
        (site, "default 0;", "default 0;\nSECRET 1;"),
        (site, "default 0;", "default 0; set $a SECRET; # SECRET"),
        ("node-2/holdfast/cluster-secret", "\n", "SECRET\n"),
    ])
    mutating func thePlanShowsNoSecretThatComesOrGoes(path: String, old: String, new: String) throws
    {
        let (secret, former) = (String(repeating: "5ec2e7ab", count: 8), folder)
        for path in path == Self.node ? folder.nodeIDs.map(SiteFiles.configuration) : [path] {
            folder.edit(path, old, new.replacing("SECRET", with: secret))
        }
        folder["backup/holdfast-backup/rclone.conf"] = Array("[offsite]\npass = \(secret)\n".utf8)
        try #require(folder[path] != former[path])
        #expect(try !dryRun().has("5ec2e7"))
        view = try SiteView(running: folder)
        folder = former
        #expect(try !dryRun().has("5ec2e7"))
    }

    @Test(arguments: [("--keep-days 1", 1), ("--keep-days=089", 89), ("", 30)])
    mutating func keepingBackupsForFewerDaysIsQuestioned(option: String, days: Int) throws {
        folder.edit(SiteFiles.backupSettings, "--keep-days 90", option)
        #expect(try dryRun().contains(/warning: this shortens .* from 90 to (\d+) days/))
        #expect(try dryRun().has("to \(days) days"))
    }

    @Test(arguments: [[2], [1, 2, 3]])
    mutating func fewerDaysThatWereSetOnMachinesAreShownAndQuestioned(ids: [Int]) throws {
        var edited = folder
        edited.edit(SiteFiles.backupSettings, "--keep-days 90", "--keep-days 1")
        for id in ids { view.machines[id]?.files = edited.machineFiles(of: id) }
        let output = try dryRun()
        #expect(output.ranges(of: "--keep-days: 90 -> 1").count == 3)
        #expect(output.ranges(of: "from 90 to 1 days").count == 1)
    }
}
