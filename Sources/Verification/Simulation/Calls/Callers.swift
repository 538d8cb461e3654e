// Simulates the path from a shop to the nodes: Holdfast's clients, the edges (nginx or HAProxy),
// and the nodes' request handlers.
//
// A shop makes a call, and gets one answer. In between, its client or edge makes attempts, and
// gives one up if the answer is late. An attempt that was given up may still be unread in a frozen
// process, or on its way from a follower to the leader. The history has only the calls, so the
// checkers judge what the shop sees.
//
//     caller --arrives--> handler --(core: not the leader)--> forwarded --> the leader's core
//
// The core (`NodeCore`) is the real one. Callers and handlers are models, which the end-to-end
// tests compare with nginx, HAProxy and the clients.

import Inventory
import NodeCore
import Primitives

/// The state of all calls that are in flight.
struct Callers {
    struct Call {
        let operation: WriteOperation
        /// An edge waits 2.5 s and tries the next node at once. A client leaves a silent node
        /// sooner, and pauses between its attempts.
        let isByEdge: Bool
        var slot: Int
        var attemptCount = 0
        /// Whether an attempt may have had an effect without the caller learning of it.
        var hasLostAttempt = false
    }

    var random: PRNG
    var open: [RequestID: Call] = [:]
    /// The attempts that wait for a core's answer.
    var submitted: [RequestID: CallAttempt] = [:]
    /// When the last scheduled step happens.
    var busyUntil: UInt64 = 0

    init(_ random: PRNG) { self.random = random }
}

/// One request that a caller has sent to a node.
struct CallAttempt: Sendable {
    let call: RequestID
    let number: Int
    let operation: WriteOperation
    let sentAt: UInt64
    /// The machine that has the caller's connection, and the number of its process's start.
    let slot: Int
    let boot: Int
    // Whether a follower has passed it on to the leader.
    var isForwarded = false
    /// The leader's term and heartbeat round at a moment when the caller was still waiting. They
    /// let the leader recognize an attempt that was delayed on its way.
    var stamp = LeadershipStamp.none
}

extension WriteOperation {
    var isHold: Bool {
        if case .by(_, let write) = self { return write.isHold }
        return if case .hold = self { true } else { false }
    }
}

/// Something that happens to an attempt.
enum CallStep: Sendable {
    /// A handler reads the request, or submits it again because it had found no leader.
    case arrives
    case reachesLeader(slot: Int, boot: Int)
    /// A core's answer reaches the handler that has the caller's connection.
    case returns(Answer)
    case reachesCaller(Answer)
    case timesOut
}

// The callers.
extension NodeCluster {
    private static let attemptsMax = 6

    /// Begins a call. Its answer appears in `replies`.
    mutating func call(_ operation: WriteOperation) -> RequestID {
        lastRequest += 1
        let id = RequestID(lastRequest)
        history.begins(id, .write(operation), hasID: true, commit: safety.commitIndex, at: time)
        callers.open[id] = Callers.Call(
            operation: operation, isByEdge: callers.random.next(below: 2) == 0,
            slot: callers.random.next(in: 0...(machines.count - 1)))
        makeAttempt(of: id)
        return id
    }

    private mutating func makeAttempt(of id: RequestID) {
        guard var call = callers.open[id] else { return }
        call.attemptCount += 1
        call.slot = (call.slot + 1) % machines.count
        callers.open[id] = call
        // Times are in nanoseconds. A client pauses for 100 ms before a retry, and waits 800 ms.
        let pause: UInt64 = call.isByEdge || call.attemptCount == 1 ? 0 : 100_000_000
        let attempt = CallAttempt(
            call: id, number: call.attemptCount, operation: call.operation, sentAt: time + pause,
            slot: call.slot, boot: machines[call.slot].boot)
        // A refused connection proves that nothing was done, as a 503 does.
        let step: CallStep =
            machines[call.slot].isUp ? .arrives : .reachesCaller(.unavailable(.noLeader))
        schedule(step, of: attempt, after: pause + hop())
        schedule(.timesOut, of: attempt, after: pause + (call.isByEdge ? 2_500 : 800) * 1_000_000)
    }

    /// Whether the caller still waits for this attempt. Otherwise it has closed the connection.
    private func isAwaited(_ attempt: CallAttempt) -> Bool {
        callers.open[attempt.call]?.attemptCount == attempt.number
    }

    private mutating func receive(_ answer: Answer, to attempt: CallAttempt) {
        guard isAwaited(attempt), var call = callers.open[attempt.call] else { return }
        let isLost = if case .outcomeUnknown = answer { true } else { false }
        if isLost { call.hasLostAttempt = true }
        callers.open[attempt.call] = call
        var answer = answer
        if isLost || answer.promisesNothingWasDone {
            if call.attemptCount != Self.attemptsMax {
                return makeAttempt(of: attempt.call)
            }
            // The caller gives up. If any attempt was lost, it can't know whether the write
            // happened.
            if call.hasLostAttempt { answer = .outcomeUnknown }
            // A planted bug, which only the simulator can switch on.
            plant(.lostAttemptForgotten) { if !isLost { answer = .unavailable(.noLeader) } }
        }
        callers.open[attempt.call] = nil
        let reply = Reply(id: attempt.call, answer: answer, freshAsOf: nil)
        replies[reply.id] = reply
        history.ends(
            reply, commit: safety.commitIndex, freshThrough: .zero, staleness: nil,
            isAfterLostAnswer: call.hasLostAttempt, at: time)
    }
}

// The request handlers.
extension NodeCluster {
    /// How long a request waits for an election.
    private static let leaderlessNanosecondsMax: UInt64 = 2_000_000_000
    /// How long a link may be cut before its bytes are dropped.
    private static let linkSilenceNanosecondsMax: UInt64 = 5_000_000_000

    mutating func take(_ step: CallStep, of attempt: CallAttempt) {
        let event = ScheduledEvent.shopRequest(attempt, step)
        switch step {
        case .arrives:
            guard admitOrDefer(attempt.slot, attempt.boot, event) else { return }
            guard var attempt = stamped(attempt) else { return }
            attempt.isForwarded = false
            submit(attempt, at: attempt.slot)
        case .reachesLeader(let slot, let boot):
            // TCP sends the bytes again until the link works.
            guard network.carries(from: machines[attempt.slot].id, to: machines[slot].id) else {
                guard time < attempt.sentAt + Self.linkSilenceNanosecondsMax else { return }
                return schedule(step, of: attempt, after: 200_000_000)
            }
            if admitOrDefer(slot, boot, event) { submit(attempt, at: slot) }
        case .returns(let answer):
            if admitOrDefer(attempt.slot, attempt.boot, event) { route(answer, to: attempt) }
        case .reachesCaller(let answer): receive(answer, to: attempt)
        case .timesOut: receive(.outcomeUnknown, to: attempt)
        }
    }

    /// Returns the attempt with the node's current leadership stamp. Returns nil if the handler
    /// drops the attempt because the caller has closed the connection. Holds are never dropped,
    /// because the API allows a hold to take effect late (see `FinalityCheck`).
    private func stamped(_ attempt: CallAttempt) -> CallAttempt? {
        var isWithdrawn = !attempt.operation.isHold && !isAwaited(attempt)
        plant(.closedAttemptServed) { isWithdrawn = false }
        var attempt = attempt
        attempt.stamp = machines[attempt.slot].core?.leadershipStamp ?? .none
        return isWithdrawn ? nil : attempt
    }

    private mutating func submit(_ attempt: CallAttempt, at slot: Int) {
        lastRequest += 1
        let call = CallID(high: 0, low: attempt.call.rawValue)
        let request = ClientRequest(
            id: RequestID(lastRequest), operation: .write(attempt.operation),
            attempt: attempt.operation.isHold ? nil : Attempt(call: call, stamp: attempt.stamp))
        callers.submitted[request.id] = attempt
        feed(.request(request), slot)
    }

    /// Passes a core's reply to the request handler, if the reply belongs to an attempt.
    mutating func returnToHandler(_ reply: Reply) {
        guard let attempt = callers.submitted.removeValue(forKey: reply.id) else { return }
        schedule(.returns(reply.answer), of: attempt, after: attempt.isForwarded ? linkDelay() : 0)
    }

    /// Does what a request handler does with its core's answer: forwards the attempt to the leader,
    /// waits for an election, or responds to the caller.
    private mutating func route(_ answer: Answer, to attempt: CallAttempt) {
        switch answer {
        case .notLeader(let hint) where !attempt.isForwarded:
            guard var attempt = stamped(attempt) else { return }
            attempt.isForwarded = true
            let leader = slot(hint.leader)
            let step = CallStep.reachesLeader(slot: leader, boot: machines[leader].boot)
            schedule(step, of: attempt, after: linkDelay())
        case .notLeader, .unavailable(.noLeader):
            let mayWait = time < attempt.sentAt + Self.leaderlessNanosecondsMax
            schedule(
                mayWait ? .arrives : .reachesCaller(.unavailable(.noLeader)), of: attempt,
                after: mayWait ? 100_000_000 : hop())
        default: schedule(.reachesCaller(answer), of: attempt, after: hop())
        }
    }

    /// The usual network delay, in nanoseconds.
    private mutating func hop() -> UInt64 { UInt64(callers.random.next(in: 100...400)) * 1_000 }

    /// One message in eight is seconds late, as it is behind a frozen thread or a lost packet.
    private mutating func linkDelay() -> UInt64 {
        guard callers.random.next(below: 8) == 0 else { return hop() }
        return UInt64(callers.random.next(in: 0...4_000)) * 1_000_000
    }

    private mutating func schedule(
        _ step: CallStep, of attempt: CallAttempt, after nanoseconds: UInt64
    ) {
        callers.busyUntil = max(callers.busyUntil, time + nanoseconds)
        schedule(.shopRequest(attempt, step), after: nanoseconds)
    }
}
