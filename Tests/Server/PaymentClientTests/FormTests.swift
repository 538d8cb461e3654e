import HTTPConnections
import HTTPProtocol
import Inventory
import NodeCore
import PaymentProtocol
import Primitives
import SystemIO
import TestSupport
import Testing

@testable import NodeRuntime

/// A node asks how to show the provider's form, and tells the provider what each payment is for.
struct FormTests {
    private let loop: EventLoop
    init() throws { loop = try makeLoop() }

    /// The result of one call, or nil if there is no usable answer.
    private func form(_ answer: StubServer.Answer) throws -> PaymentForm? {
        let stub = try StubServer(loop: loop) { _ in answer }
        let client = try ClientFixture(to: stub, loop: loop, timeout: Milliseconds(200))
        var answers: [PaymentForm?] = []
        client.client.askForForm(of: "stripe") { form, _ in answers.append(form) }
        try loop.iterate { !answers.isEmpty }
        #expect(answers.count == 1)
        #expect(stub.requests.first?.path == "/v1/form")
        return answers[0]
    }

    @Test func theFormComesFromThePaymentProgram() throws {
        let text = #"{"provider":"stripe","publishable_key":"pk_1","sources":{}}"#
        let form = try #require(try form(.json(.ok, text)))
        #expect(form.members.map(\.key) == ["provider", "publishable_key"])
    }

    /// An earlier version has no such call.
    @Test func anOlderProgramGivesAFormWithOnlyAName() throws {
        #expect(
            try form(.json(.notFound, #"{"status":404}"#)) == PaymentForm(ofProvider: "stripe"))
    }

    @Test func anUnusableAnswerGivesNoForm() throws {
        for answer in [
            StubServer.Answer.json(.ok, "{}"), .json(.ok, "<html>"),
            .json(.serviceUnavailable, "{}"), .hangUp, .silence,
        ] { #expect(try form(answer) == nil) }
    }

    @Test func aPaymentSaysWhatItIsFor() throws {
        let stub = try StubServer(loop: loop) { _ in .json(.serviceUnavailable, "") }
        let client = try ClientFixture(to: stub, loop: loop)
        var payment = PaymentDetails.sample()
        _ = try client.call(.create(payment))
        payment.event = EventID(group: .first, shard: ShardID(3), bits: 7)
        payment.eventName = "Winter Concert"
        _ = try client.call(.create(payment))
        #expect(stub.requests[0].json?["description"] == nil)
        #expect(stub.requests[1].json?["description"]?.text == "Winter Concert")
        #expect(stub.requests[1].json?["order_id"]?.text == payment.order.text)
        #expect(stub.requests[1].json?["event_id"]?.text == payment.event?.text)
        #expect(stub.requests[1].json?["reference"] == nil)
    }

    @Test func anErasedEmailChangesNoRequestUnderALastingKey() throws {
        let stub = try StubServer(loop: loop) { _ in .json(.serviceUnavailable, "") }
        let client = try ClientFixture(to: stub, loop: loop)
        var payment = PaymentDetails.sample(reference: "pi_1")
        payment.event = EventID(group: .first, shard: ShardID(3), bits: 7)
        payment.eventName = "Concert"
        payment.shopReference = "basket-7"
        for address in ["ann@example.com", nil] {
            payment.receiptAddress = address
            _ = try client.call(.create(payment))
            _ = try client.call(.confirm(payment))
        }
        let requests = stub.requests
        #expect(requests[0].json?["reference"]?.text == "basket-7")
        #expect(requests[0].json == requests[2].json)
        #expect(requests[1].json?["receipt_email"]?.text == "ann@example.com")
        #expect(requests[3].json?["receipt_email"] == nil)
        let keys = requests.map { $0.head.fields.text("idempotency-key") }
        #expect(keys[0] == keys[2] && keys[1] != keys[3])
    }
}
