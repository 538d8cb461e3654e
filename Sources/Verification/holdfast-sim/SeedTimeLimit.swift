import Glibc
import SystemIO

/// Lets Linux end a worker whose seed never finishes.
///
/// The limit counts processor time, because a busy machine can keep a sound worker waiting for
/// minutes. A seed has one thread and never sleeps, so it can only hang in a loop.
enum SeedTimeLimit {
    /// A seed takes a second or two.
    static let seconds: rlim_t = 180
    /// How a worker ends when it exceeds the limit.
    static let ending = ChildProcess.Ending.signalled(SIGXCPU)

    /// A worker calls this before each seed.
    static func restart() {
        // A process inherits the signals that its parent ignores.
        signal(SIGXCPU, SIG_DFL)
        let resource = __rlimit_resource_t(RLIMIT_CPU.rawValue)
        var limit = rlimit()
        getrlimit(resource, &limit)
        let usedSeconds = rlim_t(ProcessUsage.processCPUNanoseconds() / 1_000_000_000)
        limit.rlim_cur = min(usedSeconds + seconds, limit.rlim_max)
        setrlimit(resource, &limit)
    }
}
