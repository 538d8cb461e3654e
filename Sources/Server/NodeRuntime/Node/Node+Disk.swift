import NodeCore
import Telemetry

/// How a node reacts to a full disk. It keeps running, reports the impairment, and refuses requests
/// for a *flush*, which wait until all changed rows are in the shards' files.
extension Node {
    // MARK: a temporarily full disk

    /// Records that the disk rejects writes to a file. The writer retries, and the node keeps
    /// running.
    func diskDidRejectWrites(for file: StoredFile, _ reason: String, isOutOfSpace: Bool) {
        filesWithoutSpace.insert(file)
        logger.error(
            "the disk rejects writes; retrying",
            ["file": "\(file.text)", "reason": "\(reason)"])
        // Tell the core that nothing is free, so that it accepts no more entries. The file system
        // may still report free space, as under a quota.
        if file == .log, isOutOfSpace { handle(.freeSpace(bytes: 0)) }
        if !canFlush { refuseFlushes(.storageFull) }
        reportImpairments()
    }

    func diskDidAcceptWrites(for file: StoredFile) {
        filesWithoutSpace.remove(file)
        logger.info("the disk accepts writes again", ["file": "\(file.text)"])
        reportImpairments()
    }

    func recordFreeSpace(_ bytes: Int) {
        // While the log can't be written, the core must keep the 0 that was reported above.
        guard !filesWithoutSpace.contains(.log) else { return }
        handle(.freeSpace(bytes: bytes))
    }

    /// Whether changed rows can reach the shards' files. A stuck log prevents that too, because a
    /// row is written only after its entry is in the log.
    private var canFlush: Bool {
        !filesWithoutSpace.contains(.log) && !filesWithoutSpace.contains(.shards)
    }

    /// Tells the core what doesn't work. A failure to preallocate the log's next file doesn't
    /// count, because the log can work without that.
    func reportImpairments() {
        var impairments: [Impairment] = []
        if !canFlush { impairments.append(.diskFull) }
        if metrics.storage.filesDamaged.value > 0 { impairments.append(.filesDamaged) }
        handle(.impaired(impairments))
    }

    // MARK: waiting requests

    /// Keeps a flush request until the rows are written. On a full disk, refuses it at once.
    func awaitFlush(_ request: RequestID) {
        flushes.append(request)
        if !canFlush { refuseFlushes(.storageFull) }
    }

    func refuseFlushes(_ reason: Unavailability) {
        for request in flushes { refuse(request, reason) }
        flushes = []
    }

    func refuse(_ request: RequestID, _ reason: Unavailability) {
        handler(of: request)?.receiveReply(
            Reply(id: request, answer: .unavailable(reason), freshAsOf: nil))
    }

    /// Tells all waiting clients that this node will no longer answer.
    func abandonClients() {
        for handler in handlers {
            handler.abandon()
            handler.flush()
        }
    }
}
