import Inventory
import NodeCore
import Primitives
import Raft
import SaleChecks
import Simulation

/// Whole nodes, a payment provider and a sale of thirty seats. Time moves only when a command
/// advances it or waits for an answer. Node 1 leads at the beginning.
struct ScriptedNodes: ScriptedCluster {
    var cluster: NodeCluster
    let sale: NodeSale
    var observer = NodeObserver()
    /// The last request's number. It also names the hold, order or payment that the request makes.
    var lastNumber = 0
    private(set) var beginning: [String] = []

    /// Longer than any timeout.
    static let answerWait = Milliseconds.seconds(10)

    init(_ command: inout ScriptCommand) throws {
        let count = try command.number("a number of nodes")
        guard 1...7 ~= count else { throw ScriptError("1 to 7 nodes, not \(count)") }
        let seed = try command.number(setting: "seed") ?? 1
        let settings = try NodeSettings(&command)
        cluster = NodeCluster(nodes: count, seed: UInt64(seed)) { settings.apply(to: &$0) }
        // A constant latency, so that the trace depends on as few random draws as possible.
        cluster.timings.linkMicroseconds = 200...200
        cluster.timings.logSyncMicroseconds = 500...500
        cluster.timings.storeMicroseconds = 2_000...2_000
        cluster.timings.providerMicroseconds = 10_000...10_000
        sale = cluster.openSale(ttlSeconds: 60)
        try makeFirstNodeLead()
    }

    private mutating func makeFirstNodeLead() throws {
        let first = cluster.ids[0]
        if let leader = cluster.leader, leader != first {
            _ = cluster.answer(to: .administer(.transferLeadership(to: first)), at: leader)
        }
        let leads = cluster.run(atMost: .seconds(5)) { cluster in
            cluster.leader == first && cluster.core(first).raft.hasCommittedInTerm
        }
        guard leads else { throw ScriptError("node \(first) doesn't lead") }
        observer.skip(cluster)
        beginning = [Trace.line("\(first)", "leads", cluster.core(first).raft.term.traceText)]
    }

    var violations: [String] { cluster.safety.violations.map(\.description) }

    mutating func perform(_ command: inout ScriptCommand) throws -> [String] {
        observer.lines = []
        switch command.verb {
        case "run": run(for: try command.span())
        case "elect": try elect()
        case "send": try send(&command, command.word("a request"), waiting: false)
        case "cut": try cut(&command)
        case "heal": cluster.healNetwork()
        case "crash": cluster.crash(try command.node(cluster.ids))
        case "start": cluster.start(try command.node(cluster.ids))
        case "pause": cluster.pause(try command.node(cluster.ids))
        case "resume": cluster.resume(try command.node(cluster.ids))
        case "clock": try setClock(&command)
        case "disk": try disk(&command)
        case "provider": try setProvider(&command)
        case "status": observer.lines = cluster.statusTable
        case "seats": try showSeats(&command)
        case "charges": observer.lines = cluster.provider.charges.map { $0.chargeLine(cluster) }
        default: try send(&command, command.verb, waiting: true)
        }
        observer.update(from: cluster)
        return observer.lines + violations.map { "VIOLATION \($0)" }
    }

    mutating func run(for span: Milliseconds) {
        run(atMost: span) { _ in false }
    }

    /// - Returns: whether the condition held within `span`.
    @discardableResult
    mutating func run(
        atMost span: Milliseconds, until condition: (NodeCluster) -> Bool
    ) -> Bool {
        var observer = observer
        let held = cluster.run(atMost: span) { cluster in
            observer.update(from: cluster)
            return condition(cluster)
        }
        observer.update(from: cluster)
        self.observer = observer
        return held
    }

    /// Runs until a newly elected leader has committed its first entry.
    private mutating func elect() throws {
        let leaderships = cluster.machines.map(\.leaderships)
        let isNew = run(atMost: Self.answerWait) { cluster in
            zip(cluster.machines, leaderships).contains { machine, before in
                machine.leaderships > before && machine.core?.raft.hasCommittedInTerm == true
            }
        }
        guard isNew else { throw ScriptError("nobody is elected") }
    }
}

extension NodeMachine {
    /// How often it has become the leader.
    fileprivate var leaderships: Int {
        events.count { if case .becameLeader = $0 { true } else { false } }
    }
}
