// Finds the term of any entry without keeping the entries in memory.
//
// For example, entries 1 to 40 of term 2 and entries 41 to 90 of term 5 are two runs: (term 2,
// first 1) and (term 5, first 41). Compacting the log to entry 50 leaves one run, (term 5, first
// 51), and the base (term 5, index 50).

package import Primitives

/// Consecutive entries of one term, represented by the first.
package struct TermRun: Hashable, Sendable {
    package let term: Term
    package fileprivate(set) var first: LogIndex
}

/// The term of each entry of a log, without the entries. A term's entries are consecutive, so there
/// is one run for each term.
package struct LogTerms: Hashable, Sendable {
    /// The position just before the oldest entry: the last compacted entry, or zero. The Raft paper
    /// calls it `lastIncludedIndex` and `lastIncludedTerm`.
    package private(set) var base: LogPosition
    /// The newest entry, or `base` if there is none.
    package private(set) var last: LogPosition
    /// The runs of all entries after `base`, by rising index.
    package private(set) var runs: [TermRun]

    /// - Parameter entries: all entries after `base`, each a valid successor of the one before.
    package init(base: LogPosition, entries: some Sequence<Entry> = EmptyCollection()) {
        self.base = base
        last = base
        runs = []
        for entry in entries { append(entry.position) }
    }

    /// Nil if the log doesn't reach `index` or no longer has it.
    package func term(at index: LogIndex) -> Term? {
        if index == last.index { return last.term }
        guard index > base.index else { return index == base.index ? base.term : nil }
        guard index < last.index else { return nil }
        return runs[run(of: index)].term
    }

    /// The newest position at or below `limit.index` whose term is at most `limit.term`, or `base`
    /// if there is none. Skips a whole term at a time (Raft paper §5.3, end).
    func newest(atMost limit: LogPosition) -> LogPosition {
        var index = min(limit.index, last.index)
        while index > base.index {
            let run = runs[run(of: index)]
            if run.term <= limit.term { return LogPosition(term: run.term, index: index) }
            index = run.first.previous
        }
        return base
    }

    /// Whether an entry at `position` can come next.
    package func precedes(_ position: LogPosition) -> Bool {
        position.index == last.index.next && position.term >= last.term
    }

    /// The position must be a valid next one.
    package mutating func append(_ position: LogPosition) {
        if runs.isEmpty || position.term > last.term {
            runs.append(TermRun(term: position.term, first: position.index))
        }
        last = position
    }

    /// Removes all entries from `index` on. `index` must be above `base`.
    package mutating func truncate(from index: LogIndex) {
        guard let term = term(at: index.previous) else { return }
        while let run = runs.last, run.first >= index { runs.removeLast() }
        last = LogPosition(term: term, index: index.previous)
    }

    /// Log compaction (Raft paper §7): drops the entries up to and including `newBase`.
    package mutating func compact(to newBase: LogPosition) {
        guard newBase.index > base.index else { return }
        if newBase.index == last.index {
            runs.removeAll()
        } else {
            runs.removeFirst(run(of: newBase.index.next))
            runs[0].first = newBase.index.next
        }
        base = newBase
    }

    /// The offset in `runs` of the run that contains `index`. There are few runs, and most lookups
    /// are for the newest.
    private func run(of index: LogIndex) -> Int {
        if let newest = runs.last, newest.first <= index { return runs.count - 1 }
        var (low, high) = (0, runs.count - 1)
        while high - low > 1 {
            let middle = (low + high) / 2
            if runs[middle].first <= index { low = middle } else { high = middle }
        }
        return low
    }
}
