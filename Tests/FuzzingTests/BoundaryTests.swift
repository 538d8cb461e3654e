import Fuzzing
import Testing

struct BoundaryTests {
    /// A lone node without a payment program refuses every request of these.
    private static let refused = [
        "backup", "killNode", "readPaymentForm", "removeMember", "transferLeadership",
    ]

    @Test(arguments: BoundarySweep.calls) func noBoundaryValueEndsANode(call: String) throws {
        let sweep = try BoundarySweep(of: call, carryingOnAfter: 16)
        #expect(sweep.acceptedCount < sweep.requestCount)
        #expect(
            (sweep.acceptedCount > 0) != Self.refused.contains(call),
            "the call needs a sample that works, in SampleSale+Script.swift")
    }
}
