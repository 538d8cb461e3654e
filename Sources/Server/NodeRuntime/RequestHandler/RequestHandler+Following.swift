import API
import HTTPConnections
import Inventory
import NodeCore
import Primitives
import SystemIO

/// Handles the answers that take several queries to the core: long tables, long polls for changes,
/// and streams of an event's seats.
extension RequestHandler {
    /// How often long polls are checked for changes, and how many may wait.
    private static let feedInterval = Milliseconds(100)
    private static let feedReadersMax = 1_000
    /// How often a waiting stream tries again. The budget for new streams refills in this time.
    private static let streamRetryInterval = Milliseconds(100)
    private static let streamWaitMax = Milliseconds.seconds(2)

    /// Continues a request that this answer doesn't complete. For example, it requests a table's
    /// next page, or polls again for the change that a reader awaits.
    /// - Returns: false if the answer is complete, and the caller should send it.
    func continuesRequest(_ request: PendingRequest, after answer: Answer) -> Bool {
        if continuesList(request, after: answer) { return true }
        if continuesWithKeys(request, after: answer) { return true }
        // Some requests can be decoded in full only with a fact from the core, such as whether a
        // field of the body must be ignored. If this answer has only supplied that fact, nothing
        // has changed, and the request starts over.
        if let incoming = request.incoming.requestToDecodeAgain(after: answer) {
            take(
                incoming, request.body, from: request.origin, since: request.startedAt,
                isRepeated: true)
            return true
        }
        switch answer {
        // If a seller reports the same payment with another reference, add a warning to the answer,
        // because the buyer may have paid twice.
        case .outcome(.order(let order, .replayed)):
            guard
                let warned = request.incoming.warningOfSecondCharge(for: order, body: request.body)
            else { return false }
            var request = request
            request.incoming = warned
            respond(to: request, with: answer)
            return true
        case .eventOrders(let page) where request.incoming.wantsCSV:
            let rows = request.incoming.rows(of: page, isFirst: request.table.isEmpty)
            add(rows, to: request, next: request.incoming.operation(after: page))
            return true
        case .feature(.ledger(let page)) where request.incoming.wantsCSV:
            let rows = request.incoming.rows(of: page, isFirst: request.table.isEmpty)
            let consistency = request.incoming.consistency
            add(
                rows, to: request,
                next: page.following.map { .read(.feature(.ledger($0)), consistency) })
            return true
        // A long poll that has found no changes asks again after a pause, until its wait is over.
        case .changes(let page):
            let waited = loop.now.milliseconds(since: request.startedAt)
            guard page.changes.isEmpty, waited < request.incoming.changesWait,
                feedReaderCount < Self.feedReadersMax, case .serving = state
            else { return false }
            feedReaderCount += 1
            request.incoming.enter(.poll, at: loop.now)
            loop.schedule(after: Self.feedInterval) { [weak self] in
                guard let self else { return }
                feedReaderCount -= 1
                ask(request.incoming.operation(after: page), for: request)
            }
            return true
        // The core has done only a part of a long read, and has returned the rest.
        case .unfinished(let read):
            ask(.read(read, request.incoming.consistency), for: request)
            return true
        default: return false
        }
    }

    /// Adds a page's rows to the request's table. Then asks for the `next` page, or sends the
    /// table.
    private func add(_ rows: [UInt8], to request: PendingRequest, next: Operation?) {
        // Reserve twice the size, because the pages are joined at the end.
        guard let grant = memory.reserve(2 * rows.count) else {
            return respond(to: request, with: .unavailable(.memoryFull))
        }
        var request = request
        request.table.append(rows)
        request.memory.append(grant)
        if let next { ask(next, for: request) } else { finish(request.table, for: request) }
    }

    /// Refuses a new stream for which there is no space, without querying the core. If only the
    /// `StreamBudget` (bytes per second) is used up, the stream waits instead, because thousands of
    /// clients reconnect at once after a restart.
    /// - Returns: false if the request may go on now.
    func defersOrRefusesStream(_ request: PendingRequest) -> Bool {
        let incoming = request.incoming
        guard incoming.endpoint == .followEvent, case .client = request.origin,
            let event = incoming.event, let subscribers
        else { return false }
        let isAdmissible = subscribers.mayAdmit(to: event)
        if isAdmissible, streams.hasSpaceForStream(at: loop.now) { return false }
        guard isAdmissible, loop.now < request.startedAt + Self.streamWaitMax else {
            finish(incoming.streamRefusal, incoming, request.origin, since: request.startedAt)
            return true
        }
        incoming.enter(.queue, at: loop.now)
        loop.schedule(after: Self.streamRetryInterval) { [weak self] in
            self?.take(
                incoming, [], from: request.origin, since: request.startedAt, isRepeated: true)
        }
        return true
    }

    /// Sends the seat map to a new subscriber (a client of an event's stream), or its changes to
    /// all subscribers.
    /// - Returns: false if the reply isn't for a subscription.
    func servesSubscription(_ request: PendingRequest, _ reply: Reply) -> Bool {
        guard request.incoming.endpoint == .followEvent, case .seatMap(let view) = reply.answer,
            let event = request.incoming.event, let subscribers
        else { return false }
        if let refusal = renderer.staleness(of: reply, at: loop.now) {
            respond(to: request, with: refusal)
            return true
        }
        // A stream that began now would delay the node's shutdown.
        guard !isEnding else {
            respond(to: request, with: .unavailable(.noLeader))
            return true
        }
        if defersOrRefusesStream(request) { return true }
        switch request.origin {
        case .subscribers: subscribers.publish(view, of: event)
        case .client(let slot) where subscribers.reserveSpace(for: event, view):
            observe(
                request.incoming.streamResponse, to: request.incoming, request.origin,
                since: request.startedAt)
            subscribers.add(slot, request.incoming, event, view)
            watchKey(ofStream: slot, request.incoming)
        // There is no space for this client, or a peer has forwarded the request.
        case .client, .peer:
            finish(
                request.incoming.streamRefusal, request.incoming, request.origin,
                since: request.startedAt)
        }
        return true
    }
}
