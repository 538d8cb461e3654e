import SystemIO

/// A process id.
struct ProcessNumber: Hashable, Sendable {
    var rawValue: Int
    init(_ rawValue: Int) { self.rawValue = rawValue }

    /// The user and system CPU time of all its threads, or nil if the process doesn't exist.
    var processorTime: Nanoseconds? {
        ProcessStat(of: "\(rawValue)").map { Nanoseconds($0.processorNanoseconds) }
    }

    /// The same for its first thread, which in a node does most of the work.
    var mainThreadTime: Nanoseconds? {
        ProcessStat(of: "\(rawValue)/task/\(rawValue)").map { Nanoseconds($0.processorNanoseconds) }
    }
}
