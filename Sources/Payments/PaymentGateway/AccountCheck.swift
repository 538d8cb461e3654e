import PaymentProviders
import Primitives
package import SystemIO

/// Finds out whether the provider accepts the key, with a call that only reads.
package enum AccountCheck {
    /// - Returns: what is wrong, or nil if the call has succeeded.
    package static func run(_ configuration: GatewayConfiguration) throws(SystemError) -> String? {
        let (caller, adapter) = (try BlockingCaller(configuration), configuration.adapter)
        let now = caller.now
        let answer = caller.send(adapter.reviewCall(since: now + .seconds(-60), at: now, page: nil))
        guard let response = answer.response else {
            return "\(reason(for: nil)) (\(answer.failure))"
        }
        return adapter.reviewPage(response, page: nil, at: now) == nil ? reason(for: response) : nil
    }

    static let lacksPermission =
        "the provider refuses the API key for some calls. Give it the permissions that the guide "
        + "to card payments lists."

    /// The provider's own words are left out, because they may quote the key.
    static func reason(for response: WebResponse?) -> String {
        switch response?.status {
        case 401:
            "the provider refuses the API key. Put a valid one into its file, and restart "
                + "holdfast-payments."
        case 403: lacksPermission
        case nil: "the provider doesn't answer. Check the network, and the provider's status page."
        case let status?: "the provider's answer (\(status)) is unusable. Check its status page."
        }
    }
}
