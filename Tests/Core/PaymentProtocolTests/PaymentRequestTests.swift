import HTTPProtocol
import PaymentProtocol
import Primitives
import Testing

/// Requests as a node sends them and a provider reads them.
struct PaymentRequestTests {
    /// The request in wire form, and as the provider reads it.
    private func sent(_ request: PaymentRequest) throws -> (text: String, read: PaymentRequest?) {
        let host = try #require(HTTPHost("h"))
        var bytes: [UInt8] = []
        request.http(to: host, serial: "7.1").append(to: &bytes)
        var parser = RequestParser(limits: HTTPLimits())
        parser.feed(bytes)
        guard case .head(let head) = parser.next(), case .body(let body) = parser.next() else {
            return ("", nil)
        }
        return (String(decoding: bytes, as: UTF8.self), try PaymentRequest(head, body))
    }

    @Test(arguments: [
        (
            PaymentRequest.create(
                PaymentTerms(
                    id: "pay_1", amount: 4_500, currency: "EUR", token: "tok_visa",
                    beganAt: WallTime(1_795_342_530_000))),
            "POST /v1/payments ", "pay_1:create",
            #"{"attempt_id":"pay_1","amount":4500,"currency":"EUR","token":"tok_visa","#
                + #""created":1795342530}"#
        ),
        (
            .create(
                PaymentTerms(
                    id: "pay_1", amount: 4_500, currency: "EUR", token: "ctoken_1",
                    purpose: PaymentPurpose(
                        description: "Hamlet", order: "ord_1", event: "evt_1", reference: "b-7"))),
            "POST /v1/payments ", "pay_1:create",
            #"{"attempt_id":"pay_1","amount":4500,"currency":"EUR","token":"ctoken_1","#
                + #""description":"Hamlet","order_id":"ord_1","event_id":"evt_1","#
                + #""reference":"b-7"}"#
        ),
        (
            .confirm(PaymentConfirmation(reference: "a/b c", id: "pay_1", token: "tok_visa")),
            "POST /v1/payments/a%2Fb%20c/confirm ", "pay_1:confirm:7.1",
            #"{"attempt_id":"pay_1","token":"tok_visa"}"#
        ),
        (
            .confirm(
                PaymentConfirmation(
                    reference: "pi_1", id: "pay_1", token: "t", receiptAddress: "a@example.com")),
            "POST /v1/payments/pi_1/confirm ", "pay_1:confirm:7.1",
            #"{"attempt_id":"pay_1","token":"t","receipt_email":"a@example.com"}"#
        ),
        (
            .confirm(
                PaymentConfirmation(
                    reference: "order_1", id: "pay_1",
                    proof: PaymentProof(payment: "pay_x", signature: "00ff"))),
            "POST /v1/payments/order_1/confirm ", "pay_1:confirm:7.1",
            #"{"attempt_id":"pay_1","token":"","proof":"pay_x","signature":"00ff"}"#
        ),
        (
            .cancel(id: "pay_1", reference: "pi_1"), "POST /v1/payments/pi_1/cancel ",
            "pay_1:cancel:7.1", #"{"attempt_id":"pay_1"}"#
        ),
        (
            .refund(
                RefundTerms(id: "ref_1", paymentReference: "pi_1", amount: 400, currency: "EUR")),
            "POST /v1/refunds ", "ref_1:refund",
            #"{"refund_id":"ref_1","payment_id":"pi_1","amount":400,"currency":"EUR"}"#
        ),
    ])
    func requestsRoundTrip(
        _ request: PaymentRequest, _ line: String, _ key: String, _ body: String
    ) throws {
        let (text, read) = try sent(request)
        #expect(read == request)
        #expect(text.hasPrefix(line))
        #expect(text.contains("\r\nContent-Type: application/json\r\n"))
        #expect(text.contains("\r\nIdempotency-Key: \(key)\r\n"))
        #expect(text.hasSuffix("\r\n\r\n\(body)"))
    }

    @Test(arguments: [nil, "a+b@example.com", "ü\r\n%@example.com"])
    func anEarlyConfirmationTravelsInHeadersOnly(address: String?) throws {
        var terms = PaymentTerms(id: "pay_1", amount: 4_500, currency: "EUR", token: "t")
        let plain = try sent(.create(terms)).text
        terms.earlyConfirmation = EarlyConfirmation(key: "pay_1:confirm:7", receiptAddress: address)
        let (text, read) = try sent(.create(terms))
        #expect(read == .create(terms))
        #expect(text.contains("\r\nHoldfast-Confirm: pay_1:confirm:7\r\n"))
        #expect(text.drop { $0 != "{" } == plain.drop { $0 != "{" })
    }

    @Test func aPaymentWithOtherTermsIsNotConfirmedEarly() {
        var terms = PaymentTerms(id: "pay_1", amount: 4_500, currency: "EUR", token: "t")
        var found = ProviderPayment(
            id: "pay_1", reference: "pi_1", status: .requiresConfirmation, amount: 4_500,
            currency: "EUR")
        #expect(terms.confirmation(of: found) == nil)
        terms.earlyConfirmation = EarlyConfirmation(key: "k")
        #expect(terms.confirmation(of: found)?.reference == "pi_1")
        found.amount = 1
        #expect(terms.confirmation(of: found) == nil)
    }

    @Test func aFetchHasNoKey() throws {
        let (text, read) = try sent(.fetch(id: "pay_1", reference: nil))
        #expect(read == .fetch(id: "pay_1", reference: nil))
        #expect(text == "GET /v1/payments?attempt_id=pay_1 HTTP/1.1\r\nHost: h\r\n\r\n")
        let known = PaymentRequest.fetch(id: "pay_1", reference: "pi_1")
        #expect(try sent(known).read == known)
    }

    /// A node of the previous version sends fewer fields.
    @Test func requestsOfTheReleasedVersionAreRead() throws {
        func read(_ line: String, _ body: String) throws -> PaymentRequest? {
            var parser = RequestParser(limits: HTTPLimits())
            let head = "\(line) HTTP/1.1\r\nHost: h\r\nContent-Length: \(body.utf8.count)\r\n\r\n"
            parser.feed(Array((head + body).utf8))
            guard case .head(let head) = parser.next(), case .body(let body) = parser.next() else {
                return nil
            }
            return try PaymentRequest(head, body)
        }
        #expect(
            try read("POST /v1/payments/pi_1/confirm", "{}")
                == .confirm(PaymentConfirmation(reference: "pi_1")))
        #expect(
            try read("POST /v1/payments/pi_1/cancel", "{}") == .cancel(id: "", reference: "pi_1"))
        #expect(
            try read(
                "POST /v1/refunds", #"{"refund_id":"ref_1","payment_id":"pi_1","amount":400}"#)
                == .refund(RefundTerms(id: "ref_1", paymentReference: "pi_1", amount: 400)))
    }

    @Test func aProblemIsADocumentThatNamesItsStatus() {
        let response = ProviderProblem.noSuchPayment.response
        #expect(
            String(decoding: response.body, as: UTF8.self)
                == #"{"title":"Not Found","status":404,"detail":"there is no such payment"}"#)
        let body = try? JSONValue(parsing: response.body)
        #expect(ProviderProblem.read(body, status: 404) == (true, "there is no such payment"))
        #expect(ProviderProblem.read(body, status: 400).isFromProvider == false)
        #expect(ProviderProblem.read(nil, status: 404) == (false, ""))
    }
}
