// Works out the cluster's time from this node's clocks and its peers'.
//
// At each tick, the node compares its wall clock with the others' (`ClockSamples`). The result
// decides how soon it may campaign, and steers the clock that stamps log entries (`LogClock`).
// Nodes also hear each other's clocks through gossip, the status report that they send four times a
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
    private var majority = MajorityTime()
    private var clock: LogClock
    private var isLeading = false
    /// Whether a majority's clocks were heard just before the last tick.
    private var isConfirmed = false
    /// How far the log's clock was ahead of the quorum's at the last tick, or zero.
    private(set) var logLead = Milliseconds.zero
    /// What to add to this machine's wall clock to check keys, tokens and signatures. Zero while a
    /// majority agrees with it.
    private(set) var correction = Milliseconds.zero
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
        clock = LogClock(logTime, at: now.monotonic)
        retirement = RetirementClock(
            age: configuration.retirement.archiveAge, last: logTime, at: now.monotonic)
        feed = RetirementClock(age: configuration.feedAge, last: logTime, at: now.monotonic)
    }

    /// A host runs an iteration every 10 ms. After a longer gap than this, either the process was
    /// paused, or its monotonic clock has jumped. Only the peers' clocks can tell which.
    static let gapMax = Milliseconds(500)
    /// Within this time, every member that is up has sent gossip twice.
    private static let gossipTime = Milliseconds(600)

    /// Gives a leader's entries their stamps. Nil while this node does not lead.
    @inline(__always) var log: LogClock? { isLeading ? clock : nil }

    /// Whether this node leads, and knows that its stamps aren't far behind the true time.
    @inline(__always) var mayStamp: Bool { isLeading && isConfirmed }

    /// Forgets everything that relies on the monotonic clock.
    mutating func skipGap(from before: MonotonicTime, to now: MonotonicTime) {
        // A planted bug, which only the simulator can switch on.
        plant(.monotonicJumpCounted) {
            clock.raise(to: clock.stamp(at: before) + now.milliseconds(since: before), at: now)
        }
        peers.forgetSamples(at: now)
        isConfirmed = false
        gapEndedAt = now
    }

    /// Compares this node's clock with its peers', and adjusts the other clocks to the quorum's.
    /// - Parameter logTime: the stamp of the last applied entry.
    mutating func compare(logTime: WallTime, at now: Instant, _ effects: inout Effects) {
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
        let step = follow(agreement, at: now)
        if isLeading, step > .seconds(1), peers.voterSets.members.count == 1 {
            effects.events.append(.clockStepped(step))
        }
        switch agreement {
        case .agreed(let offset):
            correction = .zero
            retirement.follow(now.wall + offset, at: now.monotonic)
            feed.follow(now.wall + offset, at: now.monotonic)
        case .disagreed(let offset): correction = offset
        case .undecided(let median, let all):
            // The log may be held back by a clock that is far behind it. The senders of tokens and
            // payment notices know nothing of that, so take the earliest clock that can be right.
            let stamp = max(logTime, clock.stamp(at: now.monotonic)) - now.wall
            let offsets = [all.lowerBound, median, all.upperBound]
            correction = max(stamp, offsets.first { $0 + LogClock.leadMax >= stamp } ?? stamp)
        case .unknown: break
        }
    }

    /// Moves the cluster's clock on to the majority's time.
    /// - Returns: the step by which the clock has caught up.
    @discardableResult
    private mutating func follow(_ agreement: ClockSamples.Agreement, at now: Instant)
        -> Milliseconds
    {
        isConfirmed = false
        let times: ClosedRange<WallTime>
        switch agreement {
        case .unknown: return .zero
        case .agreed(let offset), .disagreed(let offset):
            times = now.wall + offset...now.wall + offset
        case .undecided(_, let all):
            times = now.wall + all.lowerBound...now.wall + all.upperBound
        }
        if !isLeading { clock.set(within: times, at: now.monotonic) }
        let stamp = clock.stamp(at: now.monotonic)
        var bounds = majority.bounds(among: peers.voterSets, stamp: stamp) { [peers] in
            peers.reading(of: $0, at: now)
        }
        plant(.laterClockFollowed) {
            guard let reached = bounds?.lowerBound, reached + LogClock.leadMax < stamp else {
                return
            }
            bounds = times.upperBound...times.upperBound
        }
        guard let bounds else { return .zero }
        isConfirmed = true
        let step = clock.confirm(bounds, at: now.monotonic)
        clock.aim(at: times, now: now.monotonic)
        return step
    }

    /// The comparison with the peers' clocks, or `unknown` if they seem to differ right after a
    /// pause. The first frames are then old, and make the peers' clocks seem to be behind.
    private func settledAgreement(at now: Instant) -> ClockSamples.Agreement {
        let found = peers.agreement(at: now)
        if case .agreed = found { return found }
        let wasJustPaused = gapEndedAt.map { now.monotonic < $0 + Self.gossipTime } == true
        return wasJustPaused ? .unknown : found
    }

    /// Whether this node knows the time well enough to begin a leadership. If the clocks are
    /// undecided, it first waits for other members' gossip.
    func mayBeginLeadership(at now: MonotonicTime) -> Bool {
        if Mutant.twoClocksStopSales.isPlanted, case .undecided = agreement { return false }
        return switch agreement {
        case .agreed, .disagreed: true
        case .undecided: undecidedSince + Self.gossipTime <= now
        case .unknown: false
        }
    }

    /// Whether a majority agrees on a time that is too far from this node's clock.
    var isOutvoted: Bool { if case .disagreed = agreement { true } else { false } }

    /// Members that shouldn't lead because of their clocks. There are none unless a majority agrees
    /// with this node, because its own clock may be the wrong one.
    func skewedMembers(at now: Instant) -> [NodeID] {
        if case .agreed = agreement { peers.skewedMembers(at: now) } else { [] }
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

    /// - Parameter logTime: the stamp of the last entry in the log.
    mutating func beginLeadership(logTime: WallTime, at now: Instant) {
        follow(settledAgreement(at: now), at: now)
        isLeading = true
        if Mutant.stampGoesBack.isPlanted { return }
        clock.raise(to: logTime, at: now.monotonic)
    }

    mutating func endLeadership() { isLeading = false }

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
