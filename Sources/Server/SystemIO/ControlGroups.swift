import CLinux

/// Reads this process's limits on memory and processor time from its cgroups(7), in both versions
/// of their file system.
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
    private func folders(of controller: String) -> [String] {
        (contents("/proc/self/cgroup") ?? "").fields(by: "\n").flatMap { line -> [String] in
            // A line is `ID:CONTROLLERS:PATH`. In version 2, the list of controllers is empty.
            let fields = line.fields(by: ":", countMax: 3)
            guard fields.count == 3,
                fields[1].isEmpty || fields[1].fields(by: ",").contains(controller)
            else { return [] }
            let root = fields[1].isEmpty ? "/sys/fs/cgroup" : "/sys/fs/cgroup/\(controller)"
            let names = fields[2].fields(by: "/").filter { !$0.isEmpty }
            return (0...names.count).map { ([root] + names[..<$0]).joined(separator: "/") }
        }
    }

    private func numbers(in folder: String, _ files: String...) -> [Int] {
        files.compactMap { contents("\(folder)/\($0)") }
            .flatMap { $0.fields(by: "\n")[0].fields(by: " ") }.compactMap { Int($0) }
    }
}

extension String {
    /// Splits bytes, which is much faster than splitting characters. A node's thread reads these
    /// files every second.
    fileprivate func fields(by separator: Unicode.Scalar, countMax: Int = .max) -> [String] {
        Array(utf8).split(
            separator: UInt8(ascii: separator), maxSplits: countMax - 1,
            omittingEmptySubsequences: false
        ).map { String(decoding: $0, as: UTF8.self) }
    }
}

/// How many processors this process can keep busy. A container often sees all of its host's
/// processors, but has a quota for only a few.
package let usableProcessorCount: Int = {
    // One bit for each of the 8,192 processors that Linux supports. After an error, all stay zero.
    var mask = [UInt](repeating: 0, count: 8_192 / UInt.bitWidth)
    _ = holdfast_affinity(0, 8_192 / 8, &mask)
    return max(1, min(mask.reduce(0) { $0 + $1.nonzeroBitCount }, ControlGroups().processorsMax))
}()
