import NodeCore
import Primitives
import SimulatedDisks

/// The time by which a cluster must have recovered. It moves back by one round for each step of
/// work that the cluster does, so a slow cluster gets the time that it needs, and a stuck one none.
///
/// A leader reads old entries from its disk, one append at a time for each follower. If a read
/// takes 300 ms and an append has room for one entry, a follower needs minutes to catch up.
struct Deadline {
    private let start: UInt64
    private let roundNanoseconds: UInt64
    /// The number of entries that were committed when the wait began. Later ones earn no time.
    private let backlog: Int
    /// The shortest that each node's log has been during the wait.
    private var shortestLogs: [Int]
    /// The most entries that any one node has copied. Nodes copy side by side.
    private var copied = 0
    /// The steps in which the leader has ended holds, or archived or purged rows, during the wait.
    var cleanupSteps = 0
    /// The time that each term has added through `allowAnotherWait`.
    private var waits: [Term: UInt64] = [:]
    private static let waitsMax = 3

    /// - Parameter start: the deadline for a cluster that does no such work.
    init(_ start: UInt64, roundNanoseconds: UInt64, backlog: Int, logLengths: [Int]) {
        self.start = start
        self.roundNanoseconds = roundNanoseconds
        self.backlog = backlog
        shortestLogs = logLengths
    }

    var end: UInt64 {
        start + UInt64(copied + cleanupSteps) * roundNanoseconds + waits.values.reduce(0, +)
    }

    /// A leader that can't commit before a follower's snapshot has arrived may step down first.
    /// Nodes in doubt then begin their wait again, because they have had a leader.
    mutating func allowAnotherWait(of span: Milliseconds, after term: Term) {
        if waits.count < Self.waitsMax { waits[term] = UInt64(span.rawValue) * 1_000_000 }
    }

    mutating func followCatchUp(_ logLengths: [Int]) {
        for (slot, length) in logLengths.enumerated() {
            shortestLogs[slot] = min(shortestLogs[slot], length)
            copied = max(copied, min(length, backlog) - shortestLogs[slot])
        }
    }
}

extension Scenario {
    /// How long it may take without faults to get one entry onto a follower's disk. The leader
    /// waits for a heartbeat, and reads the entry. The follower finishes one sync and makes
    /// another. If the network cuts the entry off, all that is repeated.
    var roundNanoseconds: UInt64 {
        let heartbeat = Int(NodeCoreConfiguration.tick.rawValue) * limits.heartbeatTicks * 1_000
        let transfer =
            3 * timings.logSyncMicroseconds.upperBound + 2 * timings.linkMicroseconds.upperBound
        let attempt = UInt64(heartbeat + transfer) * 1_000 + timings.iterationNanoseconds
        return attempt * 1_000 / UInt64(1_000 - timings.shortenedPermille)
    }
}

extension NodeCluster {
    /// The number of entries on each node's disk.
    var logLengths: [Int] { machines.map(\.log.durable.entries.count) }
}
