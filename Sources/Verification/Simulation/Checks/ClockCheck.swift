import NodeCore
import Primitives
import Raft

/// Checks the log's clock against the true time.
///
/// If two of three clocks have been an hour ahead at the same time, the log may be an hour ahead.
/// Otherwise it must be within a second of the true time, whatever the other clocks have shown.
struct ClockCheck {
    /// How far each node's wall clock was ahead of the true time, whenever it was compared.
    private var leads: [NodeID: [(at: UInt64, lead: Milliseconds)]] = [:]
    /// Two clocks are ahead at the same time if no more than this lies between, because a frame may
    /// wait so long for a paused process.
    private var overlapNanoseconds: UInt64 = 10_000_000_000
    /// The furthest that each wall clock has been behind.
    private var lags: [NodeID: Milliseconds] = [:]
    /// How far ahead the log's clock is already allowed to be. A lead that an earlier membership
    /// justified stays valid when the members change.
    private var leadKept = Milliseconds.zero
    /// Each membership, and when it was last in force. Every node keeps the log's clock, so a
    /// follower may have taken the time from one membership, and stamp it in the next.
    private var memberships: [(voterSets: VoterSets, until: UInt64)] = []
    /// For each node, when it has heard each clock show the right time, its own included.
    private var hearings: [Hearing: (since: UInt64, until: UInt64)] = [:]
    private var hasLaggingClock = false
    /// Voters that a node has replaced, and the time by which its next tick is due. A node compares
    /// clocks only at its ticks, so its stamps follow those voters until then.
    private var replacedVoters: [(node: NodeID, voterSets: VoterSets, tickAt: MonotonicTime)] = []

    private struct Hearing: Hashable {
        var listener: NodeID
        var speaker: NodeID
    }

    /// The allowed difference between agreeing clocks.
    private static let skewMax = Milliseconds(500)
    /// That difference, doubled for drift and delays.
    private static let leadMax = Milliseconds(1_000)
    /// How far the log's clock may be behind.
    private static let lagMax = Milliseconds(2_500)
    /// A clock counts as heard once its frames have arrived for this long, with no longer gap.
    private static let hearingNanoseconds: UInt64 = 200_000_000

    /// Records how far each wall clock is off. Call it before clocks are changed or compared.
    mutating func record(_ machines: [NodeMachine], at time: UInt64) {
        for machine in machines {
            let lead = machine.clock.instant(at: time).wall - Self.trueTime(at: time)
            // A clock that is behind still counts as fast by what it gains through drift.
            let gain = max(lead, lead - machine.skew)
            if gain > .zero { leads[machine.id, default: []].append((time, gain)) }
            let lag = Milliseconds(-lead.rawValue)
            lags[machine.id] = max(lags[machine.id] ?? lag, lag)
            if lag > Self.skewMax { hasLaggingClock = true }
        }
    }

    /// The others can't tell a node whose frames are late from one whose clock is behind.
    mutating func allowFrames(of id: NodeID, lateBy delay: Milliseconds) {
        guard delay > .zero else { return }
        lags[id] = max(lags[id] ?? delay, delay)
        hasLaggingClock = true
        overlapNanoseconds = max(overlapNanoseconds, UInt64(delay.rawValue + 10_000) * 1_000_000)
    }

    /// Call this while the machine's host still has the former members.
    mutating func recordChangeOfMembers(at machine: NodeMachine, _ time: UInt64) {
        let tickAt = machine.clock.instant(at: time).monotonic + NodeCoreConfiguration.tick
        replacedVoters.append((machine.id, machine.membership.voterSets, tickAt))
    }

    /// Records the clock that a node has learned from an input.
    @inline(__always) mutating func record(_ input: Input, at machine: NodeMachine, _ time: UInt64)
    {
        if !replacedVoters.isEmpty, case .iteration = input {
            let now = machine.clock.instant(at: time).monotonic
            replacedVoters.removeAll { $0.node == machine.id && $0.tickAt <= now }
        }
        guard hasLaggingClock else { return }
        if case .message(_, let peer, let clock) = input {
            record(clock, Hearing(listener: machine.id, speaker: peer.node), at: time)
        } else if case .iteration = input {
            let own = machine.clock.instant(at: time).wall
            record(own, Hearing(listener: machine.id, speaker: machine.id), at: time)
        }
    }

    private mutating func record(_ clock: WallTime, _ hearing: Hearing, at time: UInt64) {
        guard Self.trueTime(at: time) - clock <= Self.leadMax else {
            return hearings[hearing] = nil
        }
        let before = hearings[hearing].flatMap {
            time <= $0.until + Self.hearingNanoseconds ? $0 : nil
        }
        hearings[hearing] = (before?.since ?? time, time)
    }

    /// Whether no wall clock has ever been further from the true time than agreeing clocks may be.
    var hadRightClocks: Bool {
        (leads.values.joined().map(\.lead) + lags.values).allSatisfy { $0 <= Self.skewMax }
    }

    /// Stops excusing the log by earlier wrong clocks, unless it is still ahead because of them.
    /// - Returns: whether it has done so.
    mutating func forgetWrongClocks(lastStamp: WallTime, at time: UInt64) -> Bool {
        guard lastStamp - Self.trueTime(at: time) <= Self.skewMax, leadKept == .zero else {
            return false
        }
        self = ClockCheck()
        return true
    }

    /// A minority of fast clocks must not advance the log's clock, or holds would end early.
    /// - Returns: the flaw, if there is one.
    mutating func checkLead(
        of stamp: WallTime, _ voterSets: VoterSets, _ machines: [NodeMachine], at time: UInt64
    ) -> String? {
        if memberships.last?.voterSets == voterSets { memberships.removeLast() }
        memberships.append((voterSets, time))
        let lead = stamp - Self.trueTime(at: time)
        guard lead > leadKept + Self.leadMax else { return nil }
        record(machines, at: time)
        let moments = leads.mapValues { $0.filter { lead <= $0.lead + Self.leadMax }.map(\.at) }
        let wasMajorityAhead = moments.values.joined().contains { first in
            func wasAhead(_ member: NodeID) -> Bool {
                moments[member]?.contains { first <= $0 && $0 <= first + overlapNanoseconds }
                    == true
            }
            return memberships.contains {
                first <= $0.until + overlapNanoseconds && $0.voterSets.hasQuorum(wasAhead)
            }
        }
        guard wasMajorityAhead else { return "the log is \(lead) ahead of the true time" }
        leadKept = lead
        return nil
    }

    /// The log's clock must not lag either, or holds would last too long. A leader can't tell a
    /// slow clock from a right one, though, unless it hears a majority of right ones.
    /// - Returns: the flaw, if there is one.
    mutating func checkLag(
        of stamp: WallTime, by leader: NodeID, _ voterSets: @autoclosure () -> VoterSets,
        _ machines: [NodeMachine], at time: UInt64
    ) -> String? {
        let lag = Self.trueTime(at: time) - stamp
        guard lag > Self.lagMax else { return nil }
        record(machines, at: time)
        func hasLagged(_ member: NodeID) -> Bool {
            lags[member].map { lag <= $0 + Self.lagMax } ?? false
        }
        func isHeard(_ member: NodeID) -> Bool {
            guard let heard = hearings[Hearing(listener: leader, speaker: member)] else {
                return false
            }
            return heard.since + Self.hearingNanoseconds <= time
                && time <= heard.until + Self.hearingNanoseconds
        }
        let followed = [voterSets()] + replacedVoters.filter { $0.node == leader }.map(\.voterSets)
        let isExcused = followed.contains {
            $0.hasQuorum(hasLagged)
                || !$0.hasQuorum(isHeard) && $0.members.contains(where: hasLagged)
        }
        return isExcused ? nil : "the log is \(lag) behind the true time"
    }

    static func trueTime(at time: UInt64) -> WallTime {
        NodeCluster.epoch + Milliseconds(Int64(time / 1_000_000))
    }
}
