// The test cases that `holdfast-payments stripe --rehearse` runs against a Stripe test account.

extension StripeAdapter {
    /// Makes the token that Stripe's form would make for a test card
    /// (docs.stripe.com/api/confirmation_tokens/test_create).
    func testTokenCall(card: String) -> OutgoingCall {
        let path = "/v1/test_helpers/confirmation_tokens"
        return post(.createMethod, path, ["payment_method": "pm_card_\(card)"])
    }

    private func pay(_ card: String, receiptTo address: String = "buyer@example.com")
        -> ProviderTestCase.Step
    {
        .pay(testTokenCall(card: card), receiptAddress: address)
    }

    /// The cards are those of docs.stripe.com/testing.
    package var testCases: [ProviderTestCase] {
        let new = "requires_confirmation"
        let paid = "succeeded \(ProviderTestCase.amount)"
        let disputes = get(.listEvents, "/v1/events", ["types[]": "charge.dispute.created"])
        let declines = [
            ("visa_chargeDeclined", "declined"),
            ("visa_chargeDeclinedInsufficientFunds", "insufficient_funds"),
            ("chargeDeclinedExpiredCard", "expired_card"),
            ("chargeDeclinedProcessingError", "try_again"),
        ].map { card, reason in
            ProviderTestCase(
                "a decline (\(reason)) is final",
                [
                    .create: new, pay(card): "declined \(reason)",
                    pay("visa"): "declined \(reason)",
                ])
        }
        return [
            ProviderTestCase(
                "a card pays once, although every call is repeated",
                [
                    .create: new, .create: new, .find: new, pay("visa"): paid,
                    pay("visa"): paid, .create: paid, .cancel: paid,
                ]),
            ProviderTestCase(
                "a card pays, although the receipt's address is invalid",
                [.create: new, pay("visa", receiptTo: ProviderTestCase.invalidAddress): paid]),
            ProviderTestCase(
                "a payment method pays", [.create: new, .confirm("pm_card_visa"): paid]),
            ProviderTestCase("a legacy token pays", [.create: new, .confirm("tok_visa"): paid]),
            ProviderTestCase(
                "a cancelled payment takes no money",
                [.create: new, .cancel: "cancelled", pay("visa"): "cancelled"]),
            ProviderTestCase(
                "a buyer leaves their bank's page",
                [
                    .create: new,
                    pay("threeDSecure2Required"): "requires_action redirect",
                    .fetch: "requires_action redirect", .cancel: "cancelled",
                ]),
            ProviderTestCase(
                "each part is refunded once, and no more than was paid",
                [
                    .create: new, pay("visa"): paid, .refund(500): "succeeded 500",
                    .refund(500): "succeeded 500", .refund(1_600): "problem 422",
                    .refund(1_500): "succeeded 1500",
                ]),
            ProviderTestCase(
                "a refund takes its time",
                [
                    .create: new, pay("pendingRefund"): paid,
                    .refund(500): "pending 500", .refund(500): "later succeeded 500",
                ]),
            ProviderTestCase(
                "a refund bounces",
                [
                    .create: new, pay("refundFail"): paid,
                    .refund(500): "succeeded 500", .refund(500): "later failed 500",
                ]),
            ProviderTestCase(
                "a dispute is found, and bars refunds",
                [
                    .create: new, pay("createDispute"): paid,
                    .findDispute(disputes): "later open \(ProviderTestCase.amount)",
                    .refund(500): "problem 422",
                ]),
        ] + declines
    }
}
