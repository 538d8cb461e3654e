/// The result of checking a history.
package struct Verdict: Hashable, Sendable {
    package enum Judgement: Hashable, Sendable {
        case linearizable
        /// Each contradiction alone is enough.
        case contradictory([Contradiction])
        /// Neither a contradiction nor a linearization was found, for the given reasons.
        case undecided([String])
    }

    package let judgement: Judgement
    package let counts: Counts

    /// Statistics about the check.
    package struct Counts: Hashable, Sendable {
        package internal(set) var ok = 0
        package internal(set) var refused = 0
        package internal(set) var unknown = 0
        /// Reads that may be stale, and so aren't judged.
        package internal(set) var localReads = 0
        /// Operations that aren't judged, because they change and reveal nothing about holds or
        /// seats.
        package internal(set) var idle = 0
        /// Parts that have no seat and no hold in common.
        package internal(set) var components = 0
        /// The number of events tried, which measures the cost independently of the machine.
        package internal(set) var steps = 0
    }
}

/// Operations whose answers can't all be true.
package struct Contradiction: Hashable, Sendable {
    /// Their indexes in `History.operations`, in call order.
    package let operations: [Int]
    /// Contrasts what an answer says with what it can have found.
    package let reason: String
    init(operations: [Int], reason: String) {
        self.operations = operations.sorted()
        self.reason = reason
    }
}

extension History {
    /// An operation's line number in the history file. The first line is the header.
    package static func line(of operation: Int) -> Int { operation + 2 }
}
