import Foundation
import Glibc
import HTTPProtocol
import Testing

// Nodes that join, leave and restart while the cluster sells.

/// A node that no other node's configuration names, and that names only itself.
private struct Newcomer {
    let httpPort: UInt16
    private let id: Int
    private let config: String
    private let log: String
    let keyFile: String
    private let cluster: TestCluster

    var url: String { "http://127.0.0.1:\(httpPort)" }

    init(_ id: Int, of cluster: TestCluster) throws {
        let files = cluster.files
        let ports = try freePorts(2)
        self.cluster = cluster
        self.id = id
        httpPort = ports[0]
        try files.folder.makeFolder("node-\(id)")
        try files.folder.write(ClusterFiles.adminKey, to: "admin-key")
        keyFile = files.folder.file("admin-key")
        let original = try files.folder.text("node-1/config.json")
        try files.forgetOthers(of: 1)
        let text = try files.folder.text("node-1/config.json")
            .replacing("\"node_id\": 1,", with: "\"node_id\": \(id),")
            .replacing(":\(files.httpPort(of: 1))\"", with: ":\(ports[0])\"")
            .replacing(":\(files.raftPort(of: 1))\"", with: ":\(ports[1])\"")
        try files.folder.write(original, to: "node-1/config.json")
        try files.folder.write(text, to: "node-\(id)/config.json")
        config = files.config(of: id)
        log = files.log(of: id)
    }

    func initialise(_ options: [String]) throws -> Program.Result {
        try Program.run(["init"] + options + ["--config", config])
    }

    func awaitLeading() throws {
        try cluster.client.awaitOK("/leaderz", at: httpPort)
    }

    /// - Parameter options: the options for `holdfast init`.
    func start(_ options: [String] = ["--join"]) throws -> ChildProcess {
        let result = try initialise(options)
        #expect(result.exitCode == 0, "\(result.errors)")
        let process = try ChildProcess(
            Program.holdfast, ["serve", "--config", config], output: log, errors: log)
        try cluster.client.awaitOK("/healthz", at: httpPort)
        return process
    }

    /// Replaces the machine, so nothing on it knows the cluster any more.
    func loseMachine() throws {
        try FileManager.default.removeItem(atPath: cluster.files.dataFolder(of: id))
        try? FileManager.default.removeItem(atPath: "\(config).began")
    }

    /// Runs until it ends by itself.
    func serve() throws -> Program.Result { try Program.run(["serve", "--config", config]) }

    /// Runs `holdfast cluster …` against a node of the cluster.
    func command(_ arguments: String..., at node: Int) throws -> Program.Result {
        let url = "http://127.0.0.1:\(cluster.files.httpPort(of: node))"
        return try Program.run(["cluster"] + arguments + ["--url", url, "--key-file", keyFile])
    }
}

extension ClusterTests {
    @Suite struct MemberTests {
        /// Its configuration names no other node, so it could start alone and sell the same seats.
        @Test func memberThatLostItsDataDoesNotFoundAnotherCluster() throws {
            try withCluster(.one) { cluster in
                let newcomer = try Newcomer(2, of: cluster)
                let process = try newcomer.start()
                let added = try newcomer.command("add", newcomer.url, at: 1)
                #expect(added.exitCode == 0, "\(added.errors)")
                process.signal(SIGKILL)
                try process.wait()
                try newcomer.loseMachine()
                let initialised = try newcomer.initialise([])
                #expect(initialised.exitCode == 0, "\(initialised.errors)")
                let result = try newcomer.serve()
                #expect(result.exitCode == 1)
                #expect(result.errors.contains("this cluster exists"), "\(result.errors)")
            }
        }

        @Test func commandSentToANonMemberFailsAtOnce() throws {
            try withCluster(.one) { cluster in
                let newcomer = try Newcomer(2, of: cluster)
                let process = try newcomer.start()
                let status = try cluster.client.send(.get("/cluster/status"), to: newcomer.httpPort)
                #expect(status["members"] == .array([]) && status["impairments"] == .array([]))
                let result = try Program.run([
                    "cluster", "remove", "1", "--url", newcomer.url, "--key-file", newcomer.keyFile,
                ])
                #expect(result.exitCode == 1)
                #expect(
                    result.errors
                        == "holdfast cluster: \(newcomer.url) is not a member of the "
                        + "cluster. Pass a member with --url. Nothing was done.\n")
                #expect(process.isRunning)
            }
        }

        /// The waiting node dials the nodes in its configuration before there is a cluster.
        @Test func nodeWaitingToJoinDoesNotPreventFounding() throws {
            let files = try ClusterFiles(.three)
            try files.forgetOthers(of: 1)
            let client = try TestClient()
            var processes: [ChildProcess] = []
            for (node, options) in [(2, ["--join"]), (1, [])] {
                let config = files.config(of: node)
                let log = files.log(of: node)
                let result = try Program.run(["init"] + options + ["--config", config])
                #expect(result.exitCode == 0, "\(result.errors)")
                processes.append(
                    try ChildProcess(
                        Program.holdfast, ["serve", "--config", config], output: log, errors: log))
                try client.awaitOK("/healthz", at: files.httpPort(of: node))
            }
            try client.awaitOK("/leaderz", at: files.httpPort(of: 1))
            for process in processes { #expect(process.isRunning) }
        }

        /// No member was up to stop it. Once one is, it stops selling, and each start reports why.
        @Test func clusterFoundedBesideTheRealOneStops() throws {
            try withCluster(.one) { cluster in
                let newcomer = try Newcomer(2, of: cluster)
                let member = try newcomer.start()
                let added = try newcomer.command("add", newcomer.url, at: 1)
                #expect(added.exitCode == 0, "\(added.errors)")
                try cluster.kill([1])
                member.signal(SIGKILL)
                try member.wait()
                try newcomer.loseMachine()
                let bootstrapNode = try newcomer.start([])
                try newcomer.awaitLeading()
                try cluster.start(1)
                #expect(try bootstrapNode.wait() == .exited(1))
                let refused = try newcomer.serve()
                #expect(refused.exitCode == 1)
                #expect(refused.errors.contains("have a different log"), "\(refused.errors)")
            }
        }

        /// It has the same cluster id, and another log.
        @Test func aNodeThatHasFoundedAClusterOfItsOwnIsNotAdded() throws {
            try withCluster(.one) { cluster in
                let newcomer = try Newcomer(2, of: cluster)
                let process = try newcomer.start([])
                try newcomer.awaitLeading()
                let added = try newcomer.command("add", newcomer.url, at: 1)
                #expect(added.exitCode == 1)
                #expect(added.errors.contains("in a cluster of its own"), "\(added.errors)")
                #expect(!added.errors.contains("delete"), "the two URLs may be swapped")
                process.signal(SIGKILL)
                try process.wait()
            }
        }

        @Test func aNewNodeTakesADeadOnesPlaceAndLeads() throws {
            let settings = ["leader_routing": #""redirect""#]
            try withCluster(.three, settings: settings) { cluster in
                let sale = try Sale(in: cluster)
                #expect(try cluster.persist(sale.hold(["S-A-1"], key: "a")).status == 201)
                let newcomer = try Newcomer(4, of: cluster)
                let process = try newcomer.start()
                let added = try newcomer.command("add", newcomer.url, at: 2)
                #expect(added.exitCode == 0, "\(added.errors)")
                #expect(added.output.hasSuffix("node 4 now votes\n"))
                let leader = try cluster.awaitReady()
                let victim = try #require(cluster.followers(of: leader).first)
                let other = try #require(cluster.followers(of: leader).last)
                try cluster.kill([victim])
                let removed = try newcomer.command("remove", "\(victim)", at: other)
                #expect(removed.exitCode == 0, "\(removed.errors)")
                let moved = try newcomer.command("transfer", "4", at: other)
                #expect(moved.output == "node 4 is now the leader\n", "\(moved.errors)")
                // No configuration names the new leader, so no client is redirected to it.
                _ = try eventually("a hold by way of another node") {
                    let answer = try cluster.send(sale.hold(["S-A-2"], key: "b"), to: other)
                    #expect(answer.status != 307)
                    return answer.status == 201 ? true : nil
                }
                let taken = try cluster.client.send(
                    sale.hold(["S-A-1"], key: "c"), to: newcomer.httpPort)
                #expect(taken.code == "seats_unavailable")
                let status = try newcomer.command("status", at: other)
                #expect(status.exitCode == 0)
                #expect(status.output.contains("\n4     leader"), "\(status.output)")
                process.signal(SIGTERM)
                #expect(try process.wait() == .exited(0))
            }
        }

        /// An operator who got no answer because the leader changed repeats the command.
        @Test func membershipCommandsAreIdempotent() throws {
            try withCluster(.three) { cluster in
                let leader = try cluster.awaitReady()
                let (old, other) = (
                    cluster.followers(of: leader)[0], cluster.followers(of: leader)[1]
                )
                let newcomer = try Newcomer(4, of: cluster)
                let process = try newcomer.start()
                for arguments in [
                    ["replace", "\(old)", newcomer.url], ["add", newcomer.url],
                    ["transfer", "4"], ["remove", "\(leader)"],
                ] {
                    for time in 1...2 {
                        let url = "http://127.0.0.1:\(cluster.files.httpPort(of: other))"
                        let result = try Program.run(
                            ["cluster"] + arguments + [
                                "--url", url, "--key-file", newcomer.keyFile,
                            ])
                        #expect(result.exitCode == 0, "\(arguments), \(time): \(result.errors)")
                    }
                }
                let status = try newcomer.command("status", at: other)
                #expect(status.output.split(separator: "\n").count >= 4, "\(status.output)")
                process.signal(SIGKILL)
                try process.wait()
            }
        }

        /// The leader hands over first, and forwards the request.
        @Test func aLeaderIsRemovedByOneRequest() throws {
            try withCluster(.three, settings: ["leader_routing": #""redirect""#]) { cluster in
                let leader = try cluster.awaitReady()
                let removal = Call.delete("/cluster/members/\(leader)").asAdmin
                #expect(try cluster.send(removal, to: leader).status == 204)
                #expect(try cluster.persist(removal).status == 404)
            }
        }

        /// It needs only the same commands as a new node.
        @Test func aWipedNodeComesBackByItself() throws {
            try withCluster(.three, .late) { cluster in
                let sale = try Sale(in: cluster)
                #expect(try cluster.persist(sale.hold(["S-A-1"], key: "a")).status == 201)
                let victim = try cluster.awaitReady()
                try cluster.kill([victim])
                try FileManager.default.removeItem(atPath: cluster.files.dataFolder(of: victim))
                let result = try Program.run(["init", "--config", cluster.files.config(of: victim)])
                #expect(result.exitCode == 0, "\(result.errors)")
                try cluster.start(victim)
                try cluster.awaitReady()
                _ = try eventually("the wiped node votes") {
                    try cluster.status(victim).role == "follower" ? true : nil
                }
                #expect(try cluster.digestsWhenEqual(Array(cluster.nodes)).count == 1)
                try cluster.lead(victim)
                #expect(try cluster.persist(sale.hold(["S-A-1"], key: "b")).status == 409)
            }
        }

        @Test func membershipChangeThatWouldLoseTheQuorumIsRefused() throws {
            try withCluster(.three) { cluster in
                let helper = try Newcomer(4, of: cluster)
                let leader = try cluster.awaitReady()
                let followers = cluster.followers(of: leader)
                try cluster.kill([followers[0]])
                let refused = try helper.command("remove", "\(followers[1])", at: leader)
                #expect(refused.exitCode == 1)
                #expect(refused.errors.contains("\(followers[0]) can't be reached"))
                let unknown = try helper.command("remove", "9", at: leader)
                #expect(unknown.errors.hasSuffix("holdfast cluster: Node 9 is not a member.\n"))
                let absent = try helper.command("add", helper.url, "--wait", "0", at: leader)
                #expect(
                    absent.errors.contains("Start the new node first with `holdfast init --join`"))
                #expect(try helper.command("add", at: leader).exitCode == 2)
            }
        }
    }
}
