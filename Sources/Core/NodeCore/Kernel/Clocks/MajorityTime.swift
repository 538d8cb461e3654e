// The rule for the cluster's time: time passes only as far as a majority's clocks have shown it.
//
// If five voters' frames say 13:00, 13:00, 12:00, 12:00 and 12:00, it is 12:00. It is also 12:00 if
// only the first three are heard. Every majority includes a clock that isn't fast, so a minority
// can't move the time ahead. No clock is ignored, however wrong it seems.
//
// The log can't go back to a clock that is behind it, and shouldn't stand still until that clock
// arrives. So such a clock gets *credit* for the difference. If the log is at 12:00 and the clock
// says 11:00, then its 11:05 counts as 12:05. Late frames make a right clock seem behind, too, so
// only a round trip can prove the difference. Credit never makes the log's clock jump. It only
// lets that clock go on running.

package import Primitives
package import Raft

/// A voter's wall clock, as this node has just heard it.
package struct ClockReading: Sendable {
    package var shown: WallTime
    /// The clock can't be later than this now, as a round trip has proved.
    package var atMost: WallTime?
    package init(shown: WallTime, atMost: WallTime?) {
        self.shown = shown
        self.atMost = atMost
    }
}

/// Derives the cluster's time from its voters' clocks.
package struct MajorityTime: Sendable {
    /// Only for the clocks that are behind the log.
    private var credits: [NodeID: Milliseconds] = [:]

    package init() {}

    /// Returns the latest time that a majority's clocks have shown, up to the latest that they have
    /// counted with their credit. Nil unless a majority is heard.
    /// - Parameters:
    ///   - stamp: the time of the log's clock.
    ///   - reading: nil for a voter that is silent.
    package mutating func bounds(
        among voterSets: VoterSets, stamp: WallTime, _ reading: (NodeID) -> ClockReading?
    ) -> ClosedRange<WallTime>? {
        for member in voterSets.members {
            if let clock = reading(member) { updateCredit(of: member, clock, stamp: stamp) }
        }
        guard let shown = Self.reached(among: voterSets, { reading($0)?.shown }) else { return nil }
        guard !credits.isEmpty else { return shown...shown }
        let counted = Self.reached(among: voterSets) { id in
            reading(id).map { $0.shown + (credits[id] ?? .zero) }
        }
        return shown...(counted ?? shown)
    }

    private static func reached(
        among voterSets: VoterSets, _ shown: (NodeID) -> WallTime?
    ) -> WallTime? {
        var latest: WallTime?
        for member in voterSets.members {
            guard let time = shown(member), time >= latest ?? .zero else { continue }
            func hasReached(_ id: NodeID) -> Bool { shown(id).map { $0 >= time } ?? false }
            var isBacked = voterSets.hasMajority(hasReached)
            // A planted bug, which only the simulator can switch on.
            plant(.fastestClockFollowed) { isBacked = true }
            plant(.heardClocksFollowed) {
                let heard = voterSets.voters.filter { shown($0) != nil }
                if heard.count > 2, heard.count(where: hasReached) * 2 > heard.count {
                    isBacked = true
                }
            }
            if isBacked { latest = time }
        }
        return latest
    }

    /// Credit grows by what is proved, and shrinks as soon as the clock catches up.
    private mutating func updateCredit(of member: NodeID, _ clock: ClockReading, stamp: WallTime) {
        var proved = clock.atMost.map { stamp - $0 - LogClock.leeway } ?? .zero
        plant(.lateFramesCredited) { proved = stamp - clock.shown }
        guard proved > .zero || !credits.isEmpty else { return }
        var kept = credits[member] ?? .zero
        // A clock that is suddenly far beyond the log was set forward, so its credit has to be
        // proved again. Otherwise each such jump would let the log run on for another leeway.
        if clock.shown + kept > stamp + .seconds(1) { kept = .zero }
        let credit = min(max(kept, proved), stamp - clock.shown)
        credits[member] = credit > .zero ? credit : nil
    }
}
