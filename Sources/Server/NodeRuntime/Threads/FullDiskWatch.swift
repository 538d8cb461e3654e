import SystemIO
import Telemetry

/// Tells the node when one kind of file temporarily can't be written, usually because the disk is
/// full, and when it can again. The writer retries meanwhile.
struct FullDiskWatch {
    private let file: StoredFile
    private let outbox: Mailbox<NodeMessage>
    private let metrics: StorageMetrics
    private var isTold = false

    init(_ file: StoredFile, _ outbox: Mailbox<NodeMessage>, _ metrics: StorageMetrics) {
        self.file = file
        self.outbox = outbox
        self.metrics = metrics
    }

    /// - Parameter isOutOfSpace: whether the cause is certainly a lack of space.
    mutating func writeFailed(because reason: String, isOutOfSpace: Bool = false) {
        metrics.diskRefusals[file].add()
        guard !isTold else { return }
        isTold = true
        _ = outbox.offer(.diskFull(for: file, reason: reason, isOutOfSpace: isOutOfSpace))
    }

    mutating func writeSucceeded() {
        guard isTold else { return }
        isTold = false
        _ = outbox.offer(.diskHasSpace(for: file))
    }
}
