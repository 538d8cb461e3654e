import Primitives
package import SaleChecks

/// Shrinks a failing scenario to fewer faults and a shorter run, as long as it still breaks the
/// same rule. Uses delta debugging (Zeller and Hildebrandt, "Simplifying and isolating
/// failure-inducing input", 2002) on the plan's list.
package struct Shrinker {
    /// The smallest scenario so far that fails.
    package private(set) var smallest: Scenario
    /// Scenarios tried.
    package private(set) var tries = 0
    private let rule: Violation.Rule
    private let failure: (Scenario) -> Violation?

    private static let spanMin = Milliseconds(250)

    /// - Parameter failure: runs a scenario and returns its first violation.
    /// - Returns: nil if the scenario doesn't fail.
    package init?(_ scenario: Scenario, failure: @escaping (Scenario) -> Violation?) {
        guard let violation = failure(scenario) else { return nil }
        smallest = scenario
        rule = violation.rule
        self.failure = failure
    }

    /// Shrinks until nothing more can be removed.
    package mutating func shrink() {
        var before: Scenario
        repeat {
            before = smallest
            shorten()
            removeFaults()
        } while smallest.plan != before.plan || smallest.span != before.span
    }

    /// Shortens the run in halving steps, and drops the faults after its new end.
    private mutating func shorten() {
        var step = Milliseconds(smallest.span.rawValue / 2)
        while step >= Self.spanMin {
            var candidate = smallest
            candidate.span = candidate.span - step
            candidate.plan.faults.removeAll { $0.at >= candidate.span }
            if candidate.span < Self.spanMin || !keepIfFailing(candidate) {
                step = Milliseconds(step.rawValue / 2)
            }
        }
    }

    /// Removes ever smaller groups of faults.
    private mutating func removeFaults() {
        var parts = 2
        while !smallest.plan.faults.isEmpty {
            let faults = smallest.plan.faults
            let size = max(1, faults.count / parts)
            let starts = stride(from: 0, to: faults.count, by: size)
            let found = starts.contains { start in
                var candidate = smallest
                candidate.plan.faults.removeSubrange(start..<min(start + size, faults.count))
                return keepIfFailing(candidate)
            }
            if found {
                parts = max(2, parts - 1)
            } else if size == 1 {
                return
            } else {
                parts = min(faults.count, parts * 2)
            }
        }
    }

    /// Runs the candidate, and keeps it if it breaks the same rule.
    private mutating func keepIfFailing(_ candidate: Scenario) -> Bool {
        tries += 1
        guard failure(candidate)?.rule == rule else { return false }
        smallest = candidate
        return true
    }
}
