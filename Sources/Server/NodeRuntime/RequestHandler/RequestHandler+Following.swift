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
    /// - Returns: `.unhandled` if the answer is complete, and the caller should send it.
    func continueRequest(_ request: PendingRequest, after answer: Answer) -> Handling {
        if continueList(request, after: answer) == .handled { return .handled }
        if continueWithKeys(request, after: answer) == .handled { return .handled }
        switch answer {
        // If a seller reports the same payment with another reference, add a warning to the answer,
        // because the buyer may have paid twice.
        case .outcome(.order(let order, .replayed)):
            guard
                let warned = request.incoming.warningOfSecondCharge(for: order, body: request.body)
            else { return .unhandled }
            var request = request
            request.incoming = warned
            respond(to: request, with: answer)
            return .handled
        case .eventOrders(let page) where request.incoming.wantsCSV:
            let rows = request.incoming.rows(of: page, isFirst: request.table.isEmpty)
            add(rows, to: request, next: request.incoming.operation(after: page))
            return .handled
        case .feature(.ledger(let page)) where request.incoming.wantsCSV:
            let rows = request.incoming.rows(of: page, isFirst: request.table.isEmpty)
            let consistency = request.incoming.consistency
            add(
                rows, to: request,
                next: page.following.map { .read(.feature(.ledger($0)), consistency) })
            return .handled
        // A long poll that has found no changes asks again after a pause, until its wait is over.
        case .changes(let page):
            let waited = loop.now.milliseconds(since: request.startedAt)
            guard page.changes.isEmpty, waited < request.incoming.changesWait,
                feedReaderCount < Self.feedReadersMax, case .serving = state
            else { return .unhandled }
            feedReaderCount += 1
            request.incoming.enter(.poll, at: loop.now)
            loop.schedule(after: Self.feedInterval) { [weak self] in
                guard let self else { return }
                feedReaderCount -= 1
                ask(request.incoming.operation(after: page), for: request)
            }
            return .handled
        // The core has done only a part of a long read, and has returned the rest.
        case .unfinished(let read):
            ask(.read(read, request.incoming.consistency), for: request)
            return .handled
        default: return .unhandled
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
    /// - Returns: `.unhandled` if the request may go on now.
    func deferOrRefuseStream(_ request: PendingRequest) -> Handling {
        let incoming = request.incoming
        guard incoming.endpoint == .followEvent, case .client = request.origin,
            let event = incoming.event, let subscribers
        else { return .unhandled }
        let isAdmissible = subscribers.mayAdmit(to: event)
        if isAdmissible, streams.hasSpaceForStream(at: loop.now) { return .unhandled }
        guard isAdmissible, loop.now < request.startedAt + Self.streamWaitMax else {
            finish(incoming.streamRefusal, incoming, request.origin, since: request.startedAt)
            return .handled
        }
        incoming.enter(.queue, at: loop.now)
        loop.schedule(after: Self.streamRetryInterval) { [weak self] in
            self?.take(
                incoming, [], from: request.origin, since: request.startedAt, isRepeated: true)
        }
        return .handled
    }

    /// Sends the seat map to a new subscriber (a client of an event's stream), or its changes to
    /// all subscribers.
    /// - Returns: `.unhandled` if the reply isn't for a subscription.
    func serveSubscription(_ request: PendingRequest, _ reply: Reply) -> Handling {
        guard request.incoming.endpoint == .followEvent, case .seatMap(let view) = reply.answer,
            let event = request.incoming.event, let subscribers
        else { return .unhandled }
        if let refusal = renderer.staleness(of: reply, at: loop.now) {
            respond(to: request, with: refusal)
            return .handled
        }
        // A stream that began now would delay the node's shutdown.
        guard !isEnding else {
            respond(to: request, with: .unavailable(.noLeader))
            return .handled
        }
        if deferOrRefuseStream(request) == .handled { return .handled }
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
        return .handled
    }
}
