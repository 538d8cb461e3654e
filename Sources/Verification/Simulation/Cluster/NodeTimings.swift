package import Primitives

/// How long things take in a simulated cluster, and how often they go wrong. Spans are drawn
/// evenly from their ranges, in microseconds.
package struct NodeTimings: Hashable, Sendable {
    /// How long a host waits for inputs before it turns all the same: a real one less, but idle
    /// turns cost the most of a simulation.
    package var turnNanoseconds: UInt64 = 30_000_000
    /// From an input to the turn that follows it; more inputs may come meanwhile.
    package var batchMicroseconds = 0...0
    package var linkMicroseconds = 100...400
    package var logSyncMicroseconds = 200...1_000
    package var storeMicroseconds = 1_000...5_000
    /// How often one shard's file is checkpointed, in turn; nil: when the test says so.
    package var checkpointInterval: Milliseconds?
    /// Above it a log loses its oldest entries; nil: no log does.
    package var logBytesMax: Int?
    /// From the offer of a snapshot to its arrival.
    package var snapshotMicroseconds = 50_000...2_000_000
    /// Of a thousand checkpoints so many find that the node's snapshot has been thrown away.
    package var snapshotsLostPermille = 50
    package var providerMicroseconds = 2_000...20_000
    /// How long the shell waits for the provider before it answers `unknown`.
    package var providerTimeout = Milliseconds(3_000)
    /// Of a thousand messages between nodes: lost, and delivered twice.
    package var lostPermille = 0
    package var repeatedPermille = 0
    /// Of a thousand appends so many lose their last entries: as a leader with a lower limit would
    /// have sent them.
    package var shortenedPermille = 0
    /// Of a thousand calls to the provider: lost on the way there, and on the way back.
    package var callsLostPermille = 0
    package var answersLostPermille = 0
    /// Of a thousand that are lost on the way there, so many are only late, and done after all.
    package var lateCallsPermille = 0
    /// Whether the other nodes notice when a process is killed or a link is cut.
    package var reportsDisconnections = false
    package init() {}
}

extension NodeCluster {
    /// When a log's writes become durable.
    package enum LogSyncing: Sendable {
        /// All that waits is safe after a while.
        case delayed
        /// Writes are safe when the test says so.
        case manual
    }
}
