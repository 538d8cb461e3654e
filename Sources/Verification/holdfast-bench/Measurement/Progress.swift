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
        let seconds = Nanoseconds(from: startedAt, to: SystemClock.monotonicNow()).rawValue
        write("\(seconds / 1_000_000_000) s  \(text)\n")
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
