import Glibc

/// The limits that the system puts on this process's memory. Each counts something else.
package struct MemoryLimits: Hashable, Sendable {
    /// The machine's memory, and the limits of the process's cgroup and of its parents.
    package var residentBytes = Int.max
    /// `RLIMIT_DATA`, which counts private mappings that can be written, even if they never are.
    package var dataBytes = Int.max
    /// `RLIMIT_AS`, which counts all mappings.
    package var mappedBytes = Int.max

    package var lowest: Int { min(residentBytes, dataBytes, mappedBytes) }

    /// - Parameter configured: a further limit on resident memory.
    package init(configured: Int?) {
        let machine = sysconf(Int32(_SC_PHYS_PAGES)) * sysconf(Int32(_SC_PAGESIZE))
        let group = ControlGroups().memoryBytesMax
        residentBytes = min(machine > 0 ? machine : .max, group, configured ?? .max)
        dataBytes = Self.limit(RLIMIT_DATA)
        mappedBytes = Self.limit(RLIMIT_AS)
    }

    private static func limit(_ resource: __rlimit_resource) -> Int {
        var limit = rlimit()
        let isKnown = getrlimit(__rlimit_resource_t(resource.rawValue), &limit) == 0
        return isKnown ? Int(clamping: limit.rlim_cur) : .max
    }
}
