import HTTPProtocol
import PaymentProtocol
import PaymentProviders
import Primitives
import ProviderStandIns
import Testing

/// A provider refuses a field that the payment doesn't need.
struct OptionalFieldTests {
    private var driver = stripeDriver()

    private func create(_ name: String = "Lear", reference: String = "7") -> PaymentRequest {
        .create(
            PaymentTerms(
                id: "pay_1", amount: 4_500, currency: "INR", token: "",
                beganAt: WallTime(1_800_000_000_000),
                purpose: PaymentPurpose(
                    description: name, order: "ord_1", event: "evt_1", reference: reference)))
    }

    @Test(arguments: ["ctoken_visa", "pm_card_visa", "tok_visa"], [badAddress, ""])
    mutating func aCardPaysAlthoughTheReceiptsAddressIsRefused(token: String, address: String) {
        let confirmation = PaymentConfirmation(
            reference: driver.ask(create()).payment?.reference ?? "", id: "pay_1", token: token,
            receiptAddress: address)
        #expect(driver.ask(.confirm(confirmation)).status == .succeeded)
        #expect(driver.rejection?.parameter == "receipt_email")
        #expect(driver.charges.map(\.id) == ["pay_1"])
    }

    @Test(arguments: 1..<8) mutating func onlyTheRefusedFieldsAreLeftOut(bits: Int) throws {
        let isBad = [1, 2, 4].map { bits & $0 != 0 }
        let adapter = StripeAdapter(
            key: "sk_test_1", webhookSecrets: [], returnURL: "https://a",
            statementSuffix: isBad[2] ? "*" : "LEAR")
        driver = ProviderDriver(adapter, driver.standIn)
        let request = create(
            isBad[0] ? tooLongText : "Lear", reference: isBad[1] ? tooLongText : "7")
        let made = try #require(driver.ask(request).payment)
        let form = try FormTree(driver.requests.last?.body[...]).value
        let sent = [
            form["description"], form["metadata"]?["reference"],
            form["statement_descriptor_suffix"],
        ]
        #expect(sent.map { $0 == nil } == isBad)
        #expect(made.id == "pay_1")
        #expect(driver.ask(request).payment == made)
        #expect(driver.ask(create("Renamed")).payment == made)
    }

    @Test(arguments: ["", "metadata", "statement_descriptor"])
    func aVagueRefusalLeavesOutEverythingOptionalButNeverOurID(parameter: String) throws {
        let error = #"{"error":{"type":"invalid_request_error","param":"\#(parameter)"}}"#
        var conversation = driver.adapter.conversation(for: create(), key: "", at: driver.now)
        var step = conversation.begin()
        var form = JSONValue.null
        while case .call(let call) = step {
            form = try FormTree(call.request.body[...]).value
            #expect(form["metadata"]?["holdfast_attempt"]?.text == "pay_1")
            #expect(call.request.headers["Idempotency-Key"] == "pay_1:create")
            step = conversation.takeResponse(WebResponse(400, body: Array(error.utf8)))
        }
        #expect(form["description"] == nil && form["metadata"]?["order_id"] == nil)
    }

    @Test mutating func aRefusedNewNameDoesNotHideAPaymentThatHasTakenMoney() {
        let (reference, _) = driver.pay(token: "pm_card_visa", currency: "INR")
        let found = driver.ask(create(tooLongText)).payment
        #expect(found?.reference == reference && found?.status == .succeeded)
    }

    @Test mutating func aPaymentIsNotGivenUpWhileAnotherProgramMayStillChargeIt() {
        var other = driver.adapter.conversation(
            for: create(reference: tooLongText), key: "", at: driver.now)
        if case .call(let call) = other.begin() {
            _ = driver.standIn.respond(to: call.request, at: driver.now)
        }
        #expect(driver.ask(create()).problem == .serviceUnavailable)
        driver.now = driver.now + .seconds(30)
        #expect(driver.ask(create()).problem == .paymentRequired)
    }

    @Test func razorpayGetsAnOrderAlthoughItsNotesAreRefused() throws {
        var driver = razorpayDriver()
        let made = try #require(driver.ask(create(reference: tooLongText)).payment)
        #expect(made.id == "pay_1" && driver.rejection?.parameter == "notes")
        #expect(driver.ask(create()).payment == made)
    }
}
