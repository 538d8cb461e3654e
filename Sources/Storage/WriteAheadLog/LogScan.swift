// Reads the log's files when a node starts, and tells a torn tail from damage.
//
// Both look like a record with a wrong checksum, but they need opposite treatment. A torn tail is a
// write that a crash cut short. It was never acknowledged, so it can be dropped. Damage has hit
// something that was synced, and that a majority may depend on. If the node dropped it and went on
// voting, it could help to elect a leader that lacks a committed entry. So damage is an error, and
// the node has to get its data from the others.
//
// A valid record after the bad one doesn't settle the question, because a disk may store the
// sectors of one write in any order. So each record states how far its segment was synced when the
// record was made. A bad record below the highest such offset is damage. Any other counts as a torn
// tail. A *batch* is the records of one write. Nothing follows the newest batch to vouch for it, so
// an idle log appends an empty record, called a mark.
//
// If the node ends before that mark is written, damage to the newest batch does look like a torn
// tail (Alagappan and others, "Protocol-Aware Recovery for Consensus-Based Storage", 2018). So a
// start that drops anything is in doubt about the log's end, and tells Raft (`LogDoubt.swift`).
// Each batch ends with a terminator, so startup can tell a whole log from a file that was cut
// short, and a torn record from the old contents of a recycled segment.
//
// Only the newest segment can have a torn tail. Each record also repeats the checksum of the one
// before it, so a leftover from an earlier write can't pass for the log's continuation.

import Primitives
import Raft

/// Reads segments, oldest first, and collects the log's state from them.
struct LogScan {
    /// Follows a segment's last record. The next batch overwrites it.
    static let terminator = [UInt8](repeating: 0, count: 8)

    private(set) var metadata: LogMetadata
    private(set) var segments: [Segment] = []
    /// The checksum of the last record, or of the header if there is no record yet.
    private(set) var lastChecksum: UInt32 = 0
    /// The *base* is the entry before the first segment that was read. False once a record has
    /// truncated it. The log then can't begin with the first segment that was read. An interrupted
    /// compaction can leave such a segment.
    private(set) var baseIsLive = true
    /// The offset up to which the newest segment's records state that it was synced. It is at least
    /// the end of the header.
    private(set) var syncedEnd = SegmentHeader.bytes
    /// Where the marks at the end of the newest segment begin; its end, if there are none.
    private(set) var closingMarks = SegmentHeader.bytes

    /// Whether the newest segment may have had more records than were read.
    private(set) var isEndInDoubt = false

    /// Whether all records of the newest segment but its closing marks are known to be synced.
    var isKnownSynced: Bool { closingMarks <= syncedEnd }

    /// Begins with the segment of this header.
    init(oldest header: SegmentHeader) {
        metadata = LogMetadata(base: header.base, hardState: header.hardState)
    }

    /// Reads a segment that isn't the newest. All of it was synced before the next one began.
    mutating func scan(
        _ bytes: [UInt8], of header: SegmentHeader, file: FileHandle, before next: SegmentHeader
    ) throws(WALError) {
        let end = try scan(bytes, of: header, file: file, upTo: next.previousEnd)
        guard end == next.previousEnd, lastChecksum == next.previousChecksum else {
            throw .damaged(header.number, offset: end, .wrongEnd)
        }
        // The next header repeats the log's last entry and its term and vote. The entry can't be
        // compared once the base is truncated, because entries are no longer collected then.
        let reachesNextBase = !baseIsLive || metadata.last == next.base
        guard reachesNextBase, metadata.hardState == next.hardState else {
            throw .damaged(next.number, offset: 0, .disorder)
        }
    }

    /// Reads the part of a segment that is known to have been synced.
    /// - Returns: where its last record ends.
    @discardableResult
    mutating func scan(
        _ bytes: [UInt8], of header: SegmentHeader, file: FileHandle, upTo end: Int
    ) throws(WALError) -> Int {
        try begin(header, file: file)
        let seed = LogRecord.seed(of: header.number)
        var offset = SegmentHeader.bytes
        while offset < end {
            let record = LogRecord.decode(bytes, at: offset, in: header.number, seed: seed)
            guard let record, record.previous == lastChecksum, record.end <= end else {
                throw .damaged(header.number, offset: offset, .record)
            }
            try apply(record, at: offset, in: bytes)
            offset = record.end
        }
        return offset
    }

    /// Reads the newest segment up to its first invalid record. That is the log's end, with a torn
    /// tail after it. If a later record states that more was synced, it is damage.
    mutating func scanNewest(
        _ bytes: [UInt8], of header: SegmentHeader, file: FileHandle
    ) throws(WALError) {
        try begin(header, file: file)
        let seed = LogRecord.seed(of: header.number)
        var offset = SegmentHeader.bytes
        while let record = LogRecord.decode(bytes, at: offset, in: header.number, seed: seed),
            record.previous == lastChecksum
        {
            try apply(record, at: offset, in: bytes)
            offset = record.end
            syncedEnd = max(syncedEnd, record.synced)
            if record.kind != .mark { closingMarks = offset }
        }
        let stated = Self.statedSynced(in: bytes, after: offset, of: header.number, seed: seed)
        // `offset` is where the valid records end. The rest is a torn tail, unless a later record
        // states that the segment was synced beyond that.
        var isTornTail = (stated ?? 0) <= offset
        // A planted bug, which only the simulator can switch on.
        plant(.damageTakenForTail) { isTornTail = true }
        guard isTornTail else {
            throw .damaged(header.number, offset: offset, .record)
        }
        // A log that is whole ends with its terminator, and has no valid record after that.
        let hasLaterRecord = stated != nil
        isEndInDoubt = hasLaterRecord || !bytes[offset...].starts(with: Self.terminator)
        plant(.shortFileTrusted) { if offset == bytes.count { isEndInDoubt = false } }
    }

    /// The highest offset that a valid record after `end` states to be synced. Nil if there is no
    /// such record.
    private static func statedSynced(
        in bytes: [UInt8], after end: Int, of number: SegmentNumber, seed: UInt32
    ) -> Int? {
        var highest: Int?
        for offset in stride(from: end + 8, to: bytes.count - LogRecord.headBytes + 1, by: 8)
        where LogRecord.mayStart(at: offset, of: bytes) {
            let record = LogRecord.decode(bytes, at: offset, in: number, seed: seed)
            if let record { highest = max(highest ?? 0, record.synced) }
        }
        return highest
    }

    private mutating func begin(_ header: SegmentHeader, file: FileHandle) throws(WALError) {
        segments.append(Segment(number: header.number, file: file, base: header.base))
        lastChecksum = header.checksum
    }

    private mutating func apply(
        _ record: LogRecord, at offset: Int, in bytes: [UInt8]
    ) throws(WALError) {
        let current = segments.count - 1
        let disorder = WALError.damaged(segments[current].number, offset: offset, .disorder)
        switch record.kind {
        case .mark: break
        case .hardState:
            guard let state = record.hardState(in: bytes), metadata.precedes(state) else {
                throw disorder
            }
            metadata.hardState = state
        case .truncation:
            guard let index = record.truncation(in: bytes), index > .zero else { throw disorder }
            truncate(from: index)
        case .entry:
            guard let head = record.entryHead(in: bytes) else { throw disorder }
            // Once the base is truncated, entries are skipped, because `LogRecovery.scan` will
            // begin again with the next segment.
            if baseIsLive {
                guard metadata.terms.precedes(head.position) else { throw disorder }
                metadata.terms.append(head.position)
                segments[current].append(
                    head.position.index,
                    at: EntryLocation(offset: offset, dataBytes: head.data.count))
            }
        }
        segments[current].end = record.end
        lastChecksum = record.checksum
    }

    /// Removes the entries from `index` on. The base is the entry before the first segment that was
    /// read.
    private mutating func truncate(from index: LogIndex) {
        guard index > metadata.base.index else {
            baseIsLive = false
            return
        }
        metadata.terms.truncate(from: index)
        for segment in segments.indices { segments[segment].truncate(from: index) }
    }
}
