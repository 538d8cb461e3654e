import HTTPProtocol
import PaymentProviders
import Primitives
import ProviderStandIns
import Testing

/// Orders, payments and captures at Razorpay.
struct RazorpayTests {
    var shop = RazorpayShop()

    @Test mutating func anOrderIsPaidWhenItsPaymentIsCaptured() {
        let order = shop.order()
        #expect(shop.call("GET", "/v1/orders/\(order)").state == "created")
        let proof = shop.checkout(order)
        let payment = proof["razorpay_payment_id"]?.text ?? ""
        #expect(proof["razorpay_order_id"]?.text == order)
        #expect(order.utf8.count + payment.utf8.count + 64 + 2 == 104)
        let code = HMACSHA256.authenticate(
            Array("\(order)|\(payment)".utf8), key: Array("secret".utf8))
        #expect(proof["razorpay_signature"]?.text == Hex.encode(code))

        #expect(shop.payment(payment).state == "authorized")
        #expect(shop.payment(payment)["order_id"]?.text == order)
        #expect(shop.call("GET", "/v1/orders/\(order)").state == "attempted")
        #expect(shop.charges()?["totals"] == .array([]))

        #expect(shop.capture(payment).state == "captured")
        let paid = shop.call("GET", "/v1/orders/\(order)")
        #expect(paid.state == "paid")
        #expect(paid["amount_due"]?.integer == 0)
        #expect(shop.takeEvents() == ["payment.authorized", "payment.captured", "order.paid"])
        #expect(shop.charges()?["data"]?[0]?["attempt_id"]?.text == "pay_1")
        #expect(shop.charges()?["totals"]?[0]?["amount"]?.integer == 450_000)
        #expect(shop.checkout(order).status == 400)
    }

    @Test mutating func aReceiptIsUnique() {
        let id = shop.order()
        let again = shop.call(
            "POST", "/v1/orders", #"{"amount":450000,"currency":"INR","receipt":"pay_1"}"#)
        #expect(again.status == 400)
        #expect(again.field == "receipt")
        let found = shop.call("GET", "/v1/orders?receipt=pay_1")
        #expect(found["count"]?.integer == 1)
        #expect(found["items"]?[0]?["id"]?.text == id)
        #expect(shop.call("GET", "/v1/orders?receipt=pay_2")["count"]?.integer == 0)
    }

    @Test mutating func aCaptureNamesTheFullAmountAndSucceedsOnce() {
        let payment = shop.authorized()
        #expect(shop.capture(payment, amount: 449_999).field == "amount")
        #expect(shop.capture(payment).status == 200)
        #expect(shop.capture(payment).reason == "payment_already_captured")
        #expect(shop.capture("pay_none").status == 400)
    }

    /// An offer lowers what the buyer pays, and a fee raises it.
    @Test(arguments: [(#","discount":50000"#, 400_000), (#","fee":9000"#, 459_000)])
    mutating func aCaptureNamesTheOrdersAmount(more: String, paid: Int) {
        let proof = shop.checkout(shop.order(), "success", more)
        let payment = proof["razorpay_payment_id"]?.text ?? ""
        #expect(shop.payment(payment)["amount"]?.integer == Int64(paid))
        #expect(shop.capture(payment, amount: paid).field == "amount")
        #expect(shop.capture(payment).state == "captured")
    }

    @Test mutating func uncapturedMoneyIsRefunded() {
        let payment = shop.authorized()
        shop.pass(20 * 60 - 1)
        #expect(shop.payment(payment).state == "authorized")
        shop.pass(1)
        #expect(shop.payment(payment).state == "refunded")
        #expect(shop.payment(payment)["captured"] == .boolean(false))
        #expect(shop.takeEvents() == ["payment.authorized", "refund.processed"])
        #expect(shop.call("GET", "/v1/payments/\(payment)/refunds")["count"]?.integer == 1)
        #expect(shop.capture(payment).reason == "payment_not_authorized")
        #expect(shop.charges()?["totals"] == .array([]))
    }

    @Test mutating func aFailedPaymentMayStillBeAuthorized() {
        let order = shop.order()
        let failed = shop.checkout(order, "late")
        #expect(failed.reason == "payment_failed")
        let payment = failed["error"]?["metadata"]?["payment_id"]?.text ?? ""
        #expect(shop.payment(payment).state == "failed")
        #expect(shop.capture(payment).reason == "payment_not_authorized")
        shop.pass(5)
        #expect(shop.payment(payment).state == "authorized")
        #expect(shop.capture(payment).state == "captured")
        #expect(
            shop.takeEvents() == [
                "payment.failed", "payment.authorized", "payment.captured", "order.paid",
            ])
    }

    @Test mutating func theSecondOfTwoPaymentsIsRefundedAtOnce() {
        let order = shop.order()
        let late = shop.checkout(order, "late")["error"]?["metadata"]?["payment_id"]?.text ?? ""
        let payment = shop.checkout(order)["razorpay_payment_id"]?.text ?? ""
        _ = shop.capture(payment)
        shop.pass(5)
        #expect(shop.payment(late).state == "refunded")
        let tries = shop.call("GET", "/v1/orders/\(order)/payments")
        #expect(tries["count"]?.integer == 2)
    }

    @Test mutating func anAutomaticAccountCapturesAtOnce() {
        let order = shop.order(capture: "automatic")
        let payment = shop.checkout(order)["razorpay_payment_id"]?.text ?? ""
        #expect(shop.payment(payment).state == "captured")
    }

    @Test(arguments: [
        (#"{"amount":99,"currency":"INR"}"#, "amount"), (#"{"amount":100}"#, "currency"),
        (#"{"amount":10.5,"currency":"INR"}"#, "amount"),
        (#"{"amount":100,"currency":"inr"}"#, "currency"),
        (#"{"amount":1005,"currency":"KWD"}"#, "amount"),
        (#"{"amount":100,"currency":"INR","colour":"red"}"#, "colour"),
        (
            """
            {"amount":100,"currency":"INR",
             "payment":{"capture_options":{"manual_expiry_period":5}}}
            """,
            "manual_expiry_period"
        ),
        (
            #"{"amount":100,"currency":"INR","receipt":"\#(String(repeating: "1", count: 41))"}"#,
            "receipt"
        ),
    ])
    mutating func invalidOrdersAreRefused(body: String, field: String) {
        let refused = shop.call("POST", "/v1/orders", body)
        #expect(refused.status == 400)
        #expect(refused["error"]?["code"]?.text == "BAD_REQUEST_ERROR")
        #expect(refused.field == field)
    }

    @Test mutating func razorpayRefusesAWrongAPIKey() {
        let request = WebRequest("GET", "/v1/orders", headers: ["authorization": "Basic eDp5"])
        #expect(shop.razorpay.respond(to: request, at: shop.now).status == 401)
    }

    @Test mutating func webhooksHaveNoTimeInTheirSignature() throws {
        _ = shop.authorized()
        let webhook = try #require(shop.razorpay.takeWebhooks(at: shop.now).first)
        let code = HMACSHA256.authenticate(webhook.body, key: Array("hook".utf8))
        #expect(webhook.headers["x-razorpay-signature"] == Hex.encode(code))
        shop.razorpay.recordWebhookResponse(500, to: webhook, at: shop.now)
        shop.pass(1)
        #expect(shop.razorpay.takeWebhooks(at: shop.now) == [webhook])
    }

    @Test mutating func afterARotationOldEventsKeepTheOldSecret() throws {
        _ = shop.authorized()
        shop.razorpay.changeWebhookSecret(to: "new")
        _ = shop.authorized("pay_2")
        let webhooks = shop.razorpay.takeWebhooks(at: shop.now)
        #expect(webhooks.count == 2)
        for (webhook, secret) in zip(webhooks, ["hook", "new"]) {
            #expect(
                webhook.headers["x-razorpay-signature"]
                    == RazorpaySignature.header(webhook.body, secret: Array(secret.utf8)))
        }
    }

    @Test mutating func aReplayRebuildsTheSameRazorpayAccount() {
        for number in 1...5 {
            let payment = shop.authorized("pay_\(number)")
            if number > 2 { _ = shop.capture(payment) }
            if number > 3 { _ = shop.refund(payment, #"{"amount":1000}"#, key: "refund_\(number)") }
            shop.pass(3)
        }
        var later = RazorpayShop()
        later.now = shop.now
        for input in shop.razorpay.takeInputs() { later.razorpay.replay(input) }
        #expect(later.charges() == shop.charges())
        #expect(later.call("GET", "/v1/orders") == shop.call("GET", "/v1/orders"))
    }
}
