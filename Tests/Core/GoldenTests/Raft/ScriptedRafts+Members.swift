import Primitives
import Raft
import RaftClusters

extension ScriptedRafts {
    /// The membership of a cluster that its members have not founded yet.
    static func bootstrap(_ ids: [NodeID]) throws -> ClusterMembership {
        let contacts = ids.map { ($0, Contact(raftAddress: "\($0):1", httpURL: "http://\($0)")) }
        return try .bootstrap(Dictionary(uniqueKeysWithValues: contacts))
    }

    /// `add NODE [at=NODE] [replacing=NODE]`, `remove NODE [at=NODE]`: by default at the leader.
    mutating func changeMembers(_ command: inout ScriptCommand) throws {
        let verb = command.verb
        let id = try command.node(cluster.ids)
        let proposer = try command.setting("at").map { try ScriptCommand.node($0, cluster.ids) }
        guard let proposer = proposer ?? cluster.leader else { throw ScriptError("nobody leads") }
        let replaced = try command.setting("replacing").map {
            try ScriptCommand.node($0, cluster.ids)
        }
        let new = Member(
            id: id, incarnation: cluster[id].configuration.incarnation,
            pendingPromotion: replaced.map { .successor(of: $0) } ?? .voter)
        var outcome = ""
        step { cluster in
            do throws(MembershipChangeError) {
                let position = try cluster.change(proposer, verb == "add" ? .add(new) : .remove(id))
                outcome = Trace.line(
                    "\(proposer)", "\(verb)s \(id)", position?.traceText ?? "no change")
            } catch {
                outcome = Trace.line("\(proposer)", "can't \(verb) \(id)", error.traceText)
            }
        }
        lines.append(outcome)
    }

    /// `wipe NODE`: a node that is down loses its disk and is initialised again.
    mutating func wipe(_ command: inout ScriptCommand) throws {
        let id = try command.node(cluster.ids)
        guard cluster[id].raft == nil else { throw ScriptError("node \(id) is up") }
        cluster.wipe(id, bootstrap: cluster[id].configuration.bootstrap)
        lines.append(Trace.line("\(id)", "is wiped", ""))
    }
}

extension MembershipChangeError {
    fileprivate var traceText: String {
        switch self {
        case .notLeader(let leader?): "\(leader) leads"
        case .notLeader(nil): "no leader"
        case .transferring(let target): "\(target) takes over"
        case .noSuccessor: "nobody takes over"
        case .changeInProgress: "a change is under way"
        case .notAMember(let id): "\(id) is no member"
        case .inUse(let id): "\(id) is a member that is up"
        case .notAVoter(let id): "\(id) is no voter"
        case .lastVoter: "the last voter"
        case .tooMany(let limit): "at most \(limit) voters"
        case .noQuorum(let silent, let doubtful):
            "no quorum without \((silent + doubtful).traceText)"
        }
    }
}
