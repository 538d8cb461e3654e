import Inventory
import PaymentProtocol
import Primitives

/// How far the calls for one payment have come.
extension PaymentDriver {
    enum State {
        /// The next call is due at this time. → `due`
        case resting(until: MonotonicTime, next: Step)
        /// The call is made once leadership is confirmed. → `calling`, or `resting` if it is not
        case due(Step)
        /// Waits for the provider's answer. → `reported` if it is final, otherwise `resting`
        case calling(ProviderCall.Request)
        /// The final answer is on its way into the log, which ends the conversation. → `resting` if
        /// the payment is still open afterwards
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
        /// The payment that we asked for, with the provider's own id.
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
        /// The step that the buyer has to take, according to the provider's last answer.
        var action: PaymentAction?
        /// How many times in a row the provider has given this answer.
        var actionLooks = 0
        /// The proof that the buyer has brought from the provider's window since the last call.
        @Rare var proof: PaymentProof?
        /// Whether no call about the payment has reached the provider, under any leader.
        var isUnheardOf = false
    }
}

extension ProviderCall.Request {
    var isCancellation: Bool { if case .cancel = self { true } else { false } }

    /// The step that repeats the same request, if the payment has not changed.
    var again: PaymentDriver.Step {
        switch self {
        case .create, .refund: .create
        case .confirm, .cancel: .confirm
        case .fetch: .poll
        }
    }

    /// The step that checks what has happened to the payment.
    var look: PaymentDriver.Step {
        switch self {
        case .create, .confirm, .fetch, .refund: .poll
        case .cancel: .fetch
        }
    }
}
