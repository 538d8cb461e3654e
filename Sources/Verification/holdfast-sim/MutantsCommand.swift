import Primitives
import SaleChecks
import Simulation
import SystemIO

/// `holdfast-sim mutants`: proves that the checkers catch the planted bugs. A planted bug, or
/// mutant, is a deliberate mistake in the nodes' code that test builds can switch on.
struct MutantsCommand {
    static let help = """
        holdfast-sim mutants [NAME…] [SEED] [--seeds N] [--span MS] [--plan PLAN] [--jobs N]

        Plants each bug, or only the named ones, and runs seeds from SEED on until one breaks a
        promise. Prints a table with the bug, the number of seeds, the promise and the real time.
        Then it runs the same seeds without a bug, and nothing may break. For the bugs, see
        Sources/Core/Primitives/Mutant.swift. Works only in builds with -D MUTANTS.

          --seeds N       give up on a bug after N seeds; 3000 by default
          --span MS       length of each sale, instead of the one that the seed draws
          --plan PLAN     faults, instead of those that the seed draws; see `run --help`
          --jobs N        processes to run at once; 1 by default

        """

    private let options: RunOptions
    private let mutants: [Mutant]

    private static let seedsMax: UInt64 = 3_000

    init(_ arguments: [String]) throws(UsageError) {
        var names: [Mutant] = []
        var rest: [String] = []
        for argument in arguments {
            if argument.first?.isLetter == true, rest.last != "--plan" {
                names.append(try RunOptions.mutant(argument))
            } else {
                rest.append(argument)
            }
        }
        // In a build without planted bugs, this throws the error that says so.
        if names.isEmpty { _ = try RunOptions.mutant(Mutant.voteTwice.rawValue) }
        mutants = names.isEmpty ? Mutant.allCases : names
        options = try RunOptions(rest, seedCount: Self.seedsMax)
    }

    func run() -> Int32 {
        do throws(SystemError) {
            return try table()
        } catch {
            SimulationProgram.complain("holdfast-sim: \(error)\n")
            return ExitCode.failure
        }
    }

    private func table() throws(SystemError) -> Int32 {
        writeToStandardOutput("| planted bug | seeds | caught by | ms |\n|---|---|---|---|\n")
        var caught = 0
        var seedsNeeded: UInt64 = 0
        for mutant in mutants {
            let begin = SystemClock.monotonicNow()
            let failure = try firstFailure(with: mutant)
            let elapsed = SystemClock.monotonicNow().milliseconds(since: begin).rawValue
            guard let failure, let violation = failure.violations.first else {
                writeToStandardOutput(
                    "| `\(mutant.rawValue)` | \(options.seedCount) | **not caught** "
                        + "| \(elapsed) |\n")
                continue
            }
            caught += 1
            let seeds = failure.seed - options.firstSeed + 1
            seedsNeeded = max(seedsNeeded, seeds)
            writeToStandardOutput(
                "| `\(mutant.rawValue)` | \(seeds) | \(violation.checker) | \(elapsed) |\n")
        }
        writeToStandardOutput("\n\(caught) of \(mutants.count) planted bugs are caught.\n")
        let alarms = try falseAlarms(in: seedsNeeded)
        return caught == mutants.count && alarms == 0
            ? ExitCode.success : ExitCode.failure
    }

    private func firstFailure(with mutant: Mutant) throws(SystemError) -> SeedQueue.Failure? {
        var options = options
        options.mutant = mutant
        var queue = SeedQueue(options, .untilFailure)
        try queue.run { _ in }
        return queue.result.failures.min { $0.seed < $1.seed }
    }

    /// Runs the same seeds without a bug, because a check that fails there proves nothing.
    private func falseAlarms(in seeds: UInt64) throws(SystemError) -> Int {
        guard seeds > 0 else { return 0 }
        var options = options
        options.seedCount = seeds
        var queue = SeedQueue(options)
        try queue.run { _ in }
        let failures = queue.result.failures
        writeToStandardOutput(
            "Without a planted bug \(failures.count) of the same \(queue.result.done) seeds fail.\n"
        )
        for failure in failures.prefix(3) {
            writeToStandardOutput(
                "seed \(failure.seed): \(failure.violations.first.map { "\($0)" } ?? "")\n")
        }
        return failures.count
    }
}

extension Violation {
    /// The checker's rule or the invariant's number that caught the violation.
    fileprivate var checker: String {
        guard rule == .invariant else { return rule.rawValue }
        let number = what.split(separator: " ").first { $0.hasPrefix("INV") }
        return number.map { String($0.prefix { $0 != ":" }) } ?? rule.rawValue
    }
}
