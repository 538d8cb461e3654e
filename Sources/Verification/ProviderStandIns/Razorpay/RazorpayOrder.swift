import HTTPProtocol
import Primitives

/// An order, which a buyer may try to pay any number of times (razorpay.com/docs/api/orders).
struct RazorpayOrder: Identifiable, Hashable, Sendable {
    let id: String
    let amount: Int64
    let currency: String
    let receipt: String?
    var notes: [Metadatum]
    /// Whether the shop must capture an authorised payment itself.
    let capturesManually: Bool
    /// A payment that isn't captured within this time is returned.
    let captureTimeout: Milliseconds
    let createdAt: WallTime
    var attempts: Int64 = 0
    /// The payment that was captured.
    var payment: String?

    var status: String {
        payment != nil ? "paid" : attempts > 0 ? "attempted" : "created"
    }

    /// The entity as it appears in responses and events.
    var json: JSONFragment { json(payments: nil) }

    /// - Parameter payments: all payment attempts, for lists that include them.
    func json(payments: JSONFragment?) -> JSONFragment {
        var bytes: [UInt8] = []
        bytes.appendJSONObject { order in
            order.field("id", id)
            order.field("entity", "order")
            order.field("amount", amount)
            order.field("amount_paid", payment == nil ? 0 : amount)
            order.field("amount_due", payment == nil ? amount : 0)
            order.field("currency", currency)
            order.field("receipt", receipt)
            order.field("status", status)
            order.field("attempts", attempts)
            notes.writeNotes(to: &order)
            order.field("created_at", createdAt.rawValue / 1_000)
            if let payments { order.field("payments", payments) }
        }
        return JSONFragment(bytes)
    }
}
