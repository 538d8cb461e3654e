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
    private let process: Subprocess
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
        do {
            process = try Subprocess(
                [program] + arguments,
                streams: [STDIN_FILENO: fileno(input), stream.rawValue: fileno(captureFile)],
                hasOwnGroup: hasOwnGroup)
        } catch {
            fclose(captureFile)
            throw Self.failure(program, error.errno)
        }
        self.captureFile = captureFile
        self.timeout = timeout
        self.hasOwnGroup = hasOwnGroup
    }

    deinit { fclose(captureFile) }

    /// Waits for the program, and kills it once its timeout has passed. Returns nil if it is still
    /// running after `span`.
    func end(within span: Milliseconds, keeping bytesMax: Int = keptBytesMax) -> End? {
        let end = SystemClock.monotonicNow() + span
        var ending = process.poll()
        while ending == nil {
            if SystemClock.monotonicNow() > beganAt + timeout {
                kill(hasOwnGroup ? -process.pid : process.pid, SIGKILL)
            }
            if SystemClock.monotonicNow() > end { return nil }
            usleep(1_000)
            ending = process.poll()
        }
        guard case .exited(let code) = ending else { return .killed }
        let size = max(0, lseek(fileno(captureFile), 0, SEEK_END))
        var bytes = [UInt8](repeating: 0, count: min(size, bytesMax))
        let count = max(0, pread(fileno(captureFile), &bytes, bytes.count, 0))
        return .exited(code, Array(bytes[..<count]))
    }

    private static func failure(_ subject: String, _ code: Int32) -> CommandError {
        CommandError("\(subject): \(SystemError.text(code))")
    }
}
