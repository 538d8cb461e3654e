import PaymentProtocol

extension RazorpayAdapter {
    /// Only Razorpay's window can pay, so no scene takes money.
    package var scenes: [Scene] {
        let open = "requires_action razorpay"
        let forged = PaymentProof(payment: "pay_00000000000000", signature: "00")
        return [
            Scene(
                "an order is made once, and found again", in: "INR",
                [.find: "problem 404", .create: open, .create: open, .find: open, .fetch: open]),
            Scene(
                "an unpaid order is neither captured nor refunded", in: "INR",
                [
                    .create: open, .confirm(""): open, .confirm("", proof: forged): open,
                    .refund(500): "problem 422",
                ]),
            Scene(
                "a cancelled order stays cancelled", in: "INR",
                [
                    .create: open, .cancel: "cancelled", .fetch: "cancelled",
                    .confirm(""): "cancelled",
                ]),
        ]
    }
}
