import HTTPProtocol
import Primitives

/// An event in our test double of Stripe, with a snapshot of its object
/// (docs.stripe.com/api/events).
struct StripeEvent: Identifiable, Hashable, Sendable {
    enum Kind: String, Hashable, Sendable {
        case intentCreated = "payment_intent.created"
        case intentSucceeded = "payment_intent.succeeded"
        case intentFailed = "payment_intent.payment_failed"
        case intentCanceled = "payment_intent.canceled"
        case intentProcessing = "payment_intent.processing"
        case intentRequiresAction = "payment_intent.requires_action"
        case refundCreated = "refund.created"
        case refundUpdated = "refund.updated"
        case refundFailed = "refund.failed"
        case disputeCreated = "charge.dispute.created"
        case disputeUpdated = "charge.dispute.updated"
        case disputeClosed = "charge.dispute.closed"
        case disputeReinstated = "charge.dispute.funds_reinstated"
        case sessionCompleted = "checkout.session.completed"
        case sessionPaidLater = "checkout.session.async_payment_succeeded"
        case sessionFailedLater = "checkout.session.async_payment_failed"
        case sessionExpired = "checkout.session.expired"

        /// Whether the shop's endpoint subscribes to this kind of event.
        var isSubscribed: Bool {
            switch self {
            case .intentCreated: false
            case .intentSucceeded, .intentFailed, .intentCanceled, .intentProcessing,
                .intentRequiresAction, .refundCreated, .refundUpdated, .refundFailed,
                .disputeCreated, .disputeUpdated, .disputeClosed, .disputeReinstated,
                .sessionCompleted, .sessionPaidLater, .sessionFailedLater, .sessionExpired:
                true
            }
        }
    }

    /// The request that caused the event.
    struct Cause: Hashable, Sendable {
        var request: String
        var key: String?
    }

    let id: String
    let kind: Kind
    let createdAt: WallTime
    let isLive: Bool
    let object: JSONFragment
    /// Nil if a timer caused the event.
    let cause: Cause?
    /// Whether the shop's endpoint has yet to acknowledge the event.
    var isPending: Bool

    /// The event as it appears in lists and webhooks.
    var json: JSONFragment {
        var bytes: [UInt8] = []
        bytes.appendJSONObject { event in
            event.field("id", id)
            event.field("object", "event")
            event.field("type", kind.rawValue)
            // An event has its endpoint's version, whichever version the request had.
            event.field("api_version", StripeLibrary.version)
            event.field("created", createdAt.rawValue / 1_000)
            event.field("livemode", isLive)
            event.field("pending_webhooks", isPending ? 1 : 0)
            event.object("data") { $0.field("object", object) }
            event.object("request") { request in
                request.field("id", cause?.request)
                request.field("idempotency_key", cause?.key)
            }
        }
        return JSONFragment(bytes)
    }
}
