import Inventory
import NodeCore
import Primitives
import Simulation

/// Reports what has happened in a cluster of nodes since the last call: leaders, warnings, calls to
/// the provider, answers.
struct NodeObserver {
    var lines: [String] = []
    private var eventsSeen: [NodeID: Int] = [:]
    private var callsSeen = 0
    private var haltsSeen: Set<NodeID> = []
    /// Events from the log, which every node that applies it reports identically.
    private var facts: Set<String> = []
    private var waiting: [(number: Int, request: RequestID)] = []

    /// Registers a request that is under way.
    mutating func expect(_ number: Int, _ request: RequestID) {
        waiting.append((number, request))
    }

    /// Treats everything that has happened so far as already reported.
    mutating func skip(_ cluster: NodeCluster) {
        update(from: cluster)
        lines = []
    }

    mutating func update(from cluster: NodeCluster) {
        for machine in cluster.machines { update(from: machine) }
        for call in cluster.provider.log.dropFirst(callsSeen) {
            lines.append(
                Trace.line("money", call.traceText.what, "payment \(call.traceText.payment)"))
        }
        callsSeen = cluster.provider.log.count
        guard waiting.contains(where: { cluster.replies[$0.request] != nil }) else { return }
        for (number, request) in waiting {
            guard let reply = cluster.replies[request] else { continue }
            let (what, rest) = reply.answer.traceText
            lines.append(Trace.line("r\(number)", what, rest))
        }
        waiting.removeAll { cluster.replies[$0.request] != nil }
    }

    private mutating func update(from machine: NodeMachine) {
        let seen = eventsSeen[machine.id, default: 0]
        for event in machine.events.dropFirst(seen) {
            guard let words = event.traceText else { continue }
            switch words {
            case .ofNode(let what, let rest):
                lines.append(Trace.line("\(machine.id)", what, rest))
            case .ofLog(let what, let rest):
                let line = Trace.line("log", what, rest)
                if facts.insert(line).inserted { lines.append(line) }
            }
        }
        eventsSeen[machine.id] = machine.events.count
        if let halted = machine.halted, haltsSeen.insert(machine.id).inserted {
            lines.append(Trace.line("\(machine.id)", "ends", "\(halted)"))
        }
    }
}
