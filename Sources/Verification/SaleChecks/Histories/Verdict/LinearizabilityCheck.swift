/// Decides whether a recorded history of requests and answers is linearizable: whether one order of
/// the operations explains every answer, with each operation between its call and its return.
///
/// For example, Ann and Bob both get seat A-1 for a minute, one second apart, and nobody releases
/// it. No order explains both answers, so the verdict names them as a contradiction.
package enum LinearizabilityCheck {
    /// How many events may be tried before a part of the history is given up as undecided.
    package struct Limits: Hashable, Sendable {
        package var stepsMax: Int
        package init(stepsMax: Int = 5_000_000) { self.stepsMax = stepsMax }
    }

    /// Checks a whole history.
    package static func verdict(of history: History, limits: Limits = Limits()) -> Verdict {
        let translation = Translation(history)
        var counts = Verdict.Counts(history)
        counts.localReads = translation.localReadCount
        counts.idle = translation.idleCount
        var contradictions = translation.registry.contradictions
        var undecidedReasons: [String] = []
        if contradictions.isEmpty {
            let components = translation.input.components
            counts.components = components.count
            for component in components {
                // A component can't be checked if one of its holds exceeds the checker's limits.
                let excesses = component.holds.compactMap {
                    translation.registry.keys[Int($0.key)].exceededLimit
                }
                guard excesses.isEmpty else {
                    undecidedReasons += excesses
                    continue
                }
                var check = ComponentCheck(component, stepsMax: limits.stepsMax)
                switch check.outcome() {
                case .linearizable: break
                case .contradictory(let contradiction): contradictions.append(contradiction)
                case .undecided(let reason): undecidedReasons.append(reason)
                }
                counts.steps += check.stepsTaken
            }
        }
        let judgement: Verdict.Judgement =
            if !contradictions.isEmpty {
                .contradictory(contradictions)
            } else {
                undecidedReasons.isEmpty ? .linearizable : .undecided(undecidedReasons)
            }
        return Verdict(judgement: judgement, counts: counts)
    }
}

extension Verdict.Counts {
    fileprivate init(_ history: History) {
        for operation in history.operations {
            switch operation.action.ending {
            case .ok: ok += 1
            case .refused: refused += 1
            case .unknown: unknown += 1
            }
        }
    }
}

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
    /// Their indexes in `History.operations`, in ascending order.
    package let operations: [Int]
    /// Why the answers can't all be true.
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
