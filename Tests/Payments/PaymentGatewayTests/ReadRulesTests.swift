import HTTPProtocol
import HTTPConnections
import PaymentProtocol
import PaymentProviders
import Primitives
import SystemIO
import TestSupport
import Testing

@testable import PaymentGateway

/// Stripe allows 10,000 reads a month in any case, and 500 for each payment
/// (docs.stripe.com/rate-limits).
struct ReadRulesTests {
    /// A program for each of the fixture's two nodes may be running while nobody uses them.
    @Test func anIdleProgramRarelyReads() throws {
        let clock = ManualClock()
        let loop = try makeLoop(.manual(clock))
        let provider = try StubServer(loop: loop) { _ in .json(.ok, #"{"data":[]}"#) }
        let fixture = try GatewayFixture(provider: provider.address, loop: loop)
        let end = clock.now.monotonic + .seconds(86_400)
        while clock.now.monotonic < end {
            fixture.gateway.iterate(waitingAtMost: .zero)
            clock.advance(by: fixture.gateway.runner.count > 0 ? Milliseconds(1) : .seconds(20))
        }
        #expect(provider.requests.count > 90)
        #expect(provider.requests.count * 30 * 2 < 10_000)
    }

    /// The call for the form needs no key, so its success says nothing about the key.
    @Test func aRefusedKeyIsTriedAgainSoonEvenRightAfterASuccess() throws {
        let clock = ManualClock()
        let loop = try makeLoop(.manual(clock))
        let provider = try StubServer(loop: loop) {
            .json($0.head.fields.text("authorization") == nil ? .ok : .unauthorized, "{}")
        }
        let fixture = try GatewayFixture(provider: provider.address, loop: loop)
        clock.advance(by: .seconds(2))
        #expect(try fixture.call(.get, "/v1/form").status == 200)
        for pause in [4, 6] as [Int64] {
            clock.advance(by: .seconds(pause))
            fixture.gateway.iterate(waitingAtMost: .zero)
            try fixture.iterate { fixture.gateway.runner.count == 0 }
        }
        #expect(provider.requests.count == 3)
    }

    /// No webhook has been accepted for days. Each review continues where the last one ended.
    @Test func theNextReviewReportsWhatTheLastOneLeft() throws {
        let clock = ManualClock()
        let loop = try makeLoop(.manual(clock))
        let provider = try StubServer(loop: loop) { request in
            let number = 1 + (request.path.split(separator: "_").last.flatMap { Int($0) } ?? 0)
            return .json(
                .ok,
                #"{"has_more":\#(number < 25),"data":[{"id":"evt_\#(number)","livemode":false,"#
                    + #""type":"payment_intent.succeeded","data":{"object":{"id":"pi_\#(number)","#
                    + #""object":"payment_intent","status":"succeeded","amount":4500,"#
                    + #""amount_received":4500,"#
                    + #""currency":"eur","metadata":{"holdfast_attempt":"pay_\#(number)"}}}}]}"#)
        }
        let fixture = try GatewayFixture(provider: provider.address, loop: loop)
        for (pause, count) in [(5, 20), (60, 25)] as [(Int64, Int)] {
            clock.advance(by: .seconds(pause))
            try fixture.iterate {
                clock.advance(by: Milliseconds(10))
                let reported = fixture.nodes.flatMap(\.requests).map {
                    $0.json?["data"]?["attempt_id"]
                }
                return Set(reported.compactMap { $0?.text }).count == count
            }
        }
        #expect(provider.requests.count == 45)
    }

    private func terms(
        _ id: String, _ amount: Int64 = 4_500, _ currency: String = "EUR"
    ) -> RefundTerms {
        RefundTerms(id: id, paymentReference: "pi", amount: amount, currency: currency)
    }

    /// Nodes request each refund every four minutes. One attempt finds the answer for all of them.
    @Test func refundsAreRarelyRetriedWhileTheBalanceIsLow() {
        var pauses = RefundPauses()
        let problem = ProviderProblem(.paymentRequired, "balance_insufficient")
        var now = MonotonicTime.zero
        var tries = 0
        for _ in 0..<360 {
            now = now + .seconds(240)
            for refund in [terms("ref_1"), terms("ref_2"), terms("ref_3")] {
                // Safe to skip: `tries` is checked below.
                guard pauses.problem(of: refund, at: now) == nil else { continue }
                tries += 1
                pauses.record(.problem(problem), of: refund, at: now)
            }
        }
        // Each try is two reads, and up to three calls that write.
        #expect((20...30).contains(tries))
        now = now + .seconds(3_600)
        #expect(pauses.problem(of: terms("ref_1"), at: now) == nil)
        #expect(pauses.problem(of: terms("ref_2"), at: now) == problem)
        let made = ProviderRefund(id: "ref_1", reference: "re_1", paymentReference: "", amount: 1)
        pauses.record(.refund(made), of: terms("ref_1"), at: now)
        #expect(pauses.problem(of: terms("ref_2"), at: now) == nil)
    }

    /// The balance is 500 euros. Dollars have a separate balance.
    @Test func aLowBalanceDelaysOnlyRefundsThatItCannotPay() {
        var pauses = RefundPauses()
        let problem = ProviderProblem(.paymentRequired, "balance_insufficient")
        let large = terms("ref_1", 90_000)
        pauses.record(.problem(problem), of: large, at: .zero)
        #expect(pauses.problem(of: large, at: .zero) == problem)
        #expect(pauses.problem(of: terms("ref_2", 90_000, "USD"), at: .zero) == nil)
        let small = terms("ref_3", 20_000)
        #expect(pauses.problem(of: small, at: .zero) == nil)
        let made = ProviderRefund(
            id: "ref_3", reference: "re_3", paymentReference: "pi", amount: 20_000)
        pauses.record(.refund(made), of: small, at: .zero)
        #expect(pauses.problem(of: large, at: .zero) == problem)
        // Now 300 are left.
        pauses.record(.problem(problem), of: terms("ref_4", 40_000), at: .zero)
        #expect(pauses.problem(of: terms("ref_5", 40_000), at: .zero) == problem)
        #expect(pauses.problem(of: terms("ref_6", 30_000), at: .zero) == nil)
        // After a while, any waiting refund may probe what can be paid.
        let later = MonotonicTime.zero + .seconds(300)
        #expect(pauses.problem(of: large, at: later) == nil)
        pauses.record(.problem(problem), of: large, at: later)
        #expect(pauses.problem(of: terms("ref_5", 40_000), at: later) == nil)
    }

    @Test func refundThatWaitsForMoneyIsRarelyRead() {
        var pauses = RefundPauses()
        var waiting = ProviderRefund(
            id: "ref_1", reference: "re_1", paymentReference: "", amount: 1)
        waiting.lacksFunds = true
        var reads = 0
        for step in 0..<360 {
            let now = MonotonicTime.zero + .seconds(240 * Int64(step))
            // Safe to skip: `reads` is checked below.
            guard pauses.cachedResult(of: terms("ref_1"), at: now) == nil else { continue }
            reads += 1
            pauses.record(.refund(waiting), of: terms("ref_1"), at: now)
        }
        #expect((20...30).contains(reads))
        #expect(pauses.cachedResult(of: terms("ref_2"), at: .zero) == nil)
    }

    /// Several are in flight when the first one is refused.
    @Test func refundsRefusedTogetherCountAsOne() {
        var pauses = RefundPauses()
        let problem = ProviderProblem(.paymentRequired, "balance_insufficient")
        for number in 1...16 {
            pauses.record(.problem(problem), of: terms("ref_\(number)"), at: .zero)
        }
        #expect(pauses.problem(of: terms("ref_1"), at: .zero + .seconds(299)) == problem)
        #expect(pauses.problem(of: terms("ref_1"), at: .zero + .seconds(300)) == nil)
    }

    /// A problem with one refund doesn't delay the others.
    @Test func aRefusedRefundWaitsAlone() {
        var pauses = RefundPauses()
        let problem = ProviderProblem(.unprocessableContent, "charge_disputed")
        pauses.record(.problem(problem), of: terms("ref_1"), at: .zero)
        #expect(pauses.problem(of: terms("ref_1"), at: .zero + .seconds(299)) == problem)
        #expect(pauses.problem(of: terms("ref_2"), at: .zero) == nil)
        #expect(pauses.problem(of: terms("ref_1"), at: .zero + .seconds(300)) == nil)
    }

    /// A node polls every second, but a bank transfer takes days.
    @Test func aProcessingPaymentIsRarelyFetched() {
        var recent = RecentPayments()
        let payment = ProviderPayment(
            id: "pay_1", reference: "pi_1", status: .processing, amount: 4_500, currency: "EUR")
        var now = MonotonicTime.zero
        var lookups = 0
        for _ in 0..<3 * 86_400 {
            now = now + .seconds(1)
            // Safe to skip: `lookups` is checked below.
            guard recent.freshPayment("pi_1", at: now) == nil else { continue }
            lookups += 1
            recent.record(payment, at: now)
        }
        #expect((50...250).contains(lookups))
    }
}

extension RefundPauses {
    fileprivate mutating func problem(of refund: RefundTerms, at now: MonotonicTime)
        -> ProviderProblem?
    {
        if case .problem(let problem)? = cachedResult(of: refund, at: now) { problem } else { nil }
    }
}
