import Primitives
import Simulation
import SystemIO

/// The seeds that a command line asks for, and its overrides of their scenarios. The options can be
/// turned back into arguments, so that a failure can be replayed.
struct RunOptions {
    var firstSeed: UInt64 = 1
    var seedCount: UInt64
    var jobs = 1
    /// How long to keep starting new seeds. Nil means no limit.
    var timeMax: Milliseconds?
    /// Whether to run default clusters without faults.
    var isCalm = false
    /// Whether nodes use real SQLite files instead of a model.
    var hasFiles = false
    var plan: FaultPlan?
    var span: Milliseconds?
    var trace = NodeTrace.Form.none
    var commit: String?
    /// The planted bug to enable.
    var mutant: Mutant?
    /// Whether this process is a worker, whose parent reads its output.
    var isWorker = false

    private static let seedsMax: UInt64 = 10_000_000

    /// - Parameter seedCount: the default, if the arguments don't give one.
    init(_ arguments: [String], seedCount defaultCount: UInt64 = 1) throws(UsageError) {
        seedCount = defaultCount
        var reader = CommandLineReader<UsageError>(arguments, positionals: ["[SEED]"])
        while let option = try reader.next() {
            switch option {
            case "--seeds": seedCount = try reader.integer(in: 1...Self.seedsMax)
            case "--jobs": jobs = try reader.integer(in: 1...64)
            case "--minutes":
                timeMax = .seconds(try reader.integer(in: 1...100_000) * 60)
            case "--span": span = Milliseconds(try reader.integer(in: 1...3_600_000))
            case "--plan": plan = try Self.plan(try reader.value())
            case "--mutant": mutant = try Self.mutant(try reader.value())
            case "--commit": commit = try reader.value()
            case "--calm": isCalm = true
            case "--files": hasFiles = true
            case "--column": trace = .column
            case "--trace-json": trace = .json
            case "--worker": isWorker = true
            default: throw reader.unknownOption
            }
        }
        if let seed = reader.positionals.first { firstSeed = try Self.seed(seed) }
        if trace != .none, seedCount > 1 { throw UsageError("only one seed can be traced") }
        if isCalm, plan != nil { throw UsageError("--calm and --plan can't be combined") }
    }

    /// Creates a seed's run, on the requested kind of files.
    func run(_ seed: UInt64) -> SimulationRun {
        SimulationRun(scenario(seed), files: hasFiles ? SQLiteRows.maker : .model)
    }

    /// A seed's scenario, with the overrides applied.
    func scenario(_ seed: UInt64) -> Scenario {
        if isCalm { return .calm(seed: seed, span: span ?? .seconds(120)) }
        var scenario = Scenario(seed: seed)
        if let plan { scenario.plan = plan }
        if let span {
            scenario.span = span
            scenario.plan.faults.removeAll { $0.at >= span }
        }
        return scenario
    }

    /// The arguments that reproduce these overrides of the scenario.
    var overrideArguments: [String] {
        (isCalm ? ["--calm"] : []) + (hasFiles ? ["--files"] : [])
            + (span.map { ["--span", "\($0.rawValue)"] } ?? [])
            + (plan.map { ["--plan", "\($0)"] } ?? [])
            + (mutant.map { ["--mutant", $0.rawValue] } ?? [])
    }

    /// In decimal, or hexadecimal after `0x`.
    private static func seed(_ text: String) throws(UsageError) -> UInt64 {
        let number =
            text.hasPrefix("0x") ? UInt64(text.dropFirst(2), radix: 16) : UInt64(text)
        guard let number else { throw UsageError("unknown argument '\(text)'") }
        return number
    }

    static func mutant(_ name: String) throws(UsageError) -> Mutant {
        #if MUTANTS
            if let mutant = Mutant(rawValue: name) { return mutant }
            throw UsageError("there is no planted bug '\(name)'")
        #else
            throw UsageError("--mutant requires a build with -D MUTANTS")
        #endif
    }

    /// Enables the planted bug in this process.
    func plantMutant() {
        #if MUTANTS
            Mutant.planted = mutant
        #endif
    }

    /// Parses a plan from its text, or from the file with that name.
    private static func plan(_ text: String) throws(UsageError) -> FaultPlan {
        do throws(FaultPlanError) {
            return try FaultPlan(parsing: text)
        } catch {
            guard let bytes = try? readFile(text) else {
                throw UsageError("--plan: not a file, and not a plan: \(error)")
            }
            do throws(FaultPlanError) {
                return try FaultPlan(parsing: String(decoding: bytes, as: UTF8.self))
            } catch {
                throw UsageError("\(text): \(error)")
            }
        }
    }
}
