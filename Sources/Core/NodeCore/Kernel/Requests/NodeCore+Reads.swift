// Answers reads, and carries out all other work that has waited for a read index.
//
// A linearizable read waits until this node has applied everything that was committed when the read
// arrived (`Raft+Reads.swift`). A local read skips that round trip, so its answer may be out of
// date. It is refused if the node hasn't recently been known to be current. Otherwise a node that
// is cut off would show old seats for ever.
//
// A local read that finds nothing is repeated as a linearizable read. A client may have just
// created the object through another node, and must not be told that it doesn't exist.
//
// Refusals and calls to the payment provider wait in the same queue (`ConfirmedWork`). They also
// act on this node's state without going through the log, so nothing else would stop a deposed
// leader from making them.

import Inventory
import Primitives
import Raft

extension NodeCore {
    mutating func readLocally(
        _ operation: ReadOperation, for request: RequestID, _ effects: inout Effects
    ) {
        guard let staleness, staleness <= configuration.stalenessMax else {
            let max = configuration.stalenessMax
            answer(request, .unavailable(.stale(staleness, max: max)), &effects)
            return
        }
        // A read of archived orders that are only in the files (cold orders) has to wait until they
        // are loaded, so it needs space in the queue.
        if inventory.hasColdOrders, queueDepth >= configuration.queueDepthMax,
            !queries(for: operation).isEmpty
        {
            return answer(request, .unavailable(.overloaded), &effects)
        }
        if putAsideForColdOrders(.localRead(request, operation)) { return }
        buildIndexIfNeeded(operation)
        let found = read(operation)
        // This node may only be behind, so repeat the read as a linearizable one.
        if case .outcome(.refused(.notFound)) = found {
            guard queueDepth < configuration.queueDepthMax else {
                return answer(request, .unavailable(.overloaded), &effects)
            }
            return reads.append(.read(request, operation))
        }
        answer(request, found, &effects)
    }

    /// Does work that waited until leadership was confirmed after its arrival.
    mutating func perform(_ work: ConfirmedWork, _ effects: inout Effects) {
        switch work {
        case .read(let request, let operation):
            if putAsideForColdOrders(.read(request, operation)) { return }
            buildIndexIfNeeded(operation)
            answer(request, read(operation), &effects)
        case .answer(let waiter, let outcome, let term):
            // A write's refusal was found in this node's state while it led. It counts only if the
            // node still leads that term. Otherwise another leader may have changed the state, for
            // example by freeing the seat.
            var leadsSameTerm = isLeading && raft.term == term
            // A planted bug, which only the simulator can switch on.
            plant(.refusalOutlivesTerm) { leadsSameTerm = true }
            if leadsSameTerm {
                deliver(outcome, to: waiter, &effects)
            } else {
                answer(waiter, notLeading, &effects)
            }
        case .plan(let request, let operation):
            submitConfirmed(operation, from: request, &effects)
        case .attempt(let request):
            submit(request, isConfirmed: true, &effects)
        case .providerCall(let id):
            // If the node has no payment provider for this call, `endCallIfNoProgram` ends it here.
            if var call = payments.request(of: id, in: inventory, isRestored: isRestored),
                !endCallIfNoProgram(call, &effects)
            {
                call.term = raft.term
                call.history = inventory.history
                effects.providerCalls.append(call)
            }
        }
    }

    /// Answers work for which no read index could be had. Nothing was appended to the log for any
    /// of it.
    mutating func giveUp(_ work: [ConfirmedWork], _ effects: inout Effects) {
        for piece in work {
            switch piece {
            case .read(let request, _): answer(request, .unavailable(.noLeader), &effects)
            case .answer(let waiter, _, _): answer(waiter, notLeading, &effects)
            case .plan(let request, _): answer(request, notLeading, &effects)
            case .attempt(let request): answer(request.id, notLeading, &effects)
            case .providerCall(let call): payments.withdraw(call, at: now.monotonic)
            }
        }
    }

    mutating func expireReads(_ effects: inout Effects) {
        let timeout = UInt64(configuration.readTimeout.rawValue) * 1_000_000
        guard now.monotonic.nanoseconds > timeout else { return }
        let oldest = MonotonicTime(nanoseconds: now.monotonic.nanoseconds - timeout)
        giveUp(reads.expire(askedBefore: oldest), &effects)
    }

    /// Builds an index that the read needs, or takes one step of that. Sales don't keep these
    /// indexes, because few of them are ever used.
    private mutating func buildIndexIfNeeded(_ operation: ReadOperation) {
        if case .userHolds(_, let event) = operation, isOurs(event) {
            inventory.indexHoldsByUser(ofEvent: event)
        }
        if case .feature(.totals(let event, _)) = operation, isOurs(event) {
            inventory.countSales(of: event)
        }
        if case .feature(.lookup) = operation { inventory.indexOrders() }
        if case .by(let requester, let inner) = operation, inner.needsIndex,
            refusal(of: inner.traits, to: requester) == nil
        {
            buildIndexIfNeeded(inner)
        }
    }

    /// - Parameter organization: the requester's. Lists must leave out what belongs to others.
    private func read(_ operation: ReadOperation, in organization: String? = nil) -> Answer {
        switch operation {
        case .by(let requester, let operation):
            refusal(of: operation.traits, to: requester).map { .outcome(.refused($0)) }
                ?? read(operation, in: requester.organization)
        case .venue(let id):
            found(inventory.venue(id).map { .outcome(.venue($0, .first)) }, .venue)
        case .event(let id):
            found(id, .event) { inventory.event(id).map { .outcome(.event($0, .first)) } }
        case .events(let query): events(query, in: organization)
        case .layout(let hash):
            found(inventory.layout(hash).map { .layout($0) }, .venue)
        case .seatMap(let id, let allotment):
            found(id, .event) { seatMap(of: id, for: allotment) }
        case .followedSeats(let id):
            found(id, .event) {
                inventory.stage(of: id) == .live
                    ? inventory.followedSeatMap(id).map { .seatMap($0) } : seatMap(of: id, for: nil)
            }
        case .userHolds(let user, let id):
            found(id, .event) { inventory.holds(ofUser: user, at: id).map { .holds($0) } }
        case .liveHolds(let id, let last, let limit):
            found(id, .event) {
                inventory.liveHolds(at: id, after: last, limit: limit).map(Answer.holds)
            }
        case .hold(let id):
            // The time `.zero` selects the log's time, because by its own clock this node could
            // consider a hold expired too early.
            found(id, .hold) {
                inventory.hold(id, at: .zero).map { .outcome(.hold($0, .first)) }
                    ?? .outcome(.refused(inventory.refusal(ofMissing: id)))
            }
        case .order(let id):
            found(id, .order) {
                inventory.order(id).map { .outcome(.order(inventory.withHistory($0), .first)) }
            }
        case .orders(let query): .orders(page(query, in: organization))
        case .eventOrders(let query):
            found(query.event, .event) {
                inventory.orders(
                    ofEvent: query.event, skipping: query.skipped, status: query.status,
                    limit: query.limit, hasSeats: query.isTable, hasMovements: query.hasMovements,
                    matching: query.search, filter: query.filter
                ).map { .eventOrders(EventOrderPage(orders: $0.orders, next: $0.next)) }
            }
        case .changes(let query): changes(query, in: organization)
        case .feature(let operation): read(operation, in: organization)
        }
    }

    private func seatMap(of id: EventID, for allotment: AllotmentKey?) -> Answer? {
        switch inventory.stage(of: id) {
        case .live: seatMap(ofLive: id, for: allotment)
        case .archiving, .archived: .outcome(.refused(.eventArchived))
        case nil: nil
        }
    }

    /// The answer to a read by id, or the answer that there is no such thing.
    func found<Kind>(
        _ id: ResourceID<Kind>, _ missing: Missing, _ answer: () -> Answer?
    ) -> Answer {
        found(isOurs(id) ? answer() : nil, missing)
    }

    func found(_ answer: Answer?, _ missing: Missing) -> Answer {
        answer ?? .outcome(.refused(.notFound(missing)))
    }

    private func page(_ query: OrderQuery, in organization: String?) -> OrderPage {
        let found = inventory.orders(
            ofUser: query.user, in: organization, after: query.after, limit: query.limit + 1)
        return page(of: found, query.limit)
    }

    /// - Parameter found: has more than `limit` orders if there is a next page.
    func page(of found: [OrderView], _ limit: Int) -> OrderPage {
        let orders = firstPage(of: found, limit) { $0.seats.count }
        guard orders.count < found.count else { return OrderPage(orders: found, next: nil) }
        return OrderPage(
            orders: orders,
            next: orders.last.map { OrderPosition(createdAt: $0.createdAt, order: $0.id) })
    }

    /// Looks for one event more than requested, to find out whether there is a next page.
    private func events(_ query: EventQuery, in organization: String?) -> Answer {
        if let id = query.only {
            return .events(EventPage(events: inventory.event(id).map { [$0] } ?? [], next: nil))
        }
        var query = query
        var resumeAt: EventPosition?
        query.found += inventory.events(
            from: query.from, to: query.to, words: query.words, in: organization,
            withUnlisted: query.hasUnlisted, after: query.after.map { ($0.startsAt, $0.event) },
            limit: query.limit + 1 - query.found.count, lookingAt: Self.eventsScannedMax
        ) { resumeAt = EventPosition(startsAt: $0.startsAt, event: $0.event) }
        // The scan reached its limit before the page was full, so the caller has to ask again.
        if let resumeAt {
            query.after = resumeAt
            return .unfinished(.events(query))
        }
        let events = firstPage(of: query.found, query.limit) { $0.content.partCount }
        guard events.count < query.found.count else {
            return .events(EventPage(events: events, next: nil))
        }
        let last = events.last?.content.event
        return .events(
            EventPage(
                events: events,
                next: last.map { EventPosition(startsAt: $0.startsAt, event: $0.event) }))
    }

    /// The most events that one step of a search examines. Comparing this many names takes a few
    /// milliseconds.
    private static let eventsScannedMax = 1_000

    /// The first elements, at most `limit`. The page also ends once it has 10,000 parts, such as
    /// orders' seats or events' prices, so that the response stays small.
    private func firstPage<Element>(
        of elements: [Element], _ limit: Int, _ parts: (Element) -> Int
    ) -> [Element] {
        var partsLeft = 10_000
        return Array(
            elements.prefix(limit).prefix { element in
                defer { partsLeft -= parts(element) }
                return partsLeft > 0
            })
    }
}

extension ReadOperation {
    fileprivate var needsIndex: Bool {
        if case .userHolds = self { return true }
        if case .feature(.totals) = self { return true }
        if case .feature(.lookup) = self { return true }
        return false
    }
}
