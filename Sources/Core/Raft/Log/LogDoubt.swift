// Keeps a node that may have lost its last entries from helping to forget them.
//
// Raft relies on a voter to refuse a candidate that lacks an entry which the voter has
// acknowledged. A node that drops a bad last record at its start can't be sure of that
// (`LogScan.swift`). For example, A and B commit entry 20 while C is down. Then both lose power,
// and B's copy is damaged. B and C could now elect a leader without entry 20.
//
// So a node in doubt votes only once it has heard from every voter, and only for a log that is as
// new as all of theirs. A has entry 20, so its log is the newest. If all machines return, this
// takes no longer than any election. The doubt ends when the node has caught up with a leader.
//
// A may never return, so B stops waiting after a minute. If B then votes for a log that may not be
// the newest, that is a *forced election*. The members store it and tell each other. If A comes
// back and the leader wants to replace its entries, A ends instead of dropping them.

package import Primitives

/// What a node in doubt knows of the other members' logs.
struct LogDoubt: Sendable {
    /// How long the node still waits for the others.
    fileprivate var ticksLeft: Int
    /// The last entry that each member has reported.
    fileprivate var ends: [NodeID: LogPosition] = [:]

    init(_ configuration: RaftConfiguration) { ticksLeft = configuration.doubtTicks }
}

/// An election whose winner may have lacked committed entries.
package struct ForcedElection: Hashable, Sendable {
    package var term: Term
    /// The candidate's last entry.
    package var lastKept: LogPosition
    package init(term: Term, lastKept: LogPosition) {
        (self.term, self.lastKept) = (term, lastKept)
    }
}

/// What a node stores beside its log.
package struct DoubtMarks: Hashable, Sendable {
    /// Whether the log may have lost entries at its end that this node had acknowledged.
    package var isEndInDoubt: Bool
    package var forcedElection: ForcedElection?
    package init(isEndInDoubt: Bool = false, forcedElection: ForcedElection? = nil) {
        (self.isEndInDoubt, self.forcedElection) = (isEndInDoubt, forcedElection)
    }
}

extension Raft {
    /// Whether this node may lack entries that it had acknowledged before its start.
    package var isInDoubt: Bool { doubt != nil }

    /// Whether this node is in doubt, and still refuses to vote without having heard all logs.
    package var awaitsAllLogs: Bool { doubt.map { $0.ticksLeft > 0 } ?? false }

    /// Takes a member's report of its `electoralLast`.
    package mutating func record(logEnd: LogPosition, of member: NodeID) {
        doubt?.ends[member] = logEnd
    }

    mutating func tickDoubt() {
        if awaitsAllLogs { doubt?.ticksLeft -= 1 }
    }

    /// Whether the doubt, if any, lets this node vote for a log that ends at `last`.
    func doubtAllowsVote(for last: LogPosition) -> Bool {
        if Mutant.doubtIgnored.isPlanted { return true }
        return !awaitsAllLogs || isNewestOfAll(last)
    }

    /// Called when this node votes in the current term, for itself or for another.
    mutating func recordVote(for last: LogPosition) {
        guard isInDoubt, !awaitsAllLogs, !isNewestOfAll(last) else { return }
        learn(ForcedElection(term: term, lastKept: last))
    }

    private func isNewestOfAll(_ last: LogPosition) -> Bool {
        voterSets.members.allSatisfy { member in
            member == id || !voterSets.isVoter(member)
                || doubt?.ends[member].map { $0 <= last } ?? false
        }
    }

    /// Call this once the log has everything that a leader had committed after this node's start.
    package mutating func endDoubt(effects: inout RaftEffects) {
        doubt = nil
        writeTracker.stage(doubtMarks)
        issueWrite(&effects)
    }

    /// Takes a member's news of a forced election. Nil means that it no longer concerns anybody.
    package mutating func record(_ election: ForcedElection?, effects: inout RaftEffects) {
        learn(election)
        issueWrite(&effects)
    }

    /// Two elections are merged into one that covers the entries which either may have missed.
    private mutating func learn(_ election: ForcedElection?) {
        var merged = election
        if let known = forcedElection, let election {
            merged = ForcedElection(
                term: max(known.term, election.term),
                lastKept: min(known.lastKept, election.lastKept))
        }
        guard merged != forcedElection else { return }
        forcedElection = merged
        writeTracker.stage(doubtMarks)
    }

    private var doubtMarks: DoubtMarks {
        DoubtMarks(isEndInDoubt: isInDoubt, forcedElection: forcedElection)
    }

    /// The first entry that a forced election may have gone on without. Nil if this node has none.
    package var firstEntryMissedByElection: LogIndex? {
        guard let election = forcedElection, log.last.term < election.term,
            log.last > election.lastKept
        else { return nil }
        return log.newest(atMost: election.lastKept).index.next
    }

    /// Whether the leader's message may make this node drop entries.
    package func mayDropEntries(for message: Message) -> Bool {
        if case .snapshotOffer(let offer) = message { return !log.matches(offer.base) }
        guard case .appendRequest(let request) = message else { return false }
        return request.entries.contains { $0.index <= log.last.index && !log.matches($0.position) }
    }
}
