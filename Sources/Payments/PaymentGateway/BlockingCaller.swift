import PaymentProviders
import Primitives
import SystemIO

/// Makes one call to the provider at a time, for commands that don't serve.
struct BlockingCaller {
    private let loop: EventLoop
    private let link: ProviderLink
    private let adapter: any ProviderAdapter

    /// Stays below the 25 calls a second of Stripe's sandbox.
    private static let callInterval = Milliseconds(50)

    init(_ configuration: GatewayConfiguration) throws(SystemError) {
        adapter = configuration.adapter
        loop = try EventLoop(wakeup: try Wakeup())
        link = ProviderLink(
            loop: loop, base: configuration.providerURL, callsMax: 1, timeout: .seconds(20))
    }

    var now: WallTime { loop.instant.wall }

    /// Tries a second time if the provider's rules allow it.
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
