import NodeCore
package import Primitives

/// A machine's two clocks, with their offsets and rates relative to true time.
package struct NodeClock: Sendable {
    /// How far the wall clock was set ahead of true time, excluding drift.
    package var skew = Milliseconds.zero
    /// Both clocks at `since`: the monotonic reading, and the wall clock's accumulated drift.
    private var monotonic: UInt64
    private var drifted: Int64 = 0
    private var since: UInt64 = 0
    private var driftPPM: Int64 = 0

    init(monotonic: UInt64) { self.monotonic = monotonic }

    /// The clocks' readings at `time`, which is in nanoseconds of true time since the start.
    func instant(at time: UInt64) -> Instant {
        let drift = drifted + extra(at: time)
        let reading = Int64(monotonic) + Int64(time - since) + extra(at: time)
        return Instant(
            monotonic: MonotonicTime(nanoseconds: UInt64(reading)),
            wall: NodeCluster.epoch + skew + Milliseconds((Int64(time) + drift) / 1_000_000))
    }

    /// From `time` on both clocks run this much too fast, in parts per million.
    mutating func drift(ppm: Int64, from time: UInt64) {
        let (reading, extra) = (instant(at: time).monotonic, extra(at: time))
        drifted += extra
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

    private func extra(at time: UInt64) -> Int64 {
        driftPPM == 0 ? 0 : Int64(time - since) / 1_000 * driftPPM / 1_000
    }
}
