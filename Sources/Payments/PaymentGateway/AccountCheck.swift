import PaymentProviders
import Primitives
import SystemIO

/// Finds out whether the provider accepts the key for every kind of call. No money moves.
package enum AccountCheck {
    /// Throws an error that says what is wrong.
    package static func run(_ configuration: GatewayConfiguration, isRehearsal: Bool) throws {
        let (caller, adapter) = (try BlockingCaller(configuration), configuration.adapter)
        func send(_ call: OutgoingCall) throws -> WebResponse {
            let answer = caller.send(call)
            guard let response = answer.response else {
                throw UsageError("\(reason(for: nil)) (\(answer.failure))")
            }
            // Other answers say nothing about a permission.
            guard [200, 400, 402, 403, 404].contains(response.status) else {
                throw UsageError(reason(for: response))
            }
            return response
        }
        if let problem = try adapter.accountProblem(isRehearsal: isRehearsal, calling: send) {
            throw UsageError(problem)
        }
        let now = caller.now
        let response = try send(adapter.reviewCall(since: now + .seconds(-60), at: now, page: nil))
        guard adapter.reviewPage(response, page: nil, at: now) != nil else {
            throw UsageError(reason(for: response))
        }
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
