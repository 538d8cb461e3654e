import API
import NodeCore
import NodeDirectory
import Primitives
import Raft
import SystemIO

/// The backups that wait for their snapshot, on the thread that makes it.
struct WaitingBackups {
    /// What a node passes on with a client's order.
    struct Request: Sendable {
        var order: BackupOrder
        /// Everything up to here was applied when the order came, and must be in the backup.
        var appliedIndex: LogIndex
        /// What the log had beyond that, when no leader could say how much is committed; else nil.
        var tail: [Entry]?
        /// Nil: no leader has ever told this node how much is committed.
        var staleness: Milliseconds?

        /// There will be no snapshot.
        /// - Returns: the end of the backup.
        func refuse(because error: SnapshotError) -> BackupEnding {
            if case .noMemory = error {
                order.refuse(.memoryFull)
            } else {
                order.refuse(error.isFullDisk ? .storageFull : .failed)
            }
            return .failed(reason: "\(error)")
        }
    }

    private let pace: Pace
    private let finish: @Sendable (RequestID, BackupEnding) -> Void
    private var requests: [Request] = []

    /// - Parameter finish: is told the end of each backup, once, on any thread.
    init(at pace: Pace, finish: @escaping @Sendable (RequestID, BackupEnding) -> Void) {
        self.pace = pace
        self.finish = finish
    }

    var isEmpty: Bool { requests.isEmpty }

    mutating func append(_ request: Request) { requests.append(request) }

    /// What a snapshot at `position` lacks of a log without a leader, for somebody who waits; nil:
    /// nobody wants it, or a leader has been there since and has led this node elsewhere.
    func tail(behind position: LogPosition) -> [Entry]? {
        for case (let index, let tail?) in requests.map({ ($0.appliedIndex, $0.tail) })
        where index == position.index || tail.contains(where: { $0.position == position }) {
            return tail
        }
        return nil
    }

    /// Gives a new snapshot to those who wait for it. One that began before an order came may lack
    /// what was applied then: another one is on its way.
    /// - Parameter reach: of one that no leader has confirmed.
    mutating func begin(
        _ manifest: SnapshotManifest, in folder: String, reaching reach: LogReach? = nil
    ) {
        let begun = reach?.committed ?? manifest.position.index
        let ready = requests.filter { $0.appliedIndex <= begun }
        requests.removeAll { $0.appliedIndex <= begun }
        for request in ready {
            let id = request.order.id
            do {
                let source = try BackupSource(manifest, in: folder)
                try BackupThread.start(source, into: request.order.pipe, at: pace) {
                    [finish] in finish(id, $0)
                }
                request.order.begin(
                    BackupView(
                        bytes: source.archive.bytes, index: manifest.position.index,
                        committedIndex: reach?.committed, staleness: request.staleness))
            } catch {
                request.order.refuse(.failed)
                finish(id, .failed(reason: "\(error)"))
            }
        }
    }

    /// There will be no snapshot.
    mutating func refuseAll(because error: SnapshotError) {
        for request in requests { finish(request.order.id, request.refuse(because: error)) }
        requests = []
    }
}
