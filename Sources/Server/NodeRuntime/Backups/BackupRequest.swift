package import API
import NodeCore
import Primitives
import SystemIO

/// A client's request for a backup, passed from its request handler to the threads that create the
/// backup. The handler gets one update, which says that the backup begins or is refused. The
/// archive's bytes then go through the pipe.
package struct BackupRequest: Sendable {
    let id: RequestID
    /// Set if the client wants a page of the log instead of an archive.
    let query: LogQuery?
    let pipe: BytePipe
    fileprivate let updates: Mailbox<BackupUpdate>

    /// Tells the request handler that the archive follows in the pipe.
    func begin(_ view: BackupView) { notify(.archive(view)) }

    func send(log page: [UInt8]) { notify(.log(page)) }

    /// Tells the request handler that there will be no backup.
    package func refuse(_ refusal: BackupRefusal) { notify(.refused(refusal)) }

    private func notify(_ beginning: BackupUpdate.Beginning) {
        _ = updates.offer(BackupUpdate(backup: self, beginning: beginning))
    }
}

/// A backup's status, for its request handler.
struct BackupUpdate: Sendable {
    enum Beginning {
        case archive(BackupView)
        case log([UInt8])
        case refused(BackupRefusal)
    }

    var backup: BackupRequest
    var beginning: Beginning
}

/// The backups that the clients of one request handler wait for.
struct AwaitedBackups {
    /// The limit on requests without an update. It is generous, because the node enforces the real
    /// limit on backups (`ActiveBackups`).
    private static let awaitedMax = 64
    /// The buffer for a slow client.
    private static let pipeBytesMax = 512 * 1_024

    private let wakeup: Wakeup
    private let updates: Mailbox<BackupUpdate>
    private var awaitedCount = 0

    /// - Parameter wakeup: wakes the request handler's loop.
    init(wakeup: Wakeup) {
        self.wakeup = wakeup
        updates = Mailbox(capacity: Self.awaitedMax, wakeup: wakeup)
    }

    /// Creates the request for a backup. Returns nil if the request handler has no space for
    /// another.
    mutating func makeRequest(_ id: RequestID, _ query: LogQuery? = nil) -> BackupRequest? {
        guard awaitedCount < Self.awaitedMax, let pipe = pipe() else { return nil }
        awaitedCount += 1
        return BackupRequest(id: id, query: query, pipe: pipe, updates: updates)
    }

    /// Returns nil if the process has no descriptor left.
    func pipe() -> BytePipe? {
        try? BytePipe(bytesMax: Self.pipeBytesMax, receiver: wakeup)
    }

    /// The updates since the last call.
    mutating func takeUpdates() -> [BackupUpdate] {
        guard awaitedCount > 0 else { return [] }
        var batch: [BackupUpdate] = []
        updates.drain(into: &batch)
        awaitedCount -= batch.count
        return batch
    }
}
