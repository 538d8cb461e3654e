// Queues the work that waits for a read index (`Raft+Reads.swift`). Raft returns a read index once
// it has confirmed the leadership. When this node has applied that index, its state has everything
// that was committed when the work arrived.

package import Inventory
package import Primitives
package import Raft

/// Work that waits for a read index. It is done once leadership was confirmed after the work
/// arrived, and everything committed by then is applied.
package enum ConfirmedWork: Sendable {
    case read(RequestID, ReadOperation)
    /// A write's refusal, which this node found as the leader of that term. It is sent only if the
    /// node still leads the same term, because otherwise another leader may have changed the state.
    case answer(Waiter, Outcome, Term)
    /// A write that applied state could not decide yet, so it is planned again.
    case plan(RequestID, WriteOperation)
    /// An attempt of a call that may have been answered already (`NodeCore+Attempts.swift`).
    indirect case attempt(ClientRequest)
    /// A call to the payment provider, which only a leader may make.
    case providerCall(ProviderCallID)
}

/// Linearizable reads. All reads of one iteration share a read index. They wait until the index is
/// known, and then until it is applied. This also shows how fresh this node's state is.
package struct ReadBatches: Sendable {
    private struct Batch {
        var id: ReadID
        var askedAt: MonotonicTime
        var work: [ConfirmedWork]
        /// Known once the leader has answered.
        var index = LogIndex.zero
    }

    /// Work for which no read index was requested yet.
    private var gathered: [ConfirmedWork] = []
    /// Batches whose read index was requested, oldest first.
    private var asked: [Batch] = []
    /// Confirmed batches, by rising time, and so by rising index.
    private var confirmed: [Batch] = []
    private var lastID = ReadID(0)
    private var lastAskedAt: MonotonicTime?
    private var batchedWorkCount = 0
    /// This node's state is at least as new as the leader's was at this time. Nil if they have
    /// never been compared.
    package private(set) var freshAsOf: MonotonicTime?

    package init() {}

    /// All work that is not done yet.
    package var count: Int { gathered.count + batchedWorkCount }

    /// Adds work to the next read.
    package mutating func append(_ work: ConfirmedWork) { gathered.append(work) }

    /// Starts one read for all the work added since the last call. If there is none, but no read
    /// was started for `interval`, starts one to find out how fresh this node is.
    package mutating func next(at now: MonotonicTime, every interval: Milliseconds) -> ReadID? {
        guard isDue(at: now, every: interval) else { return nil }
        lastAskedAt = now
        lastID = ReadID(lastID.rawValue + 1)
        batchedWorkCount += gathered.count
        asked.append(Batch(id: lastID, askedAt: now, work: gathered))
        gathered.removeAll(keepingCapacity: true)
        return lastID
    }

    /// Whether `next` would start a read.
    func isDue(at now: MonotonicTime, every interval: Milliseconds) -> Bool {
        guard gathered.isEmpty, let lastAskedAt else { return true }
        return now.milliseconds(since: lastAskedAt) >= interval
    }

    /// Makes the next iteration start a read. Called when there is a new leader, to check how fresh
    /// this node is.
    package mutating func measureSoon() { lastAskedAt = nil }

    /// Reads that have no index yet. If the leader changes, the new leader must be asked again.
    package var unanswered: [ReadID] { asked.map(\.id) }

    /// Takes Raft's answer for one read. A read index also serves all earlier reads, because it
    /// includes everything that was committed when they arrived. So a lost answer delays no work
    /// beyond the next one.
    /// - Returns: the work of a read that could not be confirmed.
    package mutating func resolve(_ outcome: ReadOutcome) -> [ConfirmedWork] {
        guard let slot = asked.firstIndex(where: { $0.id == outcome.id }) else { return [] }
        guard let index = outcome.index else {
            let batch = asked.remove(at: slot)
            batchedWorkCount -= batch.work.count
            return batch.work
        }
        for number in asked.indices[...slot] { asked[number].index = index }
        confirmed += asked[...slot]
        asked.removeSubrange(...slot)
        return []
    }

    /// The work of the next read whose index is applied. Nil if there is none.
    package mutating func popReady(appliedThrough applied: LogIndex) -> [ConfirmedWork]? {
        guard let first = confirmed.first, first.index <= applied else { return nil }
        confirmed.removeFirst()
        batchedWorkCount -= first.work.count
        freshAsOf = max(freshAsOf ?? first.askedAt, first.askedAt)
        return first.work
    }

    /// Removes and returns the work of reads that were requested before `time`, and still wait for
    /// their read index or for it to be applied.
    package mutating func expire(askedBefore time: MonotonicTime) -> [ConfirmedWork] {
        var work: [ConfirmedWork] = []
        while let first = asked.first, first.askedAt < time {
            work += first.work
            asked.removeFirst()
        }
        if confirmed.contains(where: { $0.askedAt < time }) {
            for batch in confirmed where batch.askedAt < time { work += batch.work }
            confirmed.removeAll { $0.askedAt < time }
        }
        batchedWorkCount -= work.count
        return work
    }
}
