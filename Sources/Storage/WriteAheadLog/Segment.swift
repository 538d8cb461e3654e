import Primitives
import Raft

/// One of the Raft log's files, called a segment, with the offset of each entry in it. An entry is
/// *live* unless a later record has truncated it.
struct Segment {
    let number: SegmentNumber
    var file: FileHandle
    /// The log's last entry before this segment.
    let base: LogPosition
    /// The index of the first live entry here, that of `entries[0]`.
    private(set) var first: LogIndex
    /// The location of each live entry. All other entries in this file are truncated.
    private(set) var entries: [EntryLocation] = []
    /// Whether `base` is an entry of the log. A truncation at or below it, in this segment or a
    /// later one, makes this false for good. The log then can't begin here.
    private(set) var baseIsLive = true
    /// Where the next record goes.
    var end: Int = SegmentHeader.bytes

    init(number: SegmentNumber, file: FileHandle, base: LogPosition) {
        self.number = number
        self.file = file
        self.base = base
        first = base.index.next
    }

    /// The index after the last live entry.
    var endIndex: LogIndex { first.advanced(by: entries.count) }

    mutating func append(_ index: LogIndex, at location: EntryLocation) {
        if entries.isEmpty { first = index }
        invariant(index == endIndex, "entry \(index) after \(endIndex) in \(number)")
        entries.append(location)
    }

    mutating func truncate(from index: LogIndex) {
        if index <= base.index { baseIsLive = false }
        guard index < endIndex else { return }
        let kept = index > first ? index.distance(from: first) : 0
        entries.removeSubrange(kept...)
    }
}

/// Where an entry's record starts, and how much data the entry has, in 8 bytes.
struct EntryLocation {
    var offset: UInt32
    var dataBytes: UInt32

    init(offset: Int, dataBytes: Int) {
        self.offset = UInt32(offset)
        self.dataBytes = UInt32(dataBytes)
    }

    /// The bytes of the segment that hold the record.
    var range: Range<Int> {
        Int(offset)..<Int(offset) + LogRecord.entryBytes(data: Int(dataBytes))
    }
}

/// A segment's position among all segments of a log. Numbers start at 1 and are never reused.
package struct SegmentNumber: Hashable, Comparable, Sendable {
    package let rawValue: UInt64
    package static let first = SegmentNumber(1)
    private static let digits = 20
    private static let suffix = ".wal"

    package init(_ rawValue: UInt64) { self.rawValue = rawValue }

    package static func < (a: SegmentNumber, b: SegmentNumber) -> Bool { a.rawValue < b.rawValue }

    var next: SegmentNumber { SegmentNumber(rawValue + 1) }

    /// The number in 20 digits and `.wal`, so that names sort as numbers do.
    package var fileName: String {
        let number = String(rawValue)
        return String(repeating: "0", count: Self.digits - number.utf8.count) + number + Self.suffix
    }

    /// Nil for a file that is not a segment.
    init?(fileName: String) {
        guard fileName.hasSuffix(Self.suffix),
            let number = UInt64(fileName.dropLast(Self.suffix.utf8.count))
        else { return nil }
        self.init(number)
        guard self.fileName == fileName else { return nil }
    }
}
