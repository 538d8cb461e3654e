// Makes a call's answer final, although its client or the edge proxy may have made several
// attempts.
//
// Suppose that a shop hands an order to Bob. The first attempt is stuck in a follower, so the edge
// makes a second one, which succeeds. Then the shop hands the order to Cy. If the first attempt
// reached the leader now, the order would be Bob's again.
//
// Raft's thesis (§6.3) prevents that with sessions in the log, which would cost every sale memory
// and time. Here, nodes remember calls for a minute, and store no rows for them:
//
// 1. All attempts of a call have one id. The leader carries out one of them, and gives its answer
//    to the others.
// 2. A request handler stamps each attempt with the term and the heartbeat that it knows of, and
//    then checks that the caller is still connected. A caller closes its connection before it makes
//    the next attempt. So the stamp is older than any answer to a later attempt.
// 3. The leader rejects a stamp from another term, and a stamp that is older than an answer which
//    it has forgotten. If the caller still waits, the handler stamps the attempt again.
// 4. An entry names the calls of its commands, so every node learns their outcomes. A new leader
//    applies its predecessors' entries before it admits a call, and then repeats none of them.
//
// No clocks have to agree for this. Holds are exempt, because they are most of the load, and a hold
// that nobody wants expires. Writes that need an idempotency key skip step 4.

import Inventory
package import Primitives
package import Raft
import Wire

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
    package init(call: CallID, stamp: LeadershipStamp) {
        self.call = call
        self.stamp = stamp
    }
}

/// The calls that this node is carrying out, or knows to have been carried out.
struct RecentCalls: Sendable {
    fileprivate struct Running {
        var attempt: Attempt
        var kind: Operation.CallKind
    }

    /// The calls of which this leadership is carrying out one attempt, and the attempts that wait.
    fileprivate var open: [CallID: [ClientRequest]] = [:]
    /// The attempts that are being carried out. They may outlast their leadership.
    fileprivate var running: [RequestID: Running] = [:]
    /// This leadership's answers. An attempt whose stamp isn't newer than every forgotten answer
    /// may belong to one of those calls, so it is rejected.
    fileprivate var answered: CallMemory
    /// The outcomes of the calls that entries have named. Those from before a restart are unknown.
    fileprivate var logged: CallMemory
    private var runningToLogCount = 0
    /// If full disks have stalled the commits, the last entry whose requests were told that their
    /// outcome is unknown. Those entries may still be committed.
    var unknownThrough = LogIndex.zero
    /// The newest heartbeat that this node has received.
    fileprivate var heard = LeadershipStamp.none

    /// The most attempts that may wait for one call. An edge proxy makes seven attempts at most.
    fileprivate static let waitingMax = 16

    init(logged calls: [CallID], bytesMax: Int) {
        answered = CallMemory(bytesMax: bytesMax)
        logged = answered
        // A planted bug, which only the simulator can switch on.
        if Mutant.callsLostInRestart.isPlanted { return }
        for call in calls { logged.record(.outcomeUnknown, of: call) }
    }

    mutating func record(_ heartbeat: Heartbeat) {
        guard (heartbeat.term, heartbeat.round) > (heard.term, heard.round) else { return }
        heard = LeadershipStamp(term: heartbeat.term, round: heartbeat.round)
    }

    /// Takes the outcome of a command whose entry names its call.
    mutating func record(_ outcome: Outcome, of call: CallID) {
        if Mutant.predecessorsCallRepeated.isPlanted { return }
        if Answer.outcome(outcome).isFinal { logged.record(.outcome(outcome), of: call) }
    }

    mutating func pass(_ span: Milliseconds) {
        answered.pass(span)
        logged.pass(span)
    }

    @inline(__always) var hasCallsToLog: Bool { runningToLogCount > 0 }

    /// The calls that an entry names, if these wait for its commands.
    func callsToLog(for waiters: ArraySlice<Waiter>) -> [CommandBatch.Call] {
        waiters.enumerated().compactMap { offset, waiter in
            guard case .client(let request) = waiter, let running = running[request],
                running.kind == .logged
            else { return nil }
            return CommandBatch.Call(offset: offset, id: running.attempt.call.bits)
        }
    }

    fileprivate mutating func begin(_ request: RequestID, _ begun: Running) {
        open[begun.attempt.call] = []
        running[request] = begun
        if begun.kind == .logged { runningToLogCount += 1 }
    }

    fileprivate mutating func end(_ request: RequestID) -> Running? {
        let ended = running.removeValue(forKey: request)
        if ended?.kind == .logged { runningToLogCount -= 1 }
        return ended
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
        if let waiting = calls.open[attempt.call] {
            if waiting.count < RecentCalls.waitingMax {
                calls.open[attempt.call] = waiting + [request]
            } else {
                answer(request.id, .unavailable(.overloaded), &effects)
            }
            return false
        }
        let kind = request.operation.callKind
        var answered = calls.answered[attempt.call]
        var logged = calls.logged[attempt.call]
        if answered?.isFinal == false, logged != nil { answered = nil }
        plant(.answeredCallRepeated) { (answered, logged) = (nil, nil) }
        var mayLackOutcome = kind == .logged && raft.term(at: appliedIndex) != raft.term
        plant(.callAdmittedEarly) { mayLackOutcome = false }
        // `reads.append` waits until a quorum has confirmed this leadership, and then admits the
        // attempt again. A deposed leader must not answer, because its successor may be carrying
        // out an attempt. A new write skips this, because a quorum confirms its entry or its
        // refusal anyway.
        let needsConfirmation = answered != nil || logged != nil || kind == .administrative
        if mayLackOutcome || needsConfirmation && !isConfirmed {
            reads.append(.attempt(request))
        } else if let answered {
            answer(request.id, answered.replayed, &effects)
        } else if case .outcome(let outcome)? = logged?.replayed {
            // The outcome may still have consequences in another shard, which its answer awaits.
            calls.begin(request.id, RecentCalls.Running(attempt: attempt, kind: kind))
            deliver(outcome, to: .client(request.id), &effects)
        } else if logged != nil {
            answer(request.id, .outcomeUnknown, &effects)
        } else if appliedIndex < calls.unknownThrough {
            // Full disks have left entries uncommitted, and one of them may have an earlier attempt
            // of this call. Starting another could carry the call out twice.
            answer(request.id, .unavailable(.storageFull), &effects)
        } else {
            calls.begin(request.id, RecentCalls.Running(attempt: attempt, kind: kind))
            return true
        }
        return false
    }

    /// Whether the stamp is from this term, and newer than every answer that was forgotten.
    private func isCurrent(_ stamp: LeadershipStamp) -> Bool {
        var isOfThisTerm = stamp.term == raft.term
        plant(.oldTermAttemptServed) { isOfThisTerm = true }
        var isRemembered = calls.answered.forgottenRound.map { stamp.round > $0 } ?? true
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
        guard let ended = calls.end(request), !isOfEarlierTerm,
            let waiting = calls.open.removeValue(forKey: ended.attempt.call)
        else { return }
        for other in waiting { reads.append(.attempt(other)) }
        // Remember final answers, except that of an accepted write with an idempotency key. The key
        // already makes any other attempt harmless.
        guard answer.isFinal, ended.kind != .keyed || !answer.isAccepted,
            let round = raft.readRound
        else { return }
        calls.answered.record(answer, of: ended.attempt.call, in: round)
    }

    /// Called when a leadership ends. Attempts that only waited may go to the next leader.
    mutating func forgetCalls(_ effects: inout Effects) {
        let waiting = calls.running.sorted { $0.key.rawValue < $1.key.rawValue }
            .flatMap { calls.open.removeValue(forKey: $0.value.attempt.call) ?? [] }
        calls.open = [:]
        calls.answered = CallMemory(bytesMax: configuration.recentCallBytesMax)
        calls.unknownThrough = .zero
        for request in waiting { answer(request.id, notLeading, &effects) }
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

    /// Whether a write with this answer has used its idempotency key. An order needn't be paid yet.
    fileprivate var isAccepted: Bool {
        if case .outcome(.venue) = self { return true }
        if case .outcome(.event) = self { return true }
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
    /// How a call is kept from taking effect again under the next leader.
    fileprivate enum CallKind {
        /// Its entry names it.
        case logged
        /// Its idempotency key does that.
        case keyed
        /// It isn't. The secret of a new API key is known only to the leader that has made it.
        case apiKey, administrative
    }

    fileprivate var callKind: CallKind {
        if case .write(let write) = self { write.callKind } else { .administrative }
    }
}

extension WriteOperation {
    fileprivate var callKind: Operation.CallKind {
        switch self {
        case .by(_, let write), .remembered(_, let write): write.callKind
        case .hold, .purchase, .createVenue, .createEvent, .correctOrder, .bookOrders: .keyed
        case .keys: .apiKey
        // A hold's change may have a key, but a proxy makes up a new one for each attempt.
        case .amendVenue, .setDrawing, .amendEvent, .setBlocked, .feature, .amendHold, .releaseHold,
            .cancelOrder, .giveOrder, .erasePersonalData, .settlePayment, .payOutRefund, .webhook,
            .reportPayout, .reportDispute, .setShop:
            .logged
        }
    }
}
