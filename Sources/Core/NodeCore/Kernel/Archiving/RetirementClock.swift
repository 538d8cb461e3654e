// A cautious clock for deleting old data.
//
// Suppose that a faulty time server moves all machines from 2027 to 2030. By the log's clock, every
// past event is now old enough to be purged. This clock stays in 2027 for another hour. If the
// machines are corrected by then, nothing is lost.

package import Primitives

/// The time that decides when past events and old changes are removed, which can't be undone. All
/// machines may get the same wrong time at once, and the log's clock follows a quorum's clocks
/// forward. So if that clock suddenly jumps far ahead, this one follows it only after an hour. The
/// same applies when a node starts, because the log's last time may be wrong, too.
package struct RetirementClock: Sendable {
    /// The last trusted time, as of `readAt`. Nil if the next time that `follow` gets is trusted
    /// immediately.
    private var time: WallTime?
    private var readAt: MonotonicTime
    private var pendingJump: Jump?

    /// A jump: the quorum's clock when it was suddenly far ahead, and when that was.
    private struct Jump: Sendable {
        var time: WallTime
        var since: MonotonicTime

        /// Whether the quorum's clock has run normally since then.
        func isFollowed(by wall: WallTime, at now: MonotonicTime) -> Bool {
            let difference = wall - (time + now.milliseconds(since: since))
            return abs(difference.rawValue) <= RetirementClock.jumpMax.rawValue
        }
    }

    /// A larger jump counts as far ahead.
    private static let jumpMax = Milliseconds.seconds(3_600)
    private static let trustedAfter = Milliseconds.seconds(3_600)

    /// - Parameters:
    ///   - age: the age at which things are removed. If it is under an hour, the clock doesn't wait
    ///     an hour after a start, but continues from `last`.
    ///   - last: the log's last time; zero in a new cluster.
    package init(age: Milliseconds, last: WallTime, at now: MonotonicTime) {
        // Start in 1970. The first real time then looks like a jump, so it is trusted only after an
        // hour.
        if age >= Self.trustedAfter {
            time = .zero
        } else if last > .zero {
            time = last
        }
        readAt = now
    }

    /// The newest trusted time, advanced by the monotonic clock. If there is none yet, this is a
    /// time in 1970, at which nothing is old enough to be removed.
    package func time(at now: MonotonicTime) -> WallTime {
        (time ?? .zero) + now.milliseconds(since: readAt)
    }

    /// Takes the current time of the quorum's clock.
    package mutating func follow(_ wall: WallTime, at now: MonotonicTime) {
        // The clock is far ahead. Follow it only once it has run normally for an hour.
        if time != nil, wall - time(at: now) > Self.jumpMax {
            guard let pendingJump, pendingJump.isFollowed(by: wall, at: now) else {
                // After another jump, the hour starts again.
                pendingJump = Jump(time: wall, since: now)
                return
            }
            guard now.milliseconds(since: pendingJump.since) >= Self.trustedAfter else { return }
        }
        pendingJump = nil
        time = wall
        readAt = now
    }
}
