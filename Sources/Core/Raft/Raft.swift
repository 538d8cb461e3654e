// Raft keeps the same log on several nodes (Ongaro and Ousterhout, 2014). This file has one
// member's state, and the path by which its messages and writes leave. "Thesis" in comments means
// Ongaro's dissertation.
//
// Time is divided into terms, and each term has at most one leader. Only the leader creates
// entries. An entry of its term is committed once a majority of the voters has it on disk. A new
// leader also needs a majority, and any two majorities share a node. That node votes only for a log
// that is at least as up to date as its own, so every later leader has the entry.
//
// `Raft` does no I/O and has no clock. The code around it, called the host, repeats four steps:
//
// 1. Feed in inputs: `tick` every 10 ms, `receive` for each message, `propose` for new data.
// 2. Carry out what they have added to `RaftEffects`. Messages and writes may go out at the same
//    time, because a message that depends on a write is held back inside `Raft`.
// 3. Report synced writes through `durable`.
// 4. Apply the entries up to `commitIndex`.
//
// The host may lose, repeat or reorder messages, but it must make the writes in order.
//
// `Raft` is a value so that a test can decide which message arrives when. An actor could handle
// other messages at every `await`. No test could then force a particular order, and bugs that
// depend on the order would stay hidden.

package import Primitives

/// One member's part in the Raft algorithm, as a value that turns inputs into effects.
package struct Raft: Sendable {
    package let configuration: RaftConfiguration
    /// Makes Swift pass this large struct by address instead of copying it.
    private let inPlace = InPlace()
    /// Set by the host. To stop a node that already leads, call `stepDown` as well.
    package var eligibility = Eligibility.full
    /// Set by the host: members whose clocks differ too much from this leader's. They can't succeed
    /// it, and don't count towards the quorum that must remain after a membership change.
    package var skewedMembers: [NodeID] = []
    /// Set by the host: members that may refuse to campaign, so any other is a better successor.
    package var lastChoices: [NodeID] = []
    /// Entries up to here may be applied.
    package internal(set) var commitIndex: LogIndex

    /// The newest term that this node knows of, and its vote in that term, on disk or not.
    package internal(set) var hardState: HardState
    /// A term that is on disk. It is the newest, unless that is still being written.
    private(set) var syncedTerm: Term
    /// The role with its data. Only `become` replaces it.
    var state = RoleState.follower(leader: nil)
    /// This node's role in the current term. `state` has it, too, but is large, and checking it
    /// after every input would copy it each time.
    package private(set) var role = Role.follower(leader: nil)
    var timer: ElectionTimer
    var log: LogView
    var memberships: MembershipHistory
    /// Members last heard from in an incarnation that the membership doesn't list. Until the
    /// cluster is bootstrapped, that is all of them. Afterwards, it is those that were wiped.
    var unknownIncarnations: [UnknownIncarnation] = []
    /// Nil unless the log may have lost entries that this node had acknowledged.
    var doubt: LogDoubt?
    /// The last term that this node has led since it started.
    var ledTerm: Term?
    /// Elections whose winner may have lacked committed entries, oldest first.
    /// Each is kept until every voter has an entry of its term or a later one.
    package internal(set) var forcedElections: [ForcedElection]
    var writeTracker: WriteTracker
    var awaitingSync = MessagesAwaitingSync()
    var random: PRNG
    /// A random number that is XORed into read ids when they leave this process. Read ids start
    /// again at 1 after a restart, so a late answer to the previous process could otherwise be
    /// taken for an answer to this one.
    let readIDMask: UInt64

    /// The configuration must be valid. Entries known to be committed before the restart may be
    /// applied at once, later entries only when a leader of the current term says that they are
    /// committed.
    package init(_ configuration: RaftConfiguration, restored: RestoredLog, random: PRNG) {
        do { try configuration.validate() } catch { invariantFailure("INV-12: \(error)") }
        self.configuration = configuration
        var random = random
        readIDMask = random.next()
        timer = ElectionTimer(configuration, random: &random)
        self.random = random
        hardState = restored.hardState
        syncedTerm = restored.hardState.term
        commitIndex = restored.committed
        log = LogView(restored)
        memberships = MembershipHistory(
            restored.membership.map { IndexedMembership(index: restored.committed, membership: $0) }
                ?? IndexedMembership(index: .zero, membership: configuration.bootstrap))
        doubt = restored.marks.doubtTerm.map {
            LogDoubt(term: $0, hasAllMemberChanges: restored.hasAllMemberChanges)
        }
        forcedElections = restored.marks.forcedElections
        writeTracker = WriteTracker(durableIndex: restored.last.index)
        for entry in restored.tail where entry.index > memberships.newest.index {
            adoptMembership(entry)
        }
        memberships.commit(through: commitIndex)
    }

    /// Switches to another role, or to another stage of the same role.
    mutating func become(_ next: RoleState) {
        state = next
        role =
            switch next {
            case .follower(let leader): .follower(leader: leader)
            case .preCandidate: .preCandidate
            case .candidate: .candidate
            case .leader: .leader
            }
    }
}

// Queries that the host may make at any time.
extension Raft {
    package var id: NodeID { configuration.id }
    /// The members according to the newest configuration entry in the log, committed or not.
    package var membership: ClusterMembership { memberships.newest.membership }
    /// The index of the entry that set this membership, or of a later one.
    package var membershipIndex: LogIndex { memberships.newest.index }
    /// The newest membership that is committed, and so stays in the log.
    package var committedMembership: IndexedMembership { memberships.committed }
    /// `ClusterMembership.bootstrapNode`, once the entry that names it is committed.
    package var bootstrapNode: NodeInstance? { memberships.committed.membership.bootstrapNode }
    /// Rises whenever the membership changes.
    package var membershipChanges: Int { memberships.changes }
    /// The membership as ids only.
    package var voterSets: VoterSets { memberships.newest.membership.voterSets }
    /// Whether this incarnation of the node is a voter.
    package var isVoter: Bool { membership.hasVoter(configuration.instance) }
    /// The newest term that this node knows of.
    package var term: Term { hardState.term }
    /// The node that this node votes for in that term, on disk or not.
    package var vote: NodeID? { hardState.vote }

    /// The current term's leader, as far as this node knows.
    package var leader: NodeID? {
        switch role {
        case .follower(let leader): leader
        case .preCandidate, .candidate: nil
        case .leader: id
        }
    }

    /// The last entry of the log, on disk or not.
    package var lastPosition: LogPosition { log.last }
    /// The log is on this node's own disk up to here. May be less than `commitIndex`.
    package var durableIndex: LogIndex { writeTracker.durableIndex }
    /// Whether this node leads and has committed an entry in its own term. Only then does it know
    /// everything that is committed.
    package var hasCommittedInTerm: Bool {
        guard role == .leader, case .leader(let leader) = state else { return false }
        return commitIndex >= leader.termStartIndex
    }

    /// The term of the entry at `index`. Nil if the log doesn't reach it or no longer has it.
    package func term(at index: LogIndex) -> Term? { log.term(at: index) }

    /// The oldest entry in memory, or the index after the last entry if there is none.
    package var firstCachedIndex: LogIndex { log.tail.first }

    /// The size of the entries in memory.
    package var cachedBytes: Int { log.tail.bytes }

    /// Entries in memory, both ends included. They must lie between `firstCachedIndex` and the last
    /// entry. Release the slice before the next call, or that call copies the array.
    package func entries(from: LogIndex, through: LogIndex) -> ArraySlice<Entry> {
        log.tail[from, through.next]
    }

    /// The other members, sorted, if this node leads. Empty otherwise.
    package var peers: [PeerStatus] {
        guard case .leader(let leader) = state else { return [] }
        return leader.peers.map {
            PeerStatus(
                id: $0.id, matchIndex: $0.matchIndex,
                health: $0.silentTicks <= configuration.electionTicksMin ? .healthy : .silent)
        }
    }

    /// The round in this leader's heartbeats. Nil if this node doesn't lead.
    package var readRound: ReadRound? {
        guard case .leader(let leader) = state else { return nil }
        return leader.reads.newest
    }

    /// The node that will take over from this leader, during a leadership transfer.
    package var transferTarget: NodeID? {
        guard case .leader(let leader) = state else { return nil }
        return leader.transfer?.target
    }
}

// Memory and disk.
extension Raft {
    /// Removes entries at or below `applied` from memory while the cache exceeds its limit, which
    /// is the configured one unless the host wants less. Entries that are not yet on disk stay,
    /// because they could not be fetched again.
    package mutating func releaseEntries(upTo applied: LogIndex, bytesMax: Int? = nil) {
        invariant(applied <= commitIndex, "INV-03: applied \(applied) of \(commitIndex)")
        log.release(
            through: min(applied, writeTracker.durableIndex),
            bytesMax: bytesMax ?? configuration.tailBytesMax)
    }

    /// Log compaction: tells Raft that the log's files now begin after `base`. The state machine
    /// must have stored the effects of that entry. Members that need older entries are offered a
    /// snapshot.
    package mutating func compact(to base: LogPosition) {
        invariant(
            (base.index <= commitIndex && log.matches(base)) || base.index < log.base.index,
            "INV-14: cut to \(base), committed \(commitIndex), log \(log.base)...\(log.last)")
        log.compact(to: base)
    }

    /// The log reports that writes are on disk. Messages that waited for them are sent, and this
    /// node's own vote and entries begin to count.
    package mutating func durable(_ report: DurabilityReport, effects: inout RaftEffects) {
        defer { issueWrite(&effects) }
        writeTracker.record(report)
        if writeTracker.isHardStateSynced { syncedTerm = term }
        awaitingSync.release(report, effects: &effects)
        switch state {
        case .candidate: countOwnVote(&effects)
        case .leader: advanceCommit(&effects)
        case .follower, .preCandidate: break
        }
    }

    private func mayLeave(_ message: Message) -> Bool {
        switch message.prerequisite {
        case .nothing: true
        case .hardState: writeTracker.isHardStateSynced
        case .log: writeTracker.isSynced
        }
    }

    /// Every message goes through here. If its prerequisite is not on disk yet, it waits.
    mutating func send(_ message: Message, to peer: NodeID, effects: inout RaftEffects) {
        let outbound = Outbound(to: peer, message: message)
        if mayLeave(message) {
            effects.messages.append(outbound)
        } else {
            awaitingSync.append(outbound, until: writeTracker.lastRequestedWrite)
        }
    }

    /// Passes the staged changes to the host. Every input that may change the log or the hard state
    /// ends with this call, so that each input causes at most one write.
    mutating func issueWrite(_ effects: inout RaftEffects) {
        if let write = writeTracker.issue() { effects.writes.append(write) }
    }

    mutating func appendToLog(_ entries: [Entry]) {
        for entry in entries {
            log.append(entry)
            adoptMembership(entry)
        }
        writeTracker.stage(entries)
    }
}
