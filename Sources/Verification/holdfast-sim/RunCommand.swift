import Glibc
import Primitives
import Simulation
import SystemIO

/// `holdfast-sim run`: simulates a cluster for each seed, and reports the broken promises.
///
/// The command starts copies of itself with `--worker`, which run the seeds. Only a traced seed
/// runs in this process.
struct RunCommand {
    static let help = """
        holdfast-sim run [SEED] [OPTIONS]

        Runs a simulated cluster for each seed, and reports the first broken promise. SEED is
        decimal, or hexadecimal with 0x; 1 by default.

          --seeds N       number of seeds to run, from SEED on
          --jobs N        processes to run at once; 1 by default
          --minutes M     start no new seed after M minutes
          --span MS       length of the sale, instead of the one that the seed draws
          --plan PLAN     faults, instead of those that the seed draws: a file, or the text itself
                          as printed by `holdfast-sim plan SEED`, with lines or semicolons between
                          faults
          --calm          three nodes with default settings, 50 client operations per second for
                          120 s and no faults, instead of what the seed draws
          --files         use real SQLite files instead of a model
          --column        print a line for each Raft transition of a node (one seed only)
          --trace-json    the same as JSON; for the fields, see Simulation.md in the manual
          --mutant NAME   plant this bug (only in builds with -D MUTANTS)
          --commit HASH   version of the program to print with a failure

        Columns: milliseconds since the start, node, role (L leader, f follower, c candidate),
        term, vote, commit index, applied index, last entry (index/term), and what happened:
          *  start         x  end of the process    !  fault
          2> received from node 2                   >2 sent to node 2
          #  term, vote or role changed             =  writes are on the disk
          +  entries appended                       -  entries truncated
          ^  commit index rose

        """

    private let program: String
    private let options: RunOptions

    init(_ program: String, _ options: RunOptions) {
        self.program = program
        self.options = options
    }

    func run() -> Int32 {
        options.plantMutant()
        if options.isWorker { return work() }
        if options.trace != .none { return trace() }
        return runAll()
    }

    /// Runs seeds in this process, and reports to the parent process.
    private func work() -> Int32 {
        for seed in options.firstSeed..<options.firstSeed + options.seedCount {
            SeedTimeLimit.restart()
            tellParent(.begins(seed: seed))
            var run = options.run(seed)
            let report = run.run()
            let violations =
                report.violations.isEmpty
                ? SimulatedHistory.violations(of: run) : report.violations
            for violation in violations { tellParent(.violates(violation)) }
            tellParent(.ends(seed: seed, Tally(report)))
        }
        return ExitCode.success
    }

    private func tellParent(_ line: WorkerLine) { writeToStandardOutput(line.text + "\n") }

    /// Prints each transition of one seed.
    private func trace() -> Int32 {
        defer { ScratchFolder.remove(of: getpid()) }
        var run = options.run(options.firstSeed)
        // Unbuffered, because a broken invariant ends the process, and the last lines matter most.
        run.trace(options.trace) { writeToStandardOutput($0 + "\n") }
        let report = run.run()
        guard !report.violations.isEmpty else { return ExitCode.success }
        let failure = SeedQueue.Failure(seed: report.seed, violations: report.violations)
        SimulationProgram.complain(describe(failure))
        return ExitCode.failure
    }

    private func runAll() -> Int32 {
        let begin = SystemClock.monotonicNow()
        var reportedAt = begin
        var queue = SeedQueue(options)
        do {
            try queue.run { result in
                let now = SystemClock.monotonicNow()
                guard now.milliseconds(since: reportedAt) >= .seconds(5) else { return }
                reportedAt = now
                SimulationProgram.complain(
                    "\(result.done) of \(options.seedCount) seeds, "
                        + Pace(result.tally, now.milliseconds(since: begin)).description + "\n")
            }
        } catch {
            SimulationProgram.complain("holdfast-sim: \(error)\n")
            return ExitCode.failure
        }
        let result = queue.result
        for failure in result.failures.sorted(by: { $0.seed < $1.seed }) {
            writeToStandardOutput(describe(failure))
        }
        let elapsed = SystemClock.monotonicNow().milliseconds(since: begin)
        writeToStandardOutput(
            "\(result.done) seeds, \(result.failures.count) failed, "
                + "\(result.tally.served) answers, \(result.tally.steps) steps, "
                + Pace(result.tally, elapsed).description
                + ", trace \(String(result.tally.hash, radix: 16))\n")
        return result.failures.isEmpty
            ? ExitCode.success : ExitCode.failure
    }

    /// Describes the violation, and the commands that reproduce it.
    private func describe(_ failure: SeedQueue.Failure) -> String {
        let commit = options.commit.map { " of commit \($0)" } ?? ""
        let replay = ([program, "run", "\(failure.seed)"] + options.overrideArguments).map(\.quoted)
        let shrink = ([program, "shrink", "\(failure.seed)"] + options.overrideArguments).map(
            \.quoted)
        return "seed \(failure.seed)\(commit) FAILED\n"
            + failure.violations.prefix(3).map { "  \($0)\n" }.joined()
            + "  replay: \(replay.joined(separator: " ")) --column\n"
            + "  shrink: \(shrink.joined(separator: " "))\n"
    }
}

/// How virtual and real time compare.
struct Pace {
    private let virtual: Milliseconds
    private let real: Milliseconds

    init(_ tally: Tally, _ real: Milliseconds) {
        virtual = tally.span
        self.real = real
    }

    var description: String {
        let seconds = virtual.rawValue / 1_000
        let ratio = virtual.rawValue / max(1, real.rawValue)
        return "\(seconds / 3_600) h \(seconds / 60 % 60) min \(seconds % 60) s virtual in "
            + "\(real.rawValue) ms, \(ratio) x real time"
    }
}

extension String {
    /// Quoted for a shell.
    var quoted: String {
        let isPlain = allSatisfy { $0.isLetter || $0.isNumber || "/.-_=,".contains($0) }
        return isPlain && !isEmpty ? self : "'\(self)'"
    }
}

/// `holdfast-sim speed`: runs clusters without faults, to measure the simulator itself.
enum SpeedCommand {
    static let help = """
        holdfast-sim speed [SEED] [--span MS] [--jobs N]

        Measures how much virtual time passes in a second of real time. Uses `run --calm` with one
        seed for each of the N processes (1 by default).

        """

    static func run(_ program: String, _ arguments: [String]) throws(UsageError) -> Int32 {
        var options = try RunOptions(arguments)
        options.isCalm = true
        options.seedCount = UInt64(options.jobs)
        return RunCommand(program, options).run()
    }
}

/// `holdfast-sim plan`: prints the settings and the faults that a seed draws.
enum PlanCommand {
    static let help = """
        holdfast-sim plan SEED

        Prints the settings that a seed draws as a comment, then its faults, one per line.

        """

    static func run(_ arguments: [String]) throws(UsageError) -> Int32 {
        let options = try RunOptions(arguments)
        let scenario = options.scenario(options.firstSeed)
        writeToStandardOutput(
            """
            # seed \(scenario.seed): \(scenario.nodes) nodes, \(scenario.shardCount) shards, \
            \(scenario.span.rawValue) ms, \(scenario.clientLoad.clients) clients, \
            \(scenario.clientLoad.operationsPerSecond) operations a second
            # \(scenario.limits)

            """ + scenario.plan.faults.map { "\($0)\n" }.joined())
        return ExitCode.success
    }
}
