import HTTPProtocol
package import PaymentProtocol

/// One payment of a rehearsal: what a node asks for, and the results that Holdfast relies on.
package struct Scene: Sendable {
    package enum Step: Sendable {
        case create, fetch, cancel
        /// Looks for the payment without the provider's id.
        case find
        case confirm(String, proof: PaymentProof? = nil)
        /// Confirms as for a buyer's page, with the token that this call makes.
        case pay(OutgoingCall, receiptAddress: String)
        /// The same amount stands for the same refund.
        case refund(Int64)
        /// Looks for the payment's dispute among the events that this call lists.
        case findDispute(OutgoingCall)
    }

    package let name: String
    package let currency: String
    /// Each with its `Finding.summary`. If that begins with `later`, the step may be repeated.
    package let steps: KeyValuePairs<Step, String>

    package static let amount: Int64 = 2_000
    package static let later = "later "
    package static let invalidAddress = "rehearsal@.example.com"

    init(_ name: String, in currency: String = "EUR", _ steps: KeyValuePairs<Step, String>) {
        (self.name, self.currency, self.steps) = (name, currency, steps)
    }
}

extension Finding {
    /// The parts that are the same in every rehearsal.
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
