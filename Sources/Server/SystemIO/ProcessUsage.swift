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

/// A process's figures from `/proc/PID/stat` (proc(5)).
package struct ProcessStat: Hashable, Sendable {
    /// The user and system time of all its threads.
    package let processorNanoseconds: UInt64
    /// The time from the machine's boot to the process's start.
    package let startNanoseconds: UInt64
    package let virtualBytes: Int
    package let residentBytes: Int

    /// - Parameter process: a process id, or `self`. Returns nil if there is no such process.
    package init?(of process: String) {
        guard let text = try? readFile("/proc/\(process)/stat") else { return nil }
        self.init(text)
    }

    /// Fields are counted from 1. Field 2, the command, is in parentheses, and may itself contain
    /// spaces and parentheses.
    package init?(_ text: [UInt8]) {
        guard let bracket = text.lastIndex(of: UInt8(ascii: ")")) else { return nil }
        let fields = text[(bracket + 1)...].split(separator: UInt8(ascii: " "))
        func field(_ number: Int) -> UInt64? {
            let index = number - 3
            guard fields.indices.contains(index) else { return nil }
            return UInt64(String(decoding: fields[index], as: UTF8.self))
        }
        guard let user = field(14), let system = field(15), let start = field(22),
            let virtual = field(23), let pages = field(24)
        else { return nil }
        let tick = 1_000_000_000 / UInt64(sysconf(Int32(_SC_CLK_TCK)))
        processorNanoseconds = (user + system) * tick
        startNanoseconds = start * tick
        virtualBytes = Int(clamping: virtual)
        residentBytes = Int(clamping: pages) * sysconf(Int32(_SC_PAGESIZE))
    }
}
