/// Decides whether a history of holds is linearizable.
package enum LinearizabilityCheck {
    /// How many events may be tried before a part of the history is given up as undecided.
    package struct Limits: Hashable, Sendable {
        package var stepsMax: Int
        package init(stepsMax: Int = 5_000_000) { self.stepsMax = stepsMax }
    }

    /// Judges a whole history.
    package static func judge(_ history: History, limits: Limits = Limits()) -> Verdict {
        let translation = Translation(history)
        var counts = Verdict.Counts(history)
        counts.localReads = translation.localReadCount
        counts.idle = translation.idleCount
        var contradictions = translation.registry.contradictions
        var doubts: [String] = []
        if contradictions.isEmpty {
            let components = translation.input.components
            counts.components = components.count
            for component in components {
                let excesses = component.holds.compactMap {
                    translation.registry.keys[Int($0.key)].excess
                }
                guard excesses.isEmpty else {
                    doubts += excesses
                    continue
                }
                var check = ComponentCheck(component, stepsMax: limits.stepsMax)
                switch check.outcome() {
                case .linearizable: break
                case .contradictory(let contradiction): contradictions.append(contradiction)
                case .undecided(let doubt): doubts.append(doubt)
                }
                counts.steps += check.stepsTaken
            }
        }
        let judgement: Verdict.Judgement =
            if !contradictions.isEmpty {
                .contradictory(contradictions)
            } else {
                doubts.isEmpty ? .linearizable : .undecided(doubts)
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
