package import Inventory
package import NodeCore
package import Primitives
import Raft
import SimulatedDisks
package import WriteAheadLog

/// A member of a simulated cluster: its clocks, its disk, its files, and the core that runs on it.
package final class NodeMachine {
    package let id: NodeID
    package internal(set) var configuration: NodeCoreConfiguration
    /// The members to which this node's host sends messages.
    var membership = ClusterMembership.unknown
    /// Its log before it was wiped, which other nodes may still rely on.
    var lostLog: RaftDisk?
    /// The snapshot that it offers to members that are too far behind for its log.
    var snapshot: NodeSnapshot?
    /// A snapshot on its disk that its next start installs.
    var arrivedSnapshot: NodeSnapshot?
    /// Where the log begins after `arrivedSnapshot`. It is recorded before the old log is removed,
    /// so that the next start can finish an interrupted installation.
    var installation: LogBeginning?
    /// The entry after which its log began when its process started.
    var baseAtStart = LogIndex.zero
    /// Whether a snapshot is on its way to this node.
    var awaitsSnapshot = false
    /// The state that every step reads. It is private so that the compiler sees every access, and
    /// can omit its run-time exclusivity checks.
    private struct HotState {
        var process: NodeProcess?
        var boot = 0
        var isPaused = false
        var hasIterationScheduled = false
        var clock: NodeClock
    }

    private var hot: HotState
    package internal(set) var log: NodeLog
    var store: NodeStore
    /// Whether its log's writes are synced automatically.
    package var logSyncing = NodeCluster.LogSyncing.delayed
    /// While true, the shards' files are neither written nor read.
    package var isStoreStalled = false
    /// While true, every query for cold orders (those of archived events, on disk only) fails.
    package var hasUnreadableColdOrders = false
    /// Extra time for each sync, on top of the timings.
    var syncDelayNanoseconds: UInt64 = 0
    /// Extra time for each frame that it sends.
    package var frameDelayNanoseconds: UInt64 = 0
    /// Events that arrived while it was paused, in order.
    var missed: [ScheduledEvent] = []
    /// How often the process has started.
    package var starts: Int { boot }
    /// Writes that the log's thread has taken but not yet synced. Nil while it is idle.
    var writesTaken: Int?
    /// When the log's thread will have been idle long enough for background work.
    var logIdleAt: UInt64 = 0
    var awaitsIdleTime = false
    var storeBusyUntil: UInt64 = 0
    /// This process's unanswered calls to the provider.
    package internal(set) var callsInFlight = 0
    /// Everything that the node has reported to its operator, across restarts.
    package internal(set) var events: [NodeEvent] = []
    /// Why its last process halted, until it starts again.
    package internal(set) var halted: HaltReason?
    /// Why its log ended its last process, or keeps it from starting.
    package internal(set) var logError: WALError?
    /// Whether its log is damaged, so that it can't start until it is initialised again.
    var isLogDamaged: Bool {
        if case .damaged? = logError { true } else { false }
    }
    /// Requests to this process that it has not answered yet.
    package internal(set) var unanswered: Set<RequestID> = []
    /// Transactions in all shards' files, across restarts.
    package internal(set) var transactions = 0
    private var nextCheckpoint = 0
    /// The cluster's commit index over time, by this node's monotonic clock.
    private var commits: [(at: MonotonicTime, index: LogIndex)] = []

    init(
        _ configuration: NodeCoreConfiguration, log: NodeLog, store: NodeStore, clock: NodeClock
    ) {
        id = configuration.raft.id
        self.configuration = configuration
        self.log = log
        self.store = store
        hot = HotState(clock: clock)
    }

    /// Nil while the process is down.
    var process: NodeProcess? {
        get { hot.process }
        set { hot.process = newValue }
    }
    /// Increases with each start of the process. Events for an earlier process are dropped.
    var boot: Int {
        get { hot.boot }
        set { hot.boot = newValue }
    }
    package internal(set) var isPaused: Bool {
        get { hot.isPaused }
        set { hot.isPaused = newValue }
    }
    var hasIterationScheduled: Bool {
        get { hot.hasIterationScheduled }
        set { hot.hasIterationScheduled = newValue }
    }

    package internal(set) var clock: NodeClock {
        get { hot.clock }
        set { hot.clock = newValue }
    }

    /// Identifies the life of the node's data. It increases when the node's disk is wiped.
    var incarnation: Incarnation { configuration.raft.incarnation }

    /// The input that peers get when they connect to this node.
    var connection: Input {
        .connected(configuration.raft.instance, bootstrapNode: process?.core.raft.bootstrapNode)
    }

    /// A copy of its core, or nil while the process is down.
    package var core: NodeCore? { process?.core }
    package var isUp: Bool { process != nil }

    /// How far its wall clock is ahead of the true time, drift aside.
    package var skew: Milliseconds {
        get { clock.skew }
        set { clock.skew = newValue }
    }

    package func advanceMonotonic(by span: Milliseconds) { clock.advanceMonotonic(by: span) }

    /// The contents of its shards' files after a lossless crash now, if the files are a model.
    package var files: [RowTables] {
        var store = store
        store.writePending()
        return store.files.compactMap { $0 as? RowTables }
    }

    /// Checkpoints the next shard in turn.
    func checkpointNext() {
        store.checkpoint(nextCheckpoint % store.shardCount)
        nextCheckpoint += 1
    }

    /// Records the cluster's progress, to check what this node later says about its staleness.
    func recordCommitIndex(_ index: LogIndex, at now: MonotonicTime) {
        if commits.last?.index != index { commits.append((now, index)) }
    }

    /// Returns the cluster's commit index at that time, or slightly earlier.
    func committed(by time: MonotonicTime) -> LogIndex {
        commits.last { $0.at <= time }?.index ?? .zero
    }

    /// Discards all state that belongs to the process.
    func forgetProcess() {
        process = nil
        missed = []
        isPaused = false
        hasIterationScheduled = false
        writesTaken = nil
        awaitsIdleTime = false
        snapshot = nil
        awaitsSnapshot = false
        callsInFlight = 0
        unanswered = []
        storeBusyUntil = 0
    }
}
