import API
import HTTPConnections
import HTTPProtocol
import Inventory
import NodeCore
import NodeDirectory
import Primitives
import SystemIO
import Telemetry
import Wire

/// Decodes a request whose body has arrived. Then answers it, or submits it to the core.
extension RequestHandler {
    /// Decodes an admitted request whose body has arrived, and acts on it.
    /// - Parameter start: when the request arrived.
    /// - Parameter isRepeated: the core has seen it before, and it already counts towards the
    ///   quota.
    func take(
        _ incoming: consuming Incoming, _ body: [UInt8], from origin: Origin,
        since start: MonotonicTime, isRepeated: Bool = false
    ) {
        if refuseRevokedKey(incoming, from: origin, since: start) == .handled { return }
        if incoming.endpoint == .purchase { gate.recordPurchase(at: loop.now) }
        // `wallTime` and `realTime` differ only in `holdfast dev`, where a test can set the clock
        // forward. A new API key's expiry follows that clock, but tokens and signatures use the
        // real time.
        let now = incoming.endpoint == .issueKey ? wallTime : realTime
        switch decodeLargeBody(incoming, body, from: origin, at: now, isRepeated: isRepeated) {
        case .inBackground, .refused: return
        case .leftToCaller: break
        }
        let decision =
            if incoming.endpoint == .issueKey, let call = incoming.callID(body: body) {
                decodeNewKey(&incoming, body, call: call, from: origin)
            } else {
                decoder.decode(&incoming, body: body, at: now, random: { random.nextUInt128() })
            }
        guard isRepeated || enforceQuota(decision, incoming, origin) == .admitted else { return }
        act(on: decision, incoming, body, origin, since: start)
    }

    /// Continues after a body was decoded on another thread.
    func resume(
        with decision: Decision, _ incoming: Incoming, _ body: [UInt8], _ origin: Origin,
        isRepeated: Bool, keeping memory: MemoryBudget.Grant
    ) {
        guard isRepeated || enforceQuota(decision, incoming, origin) == .admitted else { return }
        act(on: decision, incoming, body, origin, since: loop.now, keeping: [memory])
    }

    private func act(
        on decision: Decision, _ incoming: Incoming, _ body: [UInt8], _ origin: Origin,
        since start: MonotonicTime, keeping memory: [MemoryBudget.Grant] = []
    ) {
        // The stamp records that the client still waits for this write, and is nil if it has hung
        // up. If the client has given the call an id, it may retry it.
        var attempt: Attempt?
        if incoming.canBeWithdrawn {
            guard let stamp = stamp(for: incoming, from: origin) else {
                return finish(incoming.withdrawnResponse, incoming, origin, since: start)
            }
            attempt = incoming.callID(body: body).map { Attempt(call: $0, stamp: stamp) }
        }
        switch decision {
        case .respond(let response):
            finish(response, incoming, origin, since: start)
        case .metrics:
            let request = PendingRequest(
                incoming: incoming, origin: origin, body: [], startedAt: start)
            schedule(LongRead(operation: nil, request: request))
        case .description:
            finish(description.value.response(to: incoming), incoming, origin, since: start)
        case .page:
            finish(pages.response(to: incoming), incoming, origin, since: start)
        // With a report, another program such as the backup posts its own health. Without one, the
        // caller reads the cluster's health.
        case .health(let report?):
            health.use { $0.post(report, isFirstHand: true, at: loop.instant) }
            finish(incoming.reportAcceptedResponse, incoming, origin, since: start)
        case .health(nil):
            let board = health.use { $0 }
            finish(incoming.health(board, at: loop.now), incoming, origin, since: start)
        case .kill:
            respond(
                to: PendingRequest(incoming: incoming, origin: origin, body: [], startedAt: start),
                with: .outcome(.done))
            // `scripts/cluster` starts a node again when it reads this line.
            logger?.warn("killed on request")
            // In a later iteration, because the answer is sent at the end of this one.
            loop.schedule(after: Milliseconds(1)) { killProcess() }
        case .advanceClock(let span):
            let request = PendingRequest(
                incoming: incoming, origin: origin, body: [], startedAt: start, attempt: attempt)
            guard let refusal = devClock?.begin(advancingBy: span, for: request) else { return }
            finish(refusal, incoming, origin, since: start)
        case .backup(let query):
            backUp(query, incoming, origin)
        case .submit(let operation):
            if let response = renderer.cachedResponse(to: incoming, at: loop.now) {
                metrics.seatMaps[.cache].add()
                return finish(response, incoming, origin, since: start)
            }
            if incoming.endpoint == .readiness, case .leaving = state {
                return finish(incoming.shuttingDownResponse, incoming, origin, since: start)
            }
            var request = PendingRequest(
                incoming: incoming, origin: origin, body: body, startedAt: start, memory: memory,
                attempt: attempt)
            if SharedLists.mayShare(incoming) { return scheduleOrJoinRead(operation, for: request) }
            guard chargeSeats(of: operation, for: &request) == .admitted else { return }
            ask(request.seats?.limiting(operation) ?? operation, for: request)
        }
    }

    /// Submits an operation to the core. A long read first waits for the scheduler.
    func ask(_ operation: Operation, for request: PendingRequest) {
        if case .read = operation, request.incoming.endpoint.isScheduled,
            !request.incoming.hasUnconfirmedKey
        {
            return schedule(LongRead(operation: operation, request: request))
        }
        submit(operation, for: request)
    }

    func submit(
        _ operation: Operation, for request: PendingRequest,
        sharedWith group: SharedLists.Group? = nil
    ) {
        // After draining, the node may end before there is an answer.
        if case .drained = state {
            for other in group?.requests ?? [] { respond(to: other, with: .unavailable(.noLeader)) }
            return respond(to: request, with: .unavailable(.noLeader))
        }
        request.incoming.enter(.core, at: loop.now)
        let id = pending.insert(request)
        if let group { sharedLists.inFlight[id] = group }
        let attributed = request.attributed(operation)
        node.submit(
            ClientRequest(
                id: id, operation: attributed, attempt: request.attempt,
                level: request.incoming.level))
    }
}
