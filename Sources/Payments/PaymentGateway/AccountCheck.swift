import PaymentProviders
import Primitives
import SystemIO

/// Implements `holdfast-payments --check`, which finds out whether the provider accepts the API key
/// for every kind of call. No money moves.
package enum AccountCheck {
    /// Makes the trial calls, and throws an error that says what is wrong, if anything is.
    package static func run(_ configuration: GatewayConfiguration, isRehearsal: Bool) throws {
        let caller = try BlockingCaller(configuration)
        let adapter = configuration.adapter
        func send(_ call: OutgoingCall) throws -> WebResponse {
            let answer = caller.send(call)
            guard let response = answer.response else {
                throw UsageError("\(reason(for: nil)) (\(answer.failure))")
            }
            // The trial calls are partly invalid on purpose, so 400, 402 and 404 are expected, and
            // 403 means a missing permission. Any other error says nothing about permissions.
            guard [200, 400, 402, 403, 404].contains(response.status) else {
                throw UsageError(reason(for: response))
            }
            return response
        }
        if let problem = try adapter.accountProblem(isRehearsal: isRehearsal, calling: send) {
            throw UsageError(problem)
        }
        // Also try the poll for missed webhooks (a review), which the gateway makes regularly.
        let now = caller.now
        let response = try send(adapter.reviewCall(since: now + .seconds(-60), at: now, page: nil))
        guard adapter.reviewPage(response, page: nil, at: now) != nil else {
            throw UsageError(reason(for: response))
        }
    }

    static let lacksPermission =
        "the provider refuses the API key for some calls. Give it the permissions that the guide "
        + "to card payments lists."

    /// Explains a failed call to the operator. The provider's own message is left out, because it
    /// may quote the key.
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

/// Calls the provider and waits for the answer. `--check` and `--rehearse` use it, because they
/// serve no requests.
struct BlockingCaller {
    private let loop: EventLoop
    private let link: ProviderLink
    private let adapter: any ProviderAdapter

    /// The pause before each call, which keeps us below the 25 calls a second of Stripe's sandbox.
    private static let callInterval = Milliseconds(50)

    init(_ configuration: GatewayConfiguration) throws(SystemError) {
        adapter = configuration.adapter
        loop = try EventLoop(wakeup: try Wakeup())
        link = ProviderLink(
            loop: loop, base: configuration.providerURL, callsMax: 1, timeout: .seconds(20))
    }

    var now: WallTime { loop.instant.wall }

    /// Makes the call, and retries it once if the provider's rules allow that.
    func send(_ call: OutgoingCall) -> (response: WebResponse?, failure: String) {
        pause(for: Self.callInterval)
        let answer = sendOnce(call)
        guard adapter.shouldRepeat(call, after: answer.response) else { return answer }
        pause(for: .seconds(2))
        return sendOnce(call)
    }

    private func sendOnce(_ call: OutgoingCall) -> (response: WebResponse?, failure: String) {
        link.send(call.request, as: 0)
        while true {
            loop.iterate(waitingAtMost: Milliseconds(100))
            if let answer = link.takeAnswers().first { return (answer.response, answer.failure) }
        }
    }

    func pause(for span: Milliseconds) {
        let end = loop.now + span
        while loop.now < end { loop.iterate(waitingAtMost: span) }
    }
}
