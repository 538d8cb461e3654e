// Raft's log in memory (etcd's `raftLog`). It knows the term of every entry, but keeps only the
// newest entries themselves, which are called the tail. Older entries are in the log's files.

import Primitives

/// The log as Raft sees it: the term of every entry, and the newest entries themselves. It is ahead
/// of the disk, and `WriteTracker` knows by how much.
struct LogView: Sendable {
    private var terms: LogTerms
    private(set) var tail: EntryTail

    init(_ restored: RestoredLog) {
        terms = restored.terms
        tail = EntryTail(restored.tail, end: restored.last.index.next)
        invariant(isConsistent(restored), "INV-07: inconsistent log: \(self), \(restored)")
    }

    private func isConsistent(_ restored: RestoredLog) -> Bool {
        restored.tail.enumerated().allSatisfy { offset, entry in
            entry.index == tail.first.advanced(by: offset) && term(at: entry.index) == entry.term
        }
            && restored.hardState.term >= last.term
            && (base.index...last.index).contains(restored.committed)
    }

    /// The position just before the oldest entry kept.
    var base: LogPosition { terms.base }
    /// The newest entry, or `base` if there is none.
    var last: LogPosition { terms.last }

    /// The term of the entry at `index`. Nil if the log doesn't reach it or no longer has it.
    func term(at index: LogIndex) -> Term? { terms.term(at: index) }

    /// Whether this log and one with an entry at `position` agree up to there (Log Matching).
    func matches(_ position: LogPosition) -> Bool { term(at: position.index) == position.term }

    /// See `LogTerms.newest(atMost:)`.
    func newest(atMost limit: LogPosition) -> LogPosition { terms.newest(atMost: limit) }

    mutating func append(_ entry: Entry) {
        invariant(terms.precedes(entry.position), "INV-06: \(entry.position) after \(last)")
        terms.append(entry.position)
        tail.append(entry)
    }

    /// Removes all entries from `index` on. `index` must be above `base`.
    mutating func truncate(from index: LogIndex) {
        invariant(
            index > base.index && index <= last.index,
            "INV-02: truncation from \(index) of \(base)...\(last)")
        terms.truncate(from: index)
        tail.truncate(from: index)
    }

    /// Log compaction: drops the entries up to and including `newBase`.
    mutating func compact(to newBase: LogPosition) {
        terms.compact(to: newBase)
        release(through: base.index, bytesMax: 0)
    }

    /// Removes entries at or below `limit` from memory while the cached entries exceed `bytesMax`.
    mutating func release(through limit: LogIndex, bytesMax: Int) {
        while tail.bytes > bytesMax, tail.first <= limit, tail.first < tail.end {
            tail.dropFirst()
        }
    }
}

/// The newest entries of a log, consecutive and in memory. Entries are appended and truncated at
/// the back, and the oldest are dropped at the front.
struct EntryTail: Sendable {
    /// Slots before `head` were dropped and hold no data.
    private var slots: [Entry]
    private var head = 0
    private(set) var bytes: Int
    /// The index after the newest entry.
    private(set) var end: LogIndex

    init(_ entries: [Entry], end: LogIndex) {
        slots = entries
        bytes = entries.reduce(0) { $0 + $1.bytes }
        self.end = end
    }

    /// The oldest entry's index, or `end` if there is none.
    var first: LogIndex { LogIndex(end.rawValue - UInt64(slots.count - head)) }

    func contains(_ index: LogIndex) -> Bool { index >= first && index < end }

    /// The range must lie within the tail, or be empty at its end.
    subscript(from: LogIndex, upTo: LogIndex) -> ArraySlice<Entry> {
        slots[slot(of: from)..<slot(of: upTo)]
    }

    mutating func append(_ entry: Entry) {
        slots.append(entry)
        bytes += entry.bytes
        end = end.next
    }

    mutating func truncate(from index: LogIndex) {
        while end > index {
            if let entry = slots.count > head ? slots.popLast() : nil { bytes -= entry.bytes }
            end = end.previous
        }
    }

    /// Drops the oldest entry. The tail must not be empty.
    mutating func dropFirst() {
        let vacant = Entry(index: .zero, term: .zero, kind: .noop, data: [])
        bytes -= slots[head].bytes
        slots[head] = vacant
        head += 1
        // At least as many entries were dropped as have to move now, so a drop's average cost is
        // constant.
        if head >= 64, head * 2 >= slots.count {
            slots.removeFirst(head)
            head = 0
        }
    }

    /// As many entries from `from` on as fit, but at least one. Empty at the end of the log.
    func batch(from: LogIndex, bytesMax: Int) -> [Entry] {
        let start = slot(of: from)
        var stop = start
        var size = 0
        while stop < slots.count {
            size += slots[stop].bytes
            if size > bytesMax, stop > start { break }
            stop += 1
        }
        return Array(slots[start..<stop])
    }

    private func slot(of index: LogIndex) -> Int {
        invariant(index >= first && index <= end, "\(index) outside \(first)..<\(end)")
        return slots.count - end.distance(from: index)
    }
}
