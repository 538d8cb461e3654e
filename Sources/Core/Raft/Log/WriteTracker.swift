// Tracks how much of Raft's state is on disk.
//
// Raft changes its log in memory at once, and goes on while the disk catches up. Everything that
// one call changes is staged here, and issued as one numbered write. The log later reports the
// number up to which it has synced.
//
// A report names a write rather than an entry's index, because an index can be used twice:
//
// 1. Write 7 has entry 20 from the leader of term 3, and is on its way to the disk.
// 2. The leader of term 4 replaces entry 20. That is write 8.
// 3. The log reports write 7.
//
// If the report said "entry 20", this node would acknowledge the new entry while its disk had the
// old one (etcd-io/raft calls this the ABA race). For the same reason, a truncation lowers the
// index that each earlier write vouches for.

import Primitives

/// The writes that this process has requested from its log, and how many of them are on disk.
struct WriteTracker: Sendable {
    private struct Append: Sendable {
        let write: WriteID
        var last: LogIndex
    }
    private var issued = WriteID.zero
    private var synced = WriteID.zero
    /// The last write that has the term and the vote.
    private var hardStateWrite = WriteID.zero
    /// Appends that are not yet synced, in order. Each has the last of its entries that was not
    /// truncated since.
    private var appends: [Append] = []
    /// The changes of the current call, until `issue` returns them as one write.
    private var staged: LogWrite?
    /// The current log is on disk up to here.
    private(set) var durableIndex: LogIndex

    init(durableIndex: LogIndex) {
        self.durableIndex = durableIndex
    }

    /// Once this write is synced, everything requested so far is on disk.
    var lastRequestedWrite: WriteID { staged?.id ?? issued }
    var isSynced: Bool { synced == lastRequestedWrite }
    var isHardStateSynced: Bool { hardStateWrite <= synced }

    mutating func stage(_ hardState: HardState) {
        var write = takeStaged()
        write.hardState = hardState
        hardStateWrite = write.id
        staged = write
    }

    mutating func stage(truncateFrom index: LogIndex) {
        var write = takeStaged()
        invariant(write.entries.isEmpty && write.truncateFrom == nil, "INV-10: \(write)")
        write.truncateFrom = index
        staged = write
        durableIndex = min(durableIndex, index.previous)
        // A planted bug, which only the simulator can switch on.
        if Mutant.staleCompletionCounts.isPlanted { return }
        for slot in appends.indices { appends[slot].last = min(appends[slot].last, index.previous) }
    }

    /// The entries must follow the log's last entry.
    mutating func stage(_ entries: [Entry]) {
        guard let last = entries.last?.index else { return }
        var write = takeStaged()
        if write.entries.isEmpty { write.entries = entries } else { write.entries += entries }
        appends.append(Append(write: write.id, last: last))
        staged = write
    }

    mutating func stage(_ marks: DoubtMarks) {
        var write = takeStaged()
        write.marks = marks
        staged = write
    }

    private mutating func takeStaged() -> LogWrite {
        staged.take()
            ?? LogWrite(id: issued.next, hardState: nil, truncateFrom: nil, entries: [])
    }

    /// The write that carries out everything staged. Nil if nothing was staged.
    mutating func issue() -> LogWrite? {
        guard let write = staged.take() else { return nil }
        issued = write.id
        return write
    }

    mutating func record(_ report: DurabilityReport) {
        invariant(report.upTo <= issued, "INV-08: \(report.upTo) synced of \(issued)")
        synced = max(synced, report.upTo)
        let done = appends.prefix { $0.write <= synced }
        if let last = done.last { durableIndex = last.last }
        appends.removeFirst(done.count)
    }
}
