import SystemIO
import Testing

@testable import Sites

/// What a restore plans for the folder that `holdfast new-cluster` writes.
struct RestorePlanTests {
    private var view: SiteView
    private var request = InstallRequest(
        folder: "tickets", restore: .init(source: "backup"), version: "",
        time: "2027-01-16T13:59:30", random: { SecureRandom.bytes(count: $0) })

    /// A site that runs, and that has a secret for buyers' tokens.
    init() throws {
        var folder = try SiteFiles(payments: "own")
        let tokens = #""buyer_tokens": [{"kid": "1", "secret_file": "token-secret"}], "open_sales""#
        for id in 1...3 {
            folder.edit(SiteFiles.configuration(of: id), #""open_sales""#, tokens)
            folder["node-\(id)/holdfast/token-secret"] = Array("the old token secret\n".utf8)
        }
        view = try SiteView(running: folder)
    }

    private func draft() throws -> [String: String] {
        try #require(InstallPlan(view, request).newRestore?.draft).mapValues(\.asText)
    }

    @Test mutating func aRestoreOnNewMachinesLeavesNoOldAddressOrSecretInUse() throws {
        request.restore?.replacements = [("10.0.0.1", "10.0.0.4"), ("10.0.0.2", "10.0.0.5")]
        let (before, after) = (view.folder.mapValues(\.asText), try draft())
        let inUse = after.filter { !$0.key.hasSuffix(".revoked") }.values.joined()
        let secrets = before.filter { $0.key.hasSuffix("key") || $0.key.hasSuffix("secret") }
        #expect(Set(secrets.values).count == 8)
        for secret in secrets.values.map({ String($0.dropLast()) }) {
            #expect(!inUse.has(secret) && !inUse.has(NewCluster.digest(secret)))
        }
        #expect(!inUse.contains(/10\.0\.0\.[12]\D/))
        let kept = [inUse, before.values.joined()].map { $0.ranges(of: "10.0.0.11").count }
        #expect(kept[0] == kept[1])
        #expect(after["hook-secret"] == after[SiteFiles.webhookSecret])
        for name in ["token-secret", "cluster-secret"] {
            #expect(Set((1...3).map { after["node-\($0)/holdfast/\(name)"] }).count == 1)
        }
        #expect(after["copy-suffix"] == "-20270116-135930\n" && after["repair-key"] != nil)
        let ids = [before.values.joined(), inUse].map { text in
            Set(text.matches(of: /"cluster_id": "\w+/).map(\.output))
        }
        #expect(ids[1].count == 1 && ids[0] != ids[1])
    }

    @Test(arguments: [false, true])
    mutating func aRestoreAtTheSameAddressesRenewsTheKeysOnlyForAnEmptyMachine(
        isEmpty: Bool
    ) throws {
        if isEmpty { view.machines[2] = Machine() }
        #expect(try (draft()["seller-key"] != view.folder["seller-key"]?.asText) == isEmpty)
    }

    @Test(arguments: [1, 2, 3])
    mutating func aMemberThatIsLeftOutIsInNoListAndKnowsNoSecret(id: Int) throws {
        let dead = view.members.remove(at: id - 1)
        view.machines[id] = nil
        request.restore?.leftOut = [dead.host]
        let urls = ["10.0.0.1", "10.0.0.2", "10.0.0.11"].map { "--url http://\($0):8101" }
        let mail = Array("ARGUMENTS=\"\(urls.joined(separator: " "))\"\n".utf8)
        let survivor = view.members[0].id
        view.machines[survivor]?.files[Service.mail.settings] = mail
        let plan = try InstallPlan(view, request)
        let mailFiles = plan.mailFiles(on: try #require(view.machines[survivor]))
        let inUse =
            (plan.folder.files.filter { !$0.key.hasSuffix(".revoked") }.map(\.value)
            + mailFiles.values).map(\.asText).joined()
        #expect(!inUse.has("\(dead.host):") && !inUse.has("\"\(dead.host)\""))
        #expect(mailFiles[Service.mail.settings]?.asText.ranges(of: "--url").count == 2)
        for (path, secret) in view.folder where path.hasSuffix("key") || path.hasSuffix("secret") {
            #expect(!inUse.has(String(secret.asText.dropLast())), "\(path)")
        }
        #expect(try plan.folder.members(adding: nil) == view.members)
        #expect(plan.newRestore?.unsent == Set(view.members.map(\.id)))
    }

    @Test(arguments: [(["10.0.0.7"], "no member"), (["10.0.0.1", "10.0.0.2"], "a majority")])
    mutating func aRestoreLeavesOutOnlyAMinorityOfTheMembers(hosts: [String], reason: String) {
        request.restore?.leftOut = hosts
        let run = SimulatedRun(
            number: 1, on: SimulatedMachines(count: 3, bug: nil), at: Desk(view.folder))
        #expect(run.install(request)?.has(reason) == true)
        #expect(run.connected.isEmpty)
    }

    @Test mutating func aSecondRestoreTellsTheWebhooksOnlyOnceWhereToBegin() throws {
        view.folder = try draft().mapValues { Array($0.utf8) }
        let settings = try #require(try draft()[SiteFiles.webhookSettings])
        #expect(settings.ranges(of: "--after-restore continue --from restore").count == 1)
    }

    @Test(arguments: [
        ("10.0.0.7=10.0.0.4", "no member"), ("10.0.0.1=10.0.0.2", "a member already"),
        ("10.0.0.1=10.0.0.4 10.0.0.2=10.0.0.4", "a member already"),
    ])
    mutating func aSlipInAReplacementReachesNoMachine(pairs: String, reason: String) {
        request.restore?.replacements = pairs.split(separator: " ").map {
            (String($0.prefix(8)), String($0.suffix(8)))
        }
        let run = SimulatedRun(
            number: 1, on: SimulatedMachines(count: 3, bug: nil), at: Desk(view.folder))
        #expect(run.install(request)?.has(reason) == true)
        #expect(run.connected.isEmpty)
    }

    @Test func thePrintedStepsStartTheShopOnlyAfterTheRepair() {
        let text = RestoreAdvice(request: request, view: view).repair(changes: []).joined()
        #expect(text.contains(/Stop .* Export .* --apply PAYMENTS .*Start .* reconcile/))
    }

    /// The repair's export begins at the backup, so `reconcile` would miss every older charge.
    @Test func thePrintedStepsSayHowToReconcileAnExportThatLacksOlderCharges() {
        let text = RestoreAdvice(request: request, view: view).repair(changes: []).joined()
        #expect(text.contains(/add --from: +holdfast reconcile/))
    }
}
