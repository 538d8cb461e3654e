import HTTPProtocol
import PaymentProviders
import Primitives
import ProviderStandIns
import Testing

struct StripeAuthenticationTests {
    var shop: StripeShop
    init() throws { shop = try StripeShop() }

    private static let manual = "&confirmation_method=manual"

    @Test mutating func theBuyerAuthenticatesAndTheShopConfirmsOnceMore() {
        let id = shop.create(Self.manual)
        let asked = shop.confirm(id, "pm_card_threeDSecure2Required")
        #expect(asked.state == "requires_action")
        #expect(asked["next_action"]?["type"]?.text == "redirect_to_url")
        let link = asked["next_action"]?["redirect_to_url"]
        #expect(link?["url"]?.text == "http://127.0.0.1:1/act/\(id)")
        #expect(link?["return_url"]?.text == "https://shop.example/back")
        #expect(shop.confirm(id, nil).code == "payment_intent_unexpected_state")

        let back = shop.act(id)
        #expect(back.status == 307)
        #expect(
            back.headers["location"]?.hasPrefix(
                "https://shop.example/back?payment_intent=\(id)&payment_intent_client_secret=pi_")
                == true)
        #expect(shop.fetch(id).state == "requires_confirmation")
        #expect(shop.fetch(id)["amount_received"]?.integer == 0)
        #expect(shop.confirm(id, nil).state == "succeeded")
        // No event reports the step back to requires_confirmation.
        #expect(
            shop.takeEventTypes() == [
                "payment_intent.requires_action", "payment_intent.succeeded",
            ])
    }

    @Test mutating func authenticationExpiresAfterAnHour() {
        let id = shop.create(Self.manual)
        _ = shop.confirm(id, "pm_card_threeDSecure2Required")
        _ = shop.act(id)
        shop.pass(3_600)
        let intent = shop.fetch(id)
        #expect(intent.state == "requires_payment_method")
        #expect(
            intent["last_payment_error"]?["code"]?.text == "payment_intent_authentication_failure")
    }

    @Test mutating func aBuyerWhoFailsMayTryAgain() {
        let id = shop.create()
        _ = shop.confirm(id, "pm_card_threeDSecure2Required")
        _ = shop.act(id, "?outcome=failure")
        #expect(shop.fetch(id).state == "requires_payment_method")
        #expect(shop.confirm(id).state == "succeeded")
    }

    @Test mutating func aBankMayDeclineAfterAuthentication() {
        let id = shop.create(Self.manual)
        _ = shop.confirm(id, "pm_card_threeDSecureRequiredChargeDeclined")
        _ = shop.act(id)
        #expect(shop.confirm(id, nil).status == 402)
        #expect(shop.fetch(id).state == "requires_payment_method")
    }

    @Test mutating func underAutomaticConfirmationTheMoneyMovesAtOnce() {
        let id = shop.create()
        _ = shop.confirm(id, "pm_card_threeDSecure2Required")
        _ = shop.act(id)
        #expect(shop.fetch(id).state == "succeeded")
    }

    @Test mutating func errorOnRequiresActionDeclinesThePayment() {
        let id = shop.create()
        let declined = shop.confirm(
            id, "pm_card_threeDSecure2Required", more: "&error_on_requires_action=true")
        #expect(declined.status == 402)
        #expect(declined.code == "authentication_required")
    }

    /// A ConfirmationToken implies that the shop's page uses Stripe's library, unless the request
    /// says otherwise.
    @Test mutating func aConfirmationTokenUsesTheStripeSDKByDefault() {
        let path = "/v1/payment_intents/\(shop.create())/confirm"
        let body = "confirmation_token=ctoken_card_threeDSecure2Required&return_url=https://a"
        #expect(
            shop.call("POST", path, body)["next_action"]?["type"]?.text == "use_stripe_sdk")
        #expect(
            shop.call("POST", path, "\(body)&use_stripe_sdk=false")["next_action"]?["type"]?.text
                == "redirect_to_url")
    }

    @Test mutating func anAbandonedPaymentStaysOpenUntilCancelled() {
        let id = shop.create()
        _ = shop.confirm(id, "pm_card_threeDSecure2Required")
        shop.pass(24 * 3_600)
        #expect(shop.fetch(id).state == "requires_action")
        #expect(shop.call("POST", "/v1/payment_intents/\(id)/cancel").state == "canceled")
        _ = shop.act(id)
        #expect(shop.fetch(id).state == "canceled")
    }
}
