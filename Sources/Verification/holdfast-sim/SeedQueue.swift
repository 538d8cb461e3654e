import Primitives
import SaleChecks
import Simulation
import SystemIO

/// Runs seeds in worker processes, each of which gets a batch of consecutive seeds. If a broken
/// invariant crashes a worker, that is an ordinary failure of its current seed, and a new worker
/// gets the rest of the batch.
struct SeedQueue {
    /// A seed whose run broke a promise.
    struct Failure {
        var seed: UInt64
        var violations: [Violation]
    }

    /// How many seeds are run.
    enum Extent {
        /// All seeds, unless so many fail that more would add nothing.
        case all
        /// Stops at the first failing seed, once all earlier ones have passed.
        case untilFailure

        /// The seeds per worker batch. It is small, so that all workers finish at about the same
        /// time.
        fileprivate var batchSize: UInt64 {
            switch self {
            case .all: 16
            case .untilFailure: 1
            }
        }

        fileprivate var failuresMax: Int {
            switch self {
            case .all: 10
            case .untilFailure: 1
            }
        }
    }

    struct Result {
        var tally = Tally()
        var done = 0
        var failures: [Failure] = []
    }

    /// A worker, and its output for the current seed.
    private struct Worker {
        var process: ChildProcess
        /// The next seed that it hasn't finished, and how many it has left.
        var next: UInt64
        var left: UInt64
        var violations: [Violation] = []
        /// The lines that aren't part of its report, such as the message of a crash.
        var otherOutput: [String] = []
    }

    private let extent: Extent
    private let options: RunOptions
    private var nextSeed: UInt64
    private var seedsLeft: UInt64
    private var workers: [Worker] = []
    private(set) var result = Result()

    private static let progressMilliseconds: Int32 = 500

    init(_ options: RunOptions, _ extent: Extent = .all) {
        self.options = options
        self.extent = extent
        nextSeed = options.firstSeed
        seedsLeft = options.seedCount
    }

    /// - Parameter progress: called periodically.
    mutating func run(_ progress: (Result) -> Void) throws(SystemError) {
        let begin = SystemClock.monotonicNow()
        let batchSize = min(extent.batchSize, max(1, options.seedCount / UInt64(options.jobs)))
        while true {
            if let timeMax = options.timeMax,
                SystemClock.monotonicNow().milliseconds(since: begin) >= timeMax
            {
                seedsLeft = 0
            }
            while workers.count < options.jobs, seedsLeft > 0,
                result.failures.count < extent.failuresMax
            {
                let count = min(seedsLeft, batchSize)
                try start(nextSeed, count)
                nextSeed += count
                seedsLeft -= count
            }
            guard !workers.isEmpty else { return }
            let ready = ChildProcess.ready(
                workers.map(\.process), within: Self.progressMilliseconds)
            for index in ready.reversed() { try readOutput(index) }
            progress(result)
        }
    }

    private mutating func start(_ first: UInt64, _ count: UInt64) throws(SystemError) {
        let process = try ChildProcess(
            ["run", "\(first)", "--seeds", "\(count)", "--worker"] + options.overrideArguments)
        workers.append(Worker(process: process, next: first, left: count))
    }

    private mutating func readOutput(_ index: Int) throws(SystemError) {
        if let lines = workers[index].process.nextLines() {
            for line in lines { take(line, index) }
            return
        }
        let worker = workers.remove(at: index)
        let ending = worker.process.wait()
        guard worker.left > 0 else { return }
        // The worker died during a seed. The rest of its batch goes to another worker.
        // "rror" matches both "error" and "Error".
        let message = worker.otherOutput.first { $0.contains("rror") } ?? "without a word"
        let violation =
            ending == SeedTimeLimit.ending
            ? Violation(.ending, "the seed used \(SeedTimeLimit.seconds) s of processor time")
            : Violation(.invariant, "\(message) (\(ending))")
        result.failures.append(Failure(seed: worker.next, violations: [violation]))
        result.done += 1
        if worker.left > 1, result.failures.count < extent.failuresMax {
            try start(worker.next + 1, worker.left - 1)
        }
    }

    private mutating func take(_ line: String, _ index: Int) {
        switch WorkerLine(line) {
        case .begins: workers[index].otherOutput = []
        case .violates(let violation): workers[index].violations.append(violation)
        case .ends(let seed, let tally):
            result.tally += tally
            result.done += 1
            if !workers[index].violations.isEmpty {
                result.failures.append(
                    Failure(seed: seed, violations: workers[index].violations))
            }
            workers[index].violations = []
            workers[index].next = seed + 1
            workers[index].left -= 1
        case nil: workers[index].otherOutput.append(line)
        }
    }
}
