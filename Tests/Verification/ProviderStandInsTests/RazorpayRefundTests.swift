import HTTPProtocol
import PaymentProviders
import Primitives
import ProviderStandIns
import Testing

struct RazorpayRefundTests {
    var shop = RazorpayShop()

    private mutating func captured(_ receipt: String = "pay_1") -> String {
        let payment = shop.authorized(receipt)
        _ = shop.capture(payment)
        _ = shop.takeEvents()
        return payment
    }

    @Test mutating func razorpayLimitsPartialRefundsToTheFullAmount() {
        let payment = captured()
        let first = shop.refund(payment, #"{"amount":50000,"notes":{"holdfast_refund":"ref_1"}}"#)
        #expect(first.state == "pending")
        #expect(first["notes"]?["holdfast_refund"]?.text == "ref_1")
        #expect(shop.refund(payment, #"{"amount":400001}"#).field == "amount")
        #expect(shop.refund(payment)["amount"]?.integer == 400_000)
        #expect(shop.refund(payment).reason == "payment_fully_refunded")
        #expect(shop.payment(payment).state == "refunded")
        shop.pass(5)
        #expect(shop.call("GET", "/v1/refunds/\(first["id"]?.text ?? "")").state == "processed")
        #expect(shop.takeEvents() == ["refund.processed", "refund.processed"])
        #expect(shop.call("GET", "/v1/payments/\(payment)/refunds")["count"]?.integer == 2)
        #expect(shop.charges()?["totals"]?[0]?["amount_refunded"]?.integer == 450_000)
    }

    @Test mutating func onlyCapturedMoneyIsRefunded() {
        let payment = shop.authorized()
        #expect(shop.refund(payment).reason == "payment_not_captured")
        _ = shop.capture(payment)
        #expect(shop.refund(payment, #"{"amount":99}"#).field == "amount")
    }

    @Test mutating func aRefundMayFail() {
        let order = shop.order()
        let body = Array(#"{"order_id":"\#(order)","refund":"failure"}"#.utf8)
        let proof = RazorpayReply(
            shop.razorpay.respond(to: WebRequest("POST", "/checkout", body: body), at: shop.now))
        let payment = proof["razorpay_payment_id"]?.text ?? ""
        _ = shop.capture(payment)
        _ = shop.refund(payment)
        shop.pass(5)
        #expect(shop.takeEvents().last == "refund.failed")
        #expect(shop.payment(payment)["amount_refunded"]?.integer == 0)
    }

    @Test mutating func aKeyMakesOneRefund() {
        let payment = captured()
        let body = #"{"amount":50000}"#
        let first = shop.refund(payment, body, key: "ref_000001")
        #expect(shop.refund(payment, body, key: "ref_000001") == first)
        #expect(shop.refund(payment, #"{"amount":60000}"#, key: "ref_000001").status == 400)
        #expect(shop.payment(payment)["amount_refunded"]?.integer == 50_000)
        #expect(shop.refund(payment, body, key: "ref:000002").status == 400)
        #expect(shop.refund(payment, body, key: "ref_1").status == 400)
    }

    @Test mutating func aRefundInProgressLocksItsKey() {
        let payment = captured()
        shop.razorpay.misbehaviour = Misbehaviour(.failed(.stillInFlight))
        #expect(shop.refund(payment, key: "ref_000001").status == 0)
        #expect(shop.refund(payment, key: "ref_000001").status == 409)
        shop.pass(2)
        #expect(shop.refund(payment, key: "ref_000001").status == 200)
    }

    @Test(arguments: [Fault.Failure.beforeEffect, .afterEffect])
    mutating func aRefundAnswered500MayOrMayNotBeMade(failure: Fault.Failure) {
        let payment = captured()
        shop.razorpay.misbehaviour = Misbehaviour(.failed(failure))
        #expect(shop.refund(payment, key: "ref_000001").status == 500)
        let refunded = shop.payment(payment)["amount_refunded"]?.integer
        #expect(refunded == (failure == .afterEffect ? 450_000 : 0))
        #expect(shop.refund(payment, key: "ref_000001").status == 200)
        #expect(shop.payment(payment)["amount_refunded"]?.integer == 450_000)
    }
}
