import CLinux
import Glibc

/// Another program that this process has started. Foundation's `Process` isn't used, because it
/// would link all of Foundation into a node, and it runs a thread that reaps children.
package struct Subprocess: Sendable {
    package enum Ending: Hashable, Sendable {
        case exited(Int32)
        case signalled(Int32)

        /// wait(2): the low seven bits are the signal, and the next byte is the exit code.
        fileprivate init(status: Int32) {
            self = status & 0x7f == 0 ? .exited(status >> 8 & 0xff) : .signalled(status & 0x7f)
        }
    }

    package let pid: Int32

    /// The program starts with no signal blocked or ignored. Only an ignored `SIGHUP` stays
    /// ignored, so that `nohup` also protects the program.
    /// - Parameters:
    ///   - command: a path or a name in `PATH`, and the arguments.
    ///   - streams: this process's descriptor for each of the program's standard streams.
    ///   - hasOwnGroup: false if a signal to this process's group, such as Ctrl-C, reaches it too.
    package init(_ command: [String], streams: [Int32: Int32], hasOwnGroup: Bool = false)
        throws(SystemError)
    {
        var (actions, attributes) = (posix_spawn_file_actions_t(), posix_spawnattr_t())
        posix_spawn_file_actions_init(&actions)
        defer { posix_spawn_file_actions_destroy(&actions) }
        for (stream, descriptor) in streams {
            posix_spawn_file_actions_adddup2(&actions, descriptor, stream)
        }
        posix_spawnattr_init(&attributes)
        defer { posix_spawnattr_destroy(&attributes) }
        var (blocked, defaults) = (sigset_t(), sigset_t())
        sigemptyset(&blocked)
        sigfillset(&defaults)
        sigdelset(&defaults, SIGHUP)
        posix_spawnattr_setsigmask(&attributes, &blocked)
        posix_spawnattr_setsigdefault(&attributes, &defaults)
        let group = hasOwnGroup ? POSIX_SPAWN_SETPGROUP : 0
        posix_spawnattr_setflags(
            &attributes, Int16(POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF | group))
        let arguments = command.map { (argument: String) in strdup(argument) }
        defer { for argument in arguments { free(argument) } }
        var pid: pid_t = 0
        let code = posix_spawnp(&pid, command[0], &actions, &attributes, arguments + [nil], environ)
        guard code == 0 else { throw SystemError(operation: command[0], errno: code) }
        self.pid = pid
    }

    /// Nil while the program runs. Only one call returns its ending.
    package func poll() -> Ending? {
        var status: Int32 = -1
        return waitpid(pid, &status, WNOHANG) == 0 ? nil : Ending(status: status)
    }

    package func wait() -> Ending {
        var status: Int32 = -1
        _ = uninterrupted { waitpid(pid, &status, 0) }
        return Ending(status: status)
    }
}
