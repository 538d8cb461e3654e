import Testing

@testable import PaymentProviders

struct UnitsTests {
    @Test(arguments: [
        ("EUR", 4_500, 4_500), ("JPY", 4_500, 4_500), ("ISK", 45, 4_500), ("UGX", 45, 4_500),
        ("MGA", 4_500, 45), ("mga", 4_500, 45), ("KWD", 4_500, 4_500),
    ])
    func stripesAmountsFollowATable(currency: String, ours: Int64, theirs: Int64) {
        #expect(MinorUnits.stripe.toProvider(ours, currency) == theirs)
        #expect(MinorUnits.stripe.fromProvider(theirs, currency) == ours)
    }

    /// A webhook may contain any number.
    @Test func anAbsurdAmountSaturates() {
        #expect(MinorUnits.stripe.fromProvider(9_000_000_000_000_000_000, "MGA") == .max)
    }

    @Test func anUnrepresentableAmountIsNotRounded() {
        #expect(MinorUnits.stripe.toProvider(4_501, "MGA") == nil)
        #expect(MinorUnits.stripe.toProvider(4_501, "KWD") == nil)
        #expect(MinorUnits.razorpay.toProvider(4_501, "OMR") == nil)
    }
}
