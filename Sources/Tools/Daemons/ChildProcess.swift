import CLinux
import CommandSupport
import Glibc
import Primitives
import SystemIO

/// Runs another program, such as `sendmail`, `qrencode` or `rclone`, with a timeout. It feeds the
/// program's standard input, and captures either its output or its errors.
final class ChildProcess {
    enum Stream: Int32 {
        case output = 1
        case errors = 2
    }

    enum End {
        /// The exit code, and the beginning of the captured stream.
        case exited(Int32, [UInt8])
        case killed
    }

    let beganAt = SystemClock.monotonicNow()
    private var pid: pid_t = 0
    private let captureFile: UnsafeMutablePointer<FILE>
    private let timeout: Milliseconds
    private let hasOwnGroup: Bool

    static let keptBytesMax = 4_096

    /// - Parameter name: a path, or a name that is looked up in `PATH`.
    static func find(_ name: String) -> String? {
        let folders = (getenv("PATH").map { String(cString: $0) } ?? "").split(separator: ":")
        let paths = name.contains("/") ? [name] : folders.map { "\($0)/\(name)" }
        return paths.first { FileSystem.isFile($0) && access($0, X_OK) == 0 }
    }

    /// - Parameter hasOwnGroup: false if a signal to this process's group should reach it too.
    init(
        _ program: String, _ arguments: [String], input bytes: [UInt8], keeping stream: Stream,
        timeout: Milliseconds, hasOwnGroup: Bool = true
    ) throws(CommandError) {
        // Unlike a pipe, a file can't block this process if the program doesn't read.
        guard let input = tmpfile() else { throw Self.failure("a temporary file", errno) }
        defer { fclose(input) }
        guard fwrite(bytes, 1, bytes.count, input) == bytes.count, fflush(input) == 0,
            lseek(fileno(input), 0, SEEK_SET) == 0, let captureFile = tmpfile()
        else { throw Self.failure("a temporary file", errno) }
        self.captureFile = captureFile
        self.timeout = timeout
        self.hasOwnGroup = hasOwnGroup
        let code = start([program] + arguments, reading: fileno(input), keeping: stream)
        guard code == 0 else { throw Self.failure(program, code) }
    }

    deinit { fclose(captureFile) }

    /// Waits for the program, and kills it once its timeout has passed. Returns nil if it is still
    /// running after `span`.
    func end(within span: Milliseconds, keeping bytesMax: Int = keptBytesMax) -> End? {
        let end = SystemClock.monotonicNow() + span
        var status: Int32 = 0
        while waitpid(pid, &status, WNOHANG) == 0 {
            if SystemClock.monotonicNow() > beganAt + timeout {
                kill(hasOwnGroup ? -pid : pid, SIGKILL)
            }
            if SystemClock.monotonicNow() > end { return nil }
            usleep(1_000)
        }
        // wait(2): the low seven bits are the signal, the next byte the exit code.
        guard status & 0x7f == 0 else { return .killed }
        let size = max(0, lseek(fileno(captureFile), 0, SEEK_END))
        var bytes = [UInt8](repeating: 0, count: min(size, bytesMax))
        let count = max(0, pread(fileno(captureFile), &bytes, bytes.count, 0))
        return .exited(status >> 8, Array(bytes[..<count]))
    }

    private static func failure(_ subject: String, _ code: Int32) -> CommandError {
        CommandError("\(subject): \(String(cString: strerror(code)))")
    }

    /// Spawns the program with default signal handling, so that it doesn't inherit this process's
    /// blocked signals. Returns 0 or an errno.
    private func start(_ command: [String], reading input: Int32, keeping stream: Stream) -> Int32 {
        var (actions, attributes) = (posix_spawn_file_actions_t(), posix_spawnattr_t())
        posix_spawn_file_actions_init(&actions)
        defer { posix_spawn_file_actions_destroy(&actions) }
        posix_spawn_file_actions_adddup2(&actions, input, STDIN_FILENO)
        posix_spawn_file_actions_adddup2(&actions, fileno(captureFile), stream.rawValue)
        posix_spawnattr_init(&attributes)
        defer { posix_spawnattr_destroy(&attributes) }
        var (none, all) = (sigset_t(), sigset_t())
        sigemptyset(&none)
        sigfillset(&all)
        posix_spawnattr_setsigmask(&attributes, &none)
        posix_spawnattr_setsigdefault(&attributes, &all)
        let group = hasOwnGroup ? POSIX_SPAWN_SETPGROUP : 0
        posix_spawnattr_setflags(
            &attributes, Int16(POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF | group))
        let argv = command.map { (argument: String) in strdup(argument) }
        defer { for argument in argv { free(argument) } }
        return posix_spawn(&pid, command[0], &actions, &attributes, argv + [nil], environ)
    }
}
