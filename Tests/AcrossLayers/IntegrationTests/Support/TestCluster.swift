import Foundation
import HTTPProtocol
import Primitives
import SystemIO

/// A cluster of real processes on this machine, started from the project's example files.
final class TestCluster {
    let files: ClusterFiles
    let client: TestClient
    /// The program that the nodes run from their next start on.
    var program: String
    private let succession: Succession
    private var processes: [Int: ChildProcess] = [:]
    private var paused: Set<Int> = []
    /// How often `persist` had to repeat a call that may already have taken effect.
    private(set) var uncertainRetries = 0
    private var provider: ChildProcess?

    /// Nodes that have been initialised; none runs yet.
    init(
        _ files: ClusterFiles, _ succession: Succession, program: String = Program.holdfast
    ) throws {
        self.program = program
        self.succession = succession
        self.files = files
        client = try TestClient()
    }

    /// Like the other initialiser, but creates the files.
    convenience init(
        _ size: ClusterSize, _ succession: Succession, settings: [String: String] = [:]
    ) throws {
        try self.init(
            ClusterFiles(size, settings: succession.settings.merging(settings) { $1 }), succession)
        try initialise()
    }

    /// Makes every node's data directory.
    func initialise() throws {
        let initialisations = try files.size.nodes.map { try holdfast("init", node: $0) }
        for process in initialisations {
            let ending = try process.wait()
            guard ending == .exited(0) else { throw ClusterFailure("init ended with \(ending)") }
        }
    }

    /// The processes must end before their files are deleted.
    deinit {
        processes.removeAll()
        provider = nil
    }

    private func holdfast(
        _ command: String, node: Int, config: String? = nil, environment: [String] = []
    ) throws -> ChildProcess {
        let log = files.log(of: node)
        return try ChildProcess(
            "/usr/bin/env",
            environment + [program, command, "--config", config ?? files.config(of: node)],
            output: log, errors: log)
    }

    // MARK: processes

    var nodes: ClosedRange<Int> { files.size.nodes }
    var runningNodes: [Int] { nodes.filter { processes[$0]?.isRunning ?? false } }

    /// - Parameters:
    ///   - config: a file in place of the node's own.
    ///   - environment: additional variables, as `NAME=VALUE`.
    func start(_ node: Int, with config: String? = nil, environment: [String] = []) throws {
        precondition(!runningNodes.contains(node), "node \(node) runs already")
        processes[node] = try holdfast(
            "serve", node: node, config: config, environment: environment)
        paused.remove(node)
    }

    /// Starts all stopped nodes, and waits until every node is ready.
    func startAll() throws {
        let isFresh = nodes.count > 1 && processes.isEmpty
        switch succession {
        case .byOrder where isFresh, .late where isFresh, .byDisconnection where isFresh:
            try startWithALeader()
        case .byOrder, .late, .bySilence, .byDisconnection:
            for node in nodes where !runningNodes.contains(node) { try start(node) }
        }
        try awaitReady()
    }

    func process(_ node: Int) throws -> ChildProcess {
        guard let process = processes[node] else { throw ClusterFailure("\(node) never ran") }
        return process
    }

    /// Sends SIGKILL to all of them before waiting for any.
    func kill(_ nodes: some Sequence<Int>) throws {
        let victims = try nodes.map { try process($0) }
        for victim in victims { victim.signal(SIGKILL) }
        for victim in victims { try victim.wait() }
    }

    func pause(_ node: Int) throws {
        try process(node).signal(SIGSTOP)
        paused.insert(node)
    }

    func resume(_ node: Int) throws {
        try process(node).signal(SIGCONT)
        paused.remove(node)
    }

    /// Starts the simulated payment provider, using the nodes' program or another.
    func startProvider(of other: String? = nil) throws {
        let hook = "/payments/webhooks/simulated"
        var arguments = [
            "provider", "--listen", "127.0.0.1:\(files.providerPort)",
            "--dir", files.folder.file("provider"),
            "--webhook-secret-file", files.folder.file("webhook-secret"),
        ]
        for node in nodes {
            arguments += ["--webhook-url", "http://127.0.0.1:\(files.httpPort(of: node))\(hook)"]
        }
        let log = files.folder.file("provider.log")
        provider = try ChildProcess(other ?? program, arguments, output: log, errors: log)
        try client.awaitOK("/charges", at: files.providerPort)
    }

    func pauseProvider() { provider?.signal(SIGSTOP) }
    func resumeProvider() { provider?.signal(SIGCONT) }

    /// The attempts that the provider has taken money for.
    func charges() throws -> [JSONValue] {
        try client.send(.get("/charges"), to: files.providerPort).list("data")
    }

    // MARK: calls

    /// Sends a request to a node, and retries while the node knows no leader. Such a request had no
    /// effect, and after a stall of the machine the leader is soon back.
    func send(_ call: Call, to node: Int) throws -> Answer {
        try eventually("node \(node) knows a leader") {
            let answer = try ask(call, of: node)
            return answer.code == "no_leader" ? nil : answer
        }
    }

    /// Sends a request to a node and returns its first answer, whatever it is.
    func ask(
        _ call: Call, of node: Int, timeout: Milliseconds = .seconds(20)
    ) throws -> Answer {
        try client.send(call, to: files.httpPort(of: node), timeout: timeout)
    }

    /// Behaves like a shop's client. Follows redirects, and retries with the same key at any node
    /// until it gets a final answer.
    func persist(_ call: Call, startingAt first: Int? = nil) throws -> Answer {
        var node = first ?? runningNodes.first ?? 1
        return try eventually("an answer to \(call.path)") {
            let answer = try? ask(call, of: node)
            guard let answer, answer.status != 503, answer.status != 504 else {
                if answer?.status != 503 { uncertainRetries += 1 }
                node = runningNodes.filter { !paused.contains($0) }.randomElement() ?? node
                return nil
            }
            guard answer.status == 307 else { return answer }
            let port = answer.header("Location").flatMap { URL(string: $0)?.port }
            node = nodes.first { Int(files.httpPort(of: $0)) == port } ?? node
            return nil
        }
    }

    // MARK: state

    struct Status {
        let role: String
        let term: Int64
        let leader: Int?
        let appliedIndex: Int64
        let commitIndex: Int64
        let digest: String
        let digestIndex: Int64
        /// The durable index of the node's own log.
        let durableIndex: Int64
    }

    func status(_ node: Int) throws -> Status {
        let answer = try ask(.get("/cluster/status"), of: node)
        guard let role = answer["role"]?.text, let term = answer["term"]?.integer,
            let applied = answer["applied_index"]?.integer,
            let committed = answer["commit_index"]?.integer, let digest = answer["state_digest"],
            let value = digest["value"]?.text, let index = digest["index"]?.integer,
            let durable = answer["members"]?[node - 1]?["match_index"]?.integer
        else { throw ClusterFailure("no status: \(answer.text)") }
        return Status(
            role: role, term: term, leader: answer["leader_id"]?.text.flatMap { Int($0) },
            appliedIndex: applied, commitIndex: committed, digest: value, digestIndex: index,
            durableIndex: durable)
    }

    /// Waits until these nodes, or all running nodes, follow one leader among them and are caught
    /// up.
    /// - Returns: the leader.
    @discardableResult
    func awaitReady(_ some: [Int]? = nil) throws -> Int {
        let nodes = some ?? runningNodes
        return try eventually("nodes \(nodes) are ready") {
            for node in nodes where processes[node]?.isRunning == false {
                let message = try log(of: node).last?["message"]?.text
                throw ClusterFailure("node \(node) has ended: \(message ?? "without a word")")
            }
            let leaders = nodes.map { (try? status($0))?.leader }
            guard let leader = leaders.first ?? nil, nodes.contains(leader),
                leaders.allSatisfy({ $0 == leader }),
                nodes.allSatisfy({ (try? ask(.get("/readyz"), of: $0).status) == 200 })
            else { return nil }
            return leader
        }
    }

    /// Makes a node the leader.
    func lead(_ node: Int) throws {
        _ = try eventually("node \(node) leads") {
            let leader = try awaitReady()
            if leader == node { return true }
            let transfer = Call.post("/cluster/transfer", #"{"to":"\#(node)"}"#)
            let answer = try send(transfer.asAdmin, to: leader)
            // 409 means that a transfer is in progress.
            guard [202, 307, 409, 503].contains(answer.status) else {
                throw ClusterFailure("no transfer: \(answer.text)")
            }
            return nil
        }
    }

    func followers(of leader: Int) -> [Int] { runningNodes.filter { $0 != leader } }

    /// Waits until the nodes have applied the same entries, and returns their digests of them.
    func digestsWhenEqual(_ nodes: [Int]) throws -> Set<String> {
        try eventually("nodes \(nodes) have applied the same") {
            let all = try nodes.map { try status($0) }
            let indexes = Set(all.map(\.digestIndex))
            guard indexes.count == 1, all.allSatisfy({ $0.commitIndex == $0.digestIndex }) else {
                return nil
            }
            return Set(all.map(\.digest))
        }
    }

    /// A metric's value. `series` is its name with its labels, as `/metrics` prints it.
    func metric(_ series: String, of node: Int) throws -> Int? {
        let text = try send(.get("/metrics").asAdmin, to: node).text
        return text.split(separator: "\n")
            .first { $0.hasPrefix("\(series) ") }
            .flatMap { Int($0.dropFirst(series.utf8.count + 1)) }
    }

    func awaitMetric(_ series: String, of node: Int, toBe value: Int) throws {
        _ = try eventually("\(series) is \(value) at node \(node)") {
            try metric(series, of: node) == value ? true : nil
        }
    }

    // MARK: logs

    /// The lines of a node's log, without any output from before the log begins.
    func log(of node: Int) throws -> [JSONValue] {
        let text = try String(contentsOfFile: files.log(of: node), encoding: .utf8)
        return text.split(separator: "\n").compactMap {
            try? JSONValue(parsing: Array($0.utf8))
        }
    }

    func awaitMessage(_ message: String, of node: Int) throws {
        _ = try eventually("node \(node) logs '\(message)'") {
            try messages(of: node).firstIndex(of: message)
        }
    }

    func messages(of node: Int) throws -> [String] {
        try log(of: node).compactMap { $0["message"]?.text }
    }
}

/// An expectation that a cluster under test didn't meet.
struct ClusterFailure: Error, CustomStringConvertible {
    let description: String
    init(_ description: String) { self.description = description }
}
