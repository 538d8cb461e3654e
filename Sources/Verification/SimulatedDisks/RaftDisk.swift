package import Primitives
package import Raft

/// A model of one node's log as Raft sees it: the durable part, and the pending writes that a crash
/// may lose. Raft's tests use it as their disk, and the simulator compares the real log with it.
package struct RaftDisk: Sendable {
    package private(set) var hardState = HardState.initial
    /// The durable entries, from index 1. This includes entries that the real log has compacted, or
    /// never had because a snapshot replaced them.
    package private(set) var entries: [Entry] = []
    /// Writes that were requested but not yet synced, in order.
    package private(set) var pending: [LogWrite] = []

    /// Entries that were durable when the log was damaged.
    private var beforeDamage: Set<LogPosition> = []

    package init() {}

    package mutating func enqueue(_ write: LogWrite) { pending.append(write) }

    /// Carries out the oldest `count` writes. Returns nil if there are none.
    package mutating func sync(_ count: Int) -> DurabilityReport? {
        let done = pending.prefix(count)
        guard let last = done.last else { return nil }
        for write in done {
            if let hardState = write.hardState { self.hardState = hardState }
            if let from = write.truncateFrom {
                entries.removeLast(LogIndex(UInt64(entries.count)).next.distance(from: from))
            }
            for entry in write.entries {
                invariant(
                    entry.index == LogIndex(UInt64(entries.count)).next,
                    "a write leaves a gap: \(entry.position) after \(entries.count) entries")
                entries.append(entry)
            }
        }
        pending.removeFirst(done.count)
        return DurabilityReport(syncedUpTo: last.id)
    }

    /// Simulates a crash in which the oldest `surviving` unsynced writes survive, unreported.
    package mutating func crash(surviving: Int) {
        _ = sync(surviving)
        pending = []
    }

    /// Returns to the earlier state that a damaged log has. That may bring truncated entries back.
    package mutating func forget(beyond restored: RestoredLog) {
        beforeDamage.formUnion(entries.map(\.position))
        hardState = restored.hardState
        entries =
            entries.prefix(Int(restored.last.index.rawValue) - restored.tail.count)
            + restored.tail
        pending = []
    }

    /// Replaces the entries with those that a snapshot covers. The snapshot may be from a term that
    /// the node hasn't heard of yet.
    package mutating func replaceEntries(by history: [Entry]) {
        entries = history
        if let term = history.last?.term, term > hardState.term {
            hardState = HardState(term: term, vote: nil)
        }
    }

    /// The log that a start finds. It includes at most `tailEntriesMax` entries, and the others
    /// must be fetched. Memberships that aren't known to be committed are always included.
    package func restored(committed: LogIndex, tailEntriesMax: Int) -> RestoredLog {
        let known = Int(committed.rawValue)
        let firstUncommittedMembership = entries.dropFirst(known).firstIndex {
            $0.kind == .configuration
        }
        let count = max(tailEntriesMax, firstUncommittedMembership.map { entries.count - $0 } ?? 0)
        var log = RestoredLog(
            hardState: hardState, terms: terms(after: .zero), tail: Array(entries.suffix(count)),
            committed: committed)
        log.membership = entries.prefix(known).last { $0.kind == .configuration }
            .flatMap { ClusterMembership(decoding: $0.data) }
        return log
    }

    /// Adopts a reopened log, which must hold all synced writes and any prefix of the rest. It
    /// applies the pending writes piece by piece, until the model matches the log.
    /// - Returns: whether the log holds exactly that.
    package mutating func adopt(_ restored: RestoredLog) -> Bool {
        let unreported = pending
        pending = []
        if matches(restored) { return true }
        for write in unreported {
            if let hardState = write.hardState {
                self.hardState = hardState
                if matches(restored) { return true }
            }
            if let from = write.truncateFrom {
                entries.removeLast(LogIndex(UInt64(entries.count)).next.distance(from: from))
                if matches(restored) { return true }
            }
            for entry in write.entries {
                entries.append(entry)
                if matches(restored) { return true }
            }
        }
        return false
    }

    private func matches(_ restored: RestoredLog) -> Bool {
        hardState == restored.hardState && terms(after: restored.terms.base) == restored.terms
            && entries.suffix(restored.tail.count).elementsEqual(restored.tail)
    }

    private func terms(after base: LogPosition) -> LogTerms {
        LogTerms(base: base, entries: entries.dropFirst(Int(base.index.rawValue)))
    }

    package func entry(at index: LogIndex) -> Entry? {
        let slot = Int(index.rawValue) - 1
        return entries.indices.contains(slot) ? entries[slot] : nil
    }

    /// Whether it has this entry, or had it until the log was damaged.
    package func hasStored(_ position: LogPosition) -> Bool {
        holds(position) || beforeDamage.contains(position)
    }

    /// Whether it has this entry.
    package func holds(_ position: LogPosition) -> Bool {
        let slot = Int(position.index.rawValue) - 1
        return entries.indices.contains(slot) && entries[slot].term == position.term
    }
}
