import Inventory
import NodeCore
import Primitives
import Raft
import Simulation
import Testing

/// The log's clock in a cluster whose members' clocks differ. Every test also checks after each
/// input that stamps never decrease.
@Suite struct ClockTests {
    private static func saw(
        _ cluster: NodeCluster, _ id: NodeID, _ isMeant: (NodeEvent) -> Bool
    ) -> Bool {
        cluster[id].events.contains(where: isMeant)
    }

    @Test func nodeWhoseClockIsWrongLeavesTheElectionToTheOthers() {
        for seed in 1...5 as ClosedRange<UInt64> {
            var cluster = NodeCluster(nodes: 3, seed: seed)
            cluster[NodeID(2)].skew = .seconds(10)
            for _ in 0..<40 {
                cluster.run(for: Milliseconds(100))
                #expect(!cluster.core(NodeID(2)).isLeading)
            }
            #expect(cluster.leader != nil)
            #expect(
                Self.saw(cluster, NodeID(2)) {
                    if case .clockDisagrees(let offset) = $0 {
                        offset <= .seconds(-9)
                    } else {
                        false
                    }
                })
            let offset = cluster.core(NodeID(2)).clockOffset
            #expect(offset.map { $0 <= .seconds(-9) && $0 >= .seconds(-11) } == true)
        }
    }

    /// A node that has never led has timed no heartbeats. The round trip is longer than the allowed
    /// clock difference and must not count as one, but a skew of two seconds is still detected.
    @Test func distantMembersCanCompareTheirClocks() throws {
        var cluster = NodeCluster(nodes: 3) { configuration in
            configuration.raft.heartbeatTicks = 70
            configuration.raft.electionTicksMin = 600
            configuration.raft.electionTicksMax = 1_200
        }
        cluster.timings.linkMicroseconds = 600_000...650_000
        let odd = NodeID(3)
        cluster[odd].skew = .seconds(-2)
        var leaders: Set<NodeID> = []
        for _ in 0..<2 {
            let isLed = cluster.run(atMost: .seconds(60)) { $0.leader != nil }
            #expect(isLed)
            let leader = try #require(cluster.leader)
            leaders.insert(leader)
            cluster.crash(leader)
            cluster.run(for: .seconds(1))
            cluster.start(leader)
        }
        #expect(!leaders.contains(odd))
        #expect(
            Self.saw(cluster, odd) {
                if case .clockDisagrees(let offset) = $0 { offset > .zero } else { false }
            })
    }

    @Test func aLeaderWhoseClockJumpsStepsDownAndComesBack() throws {
        for jump in [Milliseconds.seconds(3_600), Milliseconds(-3_600_000)] {
            var cluster = NodeCluster(nodes: 3)
            let sale = cluster.openSale()
            let old = try #require(cluster.leader)
            cluster[old].skew = jump
            cluster.run(for: .seconds(3))
            cluster.elect()
            #expect(cluster.leader != old)
            #expect(cluster.answer(to: sale.hold([0], key: "k", number: 1)).summary == "held")
            let clock = cluster.core(old).inventory.clock - NodeCluster.epoch
            #expect(clock < .seconds(30))
            cluster[old].skew = .zero
            cluster.run(for: .seconds(3))
            #expect(Self.saw(cluster, old) { $0 == .clockAgrees })
            for id in cluster.ids where id != old { cluster.isolate(id) }
            cluster.healNetwork()
            #expect(cluster.safety.violations == [])
        }
    }

    /// A clock that jumps just before its node is elected must not move the log's clock with it.
    @Test func nobodyIsElectedWithAClockThatHasJustJumped() throws {
        for delay in stride(from: 200, through: 500, by: 20) as StrideThrough<Int64> {
            var cluster = NodeCluster(nodes: 3)
            _ = cluster.openSale()
            let old = try #require(cluster.leader)
            cluster.crash(old)
            cluster.run(for: Milliseconds(delay))
            for id in cluster.ids where id != old && cluster.leader == nil {
                cluster[id].skew = .seconds(3_600)
                break
            }
            cluster.run(for: .seconds(2))
            for id in cluster.ids where id != old {
                let clock = cluster.core(id).inventory.clock
                #expect(clock - NodeCluster.epoch < .seconds(60))
            }
        }
    }

    /// The clock jumps between two ticks, before the new leader's first request.
    @Test func logClockStartsFromTheClocksAtTheElection() throws {
        for seed in 1...10 as ClosedRange<UInt64> {
            var cluster = NodeCluster(nodes: 3, seed: seed)
            let sale = cluster.openSale()
            let old = try #require(cluster.leader)
            cluster.crash(old)
            let others = cluster.ids.filter { $0 != old }
            let stands = { (cluster: NodeCluster, id: NodeID) in
                cluster.core(id).raft.role == .candidate
            }
            cluster.run(atMost: .seconds(5)) { cluster in others.contains { stands(cluster, $0) } }
            let candidate = try #require(others.first { stands(cluster, $0) })
            cluster[candidate].skew = .seconds(3_600)
            cluster.run(atMost: .seconds(1)) { !stands($0, candidate) }
            cluster.submit(sale.hold([0], key: "k", number: 1), to: candidate)
            cluster.run(for: .seconds(3))
            for id in others {
                let clock = cluster.core(id).inventory.clock
                #expect(clock - NodeCluster.epoch < .seconds(60))
            }
        }
    }

    @Test(arguments: [700, -700, 3_600_000, -3_600_000] as [Int64], [false, true])
    func twoNodesWhoseClocksDifferKeepSelling(error: Int64, restarts: Bool) throws {
        var checkout = Checkout()
        let left = checkout.cluster.ids.filter { $0 != checkout.leader }
        checkout.cluster.crash(checkout.leader)
        checkout.cluster[left[0]].skew = Milliseconds(error)
        for id in left where restarts {
            checkout.cluster.crash(id, .killed)
            checkout.cluster.start(id)
        }
        checkout.cluster.run(for: .seconds(15))
        #expect(checkout.commit().summary == "order confirmed", "the hold has 45 s left")
        for id in left {
            #expect(checkout.cluster.core(id).impairments.contains(.clockDiffers))
        }
        #expect(checkout.cluster.safety.violations == [])
    }

    @Test func onlyNodeThatCanWinLeadsDespiteItsClockAndReadmitsAnEmptyNode() throws {
        var cluster = NodeCluster(nodes: 3)
        let sale = cluster.openSale()
        let newest = try #require(cluster.leader)
        let others = cluster.ids.filter { $0 != newest }
        cluster.crash(others[0])
        #expect(cluster.answer(to: sale.hold([0], key: "a", number: 1)).summary == "held")
        cluster.run(for: .seconds(1))
        for id in cluster.ids { cluster.crash(id, .killed) }
        cluster.wipe(others[1])
        cluster[newest].skew = .seconds(2)
        for id in cluster.ids { cluster.start(id) }
        #expect(cluster.elect() == newest)
        cluster.run(for: .seconds(5))
        #expect(cluster.core(others[1]).raft.isVoter)
        #expect(cluster.safety.violations == [])
    }

    @Test func logThatFollowedASlowClockCatchesUpWithTheMajority() throws {
        var cluster = NodeCluster(nodes: 3)
        let sale = cluster.openSale(ttlSeconds: 30)
        for id in cluster.ids { cluster.crash(id, .killed) }
        cluster.run(for: .seconds(45))
        cluster[NodeID(1)].skew = .seconds(-40)
        for id in cluster.ids.prefix(2) { cluster.start(id) }
        try #require(cluster.elect() != nil)
        cluster[NodeID(1)].skew = .zero
        cluster.run(for: .seconds(3))
        let hold = try #require(cluster.answer(to: sale.hold([0], key: "k", number: 1))?.hold)
        #expect(hold.expiresAt - cluster.wall(NodeID(2)) > .seconds(29))
    }

    @Test func tokensAreCheckedByTheRightClockWhileAFlatBatteryHoldsTheLogBack() throws {
        var cluster = NodeCluster(nodes: 3)
        _ = cluster.openSale()
        for id in cluster.ids { cluster.crash(id, .killed) }
        cluster.run(for: .seconds(600))
        cluster[NodeID(1)].skew = .seconds(-86_400)
        for id in cluster.ids.prefix(2) { cluster.start(id) }
        try #require(cluster.elect() != nil)
        cluster.run(for: .seconds(1))
        for id in cluster.ids.prefix(2) {
            let time = cluster.wall(id) + cluster.core(id).clockCorrection
            #expect((time - cluster.wall(NodeID(2))).rawValue.magnitude < 1_000)
        }
    }

    @Test func twoWrongClocksOfFiveEndNoHoldIfTheyBootFirst() throws {
        var cluster = NodeCluster(nodes: 5)
        let sale = cluster.openSale()
        #expect(cluster.answer(to: sale.hold([0], key: "a", number: 1)).summary == "held")
        cluster.run(for: .seconds(1))
        for id in cluster.ids { cluster.crash(id, .killed) }
        for id in cluster.ids.prefix(2) { cluster[id].skew = .seconds(3_600) }
        for id in cluster.ids.prefix(3) { cluster.start(id) }
        try #require(cluster.elect() != nil)
        cluster.run(for: .seconds(1))
        let rival = cluster.answer(to: sale.hold([0], key: "b", number: 2))
        #expect(rival.summary == "seats unavailable")
    }

    @Test(arguments: [Milliseconds.zero, .seconds(8), .seconds(3_600)])
    func jumpOfTheLeadersMonotonicClockEndsNoHold(wallJump: Milliseconds) throws {
        var checkout = Checkout()
        let old = checkout.leader
        checkout.cluster[old].advanceMonotonic(by: wallJump > .zero ? wallJump : .seconds(3_600))
        checkout.cluster[old].skew = wallJump
        checkout.cluster.run(for: .seconds(5))
        #expect(checkout.commit().summary == "order confirmed")
        #expect(checkout.cluster.safety.violations == [])
    }

    /// A node can't know the time until it has heard the clocks of a quorum.
    @Test func aNodeThatHasHeardNoOtherClockDoesNotCampaign() {
        var cluster = NodeCluster(nodes: 3)
        for id in cluster.ids { cluster.isolate(id) }
        for _ in 0..<30 {
            cluster.run(for: Milliseconds(100))
            #expect(cluster.ids.allSatisfy { cluster.core($0).roleName == .follower })
        }
    }

    /// A stamp counts as soon as it is in the log, even unapplied. Here all clocks have gone back,
    /// and the next leader's log ends with an entry that it doesn't know to be committed.
    @Test func aLeadershipBeginsNoEarlierThanTheLastStampInItsLog() throws {
        // Elections are so quick that their duration doesn't make up for the step back.
        var cluster = NodeCluster(nodes: 3) {
            $0.raft.heartbeatTicks = 3
            $0.raft.electionTicksMin = 9
            $0.raft.electionTicksMax = 18
        }
        let sale = cluster.openSale()
        cluster.run(for: .seconds(1))
        let old = try #require(cluster.leader)
        for id in cluster.ids { cluster[id].skew = Milliseconds(-450) }
        cluster.run(for: .seconds(1))
        for id in cluster.ids where id != old { cluster.cut(from: id, to: old) }
        cluster.submit(sale.hold([0], key: "a", number: 1), to: old)
        cluster.run(for: Milliseconds(20))
        cluster.crash(old)
        cluster.run(atMost: .seconds(3)) { $0.leader != nil }
        guard let new = cluster.leader else {
            Issue.record("no leader")
            return
        }
        let entries = cluster.core(new).raft.lastPosition.index
        #expect(entries > cluster.core(new).appliedIndex.next)
        let request = cluster.submit(sale.hold([1], key: "b", number: 2), to: new)
        cluster.run(for: .seconds(1))
        #expect(cluster.replies[request]?.answer.summary == "held")
        #expect(cluster.safety.violations == [])
    }

    @Test func clocksWithinTheBoundDoNotMatter() throws {
        var cluster = NodeCluster(nodes: 3)
        cluster[NodeID(1)].skew = Milliseconds(-200)
        cluster[NodeID(3)].skew = Milliseconds(200)
        let sale = cluster.openSale()
        for number in 1...6 {
            #expect(
                cluster.answer(to: sale.hold([number], key: "\(number)", number: number)).summary
                    == "held")
            let leader = try #require(cluster.leader)
            cluster.crash(leader)
            cluster.run(for: .seconds(2))
            cluster.start(leader)
            cluster.elect()
        }
        #expect(cluster.safety.violations == [])
    }

    /// The others see a paused leader only as silence, and no node's stamps jump.
    @Test func aPausedLeaderComesBackAsAFollower() throws {
        var cluster = NodeCluster(nodes: 3)
        let sale = cluster.openSale()
        let old = try #require(cluster.leader)
        cluster.pause(old)
        cluster.run(for: .seconds(20))
        let answer = cluster.answer(to: sale.hold([0], key: "k", number: 1))
        #expect(answer.summary == "held")
        cluster.resume(old)
        cluster.run(for: .seconds(2))
        #expect(!cluster.core(old).isLeading)
        #expect(
            cluster.core(old).inventory.digest
                == cluster.core(cluster.leader ?? old).inventory.digest)
        let skew =
            cluster.core(old).inventory.clock - NodeCluster.epoch
            - Milliseconds(cluster.milliseconds)
        #expect(skew <= Milliseconds(500))
        #expect(cluster.safety.violations == [])
    }

    @Test(arguments: [1, 3]) func aLogThatIsAheadIsReportedAndSlewsBack(nodes: Int) {
        var cluster = NodeCluster(nodes: nodes)
        let sale = cluster.openSale()
        for id in cluster.ids { cluster[id].skew = .seconds(20) }
        for id in cluster.ids { cluster.crash(id) }
        for id in cluster.ids { cluster.start(id) }
        cluster.run(for: .seconds(2))
        #expect(cluster.answer(to: sale.hold([0], key: "a", number: 1)).summary == "held")
        #expect(cluster.ids.allSatisfy { cluster.core($0).logClockLead < .seconds(1) })
        for id in cluster.ids { cluster[id].skew = .zero }
        cluster.run(for: .seconds(3))
        #expect(cluster.answer(to: sale.hold([1], key: "b", number: 2)).summary == "held")
        cluster.run(for: Milliseconds(200))
        for id in cluster.ids {
            #expect(cluster.core(id).logClockLead > LogClock.leadMax)
            #expect(Self.saw(cluster, id) { if case .logClockAhead = $0 { true } else { false } })
        }
        let leader = cluster.leader ?? NodeID(1)
        let lead = cluster.core(leader).logClockLead
        cluster.run(for: .seconds(20))
        #expect(cluster.core(leader).logClockLead + Milliseconds(150) < lead)
    }

    @Test func aSingleNodeFollowsItsClockForwardAndNeverBack() {
        var cluster = NodeCluster(nodes: 1)
        let sale = cluster.openSale()
        let id = NodeID(1)
        cluster[id].skew = .seconds(100)
        cluster.run(for: .seconds(1))
        #expect(
            Self.saw(cluster, id) {
                if case .clockStepped(let step) = $0 { step >= .seconds(90) } else { false }
            })
        #expect(cluster.answer(to: sale.hold([0], key: "a", number: 1)).summary == "held")
        let ahead = cluster.core(id).inventory.clock
        #expect(ahead - NodeCluster.epoch >= .seconds(100))
        cluster[id].skew = .zero
        cluster.run(for: .seconds(1))
        #expect(cluster.answer(to: sale.hold([1], key: "b", number: 2)).summary == "held")
        #expect(cluster.core(id).inventory.clock > ahead)
        #expect(cluster.safety.violations == [])
    }

    /// A change of leader neither resets a hold's time (etcd #17132) nor shortens it.
    @Test func holdKeepsItsExpiryAcrossALeaderChange() throws {
        var cluster = NodeCluster(nodes: 3)
        let sale = cluster.openSale()
        let hold = try #require(
            cluster.answer(to: sale.hold([0], key: "a", ttlSeconds: 5, number: 1))?.hold)
        let old = try #require(cluster.leader)
        cluster.crash(old)
        cluster.run(for: .seconds(3))
        cluster.elect()
        #expect(
            cluster.answer(to: sale.hold([0], key: "b", number: 2)).summary == "seats unavailable")
        cluster.run(for: .seconds(3))
        #expect(cluster.answer(to: sale.hold([0], key: "b", number: 2)).summary == "held")
        #expect(hold.expiresAt - hold.createdAt == .seconds(5))
    }
}
