import HTTPProtocol
import SystemIO
import TestSupport
import Testing

@testable import PaymentGateway

/// Each payment takes several calls, because it is also tried without its description.
@Test func onlyTheThirdRefusedPaymentIsAProblemOfTheAccount() throws {
    let loop = try makeLoop()
    let stripe = try StubServer(loop: loop) { _ in .json(.badRequest, #"{"error":{}}"#) }
    let fixture = try GatewayFixture(provider: stripe.address, loop: loop)
    for number in 1...3 {
        let terms =
            #"{"attempt_id":"pay_\#(number)","amount":4500,"currency":"EUR","token":"pm_1","#
            + #""description":"Lear"}"#
        #expect(try fixture.call(.post, "/v1/payments", terms).status == 422)
        #expect((fixture.gateway.runner.failures.incident(at: loop.now) != nil) == (number == 3))
    }
    #expect(stripe.requests.count >= 9)
}
