// Makes a call's answer final, although its client or the edge proxy may have made several
// attempts.
//
// Suppose that a shop hands an order to Bob. The first attempt is stuck in a follower, so the edge
// makes a second one, which succeeds. Then the shop hands the order to Cy. If the first attempt
// reached the leader now, the order would be Bob's again.
//
// Raft's thesis (§6.3) prevents that with sessions in the log, which would cost every sale memory
// and time. Here, only the leader remembers, and only for its own term:
//
// 1. All attempts of a call have one id. The leader carries out one of them, and gives its answer
//    to the others.
// 2. A request handler stamps each attempt with the term and the heartbeat that it knows of, and
//    then checks that the caller is still connected. A caller closes its connection before it makes
//    the next attempt. So the stamp is older than any answer to a later attempt.
// 3. The leader rejects a stamp from another term, and a stamp that is older than an answer which
//    it has forgotten. If the caller still waits, the handler stamps the attempt again.
//
// No clocks have to agree for this. Holds are exempt, because they are most of the load, and a hold
// that nobody wants expires.

import Inventory
package import Primitives
package import Raft

/// Names a call. It is a digest of the id that the caller has chosen, and of the request.
package struct CallID: Hashable, Sendable {
    package var high, low: UInt64
    package init(high: UInt64, low: UInt64) { (self.high, self.low) = (high, low) }

    // swift-format-ignore: NoLeadingUnderscores
    /// `Dictionary` calls this in place of SipHash, which costs 1 % of a purchase. Its random seed
    /// still keeps callers from choosing ids that collide.
    package func _rawHashValue(seed: Int) -> Int {
        let seed = UInt64(truncatingIfNeeded: seed)
        return Int(truncatingIfNeeded: mix64(mix64(high ^ seed) ^ low))
    }
}

/// A moment in a leadership: its term, and the number of the leader's latest round of heartbeats.
/// Rounds only rise, so the leader can tell which of two moments came first.
package struct LeadershipStamp: Hashable, Sendable {
    package var term: Term
    package var round: ReadRound
    package init(term: Term, round: ReadRound) { (self.term, self.round) = (term, round) }

    /// No leader accepts this stamp.
    package static let none = LeadershipStamp(term: .zero, round: .zero)
}

/// Marks a request as one of possibly several for the same call.
package struct Attempt: Hashable, Sendable {
    package var call: CallID
    /// The caller was still waiting at this moment.
    package var stamp: LeadershipStamp
    package init(call: CallID, stamp: LeadershipStamp) { (self.call, self.stamp) = (call, stamp) }
}

/// The calls that this leadership is carrying out, or has recently answered.
struct RecentCalls: Sendable {
    fileprivate enum State {
        /// One attempt is being carried out, and these wait for it.
        case open(waiting: [ClientRequest])
        case answered(Answer)
    }

    fileprivate var states: [CallID: State] = [:]
    /// The attempts that are being carried out. They may outlast their leadership.
    fileprivate var running: [RequestID: (attempt: Attempt, isPurchase: Bool)] = [:]
    /// The answered calls, oldest first.
    fileprivate var answered = Ring<(call: CallID, at: MonotonicTime, round: ReadRound)>()
    /// The round of the newest answer that was forgotten. An attempt whose stamp isn't newer may
    /// belong to that call, so it is rejected.
    fileprivate var forgottenRound: ReadRound?
    /// If full disks have stalled the commits, the last entry whose requests were told that their
    /// outcome is unknown. Those entries may still be committed.
    var unknownThrough = LogIndex.zero
    /// The newest heartbeat that this node has received.
    fileprivate var heard = LeadershipStamp.none

    fileprivate static let lifetime = Milliseconds.seconds(60)
    /// The most attempts that may wait for one call. An edge proxy makes seven attempts at most.
    fileprivate static let waitingMax = 16

    mutating func record(_ heartbeat: Heartbeat) {
        guard (heartbeat.term, heartbeat.round) > (heard.term, heard.round) else { return }
        heard = LeadershipStamp(term: heartbeat.term, round: heartbeat.round)
    }

    mutating func forgetOldAnswers(at now: MonotonicTime) {
        while let oldest = answered.first, oldest.at + Self.lifetime <= now { forgetOldest() }
    }

    fileprivate mutating func forgetOldest() {
        guard let oldest = answered.popFirst() else { return }
        states[oldest.call] = nil
        forgottenRound = oldest.round
    }
}

extension NodeCore {
    /// The stamp for an attempt whose caller is waiting now. Nil while this node knows no leader,
    /// because the leader of an earlier term may then still answer calls.
    package var leadershipStamp: LeadershipStamp? {
        guard raft.leader != nil else { return nil }
        let heard = calls.heard.term == raft.term ? calls.heard.round : .zero
        return LeadershipStamp(term: raft.term, round: raft.readRound ?? heard)
    }

    /// Whether to carry the request out now. If not, it is answered now or later.
    /// - Parameter isConfirmed: whether this node's leadership was confirmed after it arrived.
    mutating func admit(
        _ request: ClientRequest, as attempt: Attempt, isConfirmed: Bool, _ effects: inout Effects
    ) -> Bool {
        guard isLeading, isCurrent(attempt.stamp) else {
            answer(request.id, notLeading, &effects)
            return false
        }
        var state = calls.states[attempt.call]
        // A planted bug, which only the simulator can switch on.
        plant(.answeredCallRepeated) { if case .answered? = state { state = nil } }
        switch state {
        case .open(let waiting)? where waiting.count < RecentCalls.waitingMax:
            calls.states[attempt.call] = .open(waiting: waiting + [request])
        case .open?:
            answer(request.id, .unavailable(.overloaded), &effects)
        // `reads.append` waits until a quorum has confirmed this leadership, and then admits the
        // attempt again. A deposed leader must not answer, because its successor may be carrying
        // out an attempt. A new write skips this, because a quorum confirms its entry or its
        // refusal anyway.
        case .answered? where !isConfirmed,
            nil where !isConfirmed && request.operation.isAdministrative:
            reads.append(.attempt(request))
        case .answered(let first)?:
            answer(request.id, first.replayed, &effects)
        // Full disks have left entries uncommitted, and one of them may have an earlier attempt of
        // this call. Starting another could carry the call out twice.
        case nil where appliedIndex < calls.unknownThrough:
            answer(request.id, .unavailable(.storageFull), &effects)
        // This is the call's first attempt.
        case nil:
            calls.states[attempt.call] = .open(waiting: [])
            calls.running[request.id] = (attempt, request.operation.isPurchase)
            return true
        }
        return false
    }

    /// Whether the stamp is from this term, and newer than every answer that was forgotten.
    private func isCurrent(_ stamp: LeadershipStamp) -> Bool {
        var isOfThisTerm = stamp.term == raft.term
        plant(.oldTermAttemptServed) { isOfThisTerm = true }
        var isRemembered = calls.forgottenRound.map { stamp.round > $0 } ?? true
        plant(.forgottenAttemptServed) { isRemembered = true }
        return isOfThisTerm && isRemembered
    }

    /// Whether the request is an attempt that an earlier leadership of this node has admitted.
    func hasOutlastedLeadership(_ request: RequestID) -> Bool {
        if Mutant.oldTermAttemptServed.isPlanted { return false }
        return calls.running[request].map { $0.attempt.stamp.term != raft.term } ?? false
    }

    /// Called for every answer. Attempts that have waited for this one are admitted again.
    @inline(__always) mutating func recordAnswer(_ answer: Answer, to request: RequestID) {
        if !calls.running.isEmpty { closeAttempt(request, with: answer) }
    }

    /// Ends a running attempt, and remembers its answer for later attempts of the same call.
    private mutating func closeAttempt(_ request: RequestID, with answer: Answer) {
        let isOfEarlierTerm = hasOutlastedLeadership(request)
        guard let (attempt, isPurchase) = calls.running.removeValue(forKey: request),
            !isOfEarlierTerm,
            case .open(let waiting)? = calls.states.removeValue(forKey: attempt.call)
        else { return }
        for other in waiting { reads.append(.attempt(other)) }
        // Remember final answers, except that of a purchase which has created an order. Its
        // idempotency key already makes any other attempt harmless.
        guard answer.isFinal, !isPurchase || !answer.isAccepted, let round = raft.readRound
        else { return }
        calls.states[attempt.call] = .answered(answer)
        calls.answered.append((attempt.call, now.monotonic, round))
        if calls.answered.count > configuration.recentCallsMax { calls.forgetOldest() }
    }

    /// Called when a leadership ends. Attempts that only waited may go to the next leader.
    mutating func forgetCalls(_ effects: inout Effects) {
        let open = calls.running.sorted { $0.key.rawValue < $1.key.rawValue }
            .compactMap { calls.states.removeValue(forKey: $0.value.attempt.call) }
        (calls.states, calls.answered, calls.forgottenRound) = ([:], Ring(), nil)
        calls.unknownThrough = .zero
        for case .open(let waiting) in open {
            for request in waiting { answer(request.id, notLeading, &effects) }
        }
    }
}

extension Answer {
    /// Whether this answer ends the call. The other answers make a caller try again with the same
    /// id.
    package var isFinal: Bool {
        if case .notLeader = self { return false }
        if case .unavailable = self { return false }
        if case .outcomeUnknown = self { return false }
        if case .transferFailed(.notLeader) = self { return false }
        if case .membershipChangeFailed(.notLeader) = self { return false }
        // These two refusals are temporary. The client gets a 503 or a 429, and tries again.
        if case .outcome(.refused(.feature(.wishes(.searchRuns)))) = self { return false }
        if case .outcome(.refused(.feature(.wishes(.beyondQuota)))) = self { return false }
        return true
    }

    /// Whether a purchase with this answer has created an order, paid or not.
    fileprivate var isAccepted: Bool {
        if case .outcome(.order) = self { return true }
        if case .paymentPending = self { return true }
        return if case .paymentAwaits = self { true } else { false }
    }

    /// The answer as a repeated request with an idempotency key would get it.
    fileprivate var replayed: Answer {
        guard case .outcome(let outcome) = self else { return self }
        if case .hold(let hold, _) = outcome { return .outcome(.hold(hold, .replayed)) }
        if case .order(let order, _) = outcome { return .outcome(.order(order, .replayed)) }
        if case .venue(let venue, _) = outcome { return .outcome(.venue(venue, .replayed)) }
        if case .event(let event, _) = outcome { return .outcome(.event(event, .replayed)) }
        return self
    }
}

extension Operation {
    fileprivate var isAdministrative: Bool { if case .administer = self { true } else { false } }

    fileprivate var isPurchase: Bool {
        if case .write(.by(_, let write)) = self { return Self.write(write).isPurchase }
        if case .write(.remembered(_, let write)) = self { return Self.write(write).isPurchase }
        return if case .write(.purchase) = self { true } else { false }
    }
}
