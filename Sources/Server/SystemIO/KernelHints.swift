import Glibc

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
