// Reads entries back from the Raft log's files, for example for a follower that is behind. Entries
// that lie together in a file are fetched with one read.

package import Primitives
package import Raft

extension WriteAheadLog {
    /// Returns the entries from `index` on, in order: as many as fit in `bytesMax` with 40 bytes of
    /// overhead each, but at least one. Returns none if the log ends before `index`. Throws
    /// `compacted` when `index` was compacted, and `damaged` when the disk does not hold what was
    /// written.
    package mutating func read(
        from index: LogIndex, bytesMax: Int
    ) throws(WALError) -> [Entry] {
        try requireRunning()
        guard index > metadata.base.index else { throw .compacted(metadata.base) }
        // While the disk is full, `segments` already lists entries that are only in the write
        // buffer. They can't be read from the file, so return nothing for now.
        guard !waitsForSpace else { return [] }
        var entries: [Entry] = []
        var next = index
        var budget = bytesMax
        while let window = window(from: next, bytesMax: budget, mustAdvance: entries.isEmpty) {
            try read(window, into: &entries)
            next = next.advanced(by: window.locations.count)
            budget -= window.range.count
        }
        return entries
    }

    /// Consecutive entries that lie near one another in one segment.
    private struct Window {
        var segment: Int
        var first: LogIndex
        var locations: ArraySlice<EntryLocation>
        /// From the first record's start to the last one's end.
        var range: Range<Int>
    }

    /// The entries from `index` on that one read of at most `bytesMax` bytes can fetch.
    /// - Parameter mustAdvance: whether to include the first entry even if it is too large.
    private func window(from index: LogIndex, bytesMax: Int, mustAdvance: Bool) -> Window? {
        let segmentIndex = segments.lastIndex { !$0.entries.isEmpty && $0.first <= index }
        guard let segmentIndex, index < segments[segmentIndex].endIndex else { return nil }
        let segment = segments[segmentIndex]
        let start = index.distance(from: segment.first)
        var range = segment.entries[start].range
        guard mustAdvance || range.count <= bytesMax else { return nil }
        var end = start + 1
        while end < segment.entries.count,
            segment.entries[end].range.upperBound - range.lowerBound <= bytesMax
        {
            range = range.lowerBound..<segment.entries[end].range.upperBound
            end += 1
        }
        return Window(
            segment: segmentIndex, first: index, locations: segment.entries[start..<end],
            range: range)
    }

    private mutating func read(
        _ window: Window, into entries: inout [Entry]
    ) throws(WALError) {
        let segment = segments[window.segment]
        let seed = LogRecord.seed(of: segment.number)
        let bytes: [UInt8]
        do {
            bytes = try disk.read(
                segment.file, at: window.range.lowerBound, count: window.range.count)
        } catch {
            throw .unreadable(segment.number, error)
        }
        var index = window.first
        for location in window.locations {
            let record = LogRecord.decode(
                bytes, at: location.range.lowerBound - window.range.lowerBound, in: segment.number,
                seed: seed)
            guard let record, let head = record.entryHead(in: bytes), head.position.index == index
            else {
                throw .damaged(segment.number, offset: location.range.lowerBound, .record)
            }
            entries.append(
                Entry(
                    index: index, term: head.position.term, kind: head.kind,
                    data: Array(bytes[head.data])))
            index = index.next
        }
    }
}
