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

    /// Compares this node's clock with its peers', and adjusts the other clocks to the quorum's.
    mutating func compare(at now: Instant, _ effects: inout Effects) {
        let before = agreement
        agreement = peers.agreement(at: now)
        switch (before, agreement) {
        case (.disagreed, .disagreed): break
        case (_, .disagreed(let offset)): effects.events.append(.clockDisagrees(offset))
        case (.disagreed, _): effects.events.append(.clockAgrees)
        case (_, _): break
        }
        guard case .agreed(let offset) = agreement else { return }
        retirement.follow(now.wall + offset, at: now.monotonic)
        feed.follow(now.wall + offset, at: now.monotonic)
        if peers.voterSets.members.count > 1 {
            log?.aim(at: now.wall + offset, now: now.monotonic)
        } else if let step = log?.follow(now.wall, now: now.monotonic) {
            effects.events.append(.clockStepped(step))
        }
    }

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
        let median =
            switch peers.agreement(at: now) {
            case .agreed(let offset), .disagreed(let offset): now.wall + offset
            case .unknown: now.wall
            }
        log = LogClock(lastStamp: logTime, median: median, at: now.monotonic)
    }

    mutating func endLeadership() { log = nil }

    /// The time that decides when past events are archived and purged. Nil while this node does not
    /// lead.
    mutating func retirementTime(at now: MonotonicTime) -> WallTime? {
        log.map { min($0.stamp(at: now), retirement.time(at: now)) }
    }

    /// How much longer the feed keeps its changes, because the log's clock may be wrong by so much.
    /// Mail and webhooks can't deliver a change that is forgotten.
    mutating func feedDelay(at now: MonotonicTime) -> Milliseconds {
        log.map { max(.zero, $0.stamp(at: now) - feed.time(at: now)) } ?? .zero
    }
}
