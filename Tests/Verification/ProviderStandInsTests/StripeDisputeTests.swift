import HTTPProtocol
import PaymentProviders
import Primitives
import ProviderStandIns
import Testing

/// Money that the shop lacks: disputes, and a balance that is too low.
struct StripeDisputeTests {
    var shop: StripeShop
    init() throws { shop = try StripeShop() }

    @Test(arguments: [("winning_evidence", "won"), ("losing_evidence", "lost")])
    mutating func evidenceEndsADispute(evidence: String, end: String) throws {
        let intent = shop.create()
        #expect(shop.confirm(intent, "pm_card_createDispute").state == "succeeded")
        shop.pass(5)
        let reported = shop.stripe.takeWebhooks(at: shop.now).compactMap {
            try? JSONValue(parsing: $0.body)
        }
        let opened = try #require(reported.last?["data"]?["object"])
        #expect(reported.last?["type"]?.text == "charge.dispute.created")
        #expect(opened["payment_intent"]?.text == intent)
        #expect(shop.refund(intent).code == "charge_disputed")
        let path = "/v1/disputes/\(opened["id"]?.text ?? "")"
        let body = "evidence[uncategorized_text]=\(evidence)&submit=true"
        #expect(shop.call("POST", path, body).state == end)
        #expect(shop.takeEventTypes() == ["charge.dispute.closed"])
        let whole = shop.call("GET", "\(path)?expand[]=payment_intent")
        #expect(whole["payment_intent"]?["metadata"]?["holdfast_attempt"]?.text == "pay_1")
        #expect(shop.refund(intent).status == (end == "won" ? 200 : 400))
    }

    /// Returns the payment, and the path of its inquiry.
    private mutating func payWithInquiry() throws -> (intent: String, path: String) {
        let intent = shop.create()
        #expect(shop.confirm(intent, "pm_card_createDisputeInquiry").state == "succeeded")
        shop.pass(5)
        let webhook = try #require(shop.stripe.takeWebhooks(at: shop.now).last)
        let inquiry = try #require(try JSONValue(parsing: webhook.body)["data"]?["object"])
        #expect(inquiry["status"]?.text == "warning_needs_response")
        #expect(inquiry["is_charge_refundable"] == .boolean(true))
        #expect(shop.charges()?["data"]?[0]?["amount_withheld"] == nil)
        return (intent, "/v1/disputes/\(inquiry["id"]?.text ?? "")")
    }

    @Test mutating func onlyAFullRefundSettlesAnInquiry() throws {
        let (intent, path) = try payWithInquiry()
        #expect(shop.refund(intent, "&amount=500").state == "succeeded")
        #expect(shop.call("GET", path).state == "warning_needs_response")
        #expect(shop.refund(intent).state == "succeeded")
        #expect(shop.call("GET", path).state == "warning_closed")
    }

    @Test(arguments: [
        ("escalate_inquiry_evidence", "needs_response", "charge.dispute.updated"),
        ("losing_evidence", "warning_closed", "charge.dispute.closed"),
        ("nothing", "warning_closed", "charge.dispute.closed"),
    ])
    mutating func anInquiryBecomesAChargebackOrClosesWithin120Days(
        evidence: String, end: String, event: String
    ) throws {
        let (intent, path) = try payWithInquiry()
        _ = shop.call("POST", path, "evidence[uncategorized_text]=\(evidence)")
        shop.pass(120 * 24 * 3_600)
        #expect(shop.call("GET", path).state == end)
        #expect(shop.takeEventTypes() == [event])
        #expect(shop.refund(intent).status == (end == "warning_closed" ? 200 : 400))
    }

    private mutating func setBalance(_ amount: Int) {
        let request = WebRequest(
            "POST", "/dashboard/balance", body: Array("available=\(amount)".utf8))
        #expect(shop.stripe.respond(to: request, at: shop.now).status == 200)
    }

    /// The key replays the rejection for a day, whatever the balance is by then.
    @Test mutating func aRefundAboveTheBalanceIsRejectedForADay() {
        let intent = shop.create("&payment_method_types[]=link")
        _ = shop.confirm(intent, "pm_link")
        setBalance(100)
        func refund(_ key: String) -> StripeReply {
            shop.call("POST", "/v1/refunds", "payment_intent=\(intent)", key: key)
        }
        #expect(refund("k").code == "balance_insufficient")
        setBalance(10_000)
        shop.pass(24 * 3_600 - 1)
        let again = refund("k")
        #expect(again.code == "balance_insufficient")
        #expect(again.headers["idempotent-replayed"] == "true")
        #expect(refund("l").state == "succeeded")
    }

    @Test mutating func fiftyCallsMayBeInFlightAtOnce() throws {
        shop = try StripeShop(limits: .live)
        // Two seconds' worth, so that no other limit is reached.
        for _ in 0..<2 {
            for _ in 0..<25 { #expect(shop.call("GET", "/v1/events").status == 200) }
            shop.pass(1)
        }
        let refused = shop.call("GET", "/v1/refunds")
        #expect(refused.status == 429)
        #expect(refused.headers["stripe-rate-limited-reason"] == "global-concurrency")
        // The calls' answers are sent.
        _ = shop.stripe.takeInputs()
        #expect(shop.call("GET", "/v1/refunds").status == 200)
    }
}
