import PaymentProviders
import Primitives
import SystemIO

/// Makes one call to the provider at a time, for commands that don't serve.
struct BlockingCaller {
    private let loop: EventLoop
    private let link: ProviderLink

    init(_ configuration: GatewayConfiguration) throws(SystemError) {
        loop = try EventLoop(wakeup: try Wakeup())
        link = ProviderLink(
            loop: loop, base: configuration.providerURL, callsMax: 1, timeout: .seconds(20))
    }

    var now: WallTime { loop.instant.wall }

    func send(_ call: OutgoingCall) -> (response: WebResponse?, failure: String) {
        link.send(call.request, as: 0)
        while true {
            loop.turn(waitingAtMost: Milliseconds(100))
            if let answer = link.takeAnswers().first { return (answer.response, answer.failure) }
        }
    }

    func pause(for span: Milliseconds) {
        let end = loop.now + span
        while loop.now < end { loop.turn(waitingAtMost: span) }
    }
}
