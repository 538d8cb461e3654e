// Says which cold orders a request needs. A cold order is an order of an archived event that may be
// only in a shard's file. Each function returns the queries that the host must run on the files
// before the request can be decided. An empty list means that everything is in memory.

import Inventory
import Primitives

extension NodeCore {
    mutating func queries(for operation: WriteOperation) -> [ColdOrderQuery] {
        if case (_, .observeDispute(let report))? = operation.withoutRequester.sellersReport,
            isOurs(report.payment), let lookup = inventory.lookup(forSpreading: report)
        {
            let organization = inventory.organization(ofPayment: report.payment)
            return inventory.queries(for: lookup, in: organization)
        }
        return switch operation.traits.subject {
        case .venue, .layout, .event, .shop, .key, .own, .notice(.unmatched): []
        case .hold(let id): inventory.queries(for: id)
        case .changingHold(let id): inventory.queries(forChanging: id)
        case .order(let id), .exchange(let id, _): inventory.queries(for: id)
        case .payment(let id), .notice(.payment(let id, _)), .notice(.dispute(let id, _)):
            inventory.queries(for: id)
        case .refund(let id), .notice(.refund(let id, _, _, _)): inventory.queries(for: id)
        case .personalData(let erasure): inventory.queries(for: erasure)
        }
    }

    /// - Parameter organization: the requester's.
    mutating func queries(
        for operation: ReadOperation, in organization: String? = nil
    ) -> [ColdOrderQuery] {
        switch operation {
        case .by(let requester, let inner):
            // Check the requester's rights first, which needs only the event and not its orders.
            // Otherwise any API key could make the node load the orders of another organization.
            let queries = queries(for: inner, in: requester.organization)
            guard !queries.isEmpty, case .event = inner.traits.subject else { return queries }
            return refusal(of: inner.traits, to: requester) == nil ? queries : []
        case .hold(let id): return inventory.queries(for: id)
        case .order(let id): return inventory.queries(forReading: id)
        // One order more than the limit shows whether there is a next page.
        case .orders(let query):
            return inventory.queries(
                forOrdersOf: query.user, in: organization, after: query.after,
                limit: query.limit + 1)
        case .eventOrders(let query) where !query.filter.isEmpty:
            return query.filter.order.map { inventory.queries(forReading: $0) }
                ?? queries(for: .seatHistory(seat: query.filter.seat ?? "", of: query.event))
        // A search may skip most orders, so it needs as many as it may examine, not just one page.
        case .eventOrders(let query):
            return inventory.queries(
                forOrdersOf: query.event, skipping: query.skipped, status: query.status,
                limit: query.search == nil ? query.limit : OrderSearch.ordersMax)
        case .changes(let query):
            let position: FeedPosition?
            switch query.start {
            case .latest, .restored: return []
            case .oldest: position = nil
            case .after(let cursor): position = cursor.position
            }
            return inventory.queries(
                forChangesAfter: position, limit: query.limit, in: organization)
        // A certificate is the public list of who got an event's seats.
        case .feature(.certificate(_, let event, let offset)):
            return inventory.queries(
                forOrdersOf: event, skipping: offset, limit: CertificatePage.ordersMax,
                mayEndEarly: false)
        case .feature(.ledger(let page)): return inventory.queries(for: page, in: organization)
        case .feature(.lookup(let lookup)):
            return inventory.appliedLevel.hasOrderLookup
                ? inventory.queries(for: lookup, in: organization) : []
        case .feature(.totals(let event, let latest)):
            return inventory.queries(forTotalsOf: event, latest: latest)
        case .feature(.openRefunds(let query)):
            return inventory.queries(for: query, in: organization)
        case .feature(.seatHistory(let name, let event)):
            return seat(named: name, at: event).map {
                inventory.queries(forHistoryOf: $0, at: event)
            } ?? []
        case .venue, .event, .events, .layout, .seatMap, .followedSeats, .userHolds, .liveHolds,
            .feature(.allotments), .feature(.venues), .feature(.waitingRoom), .feature(.eventLog),
            .feature(.keys), .feature(.drawing), .feature(.shop), .feature(.door),
            .feature(.wishes), .feature(.suggestion):
            return []
        }
    }

    /// The queries for a command that the leader is about to propose. For a purge or an erasure,
    /// they include those of an `ExpireDue` command, which may join the same entry. If an entry's
    /// orders aren't in memory, applying it waits for the file, and so do all sales behind it.
    mutating func queries(forProposing command: Command) -> [ColdOrderQuery] {
        switch command.unattributed {
        case .shard(let shard, .purgeEvent), .shard(let shard, .erasePersonalData):
            let expiry = Command.shard(shard, .expireDue(configuration.expiryStep))
            return inventory.queries(for: [command, expiry], at: appliedIndex.next)
        case .shard, .system, .attributed:
            return inventory.queries(for: [command], at: appliedIndex.next)
        }
    }
}
