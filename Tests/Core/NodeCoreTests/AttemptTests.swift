import Inventory
import NodeCore
import Primitives
import Raft
import Simulation
import Testing
import Wire

/// Several attempts of one call. Each call hands the same order to another user.
@Suite struct AttemptTests {
    private struct Shop {
        var checkout: Checkout

        init(configure: (inout NodeCoreConfiguration) -> Void = { _ in }) {
            checkout = Checkout(configure: configure)
            #expect(checkout.commit().summary == "order confirmed")
        }

        var holder: String? { checkout.inventory.order(checkout.sale.orderID(2))?.user }

        /// An attempt whose caller is waiting now.
        func attempt(ofCall number: UInt64) throws -> Attempt {
            let stamp = try #require(checkout.cluster.core(checkout.leader).leadershipStamp)
            return Attempt(call: CallID(high: 0, low: number), stamp: stamp)
        }

        mutating func send(
            to user: String, as attempt: Attempt, at node: NodeID? = nil
        ) -> RequestID {
            let handover = GiveOrder(order: checkout.sale.orderID(2), user: user)
            return checkout.cluster.submit(
                .write(.giveOrder(handover)), as: attempt, to: node ?? checkout.leader)
        }

        /// - Returns: the order's holder according to the answer.
        @discardableResult
        mutating func give(to user: String, as attempt: Attempt, at node: NodeID? = nil) -> String?
        {
            let request = send(to: user, as: attempt, at: node)
            checkout.cluster.run(for: .seconds(1))
            return checkout.cluster.replies[request]?.answer.order?.user
        }
    }

    @Test func lateAttemptGetsTheFirstAnswerAndChangesNothing() throws {
        var shop = Shop()
        let late = try shop.attempt(ofCall: 1)
        shop.give(to: "bob", as: try shop.attempt(ofCall: 1))
        shop.give(to: "cy", as: try shop.attempt(ofCall: 2))
        #expect(shop.give(to: "bob", as: late) == "bob")
        #expect(shop.holder == "cy")
    }

    @Test func simultaneousAttemptsAreCarriedOutOnce() throws {
        var shop = Shop()
        let calls: [(String, UInt64)] = [("bob", 1), ("cy", 2), ("bob", 1)]
        let requests = try calls.map { shop.send(to: $0, as: try shop.attempt(ofCall: $1)) }
        shop.checkout.cluster.run(for: .seconds(1))
        let answers = requests.map { shop.checkout.cluster.replies[$0]?.answer.order?.user }
        #expect(answers == ["bob", "cy", "bob"])
        #expect(shop.holder == "cy")
    }

    @Test func attemptFromAnEarlierTermIsRejected() throws {
        var shop = Shop()
        let late = try shop.attempt(ofCall: 1)
        shop.checkout.changeLeader()
        #expect(shop.give(to: "bob", as: late) == nil)
        #expect(shop.holder == "u")
        #expect(shop.give(to: "bob", as: try shop.attempt(ofCall: 1)) == "bob")
    }

    @Test(arguments: [(1, 0), (1_000, 61)])
    func attemptOlderThanTheLeadersMemoryIsRejected(callsMax: Int, seconds: Int64) throws {
        var shop = Shop { $0.recentCallBytesMax = 2 * callsMax * CallMemory.bytesPerCall }
        let late = try shop.attempt(ofCall: 1)
        shop.give(to: "bob", as: try shop.attempt(ofCall: 1))
        shop.give(to: "cy", as: try shop.attempt(ofCall: 2))
        shop.checkout.cluster.run(for: .seconds(seconds))
        #expect(shop.give(to: "bob", as: late) == nil)
        #expect(shop.holder == "cy")
    }

    @Test func nextLeaderRepeatsTheAnswerAndNotTheCall() throws {
        var shop = Shop()
        shop.give(to: "bob", as: try shop.attempt(ofCall: 1))
        shop.checkout.changeLeader()
        shop.give(to: "cy", as: try shop.attempt(ofCall: 2))
        #expect(shop.give(to: "bob", as: try shop.attempt(ofCall: 1)) == "bob")
        #expect(shop.holder == "cy")
    }

    @Test func callFromBeforeARestartOfAllNodesHasAnUnknownOutcome() throws {
        var shop = Shop()
        shop.give(to: "bob", as: try shop.attempt(ofCall: 1))
        shop.give(to: "cy", as: try shop.attempt(ofCall: 2))
        // The shards' files get both handovers, so that no start applies them again.
        shop.checkout.cluster.run(for: .seconds(10))
        for id in shop.checkout.cluster.ids {
            shop.checkout.cluster.crash(id, .killed)
            shop.checkout.cluster.start(id)
        }
        shop.checkout.cluster.elect()
        let retry = shop.send(to: "bob", as: try shop.attempt(ofCall: 1))
        shop.checkout.cluster.run(for: .seconds(1))
        #expect(shop.checkout.summary(retry) == Optional(Answer.outcomeUnknown).summary)
        #expect(shop.holder == "cy")
    }

    @Test func memoryOfCallsGivesUpLargeAnswersBeforeIds() throws {
        var checkout = Checkout()
        var order = try #require(checkout.commit()?.order)
        order.terms = HoldTermsView(exchange: nil)
        order.terms?.annotations.reference = String(repeating: "x", count: 2_048)
        var memory = CallMemory(bytesMax: 1 << 20)
        let calls = (0..<4_000).map { CallID(high: 0, low: $0) }
        for call in calls { memory.record(.outcome(.order(order, .first)), of: call) }
        let answered = calls.count { memory[$0]?.order != nil }
        #expect(answered > 0 && answered * 2_048 <= 1 << 19)
        #expect(memory[calls[0]].summary == Optional(Answer.outcomeUnknown).summary)
        #expect(memory[calls[3_999]]?.order?.id == order.id)
    }

    @Test func crowdPushesNoOtherCallOutOfMemory() {
        var memory = CallMemory(bytesMax: 1 << 16)
        let calls = (0..<4_000).map { CallID(high: 0, low: $0) }
        memory.record(.outcome(.released), of: calls[0])
        for call in calls[1...] {
            memory.record(.outcome(.refused(.feature(.wishes(.closed)))), of: call)
        }
        #expect(memory[calls[0]].summary == "released")
        #expect(memory[calls[1]] == nil && memory[calls[3_999]] != nil)
    }

    @Test func restartRemembersNoCallOfACrowd() {
        let sale = NodeSale(shardCount: 2)
        let wish = MakeWish(
            event: sale.event, user: "u", pick: SeatPick(quantity: 1), validUntil: nil,
            randomBits: 1)
        let commands: [ShardCommand] = [
            .releaseHold(sale.holdID(1)), .feature(.wishes(.make(wish))),
        ]
        var batch = CommandBatch(
            stamp: .zero, level: .current, commands: commands.map { .shard(sale.event.shard, $0) })
        batch.calls = [CommandBatch.Call(offset: 0, id: 7), CommandBatch.Call(offset: 1, id: 8)]
        let entry = Entry(index: LogIndex(1), term: Term(1), kind: .commands, data: batch.encoded())
        #expect(CallID.recent(through: entry.index) { _ in entry } == [CallID(high: 0, low: 7)])
    }

    /// Its successor may be carrying out another attempt of the call.
    @Test func leaderWithoutAMajorityReplaysNoAnswer() throws {
        var shop = Shop()
        let old = shop.checkout.leader
        let attempt = try shop.attempt(ofCall: 1)
        #expect(shop.give(to: "bob", as: attempt) == "bob")
        shop.checkout.cluster.isolate(old)
        #expect(shop.give(to: "bob", as: attempt, at: old) == nil)
    }
}
