// Prepares the Raft log's next file (the *spare* segment) while the node is idle, and switches to
// it when the current segment is full.

package import Primitives
import Raft

/// A file that is being prepared as the next segment. It is filled with zeros in advance, because a
/// sync costs several times as much when the file grows. A partly filled file is used as it is. It
/// may also be an old segment that compaction has recycled. Its records are harmless, because each
/// checksum is seeded with its own segment's number.
enum SpareSegment {
    static let fileName = "segment.spare"

    case none
    case zeroing(FileHandle, bytes: Int)
    case ready(FileHandle)

    var file: FileHandle? {
        switch self {
        case .none: nil
        case .zeroing(let file, _), .ready(let file): file
        }
    }

    /// How much of a segment's size is written.
    func bytes(of segmentBytes: Int) -> Int {
        switch self {
        case .none: 0
        case .zeroing(_, let bytes): bytes
        case .ready: segmentBytes
        }
    }
}

/// The progress of preparing the spare segment.
package enum SpareProgress: Hashable, Sendable {
    /// Call again when idle.
    case more
    case ready
    /// The disk refused, for example because it is nearly full. The log itself keeps working, so
    /// call again later.
    case refused(DiskError)
}

extension WriteAheadLog {
    /// Takes one bounded step towards a spare segment: a write of zeros and a sync. Call this while
    /// nothing waits to be appended, until it returns `ready`.
    package mutating func prepareSpare() throws(WALError) -> SpareProgress {
        try requireRunning()
        do throws(DiskError) {
            switch spare {
            case .ready: return .ready
            case .none:
                spare = .zeroing(try Self.openSpare(in: directory, &disk), bytes: 0)
                return .more
            case .zeroing(let file, let bytes):
                let step = min(options.zeroStepBytes, options.segmentBytes - bytes)
                try disk.write(file, at: bytes, [UInt8](repeating: 0, count: step))
                try disk.sync(file)
                let isComplete = bytes + step == options.segmentBytes
                if !isComplete {
                    spare = .zeroing(file, bytes: bytes + step)
                    return .more
                }
                spare = .ready(file)
                spareRefusal = nil
                // Undo any growth that `rollOver` has allowed while the disk refused.
                segmentEnd = options.segmentBytes
                return .ready
            }
        } catch {
            giveUpSpare(error)
            return .refused(error)
        }
    }

    /// The number of bytes that `prepareSpare` still has to write.
    package var spareBytesMissing: Int {
        options.segmentBytes - spare.bytes(of: options.segmentBytes)
    }

    /// Removes the spare segment, to make space. A file that can't be removed is overwritten later.
    package mutating func dropSpare() {
        guard let file = spare.file else { return }
        spare = .none
        disk.close(file)
        try? disk.remove(path(SpareSegment.fileName))
    }

    /// Continues without a spare segment after any failure. No data is lost, because the file is
    /// not a segment yet.
    private mutating func giveUpSpare(_ error: DiskError) {
        spareRefusal = error
        dropSpare()
    }

    /// Begins a new segment, so that compaction can remove all present entries. Does nothing if it
    /// already can, or while the disk is full.
    package mutating func endSegment() throws(WALError) {
        let current = segments[segments.count - 1]
        guard !current.entries.isEmpty || !current.baseIsLive, !waitsForSpace else { return }
        try stoppingOnFailure { (log) throws(WALError) in try log.rollOver() }
    }

    /// Ends the current segment and begins the next. The current segment is synced first, so the
    /// next segment's existence proves that it is complete. If the disk refuses, the current
    /// segment grows by `preallocatedBytes` before the next attempt.
    mutating func rollOver() throws(WALError) {
        // `segmentEnd` is the size at which `rollOver` is called. Raise it, in case the disk
        // refuses this attempt. A success resets it below.
        segmentEnd = segments[segments.count - 1].end + options.preallocatedBytes
        do {
            try flush()
        } catch {
            // If the disk is full, the records stay in the buffer. The calling `sync` flushes again
            // at its end, and reports the refusal then.
            guard case .refused = error else { throw error }
            return
        }
        let ended = segments[segments.count - 1]
        let header = SegmentHeader(
            identity: identity, number: ended.number.next, base: metadata.last,
            hardState: metadata.hardState, previousEnd: ended.end, previousChecksum: lastChecksum)
        let file: FileHandle
        do {
            file = try takeSpare()
            try Self.install(header.encoded, as: header.number, file, in: directory, &disk)
        } catch {
            guard case .refused(let cause) = error else { throw error }
            return giveUpSpare(cause)
        }
        segmentEnd = options.segmentBytes
        spareRefusal = nil
        fileEnd = max(SegmentHeader.bytes, spare.bytes(of: options.segmentBytes))
        spare = .none
        segments.append(Segment(number: header.number, file: file, base: header.base))
        areCopiesBehind = true
        lastChecksum = header.checksum
        seed = LogRecord.seed(of: header.number)
        synced = SegmentHeader.bytes
    }

    private mutating func takeSpare() throws(WALError) -> FileHandle {
        if let file = spare.file { return file }
        do {
            let file = try Self.openSpare(in: directory, &disk)
            spare = .zeroing(file, bytes: 0)
            return file
        } catch {
            throw .refused(error)
        }
    }

    /// Opens the file that is renamed once it is a segment. A leftover file is overwritten.
    static func openSpare(
        in directory: String, _ disk: inout D
    ) throws(DiskError) -> FileHandle {
        let isThere = try disk.list(directory: directory).contains(SpareSegment.fileName)
        return try disk.open(
            directory + "/" + SpareSegment.fileName, mode: isThere ? .existing : .create)
    }

    /// Writes a segment's beginning into the spare file, syncs it, and only then gives the file a
    /// segment's name. So every segment has its header, whenever the power fails. If this throws
    /// `refused`, the segment doesn't exist.
    static func install(
        _ bytes: [UInt8], as number: SegmentNumber, _ spare: FileHandle, in directory: String,
        _ disk: inout D
    ) throws(WALError) {
        do {
            try disk.write(spare, at: 0, bytes + LogScan.terminator)
            try disk.sync(spare)
        } catch {
            throw .refused(error)
        }
        try retryable { () throws(DiskError) in
            try disk.rename(
                directory + "/" + SpareSegment.fileName, to: directory + "/" + number.fileName)
        }
        try onDisk { () throws(DiskError) in try disk.sync(directory: directory) }
    }

    func path(_ name: String) -> String { directory + "/" + name }
}
