// Lets the leader propose work that is due although no request asks for it. Ten times a second it
// checks each shard for holds that have expired and for old data, and proposes an `ExpireDue`
// command, called a step, for each shard that has any. It also records a new feature level in the
// log.

import Inventory
import Primitives
import Raft
import Wire

extension NodeCore {
    mutating func proposeExpiries(_ effects: inout Effects) {
        guard let clock = clocks.log, raft.hasCommittedInTerm, space.ofCluster != .exhausted
        else { return }
        guard expiry.isCheckDue(at: now.monotonic, every: configuration.expiryInterval) else {
            return
        }
        var step = expiryStep
        let (times, areComplete) = retentionTimes
        // After a sudden jump, the log's clock may be wrong by this many seconds. So the feed's
        // changes are kept that much longer.
        let delay = clocks.feedDelay(at: now.monotonic).rawValue / 1_000
        // While a member's settings are unknown, and during a repair, no change is forgotten for
        // its age. The limit on the number of changes still applies.
        let seconds = UInt32(clamping: Int64(times.changeSeconds) + delay)
        step.feedSeconds = areComplete && !isUnderRepair ? seconds : .max
        let due = expiry.due(
            in: &inventory, for: step, by: clock.stamp(at: now.monotonic), members.featureLevel,
            now: now.monotonic)
        // `limit` bounds the work of one step. Divide it among the shards, because all these steps
        // go into one entry, and buyers wait while it is applied.
        step.limit = max(1, step.limit / UInt32(max(1, due.count)))
        for shard in due {
            let command: Command =
                shard.isSystem ? .system(.expireDue(step)) : .shard(shard, .expireDue(step))
            enqueue(command, &effects)
        }
    }

    /// Proposes an entry if all members support a newer feature level than the log has. A level
    /// takes effect with the first entry that uses it, and an idle cluster would never write that
    /// entry. An `ExpireDue` for the system shard is always harmless, so it serves as that entry.
    mutating func proposeLevel(_ effects: inout Effects) {
        guard members.featureLevel > inventory.appliedLevel, raft.hasCommittedInTerm,
            proposals.count == 0
        else { return }
        enqueue(.system(.expireDue(expiryStep)), &effects)
    }
}

/// When the leader checks for due work, and which shards already have a proposed step.
struct ExpirySchedule: Sendable {
    /// Nil if the leader should check immediately.
    private var checkedAt: MonotonicTime?
    private var inFlight: [ShardID] = []
    /// The log's last entry when `holdfast dev` last proposed commands to skip time (`catchUp`).
    var catchUpIndex = LogIndex.zero

    func isCheckDue(at now: MonotonicTime, every interval: Milliseconds) -> Bool {
        checkedAt.map { now.milliseconds(since: $0) >= interval } ?? true
    }

    /// The shards that have work due by `time` and no step in progress.
    mutating func due(
        in inventory: inout Inventory, for step: ExpireDue, by time: WallTime,
        _ level: FeatureLevel, now: MonotonicTime
    ) -> [ShardID] {
        checkedAt = now
        var due: [ShardID] = []
        for shard in inventory.shards where !inFlight.contains(shard) {
            if let next = inventory.nextDue(shard, for: step, by: level), next <= time {
                due.append(shard)
            }
        }
        inFlight += due
        return due
    }

    /// Called when the shard's step has been applied. If thousands of holds end together, one step
    /// is not enough, so the leader checks again immediately.
    mutating func didApplyStep(_ shard: ShardID) {
        guard let slot = inFlight.firstIndex(of: shard) else { return }
        inFlight.remove(at: slot)
        checkedAt = nil
    }
}
