import Primitives

/// Decides how much of a folder's history may go. A clock that is wrong for some hours must not
/// delete it, so days count at once only if the daily snapshots bear them out.
struct Retention {
    static let day = Milliseconds.seconds(86_400)
    /// The usual time between two snapshots, with a margin for a slow download.
    private static let stepMax = day + .seconds(3_600)
    /// How long the clock must insist on a longer step. A cluster without changes has such steps.
    private static let probation = Milliseconds.seconds(12 * 3_600)

    private let kept: Milliseconds
    private var claim: (time: WallTime, madeAt: MonotonicTime)?
    private var believed = WallTime.zero

    init(days: Int) { kept = Milliseconds(Int64(days) * Self.day.rawValue) }

    /// The earliest time that the folder must still restore.
    /// - Parameter snapshots: their times, oldest first.
    mutating func horizon(snapshots: [WallTime], at now: Instant) -> WallTime {
        if claim.map({ now.monotonic >= $0.madeAt + Self.probation }) ?? true {
            believed = claim.map { $0.time + Self.probation } ?? .zero
            claim = (now.wall, now.monotonic)
        }
        // A cluster's first snapshot may have no time.
        let times = snapshots.filter { $0 > .zero && $0 < now.wall } + [now.wall]
        let doubted = zip(times, times.dropFirst()).reduce(Milliseconds.zero) { sum, step in
            sum + max(.zero, step.1 - max(step.0, believed) - Self.stepMax)
        }
        return now.wall + (.zero - kept - (kept == .zero ? .zero : doubted))
    }
}
