import CLinux
import Glibc
import Primitives

// How the process stops: the signals that ask for it, and the calls that end or restart it.

/// The signals that ask a process to stop. It reads them on its loop, and stops gracefully.
package enum StopSignal: Hashable, Sendable, CaseIterable {
    case terminate
    case interrupt
    case hangUp

    /// Its number, as in signal(7).
    package var number: Int32 {
        switch self {
        case .terminate: SIGTERM
        case .interrupt: SIGINT
        case .hangUp: SIGHUP
        }
    }

    /// Keeps these signals pending until a `SignalReader` reads them. Also ignores SIGPIPE, so that
    /// a broken connection becomes a call's error. Call it on the main thread before any other
    /// thread starts, because a thread inherits its creator's mask.
    package static func block() {
        signal(SIGPIPE, SIG_IGN)
        var set = mask
        let code = pthread_sigmask(SIG_BLOCK, &set, nil)
        invariant(code == 0, "pthread_sigmask failed: errno \(code)")
    }

    /// From now on, these signals end the process at once, including any that are pending.
    package static func unblock() {
        var set = mask
        let code = pthread_sigmask(SIG_UNBLOCK, &set, nil)
        invariant(code == 0, "pthread_sigmask failed: errno \(code)")
    }

    /// Makes these signals end the process until they are blocked. That is their default, but a
    /// container's first process gets only signals that it has a handler for (pid_namespaces(7)).
    /// It also unblocks them. Call it before anything else, because `restartProcess` leaves them
    /// blocked.
    package static func endProcess() {
        if getpid() == 1 {
            for signal in [terminate, interrupt] {
                // The status by which shells report a process that a signal has ended.
                Glibc.signal(signal.number) { exitAtOnce(128 + $0) }
            }
        }
        unblock()
    }

    fileprivate static var mask: sigset_t {
        var set = sigset_t()
        sigemptyset(&set)
        for signal in allCases { sigaddset(&set, signal.number) }
        return set
    }
}

/// Reads blocked signals through a descriptor (signalfd(2)), to be registered with a loop for
/// reading.
package struct SignalReader: ~Copyable, Sendable {
    package let descriptor: Descriptor

    package init() throws(SystemError) {
        var set = StopSignal.mask
        let flags = Int32(SFD_NONBLOCK) | Int32(SFD_CLOEXEC)
        descriptor = Descriptor(owning: try checked("signalfd") { signalfd(-1, &set, flags) })
    }

    /// The next pending signal, if any.
    package func next() throws(SystemError) -> StopSignal? {
        let number = descriptor.rawValue
        var info = signalfd_siginfo()
        let count = uninterrupted {
            read(number, &info, MemoryLayout<signalfd_siginfo>.size)
        }
        guard count >= 0 else {
            let code = errno
            if code == EAGAIN { return nil }
            throw systemError("read signalfd", code)
        }
        return StopSignal.allCases.first { $0.number == Int32(info.ssi_signo) }
    }
}

/// Ends the process at once, without flushing buffers or running exit handlers.
package func exitAtOnce(_ code: Int32) -> Never { Glibc._exit(code) }

/// Ends the process as `kill -9` does.
package func killProcess() -> Never {
    Glibc.kill(getpid(), SIGKILL)
    Glibc._exit(137)
}

/// Restarts the program in this process, with the same id and arguments, closed files and fresh
/// memory (execve(2)). Returns only on failure. It runs the current program, even if its file has
/// been replaced. Signals that arrive meanwhile wait for its `StopSignal.endProcess`.
package func restartProcess(_ arguments: [String]) -> SystemError {
    var pointers: [UnsafeMutablePointer<CChar>?] = arguments.map { strdup($0) }
    defer { for pointer in pointers { free(pointer) } }
    pointers.append(nil)
    StopSignal.block()
    execv("/proc/self/exe", pointers)
    let code = errno
    StopSignal.unblock()
    return systemError("execv", code)
}

/// Whether systemd started this process as a unit's command. If so, it wasn't started by hand, and
/// it runs again at each start (systemd.exec(5), SYSTEMD_EXEC_PID, since version 248).
package func isSystemdUnitCommand() -> Bool {
    guard let pid = getenv("SYSTEMD_EXEC_PID") else { return false }
    return String(cString: pid) == "\(getpid())"
}
