import PaymentProviders
import Primitives
import Testing

@testable import PaymentGateway

/// The gateway keeps within the provider's limits.
struct CallQueueTests {
    private var limits = CallLimits(
        StripeAdapter(key: "sk_live_1", webhookSecrets: [], returnURL: ""))

    private func time(_ milliseconds: UInt64) -> MonotonicTime {
        MonotonicTime(nanoseconds: milliseconds * 1_000_000)
    }

    /// When each of the waiting calls begins, in milliseconds.
    private func begins(_ queue: inout CallQueue<Int>, for span: UInt64) -> [UInt64: Int] {
        var begun: [UInt64: Int] = [:]
        for now in 0..<span {
            while queue.next(at: time(now)) != nil { begun[now, default: 0] += 1 }
        }
        return begun
    }

    private func most(inASecond begun: [UInt64: Int], for span: UInt64) -> Int {
        (0..<span - 1_000).map { start in
            begun.reduce(0) { (start..<start + 1_000).contains($1.key) ? $0 + $1.value : $0 }
        }.max() ?? 0
    }

    @Test(arguments: 1...5)
    func groupsTogetherStayWithinTheAccountsLimits(groupCount: Int) throws {
        let share = try #require(limits.divided(by: groupCount))
        #expect(share.operationsPerSecond == limits.operationsPerSecond / groupCount)
        #expect(share.callsPerSecond * groupCount <= limits.callsPerSecond)
        #expect(share.connectionsMax * groupCount <= limits.connectionsMax)
    }

    @Test func aShareThatIsTooSmallToPaceIsRefused() {
        #expect(limits.divided(by: 6) == nil)
    }

    @Test func noSecondHasMoreCallsThanTheProviderAllows() {
        var queue = CallQueue<Int>(limits)
        for number in 0..<200 { queue.add(number, for: .confirmPayment) }
        let one = most(inASecond: begins(&queue, for: 4_000), for: 4_000)
        #expect((20...25).contains(one))

        queue = CallQueue<Int>(limits)
        for operation in OutgoingCall.Operation.allCases {
            for number in 0..<200 { queue.add(number, for: operation) }
        }
        let all = most(inASecond: begins(&queue, for: 4_000), for: 4_000)
        #expect((80...100).contains(all))
    }

    @Test mutating func paymentsGoFirstAndEachOperationKeepsItsOrder() {
        limits.callsPerSecond = 5
        var queue = CallQueue<String>(limits)
        queue.add("refund", for: .createRefund)
        queue.add("look", for: .fetchPayment)
        queue.add("new", for: .createPayment)
        queue.add("first", for: .confirmPayment)
        queue.add("second", for: .confirmPayment)
        var order: [String] = []
        for now in 0..<3_000 { queue.next(at: time(UInt64(now))).map { order.append($0) } }
        #expect(order == ["first", "second", "new", "look", "refund"])
        #expect(queue.nextCallAt == nil)
    }

    /// This includes operations that payments need too. A slow provider answers none of them.
    @Test mutating func refundsAreLimitedToAShareOfTheCallsInFlight() {
        limits.refundCallsMax = 3
        var queue = CallQueue<String>(limits)
        for _ in 1...4 { queue.add("refund", for: .listTries, ofRefund: true) }
        queue.add("refund", for: .createRefund, ofRefund: true)
        for _ in 1...3 { #expect(queue.next(at: time(1_000)) == "refund") }
        #expect(queue.next(at: time(9_000)) == nil)
        #expect(queue.nextCallAt == nil)
        queue.add("payment", for: .listTries)
        #expect(queue.next(at: time(9_000)) == "payment")
        queue.endRefundCall()
        #expect(queue.next(at: time(9_000)) == "refund")
        #expect(queue.next(at: time(9_000)) == nil)
    }

    @Test func aLongQueueRefusesNewConversations() {
        var queue = CallQueue<Int>(limits)
        for number in 0..<25 {
            #expect(!queue.isFull(for: .createPayment))
            queue.add(number, for: .createPayment)
        }
        #expect(queue.isFull(for: .createPayment))
        #expect(!queue.isFull(for: .confirmPayment))
        // Fetches yield to payments, so they wait for all of them.
        for number in 0..<75 { queue.add(number, for: .confirmPayment) }
        #expect(queue.isFull(for: .fetchPayment))
        #expect(!queue.isFull(for: .cancelPayment))
    }

    /// An account with a higher rate limit may have more calls in flight.
    @Test func atMostFiftyCallsAreInFlightByDefault() {
        let adapter = StripeAdapter(key: "sk_live_1", webhookSecrets: [], returnURL: "")
        #expect(limits.connectionsMax == 50)
        #expect(CallLimits(adapter, operationsPerSecond: 5).connectionsMax == 50)
        #expect(CallLimits(adapter, operationsPerSecond: 100).connectionsMax == 200)
        #expect(CallLimits(adapter, operationsPerSecond: 2_000).connectionsMax == 4_000)
        #expect(CallLimits(adapter, callsAtOnce: 10_000).conversationsMax > 10_000)
        #expect(CallLimits(adapter, callsAtOnce: 20).connectionsMax == 20)
        #expect(CallLimits(adapter, callsAtOnce: 20).refundCallsMax == 2)
    }

    @Test func pausesGrowAndHaveJitter() {
        let pauses = (1...6).map { limits.pause(afterTries: $0, random: 0).rawValue }
        #expect(pauses == [500, 1_000, 2_000, 4_000, 5_000, 5_000])
        #expect(limits.pause(afterTries: 1, random: 249).rawValue == 251)
    }
}
