import API
import NodeCore
import NodeDirectory
import Primitives
import Raft
import SystemIO

/// The backups that wait for their snapshot, on the thread that makes it.
struct WaitingBackups {
    /// A client's request, with the node's state at that moment.
    struct Request: Sendable {
        var backup: BackupRequest
        /// The applied index when the request arrived. The backup must include it.
        var appliedIndex: LogIndex
        /// The log beyond that index, if no leader could confirm the commit index. Otherwise nil.
        var tail: [Entry]?
        /// Nil if no leader has ever told this node the commit index.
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

    /// The entries after `position` that a waiting backup needs, because no leader has confirmed
    /// its state. Nil if no backup needs them, or a leader has since changed this node's log.
    func tail(behind position: LogPosition) -> [Entry]? {
        for case (let index, let tail?) in requests.map({ ($0.appliedIndex, $0.tail) })
        where index == position.index || tail.contains(where: { $0.position == position }) {
            return tail
        }
        return nil
    }

    /// Passes a new snapshot to the waiting backups. A snapshot that began before a request arrived
    /// may be too old for it, in which case another snapshot is on its way.
    /// - Parameter reach: set for a snapshot that no leader has confirmed.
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
