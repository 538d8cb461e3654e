import Inventory
import Primitives
import Raft

// Work that a leader proposes on its own when it is due.
extension NodeCore {
    mutating func proposeExpiries(_ effects: inout Effects) {
        guard let clock = clocks.log, raft.hasCommittedInTerm, space.ofCluster != .exhausted
        else { return }
        var step = configuration.expiryStep
        if members.featureLevel.keepsFeed {
            let age = configuration.feedAge + clocks.feedDelay(at: now.monotonic)
            step.feedSeconds = UInt32(clamping: age.rawValue / 1_000)
        }
        let due = expiry.due(
            in: &inventory, for: step, by: clock.stamp(at: now.monotonic), members.featureLevel,
            now: now.monotonic, every: configuration.expiryInterval)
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
        enqueue(.system(.expireDue(configuration.expiryStep)), &effects)
    }
}

/// When the leader looks for due work, and which shards already have a proposed step.
struct ExpirySchedule: Sendable {
    /// Nil: look immediately.
    private var lookedAt: MonotonicTime?
    private var underWay: [ShardID] = []

    /// The shards that have work due by `time` and no step in progress.
    mutating func due(
        in inventory: inout Inventory, for step: ExpireDue, by time: WallTime,
        _ level: FeatureLevel, now: MonotonicTime, every interval: Milliseconds
    ) -> [ShardID] {
        if let lookedAt, now.milliseconds(since: lookedAt) < interval { return [] }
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
