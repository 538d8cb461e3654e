import HTTPProtocol
import PaymentProtocol
import Primitives
import ProviderStandIns
import StripeDescription
import Testing

@testable import PaymentProviders

/// Stripe's reasons for declining, the payment details that it receives, and the data for its form.
struct StripeReasonTests {
    private var driver = stripeDriver()

    @Test(arguments: [
        ("pm_card_visa_chargeDeclinedInsufficientFunds", DeclineReason.insufficientFunds),
        ("ctoken_chargeDeclinedExpiredCard", .expiredCard), ("tok_chargeDeclined", .declined),
        ("pm_card_chargeDeclinedProcessingError", .tryAgain), ("pm_card_radarBlock", .declined),
    ])
    mutating func aDeclineKeepsItsReasonOnLaterFetches(token: String, reason: DeclineReason) {
        let (reference, confirmed) = driver.pay(token: token)
        #expect(confirmed.payment?.reason == reason)
        let later = driver.ask(.fetch(id: "pay_1", reference: reference)).payment
        #expect(later?.status == .declined)
        #expect(later?.reason == reason)
    }

    /// The card was never tried, because the form and the program accept different methods.
    @Test(arguments: [
        (StripeAdapter.Methods.automatic, "ctoken_card_visa", "ctoken_visa"),
        (.card, "ctoken_visa", "ctoken_card_visa"),
    ])
    func aRejectedRequestIsDistinguishedFromADeclinedCard(
        methods: StripeAdapter.Methods, wrong: String, right: String
    ) {
        var driver = stripeDriver(methods: methods)
        let (reference, confirmed) = driver.pay(token: wrong)
        #expect(confirmed.payment?.status == .declined)
        #expect(confirmed.payment?.reason == .requestRefused)
        #expect(driver.rejection?.code == "invalid_request_error")
        let later = driver.ask(.fetch(id: "pay_1", reference: reference)).payment
        #expect(later?.reason == .requestRefused)
        #expect(driver.pay("pay_2", token: right).1.status == .succeeded)
        #expect(driver.rejection == nil)
    }

    @Test mutating func aRejectionNamesCodeAndParameter() {
        _ = driver.pay(token: "pm_unheard")
        #expect(
            driver.rejection
                == ProviderRejection(code: "resource_missing", parameter: "payment_method"))
        let tooLittle = PaymentTerms(id: "pay_2", amount: 1, currency: "EUR", token: "pm_card_visa")
        #expect(driver.ask(.create(tooLittle)).problem == .unprocessableContent)
        #expect(
            driver.rejection == ProviderRejection(code: "amount_too_small", parameter: "amount"))
    }

    private func terms(called name: String, reference: String = "basket-7") -> PaymentTerms {
        PaymentTerms(
            id: "pay_1", amount: 4_500, currency: "EUR", token: "pm_card_visa",
            beganAt: WallTime(1_800_000_000_000),
            purpose: PaymentPurpose(
                description: name, order: "ord_1", event: "evt_1", reference: reference))
    }

    @Test mutating func stripeIsToldWhatThePaymentIsFor() throws {
        let adapter = StripeAdapter(
            key: "sk_test_1", webhookSecrets: [], returnURL: "https://a", statementSuffix: "HAMLET")
        driver = ProviderDriver(
            adapter,
            StripeStandIn(
                key: "sk_test_1", webhookSecrets: WebhookSecrets("x"), limits: .unlimited))
        _ = driver.ask(.create(terms(called: "Hamlet & Co")))
        let request = try #require(driver.requests.first)
        #expect(try StripeDescription.ofTheTests().findings(in: request) == [])
        let form = try FormTree(request.body[...]).value
        #expect(form["description"]?.text == "Hamlet & Co")
        #expect(form["statement_descriptor_suffix"]?.text == "HAMLET")
        #expect(form["metadata"]?["holdfast_attempt"]?.text == "pay_1")
        #expect(form["metadata"]?["order_id"]?.text == "ord_1")
        #expect(form["metadata"]?["event_id"]?.text == "evt_1")
        #expect(form["metadata"]?["reference"]?.text == "basket-7")
    }

    /// Stripe then rejects the key, but there is still only one payment.
    @Test mutating func anEventMayBeRenamedBetweenTwoTries() {
        let first = driver.ask(.create(terms(called: "Hamlet"))).payment
        let second = driver.ask(.create(terms(called: "Hamlet, sold out"))).payment
        #expect(first != nil)
        #expect(first == second)
    }

    @Test mutating func theReferenceAndTheEmailMayBeErasedBetweenTwoTries() throws {
        let first = try #require(driver.ask(.create(terms(called: "Hamlet"))).payment)
        #expect(driver.ask(.create(terms(called: "Hamlet", reference: ""))).payment == first)
        for address in ["ann@example.com", nil] {
            let confirmation = PaymentConfirmation(
                reference: first.reference, id: "pay_1", token: "pm_card_visa",
                receiptAddress: address)
            #expect(driver.ask(.confirm(confirmation)).status == .succeeded)
        }
    }

    /// The buyer scans a code or opens a wallet, and Stripe hosts a page for that.
    @Test(arguments: [
        ("redirect_to_url", "url"), ("alipay_handle_redirect", "url"),
        ("promptpay_display_qr_code", "hosted_instructions_url"),
    ])
    func eachNextStepHasItsPage(type: String, member: String) throws {
        let details = #"{"\#(member)":"https://stripe.example/x"}"#
        let text =
            #"{"id":"pi_1","object":"payment_intent","status":"requires_action","amount":1,"#
            + #""currency":"eur","next_action":{"type":"\#(type)","\#(type)":\#(details)}}"#
        let intent = try #require(StripeIntent(try JSONValue(parsing: Array(text.utf8))))
        #expect(
            intent.payment(.requiresAction).action?["url"]?.text == "https://stripe.example/x")
    }

    // MARK: receipts and the form

    @Test mutating func aReceiptGoesToTheAddressInTheForm() throws {
        let body =
            "key=pk_test_1&mode=payment&amount=4500&currency=eur&type=card"
            + "&card[number]=4242424242424242&billing_details[email]=a@example.com"
        let made = driver.standIn.respond(
            to: WebRequest("POST", "/v1/confirmation_tokens", body: Array(body.utf8)),
            at: driver.now)
        let token = try #require(try JSONValue(parsing: made.body)["id"]?.text)
        let terms = PaymentTerms(id: "pay_1", amount: 4_500, currency: "EUR", token: token)
        let call = try #require(driver.adapter.receiptCall(for: terms))
        let answer = driver.standIn.respond(to: call.request, at: driver.now)
        let address = driver.adapter.receiptAddress(in: answer)
        #expect(address == "a@example.com")
        let reference = driver.ask(.create(terms)).payment?.reference ?? ""
        let confirmation = PaymentConfirmation(
            reference: reference, id: "pay_1", token: token, receiptAddress: address)
        #expect(driver.ask(.confirm(confirmation)).status == .succeeded)
        let sent = try #require(driver.requests.last)
        let form = String(decoding: sent.body, as: UTF8.self)
        #expect(form.contains("receipt_email=a%40example.com"))
        let card = PaymentTerms(id: "pay_1", amount: 1, currency: "EUR", token: "pm_card_visa")
        #expect(driver.adapter.receiptCall(for: card) == nil)
    }

    @Test func aPageGetsWhatTheFormNeeds() {
        let adapter = StripeAdapter(
            key: "sk_test_1", webhookSecrets: [], returnURL: "", publishableKey: "pk_test_1")
        var body: [UInt8] = []
        body.appendJSONObject { adapter.form(from: nil).writeForm(to: &$0) }
        let text = String(decoding: body, as: UTF8.self)
        #expect(text.contains(#""provider":"stripe","publishable_key":"pk_test_1""#))
        #expect(text.contains(#""methods":"automatic""#))
        #expect(text.contains(#""script":"https://js.stripe.com/dahlia/stripe.js""#))
        #expect(text.contains(#""connect-src":["https://api.stripe.com","https://link.com""#))
        let other = adapter.form(from: "http://127.0.0.1:8901")
        #expect(
            other.members.last
                == JSONValue.Member("script", .string("http://127.0.0.1:8901/dahlia/stripe.js")))
        #expect(other.sources.allSatisfy { $0.origins == ["http://127.0.0.1:8901"] })
        let keyless = StripeAdapter(key: "sk_test_1", webhookSecrets: [], returnURL: "")
        #expect(
            keyless.form(from: nil).members == [JSONValue.Member("provider", .string("stripe"))])
    }
}
