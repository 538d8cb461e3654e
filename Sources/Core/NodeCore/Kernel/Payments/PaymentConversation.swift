// What `PaymentDriver` remembers about one open payment. The series of calls to the provider for
// one payment is called a conversation. Usually it has two steps, create and confirm. If an answer
// is lost, the driver pauses and then polls to find out what has happened.

import Inventory
import PaymentProtocol
import Primitives

extension PaymentDriver {
    enum State {
        /// The next call is made at this time, when the state becomes `due`.
        case resting(until: MonotonicTime, next: Step)
        /// The call waits until a quorum has confirmed that this node still leads, because a
        /// deposed leader must not move money. The state then becomes `calling`, or else `resting`
        /// again.
        case due(Step)
        /// Waits for the provider's answer. A final answer leads to `reported`, any other to
        /// `resting`.
        case calling(ProviderCall.Request)
        /// The final answer is on its way into the log, which ends the conversation. If the payment
        /// is still open afterwards, the state returns to `resting`.
        case reported(next: Step)
    }

    /// The next step of a conversation. After its deadline, a payment is no longer confirmed. The
    /// driver then cancels and fetches it in turn until the provider's answer is final.
    enum Step {
        /// Create the payment, or find it if it exists.
        case create
        /// Confirm the payment, or cancel it after its deadline.
        case confirm
        /// Fetch the payment, or cancel it after its deadline.
        case poll
        /// Fetch the payment that has just been cancelled.
        case fetch
    }

    /// The provider's last answer about the payment with our id.
    enum Finding: Equatable {
        case nothing
        /// The provider refused to create the payment, and has not shown one since.
        case refusal(DeclineCause)
        /// The provider has the payment as we asked for it. `reference` is the provider's own id
        /// for it.
        case asked(reference: String)
        /// A payment for another amount or currency.
        indirect case mismatch(ProviderPayment)

        var reference: String {
            switch self {
            case .nothing, .refusal: ""
            case .asked(let reference): reference
            case .mismatch(let payment): payment.reference
            }
        }
    }

    struct Conversation {
        var state: State
        var finding = Finding.nothing
        /// Consecutive calls without a usable answer.
        var failures = 0
        /// What the buyer has to do, such as confirming the payment with their bank, according to
        /// the provider's last answer.
        var action: PaymentAction?
        /// How many times in a row the provider has said that the buyer has to act.
        var actionPolls = 0
        /// The proof that the buyer has brought from the provider's window since the last call.
        @Rare var proof: PaymentProof?
        /// Whether it is certain that no call about the payment has reached the provider, under any
        /// leader. If so, nothing can have been charged.
        var isUnknownToProvider = false
    }
}

extension ProviderCall.Request {
    var isCancellation: Bool { if case .cancel = self { true } else { false } }

    /// The step that repeats this request. For `cancel` that is `confirm`, which cancels a payment
    /// that is past its deadline. Refunds have no conversation, so their step is never used.
    var retryStep: PaymentDriver.Step {
        switch self {
        case .create, .refund: .create
        case .confirm, .cancel: .confirm
        case .fetch: .poll
        }
    }

    /// The step that checks what has happened to the payment. After `cancel` it is `fetch`, because
    /// `poll` would only cancel again.
    var checkStep: PaymentDriver.Step {
        switch self {
        case .create, .confirm, .fetch, .refund: .poll
        case .cancel: .fetch
        }
    }
}

/// Limits how many payments are retried while the provider doesn't answer any calls. Otherwise,
/// each of thousands of open payments would be retried every other second. That would take the
/// leader's time, and the connections of buyers who start to pay now. After the provider's first
/// answer, there is no limit.
struct RetryLimit: Sendable {
    /// Consecutive calls without an answer, for any payments.
    private var failures = 0
    private var windowEndsAt = MonotonicTime.zero
    private var remaining = 0

    private static let failuresMin = 64
    private static let retriesMax = 4
    private static let window = Milliseconds(100)
    /// How long a payment waits if it may not be retried now.
    static let pause = Milliseconds(1_000)

    mutating func record(_ result: ProviderResult) {
        failures = result.isUsable ? 0 : failures + 1
    }

    /// Counts a payment's retry.
    /// - Returns: false if no retry is left for now.
    mutating func takeRetry(at now: MonotonicTime) -> Bool {
        guard failures >= Self.failuresMin else { return true }
        if windowEndsAt <= now {
            windowEndsAt = now + Self.window
            remaining = Self.retriesMax
        }
        guard remaining > 0 else { return false }
        remaining -= 1
        return true
    }
}
