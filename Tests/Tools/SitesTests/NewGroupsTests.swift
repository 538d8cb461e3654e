import API
import CommandSupport
import NodeDirectory
import Primitives
import SystemIO
import TestSupport
import Testing

@testable import Sites

/// `holdfast new-cluster --groups` and `--beside`.
struct NewGroupsTests {
    private func nodes(_ hosts: ClosedRange<Int>) -> [String] {
        hosts.flatMap { ["--node", "10.0.0.\($0)"] }
    }

    private func text(_ path: String) throws -> String {
        String(decoding: try readFile(path), as: UTF8.self)
    }

    private func configuration(_ path: String) throws -> NodeConfiguration {
        try NodeConfiguration(file: path) { path throws(DiskError) in
            var disk = PosixDisk()
            return try disk.readFile(path)
        }
    }

    @Test func groupsShareKeysButNoSecrets() throws {
        let folder = try TemporaryDirectory()
        let options = ["--groups", "3", "--payments", "stripe", "--dir", folder.file("all")]
        #expect(NewClusterCommand.command.run(nodes(1...9) + options) == 0)
        let files = (0...2).map { folder.file("all/group-\($0)/node-1/holdfast/node.json") }
        let firsts = try files.map(configuration)
        #expect(firsts.map(\.httpListen) == ["10.0.0.1:8101", "10.0.0.4:8101", "10.0.0.7:8101"])
        #expect(Set(firsts.map(\.clusterID)).count == 3)
        #expect(Set(firsts.map(\.clusterSecret.bytes)).count == 3)
        #expect(firsts.allSatisfy { $0.api.keys == firsts[0].api.keys && $0.members.count == 3 })
        #expect(try text(files[2]).contains("\"group\": 2,\n    \"groups\": 3,"))
        let payments = try text(folder.file("all/group-1/node-2/holdfast-payments/settings"))
        #expect(payments.contains(" --groups 3"))
    }

    @Test func anAddedGroupTakesOverKeysAndSettings() throws {
        let folder = try TemporaryDirectory()
        let first = nodes(1...3) + ["--edge", "10.0.0.99", "--payments", "razorpay"]
        #expect(NewClusterCommand.command.run(first + ["--dir", folder.file("old")]) == 0)
        let oldFile = folder.file("old/node-2/holdfast/node.json")
        let argumentList = nodes(4...6) + ["--beside", oldFile, "--dir", folder.file("new")]
        #expect(NewClusterCommand.command.run(argumentList) == 0)
        let newFile = folder.file("new/group-1/node-1/holdfast/node.json")
        let (old, new) = (try configuration(oldFile), try configuration(newFile))
        #expect(new.api.keys == old.api.keys && new.payments.url == old.payments.url)
        #expect(new.clusterID != old.clusterID)
        #expect(new.clusterSecret.bytes != old.clusterSecret.bytes)
        for part in [#""10.0.0.99""#, #""razorpay""#, #""back_office""#, #""groups": 2"#] {
            #expect(try text(newFile).contains(part))
        }
        #expect(!FileSystem.exists(folder.file("new/admin-key")))
        let edge = try text(folder.file("new/edge/holdfast-groups.conf"))
        #expect((1...6).allSatisfy { edge.contains("10.0.0.\($0):8101") })

        let refused = [
            nodes(3...5) + ["--beside", oldFile], nodes(7...9) + ["--beside", newFile],
            nodes(7...9) + ["--beside", oldFile, "--payments", "stripe"],
        ]
        for argumentList in refused {
            #expect(throws: CommandError.self) { try groups(argumentList) }
        }
    }

    /// The new group would take the other's number, and its place at the edge.
    @Test func aRunningGroupCannotBeLeftOut() throws {
        let folder = try TemporaryDirectory()
        let options = ["--groups", "2", "--payments", "own", "--dir", folder.file("all")]
        #expect(NewClusterCommand.command.run(nodes(1...2) + options) == 0)
        let beside = (0...1).map {
            ["--beside", folder.file("all/group-\($0)/node-1/holdfast/node.json")]
        }
        #expect(throws: CommandError.self) { try groups(nodes(3...3) + beside[0]) }
        #expect(try groups(nodes(3...3) + beside[0] + beside[1]).groups.map(\.group) == [2])
    }

    @Test(arguments: [5, 6])
    func manyGroupsAreToldToRaiseTheProvidersLimit(count: Int) throws {
        let new = try groups(nodes(1...count) + ["--groups", "\(count)", "--payments", "stripe"])
        #expect(new.nextSteps(in: "new").contains("--calls-per-second") == (count == 6))
    }

    @Test(
        arguments: [
            ["--node", "a", "--groups", "0"], ["--node", "a", "--groups", "two"],
            ["--node", "a", "--groups", "2"], ["--node", "a", "--node", "a", "--groups", "2"],
            ["--kubernetes", "--groups", "2"], ["--node", "a", "--beside", "/dev/null"],
            ["--shop", "example.org", "--payments", "simulated", "--groups", "2"],
        ])
    func invalidGroupArgumentsAreRefused(_ argumentList: [String]) {
        #expect(throws: CommandError.self) { try groups(argumentList) }
    }

    private func groups(_ argumentList: [String]) throws -> NewGroups {
        try NewGroups(ParsedArguments(argumentList, NewClusterCommand.command.syntax))
    }
}
