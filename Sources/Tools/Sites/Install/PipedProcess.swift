import CLinux
import CommandSupport
import Glibc
import Synchronization
import SystemIO

/// Another program, whose input and output are a socket to this process. It stays in this process's
/// group, so it can ask for a password at the terminal, and Ctrl-C ends it too.
final class PipedProcess: Sendable {
    private let pid: pid_t
    private let socket: Int32
    private let sending = Mutex(())
    private let unread = Mutex<ArraySlice<UInt8>>([])

    /// - Parameter includesErrors: whether its standard error goes to the socket too.
    init(_ command: [String], includesErrors: Bool) throws(CommandError) {
        var ends: [Int32] = [0, 0]
        let kind = Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue)
        guard socketpair(AF_UNIX, kind, 0, &ends) == 0 else {
            throw CommandError("\(command[0]): \(SystemError.text(errno))")
        }
        defer { close(ends[1]) }
        var actions = posix_spawn_file_actions_t()
        posix_spawn_file_actions_init(&actions)
        defer { posix_spawn_file_actions_destroy(&actions) }
        for stream in [STDIN_FILENO, STDOUT_FILENO] + (includesErrors ? [STDERR_FILENO] : []) {
            posix_spawn_file_actions_adddup2(&actions, ends[1], stream)
        }
        let argv = command.map { (argument: String) in strdup(argument) }
        defer { for argument in argv { free(argument) } }
        var pid: pid_t = 0
        let code = posix_spawnp(&pid, command[0], &actions, nil, argv + [nil], environ)
        guard code == 0 else {
            close(ends[0])
            throw CommandError("\(command[0]): \(SystemError.text(code))")
        }
        self.pid = pid
        socket = ends[0]
    }

    deinit { close(socket) }

    /// Sends the bytes in one piece, even if another thread sends too.
    /// - Returns: false if the program no longer reads.
    func send(_ bytes: [UInt8]) -> Bool {
        sending.withLock { _ in
            var rest = bytes[...]
            while !rest.isEmpty {
                let count = rest.withUnsafeBytes {
                    Glibc.send(socket, $0.baseAddress, $0.count, Int32(MSG_NOSIGNAL))
                }
                guard count >= 0 || errno == EINTR else { return false }
                rest = rest.dropFirst(max(count, 0))
            }
            return true
        }
    }

    /// Nil once the output has ended.
    func readLine() -> String? {
        unread.withLock { unread in
            var line: [UInt8] = []
            while true {
                let part = unread.prefix { $0 != UInt8(ascii: "\n") }
                line += part
                if part.count < unread.count {
                    unread = unread.dropFirst(part.count + 1)
                    return line.asText
                }
                var chunk = [UInt8](repeating: 0, count: 65_536)
                let count = read(socket, &chunk, chunk.count)
                unread = chunk.prefix(max(count, 0))
                let hasEnded = count == 0 || count < 0 && errno != EINTR
                if hasEnded { return line.isEmpty ? nil : line.asText }
            }
        }
    }

    /// Ends the program's input, and waits for it to exit.
    /// - Returns: the rest of its output, or nil if it has failed.
    @discardableResult func finish() -> [String]? {
        shutdown(socket, Int32(SHUT_WR))
        let lines = Array(AnyIterator(readLine))
        var status: Int32 = -1
        while waitpid(pid, &status, 0) < 0, errno == EINTR {}
        return status == 0 ? lines : nil
    }
}
