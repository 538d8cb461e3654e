import Primitives
import Raft
import RaftClusters

// Torn logs, and the gossip that a node in doubt waits for.
extension ScriptedRafts {
    /// `tear NODE keep=N`: the log of a node that is down loses its entries after the Nth.
    mutating func tear(_ command: inout ScriptCommand) throws {
        let id = try command.node(cluster.ids)
        guard cluster[id].raft == nil else { throw ScriptError("node \(id) is up") }
        let kept = try command.number(setting: "keep") ?? 0
        cluster.tear(id, keeping: kept)
        lines.append(Trace.line("\(id)", "loses entries", "from \(kept + 1)"))
    }

    /// `claim NODE`: makes the node's claim, which `gossip … late` delivers.
    mutating func claim(_ command: inout ScriptCommand) throws {
        let id = try command.node(cluster.ids)
        lateClaims[id] = cluster.raft(id).claim(canCampaign: true)
    }

    /// `gossip ENDS [late]`: delivers the present claims of the nodes that are up.
    mutating func gossip(_ command: inout ScriptCommand) throws {
        let isLate = command.take("late")
        guard let ends = try LinkSelector(try command.word("ends (`1->2`)"), cluster.ids) else {
            throw ScriptError("`gossip` wants ends (`1->2`)")
        }
        for from in cluster.ids {
            for to in cluster.ids where to != from && ends.join(from, to: to) {
                let present = cluster[from].raft?.claim(canCampaign: true)
                // Safe to skip: a node that is down says nothing.
                guard let claim = isLate ? lateClaims[from] : present else { continue }
                lines.append(Trace.line("\(from) → \(to)", "claim", claim.traceText))
                step { $0.step(to) { $0.record(claim, of: NodeInstance(from), effects: &$1) } }
            }
        }
    }
}

extension LogClaim {
    fileprivate var traceText: String {
        "\(standing.term.traceText)  log ends at \(last.traceText)"
            + (standing.hasLed ? ", has led" : "")
            + (standing.doubt.map { ", in doubt since \($0.term.traceText)" } ?? "")
    }
}
