import Primitives
import SaleChecks
import Simulation
import SystemIO

/// `holdfast-sim shrink`: reduces a failing seed to fewer faults and a shorter run, so that its
/// trace is short enough to read.
struct ShrinkCommand {
    static let help = """
        holdfast-sim shrink SEED [--span MS] [--plan PLAN] [--commit HASH]

        Removes faults from a failing seed's plan and shortens its run for as long as the same
        promise breaks. Prints the command that replays the smallest plan found.

        """

    private let program: String
    private let options: RunOptions

    init(_ program: String, _ arguments: [String]) throws(UsageError) {
        self.program = program
        options = try RunOptions(arguments)
        guard options.seedCount == 1, options.trace == .none else {
            throw UsageError("only one seed can be shrunk, and without a trace")
        }
    }

    func run() throws(UsageError) -> Int32 {
        let scenario = options.scenario(options.firstSeed)
        guard var shrinker = Shrinker(scenario, failure: failure) else {
            writeToStandardOutput("seed \(scenario.seed) keeps every promise\n")
            return ExitCode.success
        }
        shrinker.shrink()
        let smallest = shrinker.smallest
        var options = options
        options.plan = smallest.plan
        options.span = smallest.span
        let replay = [program, "run", "\(smallest.seed)"] + options.overrideArguments
        let finding = failure(of: smallest).map { "\($0)" } ?? "nothing"
        writeToStandardOutput(
            """
            \(shrinker.tries) runs: \(smallest.plan.faults.count) of \
            \(scenario.plan.faults.count) faults and \(smallest.span.rawValue) of \
            \(scenario.span.rawValue) ms are left
              \(finding)
              replay: \(replay.map(\.quoted).joined(separator: " ")) --column

            """)
        return ExitCode.failure
    }

    /// Returns the scenario's first violation. It runs in a separate process, because a broken
    /// invariant may crash it.
    private func failure(of scenario: Scenario) -> Violation? {
        var options = options
        options.plan = scenario.plan
        options.span = scenario.span
        var queue = SeedQueue(options)
        do throws(SystemError) { try queue.run { _ in } } catch { return nil }
        return queue.result.failures.first?.violations.first
    }
}
