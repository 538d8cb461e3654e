import HTTPProtocol
import PaymentProviders
import Primitives
import ProviderStandIns
import Testing

/// Confirmation tokens: what Stripe's form collects, and which intents accept them.
struct StripeFormTests {
    var shop: StripeShop
    init() throws { shop = try StripeShop() }

    /// Creates a token, as the stand-in for Stripe.js does.
    private mutating func token(
        _ more: String = "", card: String = "4242424242424242", key: String = "pk_test_1"
    ) -> StripeReply {
        let body =
            "key=\(key)&mode=payment&amount=4500&currency=eur&type=card&card[number]=\(card)\(more)"
        return StripeReply(
            shop.stripe.respond(
                to: WebRequest("POST", "/v1/confirmation_tokens", body: Array(body.utf8)),
                at: shop.now))
    }

    private mutating func create(_ methods: String) -> String {
        let terms = "amount=4500&currency=eur\(methods)"
        return shop.call("POST", "/v1/payment_intents", terms)["id"]?.text ?? ""
    }

    private mutating func confirm(
        _ intent: String, _ token: String?, _ more: String = "&return_url=https://a"
    ) -> StripeReply {
        shop.call(
            "POST", "/v1/payment_intents/\(intent)/confirm",
            "confirmation_token=\(token ?? "")\(more)")
    }

    private static let automatic = "&automatic_payment_methods[enabled]=true"
    private static let card = "&payment_method_types[]=card"

    @Test mutating func aPagesTokenPaysOnce() {
        let made = token("&billing_details[email]=a@example.com")
        #expect(made.headers["access-control-allow-origin"] == "*")
        let id = made["id"]?.text ?? ""
        let known = shop.call("GET", "/v1/confirmation_tokens/\(id)")
        let details = known["payment_method_preview"]?["billing_details"]
        #expect(details?["email"]?.text == "a@example.com")
        #expect(confirm(create(Self.automatic), id).state == "succeeded")
        #expect(confirm(create(Self.automatic), id).error?["param"]?.text == "confirmation_token")
    }

    @Test mutating func aTokenNeedsAutomaticConfirmation() {
        let refused = confirm(create("&confirmation_method=manual"), token()["id"]?.text)
        #expect(refused.status == 400)
        #expect(refused.error?["param"]?.text == "confirmation_method")
    }

    @Test mutating func formAndIntentCollectMethodsTheSameWay() {
        let narrow = token("&payment_method_types[]=card")["id"]?.text
        #expect(confirm(create(Self.automatic), narrow).status == 400)
        #expect(confirm(create(Self.card), token()["id"]?.text).status == 400)
        #expect(confirm(create(Self.card), "ctoken_visa").status == 400)
        #expect(confirm(create(Self.automatic), "ctoken_card_visa").status == 400)
        #expect(confirm(create(Self.card), narrow).state == "succeeded")
    }

    @Test mutating func theFormsAmountMustMatchTheIntents() {
        let other = shop.create(amount: 4_600)
        let narrow = token("&payment_method_types[]=card")["id"]?.text
        #expect(confirm(other, narrow).status == 400)
    }

    @Test mutating func aTokenIsGoodForTwelveHours() {
        let old = token()["id"]?.text
        shop.pass(12 * 3_600)
        #expect(confirm(create(Self.automatic), old).status == 400)
    }

    @Test(arguments: [
        ("confirmation_method", "confirmation_method=automatic"),
        ("payment_method_types", "payment_method_types[]=card"),
    ])
    mutating func automaticMethodsExcludeConflictingParameters(parameter: String, other: String) {
        let refused = shop.call(
            "POST", "/v1/payment_intents", "amount=4500&currency=eur\(Self.automatic)&\(other)")
        #expect(refused.status == 400)
        #expect(refused.error?["param"]?.text == parameter)
    }

    @Test mutating func aReturnURLIsRequired() {
        let intent = create(Self.automatic)
        #expect(confirm(intent, token()["id"]?.text, "").error?["param"]?.text == "return_url")
        let own = token("&return_url=https://shop.example")["id"]?.text
        #expect(confirm(intent, own, "").state == "succeeded")
    }

    @Test(arguments: [
        ("url_invalid", "&return_url=shop"),
        ("email_invalid", "&return_url=https://a&receipt_email=buyer"),
    ])
    mutating func addressesAreChecked(code: String, more: String) {
        #expect(confirm(create(Self.automatic), "ctoken_visa", more).code == code)
    }

    @Test mutating func aRedirectMethodSendsTheBuyerAwayAndBack() {
        let intent = create(Self.automatic)
        let asked = confirm(intent, "ctoken_ideal", "&return_url=https://a&use_stripe_sdk=false")
        #expect(asked["next_action"]?["type"]?.text == "redirect_to_url")
        let back = shop.act(intent).headers["location"]
        #expect(back?.hasPrefix("https://a?payment_intent=") == true)
        #expect(shop.fetch(intent).state == "succeeded")
        #expect(shop.confirm(create(Self.card), "pm_ideal").status == 400)
    }

    @Test mutating func aKeyOfAnotherModeAndAnUnknownCardMakeNoToken() {
        #expect(token(key: "pk_live_1").status == 401)
        #expect(token(key: "sk_test_1").status == 401)
        #expect(token(card: "1").code == "incorrect_number")
    }

    @Test(arguments: ["/v3/", "/dahlia/stripe.js", "/elements/payment", "/act/pi_1"])
    mutating func browsersGetPagesWithoutAKey(path: String) {
        let request = WebRequest("GET", path, headers: ["accept": "text/html"])
        let page = shop.stripe.respond(to: request, at: shop.now)
        #expect(page.status == 200)
        let isScript = path.hasSuffix("js") || path == "/v3/"
        let type = isScript ? "text/javascript" : "text/html"
        #expect(page.headers["content-type"] == "\(type); charset=utf-8")
        #expect(shop.stripe.takeInputs().isEmpty)
    }
}
