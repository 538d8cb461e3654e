import HTTPProtocol
package import PaymentProtocol

/// A test case for `holdfast-payments --rehearse`. It has the requests that a node would make about
/// one payment, each with the result that Holdfast relies on.
///
/// For example, `[.create: "requires_confirmation", .cancel: "cancelled"]` creates a payment,
/// cancels it, and checks both answers.
package struct ProviderTestCase: Sendable {
    package enum Step: Sendable {
        case create, fetch, cancel
        /// Looks for the payment without the provider's id.
        case find
        case confirm(String, proof: PaymentProof? = nil)
        /// Confirms as for a buyer's page, with the token that this call makes.
        case pay(OutgoingCall, receiptAddress: String)
        /// Refunds this amount. Repeating the amount repeats the same refund.
        case refund(Int64)
        /// Looks for the payment's dispute among the events that this call lists.
        case findDispute(OutgoingCall)
    }

    package let name: String
    package let currency: String
    /// Each step, with the expected `Finding.summary`. If that text begins with `laterPrefix`, the
    /// step is repeated until it gives the rest of the text.
    package let steps: KeyValuePairs<Step, String>

    /// The amount of every test payment, in minor units.
    package static let amount: Int64 = 2_000
    package static let laterPrefix = "later "
    package static let invalidAddress = "rehearsal@.example.com"

    init(_ name: String, in currency: String = "EUR", _ steps: KeyValuePairs<Step, String>) {
        self.name = name
        self.currency = currency
        self.steps = steps
    }
}

extension Finding {
    /// The result as text, such as `succeeded 2000`, without the ids that differ in each run.
    package var summary: String {
        switch self {
        case .payment(let payment):
            let amount = payment.status == .succeeded ? "\(payment.amount)" : nil
            let detail = amount ?? payment.reason?.rawValue ?? payment.action?["type"]?.text
            return payment.status.rawValue + (detail.map { " \($0)" } ?? "")
        case .refund(let refund): return "\(refund.status.rawValue) \(refund.amount)"
        case .dispute(let dispute): return "\(dispute.status) \(dispute.amount)"
        case .problem(let problem): return "problem \(problem.status.rawValue)"
        }
    }
}
