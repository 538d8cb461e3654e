import PaymentProtocol
import Primitives
import ProviderStandIns
import Testing

@testable import PaymentProviders

/// Thousands of seeds. At the end, every payment has at most one charge, and everything that nodes
/// were told about it is true.
struct ChanceTests {
    private static let seeds: UInt64 = 1_000
    private static let jobs: UInt64 = 4

    /// Runs every fourth seed. Each status in `ends` must have been reported to a node.
    private func check<Account>(
        _ job: UInt64, ends: Set<ProviderPayment.Status>, _ make: (UInt64) -> ChanceRun<Account>,
        sourceLocation: SourceLocation = #_sourceLocation
    ) {
        var seen: Set<ProviderPayment.Status> = []
        for seed in stride(from: job, to: Self.seeds, by: Int(Self.jobs)) {
            var run = make(seed)
            run.run()
            seen.formUnion(run.ends)
            guard run.violations.isEmpty else {
                Issue.record("seed \(seed): \(run.violations)", sourceLocation: sourceLocation)
                return
            }
        }
        #expect(seen == ends, sourceLocation: sourceLocation)
    }

    @Test(arguments: 0..<jobs) func stripeChargesAtMostOnceUnderRandomFaults(job: UInt64) {
        check(job, ends: [.succeeded, .declined, .cancelled]) { seed in
            ChanceRun(
                seed: seed,
                StripeAdapter(
                    key: "sk_test_1", webhookSecrets: [Array("whsec_1".utf8)],
                    returnURL: "https://shop.example/back"),
                StripeStandIn(
                    key: "sk_test_1", webhookSecrets: WebhookSecrets("whsec_1"),
                    misbehaviour: Misbehaviour(seed: seed), limits: StripeLimits.unlimited),
                tokens: [
                    "pm_card_visa", "tok_visa", "ctoken_visa", "pm_card_chargeDeclined",
                    "pm_card_slow", "ctoken_threeDSecure2Required", "pm_card_refundFail",
                    "pm_card_threeDSecureRequiredChargeDeclined", "pm_card_pendingRefund",
                ], currency: "EUR"
            ) { standIn, payment, random, now in
                let outcome = random.next(below: 4) == 0 ? "?outcome=failure" : ""
                _ = standIn.respond(
                    to: WebRequest("GET", "/act/\(payment.reference)\(outcome)"), at: now)
                return nil
            }
        }
    }

    @Test(arguments: 0..<jobs) func razorpayChargesAtMostOnceUnderRandomFaults(job: UInt64) {
        check(job, ends: [.succeeded, .cancelled]) { seed in
            ChanceRun(
                seed: seed,
                RazorpayAdapter(
                    keyID: "rzp_test_1", keySecret: "s3cret",
                    webhookSecrets: [Array("hook".utf8)]),
                RazorpayStandIn(
                    key: "rzp_test_1:s3cret", webhookSecrets: WebhookSecrets("hook"),
                    misbehaviour: Misbehaviour(seed: seed)),
                tokens: [""], currency: "INR"
            ) { standIn, payment, random, now in
                let outcomes = ["success", "success", "failure", "late"]
                return payAtRazorpay(
                    &standIn, order: payment.reference,
                    outcomes[random.next(in: 0...outcomes.count - 1)], at: now)
            }
        }
    }
}
