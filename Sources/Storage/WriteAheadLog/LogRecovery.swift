// Turns the files that the last process left behind into a log that can be appended to.
// `WriteAheadLog.open` takes four steps:
//
// 1. `findSegments` checks that the segments belong to this node, and that their numbers have no
//    gap.
// 2. `scan` reads their records, and finds where the log ends (`LogScan`).
// 3. `marks` decides whether the log's end is in doubt, also from the copies of term and vote.
// 4. `makeDurable` makes sure that the disk has everything that was just read. It also removes bad
//    last records, which may have been acknowledged entries. So it first stores the marks.
//
// The last step is needed because being readable doesn't make a record durable. If the last process
// was killed, or its sync failed, the record may exist only in the kernel's cache. Raft treats the
// whole restored log as synced, and will acknowledge it to the leader.
//
// The first three steps change nothing, so a damaged log stays as it was found. The last may be
// interrupted at any point, and the next startup then begins again.

import Primitives
import Raft

struct LogRecovery<D: Disk> {
    /// A segment's open file and its valid header.
    struct OpenSegment {
        var header: SegmentHeader
        var file: FileHandle
    }

    /// The newest segment with its bytes. `before` is the scan of all segments before it.
    struct Newest {
        var header: SegmentHeader
        var file: FileHandle
        var bytes: [UInt8]
        var before: LogScan

        func isBlank(from end: Int) -> Bool { bytes[end...].allSatisfy { $0 == 0 } }

        /// The number of bytes after `end`, up to the last byte that is not zero.
        func bytesWritten(behind end: Int) -> Int {
            bytes[end...].lastIndex { $0 != 0 }.map { $0 + 1 - end } ?? 0
        }
    }

    var disk: D
    let directory: String
    /// The node that must own the log. Nil until the first header is read.
    private(set) var identity: NodeIdentity?

    init(disk: D, directory: String, identity: NodeIdentity?) {
        self.disk = disk
        self.directory = directory
        self.identity = identity
    }

    /// Finds all segments after `old`, oldest first, without a gap. If it throws, `found` has the
    /// segments before the faulty one.
    mutating func findSegments(
        after old: SegmentNumber? = nil, into found: inout [OpenSegment]
    ) throws(WALError) {
        for number in try segmentNumbers() {
            if let old, number <= old { continue }
            let file = try onDisk { () throws(DiskError) in
                try disk.open(directory + "/" + number.fileName, mode: .existing)
            }
            do throws(WALError) {
                let bytes = try read(file, of: number, count: SegmentHeader.bytes)
                let header = try SegmentHeader.decode(bytes, of: number, expecting: identity)
                if let before = found.last, before.header.number.next != number {
                    throw .damaged(number, offset: 0, .previousSegmentMissing)
                }
                identity = header.identity
                found.append(OpenSegment(header: header, file: file))
            } catch {
                disk.close(file)
                throw error
            }
        }
        guard !found.isEmpty else { throw .missing }
    }

    private mutating func read(
        _ file: FileHandle, of number: SegmentNumber, count: Int
    ) throws(WALError) -> [UInt8] {
        do {
            return try disk.read(file, at: 0, count: count)
        } catch {
            throw .unreadable(number, error)
        }
    }

    private mutating func segmentNumbers() throws(WALError) -> [SegmentNumber] {
        try onDisk { () throws(DiskError) in try disk.list(directory: directory) }
            .compactMap { SegmentNumber(fileName: $0) }.sorted()
    }

    /// Reads the segments. The log can't begin with a segment if a later record has truncated the
    /// entry that it continues from. An interrupted compaction can leave such a segment as the
    /// oldest, and the scan then starts again at the next. If this throws, the scan has everything
    /// before the damage.
    mutating func scan(
        _ found: [OpenSegment], into scan: inout LogScan
    ) throws(WALError) -> Newest {
        for oldest in found.indices {
            scan = LogScan(oldest: found[oldest].header)
            if let newest = try read(found[oldest...], into: &scan) { return newest }
        }
        throw .damaged(found[0].header.number, offset: 0, .previousSegmentMissing)
    }

    /// Nil when the log can't begin with the first of these segments.
    private mutating func read(
        _ found: ArraySlice<OpenSegment>, into scan: inout LogScan
    ) throws(WALError) -> Newest? {
        for index in found.indices {
            let header = found[index].header
            let file = found[index].file
            let size = try onDisk { () throws(DiskError) in try disk.size(file) }
            let bytes = try read(file, of: header.number, count: size)
            if index + 1 == found.endIndex {
                let before = scan
                try scan.scanNewest(bytes, of: header, file: file)
                return scan.baseIsLive
                    ? Newest(header: header, file: file, bytes: bytes, before: before) : nil
            }
            try scan.scan(bytes, of: header, file: file, before: found[index + 1].header)
            // `baseIsLive` is false if a later record has truncated the entry that the first of
            // these segments continues from.
            guard scan.baseIsLive else { return nil }
        }
        return nil
    }

    /// The number of terms that a node skips if it may have lost its term, too. That takes it past
    /// every term in which it can have voted.
    private static var skippedTerms: UInt64 { 1_000 }

    /// The marks that an earlier startup has stored, with the doubt that this one finds.
    /// - Parameter copy: nil if no copy of the term and vote can be read.
    mutating func marks(of scan: LogScan, _ copy: HardStateCopy?) throws(WALError) -> DoubtMarks {
        var marks = DoubtMarks(
            names: try onDisk { () throws(DiskError) in try disk.list(directory: directory) })
        let state = scan.metadata.newerHardState(in: copy)
        let isNewLoss = scan.isEndInDoubt || state != nil
        var term = (state ?? scan.metadata.hardState).term
        var isTermCertain = copy?.isCurrent == true
        // Planted bugs, which only the simulator can switch on.
        plant(.termsNotSkipped) { isTermCertain = true }
        plant(.doubtLostInRestart) { marks.doubtTerm = nil }
        plant(.secondTearIgnored) { term = marks.doubtTerm ?? term }
        if !isTermCertain { term = Term(term.rawValue + Self.skippedTerms) }
        // An earlier doubt keeps its term, unless that is unknown.
        let isEarlierTermUnknown = marks.doubtTerm.map { $0 == .zero || !isTermCertain } ?? false
        if isNewLoss || isEarlierTermUnknown {
            marks.doubtTerm = max(marks.doubtTerm ?? term, term)
        }
        return marks
    }

    private mutating func storeIfInDoubt(_ marks: DoubtMarks) throws(WALError) {
        guard marks.doubtTerm != nil else { return }
        try retryable { () throws(DiskError) in try marks.store(in: directory, on: &disk) }
    }

    /// Makes the newest segment durable, and leaves no old record after its end, where it could
    /// follow a new record.
    ///
    /// Syncing the file is not enough. After a failed sync, the kernel still shows the data that it
    /// didn't write, marks it as clean, and has nothing to do at the next sync (Rebello et al., ATC
    /// 2020). So the last batch, which no record states to be synced, is written again. It becomes
    /// the beginning of the next segment. If it were rewritten in place, a power failure could
    /// destroy it even though an earlier process had synced and reported it.
    /// - Returns: the size of the newest segment's file.
    mutating func makeDurable(
        _ newest: Newest, of scan: inout LogScan, _ marks: DoubtMarks
    ) throws(WALError) -> Int {
        let end = scan.segments[scan.segments.count - 1].end
        let oldest = scan.segments[0].number
        let syncedEnd = scan.syncedEnd
        let endsCleanly = scan.isKnownSynced && newest.isBlank(from: end)
        if !endsCleanly {
            // Scan the newest segment again, but only its synced part. This comes before any
            // change, because it finds damage if `syncedEnd` is inside a record.
            scan = newest.before
            try scan.scan(newest.bytes, of: newest.header, file: newest.file, upTo: syncedEnd)
            try storeIfInDoubt(marks)
            try removeLeftovers(before: oldest)
            return try moveBatch(from: syncedEnd, upTo: end, of: newest, &scan)
        }
        try storeIfInDoubt(marks)
        try removeLeftovers(before: oldest)
        // Write the mark records at the segment's end again, in case their sync failed. They are
        // empty, and only state that everything before them is synced, so they may be rewritten in
        // place.
        let start = scan.closingMarks
        let records = newest.bytes[scan.closingMarks..<end]
        try onDisk { () throws(DiskError) in
            if !records.isEmpty { try disk.write(newest.file, at: start, Array(records)) }
            try disk.sync(newest.file)
        }
        return newest.bytes.count
    }

    /// Writes the records after `syncedEnd` again, as the beginning of a new segment.
    /// - Returns: the size of that segment.
    private mutating func moveBatch(
        from syncedEnd: Int, upTo end: Int, of newest: Newest, _ scan: inout LogScan
    ) throws(WALError) -> Int {
        let old = newest.header.number
        let header = SegmentHeader(
            identity: newest.header.identity, number: old.next, base: scan.metadata.last,
            hardState: scan.metadata.hardState, previousEnd: syncedEnd,
            previousChecksum: scan.lastChecksum)
        var writer = ByteWriter(appendingTo: header.encoded)
        var lastChecksum = header.checksum
        func write(_ kind: RecordKind, synced: Int, _ body: ArraySlice<UInt8>) {
            lastChecksum = LogRecord.encode(
                kind, in: header.number, seed: LogRecord.seed(of: header.number), synced: synced,
                previous: lastChecksum, into: &writer
            ) { $0.raw(body) }
        }
        var offset = syncedEnd
        while offset < end,
            let record = LogRecord.decode(
                newest.bytes, at: offset, in: old, seed: LogRecord.seed(of: old))
        {
            write(record.kind, synced: SegmentHeader.bytes, newest.bytes[record.body])
            offset = record.end
        }
        // This record states that the whole file is synced, although that is yet to happen. It is
        // still true whenever it can be read, because `install` gives the file its name only after
        // the sync.
        write(.mark, synced: writer.count, [])
        let file = try WriteAheadLog.install(
            writer.bytes, as: header.number, in: directory, &disk)
        try scan.scanNewest(writer.bytes, of: header, file: file)
        return writer.count
    }

    /// Removes a spare segment and the leftovers of an interrupted compaction, oldest first.
    private mutating func removeLeftovers(before oldest: SegmentNumber) throws(WALError) {
        try onDisk { () throws(DiskError) in
            for name in try disk.list(directory: directory) {
                let number = SegmentNumber(fileName: name)
                let isLeftover = number.map { $0 < oldest } ?? (name == SpareSegment.fileName)
                guard isLeftover else { continue }
                try disk.remove(directory + "/" + name)
                try disk.sync(directory: directory)
            }
            try disk.sync(directory: directory)
        }
        HardStateCopies.removeFormerSpare(in: directory, on: &disk)
    }
}

extension LogScan {
    /// Throws unless the log continues from `committed`, the last entry known to be committed. It
    /// must neither end before that entry nor begin after the next one. Nor may it have
    /// returned to entries that a truncation had removed.
    func requireReaching(_ committed: LogIndex, _ copy: HardStateCopy?) throws(WALError) {
        let newest = segments[segments.count - 1]
        var hasOtherEntries = copy?.contradicts(metadata.terms, through: committed) ?? false
        plant(.truncatedEntriesTrusted) { hasOtherEntries = false }
        guard metadata.last.index >= committed, !hasOtherEntries else {
            throw .damaged(newest.number, offset: newest.end, .committedEntryMissing(committed))
        }
        guard metadata.base.index <= committed else {
            throw .damaged(
                segments[0].number, offset: 0, .uncommittedEntryMissing(committed.next))
        }
    }
}
