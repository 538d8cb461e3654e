import Primitives

/// The index for listing and searching events. It has the events of all shards, in the order of
/// their start and then their id.
struct Catalog: Sendable {
    struct Entry: Sendable {
        var startsAt: WallTime
        var lastsUntil: WallTime
        var event: EventID
        var name: SearchableName

        init(_ event: CreateEvent) {
            startsAt = event.startsAt
            lastsUntil = event.lastsUntil
            self.event = event.event
            name = SearchableName([event.name])
        }

        func isBefore(_ startsAt: WallTime, _ event: EventID) -> Bool {
            self.startsAt == startsAt ? self.event < event : self.startsAt < startsAt
        }
    }
    private var entries: [Entry] = []
    /// No event lasts longer, so one that is running at some time began at most this much earlier.
    private var durationMax = Milliseconds.zero

    mutating func insert(_ event: CreateEvent) {
        let index = entries.partitionIndex { !$0.isBefore(event.startsAt, event.event) }
        entries.insert(Entry(event), at: index)
        durationMax = max(durationMax, event.lastsUntil - event.startsAt)
    }

    /// Replaces all events of a shard at once, because adding them one by one would move all later
    /// events each time.
    mutating func replaceAll(of shard: ShardID, by events: [CreateEvent]) {
        entries.removeAll { $0.event.shard == shard }
        entries += events.map { Entry($0) }
        entries.sort { $0.isBefore($1.startsAt, $1.event) }
        durationMax = entries.lazy.map { $0.lastsUntil - $0.startsAt }.max() ?? .zero
    }

    /// Searches from the oldest event on, because old events are purged.
    mutating func remove(_ event: EventID) {
        if let index = entries.firstIndex(where: { $0.event == event }) {
            entries.remove(at: index)
        }
    }

    /// At most `count` events from `index` on, in order, that start by `time`.
    func events(from index: Int, startingBy time: WallTime, count: Int) -> [EventID] {
        entries.dropFirst(index).prefix(count).prefix { $0.startsAt <= time }.map(\.event)
    }

    /// Calls `body` with the ids of matching events, in order, until it stops or `countMax` events
    /// were looked at. An event that began before `from` matches if it is still running then.
    /// - Returns: the last event that was looked at, if there are more.
    func forEach(
        from: WallTime?, to: WallTime?, words: [String],
        after: (startsAt: WallTime, event: EventID)?, lookingAt countMax: Int,
        _ body: (EventID) -> Walk
    ) -> (startsAt: WallTime, event: EventID)? {
        var index =
            from.map { from in entries.partitionIndex { $0.startsAt + durationMax >= from } } ?? 0
        if let after {
            let beyond = entries.partitionIndex {
                !$0.isBefore(after.startsAt, after.event) && $0.event != after.event
            }
            index = max(index, beyond)
        }
        let queries = words.map { Array($0.utf8) }
        let end = countMax < entries.count - index ? index + countMax : entries.count
        while index < entries.count {
            if let to, entries[index].startsAt > to { break }
            if index == end { return (entries[index - 1].startsAt, entries[index - 1].event) }
            let isOver = if let from { entries[index].lastsUntil < from } else { false }
            let matches =
                !isOver && queries.allSatisfy { entries[index].name.hasWord(beginningWith: $0) }
            if matches, body(entries[index].event) == .stop { return nil }
            index += 1
        }
        return nil
    }

    enum Walk {
        case proceed
        case stop
    }
}
