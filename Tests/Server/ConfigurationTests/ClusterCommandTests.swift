import NodeDirectory
import Foundation
import SystemIO
import TestSupport
import Testing

// `scripts/cluster` refuses mistakes and says what to do. No node runs here. Where a program is
// needed, a one-line script stands in for it.

@Suite struct ClusterCommandTests {
    private let scratch: TemporaryDirectory
    private var folder: String { scratch.file("cluster") }

    init() throws { scratch = try TemporaryDirectory() }

    private func run(_ arguments: String..., program: String = "/bin/false") throws -> ProgramRun {
        try ProgramRun(
            "/bin/bash", ["scripts/cluster"] + arguments, environment: ["HOLDFAST_BINARY": program])
    }

    /// The files of three nodes, as after a first `up`: initialised and run once. Their ports are
    /// below those that other tests take.
    private func makeCluster() throws {
        try writeClusterFiles(to: folder, basePort: 2_100)
        for node in 1...3 {
            try write("", to: "node-\(node)/identity")
            try write("", to: "node-\(node)/node.log")
        }
    }

    private func write(_ text: String, to name: String) throws {
        try Data(text.utf8).write(to: URL(filePath: "\(folder)/\(name)"))
    }

    /// A separate process writes the program. Otherwise another test's child could inherit a
    /// descriptor that is open for writing, and the program could not be run (ETXTBSY).
    private func makeProgram(_ script: String) throws {
        let write = #"printf '#!/bin/sh\n%s\n' "$1" >"$2"; chmod 700 "$2""#
        #expect(try ProgramRun(script: write, script, "\(folder)/program").exitCode == 0)
    }

    private func exists(_ name: String) -> Bool {
        FileManager.default.fileExists(atPath: "\(folder)/\(name)")
    }

    @Test(arguments: ["0", "8", "9", "three"])
    func upRefusesANodeCountThatNoConfigurationAllows(_ count: String) throws {
        let ending = try run("up", "--nodes", count, "--dir", folder)
        #expect(ending.exitCode == 2)
        #expect(ending.errors.hasPrefix("error: --nodes must be 1…7, not '\(count)'"))
        #expect(!exists(""))
        #expect(refusal(["members": sampleMembers(8)]) != nil)
    }

    @Test(arguments: ["restart", "--node", "statuses"])
    func anUnknownArgumentPointsToTheHelp(_ argument: String) throws {
        let ending = try run(argument, "--dir", folder)
        #expect(ending.exitCode == 2)
        #expect(ending.errors.hasSuffix("'\(argument)'; see scripts/cluster --help\n"))
    }

    @Test func upDetectsAPortInUseBeforeCreatingAnything() throws {
        let taken = try ListeningSocket(at: .ipv4(0x7F00_0001, port: 0))
        let port = taken.address.port
        let ending = try run("up", "--dir", folder, "--base-port", "\(port - 1)")
        #expect(ending.exitCode == 1)
        #expect(ending.errors.hasPrefix("error: port \(port) is in use by another process."))
        #expect(ending.errors.contains("--base-port P"))
        #expect(!exists(""))
        withExtendedLifetime(taken.address) {}
    }

    /// One wiped node recovers by itself, but two out of three don't.
    @Test func upStopsIfAMajorityHasLostItsData() throws {
        try makeCluster()
        for node in [2, 3] {
            try FileManager.default.removeItem(atPath: "\(folder)/node-\(node)/identity")
        }
        let ending = try run("up", "--dir", folder, program: "/bin/true")
        #expect(ending.exitCode == 1)
        #expect(
            ending.errors.hasPrefix("error: node 3 has lost its data (\(folder)/node-3/identity"))
        #expect(ending.errors.contains("of 3 nodes only 1 have theirs"))
        #expect(!exists("node-2/identity") && !exists("provider"))
    }

    @Test func upDoesNotCreateAClusterOverExistingData() throws {
        try makeCluster()
        for node in 1...3 {
            try FileManager.default.removeItem(atPath: "\(folder)/node-\(node)/config.json")
        }
        let ending = try run("up", "--dir", folder, program: "/bin/true")
        #expect(ending.exitCode == 1)
        #expect(ending.errors.contains("but no node's config.json: put one back"))
        #expect(!exists("node-1/config.json"))
    }

    /// All nodes' folders are gone, but another file shows that there was a cluster.
    @Test(arguments: ["demo-event", "provider"])
    func upDoesNotStartOverWhereAClusterWas(_ trace: String) throws {
        try makeCluster()
        for node in 1...3 { try FileManager.default.removeItem(atPath: "\(folder)/node-\(node)") }
        try write("", to: trace)
        let ending = try run("up", "--dir", folder, program: "/bin/true")
        #expect(ending.exitCode == 1)
        #expect(ending.errors.contains("has lost all of its nodes"), "\(ending.errors)")
        #expect(ending.errors.contains("'scripts/cluster wipe --dir \(folder)'"))
        #expect(!exists("node-1"))
    }

    /// A node that has lost its data gets it from the others, and founds no cluster.
    @Test func upLetsAWipedNodeJoin() throws {
        try makeCluster()
        try FileManager.default.removeItem(atPath: "\(folder)/node-2/identity")
        try FileManager.default.removeItem(atPath: "\(folder)/node-2/node.log")
        try makeProgram(#"echo "$*" >>"$(dirname "$0")/calls""#)
        _ = try run("up", "--dir", folder, program: "\(folder)/program")
        let calls = try String(contentsOfFile: "\(folder)/calls", encoding: .utf8)
        #expect(calls.hasPrefix("init --join --config \(folder)/node-2/config.json\n"), "\(calls)")
    }

    /// This includes the first node's, which also tells the script which processes to end.
    @Test func aMissingConfigurationIsRestoredFromAnotherNodes() throws {
        try makeCluster()
        let file = "\(folder)/node-1/config.json"
        let original = try String(contentsOfFile: file, encoding: .utf8)
        try FileManager.default.removeItem(atPath: file)
        _ = try run("up", "--dir", folder, program: "/bin/true")
        #expect(try String(contentsOfFile: file, encoding: .utf8) == original)
    }

    /// The script shows the node's last message at once, without its backtrace.
    @Test(
        arguments: [
            ("holdfast serve: boom", "'A node that won't start'"),
            ("holdfast serve: x: http_listen is y: bind: Address already in use", "--base-port P"),
            ("Primitives/Invariant.swift:25: Fatal error: INV-02: boom", "Runbook/Cluster.md"),
        ])
    func upShowsWhyANodeExited(_ message: String, advice: String) throws {
        try makeCluster()
        try makeProgram("echo '\(message)' >&2\necho '  0 0x00 frame' >&2")
        let ending = try run("up", "--dir", folder, program: "\(folder)/program")
        #expect(ending.exitCode == 1)
        #expect(ending.errors.hasPrefix("    \(message)\nerror: node 1 ended"), "\(ending.errors)")
        #expect(ending.errors.contains(advice))
        #expect(!ending.errors.contains("frame"))
    }

    @Test func hintsNameTheIntendedCluster() throws {
        let none = try run("down", "--dir", folder, "--base-port=2100")
        #expect(none.exitCode == 1)
        #expect(
            none.errors.contains(
                "'scripts/cluster up --dir \(folder) --base-port 2100' makes one"))
        try makeCluster()
        let ports = try run("status", "--dir", folder, "--base-port", "2200")
        #expect(ports.errors.contains("has base port 2100, not 2200: leave --base-port out"))
        #expect(ports.errors.contains("'scripts/cluster wipe --dir \(folder)'"))
        let nodes = try run("up", "--dir", folder, "--nodes", "5")
        #expect(nodes.errors.contains("a cluster of 3 nodes, not 5: leave --nodes out"))
    }

    @Test func aMissingNodeArgumentMentionsLeaderAsAChoice() throws {
        try makeCluster()
        for verb in ["kill", "stop", "pause"] {
            let ending = try run(verb, "--dir", folder)
            #expect(ending.exitCode == 1)
            #expect(ending.errors == "error: \(verb) requires a node, 1…3, or leader\n")
        }
    }

    @Test func killingAMissingEdgeSaysHowToStartOne() throws {
        try makeCluster()
        let ending = try run("kill", "edge", "--dir", folder)
        #expect(ending.exitCode == 1)
        #expect(ending.errors.contains("no edge: 'scripts/cluster up --edge --dir \(folder)'"))
    }

    @Test func startingANodeWithoutAFolderSaysHowToRestoreIt() throws {
        try makeCluster()
        try FileManager.default.removeItem(atPath: "\(folder)/node-2")
        let ending = try run("start", "2", "--dir", folder)
        #expect(ending.exitCode == 1)
        #expect(ending.errors.hasPrefix("error: node 2 has lost its folder: 'scripts/cluster up"))
    }

    @Test func statusFailsWithoutALeader() throws {
        try makeCluster()
        let ending = try run("status", "--dir", folder)
        #expect(ending.exitCode == 1)
        #expect(ending.errors == "error: there is no leader now\n")
        #expect(ending.output.split(separator: "\n").count == 5)
    }
}
