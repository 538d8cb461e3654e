import Primitives
import SaleChecks
import Simulation
import Testing

/// The shrinker finds the smallest plan that still fails. No simulation runs here, because the test
/// decides what fails.
@Suite struct ShrinkerTests {
    private static func scenario(faults: Int) -> Scenario {
        var scenario = Scenario(seed: 1)
        scenario.span = .seconds(40)
        scenario.plan = FaultPlan(
            (0..<faults).map { number in
                PlannedFault(
                    at: Milliseconds(Int64(number) * 1_000),
                    fault: .loss(permille: number), span: Milliseconds(100))
            })
        return scenario
    }

    private static func has(_ scenario: Scenario, _ permille: Int) -> Bool {
        scenario.plan.faults.contains { $0.fault == .loss(permille: permille) }
    }

    @Test func faultsThatTheFailureDoesNotNeedAreRemoved() throws {
        var shrinker = try #require(
            Shrinker(Self.scenario(faults: 30)) { scenario in
                Self.has(scenario, 3) && Self.has(scenario, 17)
                    ? Violation(.electionSafety, "two leaders") : nil
            })
        shrinker.shrink()
        #expect(
            shrinker.smallest.plan.faults.map(\.fault) == [.loss(permille: 3), .loss(permille: 17)])
        #expect(shrinker.smallest.span > .seconds(17))
        #expect(shrinker.smallest.span < .seconds(18))
        #expect(shrinker.tries < 200)
    }

    @Test func aFailureThatNeedsNoFaultLosesThemAll() throws {
        var shrinker = try #require(
            Shrinker(Self.scenario(faults: 30)) { _ in Violation(.convergence, "never") })
        shrinker.shrink()
        #expect(shrinker.smallest.plan.faults.isEmpty)
        #expect(shrinker.smallest.span <= Milliseconds(500))
    }

    /// A violation of another rule is a different bug.
    @Test func shrinkingKeepsTheViolatedRule() throws {
        var shrinker = try #require(
            Shrinker(Self.scenario(faults: 10)) { scenario in
                Self.has(scenario, 5)
                    ? Violation(.durability, "lost") : Violation(.convergence, "never")
            })
        shrinker.shrink()
        #expect(shrinker.smallest.plan.faults.map(\.fault) == [.loss(permille: 5)])
    }

    @Test func aScenarioThatKeepsItsPromisesIsNotShrunk() {
        #expect(Shrinker(Self.scenario(faults: 3)) { _ in nil } == nil)
    }
}
