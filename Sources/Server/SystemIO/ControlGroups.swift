/// The cgroups(7) that limit this process, in both versions of their file system.
package struct ControlGroups {
    private let contents: (String) -> String?

    /// - Parameter contents: returns a file's text, or nil if there is no such file.
    package init(_ contents: @escaping (String) -> String?) { self.contents = contents }

    init() { self.init { (try? readFile($0)).map { String(decoding: $0, as: UTF8.self) } } }

    package var memoryBytesMax: Int {
        folders(of: "memory").flatMap {
            numbers(in: $0, "memory.max", "memory.high", "memory.limit_in_bytes")
        }.min() ?? .max
    }

    /// The quota of processor time, in whole processors.
    package var processorsMax: Int {
        folders(of: "cpu").compactMap { folder in
            let times = numbers(in: folder, "cpu.max", "cpu.cfs_quota_us", "cpu.cfs_period_us")
            // Without a limit, the quota is "max" or -1.
            return times.count == 2 && times.allSatisfy { $0 > 0 } ? times[0] / times[1] : nil
        }.min() ?? .max
    }

    /// The process's own group and its parents. A container sees its own group at the root.
    private func folders(of controller: Substring) -> [String] {
        (contents("/proc/self/cgroup") ?? "").split(separator: "\n").flatMap { line -> [String] in
            let fields = line.split(separator: ":", maxSplits: 2, omittingEmptySubsequences: false)
            guard fields.count == 3,
                fields[1].isEmpty || fields[1].split(separator: ",").contains(controller)
            else { return [] }
            let root = fields[1].isEmpty ? "/sys/fs/cgroup" : "/sys/fs/cgroup/\(controller)"
            let names = fields[2].split(separator: "/").map(String.init)
            return (0...names.count).map { ([root] + names[..<$0]).joined(separator: "/") }
        }
    }

    private func numbers(in folder: String, _ files: String...) -> [Int] {
        files.compactMap { contents("\(folder)/\($0)") }
            .flatMap { $0.split(whereSeparator: \.isWhitespace) }.compactMap { Int($0) }
    }
}
