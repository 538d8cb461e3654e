// Keeps the term and the vote outside the log, so that no loss of the log's end takes them back.
//
// A node that forgot its vote could vote twice in one term, or acknowledge a deposed leader. So
// both are stored in two small files (Alagappan and others, "Protocol-Aware Recovery for
// Consensus-Based Storage", 2018). The log still has its own records of them, for earlier versions.
// The log is synced first, and then one file after the other. So a crash tears at most one file,
// and a file that is ahead of the log proves that the log has lost records.
//
// A lost record may also be a truncation, and the entries that it removed are then back. The
// shards' files name only the index that they have applied, so they would vouch for those entries.
// That is why each copy also has the terms of the log's entries, and is written after a truncation.
//
// A log whose newest segment was deleted looks complete. So each copy also names that segment, and
// is written before anything in a new segment is reported as durable.
//
// A node in doubt needn't wait for learners unless it has lost a change of the members. So each
// copy also says where the last one was. All these changes are rare, so a sale pays nothing for the
// copies.
//
// Each file, little-endian:
//
//     term u64 | vote u16 | last index u64 | count u8 | count × (term u64 | first index u64) |
//     zeros | members' term u64 | members' index u64 | newest segment u64 | checksum u32
//
// Version 0.7.0 writes zeros for the three fields before the checksum.

import Primitives
import Raft

/// The contents of one copy.
struct HardStateCopy {
    private static let bytes = 1_024
    /// A copy has the log's newest terms, up to this number.
    private static let termsMax = 60

    var hardState: HardState
    /// False if an earlier version may have written to the log since.
    var isCurrent = false
    private var last: LogIndex
    /// The first entry of each term.
    private var firsts: [LogPosition]
    private var newestSegment: SegmentNumber
    /// See `HardStateCopies.membersSettledAt`.
    private(set) var membersSettledAt: LogPosition

    /// Rises with each change of the term, the vote, the segment or the members.
    fileprivate var rank: (Term, Int, SegmentNumber, LogPosition) {
        (hardState.term, hardState.vote == nil ? 0 : 1, newestSegment, membersSettledAt)
    }

    /// Throws if the log once had a later segment than this one.
    func requireNoSegment(after last: SegmentNumber) throws(WALError) {
        guard newestSegment > last else { return }
        throw .damaged(last.next, offset: 0, .newestSegmentMissing)
    }

    /// Whether the log has another entry at or before `committed` than it had after its last
    /// truncation.
    func contradicts(_ terms: LogTerms, through committed: LogIndex) -> Bool {
        let index = min(committed, last)
        guard isCurrent, index > terms.base.index,
            let first = firsts.last(where: { $0.index <= index })
        else { return false }
        return terms.term(at: index) != first.term
    }

    fileprivate static func encode(
        _ log: LogMetadata, in segment: SegmentNumber, _ membersSettledAt: LogPosition,
        of identity: NodeIdentity
    ) -> [UInt8] {
        var writer = ByteWriter(capacity: bytes)
        LogRecord.encodeBody(of: log.hardState, into: &writer)
        writer.u64(log.last.index.rawValue)
        let runs = log.terms.runs.suffix(termsMax)
        writer.u8(UInt8(runs.count))
        for run in runs {
            writer.u64(run.term.rawValue)
            writer.u64(run.first.rawValue)
        }
        writer.raw([UInt8](repeating: 0, count: bytes - 28 - writer.count))
        writer.u64(membersSettledAt.term.rawValue)
        writer.u64(membersSettledAt.index.rawValue)
        writer.u64(segment.rawValue)
        writer.u32(checksum(of: writer.bytes[...], identity))
        return writer.bytes
    }

    /// Nil if the file is missing or damaged, or belongs to another life of the node.
    fileprivate static func read(
        _ path: String, of identity: NodeIdentity, on disk: inout some Disk
    ) -> HardStateCopy? {
        guard let bytes = disk.firstBytes(Self.bytes, of: path), bytes.count == Self.bytes else {
            return nil
        }
        var tail = ByteReader(bytes, range: Self.bytes - 4..<Self.bytes)
        guard (try? tail.u32()) == checksum(of: bytes.dropLast(4), identity) else { return nil }
        return try? decode(bytes)
    }

    private static func decode(_ bytes: [UInt8]) throws(ByteReaderError) -> HardStateCopy? {
        var reader = ByteReader(bytes)
        guard let term = Term(encoded: try reader.u64()) else { return nil }
        let state = HardState(term: term, vote: NodeID(encoded: try reader.u16()))
        var end = ByteReader(bytes, range: Self.bytes - 28..<Self.bytes)
        let members = try LogPosition(term: Term(end.u64()), index: LogIndex(end.u64()))
        var copy = HardStateCopy(
            hardState: state, last: LogIndex(try reader.u64()), firsts: [],
            newestSegment: SegmentNumber(try end.u64()), membersSettledAt: members)
        for _ in 0..<(try reader.u8()) {
            copy.firsts.append(
                try LogPosition(term: Term(reader.u64()), index: LogIndex(reader.u64())))
        }
        return copy
    }

    private static func checksum(of bytes: ArraySlice<UInt8>, _ identity: NodeIdentity) -> UInt32 {
        var crc = CRC32C(seed: UInt32(truncatingIfNeeded: identity.incarnation.rawValue))
        crc.update(bytes)
        return crc.value
    }
}

/// The two open files.
struct HardStateCopies {
    private static let names = ["vote.1", "vote.2"]
    /// An earlier version votes without updating the copies. But when it starts, it removes the
    /// file of this name, which is its spare segment. So the copies are known to be current while
    /// that file has the text `seal`.
    private static let sealName = "next.spare"
    private static let seal = Array("No version before 0.7.0 has opened this log since.\n".utf8)
    static let fileNames = names + [sealName]

    private var files: [FileHandle] = []
    /// A log that ends here or later has every change of the members that was synced. The term is
    /// the node's when it got the last one, so this rises even after a truncation. Zero if unknown.
    var membersSettledAt = LogPosition.zero

    /// The newer of the copies that can be read.
    static func newest(
        in directory: String, of identity: NodeIdentity, on disk: inout some Disk
    ) -> HardStateCopy? {
        var newest = names.compactMap {
            HardStateCopy.read("\(directory)/\($0)", of: identity, on: &disk)
        }.max { $0.rank < $1.rank }
        newest?.isCurrent = areSealed(in: directory, on: &disk)
        return newest
    }

    /// Whether the copies were written, and neither can be read. A crash tears at most one.
    static func areLost(
        in directory: String, of identity: NodeIdentity, on disk: inout some Disk
    ) -> Bool {
        newest(in: directory, of: identity, on: &disk) == nil && areSealed(in: directory, on: &disk)
    }

    /// Whether no earlier version has opened the log since the copies were written.
    private static func areSealed(in directory: String, on disk: inout some Disk) -> Bool {
        disk.firstBytes(seal.count + 1, of: "\(directory)/\(sealName)") == seal
    }

    /// Removes the spare segment that an earlier version has left.
    static func removeFormerSpare(in directory: String, on disk: inout some Disk) {
        if !areSealed(in: directory, on: &disk) { try? disk.remove("\(directory)/\(sealName)") }
    }

    /// Opens or creates the files, writes them, and then seals them.
    mutating func open(
        _ log: LogMetadata, in segment: SegmentNumber, of identity: NodeIdentity,
        in directory: String, on disk: inout some Disk
    ) throws(WALError) {
        let present = try retryable { () throws(DiskError) in try disk.list(directory: directory) }
        func open(_ name: String) throws(WALError) -> FileHandle {
            try retryable { () throws(DiskError) in
                try disk.open(
                    "\(directory)/\(name)", mode: present.contains(name) ? .existing : .create)
            }
        }
        var opened = HardStateCopies()
        opened.membersSettledAt = membersSettledAt
        defer { opened.close(on: &disk) }
        for name in Self.names { opened.files.append(try open(name)) }
        try opened.store(log, in: segment, of: identity, on: &disk)
        swap(&self, &opened)
        try onDisk { () throws(DiskError) in try disk.sync(directory: directory) }
        guard !Self.areSealed(in: directory, on: &disk) else { return }
        let file = try open(Self.sealName)
        defer { disk.close(file) }
        try Self.write(Self.seal, to: file, on: &disk)
        try onDisk { () throws(DiskError) in try disk.sync(directory: directory) }
    }

    /// Call this once the log has synced everything in `log`.
    func store(
        _ log: LogMetadata, in segment: SegmentNumber, of identity: NodeIdentity,
        on disk: inout some Disk
    ) throws(WALError) {
        let bytes = HardStateCopy.encode(log, in: segment, membersSettledAt, of: identity)
        for file in files { try Self.write(bytes, to: file, on: &disk) }
    }

    func close(on disk: inout some Disk) { for file in files { disk.close(file) } }

    private static func write(
        _ bytes: [UInt8], to file: FileHandle, on disk: inout some Disk
    ) throws(WALError) {
        try retryable { () throws(DiskError) in try disk.write(file, at: 0, bytes) }
        try onDisk { () throws(DiskError) in try disk.sync(file) }
    }
}

extension Disk {
    /// Nil if the file can't be read.
    fileprivate mutating func firstBytes(_ count: Int, of path: String) -> [UInt8]? {
        guard let file = try? open(path, mode: .existing) else { return nil }
        defer { close(file) }
        return try? read(file, at: 0, count: count)
    }
}
