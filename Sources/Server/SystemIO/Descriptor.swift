import Primitives
import Glibc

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
