import Inventory
import NodeCore
import Primitives

/// Rendered seat maps. An event's map is rendered at most once per interval, whatever the load.
/// Until then, everybody gets the same bytes. A request that needs newer ones waits for the next
/// rendering.
struct SeatMapCache: Sendable {
    struct Entry: Sendable {
        let event: EventID
        let allotment: AllotmentKey?
        var bodies: SeatMapBodies
        var renderedAt: MonotonicTime
        /// When the core last confirmed that this is the latest revision.
        var confirmedAt: MonotonicTime
        /// The time up to which the rendered data is known to be complete. On a follower, that is
        /// earlier than `confirmedAt`, because the leader may have committed more since.
        var freshAsOf: MonotonicTime?
        /// The newest map that the core has sent since the rendering. The next rendering uses it,
        /// because the request that triggers that rendering may have waited, and then brings an
        /// older map.
        var next: (view: SeatMapView, freshAsOf: MonotonicTime?)?

        /// The age of the rendered data.
        func staleness(at now: MonotonicTime) -> Milliseconds? {
            freshAsOf.map { now.milliseconds(since: $0) }
        }
    }

    /// The result for a request.
    enum Lookup {
        /// The entry at this index is good enough.
        case ready(Int)
        /// No entry is new enough yet. Look up the same view again at this time.
        case wait(until: MonotonicTime)
    }

    let interval: Milliseconds
    let countMax: Int
    /// The limit for all cached maps together. A single map may have more.
    let seatsMax: Int
    let stalenessMax: Milliseconds
    /// At most `countMax`, which is few enough for a linear search.
    private(set) var entries: [Entry] = []

    init(interval: Milliseconds, countMax: Int, seatsMax: Int, stalenessMax: Milliseconds) {
        invariant(interval >= .zero && countMax > 0, "SeatMapCache: \(interval) \(countMax)")
        self.interval = interval
        self.countMax = countMax
        self.seatsMax = seatsMax
        self.stalenessMax = stalenessMax
    }

    /// The entry that answers a local read without asking the core.
    func fresh(_ event: EventID, at now: MonotonicTime) -> Int? {
        guard let index = index(of: event, for: nil),
            now < entries[index].confirmedAt + interval, isServable(index, at: now)
        else { return nil }
        return index
    }

    private func index(of event: EventID, for allotment: AllotmentKey?) -> Int? {
        entries.firstIndex { $0.event == event && $0.allotment == allotment }
    }

    private func isServable(_ index: Int, at now: MonotonicTime) -> Bool {
        entries[index].staleness(at: now).map { $0 <= stalenessMax } ?? false
    }

    /// Takes a map from the core, renders it if it is time, and finds the entry for the request.
    mutating func lookUp(
        _ view: SeatMapView, _ freshAsOf: MonotonicTime?, _ consistency: Consistency,
        at now: MonotonicTime
    ) -> Lookup {
        let event = view.event.content.event.event
        guard let index = index(of: event, for: view.allotment) else {
            return .ready(insert(event, view, freshAsOf, at: now))
        }
        // If the rendered map is at least as new as the core's, use it. If it is the same, the core
        // has also confirmed that it is still current.
        let known = entries[index].bodies.view.version
        if known >= view.version {
            if known == view.version {
                entries[index].confirmedAt = now
                if let freshAsOf {
                    let before = entries[index].freshAsOf ?? freshAsOf
                    entries[index].freshAsOf = max(before, freshAsOf)
                }
            }
            return .ready(index)
        }
        // The rendered map is outdated. Until the interval has passed, local reads still get it,
        // and other requests wait.
        var newest = (view: view, freshAsOf: freshAsOf)
        if let next = entries[index].next, next.view.version > view.version {
            newest = next
        }
        let renderableAt = entries[index].renderedAt + interval
        if now < renderableAt {
            entries[index].next = newest
            switch consistency {
            case .local where isServable(index, at: now): return .ready(index)
            case .local, .linearizable: return .wait(until: renderableAt)
            }
        }
        entries[index] = Entry(
            event: event, allotment: view.allotment,
            bodies: SeatMapBodies(of: newest.view),
            renderedAt: now, confirmedAt: now, freshAsOf: newest.freshAsOf)
        return .ready(index)
    }

    mutating func body(_ index: Int, _ form: SeatMapForm, layout: () -> [UInt8]) -> [UInt8] {
        entries[index].bodies.body(form, layout: layout)
    }

    /// Adds an entry, and returns its index. To make room, it removes the entries that were
    /// confirmed longest ago.
    private mutating func insert(
        _ event: EventID, _ view: SeatMapView, _ freshAsOf: MonotonicTime?,
        at now: MonotonicTime
    ) -> Int {
        var seats = entries.reduce(view.states.count) { $0 + $1.bodies.view.states.count }
        while entries.count >= countMax || seats > seatsMax,
            let oldest = entries.indices.min(by: {
                entries[$0].confirmedAt < entries[$1].confirmedAt
            })
        {
            seats -= entries.remove(at: oldest).bodies.view.states.count
        }
        entries.append(
            Entry(
                event: event, allotment: view.allotment,
                bodies: SeatMapBodies(of: view), renderedAt: now,
                confirmedAt: now, freshAsOf: freshAsOf))
        return entries.count - 1
    }
}

extension SeatMapView {
    /// Orders the maps of an event. The revision alone doesn't, because an event that was purged
    /// may be created again with the same id, and then begins at revision 0.
    fileprivate var version: (createdAt: WallTime, revision: Revision) {
        (event.content.createdAt, event.revision)
    }
}
