// Lets the leader retire events that are over. Retiring has two stages. Archiving removes an
// event's seats and holds, and purging removes the event and its orders entirely.
//
// With the default settings, an event is archived after 30 days and never purged. If one member is
// set to keep events for 400 days and another for 500, the leader waits for 500, because nothing
// can be brought back. Each stage takes many small commands, called steps.

import Inventory
import Primitives
import Raft
import Wire

extension NodeCore {
    /// Whether a restored cluster still has the repair's lock. Nothing is archived or forgotten
    /// meanwhile, because a show may have come of age since the backup, and have lost orders.
    package var isUnderRepair: Bool { inventory.keyring.repairKey != nil }

    /// Proposes the next step of archiving or purging, if one is due. Waits while many rows are
    /// still to be written, because archiving a large event changes tens of thousands more.
    mutating func proposeRetirement(_ effects: inout Effects) {
        let isIdle = requestsInFlight == 0
        // Only a leader has this time. If the clocks jump ahead, it follows only after an hour
        // (`RetirementClock`), so that a wrong time deletes nothing.
        guard let time = clocks.retirementTime(at: now.monotonic), raft.hasCommittedInTerm,
            !isUnderRepair,
            writeBehind.backlogRows <= configuration.writeBehindRowsMax / 4,
            let ages = agreedRetirement,
            let command = retirement.step(
                in: &inventory, ages, by: time, now: now.monotonic,
                every: configuration.expiryInterval, isIdle: isIdle)
        else { return }
        enqueue(command, &effects)
    }

    /// The ages at which events are archived and purged, each the longest in any member's settings.
    /// Nil while a member's settings are unknown.
    private var agreedRetirement: RetentionPolicy? {
        let (times, areComplete) = retentionTimes
        guard areComplete else { return nil }
        return RetentionPolicy(
            archiveAge: .seconds(Int64(times.liveEventSeconds)),
            purgeAge: .seconds(Int64(times.eventSeconds)),
            stepMax: configuration.retirement.stepMax)
    }
}

/// Finds events that are old enough to be archived or purged. The leader goes through the past
/// events again and again, and proposes one step at a time. So even a thousand events on the same
/// evening never slow down the sale of others.
struct RetirementSchedule: Sendable {
    /// Nil if the leader should check immediately.
    private var checkedAt: MonotonicTime?
    private var isInFlight = false
    /// The index in the catalog of events where the search continues.
    private var catalogIndex = 0
    private var didLastCheckFindStep = false

    /// The next step that is due by `time`. Nil if a step is already in progress.
    /// - Parameter isIdle: whether no request could be delayed, so that steps need no pause.
    mutating func step(
        in inventory: inout Inventory, _ retirement: RetentionPolicy, by time: WallTime,
        now: MonotonicTime, every interval: Milliseconds, isIdle: Bool
    ) -> Command? {
        if isInFlight { return nil }
        let maySkipPause = isIdle && didLastCheckFindStep
        if let checkedAt, now.milliseconds(since: checkedAt) < interval, !maySkipPause {
            return nil
        }
        checkedAt = now
        let command = inventory.nextRetirement(retirement, from: &catalogIndex, at: time)
        (isInFlight, didLastCheckFindStep) = (command != nil, command != nil)
        return command
    }

    /// Called when the step has been applied.
    mutating func didApplyStep() { isInFlight = false }

    /// Called when the step can't be proposed. Its event has to wait for the next pass.
    mutating func skip() {
        isInFlight = false
        didLastCheckFindStep = false
        catalogIndex += 1
    }
}
