// Works out the cluster's time from this node's clocks and its peers'.
//
// At each tick, the node compares its wall clock with the others' (`ClockSamples`). The result
// decides whether it may lead, and steers the clock that stamps log entries (`LogClock`). Nodes
// also hear each other's clocks through gossip, the status report that they send four times a
// second.

import Inventory
import Primitives
import Raft

/// The clocks that a node bases decisions on.
struct Clocks: Sendable {
    /// The peers' wall clocks, compared with this node's own.
    var peers: ClockSamples
    /// The result of that comparison at the last tick.
    private(set) var agreement: ClockSamples.Agreement
    /// Gives a leader's entries their stamps. Nil while this node does not lead.
    private(set) var log: LogClock?
    /// How far the log's clock was ahead of the quorum's at the last tick, or zero.
    private(set) var logLead = Milliseconds.zero
    /// What to add to this machine's wall clock to get the cluster's time. Zero while they agree.
    private(set) var correction = Milliseconds.zero
    /// The last time that a majority agreed on, and when that was.
    private var majorityTime: (time: WallTime, at: MonotonicTime)?
    /// Measures this node's monotonic clock against the earliest clock that it hears.
    private var rate = ClockRate()
    /// Whether the log's clock has followed a guess since a majority last agreed on the time.
    private var hasGuessed = false
    /// When the agreement last became `undecided`.
    private var undecidedSince = MonotonicTime.zero
    /// When the last pause of this process, or jump of its monotonic clock, ended.
    private var gapEndedAt: MonotonicTime?
    /// Clocks that distrust sudden jumps, for deleting old events and old changes of the feed.
    private var retirement: RetirementClock
    private var feed: RetirementClock

    /// - Parameter logTime: the stamp of the last applied entry.
    init(
        of own: NodeID, among voterSets: VoterSets, _ configuration: NodeCoreConfiguration,
        logTime: WallTime, at now: Instant
    ) {
        peers = ClockSamples(of: own, among: voterSets, skewMax: configuration.clockSkewMax)
        agreement = peers.agreement(at: now)
        retirement = RetirementClock(
            age: configuration.retirement.archiveAge, last: logTime, at: now.monotonic)
        feed = RetirementClock(age: configuration.feedAge, last: logTime, at: now.monotonic)
    }

    /// A host runs an iteration every 10 ms. After a longer gap than this, either the process was
    /// paused, or its monotonic clock has jumped. Only the peers' clocks can tell which.
    static let gapMax = Milliseconds(500)
    /// Within this time, every member that is up has sent gossip twice.
    private static let gossipTime = Milliseconds(600)

    /// Forgets everything that relies on the monotonic clock.
    mutating func skipGap(from before: MonotonicTime, to now: MonotonicTime) {
        // A planted bug, which only the simulator can switch on.
        if Mutant.monotonicJumpCounted.isPlanted { return }
        peers.forgetSamples()
        log?.skipGap(from: before, to: now)
        majorityTime = nil
        gapEndedAt = now
    }

    /// Compares this node's clock with its peers', and adjusts the other clocks to the quorum's.
    /// - Parameter logTime: the stamp of the last applied entry.
    mutating func compare(at now: Instant, logTime: WallTime, _ effects: inout Effects) {
        let before = agreement
        agreement = settledAgreement(at: now)
        switch (before, agreement) {
        case (.disagreed, .disagreed), (.undecided, .undecided): break
        case (_, .disagreed(let offset)): effects.events.append(.clockDisagrees(offset))
        case (_, .undecided(_, let all)):
            undecidedSince = now.monotonic
            effects.events.append(.clocksUndecided(all.upperBound - all.lowerBound))
        case (.disagreed, .agreed), (.undecided, .agreed): effects.events.append(.clockAgrees)
        case (_, _): break
        }
        followSlowerClock(at: now)
        guard let time = clusterTime(by: agreement, at: now, logTime: logTime) else { return }
        correction = time - now.wall
        switch agreement {
        case .agreed:
            correction = .zero
            majorityTime = (time, now.monotonic)
            retirement.follow(time, at: now.monotonic)
            feed.follow(time, at: now.monotonic)
            // While no majority agreed, the log may have followed a clock that was behind.
            if hasGuessed { log?.catchUp(with: time, at: now.monotonic) }
            hasGuessed = false
        case .disagreed: majorityTime = (time, now.monotonic)
        case .undecided: hasGuessed = true
        case .unknown: break
        }
        // Steer the log's clock, which only a leader has. With peers it drifts toward their time.
        // The only node of a cluster follows its own wall clock.
        log?.closeGap(toward: time)
        if peers.voterSets.members.count > 1 {
            log?.aim(at: time, now: now.monotonic)
            if !hasGuessed { log?.checkRate(against: time, at: now) }
        } else if let step = log?.follow(now.wall, now: now.monotonic) {
            effects.events.append(.clockStepped(step))
        }
    }

    /// If two clocks run at different rates and neither has a majority, time passes at the slower
    /// rate, so that no hold ends early.
    private mutating func followSlowerClock(at now: Instant) {
        guard case .undecided(_, let all) = agreement else { return rate = ClockRate() }
        if Mutant.fasterClockFollowed.isPlanted { return }
        let earliest = now.wall + all.lowerBound
        let gain = rate.gain(on: earliest, at: now.monotonic)
        majorityTime = majorityTime.map { ($0.time + Milliseconds(-gain.rawValue), $0.at) }
        log?.pause(for: gain, toward: earliest, at: now.monotonic)
    }

    /// The comparison with the peers' clocks, or `unknown` if they seem to differ right after a
    /// pause. The first frames are then old, and make the peers' clocks seem to be behind.
    private func settledAgreement(at now: Instant) -> ClockSamples.Agreement {
        let found = peers.agreement(at: now)
        if case .agreed = found { return found }
        let wasJustPaused = gapEndedAt.map { now.monotonic < $0 + Self.gossipTime } == true
        return wasJustPaused ? .unknown : found
    }

    /// The best estimate of the true time. Nil if too few clocks are heard.
    ///
    /// Suppose that two nodes are left, and their clocks say 12:00 and 13:00. If a majority agreed
    /// on 12:50 ten minutes ago, it is 13:00. Without such a memory it is 12:00, because a log that
    /// is behind ends no hold early. But if the log has already reached 12:30, the earlier clock
    /// must be wrong, so it is 13:00.
    private func clusterTime(
        by agreement: ClockSamples.Agreement, at now: Instant, logTime: WallTime
    ) -> WallTime? {
        switch agreement {
        case .agreed(let offset), .disagreed(let offset): return now.wall + offset
        case .unknown: return nil
        case .undecided(let offset, let all):
            let (earliest, latest) = (now.wall + all.lowerBound, now.wall + all.upperBound)
            if Mutant.laterClockFollowed.isPlanted { return latest }
            // Continue from the majority's last time, but stay within the range of the clocks.
            if let (time, at) = majorityTime {
                return min(max(earliest, time + now.monotonic.milliseconds(since: at)), latest)
            }
            let median = now.wall + offset
            let isFarBehindLog = median + LogClock.leadMax < logTime
            return isFarBehindLog ? latest : median
        }
    }

    /// Whether this node knows the time well enough to begin a leadership. If the clocks are
    /// undecided and it remembers no majority's time, it first waits for other members' gossip.
    func mayBeginLeadership(at now: MonotonicTime) -> Bool {
        switch agreement {
        case .agreed: true
        case .undecided: majorityTime != nil || undecidedSince + Self.gossipTime <= now
        case .disagreed, .unknown: false
        }
    }

    /// Members that can't lead because of their clocks. While no majority agrees, there are none,
    /// because this node's own clock may be the wrong one.
    func skewedMembers(at now: Instant) -> [NodeID] {
        if case .undecided = agreement { [] } else { peers.skewedMembers(at: now) }
    }

    /// Measures how far the log's clock is ahead of the quorum's, and reports it if that is too
    /// far.
    /// - Parameter logTime: the stamp of the last applied entry, which is all that a follower has.
    mutating func watchLead(ofLog logTime: WallTime, at now: Instant, _ effects: inout Effects) {
        guard case .agreed(let offset) = agreement else { return }
        let lead = max(.zero, (log?.stamp(at: now.monotonic) ?? logTime) - (now.wall + offset))
        if lead > LogClock.leadMax, logLead <= LogClock.leadMax {
            effects.events.append(.logClockAhead(lead))
        }
        logLead = lead
    }

    /// The log's clock starts from what the peers say now, because this node's own clock may have
    /// jumped since the last tick.
    /// - Parameter logTime: the stamp of the last entry in the log.
    mutating func beginLeadership(logTime: WallTime, at now: Instant) {
        let time = clusterTime(by: peers.agreement(at: now), at: now, logTime: logTime)
        log = LogClock(lastStamp: logTime, median: time ?? now.wall, at: now.monotonic)
    }

    mutating func endLeadership() { log = nil }

    /// The time that decides when past events are archived and purged. Nil while this node does not
    /// lead.
    mutating func retirementTime(at now: MonotonicTime) -> WallTime? {
        log.map { min($0.stamp(at: now), retirement.time(at: now)) }
    }

    /// How much longer than usual the feed must keep its changes. After a sudden jump, the log's
    /// clock may be ahead by this much, and changes would seem older than they are. Mail and
    /// webhooks can't deliver a change that was removed too early.
    mutating func feedDelay(at now: MonotonicTime) -> Milliseconds {
        log.map { max(.zero, $0.stamp(at: now) - feed.time(at: now)) } ?? .zero
    }
}
