import Inventory
import NodeCore
import Primitives
import Raft

// The questions that the end of a simulation asks about its cluster: whether it can elect a leader,
// and whether it has converged, so that all nodes agree and no request is waiting.
extension NodeCluster {
    /// Checks the entire state of every node.
    /// - Parameter isOver: whether all begun work must have ended.
    mutating func sweep(isOver: Bool = false) { safety.sweep(machines, isOver: isOver) }

    mutating func recordClocks() { safety.clocks.record(machines, at: time) }

    /// Starts the nodes that have halted to install a snapshot, for a play without a supervisor.
    mutating func restartAfterSnapshots() {
        for machine in machines where !machine.isUp {
            if case .snapshotArrived? = machine.halted { start(machine.id) }
        }
    }

    /// Whether there is a leader that can commit.
    var hasWorkingLeader: Bool {
        leader.flatMap { self[$0].process?.hasCommittedInTerm } ?? false
    }

    /// Whether the running nodes can elect a leader. During a membership change, nodes may disagree
    /// about the voters. So the running nodes must be a majority by the committed membership, and
    /// by that of each running voter.
    var canElect: Bool {
        let present = machines.filter(\.isUp)
        let instances = present.map { NodeInstance($0.id, $0.incarnation) }
        let committed = safety.committed.last { $0.kind == .configuration }
            .flatMap { ClusterMembership(decoding: $0.data) }
        let memberships = present.compactMap(\.core).filter {
            $0.raft.voterSets.isVoter($0.raft.id)
        }
        .map(\.raft.membership)
        guard !memberships.isEmpty else { return false }
        return (memberships + [committed].compactMap(\.self)).allSatisfy { membership in
            [membership.voterSets.voters, membership.voterSets.outgoingVoters].allSatisfy {
                voters in
                let count = instances.count { voters.contains($0.node) && membership.hasMember($0) }
                return voters.isEmpty || count * 2 > voters.count
            }
        }
    }

    var hasConverged: Bool {
        guard let leader, let core = self[leader].process?.core, core.raft.hasCommittedInTerm,
            core.inventory.openPayments().isEmpty, core.inventory.dueRefunds().isEmpty,
            callers.busyUntil < time, framesLateUntil < time
        else { return false }
        return machines.allSatisfy { machine in
            guard let node = machine.process?.core else { return machine.isLogDamaged }
            return node.appliedIndex == core.raft.lastPosition.index
                && node.requestsInFlight == 0 && machine.unanswered.isEmpty
                && node.inventory.digest == core.inventory.digest
                && node.raft.membership == core.raft.membership
        }
    }

    /// Whether a cancelled event is still being settled. It may be archived meanwhile.
    static func hasCancellations(_ inventory: Inventory) -> Bool {
        var inventory = inventory
        // `nextDue` is zero while a shard has a cancelled event to settle. Level 1 leaves out the
        // cleanup of later feature levels, which is also due at zero. The last shard is the system
        // shard, which has no events.
        return inventory.shards.dropLast().contains { shard in
            inventory.nextDue(shard, for: ExpireDue(limit: 1), by: .v1) == .zero
        }
    }

    /// Describes each node's progress, for the report that the nodes didn't converge.
    var disagreement: String {
        let nodes = machines.map { machine in
            guard let node = machine.process?.core else {
                return "node \(machine.id) is down: \(machine.logError as Any)"
            }
            return "node \(machine.id) \(node.roleName) of \(node.raft.term.rawValue) applied "
                + "\(node.appliedIndex.rawValue) of \(node.raft.lastPosition.index.rawValue), "
                + "\(node.requestsInFlight) waiting, \(machine.unanswered.count) unanswered, "
                + "\(node.inventory.openPayments().count) payments open, "
                + "\(node.inventory.dueRefunds().count) refunds due"
        }
        return "no agreement: " + nodes.joined(separator: "; ")
    }
}
