import Inventory
import Primitives
import Raft

// How the leader admits people from waiting rooms.
extension NodeCore {
    /// Each step says how many people the cluster can serve. Everything else is decided when the
    /// step is applied.
    mutating func proposeAdmissions(_ effects: inout Effects) {
        guard isLeading, features.admission.isDue(at: now.monotonic), let clock = clocks.log,
            raft.hasCommittedInTerm, members.featureLevel.hasWaitingRooms,
            space.ofCluster != .exhausted
        else { return }
        let due = inventory.dueAdmissions(
            at: clock.stamp(at: now.monotonic), percent: sparePercent, by: members.featureLevel)
        for command in due { enqueue(command, &effects) }
    }

    /// The percentage of the usual admission rate that the cluster can serve. It falls as more
    /// requests wait, so fewer people are admitted before any request has to be refused. At a
    /// constant rate, the number of waiting requests is proportional to their latency (Little's
    /// law), so this also reacts to slow disks and networks.
    private var sparePercent: UInt32 {
        let waiting = queueDepth - proposals.backgroundCount
        let requests = waiting * 100 / max(1, configuration.queueDepthMax / 4)
        let rows = writeBehind.backlogRows * 100 / max(1, configuration.writeBehindRowsMax)
        return UInt32(100 - min(100, max(requests, rows)))
    }
}

/// When the leader checks whom to admit next.
struct AdmissionSchedule: Sendable {
    static let interval = Milliseconds(250)
    /// Nil: check immediately.
    private var lookedAt: MonotonicTime?

    mutating func isDue(at now: MonotonicTime) -> Bool {
        if let lookedAt, now.milliseconds(since: lookedAt) < Self.interval { return false }
        lookedAt = now
        return true
    }
}
