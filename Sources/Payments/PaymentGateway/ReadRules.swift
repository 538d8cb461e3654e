import HTTPProtocol
import PaymentProtocol
import PaymentProviders
import Primitives

// Rules that save calls to the provider: how long an answer is cached, and how long a refused
// refund waits.
//
// Stripe allows 500 reads for each payment on average, and 10,000 a month in any case
// (docs.stripe.com/rate-limits). Nodes ask as often as they like, so the gateway answers some of
// their requests from memory.

extension ProviderPayment {
    /// How long to cache the provider's status of an open payment. Webhooks report its end, so
    /// lookups can become rarer as it gets older. For example, a payment that has been processing
    /// for 20 minutes is cached for one minute. A payment that takes days costs a few hundred
    /// lookups.
    /// - Parameter age: how long the payment has had this status.
    func cacheDuration(age: Milliseconds) -> Milliseconds {
        switch status {
        case .processing: Milliseconds(age.rawValue / 20)
        // Not cached for the first 15 minutes, because buyers who have acted don't want to wait.
        case .requiresAction: Milliseconds(max(0, age.rawValue - 900_000) / 10)
        case .requiresConfirmation, .succeeded, .declined, .cancelled: .zero
        }
    }
}

/// Delays the retries of refunds that the provider has refused, or keeps pending until the shop's
/// balance is topped up. Each is retried after five minutes, then after longer pauses, up to an
/// hour.
///
/// Providers keep a balance for each currency. If it is too low for one refund, it is too low for
/// larger ones. Smaller ones are still tried, but their results imply nothing about the larger
/// ones.
struct RefundPauses {
    private struct Pause {
        var endsAt: MonotonicTime
        let span: Milliseconds
        /// The provider's last answer, which is repeated during the pause.
        let finding: Finding
        /// Whether a refund is probing the balance right now.
        var isProbing = false
        /// The smallest refund that was refused.
        var amount: Int64 = 0
    }

    /// The pauses of single refunds, by our id.
    private var pauses: [String: Pause] = [:]
    /// The pauses of all large refunds while the shop's balance is too low, by currency.
    private var lowBalances: [String: Pause] = [:]

    private static let spanMin = Milliseconds.seconds(300)
    private static let spanMax = Milliseconds.seconds(3_600)
    private static let countMax = 10_000

    /// The provider's last answer, if it is too soon to ask again.
    mutating func cachedResult(of refund: RefundTerms, at now: MonotonicTime) -> Finding? {
        if let pause = pauses[refund.pauseKey], now < pause.endsAt { return pause.finding }
        guard let low = lowBalances[refund.currency], refund.amount >= low.amount else {
            return nil
        }
        if now < low.endsAt { return low.finding }
        // Let this refund through to probe the balance. The others keep waiting.
        lowBalances[refund.currency]?.isProbing = true
        lowBalances[refund.currency]?.endsAt = now + Self.spanMin
        return nil
    }

    /// Records the provider's answer to a refund, which begins, extends or ends a pause.
    mutating func record(_ finding: Finding, of refund: RefundTerms, at now: MonotonicTime) {
        let low = lowBalances[refund.currency]
        // The provider has accepted the refund, but keeps it pending for lack of money.
        if case .refund(let made) = finding, made.lacksFunds {
            return pause(refund, finding, at: now)
        }
        guard case .problem(let problem) = finding else {
            // This refund wasn't refused. If it is as large as the refused one, the balance has
            // recovered.
            if let low, refund.amount >= low.amount { lowBalances[refund.currency] = nil }
            pauses[refund.pauseKey] = nil
            return
        }
        // 402 means that the balance is too low. 422 means that only this refund was refused.
        if problem.status == .paymentRequired {
            // Refunds that were in flight at the first refusal don't lengthen the pause. Only the
            // refusal of a probe does.
            if let low, !low.isProbing, now < low.endsAt {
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
        pauses[refund.pauseKey] = Self.next(pauses[refund.pauseKey], finding, at: now)
    }

    /// The pause that follows `last`, which is twice as long, up to `spanMax`.
    private static func next(
        _ last: Pause?, _ finding: Finding, at now: MonotonicTime
    ) -> Pause {
        let span = last.map { min(spanMax, Milliseconds($0.span.rawValue * 2)) } ?? spanMin
        return Pause(endsAt: now + span, span: span, finding: finding)
    }
}

/// The email addresses that buyers typed into the provider's form, by the form's token. Each is
/// kept until its payment is confirmed.
struct ReceiptAddresses {
    private var addresses: [String: String] = [:]
    /// The tokens whose addresses are being fetched.
    var pending: Set<String> = []
    /// The most addresses to keep. It exceeds the number of conversations that can run at once.
    private static let countMax = 16_384

    mutating func add(_ address: String, for token: String) {
        if addresses.count >= Self.countMax { addresses = [:] }
        addresses[token] = address
    }

    subscript(token: String) -> String? { addresses[token] }

    mutating func remove(_ token: String) { addresses[token] = nil }
}

extension RefundTerms {
    /// A refusal may no longer hold once a person's refund is recorded, so that ends its pause.
    fileprivate var pauseKey: String { "\(id) \(paidOut)" }
}
