// The clock from which the leader stamps each entry with a time.
//
// If each node expired holds by its own clock, a purchase could succeed on one node and come too
// late on another. So the rules know no time but these stamps, and all nodes agree on what has
// expired.
//
// The leader can't simply use its wall clock, because one jump of that clock could end every hold.
// Instead, a stamp is the last stamp plus the monotonic time since then. To stay near the real
// time, the clock runs up to 1 % faster or slower, toward the median of a quorum's wall clocks.
// This is called slewing. The only node of a cluster has nobody to compare with, so it does follow
// its wall clock forward.
//
// The monotonic clock can be wrong, too, for example after a virtual machine has moved. So a gap in
// it counts only as far as the quorum's wall clocks confirm it, and no entry is made until then.
//
// Stamps never go back, even when the leader changes, because a deadline that has passed must stay
// in the past.

package import Primitives

/// The log's time during one leadership.
package struct LogClock: Sendable {
    /// This clock's time since 1970, as of `readAt`.
    private var nanoseconds: Int64
    private var readAt: MonotonicTime
    /// How much faster than the monotonic clock it runs, in thousandths: -10, 0 or 10.
    private var slewPerMille: Int64 = 0
    /// Time by which the monotonic clock has jumped, and which the quorum's clocks have not
    /// confirmed yet.
    private var gap = Milliseconds.zero
    /// Measures this machine's monotonic clock against its wall clock.
    private var rate = ClockRate()

    /// A log that is further ahead of the wall clock than this has had a wrong time. At 1 %,
    /// slewing needs 1,000 s to make up for these 10 s.
    package static let leadMax = Milliseconds.seconds(10)
    private static let slewPerMilleMax: Int64 = 10
    /// Smaller differences are network delays, not drift.
    private static let slewDeadband = Milliseconds(5)

    /// Whether the stamps may be far behind the true time.
    package var hasGap: Bool { gap > .zero }

    /// Starts a leadership. The clock begins no earlier than the last stamp in the log and the
    /// quorum's median.
    package init(lastStamp: WallTime, median: WallTime, at now: MonotonicTime) {
        var start = max(lastStamp, median)
        // A planted bug, which only the simulator can switch on.
        plant(.stampGoesBack) { start = median }
        nanoseconds = start.rawValue * 1_000_000
        readAt = now
    }

    /// The stamp that an entry would get if it were proposed now.
    package func stamp(at now: MonotonicTime) -> WallTime {
        WallTime(advanced(to: now) / 1_000_000)
    }

    /// From now on, slews toward the quorum's median.
    package mutating func aim(at median: WallTime, now: MonotonicTime) {
        nanoseconds = advanced(to: now)
        readAt = max(readAt, now)
        let error = median - WallTime(nanoseconds / 1_000_000)
        if error > Self.slewDeadband {
            slewPerMille = Self.slewPerMilleMax
        } else if error < Milliseconds(-Self.slewDeadband.rawValue) {
            slewPerMille = -Self.slewPerMilleMax
        } else {
            slewPerMille = 0
        }
    }

    /// Leaves the time between two readings of the monotonic clock uncounted.
    package mutating func skipGap(from before: MonotonicTime, to now: MonotonicTime) {
        nanoseconds = advanced(to: before)
        readAt = max(readAt, now)
        gap = gap + now.milliseconds(since: before)
    }

    /// Advances this clock toward the quorum's time, by at most the gap. Suppose that the gap is 60
    /// s. If the quorum is 60 s ahead, the process was paused, and all of it counts. If the quorum
    /// isn't ahead, the monotonic clock has jumped, and none of it counts.
    package mutating func closeGap(toward time: WallTime) {
        guard hasGap else { return }
        let lag = time - WallTime(nanoseconds / 1_000_000)
        nanoseconds += min(max(.zero, lag), gap).rawValue * 1_000_000
        gap = .zero
    }

    /// Stands still for a moment if the monotonic clock has gained on both this machine's wall
    /// clock and the quorum's. Slewing alone would lose against a clock that runs fast.
    package mutating func checkRate(against time: WallTime, at now: Instant) {
        pause(for: rate.gain(on: now.wall, at: now.monotonic), toward: time, at: now.monotonic)
    }

    /// Stands still for `span`, or for less if this clock would otherwise fall behind `time`.
    mutating func pause(for span: Milliseconds, toward time: WallTime, at now: MonotonicTime) {
        let pause = min(span, stamp(at: now) - time)
        guard pause > .zero else { return }
        nanoseconds = advanced(to: now)
        // The clock doesn't advance before `readAt`, so a time in the future stops it until then.
        readAt = max(readAt, now) + pause
    }

    /// Jumps forward to `time`, as a new leader would. Slewing would take a hundred times as long
    /// as the lag.
    mutating func catchUp(with time: WallTime, at now: MonotonicTime) {
        nanoseconds = max(advanced(to: now), time.rawValue * 1_000_000)
        readAt = max(readAt, now)
    }

    /// Follows the clock of a cluster's only node. Steps forward immediately, and slews back.
    /// - Returns: the size of the step, if it is too large for slewing.
    package mutating func follow(_ wall: WallTime, now: MonotonicTime) -> Milliseconds? {
        let before = stamp(at: now)
        nanoseconds = max(advanced(to: now), wall.rawValue * 1_000_000)
        readAt = max(readAt, now)
        aim(at: wall, now: now)
        let step = wall - before
        return step > .seconds(1) ? step : nil
    }

    private func advanced(to now: MonotonicTime) -> Int64 {
        guard now > readAt else { return nanoseconds }
        let elapsed = Int64(now.nanoseconds - readAt.nanoseconds)
        return nanoseconds + elapsed + elapsed / 1_000 * slewPerMille
    }
}

/// Measures how much faster the monotonic clock runs than a wall clock.
struct ClockRate: Sendable {
    /// The wall clock when the monotonic clock was zero, as of the last gain.
    private var origin = WallTime.zero

    /// Smaller differences may be noise.
    private static let gainMin = Milliseconds(50)

    /// What the monotonic clock has gained since the last call that returned more than zero.
    mutating func gain(on wall: WallTime, at now: MonotonicTime) -> Milliseconds {
        // If the monotonic clock runs faster than the wall clock, the origin moves back in time.
        let newOrigin = WallTime(wall.rawValue - now.milliseconds(since: .zero).rawValue)
        let gain = origin - newOrigin
        // A small gain is left to add up. A loss only moves the origin.
        guard gain < .zero || gain > Self.gainMin else { return .zero }
        origin = newOrigin
        // A gain above `gapMax` is no drift. It means that the wall clock was set back.
        return gain > .zero && gain <= Clocks.gapMax ? gain : .zero
    }
}
