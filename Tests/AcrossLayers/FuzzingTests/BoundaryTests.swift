import Foundation
import Fuzzing
import Testing

struct BoundaryTests {
    /// A single node without a payment program refuses every request to these calls.
    private static let refused = [
        "backup", "killNode", "readLog", "readPaymentForm", "removeMember", "transferLeadership",
    ]

    /// `scripts/test --release` sends every request.
    private static let step = getenv("HOLDFAST_THOROUGH") == nil ? 6 : 1

    @Test(arguments: BoundarySweep.calls) func noBoundaryValueCrashesANode(call: String) throws {
        let sweep = try BoundarySweep(of: call, carryingOnAfter: 16, sendingOneIn: Self.step)
        #expect(sweep.acceptedCount < sweep.requestCount)
        #expect(
            (sweep.acceptedCount > 0) != Self.refused.contains(call),
            "the call needs a sample that works, in SampleSale+Script.swift")
    }
}
