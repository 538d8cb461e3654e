import NodeCore
import Primitives
import Raft
import Testing

@testable import Simulation

/// What excuses the log's clock around a change of members, and for how long.
@Suite struct ClockCheckTests {
    private let machines = NodeCluster(nodes: 4).machines
    private var check = ClockCheck()
    private static let start: UInt64 = 1_000_000_000
    private static let tick = UInt64(NodeCoreConfiguration.tick.rawValue) * 1_000_000

    private static func voters(_ ids: UInt16...) throws -> VoterSets {
        try VoterSets(voters: ids.map { NodeID($0) })
    }

    /// Node 1 replaces these voters by itself and node 2, whose clocks are right.
    private mutating func replace(_ former: VoterSets, slowNode: Int) {
        machines[slowNode - 1].clock.skew = .seconds(-60)
        check.record(machines, at: 0)
        machines[0].membership = ClusterMembership(former)
        check.recordChangeOfMembers(at: machines[0], Self.start)
    }

    private mutating func flaw(by leader: UInt16 = 1, at time: UInt64) throws -> String? {
        let voters = try Self.voters(1, 2)
        let stamp = ClockCheck.trueTime(at: time) + .seconds(-60)
        return check.checkLag(of: stamp, by: NodeID(leader), voters, machines, at: time)
    }

    @Test mutating func slowVoterThatHasLeftExcusesStampsUntilTheLeadersNextTick() throws {
        replace(try Self.voters(1, 2, 3), slowNode: 3)
        check.record(.iteration, at: machines[0], Self.start + Self.tick / 2)
        check.record(.iteration, at: machines[1], Self.start + Self.tick)
        #expect(try flaw(at: Self.start + Self.tick) == nil)
        check.record(.iteration, at: machines[0], Self.start + Self.tick)
        #expect(try flaw(at: Self.start + Self.tick) != nil)
    }

    @Test mutating func slowNodeThatWasNoMemberExcusesNoStamp() throws {
        replace(try Self.voters(1, 2, 3), slowNode: 4)
        #expect(try flaw(at: Self.start) != nil)
    }

    @Test mutating func votersThatOneNodeHasReplacedExcuseNoOtherNodesStamp() throws {
        replace(try Self.voters(1, 2, 3), slowNode: 3)
        #expect(try flaw(by: 2, at: Self.start) != nil)
    }

    /// A follower takes the time from two fast clocks of three, and stamps it after one has left.
    @Test(arguments: [true, false])
    mutating func fastClocksExcuseStampsOnlyIfTheyWereOnceAMajority(wereMajority: Bool) throws {
        for machine in machines[2...] { machine.clock.skew = .seconds(60) }
        let former = try wereMajority ? Self.voters(1, 3, 4) : Self.voters(1, 2, 4)
        let present = try Self.voters(1, 2, 3)
        #expect(check.checkLead(of: NodeCluster.epoch, former, machines, at: 0) == nil)
        let stamp = ClockCheck.trueTime(at: Self.start) + .seconds(60)
        let flaw = check.checkLead(of: stamp, present, machines, at: Self.start)
        #expect((flaw == nil) == wereMajority)
    }
}
