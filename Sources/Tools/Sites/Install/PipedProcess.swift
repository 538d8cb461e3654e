import CommandSupport
import Glibc
import Synchronization
import SystemIO

/// Another program, whose input and output are a socket to this process. It stays in this process's
/// group, so it can ask for a password at the terminal, and Ctrl-C ends it too.
final class PipedProcess: Sendable {
    private let process: Subprocess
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
        var streams = [STDIN_FILENO: ends[1], STDOUT_FILENO: ends[1]]
        if includesErrors { streams[STDERR_FILENO] = ends[1] }
        do { process = try Subprocess(command, streams: streams) } catch {
            close(ends[0])
            throw CommandError("\(command[0]): \(SystemError.text(error.errno))")
        }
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
        return process.wait() == .exited(0) ? lines : nil
    }
}
