import API
import NodeCore
import NodeDirectory
import Primitives
import Raft
import SystemIO

/// The backups that wait for their snapshot, on the thread that makes it.
///
/// A node without a leader can't know which of its last entries are committed, so its backup
/// includes them all. For example, if it has applied entry 100 and its log ends at 105, the
/// request's `tail` has 101 to 105. `SnapshotThread` applies them to the snapshot.
struct WaitingBackups {
    /// A client's request, with the node's state at that moment.
    struct Request: Sendable {
        var backup: BackupRequest
        /// The applied index when the request arrived. The backup must include it.
        var appliedIndex: LogIndex
        /// The log's entries after that index. Nil if a leader has confirmed that the node is up to
        /// date.
        var tail: [Entry]?
        /// The time since a leader last confirmed that. Nil if no leader ever has.
        var staleness: Milliseconds?

        /// Refuses the request, because there will be no snapshot.
        /// - Returns: the backup's result.
        func refuse(because error: SnapshotError) -> BackupResult {
            if case .noMemory = error {
                backup.refuse(.memoryFull)
            } else {
                backup.refuse(error.isFullDisk ? .storageFull : .failed)
            }
            return .failed(reason: "\(error)")
        }
    }

    private let pace: Pacer
    private let finish: @Sendable (RequestID, BackupResult) -> Void
    private var requests: [Request] = []

    /// - Parameter finish: called once with each backup's result, on any thread.
    init(at pace: Pacer, finish: @escaping @Sendable (RequestID, BackupResult) -> Void) {
        self.pace = pace
        self.finish = finish
    }

    var isEmpty: Bool { requests.isEmpty }

    mutating func append(_ request: Request) { requests.append(request) }

    /// Returns the tail to apply to a snapshot at `position`. A tail fits if it begins right after
    /// that position, or contains it. Nil if no request has such a tail, as when a new leader has
    /// replaced those entries.
    func tail(behind position: LogPosition) -> [Entry]? {
        for case (let index, let tail?) in requests.map({ ($0.appliedIndex, $0.tail) })
        where index == position.index || tail.contains(where: { $0.position == position }) {
            return tail
        }
        return nil
    }

    /// Passes a new snapshot to the waiting backups. A snapshot that began before a request arrived
    /// may be too old for it, in which case another snapshot is on its way.
    /// - Parameter reach: set if a tail was applied to the snapshot.
    mutating func begin(
        _ manifest: SnapshotManifest, in folder: String, reaching reach: LogReach? = nil
    ) {
        // `reach.committed` is where the snapshot was before the unconfirmed entries were applied.
        let snapshotIndex = reach?.committed ?? manifest.position.index
        let ready = requests.filter { $0.appliedIndex <= snapshotIndex }
        requests.removeAll { $0.appliedIndex <= snapshotIndex }
        for request in ready {
            let id = request.backup.id
            do {
                let source = try BackupSource(manifest, in: folder)
                try BackupThread.start(source, into: request.backup.pipe, at: pace) {
                    [finish] in finish(id, $0)
                }
                request.backup.begin(
                    BackupView(
                        bytes: source.archive.bytes, index: manifest.position.index,
                        committedIndex: reach?.committed, staleness: request.staleness))
            } catch {
                request.backup.refuse(.failed)
                finish(id, .failed(reason: "\(error)"))
            }
        }
    }

    /// Refuses all requests, because there will be no snapshot.
    mutating func refuseAll(because error: SnapshotError) {
        for request in requests { finish(request.backup.id, request.refuse(because: error)) }
        requests = []
    }
}
