import HTTPProtocol
import HTTPConnections
import PaymentProviders
import Primitives
import ProviderStandIns
import SystemIO
import TestSupport
import Testing

@testable import PaymentGateway

/// The gateway as the nodes and the provider see it.
struct GatewayTests {
    private let loop: EventLoop
    private let provider: StubServer

    init() throws {
        loop = try makeLoop()
        provider = try StubServer(loop: loop) { _ in .json(.notFound, "") }
    }

    private func fixture(
        _ adjust: (inout CallLimits) -> Void = { _ in }
    ) throws -> GatewayFixture {
        try GatewayFixture(provider: provider.address, loop: loop, adjust)
    }

    private func calls(_ word: String) -> Int { provider.requests.count { $0.path.contains(word) } }

    @Test func aPaymentIsMadeAndAnswered() throws {
        provider.answer = { _ in StubServer.intent("requires_payment_method") }
        let fixture = try fixture()
        let made = try fixture.create()
        #expect(made.status == 200)
        #expect(made.body?["payment_id"]?.text == "pi_1")
        #expect(made.body?["status"]?.text == "requires_confirmation")
        let request = try #require(provider.requests.first)
        #expect(request.head.fields.text("authorization") == "Bearer sk_test_1")
        #expect(request.head.fields.text("idempotency-key") == "pay_1:create")
        #expect(String(decoding: request.body, as: UTF8.self).hasPrefix("amount=4500&currency=eur"))
        let metrics = try fixture.metrics()
        #expect(
            metrics.contains(
                #"provider_calls_total{operation="create_payment",outcome="success"} 1"#))
        #expect(!metrics.contains("sk_test"))
    }

    @Test func aCallIsRetriedWhenStripeSaysSo() throws {
        var count = 0
        provider.answer = { _ in
            count += 1
            return count < 3
                ? .json(.conflict, #"{"error":{"code":"lock_timeout"}}"#)
                : StubServer.intent("requires_payment_method")
        }
        #expect(try fixture().create().status == 200)
        #expect(count == 3)
    }

    /// A redirect's target is not the provider, and must not get the key.
    @Test func aRedirectIsNotFollowed() throws {
        let other = try StubServer(loop: loop) { _ in StubServer.intent("succeeded") }
        provider.answer = { _ in .redirect("http://\(other.address)/") }
        #expect(try fixture().create().status == 503)
        #expect(other.requests.isEmpty)
    }

    /// The bank is slow, so the node is told `processing` first and the result later.
    @Test func aSlowConfirmReportsProcessingAndContinues() throws {
        let fixture = try fixture()
        provider.answer = { _ in StubServer.intent("requires_payment_method") }
        _ = try fixture.create()
        provider.answer = { _ in .silence }
        let confirm = #"{"attempt_id":"pay_1","token":"pm_card_visa"}"#
        var replies: [GatewayFixture.Reply] = []
        // The node asks again while the first is in flight.
        for _ in 1...2 {
            try fixture.send(.post, "/v1/payments/pi_1/confirm", confirm) { replies.append($0) }
        }
        try fixture.iterate { replies.count == 2 }
        #expect(replies.map(\.status) == [200, 200])
        #expect(replies.allSatisfy { $0.body?["status"]?.text == "processing" })
        #expect(replies.first?.body?["amount"]?.integer == 4_500)
        #expect(calls("confirm") == 1)
        // A fetch must not report that the payment can be confirmed.
        provider.answer = { _ in StubServer.intent("requires_payment_method") }
        let lookup = try fixture.call(.get, "/v1/payments?attempt_id=pay_1&payment_id=pi_1")
        #expect(lookup.body?["status"]?.text == "processing")
        provider.release(StubServer.intent("succeeded"))
        try fixture.iterate { !fixture.nodes[0].requests.isEmpty }
        #expect(fixture.nodes[0].requests[0].json?["data"]?["status"]?.text == "succeeded")
    }

    @Test func pollsDuringASlowConfirmReachTheProviderOnlyEveryFiveSeconds() throws {
        let clock = ManualClock()
        let loop = try makeLoop(.manual(clock))
        let provider = try StubServer(loop: loop) {
            $0.path.hasSuffix("confirm") ? .silence : StubServer.intent("requires_payment_method")
        }
        let fixture = try GatewayFixture(provider: provider.address, loop: loop) { _ in }
        _ = try fixture.create()
        let confirm = #"{"attempt_id":"pay_1","token":"pm_card_visa"}"#
        try fixture.send(.post, "/v1/payments/pi_1/confirm", confirm) { _ in }
        try fixture.iterate { provider.requests.contains { $0.path.hasSuffix("confirm") } }
        for _ in 1...9 {
            clock.advance(by: .seconds(1))
            let lookup = try fixture.call(.get, "/v1/payments?attempt_id=pay_1&payment_id=pi_1")
            #expect(lookup.body?["status"]?.text == "processing")
        }
        #expect(provider.requests.count { $0.path == "/v1/payment_intents/pi_1" } == 1)
    }

    /// Nobody asks again soon, so the nodes are notified when the refund is made.
    @Test func nodesAreNotifiedOfASlowRefund() throws {
        let fixture = try fixture()
        provider.answer = { $0.head.method == .get ? .json(.ok, #"{"data":[]}"#) : .silence }
        let terms =
            #"{"refund_id":"ref_1","payment_id":"pi_1","amount":4500,"currency":"EUR"}"#
        #expect(try fixture.call(.post, "/v1/refunds", terms).status == 503)
        #expect(fixture.nodes[0].requests.isEmpty)
        provider.release(
            .json(
                .ok,
                #"{"id":"re_1","object":"refund","status":"succeeded","amount":4500,"#
                    + #""currency":"eur","payment_intent":"pi_1","#
                    + #""metadata":{"holdfast_refund":"ref_1"}}"#))
        try fixture.iterate { !fixture.nodes[0].requests.isEmpty }
        let reported = try #require(fixture.nodes[0].requests.first?.json)
        #expect(reported["type"]?.text == "refund.succeeded")
        #expect(reported["data"]?["holdfast_refund_id"]?.text == "ref_1")
    }

    /// The node asks again, or the next leader does, while the first call is in flight.
    @Test func concurrentRequestsMakeOneRefund() throws {
        let fixture = try fixture()
        provider.answer = { _ in .silence }
        let terms = #"{"refund_id":"ref_1","payment_id":"pi_1","amount":4500,"currency":"EUR"}"#
        var replies: [GatewayFixture.Reply] = []
        for _ in 1...2 { try fixture.send(.post, "/v1/refunds", terms) { replies.append($0) } }
        try fixture.iterate {
            fixture.gateway.refunds.waiting["ref_1"]?.count == 2 && !provider.requests.isEmpty
        }
        provider.answer = { _ in
            .json(
                .ok,
                #"{"id":"re_1","object":"refund","status":"succeeded","amount":4500,"#
                    + #""currency":"eur","payment_intent":"pi_1","#
                    + #""metadata":{"holdfast_refund":"ref_1"}}"#)
        }
        provider.release(.json(.ok, #"{"data":[]}"#))
        try fixture.iterate { replies.count == 2 }
        #expect(replies.allSatisfy { $0.body?["refund_reference"]?.text == "re_1" })
        #expect(provider.requests.map(\.head.method) == [.get, .post])
    }

    /// A node retries after its timeout. More calls would make a slow provider slower.
    @Test func concurrentRequestsMakeOnePayment() throws {
        let fixture = try fixture()
        provider.answer = { _ in .silence }
        let terms = #"{"attempt_id":"pay_1","amount":4500,"currency":"EUR","token":"t"}"#
        var replies: [GatewayFixture.Reply] = []
        for _ in 1...2 {
            try fixture.send(.post, "/v1/payments", terms) { replies.append($0) }
        }
        try fixture.send(.get, "/v1/payments?attempt_id=pay_1") { replies.append($0) }
        try fixture.iterate {
            fixture.gateway.creates.waiting["pay_1"]?.count == 3 && !provider.requests.isEmpty
        }
        provider.release(StubServer.intent("requires_payment_method"))
        try fixture.iterate { replies.count == 3 }
        #expect(replies.allSatisfy { $0.body?["payment_id"]?.text == "pi_1" })
        #expect(provider.requests.count == 1)
        // The payment need not be searched for among all the others.
        provider.answer = { _ in StubServer.intent("requires_payment_method") }
        #expect(try fixture.call(.get, "/v1/payments?attempt_id=pay_1").status == 200)
        #expect(provider.requests.last?.path == "/v1/payment_intents/pi_1")
    }

    @Test func tooManyRequestsAreRefusedAtOnce() throws {
        provider.answer = { _ in .silence }
        let fixture = try fixture { $0.conversationsMax = 2 }
        var statuses: [UInt16] = []
        for number in 1...3 {
            try fixture.send(
                .post, "/v1/payments",
                #"{"attempt_id":"pay_\#(number)","amount":4500,"currency":"EUR","token":"t"}"#
            ) { statuses.append($0.status) }
        }
        try fixture.iterate { !statuses.isEmpty }
        #expect(statuses == [429])
    }

    @Test(arguments: [
        ("GET", "/healthz", 200), ("GET", "/metrics", 200), ("GET", "/", 404),
        ("POST", "/healthz", 405), ("POST", "/webhooks", 400), ("GET", "/webhooks", 405),
        ("POST", "/v1/payments", 400), ("GET", "/v1/payments", 400),
    ])
    func eachPathAnswersWithItsStatus(method: String, path: String, status: UInt16) throws {
        let fixture = try fixture()
        #expect(try fixture.call(method == "GET" ? .get : .post, path).status == status)
    }

    /// The address is read while the payment is created, so that nobody waits for it.
    @Test func theReceiptGoesToTheAddressInTheForm() throws {
        provider.answer = { request in
            request.path.hasPrefix("/v1/confirmation_tokens/")
                ? .json(
                    .ok,
                    #"{"payment_method_preview":{"billing_details":{"email":"a@example.com"}}}"#)
                : StubServer.intent("requires_payment_method")
        }
        let fixture = try fixture()
        _ = try fixture.create(token: "ctoken_1")
        try fixture.iterate { fixture.gateway.runner.count == 0 }
        let body = #"{"attempt_id":"pay_1","token":"ctoken_1"}"#
        _ = try fixture.call(.post, "/v1/payments/pi_1/confirm", body)
        let sent = try #require(provider.requests.last { $0.path.hasSuffix("/confirm") })
        let form = String(decoding: sent.body, as: UTF8.self)
        #expect(form.contains("receipt_email=a%40example.com"))
        #expect(calls("confirmation_tokens") == 1)
    }

    /// A stand-in serves the form's script, and a proxy in front of the provider does not.
    @Test(arguments: [(HTTPStatus.ok, true), (.notFound, false), (.unauthorized, false)])
    func theFormsScriptComesFromTheProviderOrItsStandIn(status: HTTPStatus, isStandIns: Bool) throws
    {
        provider.answer = { _ in .json(status, "") }
        let fixture = try fixture()
        for _ in 1...2 {
            let form = try fixture.call(.get, "/v1/form")
            #expect(form.status == 200)
            #expect(form.body?["provider"]?.text == "stripe")
            let script = form.body?["script"]?.text ?? ""
            #expect(script.hasPrefix("http://\(provider.address)/") == isStandIns)
            #expect(script.hasSuffix("/dahlia/stripe.js"))
        }
        #expect(provider.requests.count == 1)
        #expect(provider.requests.first?.head.fields.text("authorization") == nil)
    }

    // MARK: webhooks

    private func signed(_ body: String, at now: WallTime) -> HeaderBlock {
        var headers = HeaderBlock()
        let signature = StripeSignature.header(
            Array(body.utf8), secrets: WebhookSecrets("whsec_1"), at: now)
        headers.add("Stripe-Signature") { $0 += signature.utf8 }
        return headers
    }

    /// Stripe resends the webhook until a node has accepted it.
    @Test func aWebhookIsAcknowledgedOnceANodeAcceptsIt() throws {
        let fixture = try fixture()
        for node in fixture.nodes { node.answer = { _ in .json(.serviceUnavailable, "") } }
        let body =
            #"{"id":"evt_1","type":"payment_intent.succeeded","livemode":false,"data":{"object":"#
            + #"{"id":"pi_1","object":"payment_intent","status":"succeeded","amount":4500,"#
            + #""amount_received":4500,"currency":"eur","metadata":{"holdfast_attempt":"pay_1"}}}}"#
        func post() throws -> UInt16 {
            try fixture.call(
                .post, "/webhooks", body, headers: signed(body, at: loop.instant.wall)
            ).status
        }
        #expect(try post() == 503)
        #expect(fixture.nodes.map(\.requests.count) == [1, 1])
        fixture.nodes[1].answer = { _ in .json(.ok, "") }
        #expect(try post() == 200)
        let reported = try #require(fixture.nodes[1].requests.last?.json)
        #expect(reported["data"]?["attempt_id"]?.text == "pay_1")
        #expect(provider.requests.isEmpty)
    }

    @Test func aWebhookAboutAnotherGroupsPaymentCostsNoCall() throws {
        let digits = String(repeating: "0", count: 27)
        provider.answer = { _ in StubServer.intent("requires_payment_method") }
        let fixture = try fixture()
        _ = try fixture.create("pay_04\(digits)")
        try fixture.iterate { fixture.gateway.runner.count == 0 }
        func callsAfterWebhook(about id: String) throws -> Int {
            let body =
                #"{"id":"evt_1","type":"payment_intent.payment_failed","livemode":false,"#
                + #""data":{"object":{"id":"pi_1","object":"payment_intent","amount":4500,"#
                + #""status":"requires_payment_method","currency":"eur","#
                + #""metadata":{"holdfast_attempt":"\#(id)"}}}}"#
            let before = provider.requests.count
            let headers = signed(body, at: loop.instant.wall)
            #expect(try fixture.call(.post, "/webhooks", body, headers: headers).status == 200)
            return provider.requests.count - before
        }
        #expect(try callsAfterWebhook(about: "pay_00\(digits)") == 0)
        #expect(try callsAfterWebhook(about: "pay_04\(digits)") > 0)
    }

    /// Razorpay waits for five seconds.
    @Test func aWebhookIsAnsweredInTimeWhateverTheNodesDo() throws {
        let clock = ManualClock()
        let loop = try makeLoop(.manual(clock))
        let provider = try StubServer(loop: loop) { _ in .silence }
        let fixture = try GatewayFixture(provider: provider.address, loop: loop)
        let body =
            #"{"id":"evt_1","type":"payment_intent.payment_failed","livemode":false,"#
            + #""data":{"object":{"id":"pi_1","object":"payment_intent","amount":4500,"#
            + #""status":"requires_payment_method","currency":"eur","#
            + #""metadata":{"holdfast_attempt":"pay_1"}}}}"#
        var status: UInt16?
        try fixture.send(
            .post, "/webhooks", body, headers: signed(body, at: loop.instant.wall)
        ) { status = $0.status }
        try fixture.iterate { !provider.requests.isEmpty }
        clock.advance(by: .seconds(3))
        fixture.gateway.iterate(waitingAtMost: .zero)
        #expect(status == nil)
        clock.advance(by: Milliseconds(1_500))
        try fixture.iterate { status != nil }
        #expect(status == 503)
    }
}
