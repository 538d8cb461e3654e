import NodeCore
package import Primitives

/// A simulated machine's wall clock and monotonic clock.
///
/// The simulation has one true time, in nanoseconds since its start. A fault can set the wall clock
/// wrong (skew), or make both clocks run at the wrong rate (drift). With a drift of 20,000 ppm, for
/// example, both show 1.02 s after one true second.
package struct NodeClock: Sendable {
    /// How far the wall clock was set ahead of true time, excluding drift.
    package var skew = Milliseconds.zero
    /// `since` is the true time at which the drift was last set. `monotonic` is the monotonic
    /// clock's reading then, and `drifted` is what the wall clock had gained by then.
    private var monotonic: UInt64
    private var drifted: Int64 = 0
    private var since: UInt64 = 0
    private var driftPPM: Int64 = 0

    init(monotonic: UInt64) { self.monotonic = monotonic }

    /// The clocks' readings at `time`, which is in nanoseconds of true time since the start.
    func instant(at time: UInt64) -> Instant {
        let drift = drifted + gain(at: time)
        let reading = Int64(monotonic) + Int64(time - since) + gain(at: time)
        let wall = NodeCluster.epoch + skew + Milliseconds((Int64(time) + drift) / 1_000_000)
        // Linux refuses to set a clock to a time before 1970.
        return Instant(
            monotonic: MonotonicTime(nanoseconds: UInt64(reading)),
            wall: max(.zero, wall))
    }

    /// From `time` on both clocks run this much too fast, in parts per million.
    mutating func drift(ppm: Int64, from time: UInt64) {
        let reading = instant(at: time).monotonic
        let gained = gain(at: time)
        drifted += gained
        monotonic = reading.nanoseconds
        since = time
        driftPPM = ppm
    }

    mutating func advanceMonotonic(by span: Milliseconds) {
        monotonic += UInt64(span.rawValue) * 1_000_000
    }

    /// Stops both clocks' drift at `time`, and removes the wall clock's accumulated drift.
    mutating func correct(at time: UInt64) {
        drift(ppm: 0, from: time)
        drifted = 0
    }

    /// The nanoseconds that the clocks have gained by drift since the rate was last set.
    private func gain(at time: UInt64) -> Int64 {
        // Divides by a million in two steps, so that the product stays small.
        driftPPM == 0 ? 0 : Int64(time - since) / 1_000 * driftPPM / 1_000
    }
}
