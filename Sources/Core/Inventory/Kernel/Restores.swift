package import Primitives

// What a restore from a backup does to the state, before the new cluster answers any request.
//
// For example, a cluster is lost at 12:00, and its backup ends at 11:00 with entry 900. The new
// cluster starts a new *history*, and records that it shares the old one up to entry 900. Its
// events are paused, because a seat that was free at 11:00 may have been sold at 11:30.

/// Identifies one history of the state. A cluster that begins with a backup starts a history of its
/// own, even if another cluster begins with the same backup. A revision or log index only has a
/// meaning within one history.
package struct HistoryID: Hashable, Sendable {
    package var rawValue: UInt32
    package init(_ rawValue: UInt32) { self.rawValue = rawValue }
    /// The value until the cluster has a founder.
    package static let none = HistoryID(0)
}

/// An earlier history that the current one continues, up to an entry.
package struct FormerHistory: Hashable, Sendable {
    package var id: HistoryID
    /// The last entry that both histories have.
    package var lastIndex: LogIndex
    package init(_ id: HistoryID, lastIndex: LogIndex) {
        self.id = id
        self.lastIndex = lastIndex
    }
}

extension Inventory {
    /// Whether the current history also has that history's entry at `index`.
    package func shares(_ index: LogIndex, with former: HistoryID) -> Bool {
        system.formerHistories.contains { $0.id == former && index <= $0.lastIndex }
    }

    /// The last entry that a restore has kept of that history, or of the latest one if this state
    /// never had it. Nil if the state didn't begin with a backup.
    package func restoredIndex(of former: HistoryID?) -> LogIndex? {
        system.formerHistories.first { $0.id == former }?.lastIndex
            ?? system.formerHistories.map(\.lastIndex).max()
    }

    /// Whether the state began with a backup, as far as this version can tell from the log.
    package var continuesBackup: Bool { !system.formerHistories.isEmpty }
}

// A restored cluster doesn't know what was sold after its backup. Those seats must not be sold
// again before somebody has looked for the buyers who paid for them.

extension Inventory {
    /// Pauses every event that is on sale, by the same rules as an organizer's request but without
    /// a log entry. Readers of `/changes` who have read up to the last change are notified. Also
    /// releases the holds that are still `held`, because others may have paid for their seats
    /// since. Holds that were offered to waiting buyers stay, and payments that have begun
    /// continue.
    ///
    /// Use this only on shards that are saved and reloaded before they answer any request.
    package mutating func pauseSales() -> [(id: EventID, name: String)] {
        var paused: [(id: EventID, name: String)] = []
        // Level 7 is the first at which an event can be paused.
        let level = max(appliedLevel, .v7)
        for index in eventShards.indices {
            let scope = EntryScope(
                index: eventShards[index].appliedIndex, level: level, venues: system.venues)
            for eventIndex in eventShards[index].events.presentIndices {
                let event = eventShards[index].events[eventIndex]
                let status = event.row.terms?.status ?? .onSale
                guard status == .onSale, !event.isArchived, !event.row.isForgotten else { continue }
                var change = AmendEvent(event: event.row.content.event)
                change.status = .paused
                _ = eventShards[index].apply(
                    .amendEvent(change), at: eventShards[index].clock, scope)
                paused.append((change.event, event.row.content.name))
            }
            // The holds that the features keep, which are their offers to waiting buyers.
            let kept = eventShards[index].prepareRestore()
            for slot in eventShards[index].holds.slots {
                let hold = eventShards[index].holds[slot].row
                guard hold.status == .held, !kept.contains(hold.id) else { continue }
                _ = eventShards[index].apply(
                    .releaseHold(hold.id), at: eventShards[index].clock, scope)
            }
            // A hold that has ended can't change, and a lost order needs its hold's id.
            eventShards[index].forgetHolds(endedBy: WallTime(.max), atMost: .max)
        }
        return paused
    }
}

extension Inventory {
    /// Sets the log's clock back, for a new cluster that begins with this state. Rows keep their
    /// times. Ended holds are forgotten, because they must stay in the order in which they ended.
    ///
    /// Use this only on shards that are saved and reloaded before they answer any request. Members
    /// may use different times, provided that the next entry's stamp is later than all of them.
    package mutating func setClockBack(to time: WallTime) {
        system.clock = min(system.clock, time)
        for index in eventShards.indices {
            eventShards[index].clock = min(eventShards[index].clock, time)
            eventShards[index].forgetHolds(endedBy: WallTime(.max), atMost: .max)
            eventShards[index].countPausesAsEarly()
        }
    }
}
