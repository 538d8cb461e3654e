import HTTPProtocol
import PaymentProtocol
import Primitives
import ProviderStandIns
import Testing

@testable import PaymentProviders

/// Payments at Razorpay, where the buyer pays first, as nodes see them.
struct RazorpayTests {
    private var driver = razorpayDriver()

    private let terms = PaymentTerms(
        id: "pay_1", amount: 450_000, currency: "INR", token: "",
        beganAt: WallTime(1_800_000_000_000))

    private mutating func order() throws -> String {
        try #require(driver.ask(.create(terms)).payment?.reference)
    }

    @Test mutating func aNewOrderHasWhatTheCheckoutWindowNeeds() throws {
        let made = try #require(driver.ask(.create(terms)).payment)
        #expect(made.status == .requiresAction)
        #expect(made.id == "pay_1")
        #expect(made.reference.hasPrefix("order_"))
        #expect(
            made.action
                == .object([
                    JSONValue.Member("type", .string("razorpay")),
                    JSONValue.Member("key_id", .string("rzp_test_1")),
                    JSONValue.Member("provider_order_id", .string(made.reference)),
                    JSONValue.Member("amount", .integer(450_000)),
                    JSONValue.Member("currency", .string("INR")),
                ]))
        #expect(driver.ask(.create(terms)).payment == made)
        #expect(driver.calls.count { $0 == "POST orders" } == 1)
    }

    @Test(arguments: [true, false])
    mutating func confirmingCapturesTheBuyersPayment(hasProof: Bool) throws {
        let order = try order()
        let proof = payAtRazorpay(&driver.standIn, order: order, at: driver.now)
        #expect(driver.charges.isEmpty)
        let lookup = PaymentRequest.fetch(id: "pay_1", reference: order)
        #expect(driver.ask(lookup).status == .requiresConfirmation)
        let confirmation = PaymentConfirmation(
            reference: order, id: "pay_1", proof: hasProof ? proof : nil)
        for _ in 1...2 { #expect(driver.ask(.confirm(confirmation)).status == .succeeded) }
        #expect(driver.charges.map(\.amount) == [450_000])
        #expect(driver.ask(.cancel(id: "pay_1", reference: order)).status == .succeeded)
    }

    /// The shop gets the order's amount, so nodes must be told that amount.
    @Test(arguments: [#","discount":50000"#, #","fee":9000"#])
    mutating func anOfferOrAFeeChangesNothingForTheShop(more: String) throws {
        let order = try order()
        _ = payAtRazorpay(&driver.standIn, order: order, "success", more, at: driver.now)
        let paid = driver.ask(.confirm(PaymentConfirmation(reference: order, id: "pay_1"))).payment
        #expect(paid?.status == .succeeded)
        #expect(paid?.amount == 450_000)
        let refund = driver.ask(refund("ref_0000001", order, 450_000)).refund
        #expect(refund?.amount == 450_000)
    }

    /// Somebody else's proof, or a forged one, neither takes money nor ends the payment.
    @Test mutating func aWrongProofHasNoEffect() throws {
        let order = try order()
        let proof = try #require(payAtRazorpay(&driver.standIn, order: order, at: driver.now))
        for signature in ["", "zz", String(proof.signature.reversed())] {
            let wrong = PaymentConfirmation(
                reference: order, id: "pay_1",
                proof: PaymentProof(payment: proof.payment, signature: signature))
            #expect(driver.ask(.confirm(wrong)).status == .requiresConfirmation)
        }
        #expect(driver.charges.isEmpty)
    }

    @Test mutating func aCancelledPaymentIsNeverCaptured() throws {
        let order = try order()
        #expect(driver.ask(.cancel(id: "pay_1", reference: order)).status == .cancelled)
        let proof = payAtRazorpay(&driver.standIn, order: order, at: driver.now)
        let late = PaymentConfirmation(reference: order, id: "pay_1", proof: proof)
        #expect(driver.ask(.confirm(late)).status == .cancelled)
        #expect(driver.ask(.fetch(id: "pay_1", reference: nil)).status == .cancelled)
        #expect(driver.ask(.create(terms)).status == .cancelled)
        #expect(driver.charges.isEmpty)
    }

    /// `failed` is not final: the bank may still approve, or the buyer may try again.
    @Test mutating func aLatePaymentCanBeConfirmed() throws {
        let order = try order()
        #expect(payAtRazorpay(&driver.standIn, order: order, "late", at: driver.now) == nil)
        #expect(driver.ask(.fetch(id: "pay_1", reference: order)).status == .requiresAction)
        driver.now = driver.now + .seconds(10)
        let reported = driver.standIn.takeWebhooks(at: driver.now).compactMap { driver.read($0) }
        #expect(reported.count == 1)
        guard case .payment(let payment)? = reported.first else {
            Issue.record("the first event is no payment")
            return
        }
        #expect(payment.id == "pay_1")
        #expect(payment.status == .requiresConfirmation)
    }

    /// Orders have no idempotency keys.
    @Test(arguments: [Fault.answerLost, .failed(.afterEffect), .failed(.stillInFlight)])
    func anOrderWhoseAnswerIsLostIsFound(fault: Fault) {
        var driver = razorpayDriver(Misbehaviour(nil, fault))
        #expect(driver.ask(.create(terms)).status == .requiresAction)
        #expect(driver.calls.count { $0 == "POST orders" } == 1)
    }

    @Test mutating func termsThatRazorpayNeverAcceptsAreRefused() {
        let tooLittle = PaymentTerms(id: "pay_2", amount: 99, currency: "INR", token: "")
        #expect(driver.ask(.create(tooLittle)).problem == .unprocessableContent)
        #expect(driver.ask(.fetch(id: "pay_2", reference: nil)).problem == .notFound)
    }

    // MARK: refunds and webhooks

    private mutating func paid() throws -> String {
        let order = try order()
        _ = payAtRazorpay(&driver.standIn, order: order, at: driver.now)
        #expect(
            driver.ask(.confirm(PaymentConfirmation(reference: order, id: "pay_1"))).status
                == .succeeded)
        return order
    }

    private func refund(_ id: String, _ order: String, _ amount: Int64) -> PaymentRequest {
        .refund(RefundTerms(id: id, paymentReference: order, amount: amount, currency: "INR"))
    }

    @Test mutating func refundsAreMadeOnceAndSucceedLater() throws {
        let order = try paid()
        #expect(driver.ask(refund("ref_0000001", order, 50_000)).refund?.status == .pending)
        driver.now = driver.now + .seconds(2 * 86_400)
        let again = driver.ask(refund("ref_0000001", order, 50_000)).refund
        #expect(again?.status == .succeeded)
        #expect(again?.paymentReference == order)
        #expect(driver.ask(refund("ref_0000002", order, 400_000)).refund?.status == .pending)
        #expect(driver.charges.map(\.amountRefunded) == [450_000])
    }

    @Test mutating func lowBalanceIsNoFinalRefusal() throws {
        let order = try paid()
        for (balance, problem) in [(0, HTTPStatus.paymentRequired), (50_000, nil)] {
            let request = WebRequest(
                "POST", "/dashboard/balance", body: Array("available=\(balance)".utf8))
            _ = driver.standIn.respond(to: request, at: driver.now)
            #expect(driver.ask(refund("ref_0000001", order, 50_000)).problem == problem)
        }
        #expect(driver.charges.map(\.amountRefunded) == [50_000])
    }

    /// The forgotten refund has paid for another one, and a part of this one.
    @Test mutating func restoredClustersRefundTopsUpAForgottenOne() throws {
        let order = try paid()
        let lost = try #require(driver.ask(refund("ref_0000001", order, 50_000)).refund)
        let other = SettledRefund(id: "ref_0000002", reference: lost.reference, amount: 30_000)
        let terms = RefundTerms(
            id: lost.id, paymentReference: order, amount: 50_000, currency: "INR", settled: [other])
        for status: ProviderRefund.Status in [.pending, .succeeded, .succeeded] {
            driver.now = driver.now + .seconds(2 * 86_400)
            let made = driver.ask(.refund(terms)).refund
            #expect(made?.status == status && made?.amount == 50_000)
            #expect(driver.charges.map(\.amountRefunded) == [80_000])
        }
    }

    /// The seats of an order are cancelled one by one, and the buyer had a discount. Once
    /// everything they paid is refunded, the last refund counts as made too.
    @Test mutating func refundsStopAtWhatTheBuyerPaid() throws {
        let order = try order()
        let offer = #","discount":50000"#
        _ = payAtRazorpay(&driver.standIn, order: order, "success", offer, at: driver.now)
        _ = driver.ask(.confirm(PaymentConfirmation(reference: order, id: "pay_1")))
        for number in 1...3 {
            let terms = refund("ref_000000\(number)", order, number == 3 ? 50_000 : 200_000)
            _ = driver.ask(terms)
            driver.now = driver.now + .seconds(2 * 86_400)
            let made = driver.ask(terms).refund
            #expect(made?.status == .succeeded)
            #expect(made?.id == "ref_000000\(number)")
        }
        #expect(driver.charges.map(\.amountRefunded) == [400_000])
    }

    /// Nodes identify a refund by its id and the order's amount, whatever the buyer paid.
    @Test(arguments: ["", #","discount":50000"#])
    mutating func razorpaysWebhooksReportTheCurrentState(offer: String) throws {
        let order = try order()
        _ = payAtRazorpay(&driver.standIn, order: order, "success", offer, at: driver.now)
        _ = driver.ask(.confirm(PaymentConfirmation(reference: order, id: "pay_1")))
        _ = driver.ask(refund("ref_0000001", order, 450_000))
        driver.now = driver.now + .seconds(10)
        let webhooks = driver.standIn.takeWebhooks(at: driver.now)
        let reported = webhooks.compactMap { driver.read($0) }
        #expect(reported.count == webhooks.count)
        for event in reported {
            switch event {
            case .payment(let payment):
                #expect(payment.status == .succeeded)
                #expect(payment.id == "pay_1")
            case .refund(let refund, _, _):
                #expect(refund.id == "ref_0000001")
                #expect(refund.amount == 450_000)
                #expect(refund.status == .succeeded)
            case .dispute: Issue.record("nobody disputes this payment")
            }
        }
        let webhook = try #require(webhooks.first)
        guard
            case .forged = driver.adapter.read(
                webhook: webhook.body + [32], webhook.headers, at: driver.now)
        else {
            Issue.record("a changed webhook was taken")
            return
        }
    }

    @Test(arguments: [
        ("won", [ProviderDispute.Status.won]), ("lost", [.lost]), ("closed", [.won]),
        ("lost won", [.lost, .won]), ("lost closed", [.lost, .lost]),
    ])
    mutating func razorpaysDisputesAreReportedWithTheirPayment(
        statusName: String, ends: [ProviderDispute.Status]
    ) throws {
        let order = try order()
        let more = #","dispute":"\#(statusName)""#
        _ = payAtRazorpay(&driver.standIn, order: order, "success", more, at: driver.now)
        _ = driver.ask(.confirm(PaymentConfirmation(reference: order, id: "pay_1")))
        var reported: [ProviderDispute] = []
        for _ in 0...ends.count {
            driver.now = driver.now + .seconds(5)
            for webhook in driver.standIn.takeWebhooks(at: driver.now) {
                if case .dispute(let dispute)? = driver.read(webhook) { reported.append(dispute) }
            }
        }
        #expect(reported.map(\.status) == [.open] + ends)
        #expect(reported.allSatisfy { $0.payment == "pay_1" && $0.paymentReference == order })
        #expect(reported.allSatisfy { $0.amount == 450_000 && $0.currency == "INR" })
    }

    @Test mutating func theReviewFindsPaidOrders() throws {
        let order = try paid()
        let since = WallTime(driver.now.rawValue - driver.adapter.reviewSpan.rawValue)
        let call = driver.adapter.reviewCall(since: since, at: driver.now, page: nil)
        let answer = driver.standIn.respond(to: call.request, at: driver.now)
        let page = try #require(driver.adapter.reviewPage(answer, page: nil, at: driver.now))
        #expect(page.items.map { driver.hold($0.conversation).payment?.reference } == [order])
        #expect(page.items.map { driver.hold($0.conversation).status } == [.succeeded])
    }
}
