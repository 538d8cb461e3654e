import Glibc
import SystemIO

/// A copy of this program that runs seeds, and reports through a pipe. If an invariant crashes it,
/// this process survives and reports the seed.
final class ChildProcess {
    private let process: Subprocess
    let output: Int32
    /// Output that doesn't make a whole line yet.
    private var rest: [UInt8] = []

    init(_ arguments: [String]) throws(SystemError) {
        var pipes: [Int32] = [0, 0]
        guard pipe(&pipes) == 0 else { throw SystemError(operation: "pipe", errno: errno) }
        for end in pipes { _ = fcntl(end, F_SETFD, FD_CLOEXEC) }
        defer { close(pipes[1]) }
        // A backtrace takes half a second, and doesn't identify the seed.
        setenv("SWIFT_BACKTRACE", "enable=no", 1)
        process = try Subprocess(
            ["/proc/self/exe"] + arguments,
            streams: [STDOUT_FILENO: pipes[1], STDERR_FILENO: pipes[1]])
        output = pipes[0]
    }

    deinit { close(output) }

    /// Waits for more lines. Returns nil at the end.
    func nextLines() -> [String]? {
        var chunk = [UInt8](repeating: 0, count: 16_384)
        var count = 0
        repeat {
            count = chunk.withUnsafeMutableBytes { read(output, $0.baseAddress, $0.count) }
        } while count < 0 && errno == EINTR
        guard count > 0 else { return nil }
        rest += chunk[..<count]
        var lines: [String] = []
        while let end = rest.firstIndex(of: UInt8(ascii: "\n")) {
            lines.append(String(decoding: rest[..<end], as: UTF8.self))
            rest.removeSubrange(...end)
        }
        return lines
    }

    /// Waits for the process to end, and removes its files. Call it after the last line.
    func wait() -> Subprocess.Ending {
        defer { ScratchFolder.remove(of: process.pid) }
        return process.wait()
    }

    /// The indexes of the children that have output, or have ended.
    static func ready(_ children: [ChildProcess], within milliseconds: Int32) -> [Int] {
        var descriptors = children.map {
            pollfd(fd: $0.output, events: Int16(POLLIN), revents: 0)
        }
        guard poll(&descriptors, nfds_t(descriptors.count), milliseconds) > 0 else { return [] }
        return descriptors.indices.filter { descriptors[$0].revents != 0 }
    }
}

/// Lets Linux end a worker whose seed never finishes.
///
/// The limit counts processor time, because a busy machine can keep a sound worker waiting for
/// minutes. A seed has one thread and never sleeps, so it can only hang in a loop.
enum SeedTimeLimit {
    /// The limit for one seed, which usually takes a second or two.
    static let seconds: rlim_t = 180
    /// How a worker ends when it exceeds the limit.
    static let ending = Subprocess.Ending.signalled(SIGXCPU)

    /// Sets the limit anew. A worker calls this before each seed.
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
