import Glibc
import SystemIO

/// Ensures that nothing outlives the tests, even if they crash or are killed. A shell reads from a
/// pipe until this process is gone, then ends the registered processes and removes the folders.
final class ProcessGuard: Sendable {
    static let shared = ProcessGuard()

    private let pipe: Int32

    // The script checks what each process runs, because another program may have reused its id.
    private static let script = """
        while read -r kind name; do
            case "$kind" in
                process) processes="$processes $name" ;;
                folder) folders="$folders $name" ;;
            esac
        done
        for pid in $processes; do
            grep -qs holdfast "/proc/$pid/cmdline" && kill -9 "$pid"
        done
        rm -rf -- $folders
        """

    private init() {
        var ends: [Int32] = [0, 0]
        let piped = Glibc.pipe(&ends)
        precondition(piped == 0, "no pipe: errno \(errno)")
        // The write end must close with this process, so no child may inherit it.
        for end in ends { _ = fcntl(end, F_SETFD, FD_CLOEXEC) }
        pipe = ends[1]
        var actions = posix_spawn_file_actions_t()
        posix_spawn_file_actions_init(&actions)
        posix_spawn_file_actions_adddup2(&actions, ends[0], STDIN_FILENO)
        posix_spawn_file_actions_addopen(&actions, STDOUT_FILENO, "/dev/null", O_WRONLY, 0)
        posix_spawn_file_actions_addopen(&actions, STDERR_FILENO, "/dev/null", O_WRONLY, 0)
        let shell = try? ChildProcess.spawn("/bin/sh", ["-c", Self.script], actions)
        precondition(shell != nil, "no shell")
        posix_spawn_file_actions_destroy(&actions)
        close(ends[0])
    }

    func watch(process pid: pid_t) { tell("process \(pid)\n") }
    func watch(folder: String) { tell("folder \(folder)\n") }

    private func tell(_ line: String) {
        let bytes = Array(line.utf8)
        let written = write(pipe, bytes, bytes.count)
        precondition(written == bytes.count, "the guard is gone: errno \(errno)")
    }
}
