import HTTPProtocol
import PaymentProtocol
import PaymentProviders
import Primitives

// Stripe allows 500 reads for each payment on average, and 10,000 a month in any case
// (docs.stripe.com/rate-limits). Nodes ask as often as they like, so some of their reads are
// answered here.

extension ProviderPayment {
    /// How long to cache the provider's status of an open payment. Webhooks report its end, so
    /// lookups become rare. A payment that takes days costs a few hundred.
    /// - Parameter age: how long the payment has had this status.
    func cacheDuration(age: Milliseconds) -> Milliseconds {
        switch status {
        case .processing: Milliseconds(age.rawValue / 20)
        // Buyers who have acted don't want to wait.
        case .requiresAction: Milliseconds(max(0, age.rawValue - 900_000) / 10)
        case .requiresConfirmation, .succeeded, .declined, .cancelled: .zero
        }
    }
}

/// Refunds that the provider has refused, or keeps until it has money. Each is asked for after
/// five minutes, then after longer pauses, up to an hour.
///
/// Providers keep a balance for each currency. If it is too low for one refund, it is too low for
/// larger ones. Smaller ones are still tried, but their results imply nothing about the larger
/// ones.
struct RefundPauses {
    private struct Pause {
        var endsAt: MonotonicTime
        let span: Milliseconds
        let finding: Finding
        /// Whether a refund is probing the balance right now.
        var isTried = false
        /// The smallest refund that was refused.
        var amount: Int64 = 0
    }

    /// By our id of the refund.
    private var pauses: [String: Pause] = [:]
    /// While the shop's balance is too low, by currency.
    private var lowBalances: [String: Pause] = [:]

    private static let spanMin = Milliseconds.seconds(300)
    private static let spanMax = Milliseconds.seconds(3_600)
    private static let countMax = 10_000

    /// The provider's last answer, if it is too soon to ask again.
    mutating func finding(of refund: RefundTerms, at now: MonotonicTime) -> Finding? {
        if let pause = pauses[refund.id], now < pause.endsAt { return pause.finding }
        guard let low = lowBalances[refund.currency], refund.amount >= low.amount else {
            return nil
        }
        if now < low.endsAt { return low.finding }
        // This refund probes the balance for all of them.
        lowBalances[refund.currency]?.isTried = true
        lowBalances[refund.currency]?.endsAt = now + Self.spanMin
        return nil
    }

    mutating func note(_ finding: Finding, of refund: RefundTerms, at now: MonotonicTime) {
        let low = lowBalances[refund.currency]
        if case .refund(let made) = finding, made.lacksFunds {
            return pause(refund, finding, at: now)
        }
        guard case .problem(let problem) = finding else {
            if let low, refund.amount >= low.amount { lowBalances[refund.currency] = nil }
            pauses[refund.id] = nil
            return
        }
        if problem.status == .paymentRequired {
            // Refunds that were in flight at the first refusal don't count as new attempts.
            if let low, !low.isTried, now < low.endsAt {
                lowBalances[refund.currency]?.amount = min(low.amount, refund.amount)
                return
            }
            lowBalances[refund.currency] = Self.next(low, finding, at: now)
            lowBalances[refund.currency]?.amount = refund.amount
        } else if problem.status == .unprocessableContent {
            pause(refund, finding, at: now)
        }
    }

    private mutating func pause(_ refund: RefundTerms, _ finding: Finding, at now: MonotonicTime) {
        if pauses.count >= Self.countMax { pauses = [:] }
        pauses[refund.id] = Self.next(pauses[refund.id], finding, at: now)
    }

    private static func next(
        _ last: Pause?, _ finding: Finding, at now: MonotonicTime
    ) -> Pause {
        let span = last.map { min(spanMax, Milliseconds($0.span.rawValue * 2)) } ?? spanMin
        return Pause(endsAt: now + span, span: span, finding: finding)
    }
}

/// The addresses that buyers typed into the provider's form, by the form's token, until they pay.
struct ReceiptAddresses {
    private var addresses: [String: String] = [:]
    /// The tokens whose addresses are being fetched.
    var pending: Set<String> = []
    /// More than the conversations that can be under way.
    private static let countMax = 16_384

    mutating func add(_ address: String, for token: String) {
        if addresses.count >= Self.countMax { addresses = [:] }
        addresses[token] = address
    }

    subscript(token: String) -> String? { addresses[token] }

    mutating func remove(_ token: String) { addresses[token] = nil }
}
