package import Primitives

/// Asks for the best seats that are free on all dates of a season.
package struct SeatSuggestion: Sendable {
    package static let eventsMax = 30

    package let events: [EventID]
    let pick: SeatPick
    let sections: [String]
    let category: String?

    package init(events: [EventID], pick: SeatPick, sections: [String], category: String?) {
        (self.events, self.pick, self.sections, self.category) = (events, pick, sections, category)
    }
}

extension Inventory {
    /// Chooses as a pick at the first date does, among the seats that every date would accept.
    /// - Returns: the seats' ids.
    package func seats(for wanted: SeatSuggestion, at now: WallTime) throws(Refusal) -> [String] {
        var dates: [(state: EventState, content: EventContent)] = []
        for id in wanted.events {
            let state = read(id.shard) { shard in shard.eventIndex(id).map { shard.events[$0] } }
            guard let state, let content = state.content else { throw .notFound(.event) }
            guard !state.isArchived else { throw .eventArchived }
            guard !state.isCancelled else { throw .saleClosed(.cancelled) }
            guard now < content.event.overAt, content.status != .ended else {
                throw .saleClosed(.ended)
            }
            dates.append((state, content))
        }
        guard var common = dates.first?.state, let first = dates.first?.content else {
            throw .notFound(.event)
        }
        var isAccepted = [Bool](repeating: true, count: first.layout.seatCount)
        var sharedCounts = [first.event.venue: first.layout.seatCount]
        for (state, content) in dates {
            guard
                let shared = sharedCounts[content.event.venue]
                    ?? first.seatCount(sharedWith: content)
            else { throw .optionRefused(.otherHall) }
            sharedCounts[content.event.venue] = shared
            let pick = try wanted.pick(at: content)
            var isOffered = [Bool](repeating: false, count: content.layout.seatCount)
            for row in content.rows(for: pick).joined() {
                for seat in content.layout.seats(ofRow: row) { isOffered[seat] = true }
            }
            for seat in (content.band(for: pick)?.refusedSeats(of: content) ?? []).joined() {
                isOffered[seat] = false
            }
            for seat in isAccepted.indices where isAccepted[seat] {
                isAccepted[seat] =
                    seat < shared && isOffered[seat]
                    && state.isFree(SeatIndex(UInt32(seat)), for: 0)
            }
        }
        common.keepFree(only: isAccepted)
        let pick = try wanted.pick(at: first)
        guard let seats = common.seats(for: pick, in: first.rows(for: pick), pool: 0, appliedLevel)
        else { throw .tooFewSeats(available: isAccepted.count { $0 }) }
        return seats.map(first.layout.seatName)
    }
}

extension SeatSuggestion {
    fileprivate func pick(at content: EventContent) throws(Refusal) -> SeatPick {
        var resolved = pick
        for (position, name) in sections.enumerated() {
            guard let section = content.layout.section(lookingLike: name) else {
                throw .optionRefused(.unknownSection(position))
            }
            resolved.sections.append(UInt32(section))
        }
        if let category { resolved.category = try content.position(ofCategory: category) }
        return resolved
    }
}

extension EventContent {
    /// How many seats both events have, from the first on. Nil if they are in different halls.
    fileprivate func seatCount(sharedWith other: EventContent) -> Int? {
        let smaller = min(layout.seatCount, other.layout.seatCount)
        if layout.extends(other.layout) || other.layout.extends(layout) { return smaller }
        return formerVenues.last { former in
            other.formerVenues.contains { $0.venue == former.venue }
        }
        .map { Int($0.seatCount) }
    }
}
