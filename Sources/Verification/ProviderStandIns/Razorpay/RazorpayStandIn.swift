/// A stand-in for the parts of Razorpay that an adapter needs for orders with manual capture.
/// `POST /checkout` replaces the buyer's payment in Razorpay's window.
package typealias RazorpayStandIn = ProviderStandIn<RazorpayAccount>

extension ProviderStandIn where Account == RazorpayAccount {
    /// - Parameter key: the key's id, a colon, and its secret.
    package init(
        key: String, webhookSecrets: WebhookSecrets, misbehaviour: Misbehaviour = .none
    ) {
        self.init(
            account: RazorpayAccount(key: key), secrets: webhookSecrets, misbehaviour: misbehaviour)
    }
}
