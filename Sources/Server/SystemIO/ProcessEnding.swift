import Glibc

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
