import HTTPProtocol
import PaymentProtocol
import Primitives
import ProviderStandIns
import StripeDescription
import Testing

@testable import PaymentProviders

/// Refunds at Stripe, and its webhooks.
struct StripeRefundTests {
    private var driver = stripeDriver()

    private func terms(_ id: String, _ reference: String, _ amount: Int64) -> PaymentRequest {
        .refund(
            RefundTerms(id: id, paymentReference: reference, amount: amount, currency: "EUR"))
    }

    @Test mutating func refundsAreMadeOnce() throws {
        let (reference, _) = driver.pay(token: "pm_card_visa")
        let first = driver.ask(terms("ref_1", reference, 1_000)).refund
        #expect(first?.status == .succeeded)
        #expect(first?.id == "ref_1")
        #expect(first?.amount == 1_000)
        // By then the key is forgotten, and a refund that was not reported is requested again.
        driver.now = driver.now + .seconds(3 * 86_400)
        #expect(driver.ask(terms("ref_1", reference, 1_000)).refund == first)
        #expect(driver.ask(terms("ref_2", reference, 3_500)).refund?.status == .succeeded)
        #expect(driver.charges.first?.amountRefunded == 4_500)
        let description = try StripeDescription.ofTheTests()
        #expect(driver.requests.flatMap { description.findings(in: $0) } == [])
    }

    @Test mutating func aPendingRefundSucceedsLaterAndASuccessMayFail() {
        let (late, _) = driver.pay(token: "pm_card_pendingRefund")
        #expect(driver.ask(terms("ref_1", late, 4_500)).refund?.status == .pending)
        let (vain, _) = driver.pay("pay_2", token: "pm_card_refundFail")
        #expect(driver.ask(terms("ref_2", vain, 4_500)).refund?.status == .succeeded)
        driver.now = driver.now + .seconds(10)
        #expect(driver.ask(terms("ref_1", late, 4_500)).refund?.status == .succeeded)
        #expect(driver.ask(terms("ref_2", vain, 4_500)).refund?.status == .failed)
    }

    /// Stripe repeats the error for as long as it keeps the key, whether or not it made the refund.
    @Test(arguments: [Fault.Failure.beforeEffect, .afterEffect])
    func aRefundWhoseKeyKeepsFailingIsMadeOnce(_ failure: Fault.Failure) {
        var driver = stripeDriver(Misbehaviour(nil, nil, nil, .failed(failure)))
        let (reference, _) = driver.pay(token: "pm_card_visa")
        #expect(driver.ask(terms("ref_1", reference, 1_000)).problem == .serviceUnavailable)
        #expect(driver.ask(terms("ref_1", reference, 1_000)).refund?.status == .succeeded)
        #expect(driver.ask(terms("ref_1", reference, 1_000)).refund?.status == .succeeded)
        #expect(driver.charges.first?.amountRefunded == 1_000)
    }

    private mutating func setBalance(_ amount: Int) {
        let request = WebRequest(
            "POST", "/dashboard/balance", body: Array("available=\(amount)".utf8))
        #expect(driver.standIn.respond(to: request, at: driver.now).status == 200)
    }

    @Test mutating func cardRefundWaitsForTheBalance() {
        let (reference, _) = driver.pay(token: "pm_card_visa")
        setBalance(0)
        let waiting = driver.ask(terms("ref_1", reference, 1_000)).refund
        #expect(waiting?.status == .pending && waiting?.lacksFunds == true)
        setBalance(5_000)
        #expect(driver.ask(terms("ref_1", reference, 1_000)).refund?.status == .succeeded)
        #expect(driver.charges.first?.amountRefunded == 1_000)
    }

    @Test(arguments: [("pm_blik", "app"), ("pm_oxxo", "redirect")])
    mutating func everyMethodTellsTheBuyerWhatToDo(token: String, type: String) {
        let (reference, confirmed) = driver.pay(token: token)
        #expect(confirmed.payment?.action?["type"]?.text == type)
        let url = confirmed.payment?.action?["url"]?.text
        #expect(url == (type == "app" ? nil : "http://provider/act/\(reference)"))
    }

    /// Stripe repeats its rejection for a day. The refund is made once the shop has the money, with
    /// a call for each rejection.
    @Test mutating func aRejectedRefundIsMadeOnceThereIsMoney() {
        let (reference, _) = driver.pay(token: "pm_link")
        setBalance(0)
        for pause in [0, 300, 600, 1_200, 2_400, 3_600] {
            driver.now = driver.now + .seconds(Int64(pause))
            #expect(driver.ask(terms("ref_1", reference, 1_000)).problem == .paymentRequired)
            #expect(driver.rejection?.code == "balance_insufficient")
        }
        setBalance(5_000)
        driver.now = driver.now + .seconds(3_600)
        let before = driver.requests.count
        #expect(driver.ask(terms("ref_1", reference, 1_000)).refund?.status == .succeeded)
        #expect(driver.requests.count - before == 8)
        #expect(driver.charges.first?.amountRefunded == 1_000)
    }

    /// Stripe may take seconds to make a refund. Another program that requests it meanwhile doesn't
    /// find it yet, so only the shared key prevents a second refund.
    @Test(arguments: [1, 600, 3_600] as [Int64])
    mutating func twoProgramsMakeARefundUnderOneKey(seconds: Int64) {
        let (reference, _) = driver.pay(token: "pm_link")
        setBalance(0)
        let half = terms("ref_1", reference, 1_000)
        for _ in 1...2 { #expect(driver.ask(half).problem == .paymentRequired) }
        setBalance(5_000)
        var other = driver
        other.now = other.now + .seconds(seconds)
        #expect(driver.ask(half).refund?.status == .succeeded)
        #expect(other.ask(half).refund?.status == .succeeded)
        let key = driver.requests.last?.headers["Idempotency-Key"]
        #expect(key == "ref_1:refund:2")
        #expect(other.requests.last?.headers["Idempotency-Key"] == key)
    }

    /// Somebody refunded in Stripe's dashboard first, so a person must decide what is still due.
    @Test mutating func refundsMadeByHandNeedAReview() {
        let (reference, _) = driver.pay(token: "pm_card_visa")
        for amount in [1_500, 3_000] {
            var byHand = WebRequest(
                "POST", "/v1/refunds",
                body: Array("payment_intent=\(reference)&amount=\(amount)".utf8))
            byHand.headers = [
                "authorization": "Bearer sk_test_1",
                "content-type": "application/x-www-form-urlencoded",
            ]
            #expect(driver.standIn.respond(to: byHand, at: driver.now).status == 200)
            let asked = driver.ask(terms("ref_1", reference, 4_500))
            #expect(asked.problem == .unprocessableContent)
        }
    }

    // MARK: webhooks

    @Test mutating func stripesWebhooksReportTheCurrentState() {
        let (paid, _) = driver.pay(token: "pm_card_visa")
        let (declined, _) = driver.pay("pay_2", token: "pm_card_chargeDeclined")
        _ = driver.ask(terms("ref_1", paid, 4_500))
        var reported: Set<PaymentEvent> = []
        for webhook in driver.standIn.takeWebhooks(at: driver.now) {
            if let event = driver.read(webhook) { reported.insert(event) }
        }
        let payments = reported.compactMap { event -> [String]? in
            guard case .payment(let payment) = event else { return nil }
            return [payment.id, payment.reference, payment.status.rawValue]
        }
        #expect(Set(payments) == [["pay_1", paid, "succeeded"], ["pay_2", declined, "declined"]])
        #expect(
            reported.contains { event in
                if case .refund(let refund, _, _) = event { return refund.id == "ref_1" }
                return false
            })
    }

    @Test mutating func stripesDisputesAreReportedWithTheirPayment() throws {
        let (reference, _) = driver.pay(token: "pm_card_createDispute")
        driver.now = driver.now + .seconds(5)
        let opened = try #require(driver.standIn.takeWebhooks(at: driver.now).last)
        guard case .dispute(let dispute)? = driver.read(opened) else {
            Issue.record("a dispute was not told")
            return
        }
        #expect(dispute.payment == "pay_1")
        #expect(dispute.paymentReference == reference)
        #expect(dispute.status == .open)
        #expect(dispute.amount == 4_500)
        #expect(dispute.currency == "EUR")
        let request = WebRequest(
            "POST", "/v1/disputes/\(dispute.reference)",
            headers: ["authorization": "Bearer sk_test_1"],
            body: Array("evidence[uncategorized_text]=winning_evidence".utf8))
        #expect(driver.standIn.respond(to: request, at: driver.now).status == 200)
        // The first webhook arrives late, and reports the state at that time.
        for webhook in driver.standIn.takeWebhooks(at: driver.now) + [opened] {
            guard case .dispute(let dispute)? = driver.read(webhook) else {
                Issue.record("a dispute's end was not told")
                return
            }
            #expect(dispute.status == .won)
        }
        #expect(driver.requests.allSatisfy { !$0.target.hasPrefix("/v1/payment_intents?") })
    }

    @Test(arguments: [
        (["resolution"], [ProviderDispute.Status.lost]), (["block"], [.won]),
        (["losing_evidence", "winning_evidence"], [.lost, .won]),
    ])
    mutating func stripesDisputeIsLostWhileTheBuyerHasTheMoney(
        evidence: [String], ends: [ProviderDispute.Status]
    ) throws {
        func news() -> [ProviderDispute] {
            driver.standIn.takeWebhooks(at: driver.now).compactMap {
                if case .dispute(let dispute)? = driver.read($0) { dispute } else { nil }
            }
        }
        _ = driver.pay(token: "pm_card_createDispute")
        driver.now = driver.now + .seconds(5)
        let dispute = try #require(news().last)
        for (text, end) in zip(evidence, ends) {
            let request = WebRequest(
                "POST", "/v1/disputes/\(dispute.reference)",
                headers: ["authorization": "Bearer sk_test_1"],
                body: Array("evidence[uncategorized_text]=\(text)".utf8))
            #expect(driver.standIn.respond(to: request, at: driver.now).status == 200)
            let reported = news()
            #expect(reported.map(\.status) == [end])
        }
    }

    @Test mutating func onlyStripesWebhooksAreRead() throws {
        _ = driver.pay(token: "pm_card_visa")
        let webhook = try #require(driver.standIn.takeWebhooks(at: driver.now).last)
        func isForged(_ body: [UInt8], _ headers: WebHeaders, after span: Milliseconds) -> Bool {
            let reading = driver.adapter.read(webhook: body, headers, at: driver.now + span)
            if case .forged = reading { return true }
            return false
        }
        #expect(!isForged(webhook.body, webhook.headers, after: .seconds(299)))
        #expect(isForged(webhook.body, webhook.headers, after: .seconds(302)))
        #expect(isForged(webhook.body + [32], webhook.headers, after: .zero))
        #expect(isForged(webhook.body, [:], after: .zero))
        let other = StripeAdapter(
            key: "sk_live_1", webhookSecrets: [[1], Array("whsec_1".utf8)], returnURL: "")
        // One of several secrets is enough, but this account is in live mode.
        guard case .irrelevant = other.read(webhook: webhook.body, webhook.headers, at: driver.now)
        else {
            Issue.record("a sandbox's event was taken for a real one")
            return
        }
    }

    @Test mutating func theReviewFindsUndeliveredEvents() throws {
        let (reference, _) = driver.pay(token: "pm_card_visa")
        for webhook in driver.standIn.takeWebhooks(at: driver.now) {
            driver.standIn.recordWebhookResponse(503, to: webhook, at: driver.now)
        }
        let since = WallTime(driver.now.rawValue - driver.adapter.reviewSpan.rawValue)
        let call = driver.adapter.reviewCall(since: since, at: driver.now, page: nil)
        #expect(try StripeDescription.ofTheTests().findings(in: call.request) == [])
        let answer = driver.standIn.respond(to: call.request, at: driver.now)
        let page = try #require(driver.adapter.reviewPage(answer, page: nil, at: driver.now))
        #expect(page.next == nil)
        let found = page.items.map { driver.hold($0.conversation).payment?.reference }
        #expect(found == [reference])
    }
}
