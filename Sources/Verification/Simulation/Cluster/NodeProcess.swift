import Inventory
package import NodeCore
package import Primitives
package import Raft

/// One process of a node: its core, which is large and never copied, and the state that the checks
/// read.
///
/// Stored properties are private so that the compiler sees every access, and can omit its run-time
/// exclusivity checks.
final class NodeProcess {
    /// The core's state after one input.
    private struct Observed {
        var role: Role
        var present: NodeSummary
        var digest: UInt64
        var hasWorkLeft = false
    }

    private var state: NodeCore
    private var observed: Observed
    private var lastChecked: NodeSummary

    init(_ core: consuming NodeCore) {
        lastChecked = core.summary
        observed = Observed(
            role: core.raft.role, present: lastChecked, digest: core.inventory.digest)
        state = core
    }

    func handle(_ input: Input, at now: Instant, _ effects: inout Effects) {
        observed = Self.handle(input, at: now, &state, &effects, observed)
    }

    /// Whether an iteration would do anything but tick.
    func needsIteration(at now: MonotonicTime) -> Bool { Self.needsIteration(&state, at: now) }

    // Swift copies a class's whole property before reading from it, unless it is passed `inout`.

    private static func handle(
        _ input: Input, at now: Instant, _ core: inout NodeCore, _ effects: inout Effects,
        _ before: Observed
    ) -> Observed {
        core.handle(input, at: now, effects: &effects)
        // Reuses the previous role name and digest if they can't have changed, because calls into
        // the core are slow.
        let role = core.raft.role
        let name = role == before.role ? before.present.role : core.roleName
        let present = core.summary(as: name)
        return Observed(
            role: role, present: present,
            digest: present.applied == before.present.applied
                ? before.digest : core.inventory.digest,
            hasWorkLeft: present.applied < present.commit && core.hasWorkLeft)
    }

    private static func needsIteration(_ core: inout NodeCore, at now: MonotonicTime) -> Bool {
        core.needsIteration(at: now)
    }

    /// The summary that `NodeSafety.check` saw last. It compares this with `present`, and then
    /// updates it.
    var summary: NodeSummary {
        get { lastChecked }
        set { lastChecked = newValue }
    }
    /// The core's summary after the latest input.
    var present: NodeSummary { observed.present }
    var digest: UInt64 { observed.digest }
    var hasWorkLeft: Bool { observed.hasWorkLeft }
    var isLeading: Bool { present.role == .leader }
    var term: Term { present.term }

    var core: NodeCore { state }
    var voterSets: VoterSets { state.raft.voterSets }
    var hasCommittedInTerm: Bool { state.raft.hasCommittedInTerm }
    var isInDoubt: Bool { state.raft.isInDoubt }
    var awaitsMembers: Bool { !state.raft.awaitedMembers.isEmpty }

    func term(at index: LogIndex) -> Term? { Self.term(at: index, &state) }

    private static func term(at index: LogIndex, _ core: inout NodeCore) -> Term? {
        core.raft.term(at: index)
    }

    /// Nil if the entry isn't in memory.
    func entry(at index: LogIndex) -> Entry? { Self.entry(at: index, &state) }

    private static func entry(at index: LogIndex, _ core: inout NodeCore) -> Entry? {
        guard index >= core.raft.firstCachedIndex, index <= core.raft.lastPosition.index else {
            return nil
        }
        return core.raft.entries(from: index, through: index).first
    }
}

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
