package import Primitives
package import Raft

// Raft's log on disk. Every acknowledged write depends on this file's promise: once `sync` has
// returned, everything that was appended before it survives a power failure.
//
// The log is a series of files, called segments, of 64 MiB by default. Entries, votes and
// truncations are all records in one stream (`LogRecord`). A truncation erases nothing, but says
// which earlier entries no longer count. So a batch takes one write and one sync whatever it
// contains, and its records never replace any that were reported as durable.
//
// A failed write or sync stops the log for good, and the node ends. After a failed sync, the kernel
// may still show the data while treating it as written. The next sync then succeeds without writing
// it (Rebello et al., ATC 2020), so a retry would acknowledge data that isn't on disk.
//
// A write that the disk refuses because it is full is different, because nothing is lost. The
// records stay in the buffer, and the next `sync` writes the same bytes to the same place.

/// One thread owns the log, and its calls block. They throw `refused` if the disk is full, and
/// `stopped` after an earlier failure.
package struct WriteAheadLog<D: Disk> {
    package internal(set) var disk: D
    let directory: String
    let identity: NodeIdentity
    let options: WALOptions

    var metadata: LogMetadata
    /// Oldest first, never empty; records go to the last.
    var segments: [Segment]
    var spare = SpareSegment.none

    /// The seed for the checksums of the current segment's records.
    var seed: UInt32
    /// The checksum of the newest record, or of the header if there is none. The next record
    /// repeats it.
    var lastChecksum: UInt32
    /// The offset up to which the current segment is durable.
    var synced: Int
    /// Where the current segment's file ends, including the zeros after its records. Syncing
    /// records beyond that costs several times as much, because the file grows.
    var fileEnd: Int
    /// Records not yet written; they end at the current segment's `end`.
    private var buffer = ByteWriter()
    /// Whether the newest record is a *mark*, which only states that all records before it were
    /// synced.
    private var isMarked = false
    /// Why there is no next segment yet, if the disk has refused one.
    package internal(set) var spareRefusal: DiskError?
    /// The size limit of the current segment, at which the next one begins. That is the configured
    /// size, or more while the disk refuses the next segment.
    var segmentEnd: Int
    private var pending: [LogWrite] = []
    private var lastWrite = WriteID.zero
    /// Raft's notes on whether this log may have lost entries. They are files (`DoubtFiles.swift`),
    /// and unrelated to mark records. They are stored once the buffered records are synced.
    private var pendingDoubtMarks: DoubtMarks?
    var copies = HardStateCopies()
    /// Whether the log has a term, a vote, a truncation, a segment or members that the copies lack.
    var areCopiesBehind = false
    private var failure: DiskError?

    /// A log whose last segment is durable up to its end, in a file of `fileEnd` bytes.
    init(
        disk: D, directory: String, identity: NodeIdentity, options: WALOptions,
        metadata: LogMetadata, segments: [Segment], lastChecksum: UInt32, fileEnd: Int
    ) {
        invariant(!segments.isEmpty, "a log without segments")
        self.disk = disk
        self.directory = directory
        self.identity = identity
        self.options = options
        self.metadata = metadata
        self.segments = segments
        self.lastChecksum = lastChecksum
        self.fileEnd = fileEnd
        segmentEnd = options.segmentBytes
        seed = LogRecord.seed(of: segments[segments.count - 1].number)
        synced = segments[segments.count - 1].end
    }

    /// The last entry that `sync` has taken.
    package var last: LogPosition { metadata.last }
    /// The position before the oldest entry.
    package var base: LogPosition { metadata.base }
    /// The total size of all segments.
    package var bytes: Int { segments.reduce(0) { $0 + $1.end } }
    var newestSegment: SegmentNumber { segments[segments.count - 1].number }
    /// The number of files with records.
    package var segmentCount: Int { segments.count }

    /// The size of each segment, oldest first.
    package var segmentBytes: [(number: SegmentNumber, bytes: Int)] {
        segments.map { ($0.number, $0.end) }
    }

    /// Queues a write for the next `sync`. Ids must increase.
    package mutating func append(_ write: LogWrite) {
        invariant(
            write.id > lastWrite, "INV-20: write \(write.id) after \(lastWrite): ids must rise")
        lastWrite = write.id
        pending.append(write)
    }

    /// Writes everything that was appended and makes it durable. That takes one write and one sync,
    /// unless a segment or a term ends. After `refused`, call it again until it succeeds.
    package mutating func sync() throws(WALError) -> DurabilityReport {
        try stoppingOnFailure { (log) throws(WALError) in
            // A segment grows this large only while the disk refuses the next one. It must not grow
            // further, so the write is refused too.
            if log.segments[log.segments.count - 1].end > WALOptions.segmentBytesMax {
                try log.rollOver()
                if let refusal = log.spareRefusal { throw .refused(refusal) }
            }
            for write in log.pending { try log.encode(write) }
            log.pending.removeAll(keepingCapacity: true)
            try log.flush()
            if log.areCopiesBehind {
                try log.copies.store(
                    log.metadata, in: log.newestSegment, of: log.identity, on: &log.disk)
                log.areCopiesBehind = false
            }
            try log.storeDoubtMarks()
        }
        return DurabilityReport(syncedUpTo: lastWrite)
    }

    /// The last step of a startup, after which the log and both copies agree.
    /// - Parameter lost: the term and vote that only a copy has.
    mutating func openCopies(adopting lost: HardState?) throws(WALError) {
        if let lost {
            try encode(lost)
            try flush()
        }
        try copies.open(metadata, in: newestSegment, of: identity, in: directory, on: &disk)
        areCopiesBehind = false
    }

    /// Appends and syncs a record that states that everything before it is synced, unless the
    /// newest record already does. Call this when idle. Without the mark, startup would mistake
    /// damage to the newest batch for a write that a crash cut short (see `LogScan`).
    package mutating func appendIdleMark() throws(WALError) {
        // A mark that the disk has refused is still in the buffer, and is written again.
        let isMarkDurable = isMarked && buffer.count == 0
        guard pending.isEmpty, !waitsForSpace, !isMarkDurable else { return }
        try stoppingOnFailure { (log) throws(WALError) in
            if !log.isMarked { try log.encode(.mark, bodyBytes: 0) { _ in } }
            try log.flush()
        }
    }

    /// Closes the files. Writes that were appended but not synced are lost.
    package consuming func close() {
        for segment in segments { disk.close(segment.file) }
        if let file = spare.file { disk.close(file) }
        copies.close(on: &disk)
    }

    /// Runs a step that writes to the disk, and stops the log for good if the disk fails.
    mutating func stoppingOnFailure<Result>(
        _ body: (inout Self) throws(WALError) -> Result
    ) throws(WALError) -> Result {
        try requireRunning()
        do {
            return try body(&self)
        } catch {
            guard case .disk(let cause) = error else { throw error }
            if Mutant.failedWriteRetried.isPlanted {
                if let done = try? body(&self) { return done }
            }
            failure = cause
            throw error
        }
    }

    /// Whether records other than a mark wait because the disk has no space for them.
    var waitsForSpace: Bool { buffer.count > 0 && !isMarked }

    func requireRunning() throws(WALError) {
        if let failure { throw .stopped(failure) }
    }

    /// Writes the buffered records and syncs them.
    mutating func flush() throws(WALError) {
        guard buffer.count > 0 else { return }
        let current = segments[segments.count - 1]
        let start = current.end - buffer.count
        // Eight zero bytes show startup where the log ends. The next batch overwrites them.
        buffer.raw(LogScan.terminator)
        do {
            try disk.write(current.file, at: start, buffer.bytes)
        } catch {
            buffer.removeLast(LogScan.terminator.count)
            guard error.isTransient else { throw .disk(error) }
            // Give up the spare segment to make space for the records.
            guard spare.file != nil else { throw .refused(error) }
            dropSpare()
            return try flush()
        }
        buffer.removeAll()
        if current.end + LogScan.terminator.count > fileEnd { preallocate(behind: current) }
        var mustSync = true
        // A planted bug, which only the simulator can switch on.
        plant(.logNotSynced) { mustSync = false }
        if mustSync { try onDisk { () throws(DiskError) in try disk.sync(current.file) } }
        synced = current.end
    }

    /// Stores the doubt marks. A full disk must not stop the log for their sake, so the next sync
    /// then tries again.
    private mutating func storeDoubtMarks() throws(WALError) {
        guard let marks = pendingDoubtMarks else { return }
        do {
            try marks.store(in: directory, on: &disk)
            pendingDoubtMarks = nil
        } catch {
            guard error.isTransient else { throw .disk(error) }
        }
    }

    /// Writes zeros after the records, to be synced with them. If the disk refuses, the file grows
    /// with each batch until its records reach `fileEnd`, where this is tried again.
    private mutating func preallocate(behind current: Segment) {
        fileEnd = max(
            current.end, min(current.end + options.preallocatedBytes, options.segmentBytes))
        guard fileEnd > current.end else { return }
        let zeros = [UInt8](repeating: 0, count: fileEnd - current.end)
        try? disk.write(current.file, at: current.end, zeros)
    }

    private mutating func encode(_ write: LogWrite) throws(WALError) {
        if let state = write.hardState { try encode(state) }
        if let index = write.truncateFrom { try encodeTruncation(from: index) }
        for entry in write.entries { try encode(entry) }
        if let marks = write.marks { pendingDoubtMarks = marks }
    }

    private mutating func encode(_ state: HardState) throws(WALError) {
        invariant(
            metadata.precedes(state), "INV-21: \(state) after \(metadata.hardState) in one log")
        try encode(.hardState, bodyBytes: 10) { LogRecord.encodeBody(of: state, into: &$0) }
        metadata.hardState = state
        areCopiesBehind = true
    }

    private mutating func encodeTruncation(from index: LogIndex) throws(WALError) {
        invariant(
            index > metadata.base.index, "INV-22: truncation from \(index), base \(metadata.base)")
        try encode(.truncation, bodyBytes: 8) {
            LogRecord.encodeBody(ofTruncationFrom: index, into: &$0)
        }
        metadata.terms.truncate(from: index)
        areCopiesBehind = true
        for segment in segments.indices { segments[segment].truncate(from: index) }
    }

    private mutating func encode(_ entry: Entry) throws(WALError) {
        invariant(
            metadata.terms.precedes(entry.position),
            "INV-23: \(entry.position) after \(metadata.last)")
        let bytes = LogRecord.entryBytes(data: entry.data.count)
        try encode(.entry, bodyBytes: LogRecord.entryBodyBytes(data: entry.data.count)) {
            LogRecord.encodeBody(of: entry, into: &$0)
        }
        metadata.terms.append(entry.position)
        if entry.kind == .configuration {
            let position = LogPosition(term: metadata.hardState.term, index: entry.index)
            copies.membersSettledAt = max(copies.membersSettledAt, position)
            areCopiesBehind = true
        }
        let current = segments.count - 1
        segments[current].append(
            entry.index,
            at: EntryLocation(
                offset: segments[current].end - bytes, dataBytes: entry.data.count))
    }

    /// Buffers one record. Begins a new segment first if this one has no space for it.
    private mutating func encode(
        _ kind: RecordKind, bodyBytes: Int, body: (inout ByteWriter) -> Void
    ) throws(WALError) {
        let bytes = LogRecord.bytes(body: bodyBytes)
        let end = segments[segments.count - 1].end
        let fits = end + bytes + LogScan.terminator.count <= segmentEnd
        // An empty segment takes a record of any size.
        if end > SegmentHeader.bytes, !fits { try rollOver() }
        let current = segments.count - 1
        isMarked = kind == .mark
        lastChecksum = LogRecord.encode(
            kind, in: segments[current].number, seed: seed, synced: synced, previous: lastChecksum,
            into: &buffer, body: body)
        segments[current].end += bytes
    }
}

extension WriteAheadLog: Sendable where D: Sendable {}

/// The log without its entries' data: term, vote, and the terms of all entries. The writer
/// maintains it, and recovery rebuilds it.
struct LogMetadata: Hashable {
    var hardState: HardState
    var terms: LogTerms

    init(base: LogPosition, hardState: HardState) {
        terms = LogTerms(base: base)
        self.hardState = hardState
    }

    var base: LogPosition { terms.base }
    var last: LogPosition { terms.last }

    /// Whether this state can follow the one before: terms never fall, and a term has one vote.
    func precedes(_ state: HardState) -> Bool {
        if state.term == hardState.term {
            return hardState.vote == nil || hardState.vote == state.vote
        }
        return state.term > hardState.term
    }

    /// The copy's term and vote, if this log has lost them.
    func newerHardState(in copy: HardStateCopy?) -> HardState? {
        copy.flatMap { $0.hardState != hardState && precedes($0.hardState) ? $0.hardState : nil }
    }
}

/// The log's sizes, from the configuration.
package struct WALOptions: Hashable, Sendable {
    /// A segment ends before it would grow beyond this. A larger record gets a segment of its own.
    package var segmentBytes: Int
    /// How much data of the newest entries startup keeps in memory. Entries that aren't known to be
    /// committed are always kept.
    package var tailBytesMax: Int
    /// The number of bytes that one call of `prepareSpare` writes and syncs.
    package var zeroStepBytes: Int
    /// When a file must grow, it gets this many zeros after its records, so that the next syncs
    /// don't make it grow. With 0, it grows at every sync.
    package var preallocatedBytes: Int

    /// Startup reads a segment at once, and offsets in it have 32 bits.
    static let segmentBytesMax = 1 << 30

    package init(
        segmentBytes: Int = 64 * 1_024 * 1_024, tailBytesMax: Int = 16 * 1_024 * 1_024,
        zeroStepBytes: Int = 1_024 * 1_024, preallocatedBytes: Int = 256 * 1_024
    ) {
        invariant(
            segmentBytes > SegmentHeader.bytes && segmentBytes <= Self.segmentBytesMax,
            "segments of \(segmentBytes) bytes")
        invariant(zeroStepBytes > 0, "steps of \(zeroStepBytes) bytes")
        invariant(preallocatedBytes >= 0, "\(preallocatedBytes) bytes to preallocate")
        self.segmentBytes = segmentBytes
        self.tailBytesMax = tailBytesMax
        self.zeroStepBytes = zeroStepBytes
        self.preallocatedBytes = preallocatedBytes
    }
}
