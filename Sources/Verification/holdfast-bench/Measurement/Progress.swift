import Primitives
import SystemIO

/// Reports a run's progress on standard error, to show that it is still alive.
final class Progress {
    private let write: (String) -> Void
    private let startedAt: MonotonicTime
    private var lastAt: MonotonicTime
    private var lastCount = 0

    /// - Parameter write: receives whole lines. Writes to standard error by default.
    init(write: @escaping (String) -> Void = { writeToStandardError($0) }) {
        self.write = write
        startedAt = SystemClock.monotonicNow()
        lastAt = startedAt
    }

    /// The data for one progress line.
    struct Tick {
        fileprivate let span: Nanoseconds
        fileprivate let lastCount: Int
        fileprivate(set) var count: Int

        /// How fast a count has grown since the last line.
        mutating func perSecond(_ count: Int) -> Int {
            self.count = count
            return rate(max(count - lastCount, 0), in: span)
        }
    }

    /// Prints a line now.
    func show(_ text: String) {
        let nanoseconds = Nanoseconds(from: startedAt, to: SystemClock.monotonicNow()).rawValue
        write("\(nanoseconds / 1_000_000_000) s  \(text)\n")
    }

    /// Call this often. Once a second, it prints the line that `text` returns.
    func tick(_ text: (inout Tick) -> String) {
        let now = SystemClock.monotonicNow()
        let span = Nanoseconds(from: lastAt, to: now)
        guard span.rawValue >= 1_000_000_000 else { return }
        var tick = Tick(span: span, lastCount: lastCount, count: lastCount)
        show(text(&tick))
        lastCount = tick.count
        lastAt = now
    }
}

/// Reports a run's progress to another program, in a file of one fixed-length line that is
/// overwritten in a single write.
final class ProgressFile {
    private var disk = PosixDisk()
    private let file: FileHandle
    private var shown: Int?

    /// Creates the file, or reuses an existing one.
    init(_ path: String) throws(BenchError) {
        do throws(DiskError) {
            do throws(DiskError) {
                file = try disk.open(path, mode: .create)
            } catch {
                file = try disk.open(path, mode: .existing)
            }
            try disk.write(file, at: 0, Self.line(0))
        } catch {
            throw .file(path, reason: "\(error)")
        }
    }

    /// Writes the progress in thousandths, if it has changed. Write errors are ignored, because the
    /// run matters more.
    func show(perMille: Int) {
        guard perMille != shown else { return }
        shown = perMille
        try? disk.write(file, at: 0, Self.line(perMille))
    }

    private static func line(_ perMille: Int) -> [UInt8] {
        let digits = String(min(max(perMille, 0), 1_000))
        return Array((String(repeating: "0", count: 4 - digits.count) + digits + "\n").utf8)
    }
}
