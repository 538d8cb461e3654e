import NodeCore
import Telemetry

extension Node {
    // MARK: a temporarily full disk

    /// The writer retries, and the node keeps running.
    func noteFullDisk(for file: StoredFile, _ reason: String, isOutOfRoom: Bool) {
        filesWithoutRoom.insert(file)
        logger.error(
            "the disk rejects writes; retrying",
            ["file": "\(file.text)", "reason": "\(reason)"])
        // Entries need room in the log, whatever the file system says is free.
        if file == .log, isOutOfRoom { handle(.freeSpace(bytes: 0)) }
        if !canFlush { refuseFlushes(.storageFull) }
        tellImpairments()
    }

    func noteRoom(for file: StoredFile) {
        filesWithoutRoom.remove(file)
        logger.info("the disk accepts writes again", ["file": "\(file.text)"])
        tellImpairments()
    }

    func noteFreeSpace(_ bytes: Int) {
        guard !filesWithoutRoom.contains(.log) else { return }
        handle(.freeSpace(bytes: bytes))
    }

    /// Rows are written to the files only after their entries are in the log.
    private var canFlush: Bool {
        !filesWithoutRoom.contains(.log) && !filesWithoutRoom.contains(.shards)
    }

    /// The log can work without its spare file.
    func tellImpairments() {
        var impairments: [Impairment] = []
        if !canFlush { impairments.append(.diskFull) }
        if metrics.storage.filesDamaged.value > 0 { impairments.append(.filesDamaged) }
        handle(.impaired(impairments))
    }

    // MARK: waiting requests

    /// A flush never waits on a full disk.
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
