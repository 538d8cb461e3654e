import HTTPProtocol
import PaymentProviders
import Primitives
import ProviderStandIns
import Testing

/// The lifecycle of a PaymentIntent.
struct StripeIntentTests {
    var shop: StripeShop
    init() throws { shop = try StripeShop() }

    @Test mutating func aCardIsChargedOnConfirm() {
        let id = shop.create()
        #expect(shop.fetch(id).state == "requires_payment_method")
        #expect(shop.fetch(id)["last_payment_error"] == .null)
        let paid = shop.confirm(id)
        #expect(paid.state == "succeeded")
        #expect(paid["amount_received"]?.integer == 4_500)
        #expect(paid["latest_charge"]?.text?.hasPrefix("ch_") == true)
        #expect(paid["metadata"]?["holdfast_attempt"]?.text == "pay_1")
        #expect(shop.fetch(id) == StripeReply(paid, of: shop.fetch(id)))
    }

    @Test(arguments: [
        ("pm_card_visa_chargeDeclined", "card_declined", "generic_decline"),
        ("pm_card_visa_chargeDeclinedInsufficientFunds", "card_declined", "insufficient_funds"),
        ("pm_card_chargeDeclinedExpiredCard", "expired_card", "expired_card"),
        ("pm_card_chargeDeclinedIncorrectCvc", "incorrect_cvc", "incorrect_cvc"),
        ("pm_card_chargeDeclinedProcessingError", "processing_error", "processing_error"),
        ("pm_card_radarBlock", "card_declined", "fraudulent"),
    ])
    mutating func aDeclineEndsTheAttemptAndNotThePayment(
        method: String, code: String, decline: String
    ) {
        let id = shop.create()
        let refused = shop.confirm(id, method)
        #expect(refused.status == 402)
        #expect(refused.error?["type"]?.text == "card_error")
        #expect(refused.code == code)
        #expect(refused.error?["decline_code"]?.text == decline)
        #expect(refused.error?["advice_code"]?.text != nil)
        #expect(refused.error?["payment_intent"]?["status"]?.text == "requires_payment_method")
        let intent = shop.fetch(id)
        #expect(intent.state == "requires_payment_method")
        #expect(intent["last_payment_error"]?["decline_code"]?.text == decline)
        #expect(intent["amount_received"]?.integer == 0)
        #expect(shop.confirm(id).state == "succeeded")
    }

    @Test mutating func aCancelIsFinal() {
        let id = shop.create()
        let path = "/v1/payment_intents/\(id)/cancel"
        let cancelled = shop.call("POST", path, "cancellation_reason=abandoned")
        #expect(cancelled.state == "canceled")
        #expect(cancelled["cancellation_reason"]?.text == "abandoned")
        #expect(shop.confirm(id).code == "payment_intent_unexpected_state")
        #expect(shop.call("POST", path).code == "payment_intent_unexpected_state")
    }

    @Test mutating func aSuccessfulPaymentCannotBeCancelled() {
        let id = shop.create()
        _ = shop.confirm(id)
        let late = shop.call("POST", "/v1/payment_intents/\(id)/cancel")
        #expect(late.status == 400)
        #expect(late.code == "payment_intent_unexpected_state")
        #expect(late.error?["payment_intent"]?["status"]?.text == "succeeded")
    }

    @Test mutating func aPaymentTakesMoneyOnce() {
        let id = shop.create()
        _ = shop.confirm(id, key: "a")
        #expect(shop.confirm(id, key: "b").code == "payment_intent_unexpected_state")
        #expect(shop.charges()?["totals"]?[0]?["amount"]?.integer == 4_500)
    }

    @Test mutating func oneCallCanCreateAndConfirm() {
        let body = "amount=4500&currency=eur&payment_method_types[]=card&confirm=true"
        let path = "/v1/payment_intents"
        #expect(shop.call("POST", path, "\(body)&payment_method=pm_card_visa").state == "succeeded")
        let declined = shop.call("POST", path, "\(body)&payment_method=pm_card_radarBlock")
        #expect(declined.status == 402)
        #expect(declined.error?["payment_intent"]?["id"]?.text?.hasPrefix("pi_") == true)
    }

    @Test mutating func theDashboardsMethodsRequireAReturnURL() {
        let path = "/v1/payment_intents"
        let id = shop.call("POST", path, "amount=4500&currency=eur")["id"]?.text ?? ""
        let confirm = "\(path)/\(id)/confirm"
        let refused = shop.call("POST", confirm, "payment_method=pm_card_visa")
        #expect(refused.error?["param"]?.text == "return_url")
        let body = "amount=4500&currency=eur&automatic_payment_methods[enabled]=true"
        let narrow = shop.call(
            "POST", path, "\(body)&automatic_payment_methods[allow_redirects]=never")
        let other = "\(path)/\(narrow["id"]?.text ?? "")/confirm"
        #expect(shop.call("POST", other, "payment_method=pm_card_visa").state == "succeeded")
    }

    @Test mutating func aLegacyTokenFirstBecomesAPaymentMethod() {
        let id = shop.create()
        #expect(shop.confirm(id, "tok_visa").code == "resource_missing")
        let method = shop.call(
            "POST", "/v1/payment_methods", "type=card&card[token]=tok_visa_chargeDeclined")
        #expect(shop.confirm(id, method["id"]?.text).status == 402)
    }

    @Test mutating func aConfirmationTokenPaysLikeTheCardThatItNames() {
        func body(_ token: String) -> String { "confirmation_token=\(token)&return_url=https://a" }
        let path = "/v1/payment_intents/\(shop.create())/confirm"
        #expect(shop.call("POST", path, body("ctoken_card_chargeDeclined")).status == 402)
        #expect(shop.call("POST", path, body("ctoken_card_visa")).state == "succeeded")
        #expect(shop.call("POST", path, body("ctoken_card_visa")).status == 400)
    }

    @Test mutating func aSlowPaymentSucceedsByItself() {
        let id = shop.create()
        #expect(shop.confirm(id, "pm_slow").state == "processing")
        #expect(
            shop.call("POST", "/v1/payment_intents/\(id)/cancel").code
                == "payment_intent_unexpected_state")
        shop.pass(5)
        #expect(shop.fetch(id).state == "succeeded")
        #expect(
            shop.takeEventTypes() == ["payment_intent.processing", "payment_intent.succeeded"])
    }

    @Test(arguments: [
        ("amount=49&currency=eur", "amount_too_small"),
        ("amount=0&currency=eur", "amount_too_small"),
        ("amount=49&currency=jpy", "amount_too_small"),
        ("amount=17499&currency=huf", "amount_too_small"),
        ("amount=1000000000000&currency=eur", "amount_too_large"),
        ("amount=1050&currency=isk", nil), ("amount=1055&currency=kwd", nil),
        ("amount=1050&currency=xxx", nil),
    ])
    mutating func invalidAmountsAreRefused(body: String, code: String?) {
        let refused = shop.call("POST", "/v1/payment_intents", body)
        #expect(refused.status == 400)
        #expect(refused.code == code)
    }

    @Test(arguments: [
        "amount=50&currency=jpy", "amount=1100&currency=isk", "amount=30&currency=gbp",
    ])
    mutating func validAmountsAreAccepted(body: String) {
        #expect(shop.call("POST", "/v1/payment_intents", body).status == 200)
    }

    @Test(arguments: [
        ("amount=10.99&currency=eur", "parameter_invalid_integer"),
        ("amount=1099", "parameter_missing"),
        ("amount=1099&currency=eur&colour=red", "parameter_unknown"),
        ("amount=1099&currency=eur&capture_method=late", nil),
    ])
    mutating func invalidParametersAreRefused(body: String, code: String?) {
        let refused = shop.call("POST", "/v1/payment_intents", body, isMistaken: true)
        #expect(refused.status == 400)
        #expect(refused.error?["type"]?.text == "invalid_request_error")
        #expect(refused.code == code)
    }

    @Test mutating func stripeRefusesAWrongAPIKey() {
        var request = StripeShop.request("GET", "/v1/payment_intents")
        request.headers["authorization"] = "Bearer sk_test_2"
        #expect(shop.stripe.respond(to: request, at: shop.now).status == 401)
    }

    @Test mutating func anUnknownIntentIs404() {
        #expect(shop.fetch("pi_none").status == 404)
        #expect(shop.fetch("pi_none").code == "resource_missing")
    }
}

extension StripeReply {
    /// The same answer, with the request id of another reply.
    fileprivate init(_ reply: StripeReply, of other: StripeReply) {
        status = reply.status
        json = reply.json
        headers = other.headers
    }
}
