import HTTPProtocol
import Primitives

// The orders, payments and refunds in our test double of Razorpay. An arrow in a state's comment
// names the states that can follow.

/// A buyer's attempt to pay an order (razorpay.com/docs/payments/payments).
struct RazorpayPayment: Identifiable, Hashable, Sendable {
    enum State: Hashable, Sendable {
        /// → authorized, if the bank authorizes it late
        case failed
        /// The buyer has paid, but the shop hasn't captured the money. → captured, returned
        case authorized
        case captured
        /// The shop didn't capture the money, so it was returned automatically.
        case returned
    }

    let id: String
    let order: String
    let amount: Int64
    let currency: String
    let createdAt: WallTime
    /// Whether its refunds fail after a delay.
    let failsRefunds: Bool
    /// The result of the dispute that follows the capture, or nil if there is no dispute.
    let disputeEnd: String?
    var state: State
    /// The amount that the shop has refunded.
    var refunded: Int64 = 0

    var status: String {
        switch state {
        case .failed: "failed"
        case .authorized: "authorized"
        case .captured: refunded == amount ? "refunded" : "captured"
        case .returned: "refunded"
        }
    }

    /// The entity as it appears in responses and events.
    var json: JSONFragment {
        let returned = state == .returned ? amount : refunded
        var bytes: [UInt8] = []
        bytes.appendJSONObject { payment in
            payment.field("id", id)
            payment.field("entity", "payment")
            payment.field("amount", amount)
            payment.field("currency", currency)
            payment.field("status", status)
            payment.field("order_id", order)
            payment.field("method", "upi")
            payment.field("captured", state == .captured)
            payment.field("amount_refunded", returned)
            payment.field(
                "refund_status", returned == 0 ? nil : returned == amount ? "full" : "partial")
            payment.field("error_code", state == .failed ? "BAD_REQUEST_ERROR" : nil)
            payment.field("error_reason", state == .failed ? "payment_failed" : nil)
            [Metadatum]().writeNotes(to: &payment)
            payment.field("created_at", createdAt.rawValue / 1_000)
        }
        return JSONFragment(bytes)
    }
}

/// Money on its way back to the buyer (razorpay.com/docs/payments/refunds).
struct RazorpayRefund: Identifiable, Hashable, Sendable {
    enum State: String, Hashable, Sendable {
        /// → processed, failed
        case pending
        case processed
        case failed
    }

    let id: String
    let payment: String
    let amount: Int64
    let currency: String
    let notes: [Metadatum]
    /// `normal` or `optimum`.
    let speed: String
    let createdAt: WallTime
    var state: State

    /// The entity as it appears in responses and events.
    var json: JSONFragment {
        var bytes: [UInt8] = []
        bytes.appendJSONObject { refund in
            refund.field("id", id)
            refund.field("entity", "refund")
            refund.field("amount", amount)
            refund.field("currency", currency)
            refund.field("payment_id", payment)
            refund.field("status", state.rawValue)
            refund.field("speed_requested", speed)
            notes.writeNotes(to: &refund)
            refund.field("created_at", createdAt.rawValue / 1_000)
        }
        return JSONFragment(bytes)
    }
}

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
