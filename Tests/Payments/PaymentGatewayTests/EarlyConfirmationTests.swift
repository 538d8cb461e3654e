import HTTPConnections
import HTTPProtocol
import Primitives
import SystemIO
import TestSupport
import Testing

@testable import PaymentGateway

/// A node may let the gateway confirm a payment in the call that creates it.
struct EarlyConfirmationTests {
    private let clock = ManualClock()
    private let provider: StubServer
    private let fixture: GatewayFixture

    init() throws {
        let loop = try makeLoop(.manual(clock))
        provider = try StubServer(loop: loop) {
            $0.path == "/v1/payment_intents"
                ? StubServer.intent("requires_payment_method") : .silence
        }
        fixture = try GatewayFixture(provider: provider.address, loop: loop) {
            $0.triesMax = 1
        }
    }

    private func awaitCalls(_ count: Int) throws {
        try fixture.iterate { provider.requests.count >= count }
    }

    @Test func oneCallCreatesAndConfirmsAPayment() throws {
        try fixture.purchase(token: "ctoken_1", address: "a%2Bb%40example.com")
        try awaitCalls(2)
        provider.release(StubServer.intent("succeeded"))
        #expect(try fixture.outcome() == "succeeded")
        #expect(
            provider.requests.map { $0.head.fields.text("idempotency-key") }
                == ["pay_1:create", "pay_1:confirm:1"])
        let form = String(decoding: provider.requests[1].body, as: UTF8.self)
        #expect(form.hasSuffix("confirmation_token=ctoken_1&receipt_email=a%2Bb%40example.com"))
    }

    @Test func creatingAndConfirmingShareOneTimeout() throws {
        provider.answer = { _ in .silence }
        try fixture.purchase()
        try awaitCalls(1)
        clock.advance(by: .seconds(2))
        provider.release(StubServer.intent("requires_payment_method"))
        try awaitCalls(2)
        clock.advance(by: Milliseconds(600))
        #expect(try fixture.outcome() == "processing")
        provider.answer = { _ in StubServer.intent("requires_payment_method") }
        let lookup = try fixture.call(.get, "/v1/payments?attempt_id=pay_1")
        #expect(lookup.body?["status"]?.text == "processing")
        provider.release(StubServer.intent("succeeded"))
        try fixture.iterate { fixture.notices == ["succeeded"] }
    }

    @Test(arguments: [
        (HTTPStatus.tooManyRequests, "requires_confirmation"), (.unauthorized, "502"),
    ])
    func aFailedConfirmNeverSaysThatNothingWasCreated(status: HTTPStatus, expected: String) throws {
        try fixture.purchase()
        try awaitCalls(2)
        provider.release(.json(status, "{}"))
        #expect(try fixture.outcome() == expected)
    }

    @Test func aPaymentIsNotConfirmedAfterTheNodeStoppedWaiting() throws {
        provider.answer = { _ in .silence }
        try fixture.purchase()
        try awaitCalls(1)
        clock.advance(by: .seconds(3))
        #expect(try fixture.outcome() == "503")
        provider.release(StubServer.intent("requires_payment_method"))
        try fixture.iterate { fixture.gateway.runner.count == 0 }
        #expect(provider.requests.count == 1)
    }

    @Test func aDelayedCreateIsNotConfirmed() throws {
        try fixture.purchase(age: 60)
        #expect(try fixture.outcome() == "requires_confirmation")
    }

    @Test func aPaymentIsNotConfirmedWhileItsReceiptAddressIsRead() throws {
        try fixture.purchase(token: "ctoken_1")
        #expect(try fixture.outcome() == "requires_confirmation")
    }
}
