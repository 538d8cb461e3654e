// The reads that find an order in all events, and sum an event's sales. Both need an index that a
// sale doesn't keep. Each attempt to read takes one short step of building it, and is `unfinished`
// until the index is complete.

import Inventory
import Primitives

/// When the node last saw that an entry was applied.
struct IdleWatch: Sendable {
    fileprivate var index = LogIndex.zero
    fileprivate var since = MonotonicTime.zero
}

extension NodeCore {
    func read(_ lookup: OrderLookup, in organization: String?) -> Answer {
        // Below this level, the files may not have the index of cold orders.
        guard inventory.appliedLevel.hasOrderLookup else { return .unavailable(.membersAreOlder) }
        guard let found = inventory.orders(foundBy: lookup, in: organization) else {
            return .unfinished(.feature(.lookup(lookup)))
        }
        return .orders(page(of: found, lookup.limit))
    }

    func read(totalsOf event: EventID, latest: Int) -> Answer {
        found(event, .event) {
            guard inventory.stage(of: event) != nil else { return nil }
            return inventory.totals(of: event, latest: latest).map { .feature(.totals($0)) }
                ?? .unfinished(.feature(.totals(event, latest: latest)))
        }
    }

    func read(_ wanted: SeatSuggestion, in organization: String?) -> Answer {
        let isKnown = wanted.events.allSatisfy {
            isOurs($0) && Owner.isVisible(inventory.owner(of: $0), to: organization)
        }
        guard isKnown else { return .outcome(.refused(.notFound(.event))) }
        let time = clocks.log?.stamp(at: now.monotonic) ?? inventory.clock
        do {
            return .feature(.suggestedSeats(try inventory.seats(for: wanted, at: time)))
        } catch {
            return .outcome(.refused(error))
        }
    }

    /// Called with each tick. A node that has been idle for two seconds indexes its new orders, so
    /// that the next lookup needn't wait.
    mutating func indexOrdersIfIdle() {
        inventory.dropOutdatedLookupIndexes()
        if idle.index != appliedIndex {
            idle = IdleWatch(index: appliedIndex, since: now.monotonic)
        }
        if now.monotonic.milliseconds(since: idle.since) >= .seconds(2) { inventory.indexOrders() }
    }
}
