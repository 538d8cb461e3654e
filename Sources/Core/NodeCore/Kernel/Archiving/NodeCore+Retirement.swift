import Inventory
import Primitives
import Raft
import Wire

extension NodeCore {
    /// Waits while there is a backlog of rows, because archiving a large event changes tens of
    /// thousands.
    mutating func proposeRetirement(_ effects: inout Effects) {
        let isIdle = requestsUnderWay == 0
        guard let time = clocks.retirementTime(at: now.monotonic), raft.hasCommittedInTerm,
            members.featureLevel.hasArchiving,
            writeBehind.backlogRows <= configuration.writeBehindRowsMax / 4,
            let ages = agreedRetirement,
            let command = retirement.step(
                in: &inventory, ages, by: time, now: now.monotonic,
                every: configuration.expiryInterval, isIdle: isIdle)
        else { return }
        enqueue(command, &effects)
    }

    /// Nil while a member's settings are unknown.
    private var agreedRetirement: Retirement? {
        let (times, areComplete) = keepingTimes
        guard areComplete else { return nil }
        return Retirement(
            archiveAge: .seconds(Int64(times.liveEventSeconds)),
            purgeAge: .seconds(Int64(times.eventSeconds)),
            stepMax: configuration.retirement.stepMax)
    }
}

/// Finds events that are old enough to be archived or purged. The leader goes through the past
/// events again and again, and proposes one step at a time. So even a thousand events on the same
/// evening never slow down the sale of others.
struct RetirementSchedule: Sendable {
    /// Nil: look immediately.
    private var lookedAt: MonotonicTime?
    private var isUnderWay = false
    /// The position in the catalog where the search continues.
    private var place = 0
    /// Whether the last look has found a step.
    private var hasFound = false

    /// The next step that is due by `time`. Nil if a step is already in progress.
    /// - Parameter isIdle: whether no request could be delayed, so that steps need no pause.
    mutating func step(
        in inventory: inout Inventory, _ retirement: Retirement, by time: WallTime,
        now: MonotonicTime, every interval: Milliseconds, isIdle: Bool
    ) -> Command? {
        if isUnderWay { return nil }
        if let lookedAt, now.milliseconds(since: lookedAt) < interval, !(isIdle && hasFound) {
            return nil
        }
        lookedAt = now
        let command = inventory.nextRetirement(retirement, from: &place, at: time)
        (isUnderWay, hasFound) = (command != nil, command != nil)
        return command
    }

    /// Called when the step has been applied.
    mutating func stepped() { isUnderWay = false }

    /// Called when the step can't be proposed. Its event has to wait for the next pass.
    mutating func skip() { (isUnderWay, hasFound, place) = (false, false, place + 1) }
}
