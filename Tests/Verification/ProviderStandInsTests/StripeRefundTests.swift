import HTTPProtocol
import PaymentProviders
import Primitives
import ProviderStandIns
import Testing

struct StripeRefundTests {
    var shop: StripeShop
    init() throws { shop = try StripeShop() }

    private mutating func pay(_ method: String = "pm_card_visa") -> String {
        let id = shop.create()
        _ = shop.confirm(id, method)
        _ = shop.takeEventTypes()
        return id
    }

    @Test mutating func stripeLimitsPartialRefundsToTheFullAmount() {
        let id = pay()
        let first = shop.refund(id, "&amount=1500&metadata[holdfast_refund]=ref_1")
        #expect(first.state == "succeeded")
        #expect(first["metadata"]?["holdfast_refund"]?.text == "ref_1")
        #expect(shop.refund(id, "&amount=3001").error?["param"]?.text == "amount")
        #expect(shop.refund(id)["amount"]?.integer == 3_000)
        #expect(shop.refund(id).code == "charge_already_refunded")
        let list = shop.call("GET", "/v1/refunds?payment_intent=\(id)")
        #expect(list.ids.count == 2)
        #expect(list.ids.last == first["id"]?.text)
        #expect(shop.call("GET", "/v1/refunds/\(list.ids[1])")["amount"]?.integer == 1_500)
        #expect(shop.charges()?["totals"]?[0]?["amount_refunded"]?.integer == 4_500)
        #expect(shop.takeEventTypes() == ["refund.created", "refund.created"])
    }

    @Test mutating func onlyMoneyThatWasTakenIsRefunded() {
        #expect(shop.refund(shop.create()).status == 400)
        #expect(shop.refund("pi_none").code == "resource_missing")
        #expect(shop.call("POST", "/v1/refunds", "amount=5").code == "parameter_missing")
    }

    @Test mutating func aRefundMayBePending() {
        let refund = shop.refund(pay("pm_card_pendingRefund"))
        #expect(refund.state == "pending")
        shop.pass(5)
        let path = "/v1/refunds/\(refund["id"]?.text ?? "")"
        #expect(shop.call("GET", path).state == "succeeded")
        #expect(shop.takeEventTypes() == ["refund.created", "refund.updated"])
    }

    @Test mutating func aRefundThatSucceededMayFail() {
        let id = pay("pm_card_refundFail")
        let refund = shop.refund(id)
        #expect(refund.state == "succeeded")
        #expect(shop.charges()?["data"]?[0]?["amount_refunded"]?.integer == 4_500)
        shop.pass(5)
        let later = shop.call("GET", "/v1/refunds/\(refund["id"]?.text ?? "")")
        #expect(later.state == "failed")
        #expect(later["failure_reason"]?.text != nil)
        #expect(shop.takeEventTypes() == ["refund.created", "refund.updated", "refund.failed"])
        // The shop has the money again.
        #expect(shop.charges()?["data"]?[0]?["amount_refunded"]?.integer == 0)
        #expect(shop.refund(id)["amount"]?.integer == 4_500)
    }

    @Test mutating func chargesAreCountedByOurIds() {
        let id = pay()
        _ = shop.create(attempt: "pay_2")
        _ = shop.refund(id, "&amount=100")
        let charges = shop.charges()
        #expect(charges?["data"]?.formElements?.count == 1)
        #expect(
            charges?["data"]?[0]
                == .object([
                    JSONValue.Member("attempt_id", .string("pay_1")),
                    JSONValue.Member("payment_id", .string(id)),
                    JSONValue.Member("status", .string("succeeded")),
                    JSONValue.Member("amount", .integer(4_500)),
                    JSONValue.Member("currency", .string("EUR")),
                    JSONValue.Member("amount_refunded", .integer(100)),
                ]))
        #expect(charges?["totals"]?[0]?["count"]?.integer == 1)
    }
}
