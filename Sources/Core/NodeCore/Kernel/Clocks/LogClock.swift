// The clock from which the leader stamps each entry with a time.
//
// If each node expired holds by its own clock, a purchase could succeed on one node and come too
// late on another. So the rules know no time but these stamps, and all nodes agree on what has
// expired.
//
// Any one clock may be wrong, wall clock or monotonic clock, and one jump could end every hold. So
// the log follows a majority's wall clocks (`MajorityTime.swift`).
//
// The monotonic clock fills in between two frames, for a quarter of a second at most. It also runs
// up to 1 % faster or slower to meet the majority's time, which is called slewing.
//
// Stamps never go back, even when the leader changes, because a deadline that has passed must stay
// in the past. If the majority's time is set back, the log goes on from where it is, and counts the
// seconds that the majority's clocks count.

package import Primitives

/// The cluster's time. Every node keeps it, so that a new leader knows it even if few clocks agree.
package struct LogClock: Sendable {
    /// The time since 1970 by the monotonic clock, as of `readAt`.
    private var microseconds: Int64
    private var readAt: MonotonicTime
    /// How much faster than the monotonic clock it runs, in thousandths: -10, 0 or 10.
    private var slewPerMille: Int64 = 0
    /// The clock stands still here until the majority's time moves on.
    private var limit: WallTime

    /// A log that is further ahead of the wall clock than this has had a wrong time. At 1 %,
    /// slewing needs 1,000 s to make up for these 10 s.
    package static let leadMax = Milliseconds.seconds(10)
    /// How far the monotonic clock may carry the time beyond the majority's.
    static let leeway = Milliseconds(250)
    private static let slewPerMilleMax: Int64 = 10
    /// Smaller differences are network delays, not drift.
    private static let slewDeadband = Milliseconds(5)

    /// The clock stands at `time` until a majority confirms a later one.
    package init(_ time: WallTime, at now: MonotonicTime) {
        microseconds = time.rawValue * 1_000
        readAt = now
        limit = time
    }

    /// The stamp that an entry would get if it were proposed now.
    package func stamp(at now: MonotonicTime) -> WallTime { min(time(at: now), limit) }

    /// Takes the bounds that `MajorityTime` has found. The clock catches up with the lower one at
    /// once, and may run up to the higher one.
    /// - Returns: how far this clock was behind.
    @discardableResult
    package mutating func confirm(
        _ bounds: ClosedRange<WallTime>, at now: MonotonicTime
    ) -> Milliseconds {
        limit = max(stamp(at: now), bounds.upperBound + Self.leeway)
        // A planted bug, which only the simulator can switch on.
        plant(.fasterClockFollowed) { limit = max(limit, time(at: now)) }
        let lag = bounds.lowerBound - time(at: now)
        if Mutant.lagNotClosed.isPlanted, lag > .zero { return .zero }
        set(within: bounds.lowerBound...limit, at: now)
        return max(.zero, lag)
    }

    /// From now on, slews toward the nearest of these times.
    package mutating func aim(at times: ClosedRange<WallTime>, now: MonotonicTime) {
        settle(at: now)
        if time(at: now) + Self.slewDeadband < times.lowerBound {
            slewPerMille = Self.slewPerMilleMax
        } else if time(at: now) > times.upperBound + Self.slewDeadband {
            slewPerMille = -Self.slewPerMilleMax
        } else {
            slewPerMille = 0
        }
    }

    /// Jumps to the nearest of these times, also backwards. A leader must not use this.
    package mutating func set(within times: ClosedRange<WallTime>, at now: MonotonicTime) {
        settle(at: now)
        if time(at: now) < times.lowerBound { microseconds = times.lowerBound.rawValue * 1_000 }
        if time(at: now) > times.upperBound { microseconds = times.upperBound.rawValue * 1_000 }
    }

    /// Jumps forward to `stamp` if this clock is behind it, even without a majority's word.
    package mutating func raise(to stamp: WallTime, at now: MonotonicTime) {
        limit = max(limit, stamp)
        set(within: stamp...limit, at: now)
    }

    private mutating func settle(at now: MonotonicTime) {
        microseconds = advanced(to: now)
        readAt = max(readAt, now)
    }

    private func time(at now: MonotonicTime) -> WallTime { WallTime(advanced(to: now) / 1_000) }

    private func advanced(to now: MonotonicTime) -> Int64 {
        guard now > readAt else { return microseconds }
        let elapsed = Int64(now.nanoseconds / 1_000 - readAt.nanoseconds / 1_000)
        return microseconds + elapsed + elapsed * slewPerMille / 1_000
    }
}
