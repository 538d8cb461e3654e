import Primitives

/// Razorpay's signatures (razorpay.com/docs/webhooks/validate-test).
package enum RazorpaySignature {
    /// The value of `X-Razorpay-Signature`. It contains no timestamp.
    package static func header(_ body: [UInt8], secret: [UInt8]) -> String {
        Hex.encode(HMACSHA256.authenticate(body, key: secret))
    }

    /// The proof, passed from the buyer's window to the shop, that the payment belongs to the
    /// order.
    package static func proof(order: String, payment: String, keySecret: String) -> String {
        header(Array("\(order)|\(payment)".utf8), secret: Array(keySecret.utf8))
    }
}
