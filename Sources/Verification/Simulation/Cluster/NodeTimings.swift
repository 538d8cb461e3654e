package import Primitives

/// How long things take in a simulated cluster, and how often they go wrong. Durations are drawn
/// uniformly from their ranges, in microseconds.
///
/// A host is the code around a node's core, and an iteration is one pass of its event loop. A
/// permille is a chance in 1,000.
package struct NodeTimings: Hashable, Sendable {
    /// How long a host waits for input before it runs an iteration anyway. A real host waits less,
    /// but idle iterations are the largest cost of a simulation.
    package var iterationNanoseconds: UInt64 = 30_000_000
    /// The delay between an input and the next iteration. More inputs may arrive meanwhile.
    package var batchMicroseconds = 0...0
    package var linkMicroseconds = 100...400
    package var logSyncMicroseconds = 200...1_000
    package var storeMicroseconds = 1_000...5_000
    /// How often the next shard's file is checkpointed. If nil, the test decides.
    package var checkpointInterval: Milliseconds?
    /// The size above which a log is compacted. Nil means no limit.
    package var logBytesMax: Int?
    /// The delay between a snapshot's offer and its arrival.
    package var snapshotMicroseconds = 50_000...2_000_000
    /// The chance that a checkpoint finds the node's snapshot discarded.
    package var snapshotsLostPermille = 50
    package var providerMicroseconds = 2_000...20_000
    /// How long a host waits for the provider before it reports the result as `unknown`.
    package var providerTimeout = Milliseconds(3_000)
    /// The chances that a message between nodes is lost, or delivered twice.
    package var lostPermille = 0
    package var repeatedPermille = 0
    /// The chance that an append loses its last entries, as if the leader had a lower limit.
    package var shortenedPermille = 0
    /// The chances that a call to the provider is lost, or that its answer is.
    package var callsLostPermille = 0
    package var answersLostPermille = 0
    /// The chance that a lost call is only late, and takes effect after all.
    package var lateCallsPermille = 0
    /// Whether the other nodes notice when a process is killed or a link is cut.
    package var reportsDisconnections = false
    package init() {}
}

extension NodeCluster {
    /// When a log's writes become durable.
    package enum LogSyncing: Sendable {
        /// All pending writes become durable after a delay.
        case delayed
        /// Writes become durable when the test says so.
        case manual
    }
}
