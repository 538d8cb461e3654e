import HTTPProtocol
import HTTPConnections
import Primitives
import ProviderStandIns
import PaymentPrograms
@testable import holdfast_stand_in
import SystemIO
import TestSupport
import Testing

/// The stand-in over HTTP, with real files.
struct StandInServiceTests {
    let directory: TemporaryDirectory
    init() throws { directory = try TemporaryDirectory() }

    @Test func paymentsSurviveAKill() throws {
        var first: ServiceFixture? = try ServiceFixture(in: directory)
        let id = try #require(try first?.pay("pay_1"))
        _ = try first?.call(.post, "/v1/refunds", "payment_intent=\(id)&amount=100")
        first = nil
        let second = try ServiceFixture(in: directory)
        #expect(second.service.replayedCount == 3)
        let charge = try #require(try second.call(.get, "/charges")?["data"]?[0])
        #expect(charge["payment_id"]?.text == id)
        #expect(charge["amount_refunded"]?.integer == 100)
        try second.pay("pay_2")
        #expect(try second.paidAttempts() == ["pay_1", "pay_2"])
    }

    @Test func theBookDoesNotContainTheAPIKey() throws {
        try ServiceFixture(in: directory).pay("pay_1")
        let text = String(decoding: try readFile(directory.file("ledger.jsonl")), as: UTF8.self)
        #expect(text.contains("pay_1"))
        #expect(!text.contains("sk_test_1"))
    }

    @Test func aLostAnswerIsABrokenConnection() throws {
        let shop = try ServiceFixture(in: directory, misbehaviour: Misbehaviour(.answerLost))
        let body = "amount=4500&currency=eur"
        #expect(try shop.call(.post, "/v1/payment_intents", body) == nil)
        #expect(
            try shop.call(.get, "/v1/payment_intents")?["data"]?[0]?["amount"] == .integer(4_500))
    }

    @Test func aSeedInjectsFaults() throws {
        let shop = try ServiceFixture(in: directory, seed: 7)
        let answers = try (0..<100).map { _ in try shop.call(.get, "/v1/events") }
        #expect(answers.contains { $0 == nil })
        #expect(answers.count { $0?["data"] != nil } > 50)
    }

    @Test func webhooksAreResentUntilTheyAreAccepted() throws {
        let clock = ManualClock()
        let loop = try makeLoop(.manual(clock))
        var failures = 2
        let receiver = try StubServer(loop: loop) { _ in
            failures -= 1
            return .json(failures < 0 ? .ok : .internalServerError, "{}")
        }
        let url = try #require(ServerURL("http://\(receiver.address)/stripe"))
        let shop = try ServiceFixture(in: directory, webhookURL: url, loop: loop)
        try shop.pay("pay_1")
        try shop.iterate {
            clock.advance(by: .seconds(1))
            return receiver.requests.count == 3
        }
        #expect(receiver.requests.allSatisfy { $0.path == "/stripe" })
        #expect(Set(receiver.requests.map { $0.json?["id"]?.text }).count == 1)
        #expect(receiver.requests[0].head.fields.text("stripe-signature")?.hasPrefix("t=") == true)
        try shop.iterate {
            let missed = try? shop.call(.get, "/v1/events?delivery_success=false")
            return missed?["data"] == .array([])
        }
    }
}
