import NodeCore
import Primitives
import Raft
import Testing

/// The leader's stamps in isolation.
@Suite struct LogClockTests {
    private static func at(_ milliseconds: UInt64) -> MonotonicTime {
        MonotonicTime(nanoseconds: milliseconds * 1_000_000)
    }

    /// A clock that a majority has just confirmed at second 1,000.
    private static func confirmedClock() -> LogClock {
        var clock = LogClock(.zero, at: at(0))
        clock.confirm(WallTime(1_000_000)...WallTime(1_000_000), at: at(0))
        return clock
    }

    /// Runs for ten seconds, and returns how far the clock has moved.
    /// - Parameter majority: how far the majority's time has moved after so many milliseconds.
    private static func progress(
        aimingAt lead: Int64 = 0, majority: (Int64) -> Int64
    ) throws -> Int64 {
        let voterSets = try VoterSets(voters: [NodeID(1)])
        var rule = MajorityTime()
        var clock = confirmedClock()
        var last = clock.stamp(at: at(0))
        for tick in stride(from: 10, through: 10_000, by: 10) as StrideThrough<Int64> {
            let now = at(UInt64(tick))
            let target = WallTime(1_000_000 + tick + lead)
            let shown = WallTime(1_000_000 + majority(tick))
            let bounds = rule.bounds(among: voterSets, stamp: clock.stamp(at: now)) { _ in
                ClockReading(shown: shown, atMost: shown)
            }
            clock.confirm(try #require(bounds), at: now)
            clock.aim(at: target...target, now: now)
            #expect(clock.stamp(at: now) >= last)
            last = clock.stamp(at: now)
        }
        return last.rawValue - 1_000_000
    }

    @Test func monotonicClockFillsInForAQuarterOfASecond() {
        let clock = Self.confirmedClock()
        #expect(clock.stamp(at: Self.at(100)) == WallTime(1_000_100))
        #expect(clock.stamp(at: Self.at(3_600_000)) == WallTime(1_000_250))
    }

    @Test func logClockCatchesUpWithTheMajorityAndReportsTheStep() {
        var clock = Self.confirmedClock()
        let later = WallTime(1_005_000)
        #expect(clock.confirm(later...later, at: Self.at(1_000)) == .seconds(4))
        #expect(clock.stamp(at: Self.at(1_000)) == WallTime(1_005_000))
    }

    @Test func logClockRunsNoFasterThanTheMajority() throws {
        #expect(try Self.progress { $0 / 2 } == 5_250)
    }

    @Test func logClockGoesOnWhenTheMajorityIsSetBack() throws {
        #expect(try Self.progress { $0 < 3_000 ? $0 : $0 - 60_000 } == 10_000)
    }

    @Test func logClockIsSlewedByAtMostOnePercent() throws {
        #expect(try Self.progress(aimingAt: 200) { $0 } == 10_099)
        #expect(try Self.progress(aimingAt: -200) { $0 - 200 } == 9_900)
    }

    @Test func networkDelaysDoNotSlewTheLogClock() throws {
        #expect(try Self.progress(aimingAt: -5) { $0 - 5 } == 10_000)
    }

    @Test func raisingTheLogClockNeverSetsItBack() {
        var clock = Self.confirmedClock()
        clock.raise(to: WallTime(500), at: Self.at(0))
        #expect(clock.stamp(at: Self.at(0)) == WallTime(1_000_000))
        clock.raise(to: WallTime(2_000_000), at: Self.at(0))
        #expect(clock.stamp(at: Self.at(0)) == WallTime(2_000_000))
    }
}

/// Samples of the peers' clocks.
@Suite struct ClockSampleTests {
    /// By three seconds, and there is no third clock.
    private static let peerIsBehind = ClockSamples.Agreement.undecided(
        offset: .seconds(-3), all: Milliseconds.seconds(-3)...Milliseconds.zero)

    private static func now(_ milliseconds: Int64) -> Instant {
        Instant(
            monotonic: MonotonicTime(nanoseconds: UInt64(milliseconds) * 1_000_000),
            wall: WallTime(1_000_000 + milliseconds))
    }

    private static func samples(_ count: Int) throws -> ClockSamples {
        try samples(voters: Array(1...count))
    }

    /// The samples that the first node keeps.
    private static func samples(voters: [Int], outgoing: [Int] = []) throws -> ClockSamples {
        let voterSets = try VoterSets(
            voters: voters.map { NodeID(UInt16($0)) },
            outgoingVoters: outgoing.map { NodeID(UInt16($0)) })
        return ClockSamples(of: NodeID(1), among: voterSets, skewMax: Milliseconds(500))
    }

    @Test func aSingleClockAgreesWithItself() throws {
        let samples = try Self.samples(1)
        #expect(samples.agreement(at: Self.now(0)) == .agreed(offset: .zero))
    }

    /// One voter was being replaced by another when all nodes went down, and neither of the two
    /// comes back.
    @Test func clockAgreementNeedsAMajorityOfEachVoterSet() throws {
        var samples = try Self.samples(voters: [1, 2, 4], outgoing: [1, 2, 3])
        #expect(samples.agreement(at: Self.now(0)) == .unknown)
        samples.record(Self.now(0).wall, from: NodeID(2), at: Self.now(0).monotonic)
        #expect(samples.agreement(at: Self.now(1)) == .agreed(offset: .zero))
        // A majority of only one set isn't enough.
        samples = try Self.samples(voters: [1, 4, 5], outgoing: [1, 2, 3])
        samples.record(Self.now(0).wall, from: NodeID(2), at: Self.now(0).monotonic)
        #expect(samples.agreement(at: Self.now(1)) == .unknown)
    }

    @Test func clockAgreementNeedsRecentSamplesFromAQuorum() throws {
        var samples = try Self.samples(3)
        #expect(samples.agreement(at: Self.now(0)) == .unknown)
        samples.record(Self.now(0).wall, from: NodeID(2), at: Self.now(0).monotonic)
        #expect(samples.agreement(at: Self.now(1)) == .agreed(offset: .zero))
        #expect(samples.agreement(at: Self.now(11_000)) == .unknown)
    }

    @Test func theLeastDelayedOfRecentSamplesCounts() throws {
        var samples = try Self.samples(2)
        for (tick, delay) in zip(0..., [300, 20, 700, 90] as [Int64]) {
            let now = Self.now(Int64(tick) * 10)
            samples.record(now.wall + Milliseconds(-delay), from: NodeID(2), at: now.monotonic)
        }
        #expect(samples.agreement(at: Self.now(50)) == .agreed(offset: Milliseconds(-20)))
    }

    @Test func aJumpOfThePeersClockIsSeenAfterAFewSamples() throws {
        var samples = try Self.samples(2)
        for tick in 0..<16 as Range<Int64> {
            let now = Self.now(tick * 100)
            let clock = tick < 8 ? now.wall : now.wall + Milliseconds(-3_000)
            samples.record(clock, from: NodeID(2), at: now.monotonic)
        }
        #expect(samples.agreement(at: Self.now(1_600)) == Self.peerIsBehind)
    }

    /// The samples that queued up during the stall are read at once, oldest first.
    @Test func localStallIsNotAClockJump() throws {
        var samples = try Self.samples(2)
        for tick in 0..<20 as Range<Int64> {
            let now = Self.now(tick * 50)
            samples.record(now.wall, from: NodeID(2), at: now.monotonic)
        }
        for tick in 20..<60 as Range<Int64> {
            samples.record(Self.now(tick * 50).wall, from: NodeID(2), at: Self.now(4_000).monotonic)
        }
        #expect(samples.agreement(at: Self.now(4_000)) == .agreed(offset: .zero))
    }

    /// A backup saturates the peer's link, so each of its messages takes 800 ms.
    @Test(arguments: [0, 3_000] as [Int64])
    func roundTripTimeIsNotCountedAsSkew(_ behind: Int64) throws {
        var samples = try Self.samples(2)
        for round in 1...12 as ClosedRange<Int64> {
            let asked = Self.now(round * 1_000)
            samples.sent(Self.heartbeat(round), to: NodeID(2), at: asked.monotonic)
            let clock = asked.wall + Milliseconds(-behind)
            let answered = Self.now(round * 1_000 + 800).monotonic
            samples.record(clock, from: NodeID(2), at: answered)
            samples.received(Self.answer(round), with: clock, from: NodeID(2), at: answered)
        }
        #expect(
            samples.agreement(at: Self.now(13_000))
                == (behind == 0 ? .agreed(offset: .zero) : Self.peerIsBehind))
    }

    /// The round's first heartbeat is answered late, just after the second is sent.
    @Test func answerToAnEarlierHeartbeatIsNotAFastRoundTrip() throws {
        var samples = try Self.samples(2)
        samples.sent(Self.heartbeat(1), to: NodeID(2), at: Self.now(0).monotonic)
        samples.received(Self.answer(1), with: Self.now(0).wall, from: NodeID(2), at: Self.at(700))
        samples.sent(Self.heartbeat(1), to: NodeID(2), at: Self.at(750))
        samples.received(Self.answer(1), with: Self.now(60).wall, from: NodeID(2), at: Self.at(760))
        samples.record(Self.now(60).wall, from: NodeID(2), at: Self.at(760))
        #expect(samples.agreement(at: Self.now(760)) == .agreed(offset: .zero))
    }

    /// The node lost its leadership while a heartbeat was in flight, and leads again.
    @Test func newLeadershipMeasuresRoundTripsAgain() throws {
        var samples = try Self.samples(2)
        samples.sent(Self.heartbeat(7), to: NodeID(2), at: Self.at(0))
        samples.sent(Self.heartbeat(1, in: 3), to: NodeID(2), at: Self.at(1_000))
        let clock = Self.now(1_000).wall
        samples.record(clock, from: NodeID(2), at: Self.at(1_800))
        samples.received(Self.answer(1, in: 3), with: clock, from: NodeID(2), at: Self.at(1_800))
        #expect(samples.agreement(at: Self.now(1_800)) == .agreed(offset: .zero))
    }

    /// A heartbeat from before an outage is answered after it, by a clock that has been set back.
    @Test func outageIsNotCountedAsARoundTrip() throws {
        var samples = try Self.samples(2)
        samples.sent(Self.heartbeat(1), to: NodeID(2), at: Self.at(0))
        let clock = Self.now(5_000).wall
        samples.record(clock, from: NodeID(2), at: Self.at(8_000))
        samples.received(Self.answer(1), with: clock, from: NodeID(2), at: Self.at(8_000))
        #expect(samples.agreement(at: Self.now(8_000)) == Self.peerIsBehind)
    }

    private static func at(_ milliseconds: Int64) -> MonotonicTime { now(milliseconds).monotonic }

    private static func heartbeat(_ round: Int64, in term: UInt64 = 1) -> Heartbeat {
        Heartbeat(term: Term(term), commit: .zero, round: ReadRound(UInt64(round)))
    }

    private static func answer(_ round: Int64, in term: UInt64 = 1) -> HeartbeatResponse {
        HeartbeatResponse(term: Term(term), round: ReadRound(UInt64(round)))
    }

    @Test func localClockJumpIsSeenAtOnce() throws {
        var samples = try Self.samples(3)
        for peer in [2, 3] as [UInt16] {
            samples.record(Self.now(0).wall, from: NodeID(peer), at: Self.now(0).monotonic)
        }
        var jumped = Self.now(1)
        jumped.wall = jumped.wall + .seconds(3_600)
        #expect(samples.agreement(at: jumped) == .disagreed(offset: .seconds(-3_600)))
        #expect(samples.agreement(at: Self.now(2)) == .agreed(offset: .zero))
    }

    @Test func clockOffsetIsTheMedianOfAQuorum() throws {
        var samples = try Self.samples(5)
        for (peer, offset) in [(2, 100), (3, -400), (4, 9_000)] as [(UInt16, Int64)] {
            let clock = Self.now(0).wall + Milliseconds(offset)
            samples.record(clock, from: NodeID(peer), at: Self.now(0).monotonic)
        }
        #expect(samples.agreement(at: Self.now(0)) == .agreed(offset: .zero))
    }

    @Test func clocksOfNonMembersAreIgnored() throws {
        var samples = try Self.samples(3)
        samples.record(Self.now(0).wall, from: NodeID(9), at: Self.now(0).monotonic)
        #expect(samples.agreement(at: Self.now(0)) == .unknown)
    }
}
