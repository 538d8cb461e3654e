import HTTPProtocol
import PaymentProtocol
import Primitives
import Testing

private let now = WallTime(1_795_342_530_987)

private func payment(_ status: ProviderPayment.Status = .succeeded) -> ProviderPayment {
    ProviderPayment(
        id: "pay_1", reference: "pi_1", status: status, amount: 4_500, currency: "EUR")
}

private let refund = PaymentEvent.refund(
    ProviderRefund(id: "ref_1", reference: "re_1", paymentReference: "pi_1", amount: 400),
    of: "pay_1", currency: "EUR")

/// The exact bytes that nodes are sent.
struct PaymentEventTests {
    @Test func aSettledPaymentsEventHasAllItsFields() {
        let body = PaymentEvent.payment(payment()).body(id: "evt_7", at: now)
        #expect(
            String(decoding: body, as: UTF8.self) == """
                {"id":"evt_7","type":"payment.succeeded","created":1795342530,"data":\
                {"object":"payment","payment_id":"pi_1","attempt_id":"pay_1",\
                "status":"succeeded","amount":4500,"currency":"EUR","amount_refunded":0}}
                """)
    }

    @Test func aRefundNamesItsPaymentAndBothIDs() {
        let body = refund.body(id: "evt_8", at: now)
        #expect(
            String(decoding: body, as: UTF8.self) == """
                {"id":"evt_8","type":"refund.succeeded","created":1795342530,"data":\
                {"object":"refund","payment_id":"pi_1","attempt_id":"pay_1",\
                "status":"succeeded","amount":400,"currency":"EUR","refund_id":"re_1",\
                "holdfast_refund_id":"ref_1"}}
                """)
    }

    @Test(arguments: [
        (ProviderPayment.Status.succeeded, "payment.succeeded"), (.declined, "payment.declined"),
        (.cancelled, "payment.cancelled"),
    ])
    func anEventsTypeMatchesItsStatus(status: ProviderPayment.Status, type: String) throws {
        let body = PaymentEvent.payment(payment(status)).body(id: "evt_7", at: now)
        let value = try JSONValue(parsing: body)
        #expect(value["type"]?.text == type)
        #expect(value["data"]?["status"]?.text == status.rawValue)
    }

    @Test func eventsRoundTrip() {
        var declined = payment(.declined)
        declined.reason = .insufficientFunds
        let dispute = ProviderDispute(
            reference: "dp_1", payment: "pay_1", paymentReference: "pi_1", status: .open,
            amount: 4_500, currency: "EUR")
        for event in [.payment(payment()), .payment(declined), refund, .dispute(dispute)] {
            #expect(PaymentEvent(event.body(id: "evt_1", at: now)) == event)
        }
    }

    /// An operator who made a refund by hand reports only this much.
    @Test func aRefundIsReadByItsIDsAndItsAmount() {
        let body = """
            {"data":{"object":"refund","status":"succeeded","refund_id":"re_1","amount":400,\
            "holdfast_refund_id":"ref_1"}}
            """
        guard case .refund(let refund, _, _)? = PaymentEvent(Array(body.utf8)) else {
            Issue.record("no refund")
            return
        }
        #expect(refund.id == "ref_1")
        #expect(refund.reference == "re_1")
        #expect(refund.amount == 400)
    }
}

/// Signatures, as the provider makes them and the nodes verify them.
struct WebhookSignatureTests {
    private let secret = SavedSecret(file: Array("whsec_test".utf8))

    /// The code was computed with `openssl dgst -sha256 -hmac whsec_test`.
    @Test func theSignatureFollowsStripesScheme() throws {
        let signature = WebhookSignature(refund.body(id: "evt_8", at: now), secret: secret, at: now)
        let host = try #require(HTTPHost("h"))
        let target = try #require(RequestTarget("/"))
        var bytes: [UInt8] = []
        HTTPRequest(.post, target, host: host, headers: signature.headers).append(to: &bytes)
        let text = String(decoding: bytes, as: UTF8.self)
        #expect(text.contains("Content-Type: application/json\r\n"))
        let code = "636672346793a890e7f28ebb7a35901cbce57e54a459fdf62918b354785464aa"
        #expect(text.contains("Stripe-Signature: t=1795342530,v1=\(code)\r\n"))
    }

    @Test func aSignatureIsValidForOneBodyOneSecretAndAFewMinutes() {
        let body = refund.body(id: "evt_8", at: now)
        let signature = WebhookSignature(body, secret: secret, at: now)
        #expect(signature.verifies(body, secret: secret.bytes, at: now))
        #expect(signature.verifies(body, secret: secret.bytes, at: now + .seconds(299)))
        #expect(!signature.verifies(body, secret: secret.bytes, at: now + .seconds(302)))
        #expect(!signature.verifies(body + [0x20], secret: secret.bytes, at: now))
        #expect(!signature.verifies(body, secret: secret.bytes + [0x0A], at: now))
    }

    /// One side's file was saved on another system, or an older program reads the other side's.
    @Test func secretFilesThatLookTheSameAgree() {
        let body = refund.body(id: "evt_8", at: now)
        let files = ["whsec_test", "whsec_test\r\n", "\u{FEFF}whsec_test \n"].map {
            SavedSecret(file: Array($0.utf8))
        }
        for file in files {
            let signature = WebhookSignature(body, secret: file, at: now)
            for other in files {
                #expect(other.readings.contains { signature.verifies(body, secret: $0, at: now) })
            }
            #expect(signature.verifies(body, secret: file.bytes, at: now))
        }
    }
}
