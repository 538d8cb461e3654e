import Glibc
import Primitives

// The basis of all system calls in this module: their errors, their retries after a signal, and the
// descriptors that they work on.

/// A system call that failed for an external reason, with its address or path and the error number.
/// A call that fails because of a bug (a closed descriptor, a bad pointer) ends the process instead
/// of throwing.
package struct SystemError: Error, Hashable, Sendable, CustomStringConvertible {
    /// The call and its subject, such as `bind 127.0.0.1:8101`.
    package var operation: String
    /// The error number, as in errno(3).
    package var errno: Int32

    package init(operation: String, errno: Int32) {
        self.operation = operation
        self.errno = errno
    }

    package var description: String { "\(operation): \(Self.text(errno)) (errno \(errno))" }

    /// The system's message for an error number, such as "Connection refused".
    package static func text(_ errno: Int32) -> String {
        // strerror(3) is thread-safe in glibc since 2.32.
        guard let text = strerror(errno) else { return "unknown error" }
        return String(cString: text)
    }
}

/// Retries a call for as long as a signal interrupts it (signal(7), "Interruption of system
/// calls"). Every blocking call goes through here, except close(2), which must not be retried, and
/// epoll_wait(2), where an interruption is an empty iteration.
@inline(__always)
func uninterrupted<Result: FixedWidthInteger & SignedInteger>(_ call: () -> Result) -> Result {
    while true {
        let result = call()
        guard result == -1, errno == EINTR else { return result }
    }
}

/// Runs a call and throws the system's error when it returns -1.
@inline(__always)
@discardableResult
func checked<Result: FixedWidthInteger & SignedInteger>(
    _ operation: @autoclosure () -> String, _ call: () -> Result
) throws(SystemError) -> Result {
    let result = uninterrupted(call)
    guard result == -1 else { return result }
    let code = errno
    throw systemError(operation(), code)
}

/// The error to throw for `errno`. Crashes if the error indicates a bug.
func systemError(_ operation: String, _ errno: Int32) -> SystemError {
    invariant(
        errno != EBADF && errno != EFAULT && errno != EINVAL && errno != ENOTSOCK,
        "\(operation): the program passed a bad argument: \(SystemError.text(errno))")
    return SystemError(operation: operation, errno: errno)
}

/// An open file descriptor with one owner, closed when the owner releases it. The type can't be
/// copied, so a descriptor is never closed twice, or used after its number has been reassigned.
package struct Descriptor: ~Copyable, Sendable {
    /// The number, for system calls while this value exists.
    package let rawValue: Int32

    /// Takes ownership of an open descriptor.
    package init(owning rawValue: Int32) {
        invariant(rawValue >= 0, "descriptor \(rawValue) is not open")
        self.rawValue = rawValue
    }

    /// Gives up ownership without closing, for handing the descriptor to another thread.
    package consuming func release() -> Int32 {
        let number = rawValue
        discard self
        return number
    }

    deinit {
        // Linux frees the number even when close(2) is interrupted, so it is never retried.
        let result = Glibc.close(rawValue)
        invariant(result == 0 || errno != EBADF, "descriptor \(rawValue) was closed elsewhere")
    }
}
