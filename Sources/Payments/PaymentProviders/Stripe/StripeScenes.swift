extension StripeAdapter {
    /// With the cards of docs.stripe.com/testing.
    package var scenes: [Scene] {
        let (new, paid) = ("requires_confirmation", "succeeded \(Scene.amount)")
        let disputes = get(.listEvents, "/v1/events", ["types[]": "charge.dispute.created"])
        let declines = [
            ("visa_chargeDeclined", "declined"),
            ("visa_chargeDeclinedInsufficientFunds", "insufficient_funds"),
            ("chargeDeclinedExpiredCard", "expired_card"),
            ("chargeDeclinedProcessingError", "try_again"),
        ].map { card, reason in
            Scene(
                "a decline (\(reason)) is final",
                [
                    .create: new, .confirm("pm_card_\(card)"): "declined \(reason)",
                    .confirm("pm_card_visa"): "declined \(reason)",
                ])
        }
        return [
            Scene(
                "a card pays once, although every call is repeated",
                [
                    .create: new, .create: new, .find: new, .confirm("pm_card_visa"): paid,
                    .confirm("pm_card_visa"): paid, .create: paid, .cancel: paid,
                ]),
            Scene("a legacy token pays", [.create: new, .confirm("tok_visa"): paid]),
            Scene(
                "a cancelled payment takes no money",
                [.create: new, .cancel: "cancelled", .confirm("pm_card_visa"): "cancelled"]),
            Scene(
                "a buyer leaves their bank's page",
                [
                    .create: new,
                    .confirm("pm_card_threeDSecure2Required"): "requires_action redirect",
                    .fetch: "requires_action redirect", .cancel: "cancelled",
                ]),
            Scene(
                "each part is refunded once, and no more than was paid",
                [
                    .create: new, .confirm("pm_card_visa"): paid, .refund(500): "succeeded 500",
                    .refund(500): "succeeded 500", .refund(1_600): "problem 422",
                    .refund(1_500): "succeeded 1500",
                ]),
            Scene(
                "a refund takes its time",
                [
                    .create: new, .confirm("pm_card_pendingRefund"): paid,
                    .refund(500): "pending 500", .refund(500): "later succeeded 500",
                ]),
            Scene(
                "a refund bounces",
                [
                    .create: new, .confirm("pm_card_refundFail"): paid,
                    .refund(500): "succeeded 500", .refund(500): "later failed 500",
                ]),
            Scene(
                "a dispute is found, and bars refunds",
                [
                    .create: new, .confirm("pm_card_createDispute"): paid,
                    .findDispute(disputes): "later open \(Scene.amount)",
                    .refund(500): "problem 422",
                ]),
        ] + declines
    }
}
