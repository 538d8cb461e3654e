import API
import CommandSupport
import Glibc
import HTTPProtocol
import Primitives
import Synchronization
import SystemIO
import Telemetry

// What the daemons for backups, mail and webhooks have in common: logging, stop signals and
// options.

/// The node's logger, if a daemon runs inside `holdfast dev`. It never waits for a reader.
let sharedLogger = Mutex<Logger?>(nil)

/// Writes a line with the time to standard error.
func report(_ text: String, as priority: JournalPriority = .info) {
    if let logger = sharedLogger.withLock({ $0 }) {
        return logger.info("webhooks", ["detail": "\(text)"])
    }
    writeToStandardError("\(priority.prefix)\(SystemClock.wallNow().text) \(text)\n")
}

/// Makes SIGTERM and SIGINT exit at once. That is safe, because a daemon keeps its position on
/// disk.
func exitOnStopSignals() {
    for stop in StopSignal.allCases where stop != .hangUp {
        signal(stop.number) { _ in exitAtOnce(ExitCode.success) }
    }
}

private let hasStopSignal = Atomic(false)

/// For a daemon that finishes its current work first.
/// - Returns: a function that says whether SIGTERM or SIGINT has arrived.
func recordStopSignals() -> () -> Bool {
    // Initialize the variable now. Its first use takes a lock, which a signal handler must not do.
    hasStopSignal.store(false, ordering: .relaxed)
    for stop in StopSignal.allCases where stop != .hangUp {
        signal(stop.number) { _ in hasStopSignal.store(true, ordering: .relaxed) }
    }
    return { hasStopSignal.load(ordering: .relaxed) }
}

extension Parameter {
    static let sellerKey = keyFile("a seller's key")
    static let followedGroup = option(
        "--group N",
        "the group to follow, if the address leads to several. Run a copy for each, with its",
        "own cursor file")
}

extension CommandError {
    /// The node's reason for a refusal. Nil if there is none, or if this version doesn't know it.
    var problem: ProblemCode? { problemCode.flatMap(ProblemCode.init) }

    /// Whether the cluster has refused the key, so that no other node would accept it.
    var isAboutKey: Bool { problem == .unauthenticated || problem == .forbidden }
}
