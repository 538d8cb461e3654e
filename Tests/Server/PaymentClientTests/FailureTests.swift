import HTTPProtocol
import HTTPConnections
import Inventory
import NodeCore
import NodeRuntime
import Primitives
import SystemIO
import TestSupport
import Testing

/// How the client handles a provider that is gone, is slow, or sends nonsense.
struct FailureTests {
    private let loop: EventLoop
    init() throws { loop = try makeLoop() }

    private var requests: [ProviderCall.Request] {
        let payment = PaymentDetails.sample(reference: "pi_1")
        return [
            .create(payment), .confirm(payment), .cancel(payment), .fetch(payment),
            .refund(.sample(of: payment, reference: "pi_1")),
        ]
    }

    @Test func noAnswerIsUnknownAfterTheTimeout() throws {
        let clock = ManualClock()
        let loop = try makeLoop(.manual(clock))
        let stub = try StubServer(loop: loop) { _ in .silence }
        let client = try ClientFixture(to: stub, loop: loop, timeout: .seconds(5))
        for request in requests { client.start(request) }
        try loop.iterate { stub.requests.count == requests.count }
        clock.advance(by: Milliseconds(4_999))
        loop.iterate(waitingAtMost: .zero)
        #expect(client.results.isEmpty)
        clock.advance(by: Milliseconds(51))
        try client.wait(forResults: requests.count)
        #expect(client.results.allSatisfy { $0.result.unknownReason == "no response in time" })
    }

    /// A hung proxy keeps all connections open, and each would cost a call its full timeout.
    @Test func aTimeoutClosesTheIdleConnectionsToo() throws {
        let clock = ManualClock()
        let loop = try makeLoop(.manual(clock))
        let stub = try StubServer(loop: loop) { _ in .silence }
        let client = try ClientFixture(to: stub, loop: loop, timeout: .seconds(3))
        for _ in 0..<5 { client.start(.fetch(.sample())) }
        try loop.iterate { stub.requests.count == 5 }
        stub.release(.json(.ok, "{}"))
        try client.wait(forResults: 5)
        client.start(.fetch(.sample()))
        try loop.iterate { stub.requests.count == 6 }
        clock.advance(by: Milliseconds(3_050))
        try client.wait(forResults: 6)
        stub.answer = { _ in .json(.ok, "{}") }
        _ = try client.call(.fetch(.sample()))
        #expect(stub.usedConnections.count == 6)
    }

    @Test func aClosedConnectionIsUnknown() throws {
        let stub = try StubServer(loop: loop) { _ in .hangUp }
        let client = try ClientFixture(to: stub, loop: loop)
        for request in requests {
            #expect(try client.call(request).unknownReason?.hasPrefix("no response: ") == true)
        }
    }

    @Test func aRefusedConnectionIsUnknown() throws {
        // Bound and then closed, so nothing listens there. No other test uses this address.
        let address = try ListeningSocket(at: .ipv4(0x7F04_0001, port: 0)).address
        let loop = loop
        let client = try ClientFixture(loop: loop, address: address) {
            loop.iterate(waitingAtMost: Milliseconds(50))
        }
        for request in requests {
            #expect(try client.call(request).unknownReason?.hasPrefix("not sent: ") == true)
        }
    }

    @Test(arguments: [
        HTTPStatus.internalServerError, .badGateway, .serviceUnavailable, .gatewayTimeout,
        .tooManyRequests, .unauthorized, .accepted, .temporaryRedirect,
    ])
    func anyOtherStatusIsUnknown(status: HTTPStatus) throws {
        let stub = try StubServer(loop: loop) { _ in .json(status, "{\"detail\":\"why not\"}") }
        let client = try ClientFixture(to: stub, loop: loop)
        for request in requests {
            #expect(
                try client.call(request).unknownReason == "status \(status.rawValue): why not")
        }
    }

    /// These statuses say nothing about a payment that already exists.
    @Test(arguments: [HTTPStatus.badRequest, .paymentRequired, .unprocessableContent])
    func onlyCreatesAndRefundsCanBeRefused(status: HTTPStatus) throws {
        let problem = #"{"status":\#(status.rawValue),"detail":"why not"}"#
        let stub = try StubServer(loop: loop) { _ in .json(status, problem) }
        let client = try ClientFixture(to: stub, loop: loop)
        for request in requests {
            let result = try client.call(request)
            let isRefused =
                switch request {
                case .create: true
                case .refund: status != .badRequest
                case .fetch, .confirm, .cancel: false
                }
            let reason = isRefused ? result.refusalReason : result.unknownReason
            #expect(reason == "status \(status.rawValue): why not")
        }
    }

    /// A declined card is the buyer's problem, and a rejected request is ours.
    @Test func aRefusalSaysWhoseFaultItIs() throws {
        for (status, expected) in [
            (HTTPStatus.badRequest, DeclineCause.requestRefused),
            (.unprocessableContent, .requestRefused), (.paymentRequired, .declined),
        ] {
            let stub = try StubServer(loop: loop) { _ in
                .json(status, #"{"status":\#(status.rawValue)}"#)
            }
            let client = try ClientFixture(to: stub, loop: loop)
            guard case .refused(_, let cause) = try client.call(.create(.sample())) else {
                Issue.record("not refused")
                continue
            }
            #expect(cause == expected)
        }
    }

    @Test func aRejectionWithoutAProblemDocumentIsUnknown() throws {
        let stub = try StubServer(loop: loop) { _ in .json(.badRequest, "<html>no</html>") }
        let client = try ClientFixture(to: stub, loop: loop)
        for request in requests {
            #expect(try client.call(request).unknownReason?.hasPrefix("status 400") == true)
        }
    }

    @Test func aRefundOfAnotherAmountIsUnknown() throws {
        let refund = RefundView.sample(of: .sample(), reference: "pi_1")
        let body = """
            {"refund_id":"\(refund.id.text)","refund_reference":"re_1","payment_id":"pi_1",\
            "amount":\(refund.amount / 2)}
            """
        let stub = try StubServer(loop: loop) { _ in .json(.ok, body) }
        let client = try ClientFixture(to: stub, loop: loop)
        #expect(
            try client.call(.refund(refund)).unknownReason == "unexpected response")
    }

    @Test(arguments: [
        "", "{", "[]", "{}", "null", "{\"payment_id\":\"pi_1\",\"status\":\"succeeded\"}",
        "{\"refund_id\":\"ref_1\"}",
    ])
    func anAnswerWithoutUsableContentIsUnknown(body: String) throws {
        let stub = try StubServer(loop: loop) { _ in .json(.ok, body) }
        let client = try ClientFixture(to: stub, loop: loop)
        for request in requests {
            #expect(try client.call(request).unknownReason == "unexpected response")
        }
    }

    /// An answer that arrives on the wrong connection must not book another buyer's seats.
    @Test func anAnswerAboutAnotherPaymentIsUnknown() throws {
        let other = PaymentDetails.sample(9).id.text
        let body = """
            {"payment_id":"pi_9","attempt_id":"\(other)","status":"succeeded","amount":4500,\
            "currency":"EUR","amount_refunded":0,"refund_id":"ref_9","refund_reference":"re_9"}
            """
        let stub = try StubServer(loop: loop) { _ in .json(.ok, body) }
        let client = try ClientFixture(to: stub, loop: loop)
        for request in requests {
            #expect(try client.call(request).unknownReason == "unexpected response")
        }
    }

    @Test func onlyCallsAboutAnExistingPaymentReportAbsence() throws {
        let stub = try StubServer(loop: loop) { _ in .json(.notFound, #"{"status":404}"#) }
        let client = try ClientFixture(to: stub, loop: loop)
        let isAbsent = try requests.map { try client.call($0).isAbsent }
        #expect(isAbsent == [false, true, true, true, false])
    }

    /// A proxy with no route to the provider also answers 404.
    @Test func a404WithoutAProblemDocumentIsUnknown() throws {
        let stub = try StubServer(loop: loop) { _ in .json(.notFound, "") }
        let client = try ClientFixture(to: stub, loop: loop)
        for request in requests {
            #expect(try client.call(request).unknownReason?.hasPrefix("status 404") == true)
        }
    }

    @Test func idempotencyKeysComeFromOurOwnIDs() throws {
        let stub = try StubServer(loop: loop) { _ in .json(.serviceUnavailable, "") }
        let client = try ClientFixture(to: stub, loop: loop)
        for request in requests { _ = try client.call(request) }
        let id = PaymentDetails.sample().id.text
        let refund = RefundView.sample(of: .sample(), reference: "").id.text
        #expect(
            stub.requests.map { $0.head.fields.text("idempotency-key") } == [
                "\(id):create", "\(id):confirm:0.0.2", "\(id):cancel:0.0.3", nil,
                "\(refund):refund",
            ])
        #expect(
            stub.requests.map(\.path) == [
                "/v1/payments", "/v1/payments/pi_1/confirm", "/v1/payments/pi_1/cancel",
                "/v1/payments?attempt_id=\(id)&payment_id=pi_1", "/v1/refunds",
            ])
        #expect(stub.requests[0].json?["token"]?.text == "tok_visa")
        #expect(stub.requests[4].json?["payment_id"]?.text == "pi_1")
    }

    /// A stalled provider must not fill the node's memory.
    @Test func callsBeyondTheQueueLimitAreUnknownAtOnce() throws {
        let stub = try StubServer(loop: loop) { _ in .silence }
        let loop = loop
        let client = try ClientFixture(
            loop: loop, address: stub.address, connectionsMax: 2, waitingMax: 3
        ) { loop.iterate(waitingAtMost: Milliseconds(50)) }
        for number in 1...20 { client.start(.fetch(.sample(UInt128(number)))) }
        try client.wait(forResults: 17)
        #expect(client.results.count == 17)
        #expect(client.results.allSatisfy { $0.result.unknownReason != nil })
    }

    /// Nobody waits for a refund, but buyers wait for their payments.
    @Test func refundsDoNotUseThePaymentsConnections() throws {
        let stub = try StubServer(loop: loop) { request in
            request.path.hasPrefix("/v1/refunds")
                ? .silence : .json(.notFound, #"{"status":404}"#)
        }
        let loop = loop
        let client = try ClientFixture(loop: loop, address: stub.address, connectionsMax: 2) {
            loop.iterate(waitingAtMost: Milliseconds(50))
        }
        for number in 1...3 {
            client.start(.refund(.sample(of: .sample(UInt128(number)), reference: "pi_1")))
        }
        try loop.iterate { stub.requests.count >= 2 }
        #expect(try client.call(.fetch(.sample())).isAbsent)
        #expect(client.results.count == 1)
    }

    /// The provider restarted or closed an idle connection, so the next call opens a new one.
    @Test func aConnectionThatWasClosedWhileIdleIsNotUsedAgain() throws {
        let listener = try ListeningSocket(at: .loopback)
        let loop = loop
        let client = try ClientFixture(loop: loop, address: listener.address) {
            loop.iterate(waitingAtMost: Milliseconds(20))
        }
        let registrations = loop.registrationCount
        for number in 1...3 {
            let call = client.start(.fetch(.sample(UInt128(number))))
            // Returning closes the connection, although the answer promised to keep it alive.
            try answerOnce(on: listener)
            try loop.iterate { client.results.contains { $0.call == call } }
            #expect(client.results.last?.result.isAbsent == true)
            try loop.iterate { loop.registrationCount == registrations }
        }
    }

    private func answerOnce(on listener: borrowing ListeningSocket) throws {
        let deadline = SystemClock.monotonicNow() + waitLimit
        var accepted: StreamSocket?
        while accepted == nil {
            guard SystemClock.monotonicNow() < deadline else { throw NeverHappened() }
            loop.iterate(waitingAtMost: Milliseconds(5))
            accepted = try listener.accept()
        }
        guard let socket = accepted.take() else { throw NeverHappened() }
        var buffer = [UInt8](repeating: 0, count: 4_096)
        while try socket.receiveBytes(into: &buffer) == .wouldBlock {
            guard SystemClock.monotonicNow() < deadline else { throw NeverHappened() }
            loop.iterate(waitingAtMost: Milliseconds(5))
        }
        var output = OutputBuffer(byteLimit: 4_096)
        let head = "HTTP/1.1 404 Not Found\r\nContent-Length: 14\r\n\r\n"
        output.append(Array((head + #"{"status":404}"#).utf8))
        _ = try output.flush(to: socket)
    }
}
