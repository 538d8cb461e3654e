import HTTPProtocol
import Inventory
import NodeCore
import Primitives
import SystemIO
import Testing

@testable import NodeRuntime

@Suite struct HoldGateTests {
    private var gate = HoldGate()
    private var now = MonotonicTime.zero + .seconds(60)

    /// Answers a hold every 60 ms.
    private mutating func answerHolds(after delays: Int64...) {
        for delay in delays {
            now = now + Milliseconds(60)
            gate.recordHoldAnswered(after: Milliseconds(delay), at: now)
        }
    }

    private var isClosed: Bool { gate.isClosed(requests: 1_000, at: now) }

    @Test mutating func holdsAreRefusedOnlyWhileTheirDelayLasts() {
        gate.recordPurchase(at: now)
        answerHolds(after: 900, 900, 10, 900, 900)
        #expect(!isClosed)
        answerHolds(after: 900)
        #expect(isClosed)
        #expect(!gate.isClosed(requests: 50, at: now), "a slow disk is no overload")
        #expect(!gate.isClosed(requests: 1_000, at: now + .seconds(1)))
        answerHolds(after: 10)
        #expect(!isClosed)
    }

    @Test mutating func lateHoldsAreNotRefusedIfNobodyPays() {
        answerHolds(after: 900, 900, 900)
        #expect(!isClosed)
    }

    @Test func slowDiskAndSlowBankTogetherRefuseNoHold() throws {
        let rush = try Rush()
        for _ in 0..<2 { try rush.submit(Rush.hold) }
        for _ in 0..<140 { try rush.submit(Rush.purchase) }
        try rush.answerTwoHoldsLate()
        try rush.submit(Rush.hold)
    }

    @Test func overloadedNodeRefusesHoldsButTakesPurchases() throws {
        let rush = try Rush()
        for _ in 0..<140 { try rush.submit(Rush.hold) }
        try rush.answerTwoHoldsLate()
        let latecomer = try WireClient(rush.stage)
        try latecomer.send([Rush.hold])
        let refusal = try #require(latecomer.await(1).first)
        #expect(refusal.body?["code"]?.text == "overloaded" && refusal.retryAfter == "1")
        try latecomer.send([Rush.hold], headers: "X-Forwarded-For: 192.0.2.1\r\n")
        #expect(latecomer.await(2).last?.status == 429, "an edge would repeat a 503")
        try rush.submit(Rush.purchase)
    }
}

/// Clients of a handler whose node answers only when the test says so.
private final class Rush {
    static let hold = """
        POST /events/evt_001g0000000000000000000000004/reservations
        {"client_reservation_id": "k", "user_id": "u", "seat_ids": ["A-1"]}
        """
    static let purchase = """
        POST /reservations/hold_001g0000000000000000000000006/commit
        {"idempotency_key": "k", "payment_token": "tok_visa"}
        """

    let stage: HandlerStage
    private let clock = ManualClock()
    private var clients: [WireClient] = []

    init() throws {
        stage = try HandlerStage(.onTheNodesThread, ["limits": "[]"], clock: .manual(clock))
    }

    /// Fails the test unless the request reaches the node.
    func submit(_ request: String) throws {
        clients.append(try WireClient(stage))
        try clients.last?.send([request])
        stage.iterate { stage.node.submitted.count == clients.count }
    }

    /// The first two requests must be holds.
    func answerTwoHoldsLate() throws {
        for number in 0..<2 {
            clock.advance(by: Milliseconds(300))
            try submit(Self.purchase)
            stage.answer(number, .outcome(.refused(.saleClosed(.paused))))
        }
    }
}
