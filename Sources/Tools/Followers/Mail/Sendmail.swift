import CLinux
import CommandSupport
import Glibc
import Primitives
import SystemIO

/// A program that takes a message as `sendmail -t -i` does. It does TLS and logs in.
struct Sendmail {
    private let program: String

    /// One run of the program.
    final class Delivery {
        fileprivate var pid: pid_t = 0
        /// The program's standard error.
        fileprivate let output: UnsafeMutablePointer<FILE>
        let beganAt = SystemClock.monotonicNow()
        private let timeout: Milliseconds

        fileprivate init(output: UnsafeMutablePointer<FILE>, timeout: Milliseconds) {
            (self.output, self.timeout) = (output, timeout)
        }

        deinit { fclose(output) }

        /// Nil if the program is still running after `span`.
        func result(within span: Milliseconds) -> Result<Void, MailFailure>? {
            let end = SystemClock.monotonicNow() + span
            var status: Int32 = 0
            while waitpid(pid, &status, WNOHANG) == 0 {
                if SystemClock.monotonicNow() > beganAt + timeout { kill(-pid, SIGKILL) }
                if SystemClock.monotonicNow() > end { return nil }
                usleep(1_000)
            }
            if status == 0 { return .success(()) }
            // wait(2): the low seven bits are the signal, the next byte the exit code.
            guard status & 0x7f == 0 else {
                return .failure(MailFailure(cause: .timeout, reason: "sendmail hung or crashed"))
            }
            var bytes = [UInt8](repeating: 0, count: 4_096)
            let count = max(0, pread(fileno(output), &bytes, bytes.count, 0))
            let text = String(decoding: bytes[..<count], as: UTF8.self)
            return .failure(MailFailure(exitCode: status >> 8, output: text))
        }
    }

    /// - Parameter name: a path, or a name that is looked up in `PATH`.
    init(_ name: String) throws(CommandFailure) {
        let folders = (getenv("PATH").map { String(cString: $0) } ?? "").split(separator: ":")
        let paths = name.contains("/") ? [name] : folders.map { "\($0)/\(name)" }
        guard let path = paths.first(where: { FileSystem.isFile($0) && access($0, X_OK) == 0 })
        else {
            throw CommandFailure(
                "\(name) is not a program. Install msmtp-mta, or name another with --sendmail")
        }
        program = path
    }

    func begin(_ message: [UInt8], timeout: Milliseconds) throws(MailFailure) -> Delivery {
        // Unlike a pipe, a file can't block this process if the program doesn't read.
        guard let input = tmpfile() else { throw Self.failure("a temporary file", errno) }
        defer { fclose(input) }
        guard fwrite(message, 1, message.count, input) == message.count, fflush(input) == 0,
            lseek(fileno(input), 0, SEEK_SET) == 0, let output = tmpfile()
        else { throw Self.failure("a temporary file", errno) }
        let delivery = Delivery(output: output, timeout: timeout)
        let code = start(delivery, reading: fileno(input))
        guard code == 0 else { throw Self.failure(program, code) }
        return delivery
    }

    private static func failure(_ subject: String, _ code: Int32) -> MailFailure {
        MailFailure(cause: .account, reason: "\(subject): \(String(cString: strerror(code)))")
    }

    /// The program gets a process group of its own, and none of this process's blocked signals.
    private func start(_ delivery: Delivery, reading input: Int32) -> Int32 {
        var (actions, attributes) = (posix_spawn_file_actions_t(), posix_spawnattr_t())
        posix_spawn_file_actions_init(&actions)
        defer { posix_spawn_file_actions_destroy(&actions) }
        posix_spawn_file_actions_adddup2(&actions, input, STDIN_FILENO)
        posix_spawn_file_actions_adddup2(&actions, fileno(delivery.output), STDERR_FILENO)
        posix_spawnattr_init(&attributes)
        defer { posix_spawnattr_destroy(&attributes) }
        var (none, all) = (sigset_t(), sigset_t())
        sigemptyset(&none)
        sigfillset(&all)
        posix_spawnattr_setsigmask(&attributes, &none)
        posix_spawnattr_setsigdefault(&attributes, &all)
        posix_spawnattr_setflags(
            &attributes,
            Int16(POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETPGROUP))
        let words = [program, "-t", "-i"].map { (word: String) in strdup(word) }
        defer { for word in words { free(word) } }
        return posix_spawn(&delivery.pid, program, &actions, &attributes, words + [nil], environ)
    }
}
