import Inventory
import Primitives
import Raft
import Wire

// Work that a leader proposes on its own when it is due.
extension NodeCore {
    mutating func proposeExpiries(_ effects: inout Effects) {
        guard let clock = clocks.log, raft.hasCommittedInTerm, space.ofCluster != .exhausted
        else { return }
        guard expiry.isLookDue(at: now.monotonic, every: configuration.expiryInterval) else {
            return
        }
        var step = expiryStep
        if members.featureLevel.keepsFeed {
            let (times, areComplete) = keepingTimes
            let delay = clocks.feedDelay(at: now.monotonic).rawValue / 1_000
            // The limit on the number of changes applies meanwhile, too.
            step.feedSeconds =
                areComplete ? UInt32(clamping: Int64(times.changeSeconds) + delay) : .max
        }
        let due = expiry.due(
            in: &inventory, for: step, by: clock.stamp(at: now.monotonic), members.featureLevel,
            now: now.monotonic)
        // All these steps are in one entry, and buyers have to wait for it.
        step.limit = max(1, step.limit / UInt32(max(1, due.count)))
        for shard in due {
            let command: Command =
                shard.isSystem ? .system(.expireDue(step)) : .shard(shard, .expireDue(step))
            enqueue(command, &effects)
        }
    }

    /// The level that all members support is stored with the first entry that uses it. If nothing
    /// is being sold, this proposes an entry without an effect.
    mutating func proposeLevel(_ effects: inout Effects) {
        guard members.featureLevel > inventory.appliedLevel, members.featureLevel.isStored,
            raft.hasCommittedInTerm, proposals.count == 0
        else { return }
        enqueue(.system(.expireDue(expiryStep)), &effects)
    }
}

/// When the leader looks for due work, and which shards already have a proposed step.
struct ExpirySchedule: Sendable {
    /// Nil: look immediately.
    private var lookedAt: MonotonicTime?
    private var underWay: [ShardID] = []
    /// The log's last entry when `catchUp` last proposed commands.
    var catchUpIndex = LogIndex.zero

    func isLookDue(at now: MonotonicTime, every interval: Milliseconds) -> Bool {
        lookedAt.map { now.milliseconds(since: $0) >= interval } ?? true
    }

    /// The shards that have work due by `time` and no step in progress.
    mutating func due(
        in inventory: inout Inventory, for step: ExpireDue, by time: WallTime,
        _ level: FeatureLevel, now: MonotonicTime
    ) -> [ShardID] {
        lookedAt = now
        var due: [ShardID] = []
        for shard in inventory.shards where !underWay.contains(shard) {
            if let next = inventory.nextDue(shard, for: step, by: level), next <= time {
                due.append(shard)
            }
        }
        underWay += due
        return due
    }

    /// Called when the shard's step has been applied. If thousands of holds end together, one step
    /// is not enough, so the leader looks again immediately.
    mutating func stepped(_ shard: ShardID) {
        guard let place = underWay.firstIndex(of: shard) else { return }
        underWay.remove(at: place)
        lookedAt = nil
    }
}
