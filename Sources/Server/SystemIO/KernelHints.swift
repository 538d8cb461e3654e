import CLinux
import Glibc

// Settings that only make the program faster: socket options, thread priorities and the tuning of
// malloc.

/// A socket option that only speeds up connections or restarts. Callers ignore whether it was set,
/// because `KernelHints` reports once which options a machine refuses.
enum SocketOption: String, CaseIterable {
    case noDelay = "TCP_NODELAY"
    case reuseAddress = "SO_REUSEADDR"
    case sharePort = "SO_REUSEPORT"
    case userTimeout = "TCP_USER_TIMEOUT"
    case keepAlive = "SO_KEEPALIVE"
    case keepAliveIdle = "TCP_KEEPIDLE"
    case keepAliveInterval = "TCP_KEEPINTVL"
    case unsentMax = "TCP_NOTSENT_LOWAT"

    private var option: (level: Int32, name: Int32) {
        switch self {
        case .noDelay: (Int32(IPPROTO_TCP), TCP_NODELAY)
        case .reuseAddress: (SOL_SOCKET, SO_REUSEADDR)
        case .sharePort: (SOL_SOCKET, SO_REUSEPORT)
        case .userTimeout: (Int32(IPPROTO_TCP), TCP_USER_TIMEOUT)
        case .keepAlive: (SOL_SOCKET, SO_KEEPALIVE)
        case .keepAliveIdle: (Int32(IPPROTO_TCP), TCP_KEEPIDLE)
        case .keepAliveInterval: (Int32(IPPROTO_TCP), TCP_KEEPINTVL)
        case .unsentMax: (Int32(IPPROTO_TCP), TCP_NOTSENT_LOWAT)
        }
    }

    /// - Returns: whether the system allows it.
    @discardableResult
    func set(on descriptor: borrowing Descriptor, to value: Int32 = 1) -> Bool {
        var value = value
        return setsockopt(
            descriptor.rawValue, option.level, option.name, &value,
            socklen_t(MemoryLayout<Int32>.size)) == 0
    }
}

/// System calls that only make the program faster. Seccomp filters and hardened systemd units may
/// refuse them, and the program continues without them.
package enum KernelHints {
    /// Tries each one in a way that changes nothing, and names those that the system refuses.
    package static func refused() -> [String] {
        var refused: [String] = []
        // The zeros are PRIO_PROCESS and the calling thread.
        if setpriority(0, 0, getpriority(0, 0)) != 0 {
            refused.append("setpriority: background work competes with requests")
        }
        if getenv(tunables) == nil {
            refused.append("execve: \(tunables) is not set, so malloc is slower")
        }
        if let socket = try? checked("socket", { socket(AF_INET, streamType, 0) }) {
            let descriptor = Descriptor(owning: socket)
            for option in SocketOption.allCases where !option.set(on: descriptor) {
                refused.append("setsockopt: \(option.rawValue) is not available")
            }
        }
        return refused
    }
}

/// The environment variable that glibc reads its settings from.
let tunables = "GLIBC_TUNABLES"

/// Makes malloc keep more freed memory in each thread's cache. One iteration of a node frees the
/// memory of hundreds of requests. By default, the cache holds seven blocks of each size, and
/// malloc has to search for all others.
///
/// Glibc reads the setting only when a program starts (mallopt(3) has no such parameter), so the
/// program restarts itself once. Existing settings in the environment are kept. Returns if there is
/// nothing to do, or if the restart fails, which only costs speed. A program with more privileges
/// than its caller (`secure_getenv` returns nil) isn't restarted, because glibc removes the setting
/// at each start, and it would restart for ever.
package func enlargeMallocCache(_ arguments: [String]) {
    guard getenv(tunables) == nil, setenv(tunables, "glibc.malloc.tcache_count=512", 1) == 0,
        secure_getenv(tunables) != nil
    else { return }
    _ = restartProcess(arguments)
    unsetenv(tunables)
}

/// Returns all free pages to the kernel. By itself, malloc keeps those that lie below any
/// allocation. Other threads' allocations may block for a few milliseconds, so call this only after
/// a large piece of work.
package func trimMalloc() { _ = malloc_trim(0) }
