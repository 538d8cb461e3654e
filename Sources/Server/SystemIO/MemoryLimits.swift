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
        let group = Self.ofCgroup { path in
            (try? readFile(path)).map { String(decoding: $0, as: UTF8.self) }
        }
        residentBytes = min(machine > 0 ? machine : .max, group, configured ?? .max)
        dataBytes = Self.limit(RLIMIT_DATA)
        mappedBytes = Self.limit(RLIMIT_AS)
    }

    private static func limit(_ resource: __rlimit_resource) -> Int {
        var limit = rlimit()
        let isKnown = getrlimit(__rlimit_resource_t(resource.rawValue), &limit) == 0
        return isKnown ? Int(clamping: limit.rlim_cur) : .max
    }

    /// For both versions of cgroups(7). A container sees its own group at the root.
    /// - Parameter contents: returns a file's text, or nil if there is no such file.
    package static func ofCgroup(_ contents: (String) -> String?) -> Int {
        var lowest = Int.max
        for line in contents("/proc/self/cgroup")?.split(separator: "\n") ?? [] {
            let fields = line.split(separator: ":", maxSplits: 2, omittingEmptySubsequences: false)
            guard fields.count == 3,
                fields[1].isEmpty || fields[1].split(separator: ",").contains("memory")
            else { continue }
            let (root, files) =
                fields[1].isEmpty
                ? ("/sys/fs/cgroup", ["memory.max", "memory.high"])
                : ("/sys/fs/cgroup/memory", ["memory.limit_in_bytes"])
            let names = fields[2].split(separator: "/").map(String.init)
            for depth in 0...names.count {
                for file in files {
                    let text = contents(([root] + names[..<depth] + [file]).joined(separator: "/"))
                    lowest = min(lowest, text.flatMap { Int($0.prefix { $0 != "\n" }) } ?? .max)
                }
            }
        }
        return lowest
    }
}
