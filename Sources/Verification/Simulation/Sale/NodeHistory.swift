package import NodeCore
package import Primitives

/// Records the simulated clients' requests and answers, each with the cluster's commit index at
/// that moment. `AnswerCheck` later looks for a state between the two that explains the answer.
package struct NodeHistory {
    /// One request and its answer.
    package struct Call {
        package let request: RequestID
        package let operation: Operation
        /// The cluster's commit index when the call began. A correct answer is at least this
        /// recent.
        package let from: LogIndex
        /// Nanoseconds since the beginning.
        package let calledAt: UInt64
        /// Whether all attempts carry one id, as with `Holdfast-Call`.
        let hasID: Bool
        package fileprivate(set) var endedAt: UInt64 = 0
        /// The cluster's commit index when the call ended. A correct answer is no more recent.
        package fileprivate(set) var through: LogIndex?
        package fileprivate(set) var answer: Answer?
        /// For a local read, the commit index at the time when the node says it was last up to
        /// date.
        package fileprivate(set) var freshThrough = LogIndex.zero
        /// How long ago that was, by the node's clock. Nil means never.
        package fileprivate(set) var staleness: Milliseconds?
        /// Whether the caller was told that an earlier attempt got no answer.
        package fileprivate(set) var isAfterLostAnswer = false
    }

    /// In order of their start.
    package private(set) var calls: [Call] = []
    private var slots: [RequestID: Int] = [:]

    package init() {}

    mutating func begins(
        _ request: RequestID, _ operation: Operation, hasID: Bool = false, commit: LogIndex,
        at time: UInt64
    ) {
        slots[request] = calls.count
        calls.append(
            Call(request: request, operation: operation, from: commit, calledAt: time, hasID: hasID)
        )
    }

    mutating func ends(
        _ reply: Reply, commit: LogIndex, freshThrough: LogIndex, staleness: Milliseconds?,
        isAfterLostAnswer: Bool = false, at time: UInt64
    ) {
        guard let slot = slots[reply.id] else { return }
        calls[slot].through = commit
        calls[slot].answer = reply.answer
        calls[slot].freshThrough = freshThrough
        calls[slot].staleness = staleness
        calls[slot].isAfterLostAnswer = isAfterLostAnswer
        calls[slot].endedAt = time
    }
}
