import Glibc

/// Lets a thread report what it was doing when it trapped, which means crashed on a failed check or
/// a bad memory access.
package enum Trap {
    private static let signals = [SIGILL, SIGTRAP, SIGSEGV, SIGBUS, SIGFPE]
    /// The time limit for `onTrap`. If the trap happened inside malloc, `onTrap` may wait for
    /// malloc's lock for ever.
    private static let timeoutSeconds: UInt32 = 5
    private static let stackBytes = 256 * 1_024

    // Proof: a program calls `watch` from one thread only. Another thread reads this
    // only while it traps, and then merely finds that it isn't the watched one.
    nonisolated(unsafe) private static var watched: (thread: pthread_t, onTrap: () -> Void)?
    // Proof: it is complete before the handler is installed, and only read from then
    // on.
    nonisolated(unsafe) private static var formerActions: [Int32: sigaction] = [:]

    /// Runs `onTrap` if the calling thread traps or touches bad memory, but not if somebody
    /// sends the process such a signal. Afterwards the process ends as it would have, with its
    /// backtrace. A later call replaces this one.
    package static func watch(_ onTrap: @escaping () -> Void) {
        let isInstalled = watched != nil
        watched = (pthread_self(), onTrap)
        guard !isInstalled else { return }
        provideStack()
        for signal in signals {
            var former = sigaction()
            sigaction(signal, nil, &former)
            formerActions[signal] = former
        }
        var action = sigaction()
        action.sa_flags = SA_SIGINFO | SA_ONSTACK
        action.__sigaction_handler.sa_sigaction = { signal, details, _ in
            // The kernel's own codes are positive (sigaction(2)).
            Trap.handle(signal, wasSent: (details?.pointee.si_code ?? 0) <= 0)
        }
        for signal in signals { sigaction(signal, &action, nil) }
    }

    /// A thread whose stack has overflowed needs another one for the handler (sigaltstack(2)).
    private static func provideStack() {
        var stack = stack_t()
        guard sigaltstack(nil, &stack) == 0, stack.ss_sp == nil else { return }
        stack = stack_t(ss_sp: malloc(stackBytes), ss_flags: 0, ss_size: stackBytes)
        sigaltstack(&stack, nil)
    }

    /// The signal handler. When it returns, the instruction traps again, and the former handler
    /// takes over.
    private static func handle(_ signal: Int32, wasSent: Bool) {
        for case (let signal, var former) in formerActions { sigaction(signal, &former, nil) }
        // A signal that a process has sent won't repeat itself, so raise it for the former handler.
        if wasSent {
            _ = raise(signal)
            return
        }
        guard let watched, pthread_equal(watched.thread, pthread_self()) != 0 else { return }
        alarm(timeoutSeconds)
        watched.onTrap()
        alarm(0)
    }
}
