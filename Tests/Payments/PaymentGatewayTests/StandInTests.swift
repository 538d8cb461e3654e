import HTTPConnections
import HTTPProtocol
import PaymentPrograms
import ProviderStandIns
import Primitives
@testable import holdfast_stand_in
import SystemIO
import TestSupport
import Testing

@testable import PaymentGateway

/// End to end over sockets: nodes, the gateway, and a stand-in for Stripe that sends webhooks.
struct StandInTests {
    private let loop: EventLoop
    private let directory: TemporaryDirectory

    init() throws {
        loop = try makeLoop()
        directory = try TemporaryDirectory()
    }

    private func stripe(
        at address: SocketAddress = .loopback, webhookURL: ServerURL? = nil,
        _ misbehaviour: Misbehaviour = .none
    ) throws -> StandInService<StripeAccount> {
        try StandInService(
            loop: loop, listen: [address], directory: directory.path,
            provider: StripeStandIn(
                key: "sk_test_1", webhookSecrets: WebhookSecrets("whsec_1"),
                misbehaviour: misbehaviour, limits: .unlimited),
            webhookURL: webhookURL)
    }

    @Test func moneyIsTakenOnceAlthoughAnAnswerIsLost() throws {
        var standIn: StandInService? = try stripe()
        let address = try #require(standIn?.address)
        let fixture = try GatewayFixture(provider: address, loop: loop)
        // The provider is killed, restarts at the same address, and loses one answer.
        standIn = nil
        let gateway = try #require(fixture.gateway.address)
        let provider = try stripe(
            at: address, webhookURL: ServerURL("http://\(gateway)/webhooks"),
            Misbehaviour(nil, .answerLost))
        func iterate(until isDone: () -> Bool) throws {
            try fixture.iterate {
                try? provider.iterate()
                return isDone()
            }
        }
        func call(_ method: HTTPMethod, _ path: String, _ body: String) throws -> JSONValue? {
            var reply: GatewayFixture.Reply?
            try fixture.send(method, path, body) { reply = $0 }
            try iterate { reply != nil }
            return reply?.body
        }
        let made = try call(
            .post, "/v1/payments",
            #"{"attempt_id":"pay_1","amount":4500,"currency":"EUR","token":"pm_card_visa"}"#)
        let reference = try #require(made?["payment_id"]?.text)
        let confirmed = try call(
            .post, "/v1/payments/\(reference)/confirm",
            #"{"attempt_id":"pay_1","token":"pm_card_visa"}"#)
        #expect(confirmed?["status"]?.text == "succeeded")
        try iterate { (try? fixture.metrics())?.contains(#"{outcome="known"} 1"#) == true }
        #expect(fixture.notices.isEmpty)
    }
}
