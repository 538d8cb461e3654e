import CommandSupport
import Glibc
import Primitives
import SystemIO

// What the programs that follow a cluster have in common.

/// Writes a line with the time to standard error.
func report(_ text: String, as priority: JournalPriority = .info) {
    writeToStandardError("\(priority.prefix)\(SystemClock.wallNow().text) \(text)\n")
}

/// A daemon may end at any moment, because it keeps its position on disk.
func exitOnStopSignals() {
    for stop in StopSignal.allCases where stop != .hangUp {
        signal(stop.number) { _ in exitAtOnce(ExitCode.success) }
    }
}

extension CommandFailure {
    /// Whether the cluster has refused the key, so that no other node would accept it.
    var isAboutKey: Bool { problemCode == "unauthenticated" || problemCode == "forbidden" }
}
