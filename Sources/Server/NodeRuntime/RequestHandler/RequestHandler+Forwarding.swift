import API
import HTTPProtocol
import NodeCore
import Primitives
import SystemIO
import Wire

/// Forwards clients' requests to the leader, and handles the requests that peers forward to this
/// node.
extension RequestHandler {
    func forward(_ request: PendingRequest, to leader: NodeID) {
        var request = request
        if request.incoming.canBeWithdrawn {
            // If the client may retry this call, the leader accepts it only with a stamp from its
            // own term, which shows that the client still waited then (`NodeCore+Attempts.swift`).
            // Renew the stamp, because the term may have changed. It is nil if the client has hung
            // up.
            guard let stamp = stamp(for: request.incoming, from: request.origin) else {
                let incoming = request.incoming
                let start = request.startedAt
                return finish(incoming.withdrawnResponse, incoming, request.origin, since: start)
            }
            request.attempt?.stamp = stamp
        }
        request.waiting = .forLeader(leader, until: loop.now + forwardTimeout)
        request.incoming.enter(.forward, at: loop.now)
        request.incoming.timing.leader = leader
        let id = pending.insert(request)
        forwardedCount += 1
        var forward = ForwardRequest(
            request.incoming.head, body: request.body, id: id.rawValue,
            tag: request.incoming.requestID)
        // Pass the client's address on if the leader is the one that charges this call to a quota.
        if limiter != nil, request.incoming.isCountedByLeader || request.incoming.mayTakeSeats {
            forward.add(sender: sender(of: request.incoming, request.origin))
        }
        if let stamp = request.attempt?.stamp { forward.add(stamp) }
        node.forward(forward, to: leader)
    }

    /// Resubmits the requests that found no leader, in case there is one by now.
    func resubmitLeaderless() {
        for request in leaderless.removeAll() {
            take(
                request.incoming, request.body, from: request.origin, since: request.startedAt,
                isRepeated: true)
        }
    }

    func receiveForward(_ forward: ForwardRequest, from peer: NodeID, at arrival: MonotonicTime) {
        // `arrival` is from the node's thread, and may be later than this thread's `loop.now`. A
        // start in the future would make durations negative.
        let start = min(arrival, loop.now)
        let origin = Origin.peer(peer, forward: forward.id)
        guard let (head, body) = forward.parsed() else {
            let refusal = decoder.problemResponse(
                Problem(.malformedRequest, "The forwarded request can't be read."), of: nil,
                random: { random.nextUInt128() })
            return deliver(counted(refusal, of: nil), to: origin)
        }
        if let refusal = refusalUnderOverload(of: head) { return deliver(refusal, to: origin) }
        switch admit(head) {
        case .refused(let response): deliver(counted(response, of: head), to: origin)
        case .admitted(let incoming, _):
            incoming.arrive(at: start)
            if let refusal = limiter?.refusal(of: incoming, from: nil, at: loop.now) {
                return finish(refusal, incoming, origin, since: start)
            }
            take(incoming, body, from: origin, since: start)
        }
    }

    /// Gives up the forwarded requests whose leader and deadline match. Their clients are told that
    /// the outcome is unknown.
    func giveUp(where matches: (NodeID, MonotonicTime) -> Bool) {
        guard forwardedCount > 0 else { return }
        let lost = pending.removeAll { request in
            guard case .forLeader(let leader, let until) = request.waiting else { return false }
            return matches(leader, until)
        }
        for request in lost {
            forwardedCount -= 1
            respond(to: request, with: .outcomeUnknown)
        }
    }

    func receiveForwardResponse(_ response: ForwardResponse) {
        guard let request = takeForwarded(RequestID(response.id)) else { return }
        guard let answer = response.response else {
            return respond(to: request, with: .outcomeUnknown)
        }
        // If the peer no longer leads and knows no leader, keep the request until there is one.
        if answer.lacksLeader, case .forLeader(let former, _) = request.waiting,
            leaderless.keep(request, leaderSeenAt: loop.now, at: loop.now)
        {
            // Kept requests are resubmitted when the leader changes. If that has happened already,
            // resubmit now.
            if let leader, leader != former { leaderDidChange(leader) }
            return
        }
        finish(answer, request.incoming, request.origin, since: request.startedAt)
    }

    func notForwarded(_ id: RequestID) { notForwarded(id, .noLeader) }

    /// - Parameter reason: why the request wasn't sent.
    func notForwarded(_ id: RequestID, _ reason: Unavailability) {
        guard let request = takeForwarded(id) else { return }
        if reason == .noLeader, leaderless.keep(request, leaderSeenAt: loop.now, at: loop.now) {
            return
        }
        respond(to: request, with: .unavailable(reason))
    }

    private func takeForwarded(_ id: RequestID) -> PendingRequest? {
        guard pending.isForwarded(id), let request = pending.remove(id) else { return nil }
        forwardedCount -= 1
        return request
    }
}
