// The calls that the core asks its host to make to the payment provider, their results, and how a
// result becomes a command for the log.

package import Inventory
package import PaymentProtocol
package import Primitives

/// Identifies a call to the payment provider within one process.
package struct ProviderCallID: Hashable, Comparable, Sendable {
    package var rawValue: UInt64
    package init(_ rawValue: UInt64) { self.rawValue = rawValue }
    package static func < (a: ProviderCallID, b: ProviderCallID) -> Bool {
        a.rawValue < b.rawValue
    }
}

/// A call that the host makes for the core. The idempotency keys that we give the provider are
/// derived from our own ids. So if this leader or a later one repeats a call, it finds the result
/// of the first.
package struct ProviderCall: Sendable {
    /// A request to the provider.
    package indirect enum Request: Sendable {
        /// Idempotent: creates the payment, or finds it in its current state.
        case create(PaymentDetails)
        /// Charges the created payment.
        case confirm(PaymentDetails)
        /// Finds the payment by our id.
        case fetch(PaymentDetails)
        /// Ends the payment, unless it has succeeded.
        case cancel(PaymentDetails)
        case refund(RefundView)
    }
    /// The answer has the same id.
    package var id: ProviderCallID
    /// The history and term in which the call is made. Together with the id, they are unique to
    /// this call. A cluster that is restored from a backup uses the terms after that backup a
    /// second time, but under a new history id.
    package var history = HistoryID.none
    package var term: Term
    package var request: Request
    /// For a `confirm`, the proof that the buyer has brought from the provider's window.
    package var proof: PaymentProof?
    /// For a `create`, whether the same call may also confirm the payment.
    package var confirmsAtOnce = false
    /// For a `refund` of a restored cluster, the payment's refunds that the provider has confirmed.
    package var settledRefunds: [SettledRefund]?
    package init(
        id: ProviderCallID, term: Term = .zero, request: Request, proof: PaymentProof? = nil
    ) {
        self.id = id
        self.term = term
        self.request = request
        self.proof = proof
    }
}

extension RefundTerms {
    package init(_ refund: RefundView, settled: [SettledRefund]? = nil) {
        self.init(
            id: refund.id.text, paymentReference: refund.paymentReference, amount: refund.amount,
            currency: refund.currency, settled: settled)
        paidOut = refund.otherPayouts
    }
}

/// The result of a provider call.
package enum ProviderResult: Sendable {
    /// The current state of the payment with our payment's id.
    case payment(ProviderPayment)
    /// The provider has no such payment.
    case absent
    /// The provider refuses to create this payment, and would refuse again.
    case refused(reason: String, cause: DeclineCause = .requestRefused)
    case refunded(reference: String)
    /// The provider is still working on the refund.
    case refundPending(lacksFunds: Bool)
    /// The provider can't return the money, now or later.
    case refundFailed(reference: String, isDisputed: Bool = false)
    /// The call had no effect, but may succeed if it is repeated: it was never sent, or there are
    /// too many calls.
    case notTaken(reason: String)
    /// There was no answer, or none that can be relied on. The call may or may not have taken
    /// effect.
    case unknown(reason: String)

    /// Whether the provider has answered the request.
    package var isUsable: Bool {
        switch self {
        case .payment, .absent, .refused, .refunded, .refundPending, .refundFailed: true
        case .unknown, .notTaken: false
        }
    }
}

extension ProviderPayment {
    /// Whether this is the payment that we asked for. A payment for another amount or currency is
    /// not, although it has our id. It is never confirmed, and its state says nothing about our
    /// payment, unless it has taken money.
    func matches(_ payment: PaymentDetails) -> Bool {
        amount == payment.amount && currency == payment.currency
    }

    /// Whether this payment took money in addition to what our payment is known to have taken.
    func isSecondCharge(of payment: PaymentDetails) -> Bool {
        status == .succeeded && payment.status == .succeeded && reference != payment.reference
    }
}

extension ObservePayment {
    /// The command that records the provider's answer. Nil while the payment is in progress.
    package init?(payment: PaymentID, found: ProviderPayment) {
        let status: Status
        switch found.status {
        case .requiresConfirmation, .requiresAction, .processing: return nil
        case .succeeded: status = .succeeded
        case .declined: status = .declined
        case .cancelled: status = .cancelled
        }
        self.init(
            payment: payment, status: status, amount: found.amount, currency: found.currency,
            reference: found.reference, refund: payment.refund,
            cause: status == .declined ? DeclineCause(found.reason) : .declined)
    }

    /// The command that declines a payment because the provider doesn't have it.
    static func nothingPaid(
        for payment: PaymentID, _ cause: DeclineCause = .declined
    ) -> ObservePayment {
        ObservePayment(
            payment: payment, status: .declined, amount: 0, currency: "", reference: "",
            refund: payment.refund, cause: cause)
    }

    /// The payment that took money at the provider. Nil if none did.
    var captured: ProviderPayment? {
        guard status == .succeeded else { return nil }
        return ProviderPayment(
            id: payment.text, reference: reference, status: .succeeded, amount: amount,
            currency: currency)
    }
}

extension DeclineCause {
    /// `DeclineCause` and `DeclineReason` have the same raw values. There are two types because
    /// `Inventory` doesn't import `PaymentProtocol`.
    package init(_ reason: DeclineReason?) {
        self = reason.flatMap { DeclineCause(rawValue: $0.rawValue) } ?? .declined
    }
}

extension Dispute {
    /// - Parameter payment: the disputed payment. A dispute in another currency counts as one about
    ///   the full amount.
    init(_ found: ProviderDispute, of payment: PaymentDetails) {
        let status: Status =
            switch found.status {
            case .open: .open
            case .won: .won
            case .lost: .lost
            }
        self.init(
            reference: found.reference, status: status,
            amount: found.currency == payment.currency ? found.amount : payment.amount)
    }
}

extension NodeCore {
    /// Whether this cluster was restored from a backup. The provider may then have made refunds
    /// that this cluster has forgotten.
    var isRestored: Bool { inventory.continuesBackup || configuration.beganWithBackup }
}

extension ProviderCall {
    /// The call for a refund. Nil if the provider shouldn't be asked for it now.
    ///
    /// Suppose that 20 EUR of a payment were refunded after the backup was made. The restored
    /// cluster doesn't know that. So it sends the refunds that it does know with each call, and the
    /// payment program, which talks to the provider, can tell that another 20 EUR have already gone
    /// back. Only a payment's first open refund gets a call. If two ran at once, both could count
    /// the same 20 EUR as their own, or one could take the other for a forgotten refund.
    init?(_ call: ProviderCallID, for id: RefundID, in inventory: Inventory, isRestored: Bool) {
        guard var refund = inventory.refund(id), refund.awaitsProvider else { return nil }
        refund.otherPayouts = inventory.payoutTotal(of: refund.payment)
        self.init(id: call, request: .refund(refund))
        guard isRestored else { return }
        // A planted bug, which only the simulator can switch on.
        if Mutant.earlierRefundsIgnored.isPlanted { return }
        let all = inventory.refunds(ofPayment: refund.payment)
        guard all.first(where: \.awaitsProvider)?.id == id else { return nil }
        let settled = all.filter { $0.status == .confirmed && !$0.isByHand }
        // If the list is too long, none is sent, because any refund that it left out would count as
        // forgotten.
        guard settled.count <= SettledRefund.countMax else { return }
        settledRefunds = settled.map {
            SettledRefund(id: $0.id.text, reference: $0.reference, amount: $0.amount)
        }
    }
}

extension RefundView {
    var awaitsProvider: Bool { status == .due && !isByHand }
}
