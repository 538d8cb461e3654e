import Testing

@testable import Sites

/// The number by which a node that has missed an installation knows that its keys are outdated.
struct KeysVersionTests {
    private let old: SiteFiles
    private var new: SiteFiles
    private let request = InstallRequest(
        folder: "tickets", version: "", time: "2027-01-16T13:59:30",
        random: { Array(repeating: 1, count: $0) })

    init() throws {
        old = try SiteFiles(payments: "own")
        new = old
        for id in new.nodeIDs {
            var text = try new.text(of: id)
            try text.addKey("a new key", of: "shop")
            new[SiteFiles.configuration(of: id)] = text.bytes
        }
    }

    private func version(of folder: SiteFiles, on view: SiteView) throws -> String? {
        var view = view
        view.folder = folder.files
        let files = try InstallPlan(view, request).folder.machineFiles(of: 1)
        return files[Machine.keysVersion]?.asText
    }

    @Test func unchangedKeysGetNoVersion() throws {
        #expect(try version(of: old, on: SiteView(running: old)) == nil)
    }

    @Test func aChangedRoleRaisesTheVersion() throws {
        var lowered = old
        for id in old.nodeIDs {
            lowered.edit(SiteFiles.configuration(of: id), #""role": "seller""#, #""role": "buyer""#)
        }
        #expect(try version(of: lowered, on: SiteView(running: old)) == "1\n")
    }

    @Test mutating func eachChangeOfKeysRaisesTheVersion() throws {
        #expect(try version(of: new, on: SiteView(running: old)) == "1\n")
        new[SiteFiles.keysVersion] = Array("1\n".utf8)
        #expect(try version(of: old, on: SiteView(running: new)) == "2\n")
    }

    @Test func keysThatWereEditedOnTheMachinesGetAVersionOnlyIfOneIsLeftOut() throws {
        var view = try SiteView(running: old)
        for id in new.nodeIDs { view.machines[id]?.files = new.machineFiles(of: id) }
        #expect(try version(of: old, on: view) == nil)
        view.machines[3] = nil
        var folder = new
        folder[SiteFiles.opened] = [10]
        #expect(try version(of: folder, on: view) == "1\n")
    }

    @Test mutating func aMachineThatCatchesUpLeavesTheVersionAlone() throws {
        new[SiteFiles.keysVersion] = Array("1\n".utf8)
        var view = try SiteView(running: new)
        view.machines[3] = try SiteView(running: old).machines[3]
        #expect(try version(of: new, on: view) == "1\n")
    }
}
