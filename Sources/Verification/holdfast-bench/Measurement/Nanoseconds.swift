import Primitives
import SystemIO

// Durations and processor time, and how the benchmark's reports format numbers.

/// A measured duration.
struct Nanoseconds: Hashable, Comparable, Sendable {
    var rawValue: UInt64
    init(_ rawValue: UInt64) { self.rawValue = rawValue }

    static var zero: Nanoseconds { Nanoseconds(0) }
    static func < (a: Nanoseconds, b: Nanoseconds) -> Bool { a.rawValue < b.rawValue }

    /// The time from `start` to `end`, or zero if `end` is earlier.
    init(from start: MonotonicTime, to end: MonotonicTime) {
        rawValue = end > start ? end.nanoseconds - start.nanoseconds : 0
    }

    /// Whole microseconds, for reports that programs read.
    var microseconds: Int { Int(rawValue / 1_000) }

    /// Such as `2.91`, in milliseconds.
    var millisecondsText: String { decimal(microseconds, unit: 1_000, places: 2) }

    /// Such as `12.4`, in seconds.
    var secondsText: String { decimal(microseconds, unit: 1_000_000, places: 1) }
}

/// `value / unit` with `places` decimal places, rounded half up. `value` must not be negative.
func decimal(_ value: Int, unit: Int, places: Int) -> String {
    let scale = (0..<places).reduce(1) { product, _ in product * 10 }
    let scaled = (value * scale + unit / 2) / unit
    guard places > 0 else { return "\(scaled)" }
    let fraction = String(scaled % scale)
    let zeros = String(repeating: "0", count: places - fraction.count)
    return "\(scaled / scale).\(zeros)\(fraction)"
}

/// Such as `198,402`.
func grouped(_ value: Int) -> String {
    let digits = Array(String(value.magnitude))
    var text = value < 0 ? "-" : ""
    for (index, digit) in digits.enumerated() {
        if index > 0, (digits.count - index) % 3 == 0 { text += "," }
        text.append(digit)
    }
    return text
}

/// The count per second, rounded down. Zero if no time has passed.
func rate(_ count: Int, in span: Nanoseconds) -> Int {
    guard span > .zero else { return 0 }
    return Int(UInt128(count) * 1_000_000_000 / UInt128(span.rawValue))
}

/// A process id.
struct ProcessNumber: Hashable, Sendable {
    var rawValue: Int
    init(_ rawValue: Int) { self.rawValue = rawValue }

    /// The user and system CPU time of all its threads, or nil if the process doesn't exist.
    var processorTime: Nanoseconds? {
        ProcessStat(of: "\(rawValue)").map { Nanoseconds($0.processorNanoseconds) }
    }

    /// The CPU time of its first thread, which in a node does most of the work.
    var mainThreadTime: Nanoseconds? {
        ProcessStat(of: "\(rawValue)/task/\(rawValue)").map { Nanoseconds($0.processorNanoseconds) }
    }
}
