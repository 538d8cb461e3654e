import Testing

@testable import PaymentProviders

struct UnitsTests {
    @Test(arguments: [
        ("EUR", 4_500, 4_500), ("JPY", 4_500, 4_500), ("ISK", 45, 4_500), ("UGX", 45, 4_500),
        ("MGA", 4_500, 45), ("mga", 4_500, 45), ("KWD", 4_500, 4_500),
    ])
    func stripesAmountsFollowATable(currency: String, ours: Int64, theirs: Int64) {
        #expect(MinorUnits.stripe.sent(ours, currency) == theirs)
        #expect(MinorUnits.stripe.received(theirs, currency) == ours)
    }

    /// A webhook may contain any number.
    @Test func anAbsurdAmountSaturates() {
        #expect(MinorUnits.stripe.received(9_000_000_000_000_000_000, "MGA") == .max)
    }

    @Test func anUnrepresentableAmountIsNotRounded() {
        #expect(MinorUnits.stripe.sent(4_501, "MGA") == nil)
        #expect(MinorUnits.stripe.sent(4_501, "KWD") == nil)
        #expect(MinorUnits.razorpay.sent(4_501, "OMR") == nil)
    }
}
