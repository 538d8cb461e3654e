import Glibc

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
            let place = number - 3
            guard fields.indices.contains(place) else { return nil }
            return UInt64(String(decoding: fields[place], as: UTF8.self))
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
