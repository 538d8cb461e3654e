import HTTPProtocol
import Primitives

/// A refund (docs.stripe.com/refunds).
struct StripeRefund: Identifiable, Hashable, Sendable {
    enum State: String, Hashable, Sendable {
        /// → succeeded
        case pending
        /// → failed
        case succeeded
        /// The money is back with the shop.
        case failed
    }

    let id: String
    let intent: String
    let charge: String?
    let amount: Int64
    let currency: String
    let metadata: [Metadatum]
    let reason: String?
    let createdAt: WallTime
    var state: State
    /// Whether it waits for the shop's balance.
    var lacksFunds = false
    var failureReason = "lost_or_stolen_card"

    /// The object as it appears in responses and events.
    var json: JSONFragment {
        var bytes: [UInt8] = []
        bytes.appendJSONObject { object in
            object.field("id", id)
            object.field("object", "refund")
            object.field("status", state.rawValue)
            object.field("amount", amount)
            object.field("currency", currency)
            object.field("payment_intent", intent)
            object.field("charge", charge)
            object.field("created", createdAt.rawValue / 1_000)
            object.field("reason", reason)
            if state == .failed { object.field("failure_reason", failureReason) }
            if state == .pending {
                object.field("pending_reason", lacksFunds ? "insufficient_funds" : "processing")
            }
            metadata.writeMetadata(to: &object)
        }
        return JSONFragment(bytes)
    }
}
