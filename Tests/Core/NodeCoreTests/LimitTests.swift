import Inventory
import NodeCore
import Primitives
import Raft
import Simulation
import Testing

/// Excess load is shed at once, and no step takes long.
@Suite struct LimitTests {
    @Test func aFullQueueAnswersOverloadedAtOnce() throws {
        var cluster = NodeCluster(nodes: 3) { $0.queueDepthMax = 4 }
        let sale = cluster.openSale()
        let leader = try #require(cluster.leader)
        cluster.run(for: .seconds(1))
        cluster.isolate(leader)
        let requests = (0..<6).map { number in
            cluster.submit(sale.hold([number], key: "\(number)", number: number), to: leader)
        }
        let summaries = requests.map { (cluster.replies[$0]?.answer).summary }
        #expect(summaries == ["none", "none", "none", "none", "overloaded", "overloaded"])
        #expect(cluster.core(leader).requestsInFlight == 4)
        // Operators and local readers are not kept out.
        let status = cluster.submit(.administer(.status), to: leader)
        #expect(cluster.replies[status]?.answer.summary == "status")
        let map = cluster.submit(Operation.read(.seatMap(sale.event), .local), to: leader)
        #expect(cluster.replies[map]?.answer.summary == "seat map")
    }

    /// Payments have the highest priority, and the back office the lowest.
    @Test func aFullQueueTurnsTheBackOfficeAwayFirstAndPaymentsLast() throws {
        var cluster = NodeCluster(nodes: 3) { $0.queueDepthMax = 8 }
        let sale = cluster.openSale()
        let leader = try #require(cluster.leader)
        #expect(cluster.answer(to: sale.hold([0], key: "paid", number: 1)).summary == "held")
        cluster.run(for: .seconds(1))
        cluster.isolate(leader)
        func submit(_ operation: WriteOperation) -> String {
            let request = cluster.submit(operation, to: leader)
            return (cluster.replies[request]?.answer).summary
        }
        func hold(_ number: Int) -> WriteOperation {
            sale.hold([number], key: "\(number)", number: number)
        }
        let block = WriteOperation.setBlocked(event: sale.event, seats: [], target: .blocked)
        for number in 2...7 { #expect(submit(hold(number)) == "none") }
        #expect(submit(block) == "overloaded")
        let list = ReadOperation.eventOrders(
            EventOrderQuery(event: sale.event, skipped: 0, status: nil, limit: 1))
        let read = cluster.submit(Operation.read(list, .local), to: leader)
        #expect((cluster.replies[read]?.answer).summary == "overloaded")
        for number in 8...9 { #expect(submit(hold(number)) == "none") }
        #expect(submit(hold(10)) == "overloaded")
        #expect(submit(sale.purchase(sale.holdID(1), key: "p", number: 98)) == "none")
        #expect(submit(.releaseHold(sale.holdID(1))) == "none")
        #expect(submit(.releaseHold(sale.holdID(1))) == "overloaded")
    }

    /// Repeated holds and releases leave ended holds, which every node keeps for a while.
    @Test func newHoldsWaitWhileEndedOnesFillTheMemory() {
        var cluster = NodeCluster(nodes: 1) {
            $0.endedHoldBytesMax = 600
            $0.expiryStep.replayWindowSeconds = 5
        }
        let sale = cluster.openSale()
        cluster.run(for: .seconds(1))
        #expect(cluster.answer(to: sale.hold([0], key: "kept", number: 1)).summary == "held")
        var number = 2
        func next() -> WriteOperation { sale.hold([1], key: "\(number)", number: number) }
        while number < 20, cluster.answer(to: next()).summary == "held" {
            #expect(cluster.answer(to: .releaseHold(sale.holdID(number))).summary == "released")
            cluster.run(for: Milliseconds(20))
            number += 1
        }
        #expect(5..<20 ~= number)
        #expect(cluster.answer(to: next()).summary == "overloaded")
        // Existing holds are still served, and refusals keep their usual reasons.
        #expect(cluster.answer(to: sale.hold([0], key: "kept", number: 1)).summary == "held again")
        #expect(
            cluster.answer(to: sale.hold([0], key: "late", number: 99)).summary
                == "seats unavailable")
        #expect(
            cluster.answer(to: sale.purchase(sale.holdID(1), key: "p", number: 98)).summary
                == "order confirmed")
        cluster.run(for: .seconds(6))
        #expect(cluster.answer(to: next()).summary == "held")
    }

    /// A majority whose disks hang goes on answering heartbeats.
    @Test func writeToAHungMajorityHasAnUnknownOutcome() throws {
        var cluster = NodeCluster(nodes: 3)
        let sale = cluster.openSale()
        cluster.run(for: .seconds(1))
        let leader = try #require(cluster.leader)
        let others = cluster.ids.filter { $0 != leader }
        for id in others { cluster[id].logSyncing = .manual }
        let hold = sale.hold([0], key: "k", number: 1)
        #expect(cluster.answer(to: .write(hold), at: leader).summary == "unknown outcome")
        for id in others { cluster.syncAutomatically(id) }
        cluster.run(for: .seconds(2))
        #expect(cluster.answer(to: hold).summary == "held again")
    }

    @Test func aLeaderWhoseFilesAreBehindShedsWrites() throws {
        var cluster = NodeCluster(nodes: 3) { $0.writeSoon(rowsMax: 3) }
        let sale = cluster.openSale()
        let leader = try #require(cluster.leader)
        cluster.run(for: .seconds(1))
        cluster[leader].isStoreStalled = true
        for number in 1...3 {
            #expect(
                cluster.answer(to: sale.hold([number], key: "\(number)", number: number)).summary
                    == "held")
        }
        cluster.run(for: Milliseconds(1_200))
        let shed = cluster.submit(sale.hold([9], key: "9", number: 9), to: leader)
        #expect(cluster.replies[shed]?.answer.summary == "overloaded")
        let read = cluster.answer(
            to: .read(.hold(sale.holdID(1)), .linearizable), at: leader)
        #expect(read.summary == "held")
        cluster[leader].isStoreStalled = false
        cluster.run(for: .seconds(1))
        #expect(cluster.answer(to: sale.hold([9], key: "9", number: 9)).summary == "held")
    }

    @Test func followerWithLaggingFilesStopsApplyingButAcknowledges() throws {
        var cluster = NodeCluster(nodes: 3) { $0.writeSoon(rowsMax: 3) }
        let sale = cluster.openSale()
        cluster.run(for: .seconds(1))
        let leader = try #require(cluster.leader)
        let followers = cluster.ids.filter { $0 != leader }
        for id in followers { cluster[id].isStoreStalled = true }
        for number in 0..<12 {
            #expect(
                cluster.answer(to: sale.hold([number], key: "\(number)", number: number)).summary
                    == "held")
            cluster.run(for: Milliseconds(200))
        }
        for id in followers {
            #expect(cluster.core(id).appliedIndex < cluster.core(leader).appliedIndex)
            #expect(cluster.core(id).raft.durableIndex == cluster.core(leader).raft.durableIndex)
            #expect(!cluster.core(id).hasWorkLeft)
            cluster[id].isStoreStalled = false
        }
        cluster.run(for: .seconds(1))
        for id in followers {
            #expect(cluster.core(id).appliedIndex == cluster.core(leader).appliedIndex)
        }
    }

    /// Nothing bounds how far a file may fall behind, but memory does end.
    @Test func followerThatCannotApplyLimitsWhatItAccepts() throws {
        var cluster = NodeCluster(nodes: 3) {
            $0.writeSoon(rowsMax: 3)
            $0.raft.tailBytesMax = 64
        }
        _ = cluster.openSale()
        cluster.run(for: .seconds(1))
        let leader = try #require(cluster.leader)
        let slow = try #require(cluster.ids.first { $0 != leader })
        cluster[slow].isStoreStalled = true
        for number in 0..<40 {
            cluster.submitEvent(number, to: leader)
            cluster.run(for: Milliseconds(200))
        }
        #expect(cluster.core(slow).raft.cachedBytes < 1_500)
        #expect(cluster.core(slow).raft.durableIndex < cluster.core(leader).raft.durableIndex)
        cluster[slow].isStoreStalled = false
        let hasCaughtUp = cluster.run(atMost: .seconds(10)) { cluster in
            cluster.core(slow).appliedIndex == cluster.core(leader).appliedIndex
        }
        #expect(hasCaughtUp)
        #expect(cluster.leader == leader)
    }

    /// Commands that gathered while entries were in flight go out as full entries.
    @Test func manyCommandsMakeFewEntriesAndEachIsAnswered() throws {
        var cluster = NodeCluster(nodes: 3)
        _ = cluster.openSale()
        let leader = try #require(cluster.leader)
        let before = cluster.core(leader).raft.lastPosition.index
        let requests = (0..<1_500).map { cluster.submitEvent($0, to: leader) }
        cluster.run(for: .seconds(1))
        #expect(requests.allSatisfy { cluster.replies[$0]?.answer.summary == "event" })
        let entries = cluster.core(leader).raft.lastPosition.index.distance(from: before)
        #expect(2...10 ~= entries)
        #expect(cluster.core(leader).requestsInFlight == 0)
    }

    @Test func aCommandThatNoEntryCanCarryIsRefused() {
        var cluster = NodeCluster(nodes: 1)
        let sale = cluster.openSale()
        guard case .createEvent(var event) = NodeSale.newEvent(sale.event, ttlSeconds: 60) else {
            Issue.record("the sample creates no event")
            return
        }
        event.event = NodeSale(shardCount: 2, key: "huge").event
        event.ticketTypes = [TicketType(id: "a", name: String(repeating: "x", count: 300_000))]
        #expect(cluster.answer(to: .createEvent(event)).summary == "prices invalid")
        #expect(cluster.answer(to: sale.hold([0], key: "k", number: 1)).summary == "held")
    }

    @Test func aLongCatchUpIsTakenInSteps() throws {
        var cluster = NodeCluster(nodes: 3)
        _ = cluster.openSale()
        let leader = try #require(cluster.leader)
        let follower = try #require(cluster.ids.first { $0 != leader })
        cluster.crash(follower)
        for number in 0..<300 {
            cluster.submitEvent(number, to: leader)
            cluster.run(for: Milliseconds(3))
        }
        let goal = cluster.core(leader).appliedIndex
        cluster.start(follower, tailEntriesMax: 5)
        var applied = cluster.core(follower).appliedIndex
        let missing = goal.distance(from: applied)
        var longest = 0
        let hasCaughtUp = cluster.run(atMost: .seconds(5)) { cluster in
            let now = cluster.core(follower).appliedIndex
            longest = max(longest, now.distance(from: applied))
            applied = now
            return applied >= goal
        }
        #expect(hasCaughtUp)
        #expect(missing > 200)
        #expect(1...64 ~= longest)
        #expect(cluster.safety.violations == [])
    }

    /// Nothing is committed for longer than a stall may last, but no other node could do better.
    @Test func aLeaderStaysWhileTheOnlyOtherOneCatchesUp() throws {
        var cluster = NodeCluster(nodes: 3) {
            $0.raft.appendBytesMax = 1_024
            $0.raft.inflightMessagesMax = 1
        }
        let sale = cluster.openSale()
        let leader = try #require(cluster.leader)
        let others = cluster.ids.filter { $0 != leader }
        cluster.crash(others[0])
        for number in 0..<600 {
            cluster.submitEvent(number, to: leader)
            cluster.run(for: Milliseconds(3))
        }
        cluster.crash(others[1])
        cluster.timings.linkMicroseconds = 60_000...60_000
        cluster.start(others[0])
        let request = cluster.submit(sale.hold([0], key: "k", number: 1), to: leader)
        cluster.run(for: .seconds(6))
        #expect(cluster.replies[request] == nil)
        #expect(cluster.leader == leader)
        cluster.run(atMost: .seconds(60)) { $0.replies[request] != nil }
        #expect((cluster.replies[request]?.answer).summary == "held")
        #expect(cluster.leader == leader)
    }

    /// Heartbeats go on while the disk hangs; leadership must not (hashicorp/raft #503).
    @Test func aLeaderWhoseDiskHangsStepsDown() throws {
        var cluster = NodeCluster(nodes: 3)
        let sale = cluster.openSale()
        let old = try #require(cluster.leader)
        cluster[old].logSyncing = .manual
        #expect(cluster.answer(to: sale.hold([0], key: "a", number: 1)).summary == "held")
        cluster.run(for: .seconds(3))
        cluster.elect()
        #expect(cluster.leader != old)
        #expect(cluster[old].events.contains { if case .logStalled = $0 { true } else { false } })
        #expect(cluster.answer(to: sale.hold([1], key: "b", number: 2)).summary == "held")
        cluster.syncAutomatically(old)
        cluster.run(for: .seconds(1))
        #expect(cluster[old].events.contains(.logRecovered))
        #expect(cluster.core(old).raft.eligibility == .full)
    }

    @Test func aTransferGoesToTheBestMemberOrSaysWhyNot() throws {
        var cluster = NodeCluster(nodes: 3)
        let sale = cluster.openSale()
        let old = try #require(cluster.leader)
        let transfer = Operation.administer(.transferLeadership(to: nil))
        #expect(cluster.answer(to: transfer, at: old).summary == "done")
        cluster.run(for: Milliseconds(300))
        #expect(cluster.leader != old)
        #expect(cluster.answer(to: transfer, at: old).summary == "not leader")
        #expect(cluster.answer(to: sale.hold([0], key: "k", number: 1)).summary == "held")
        var single = NodeCluster(nodes: 1)
        single.elect()
        #expect(single.answer(to: transfer, at: NodeID(1)).summary == "transfer failed")
    }
}
