package import HTTPProtocol
package import Primitives
package import SystemIO

/// Posts a webhook, and repeats it for as long as the message asks for that. Each attempt is signed
/// anew, because signatures expire, and each retry goes to the next receiver. A message may arrive
/// twice.
package final class WebhookSender {
    package struct Message {
        let body: [UInt8]
        let sign: () throws -> HeaderBlock
        let retryDelay: (Result<ClientResponse, HTTPClientError>, Int) -> Milliseconds?

        /// - Parameter sign: returns the headers of an attempt. An error counts as a failed
        ///   attempt.
        /// - Parameter retryDelay: gets an attempt's result and the number of earlier attempts. It
        ///   returns the pause before the next attempt, or nil to end the delivery.
        package init(
            body: [UInt8], sign: @escaping () throws -> HeaderBlock,
            retryDelay: @escaping (Result<ClientResponse, HTTPClientError>, Int) -> Milliseconds?
        ) {
            self.body = body
            self.sign = sign
            self.retryDelay = retryDelay
        }
    }

    private let loop: EventLoop
    private let receivers: [(url: ServerURL, client: HTTPClient)]
    private let timeout: Milliseconds
    /// New messages go to this receiver first. It changes when an attempt fails.
    private var preferred = 0

    package init(
        loop: EventLoop, receivers: [ServerURL], timeout: Milliseconds, connectionsMax: Int,
        waitingMax: Int, limits: HTTPLimits = HTTPLimits()
    ) {
        self.loop = loop
        self.timeout = timeout
        self.receivers = receivers.map { url in
            let client = HTTPClient(
                loop: loop, server: url, connectionsMax: connectionsMax, waitingMax: waitingMax,
                limits: limits)
            client.resendsOnStaleConnection = true
            // If an odd header made a 200 a failure, the message would be repeated for ever.
            client.trustsStatusLine = true
            return (url, client)
        }
    }

    /// Use this if the receivers are nodes. A request to a silent node is then given up early, and
    /// that node is avoided for a while.
    package func avoidSilentNodes() {
        guard receivers.count > 1 else { return }
        for (index, (url, client)) in receivers.enumerated() {
            client.silenceWatch = SilenceWatch(loop: loop, server: url) { [weak self] in
                // Give up on this node only if another one isn't silent.
                (self?.receiver(after: index) ?? index) != index
            }
        }
    }

    /// The next receiver that isn't silent. It is the same one if all others are.
    private func receiver(after index: Int) -> Int {
        (1..<receivers.count).lazy.map { (index + $0) % self.receivers.count }
            .first { receivers[$0].client.silenceWatch?.isSilent != true } ?? index
    }

    /// Begins to deliver a message. There must be at least one receiver.
    package func deliver(_ message: Message) { attempt(message, at: preferred, after: 0) }

    private func attempt(_ message: Message, at index: Int, after failures: Int) {
        let (url, client) = receivers[index]
        do {
            let request = HTTPRequest(
                .post, url.target, host: url.host, headers: try message.sign(), body: message.body)
            client.send(request, timeout: timeout) { [weak self] result in
                self?.finish(message, result, at: index, after: failures)
            }
        } catch {
            loop.schedule(after: .zero) { [weak self] in
                let failure = HTTPClientError.notSent(reason: "\(error)")
                self?.finish(message, .failure(failure), at: index, after: failures)
            }
        }
    }

    private func finish(
        _ message: Message, _ result: Result<ClientResponse, HTTPClientError>, at index: Int,
        after failures: Int
    ) {
        let next = receiver(after: index)
        if case .success(let response) = result, response.isSuccess {
            preferred = index
        } else if preferred == index {
            preferred = next
        }
        guard let pause = message.retryDelay(result, failures) else { return }
        if pause <= .zero { return attempt(message, at: next, after: failures + 1) }
        loop.schedule(after: pause) { [weak self] in
            self?.attempt(message, at: next, after: failures + 1)
        }
    }
}
