// Creates the Raft log's directory and first file, or opens an existing log at startup. The log's
// files are called segments, and `LogRecovery` does the work of reading them.

package import Primitives
package import Raft

extension WriteAheadLog {
    /// Makes the directory and an empty log in it, when a node is initialised. `open` never creates
    /// a log, because a node that has lost its log must not vote as if it were new. If this is
    /// interrupted, it leaves no log and may be called again.
    package static func create(
        disk: inout D, directory: String, identity: NodeIdentity
    ) throws(WALError) {
        let names = try onDisk { () throws(DiskError) in
            try disk.makeDirectory(directory)
            try disk.sync(directory: parent(of: directory))
            return try disk.list(directory: directory)
        }
        guard !names.contains(where: { SegmentNumber(fileName: $0) != nil }) else {
            throw .exists
        }
        let header = SegmentHeader(
            identity: identity, number: .first, base: .zero, hardState: .initial,
            previousEnd: 0, previousChecksum: 0)
        disk.close(try install(header.encoded, as: .first, in: directory, &disk))
    }

    /// Makes a segment of these bytes in the directory of a log that is not open.
    static func install(
        _ bytes: [UInt8], as number: SegmentNumber, in directory: String, _ disk: inout D
    ) throws(WALError) -> FileHandle {
        try removeSpare(in: directory, &disk)
        let file = try onDisk { () throws(DiskError) in try openSpare(in: directory, &disk) }
        do {
            try install(bytes, as: number, file, in: directory, &disk)
            return file
        } catch {
            disk.close(file)
            throw error
        }
    }

    /// Removes the spare segment of a log that is not open, because startup may need the space.
    package static func removeSpare(in directory: String, _ disk: inout D) throws(WALError) {
        HardStateCopies.removeFormerSpare(in: directory, on: &disk)
        try onDisk { () throws(DiskError) in
            guard try disk.list(directory: directory).contains(SpareSegment.fileName) else {
                return
            }
            try disk.remove(directory + "/" + SpareSegment.fileName)
        }
    }

    /// Whether both copies of the term and vote are damaged or missing. `open` writes them again.
    package static func hasLostVotes(
        in directory: String, of identity: NodeIdentity, on disk: D
    ) -> Bool {
        var disk = disk
        return HardStateCopies.areLost(in: directory, of: identity, on: &disk)
    }

    /// Reads the log, drops a torn tail, and makes the rest durable. A process that was killed, or
    /// whose sync failed, may have left it only in the page cache. Damage and mismatches are found
    /// before anything is changed. You may call this again after any error.
    /// - Parameters:
    ///   - disk: the log owns it from then on.
    ///   - committed: entries up to here are known to be committed, as the shards' files state.
    ///   - old: files that are skipped and removed.
    package static func open(
        disk: inout D, directory: String, identity: NodeIdentity, options: WALOptions,
        committed: LogIndex, without old: DispensableFiles? = nil
    ) throws(WALError) -> (log: WriteAheadLog, restored: RestoredLog) {
        var recovery = LogRecovery(disk: disk, directory: directory, identity: identity)
        defer { disk = recovery.disk }
        var found: [LogRecovery<D>.OpenSegment] = []
        do throws(WALError) {
            try recovery.findSegments(after: old?.last, into: &found)
            var scan = LogScan(oldest: found[0].header)
            let newest = try recovery.scan(found, into: &scan)
            var copy = HardStateCopies.newest(in: directory, of: identity, on: &recovery.disk)
            // A planted bug, which only the simulator can switch on.
            plant(.termLostWithLog) { copy?.hardState = scan.metadata.hardState }
            try copy?.requireNoSegment(after: newest.header.number)
            try scan.requireReaching(committed, copy)
            // Files may be skipped only if the shards' files have the changes of all their entries.
            if let old, scan.metadata.base.index > old.durable {
                throw .damaged(found[0].header.number, offset: 0, .previousSegmentMissing)
            }
            let marks = try recovery.marks(of: scan, copy)
            let fileEnd = try recovery.makeDurable(newest, of: &scan, marks)
            var log = WriteAheadLog(
                disk: recovery.disk, directory: directory, identity: identity, options: options,
                metadata: scan.metadata, segments: scan.segments, lastChecksum: scan.lastChecksum,
                fileEnd: fileEnd)
            defer { recovery.disk = log.disk }
            var restored = try log.restored(committed: committed)
            var settledAt = copy?.isCurrent == true ? copy?.membersSettledAt ?? .zero : .zero
            // A log that has lost nothing has all changes of the members.
            if marks.doubtTerm == nil, settledAt == .zero { settledAt = log.metadata.last }
            log.copies.membersSettledAt = settledAt
            restored.hasAllMemberChanges = settledAt != .zero && settledAt <= log.metadata.last
            try log.openCopies(adopting: scan.metadata.newerHardState(in: copy))
            restored.hardState = log.metadata.hardState
            restored.marks = marks
            return (log, restored)
        } catch {
            for segment in found { recovery.disk.close(segment.file) }
            throw error
        }
    }

    /// The state that Raft starts from: the newest entries, and all those not known to be
    /// committed.
    private mutating func restored(committed: LogIndex) throws(WALError) -> RestoredLog {
        var start = metadata.last.index.next
        // Go back from the log's end until the size limit is reached. Uncommitted entries are taken
        // even beyond it.
        var bytesLeft = options.tailBytesMax
        scan: for segment in segments.reversed() {
            for location in segment.entries.reversed() {
                bytesLeft -= Int(location.dataBytes)
                guard bytesLeft >= 0 || start > committed.next else { break scan }
                start = start.previous
            }
        }
        return RestoredLog(
            hardState: metadata.hardState, terms: metadata.terms,
            tail: try read(from: start, bytesMax: .max), committed: committed)
    }

    private static func parent(of directory: String) -> String {
        guard let slash = directory.lastIndex(of: "/") else { return "." }
        return slash == directory.startIndex ? "/" : String(directory[..<slash])
    }
}

/// The oldest files of a log, up to one that can't be read. Startup may skip them if the shards'
/// SQLite files durably have the changes of all their entries.
package struct DispensableFiles: Hashable, Sendable {
    /// The file that can't be read.
    package var last: SegmentNumber
    /// The last entry whose changes are durable in the shards' files.
    package var durable: LogIndex
    package init(last: SegmentNumber, durable: LogIndex) {
        self.last = last
        self.durable = durable
    }
}

/// Runs a step that changes nothing if it fails. Throws `refused` when it may succeed later, else
/// `disk`.
func retryable<Result>(
    _ body: () throws(DiskError) -> Result
) throws(WALError) -> Result {
    do {
        return try body()
    } catch {
        throw error.isTransient ? .refused(error) : .disk(error)
    }
}

/// Runs a step that leaves an unknown state if it fails. Throws `disk`.
func onDisk<Result>(
    _ body: () throws(DiskError) -> Result
) throws(WALError) -> Result {
    do {
        return try body()
    } catch {
        throw .disk(error)
    }
}
