import Primitives
import Raft
import SimulatedDisks

/// Checks what a node does about the losses of its log, by what its disk really had.
struct DoubtCheck {
    /// The synced entries that each node has lost, until its doubt ends.
    private var losses: [NodeID: [LogPosition]] = [:]

    /// A node must keep its term and vote. If it has lost entries, it must leave that term, whose
    /// leader may still count on them.
    /// - Parameter before: what the node had synced before this start.
    /// - Returns: the flaw, if there is one.
    mutating func started(
        _ machine: NodeMachine, _ process: NodeProcess, before: RaftDisk, wasTorn: Bool
    ) -> String? {
        let (had, has) = (before.hardState, process.present)
        // A write that was under way may have truncated entries.
        let isComparable = wasTorn && before.pending.allSatisfy { $0.truncateFrom == nil }
        let lost =
            isComparable
            ? before.entries.map(\.position).filter { !machine.log.durable.holds($0) } : []
        if !lost.isEmpty { losses[machine.id, default: []] += lost }
        let mayStay = lost.isEmpty && (had.vote == nil || had.vote == has.vote)
        guard has.term < had.term || has.term == had.term && !mayStay else { return nil }
        return "node \(machine.id) had \(had), has lost \(lost.count) entries, and starts as \(has)"
    }

    /// A node may be out of doubt only if it has every committed entry again that it has lost.
    /// - Returns: the flaw, if there is one.
    @inline(__always) mutating func check(
        _ machine: NodeMachine, _ process: NodeProcess, _ committed: [Entry]
    ) -> String? {
        guard !losses.isEmpty, let lost = losses[machine.id], !process.isInDoubt else { return nil }
        losses[machine.id] = nil
        let missing = lost.first {
            committed.prefix(Int($0.index.rawValue)).last?.position == $0
                && process.present.last < $0
        }
        return missing.map { "node \(machine.id) lacks \($0), and isn't in doubt" }
    }

    /// Forgets a node's losses, because it is wiped.
    mutating func excuse(_ id: NodeID) { losses[id] = nil }
}
