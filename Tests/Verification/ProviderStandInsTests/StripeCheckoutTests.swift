import HTTPProtocol
import PaymentProviders
import Primitives
import ProviderStandIns
import Testing

/// Checkout Sessions. Our copy of Stripe's description lacks them, so the end-to-end tests check
/// their form, with Stripe's own library.
struct StripeCheckoutTests {
    private var shop: StripeShop
    private var id = ""
    private static let sessions = "/v1/checkout/sessions"
    private static let form = """
        mode=payment&success_url=https://shop.example/{CHECKOUT_SESSION_ID}&metadata[own]=1\
        &payment_intent_data[metadata][payment_id]=pay_1&line_items[0][quantity]=2\
        &line_items[0][price_data][currency]=eur&line_items[0][price_data][unit_amount]=4501\
        &line_items[0][price_data][product_data][name]=<Lear>
        """

    init() throws {
        shop = try StripeShop()
        let session = post(Self.sessions, Self.form)
        id = try #require(session["id"]?.text)
    }

    @discardableResult
    private mutating func post(_ target: String, _ body: String = "") -> StripeReply {
        StripeReply(shop.stripe.respond(to: StripeShop.request("POST", target, body), at: shop.now))
    }

    private mutating func get(_ target: String) -> WebResponse {
        shop.stripe.respond(to: StripeShop.request("GET", target), at: shop.now)
    }

    private mutating func field(_ name: String) -> String? {
        StripeReply(get("\(Self.sessions)/\(id)"))[name]?.text
    }

    @discardableResult
    private mutating func pay(_ method: String) -> String? {
        post("/pay/\(id)", "payment_method=pm_\(method)").headers["location"]
    }

    private mutating func takeEvents() -> [String] {
        shop.takeEventTypes().filter { $0.hasPrefix("checkout.") }
    }

    @Test mutating func aSessionSurvivesADeclineAndIsPaidOnce() throws {
        #expect(field("payment_intent") == nil)
        #expect(pay("chargeDeclined") == nil)
        let intent = try #require(field("payment_intent"))
        #expect(shop.confirm(intent).status == 400)
        #expect(pay("visa") == "https://shop.example/\(id)")
        pay("visa")
        #expect(takeEvents() == ["checkout.session.completed"])
        #expect(field("url") == nil)
        #expect(shop.fetch(intent)["amount_received"]?.integer == 9_002)
        #expect(shop.fetch(intent)["metadata"] == .object([.init("payment_id", .string("pay_1"))]))
        #expect(post("\(Self.sessions)/\(id)/expire").status == 400)
    }

    @Test mutating func theHostedPageShowsTheItemsAsText() {
        let page = String(decoding: get("/pay/\(id)").body, as: UTF8.self)
        #expect(page.contains("&#60;Lear>: <b>90.02 EUR"))
    }

    @Test(arguments: [false, true])
    mutating func anExpiredSessionTakesNoMoney(isByHand: Bool) throws {
        pay("threeDSecure2Required")
        shop.pass(24 * 3_600 - 1)
        #expect(StripeReply(get("\(Self.sessions)?status=open")).ids == [id])
        if isByHand { post("\(Self.sessions)/\(id)/expire") } else { shop.pass(1) }
        let intent = try #require(field("payment_intent"))
        _ = shop.act(intent)
        #expect(pay("visa") == nil)
        #expect(shop.fetch(intent).state == "canceled")
        #expect(takeEvents() == ["checkout.session.expired"])
        #expect(StripeReply(get("\(Self.sessions)?status=open")).ids == [])
    }

    @Test(arguments: [("debit", "succeeded", "paid"), ("debitFail", "failed", "unpaid")])
    mutating func aDebitEndsThreeDaysAfterItsSession(method: String, end: String, status: String) {
        pay(method)
        post("/dashboard/clock", "advance_seconds=259199")
        #expect(takeEvents() == ["checkout.session.completed"])
        #expect(field("payment_status") == "unpaid")
        shop.pass(1)
        #expect(takeEvents() == ["checkout.session.async_payment_\(end)"])
        #expect(field("payment_status") == status)
    }

    @Test mutating func theClockSurvivesARestartAndLeavesSignaturesAlone() throws {
        pay("debit")
        post("/dashboard/clock", "advance_seconds=259199")
        let inputs = shop.stripe.takeInputs()
        shop = try StripeShop()
        for input in inputs { shop.stripe.replay(input) }
        shop.pass(1)
        #expect(field("payment_status") == "paid")
        let signature = shop.stripe.takeWebhooks(at: shop.now).last?.headers["stripe-signature"]
        #expect(signature?.hasPrefix("t=1800000001,") == true)
    }

    /// Creates a session as a library does, which always names its version.
    private mutating func create(_ more: String, version: String) -> StripeReply {
        var request = StripeShop.request("POST", Self.sessions, Self.form + more)
        request.headers["stripe-version"] = version
        return StripeReply(shop.stripe.respond(to: request, at: shop.now))
    }

    @Test(arguments: ["2026-05-27.dahlia", "2026-12-16.endive"])
    mutating func aSessionMustTurnManagedPaymentsOff(version: String) {
        #expect(create("", version: version).status == 400)
        #expect(create("&managed_payments[enabled]=true", version: version).status == 400)
        let session = create("&managed_payments[enabled]=false", version: version)
        #expect(session.status == 200)
        #expect(session.headers["stripe-version"] == version)
    }

    @Test mutating func endiveRenamesPaymentMethodTypesAlsoAfterARestart() throws {
        let endive = "2026-12-16.endive"
        let old = "&managed_payments[enabled]=false&payment_method_types[]=card"
        let new = "&managed_payments[enabled]=false&allowed_payment_method_types[]=card"
        #expect(create(old, version: endive).code == "payment_method_types_no_longer_supported")
        #expect(create(new, version: "2026-05-27.dahlia").code == "parameter_unknown")
        let second = try #require(create(new, version: endive)["id"]?.text)
        let inputs = shop.stripe.takeInputs()
        shop = try StripeShop()
        for input in inputs { shop.stripe.replay(input) }
        #expect(StripeReply(get(Self.sessions)).ids == [second, id])
    }

    @Test(arguments: [
        ("payment_intent_data[metdata][a]=b", "payment_intent_data[metdata]"),
        ("payment_intent_data[capture_method]=manul", "payment_intent_data[capture_method]"),
        ("payment_intent_data[shipping][name]=Ann", "payment_intent_data[shipping][address]"),
        ("line_items[0][price_data][unit_amont]=1", "line_items[0][price_data][unit_amont]"),
        ("managed_payments[enabled]=no", "managed_payments[enabled]"),
        ("automatic_tax[enabled]=true", "automatic_tax"),
    ])
    mutating func aMistakeInANestedParameterIsNamed(mistake: String, parameter: String) {
        #expect(post(Self.sessions, "\(Self.form)&\(mistake)").error?["param"]?.text == parameter)
    }

    @Test(arguments: ["-1", "", "1.5", "9223372036854775807"])
    mutating func theClockRejectsBadSteps(seconds: String) {
        #expect(post("/dashboard/clock", "advance_seconds=\(seconds)").status == 400)
    }

    @Test(arguments: [
        ("=4501", "=9223372036854775807"), ("=4501", "=-1"), ("=4501", "=1"), ("]=2", "]=0"),
        ("=eur", "=xyz"), ("https://", ""), ("<Lear>", ""), ("=payment", "=subscription"),
        ("mode", "expires_at=1800001799&mode"), ("mode", "expires_at=1800086401&mode"),
    ])
    mutating func aBadSessionIsRejected(good: String, bad: String) {
        #expect(post(Self.sessions, Self.form.replacing(good, with: bad)).status == 400)
    }
}
