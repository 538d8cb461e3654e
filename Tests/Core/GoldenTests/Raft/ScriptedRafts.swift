import Primitives
import Raft
import RaftClusters
import SimulatedDisks
import Simulation

/// Bare Raft instances. Only one thing happens by itself: a disk that isn't stalled finishes a
/// write at once, and silently. Any command may end in `quietly`, which shows what nodes do but no
/// messages.
struct ScriptedRafts: ScriptedCluster {
    var cluster: RaftCluster
    var observers: [RaftObserver] = []
    /// The messages that are lost from now on, and those that wait.
    var cuts: [MessagePattern] = []
    var delays: [MessagePattern] = []
    var lines: [String] = []
    var lastRead: UInt64 = 0
    var lateClaims: [NodeID: LogClaim] = [:]

    /// A run with more deliveries than this is stuck in a loop.
    static let deliveriesMax = 5_000

    init(_ command: inout ScriptCommand) throws {
        let count = try command.number("a number of nodes")
        guard 1...7 ~= count else { throw ScriptError("1 to 7 nodes, not \(count)") }
        let learners = try command.number(setting: "learners") ?? 0
        let ids = (1...(count + learners)).map { NodeID(UInt16($0)) }
        let voterSets = try VoterSets(
            voters: Array(ids[..<count]), learners: Array(ids[count...]))
        let joining = try command.number(setting: "joining") ?? 0
        let bootstrap =
            command.take("unbootstrapped") ? try Self.bootstrap(ids) : ClusterMembership(voterSets)
        let settings = try RaftSettings(&command)
        let seed = try command.number(setting: "seed") ?? 1
        cluster = RaftCluster(
            bootstrap, joining: (0..<joining).map { NodeID(UInt16(ids.count + $0 + 1)) },
            seed: UInt64(seed)
        ) { settings.apply(to: &$0) }
        observers = cluster.nodes.map { RaftObserver($0) }
        step { _ in }
    }

    var beginning: [String] { [] }
    var violations: [String] { cluster.safety.violations }

    mutating func perform(_ command: inout ScriptCommand) throws -> [String] {
        lines = []
        let isQuiet = command.take("quietly")
        switch command.verb {
        case "given": try given(&command)
        case "tick": try tick(&command)
        case "run": try run(&command)
        case "elect": try elect(&command)
        case "campaign", "step-down": try change(&command)
        case "eligible": try setEligibility(&command)
        case "propose": try propose(&command)
        case "read": try read(&command)
        case "transfer": try transfer(&command)
        case "add", "remove": try changeMembers(&command)
        case "wipe": try wipe(&command)
        case "deliver", "drop", "repeat": try carry(&command)
        case "cut", "delay": try obstruct(&command)
        case "heal": (cuts, delays) = ([], [])
        case "forge": try forge(&command)
        case "disk": try disk(&command)
        case "crash": try crash(&command)
        case "restart": try restart(&command)
        case "tear": try tear(&command)
        case "claim": try claim(&command)
        case "gossip": try gossip(&command)
        case "status": lines = cluster.statusTable
        case "members": lines = cluster.membersTable
        case "log": lines = cluster.logTable
        case "network": lines = cluster.network.map { $0.line(.pending) }
        default: throw ScriptError("no command `\(command.verb)`")
        }
        if isQuiet { lines.removeAll(where: Arrow.isInLine) }
        return lines + violations.map { "VIOLATION \($0)" }
    }

    /// Performs one action and its local consequences on the nodes. The action removes `taken`
    /// messages from the network.
    mutating func step(taking taken: Int = 0, _ body: (inout RaftCluster) -> Void) {
        var known = cluster.network.count - taken
        body(&cluster)
        observe(networkSince: known)
        while let work = unfinishedWork {
            known = cluster.network.count
            switch work {
            case .write(let id): cluster.sync(id)
            case .fetch(let id): cluster.answerFetch(id)
            }
            observe(networkSince: known)
        }
    }

    private enum Work {
        case write(NodeID)
        case fetch(NodeID)
    }

    private var unfinishedWork: Work? {
        for (id, node) in zip(cluster.ids, cluster.nodes) where node.raft != nil {
            if !node.isDiskStalled, !node.disk.pending.isEmpty { return .write(id) }
            if !node.fetches.isEmpty { return .fetch(id) }
        }
        return nil
    }

    private mutating func observe(networkSince known: Int) {
        for slot in observers.indices { lines += observers[slot].update(from: cluster.nodes[slot]) }
        let cuts = cuts
        lose(from: known) { envelope in cuts.contains { $0.matches(envelope) } }
    }

    /// Drops messages in flight, starting at an index in the network.
    mutating func lose(
        from start: Int = 0, count: Int = .max,
        where isLost: (RaftCluster.Envelope) -> Bool
    ) {
        var position = start
        var left = count
        while position < cluster.network.count, left > 0 {
            let envelope = cluster.network[position]
            guard isLost(envelope) else {
                position += 1
                continue
            }
            lines.append(envelope.line(.lost))
            cluster.drop(at: position)
            left -= 1
        }
    }
}
