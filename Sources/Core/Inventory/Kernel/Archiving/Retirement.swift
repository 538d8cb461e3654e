package import Primitives

// How the leader finds the events that are old enough to *retire*, which means to be archived or
// purged. `ArchiveRules.swift` applies the steps that it proposes.
//
// For example, let `archiveAge` be 7 days and `purgeAge` 400 days. An event that ends on 1 March
// loses its seats and holds on 8 March, and its orders 400 days after its end. Both wait while a
// payment is open or a refund is due.

/// One step of archiving or purging a past event, repeated until that is done. The command includes
/// the event's minimum age, so that nodes with different settings decide the same.
package struct RetireEvent: Hashable, Sendable {
    package var event: EventID
    /// The minimum time from the event's end, its creation or the last change of its date,
    /// whichever is latest, to the entry's stamp. An event without an end ends at its start.
    package var ageMinSeconds: UInt32
    /// The most orders in this step.
    package var limit: UInt32
    package init(event: EventID, ageMinSeconds: UInt32, limit: UInt32) {
        self.event = event
        self.ageMinSeconds = ageMinSeconds
        self.limit = limit
    }
}

/// How old events must be to be archived and purged.
package struct RetentionPolicy: Hashable, Sendable {
    /// The age that no event reaches, because it counts from the event's creation at the earliest.
    /// It is the longest one that members of 0.7.0 know, so they keep everything, too.
    package static let forever = Milliseconds.seconds(36_500 * 86_400)

    /// The time from an event's end until it is archived, and until it is purged.
    package var archiveAge: Milliseconds
    package var purgeAge: Milliseconds
    /// The most orders in one step.
    package var stepMax: UInt32
    package init(archiveAge: Milliseconds, purgeAge: Milliseconds, stepMax: UInt32) {
        self.archiveAge = archiveAge
        self.purgeAge = purgeAge
        self.stepMax = stepMax
    }
}

extension Inventory {
    /// The next archive or purge step that is due by `now`. Checks a limited number of the
    /// catalog's events from `cursor` on. `cursor` moves to the step's event, and starts again at 0
    /// after the last event.
    package mutating func nextRetirement(
        _ retirement: RetentionPolicy, from cursor: inout Int, at now: WallTime
    ) -> Command? {
        let youngest = min(retirement.archiveAge, retirement.purgeAge)
        let events = catalog.events(
            from: cursor, startingBy: WallTime(now.rawValue - youngest.rawValue),
            count: Self.retirementsScannedMax)
        for event in events {
            if let command = retirementStep(of: event, retirement, at: now) { return command }
            cursor += 1
        }
        if events.count < Self.retirementsScannedMax { cursor = 0 }
        return nil
    }

    private static let retirementsScannedMax = 256

    private mutating func retirementStep(
        of event: EventID, _ retirement: RetentionPolicy, at now: WallTime
    ) -> Command? {
        let isArchived = stage(of: event) == .archived
        let age = isArchived ? retirement.purgeAge : retirement.archiveAge
        let step = RetireEvent(
            event: event, ageMinSeconds: UInt32(clamping: age.rawValue / 1_000),
            limit: retirement.stepMax)
        // Checks the age by `now` itself. `dryRun` isn't enough, because it uses the shard's clock
        // if that is later, and a wrong time server may have put that clock far ahead.
        guard let (shardNumber, index) = locate(event),
            eventShards[shardNumber].isDue(step, index, at: now),
            !eventShards[shardNumber].isHeldBack(event: index, retirement, at: now)
        else { return nil }
        let command = Command.shard(
            event.shard, isArchived ? .purgeEvent(step) : .archiveEvent(step))
        // A dry run only has an answer if the command would change nothing.
        guard dryRun(command, at: now, by: .v2) == nil else { return nil }
        // After an exchange between events, this event's payment makes the other event's refunds. A
        // purge waits until the other event has learned their results.
        return isArchived && isAskedForRefund(event: index, in: shardNumber) ? nil : command
    }
}

extension EventShard {
    /// Whether the leader holds back a step that the rules would accept. Only the leader runs this,
    /// before it proposes a step, so versions may differ here without making the nodes' states
    /// differ.
    fileprivate func isHeldBack(event index: EventIndex, _ ages: RetentionPolicy, at now: WallTime)
        -> Bool
    {
        guard stage(ofEvent: index) != .archiving else { return false }
        let row = events[index].row
        let history = dateHistory(ofEvent: index)
        let agedFrom = row.agedFrom(history)
        // A sold event that was paused before its start is postponed, and waits for a new date.
        let awaitsDate = history.isPausedEarly && events[index].orderCount > 0
        // If the event isn't archived yet, the step would archive it. Otherwise it would purge it.
        guard let archivedAt = row.archivedAt else {
            guard now - agedFrom >= ages.archiveAge else { return true }
            guard awaitsDate, now - agedFrom < ages.purgeAge else { return false }
            // A postponed event is kept while it has booked seats. Once its last order is cancelled
            // or exchanged, it gets the same grace period as after a pause.
            let lastChange = lastRecordedChange(ofEvent: index) ?? .zero
            return events[index].counts.booked > 0
                || EndedPause(at: lastChange, agedFrom: agedFrom)
                    .keepsEvent(archivedAfter: ages.archiveAge, at: now)
        }
        // An event that has waited for a new date is kept for a while after it was archived,
        // however old it is by now, because its refunds need time.
        let hasWaited =
            awaitsDate || row.endedPause?.hasKeptEvent(archivedAfter: ages.archiveAge) == true
        if hasWaited, now - archivedAt < EndedPause.grace { return true }
        // A recent payout must stay in the ledger until the accountants have had time to book it.
        if let payout = lastRecordedPayout(ofEvent: index),
            now - payout < min(EndedPause.grace, ages.purgeAge)
        {
            return true
        }
        return now - agedFrom < ages.purgeAge
    }
}
