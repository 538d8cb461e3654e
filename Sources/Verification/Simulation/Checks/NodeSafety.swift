import Inventory
import NodeCore
package import Primitives
package import Raft
package import SaleChecks
import SimulatedDisks
import Wire

/// Checks a cluster's safety after every input: figure 3 of the Raft paper, the durability of
/// promises, and the sale's rules (once per committed entry).
///
/// A process has two summaries of its state: `present` is from after the latest input, and
/// `summary` is the one that this check saw last.
package struct NodeSafety {
    /// The first few violations. Later ones usually follow from the first.
    package private(set) var violations: [Violation] = []
    /// Every entry that any node has known to be committed, starting with entry 1.
    package private(set) var committed: [Entry] = []
    /// Checks the sale's rules, using only the committed log.
    package internal(set) var sale: CommittedSale
    private var leaders: [Term: NodeID] = [:]
    private var votes: [VoteKey: NodeID] = [:]
    /// For each log index, every entry that any node has written there, with the preceding term.
    private var written: [[Written]] = []
    private(set) var lastStamp = WallTime.zero
    private var lastLevel = FeatureLevel.v1
    private var members: ClusterMembership?
    var clocks = ClockCheck()
    var doubts = DoubtCheck()
    /// Whether the next leader may lack committed entries.
    var mayLoseEntries = false
    /// `sale` before the first entry.
    private var emptySale: CommittedSale?
    /// The committed entries that a leader has lacked while `mayLoseEntries` was set.
    private(set) var lostEntries: [Entry] = []
    /// For each leader's term, the last entry that its log no longer had when its process started.
    private(set) var unreadByLeader: [Term: LogIndex] = [:]
    private var now: UInt64 = 0

    private struct VoteKey: Hashable {
        var term: Term
        var voter: NodeID
    }

    private struct Written {
        var entry: Entry
        var termBefore: Term
    }

    private static let violationsMax = 10

    init(_ empty: Inventory) { sale = CommittedSale(empty) }

    package mutating func violate(_ rule: Violation.Rule, _ what: String) {
        guard violations.count < Self.violationsMax else { return }
        violations.append(Violation(rule, what, at: Milliseconds(Int64(now / 1_000_000))))
    }

    /// The index of the last entry that any node knows to be committed.
    package var commitIndex: LogIndex { LogIndex(UInt64(committed.count)) }

    func leader(of term: Term) -> NodeID? { leaders[term] }

    /// Whether no wall clock has ever been further from the true time than agreeing clocks may be.
    var hadRightClocks: Bool { clocks.hadRightClocks }

    mutating func forgetWrongClocks() -> Bool {
        clocks.forgetWrongClocks(lastStamp: lastStamp, at: now)
    }

    // MARK: steps

    /// Checks that everything a starting process considers committed really is.
    mutating func started(_ machine: NodeMachine, _ process: NodeProcess, _ log: RestoredLog) {
        if !lostEntries.contains(where: { machine.log.durable.holds($0.position) }) {
            let entry = committed.prefix(Int(log.committed.rawValue)).last?.position ?? .zero
            if entry.index < log.committed || log.terms.term(at: entry.index) != entry.term {
                violate(.commitment, "node \(machine.id) starts at another \(log.committed)")
            }
            checkDigest(machine.id, process.summary.applied, process.digest)
        }
        for entry in log.tail {
            checkLogMatching(
                entry, machine.id, before: log.terms.term(at: entry.index.previous) ?? .zero)
        }
    }

    /// Checks a node after it has handled an input and its effects were carried out.
    mutating func check(
        _ machine: NodeMachine, _ process: NodeProcess, among machines: [NodeMachine],
        at time: UInt64
    ) {
        now = time
        let id = machine.id
        let before = process.summary
        let summary = process.present
        if let flaw = doubts.check(machine, process, committed) { violate(.doubtLasts, flaw) }
        guard summary != before else { return }
        process.summary = summary
        if summary.term < before.term || summary.commit < before.commit {
            violate(.stateMachineSafety, "node \(id) goes back: \(before) to \(summary)")
        }
        if summary.durable != before.durable { checkDurable(machine, process) }
        if summary.role == .leader, before.role != .leader || summary.term != before.term {
            unreadByLeader[summary.term] = machine.baseAtStart
            checkLeader(id, process)
        }
        if summary.commit > before.commit {
            checkCommit(machine, process, machines, from: before.commit)
        }
        guard summary.applied > before.applied else { return }
        if summary.applied > summary.commit {
            violate(.stateMachineSafety, "node \(id) applied \(summary)")
        }
        checkDigest(id, summary.applied, process.digest)
    }

    /// Raft's durable index must refer to the current log, not to entries that were since replaced.
    private mutating func checkDurable(_ machine: NodeMachine, _ process: NodeProcess) {
        let index = process.summary.durable
        guard index > .zero, let term = process.term(at: index) else { return }
        let position = LogPosition(term: term, index: index)
        if !machine.log.durable.holds(position) {
            violate(
                .promiseBeforeDisk, "node \(machine.id) takes \(position) to be on its disk")
        }
    }

    private mutating func checkLeader(_ id: NodeID, _ process: NodeProcess) {
        let term = process.summary.term
        if let rival = leaders.updateValue(id, forKey: term), rival != id {
            violate(.electionSafety, "\(rival) and \(id) lead term \(term.rawValue)")
        }
        // By log matching, the last committed entry implies all earlier ones. A node that wins an
        // earlier term late needn't have what a later leader committed meanwhile.
        guard let last = committed.last, last.term <= term,
            process.term(at: last.index) != last.term
        else { return }
        guard mayLoseEntries, let emptySale else {
            return violate(
                .leaderCompleteness, "node \(id) leads \(term.rawValue) without \(last.position)")
        }
        mayLoseEntries = false
        lostEntries = committed.reversed().prefix {
            $0.index > process.present.commit && process.term(at: $0.index) != $0.term
        }
        let kept = committed.dropLast(lostEntries.count)
        committed = []
        sale = emptySale
        lastStamp = .zero
        lastLevel = .v1
        members = nil
        for entry in kept { recordCommitted(entry) }
    }

    /// Checks a node that refuses to give up its entries from `first` on.
    mutating func checkRefusal(from first: LogIndex, _ id: NodeID, _ process: NodeProcess) {
        // A node can't judge entries that have left its memory.
        let indexes = first.rawValue...max(first, process.present.last.index).rawValue
        if indexes.allSatisfy({ process.entry(at: LogIndex($0))?.hasOnlyHolds == true }) {
            violate(.lateNodeRejoins, "node \(id) halts for the holds from \(first) on")
        }
    }

    private mutating func checkCommit(
        _ machine: NodeMachine, _ process: NodeProcess, _ machines: [NodeMachine],
        from before: LogIndex
    ) {
        let commit = process.summary.commit
        // Entries that another node committed first must be the same here.
        var index = before
        while index < min(commit, commitIndex) {
            index = index.next
            guard let term = process.term(at: index) else { continue }
            if committed[Int(index.rawValue) - 1].term != term {
                violate(.stateMachineSafety, "node \(machine.id) has another entry \(index)")
            }
        }
        // The rest applies only if this node is the first to commit further entries.
        guard commitIndex < commit else { return }
        while commitIndex < commit {
            let index = commitIndex.next
            guard let entry = process.entry(at: index) ?? machine.log.durable.entry(at: index)
            else {
                invariantFailure("committed entry \(index) is nowhere")
            }
            recordCommitted(entry)
        }
        if let flaw = clocks.checkLead(
            of: lastStamp, machine.membership.voterSets, machines, at: now)
        {
            violate(.clockOfMajority, flaw)
        }
        guard let last = committed.last else { return }
        // Figure 8: only an entry of the leader's own term is committed by counting.
        if process.summary.role != .leader || last.term != process.summary.term {
            violate(.commitment, "node \(machine.id), \(process.summary), commits \(last.position)")
        }
        let isDurable = machine.membership.voterSets.hasQuorum { member in
            // A node whose disk was wiped has a new incarnation number. Until the membership names
            // that number, its acknowledgements came from the log that it has lost.
            let voter = machines[Int(member.rawValue) - 1]
            return machine.membership.hasMember(NodeInstance(member, voter.incarnation))
                ? voter.log.durable.hasStored(last.position)
                : voter.lostLog?.hasStored(last.position) ?? false
        }
        if !isDurable { violate(.commitment, "\(last.position) is not on a majority's disks") }
    }

    /// Adds a newly committed entry to `committed`, and checks it. The first node to commit an
    /// index defines its entry.
    private mutating func recordCommitted(_ entry: Entry) {
        if committed.isEmpty { emptySale = sale }
        committed.append(entry)
        checkMembers(entry)
        if entry.kind == .commands {
            guard let (level, stamp) = CommandBatch.head(of: entry.data) else {
                return violate(.stampsRise, "entry \(entry.position) has no stamp")
            }
            if stamp < lastStamp { violate(.stampsRise, "\(entry.position) after \(lastStamp)") }
            lastStamp = stamp
            if level < lastLevel {
                violate(.levelsRise, "\(entry.position) has \(level) after \(lastLevel)")
            }
            lastLevel = level
        }
        for violation in sale.apply(entry) { violate(violation.rule, violation.what) }
    }

    /// Membership changes one step at a time, each based on the previous one. Otherwise, two
    /// consecutive majorities might not share a node.
    private mutating func checkMembers(_ entry: Entry) {
        guard entry.kind == .configuration, let next = ClusterMembership(decoding: entry.data)
        else { return }
        defer { members = next }
        guard let former = members else { return }
        let (old, new) = (former.voterSets, next.voterSets)
        // There are outgoing voters only during joint consensus. The cases are: a simple change,
        // entering joint consensus, leaving it, and two joint memberships in a row.
        let isSingleStep =
            switch (old.outgoingVoters.isEmpty, new.outgoingVoters.isEmpty) {
            case (true, true): Set(old.voters).symmetricDifference(new.voters).count <= 1
            case (true, false): new.outgoingVoters == old.voters
            case (false, true): new.voters == old.voters
            case (false, false): false
            }
        if !isSingleStep || next.bootstrapNode != former.bootstrapNode {
            violate(.commitment, "\(entry.position) makes \(next) of \(former)")
        }
    }

    private mutating func checkDigest(_ id: NodeID, _ applied: LogIndex, _ digest: UInt64) {
        guard applied <= commitIndex else { return }
        if sale.digest(at: applied) != digest {
            violate(.equalDigests, "node \(id) differs from the log at \(applied)")
        }
    }

    /// Forgets the votes of a node that has lost its disk, because they no longer bind it.
    mutating func wiped(_ id: NodeID) {
        votes = votes.filter { $0.key.voter != id }
        doubts.excuse(id)
    }

    // MARK: effects

    /// Checks a write before it goes to the log.
    mutating func checkWrite(
        _ write: LogWrite, _ id: NodeID, _ process: NodeProcess, among machines: [NodeMachine],
        at time: UInt64
    ) {
        now = time
        if let from = write.truncateFrom {
            if process.isLeading {
                violate(.leaderAppendOnly, "leader \(id) truncates from \(from)")
            }
            if from <= min(process.summary.commit, commitIndex) {
                violate(.stateMachineSafety, "node \(id) truncates committed \(from)")
            }
        }
        guard let first = write.entries.first else { return }
        var before = process.term(at: first.index.previous) ?? .zero
        for entry in write.entries {
            checkLogMatching(entry, id, before: before)
            if process.isLeading, entry.kind == .commands, entry.term == process.term,
                let stamp = CommandBatch.head(of: entry.data)?.stamp,
                let flaw = clocks.checkLag(of: stamp, by: id, process.voterSets, machines, at: time)
            {
                violate(.clockOfMajority, flaw)
            }
            before = entry.term
        }
    }

    /// Log matching: logs with an entry at the same position agree on it and the one before.
    private mutating func checkLogMatching(_ entry: Entry, _ id: NodeID, before: Term) {
        let slot = Int(entry.index.rawValue) - 1
        while written.count <= slot { written.append([]) }
        guard let other = written[slot].first(where: { $0.entry.term == entry.term }) else {
            written[slot].append(Written(entry: entry, termBefore: before))
            return
        }
        if other.entry != entry || other.termBefore != before {
            violate(.logMatching, "node \(id) has another \(entry.position)")
        }
    }

    /// Before a message is sent, everything that it promises must be on the sender's disk.
    mutating func checkSending(_ outbound: Outbound, _ machine: NodeMachine) {
        switch outbound.message {
        case .voteRequest(let request) where request.kind != .preVote:
            checkVote(request.term, machine, for: machine.id)
        case .voteResponse(let response)
        where response.kind != .preVote && response.verdict == .granted:
            checkVote(response.term, machine, for: outbound.to)
        case .appendResponse(let response):
            guard case .accepted(let match) = response.result,
                machine.log.durable.hardState.term < response.term
                    || !Self.isDurable(match, acceptedIn: response.term, machine)
            else { return }
            violate(
                .promiseBeforeDisk,
                "node \(machine.id) accepts \(match) in \(response.term), has "
                    + "\(machine.log.durable.entries.count) in "
                    + "\(machine.log.durable.hardState.term)")
        case .voteRequest, .voteResponse, .appendRequest, .heartbeat, .heartbeatResponse,
            .readRequest, .readResponse, .timeoutNow, .snapshotOffer:
            break
        }
    }

    /// Whether an entry that a node acknowledges to its leader is on the node's disk.
    private static func isDurable(
        _ match: LogIndex, acceptedIn term: Term, _ machine: NodeMachine
    ) -> Bool {
        guard machine.log.durable.entries.count >= match.rawValue else { return false }
        // In a later term another leader may have replaced it since.
        guard let process = machine.process, process.term == term,
            let termThere = process.term(at: match), match > .zero
        else { return true }
        return machine.log.durable.holds(LogPosition(term: termThere, index: match))
    }

    /// Checks that a vote is on the voter's disk, and is its only vote in the term.
    private mutating func checkVote(_ term: Term, _ machine: NodeMachine, for candidate: NodeID) {
        let voteKey = VoteKey(term: term, voter: machine.id)
        if machine.log.durable.hardState != HardState(term: term, vote: candidate) {
            violate(
                .promiseBeforeDisk,
                "node \(machine.id) votes for \(candidate) in \(term.rawValue) with "
                    + "\(machine.log.durable.hardState) on disk")
        }
        if let other = votes.updateValue(candidate, forKey: voteKey), other != candidate {
            violate(.electionSafety, "node \(machine.id) votes twice in \(term.rawValue)")
        }
    }

    /// Checks rows on their way to a shard's file. Their entry must already be in the node's log.
    /// On a late node, that may be an entry which the cluster has committed and then lost.
    mutating func checkHandOver(_ delta: ShardDelta, _ machine: NodeMachine) {
        let slot = Int(delta.appliedIndex.rawValue) - 1
        guard committed.indices.contains(slot) else { return }
        let term = machine.process?.term(at: delta.appliedIndex)
        let lost = lostEntries.first { $0.index == delta.appliedIndex && $0.term == term }
        if machine.log.durable.holds((lost ?? committed[slot]).position) { return }
        violate(
            .rowsBehindLog,
            "rows at \(delta.appliedIndex) leave before node \(machine.id)'s log has them")
    }

    /// Checks that a payment or refund is in the committed log before the provider hears of it.
    mutating func checkCall(_ call: ProviderCall) {
        if !sale.hasSeen(call.request) { violate(.commandBeforeCall, "\(call.request)") }
    }

    /// The newest membership entry defines the members. A truncated entry doesn't count.
    private mutating func checkMembership(_ machine: NodeMachine, _ raft: Raft) {
        let entries = machine.log.durable.entries
        // If memory is ahead of the disk, a write is in progress.
        guard entries.last?.position == raft.lastPosition,
            let entry = entries.last(where: { $0.kind == .configuration }),
            ClusterMembership(decoding: entry.data) != raft.membership
        else { return }
        violate(
            .stateMachineSafety,
            "node \(machine.id) goes by \(raft.membership), \(entry.position) says otherwise")
    }

    // MARK: sweeps

    /// Checks each node's entire state, the slow and obvious way.
    package mutating func sweep(_ machines: [NodeMachine], isOver: Bool) {
        for machine in machines {
            let commit = machine.process?.summary.commit ?? .zero
            // If memory has another term, the write that replaces the entry is in progress.
            for entry in machine.log.durable.entries.prefix(committed.count)
            where entry.index <= commit && committed[Int(entry.index.rawValue) - 1] != entry
                && machine.process?.term(at: entry.index) == entry.term
            {
                violate(.durability, "node \(machine.id)'s disk has another \(entry.position)")
            }
            let faults = machine.store.faults
            if !faults.isEmpty {
                violate(.rowsFollow, "node \(machine.id): \(faults.prefix(3))")
            }
            guard let process = machine.process else { continue }
            checkDigest(machine.id, process.present.applied, process.digest)
            checkMembership(machine, process.core.raft)
        }
        for violation in sale.recount(isOver: isOver) { violate(violation.rule, violation.what) }
    }
}

extension Entry {
    /// Whether losing the entry loses nothing but holds.
    var hasOnlyHolds: Bool {
        guard kind == .commands else { return kind == .noop }
        return ((try? CommandBatch(decoding: data))?.commands ?? []).allSatisfy {
            switch $0.unattributed {
            case .shard(_, .hold), .shard(_, .expireDue), .system(.expireDue),
                .shard(_, .archiveEvent), .shard(_, .purgeEvent),
                .shard(_, .feature(.waitingRoom(.join))), .shard(_, .feature(.waitingRoom(.admit))):
                true
            case .shard, .system, .attributed: false
            }
        }
    }
}
