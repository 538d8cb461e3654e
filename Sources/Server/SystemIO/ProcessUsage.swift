import Glibc
package import Primitives

/// This process's use of the machine's resources.
package enum ProcessUsage {
    /// Processor time of the whole process, user and system, in nanoseconds.
    package static func processCPUNanoseconds() -> UInt64 {
        nanoseconds(of: CLOCK_PROCESS_CPUTIME_ID)
    }

    /// Processor time of the calling thread, user and system, in nanoseconds.
    package static func threadCPUNanoseconds() -> UInt64 {
        nanoseconds(of: CLOCK_THREAD_CPUTIME_ID)
    }

    /// When this process began, by the current wall clock. `restartProcess` doesn't change it.
    /// - Parameter stat: this process's own.
    package static func startedAt(_ stat: ProcessStat) -> WallTime {
        let age = Int64(nanoseconds(of: CLOCK_BOOTTIME)) - Int64(stat.startNanoseconds)
        return WallTime(SystemClock.wallNow().rawValue - age / 1_000_000)
    }

    /// The number of open descriptors. Since Linux 6.2, it is the folder's size. On older kernels,
    /// the entries are counted, minus the descriptor used for counting.
    package static func openDescriptors() -> Int? {
        let path = "/proc/self/fd"
        var status = stat()
        if stat(path, &status) == 0, status.st_size > 0 { return Int(status.st_size) }
        guard let folder = opendir(path) else { return nil }
        defer { closedir(folder) }
        var count = 0
        while readdir(folder) != nil { count += 1 }
        // Subtracts the folder's own descriptor, `.` and `..`.
        return count - 3
    }

    /// How many descriptors may be open.
    package static func descriptorsMax() throws(SystemError) -> Int {
        Int(clamping: try descriptorLimit().rlim_cur)
    }

    private static func descriptorLimit() throws(SystemError) -> rlimit {
        var limit = rlimit()
        try checked("getrlimit") { getrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit) }
        return limit
    }

    /// Raises the limit of open descriptors to the most that this process may have, if the system
    /// allows it.
    /// - Returns: the limit now in effect.
    package static func raiseDescriptorLimit() throws(SystemError) -> Int {
        let limit = try descriptorLimit()
        var raised = limit
        raised.rlim_cur = limit.rlim_max
        let isRaised = setrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &raised) == 0
        return Int(clamping: isRaised ? raised.rlim_cur : limit.rlim_cur)
    }
}
