package import NodeCore
package import Primitives
package import Raft

/// The parts of a node's state that checks and traces read, copied from its core in one go.
package struct NodeSummary: Hashable, Sendable {
    package var role: RoleName
    package var term: Term
    package var vote: NodeID?
    package var commit: LogIndex
    package var applied: LogIndex
    package var last: LogPosition
    /// The index that Raft considers durable on this node.
    package var durable: LogIndex
}

extension NodeCore {
    var summary: NodeSummary { summary(as: roleName) }

    /// Inlined for speed, because a call would copy the core.
    @inline(__always) func summary(as role: RoleName) -> NodeSummary {
        NodeSummary(
            role: role, term: raft.hardState.term, vote: raft.hardState.vote,
            commit: raft.commitIndex, applied: appliedIndex, last: raft.lastPosition,
            durable: raft.durableIndex)
    }
}
