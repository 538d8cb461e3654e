// Swift 6 rejects `__environ` otherwise.
@preconcurrency import Glibc
import HTTPProtocol
import Primitives
import SystemIO

/// Posts over TLS through a child process, `holdfast-payments relay` (`WebhookRelay`). If
/// `holdfast` did this itself, every node would need Foundation, libcurl and OpenSSL.
final class WebhookRelayProcess {
    private let program: String
    private var child: (pid: pid_t, socket: Int32)?

    init() throws(CommandFailure) {
        let own = realpath("/proc/self/exe", nil)
        defer { free(own) }
        let folders = own.map { String(cString: $0).split(separator: "/").dropLast() } ?? []
        program = folders.map { "/\($0)" }.joined() + "/holdfast-payments"
        guard FileSystem.isFile(program) else {
            throw CommandFailure("a receiver with https needs \(program), which is missing")
        }
    }

    func send(_ call: ClusterClient.Call) throws -> WebhookReply {
        let child = try child ?? start()
        self.child = child
        let request =
            jsonBody { request in
                request.field("url", call.url)
                request.field("body", String(decoding: call.body, as: UTF8.self))
                request.object("headers") { headers in
                    for (name, value) in call.headers { headers.field(name, value) }
                }
            } + "\n".utf8
        // The socket blocks, and the answer is one short write, so neither comes in parts.
        _ = Glibc.send(child.socket, request, request.count, Int32(MSG_NOSIGNAL))
        var waiting = pollfd(fd: child.socket, events: Int16(POLLIN), revents: 0)
        let isReady = poll(&waiting, 1, Int32(call.timeout.rawValue)) > 0
        var line = [UInt8](repeating: 0, count: 4_096)
        let count = isReady ? read(child.socket, &line, line.count) : 0
        let answer = try? JSONValue(parsing: Array(line.prefix(max(count, 0))))
        if let status = answer?["status"]?.integer {
            return WebhookReply(status: Int(status), retryAfter: answer?["retry_after"]?.text)
        }
        // A late answer must not be taken for the answer to the next request.
        kill(child.pid, SIGKILL)
        waitpid(child.pid, nil, 0)
        close(child.socket)
        self.child = nil
        let silence = isReady ? "\(program) has ended" : "no answer in time"
        throw CommandFailure(answer?["failure"]?.text ?? silence)
    }

    private func start() throws(SystemError) -> (pid: pid_t, socket: Int32) {
        var ends: [Int32] = [0, 0]
        guard
            socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0, &ends) == 0
        else { throw SystemError(operation: "socketpair", errno: errno) }
        defer { close(ends[1]) }
        var actions = posix_spawn_file_actions_t()
        posix_spawn_file_actions_init(&actions)
        defer { posix_spawn_file_actions_destroy(&actions) }
        posix_spawn_file_actions_adddup2(&actions, ends[1], STDIN_FILENO)
        posix_spawn_file_actions_adddup2(&actions, ends[1], STDOUT_FILENO)
        let words = [strdup(program), strdup("relay"), nil]
        defer { for word in words { free(word) } }
        var pid: pid_t = 0
        let code = posix_spawn(&pid, program, &actions, nil, words, __environ)
        guard code == 0 else {
            close(ends[0])
            throw SystemError(operation: "start \(program)", errno: code)
        }
        return (pid, ends[0])
    }
}
