import HTTPProtocol
import PaymentProtocol
import Primitives
import ProviderStandIns
import StripeDescription
import Testing

@testable import PaymentProviders

/// Payments at Stripe, as nodes see them.
struct StripePaymentTests {
    private var driver = stripeDriver()

    private let terms = PaymentTerms(
        id: "pay_1", amount: 4_500, currency: "EUR", token: "pm_card_visa",
        beganAt: WallTime(1_800_000_000_000))

    @Test(arguments: ["pm_card_visa", "ctoken_visa", "tok_visa"])
    mutating func aPaymentIsMadeAndConfirmed(token: String) throws {
        let (reference, confirmed) = driver.pay(token: token)
        #expect(
            confirmed.payment
                == ProviderPayment(
                    id: "pay_1", reference: reference, status: .succeeded, amount: 4_500,
                    currency: "EUR"))
        let method = token == "tok_visa" ? ["POST payment_methods"] : []
        #expect(driver.calls == ["POST payment_intents"] + method + ["POST confirm"])
        let description = try StripeDescription.ofTheTests()
        #expect(driver.requests.flatMap { description.findings(in: $0) } == [])
        #expect(
            driver.requests.allSatisfy { $0.headers["stripe-version"] == StripeAdapter.version })
    }

    /// A repeated create replays the original response, so it is followed by a fetch.
    @Test mutating func aRepeatedCreateShowsTheCurrentState() {
        let (reference, _) = driver.pay(token: "pm_card_visa")
        let again = driver.ask(.create(terms))
        #expect(again.payment?.reference == reference)
        #expect(again.status == .succeeded)
    }

    @Test(arguments: ["pm_card_visa_chargeDeclined", "tok_chargeDeclinedExpiredCard", "pm_unheard"])
    mutating func aDeclineIsFinal(token: String) {
        let (reference, confirmed) = driver.pay(token: token)
        #expect(confirmed.status == .declined)
        // A confirm that was still in flight, with a card that would pay now.
        let late = PaymentConfirmation(reference: reference, id: "pay_1", token: "pm_card_visa")
        #expect(driver.ask(.confirm(late)).status == .declined)
        #expect(driver.ask(.fetch(id: "pay_1", reference: reference)).status == .declined)
        #expect(driver.charges.isEmpty)
    }

    @Test mutating func replayedFailureToMakeAMethodCancelsThePayment() throws {
        let confirmation = PaymentConfirmation(reference: "pi_1", id: "pay_1", token: "tok_visa")
        var conversation = driver.adapter.conversation(
            for: .confirm(confirmation), key: "k", at: driver.now)
        _ = conversation.begin()
        var failure = WebResponse(500)
        failure.headers["Idempotent-Replayed"] = "true"
        var target: String?
        if case .call(let call) = conversation.takeResponse(failure) {
            target = call.request.target
        }
        #expect(target == "/v1/payment_intents/pi_1/cancel")
    }

    @Test mutating func aBuyerWhoMustAuthenticateGetsThePage() throws {
        let (reference, confirmed) = driver.pay(token: "ctoken_threeDSecure2Required")
        #expect(confirmed.status == .requiresAction)
        #expect(confirmed.payment?.action?["type"]?.text == "redirect")
        #expect(confirmed.payment?.action?["url"]?.text == "http://provider/act/\(reference)")
        let again = PaymentConfirmation(reference: reference, id: "pay_1")
        #expect(driver.ask(.confirm(again)).payment == confirmed.payment)
        _ = driver.standIn.respond(to: WebRequest("GET", "/act/\(reference)"), at: driver.now)
        // The money moves without another confirm, and an extra confirm does no harm.
        let lookup = PaymentRequest.fetch(id: "pay_1", reference: reference)
        #expect(driver.ask(lookup).status == .succeeded)
        #expect(driver.ask(.confirm(again)).status == .succeeded)
        #expect(driver.charges.count == 1)
        let description = try StripeDescription.ofTheTests()
        #expect(driver.requests.flatMap { description.findings(in: $0) } == [])
    }

    /// The first answer was lost, and the node retries with a token that is now spent.
    @Test mutating func aRefusedRetryDoesNotEndTheBuyersAuthentication() {
        let (reference, confirmed) = driver.pay(token: "ctoken_threeDSecure2Required")
        let again = PaymentConfirmation(reference: reference, id: "pay_1", token: "ctoken_spent")
        #expect(driver.ask(.confirm(again)).payment == confirmed.payment)
    }

    @Test mutating func aRedirectMethodRequiresAnAction() {
        let (reference, confirmed) = driver.pay(token: "ctoken_ideal")
        #expect(confirmed.payment?.action?["type"]?.text == "redirect")
        _ = driver.standIn.respond(to: WebRequest("GET", "/act/\(reference)"), at: driver.now)
        #expect(driver.ask(.fetch(id: "pay_1", reference: reference)).status == .succeeded)
    }

    /// An earlier version of the program made the payment, so only the secret key can charge it.
    @Test mutating func aPaymentThatWaitsForASecondConfirmGetsIt() throws {
        let body =
            "amount=4500&currency=eur&payment_method_types[]=card&confirmation_method=manual"
            + "&metadata[holdfast_attempt]=pay_1&confirm=true&return_url=https://a"
            + "&payment_method=pm_card_threeDSecure2Required"
        let made = driver.standIn.respond(
            to: WebRequest(
                "POST", "/v1/payment_intents", headers: ["authorization": "Bearer sk_test_1"],
                body: Array(body.utf8)), at: driver.now)
        let reference = try #require(try JSONValue(parsing: made.body)["id"]?.text)
        _ = driver.standIn.respond(to: WebRequest("GET", "/act/\(reference)"), at: driver.now)
        let lookup = PaymentRequest.fetch(id: "pay_1", reference: reference)
        #expect(driver.ask(lookup).status == .requiresConfirmation)
        let again = PaymentConfirmation(reference: reference, id: "pay_1")
        #expect(driver.ask(.confirm(again)).status == .succeeded)
    }

    @Test mutating func aBuyerWhoFailsToAuthenticateIsDeclined() {
        let (reference, _) = driver.pay(token: "pm_card_threeDSecure2Required")
        _ = driver.standIn.respond(
            to: WebRequest("GET", "/act/\(reference)?outcome=failure"), at: driver.now)
        let found = driver.ask(.fetch(id: "pay_1", reference: reference)).payment
        #expect(found?.status == .declined)
        #expect(found?.reason == .authenticationFailed)
    }

    @Test mutating func aSlowPaymentIsProcessing() {
        let (reference, confirmed) = driver.pay(token: "pm_card_slow")
        #expect(confirmed.status == .processing)
        driver.now = driver.now + .seconds(10)
        #expect(driver.ask(.fetch(id: "pay_1", reference: reference)).status == .succeeded)
    }

    @Test mutating func cancelAndSuccessHaveOneWinner() throws {
        let made = try #require(driver.ask(.create(terms)).payment)
        let cancel = PaymentRequest.cancel(id: "pay_1", reference: made.reference)
        #expect(driver.ask(cancel).status == .cancelled)
        #expect(driver.ask(cancel).status == .cancelled)
        let confirmation = PaymentConfirmation(
            reference: made.reference, id: "pay_1", token: "pm_card_visa")
        #expect(driver.ask(.confirm(confirmation)).status == .cancelled)
        let (paid, _) = driver.pay("pay_2", token: "pm_card_visa")
        #expect(driver.ask(.cancel(id: "pay_2", reference: paid)).status == .succeeded)
    }

    @Test mutating func termsThatStripeNeverAcceptsAreRefused() {
        let tooLittle = PaymentTerms(id: "pay_2", amount: 1, currency: "EUR", token: "pm_card_visa")
        #expect(driver.ask(.create(tooLittle)).problem == .unprocessableContent)
        let noWord = PaymentTerms(id: "pay_3", amount: 1_001, currency: "KWD", token: "x")
        #expect(driver.ask(.create(noWord)).problem == .unprocessableContent)
        #expect(driver.ask(.fetch(id: "pay_2", reference: nil)).problem == .notFound)
    }

    /// Stripe forgets the key after a day, and would then make another payment.
    @Test(arguments: [true, false])
    mutating func anOldPaymentIsLookedForAndNeverMadeAgain(wasMade: Bool) {
        if wasMade { _ = driver.pay(token: "pm_card_visa") }
        driver.now = driver.now + .seconds(30 * 3_600)
        let again = driver.ask(.create(terms))
        if wasMade {
            #expect(again.status == .succeeded)
        } else {
            #expect(again.problem == .paymentRequired)
        }
        #expect(driver.calls.count { $0 == "POST payment_intents" } == (wasMade ? 1 : 0))
    }

    @Test mutating func aPaymentWhoseIDWasLostIsFoundAmongTheNewest() {
        let (reference, _) = driver.pay(token: "pm_card_visa")
        let found = driver.ask(.fetch(id: "pay_1", reference: nil))
        #expect(found.payment?.reference == reference)
        #expect(found.status == .succeeded)
    }

    /// The second answer under the key is the same, so there is no payment and never will be.
    @Test func aCreateThatFailedPermanentlyIsRefused() {
        var driver = stripeDriver(Misbehaviour(.failed(.beforeEffect)))
        #expect(driver.ask(.create(terms)).problem == .serviceUnavailable)
        #expect(driver.ask(.create(terms)).problem == .paymentRequired)
    }

    @Test(arguments: [
        Fault.answerLost, .requestLost, .refused(.conflict), .refused(.tooManyRequests),
        .failed(.afterEffect),
    ])
    func aConfirmSucceedsOnceDespiteAFault(fault: Fault) {
        var driver = stripeDriver(Misbehaviour(nil, fault))
        #expect(driver.pay(token: "pm_card_visa").1.status == .succeeded)
        #expect(driver.charges.count == 1)
    }

    @Test func aWrongKeyIsAGatewayErrorAndIsNotRevealed() {
        var driver = ProviderDriver(
            StripeAdapter(key: "sk_test_2", webhookSecrets: [], returnURL: ""),
            StripeStandIn(key: "sk_test_1", webhookSecrets: WebhookSecrets("x")))
        let finding = driver.ask(.create(terms))
        #expect(finding.problem == .badGateway)
        #expect(!"\(finding)".contains("sk_test"))
    }

    @Test mutating func amountsFollowStripesOwnUnits() {
        let (_, krona) = driver.pay("pay_4", token: "pm_card_visa", amount: 2_500, currency: "ISK")
        #expect(krona.payment?.amount == 2_500)
        #expect(driver.charges.last?.amount == 250_000)
        let (_, ariary) = driver.pay(
            "pay_5", token: "pm_card_visa", amount: 900_000, currency: "MGA")
        #expect(ariary.payment?.amount == 900_000)
        #expect(driver.charges.last?.amount == 9_000)
    }
}
