import HTTPProtocol
import PaymentPrograms
import PaymentProtocol
import PaymentProviders
import Primitives
import SystemIO
import Telemetry

/// Runs conversations with the provider. A conversation is the series of calls that one request
/// needs (see `Conversation`). The runner makes these calls when the provider's limits allow,
/// retries those that are safe to retry, and passes on the results. Everything runs on one event
/// loop.
final class ConversationRunner {
    /// What receives a call's answer: a conversation, or the caller of `make`.
    private enum Recipient {
        case conversation(any Conversation, completion: (Finding) -> Void)
        case single(completion: (WebResponse?) -> Void)
    }

    /// A conversation or a single call that hasn't ended.
    private struct Running {
        var recipient: Recipient
        /// Whether this is a refund, which nobody waits for.
        let isRefund: Bool
        var call: OutgoingCall
        /// Whether the provider has refused to create this conversation's payment.
        var wasRefused = false
        /// The number of attempts so far.
        var tries = 0
        var sentAt = MonotonicTime.zero
    }

    private let loop: EventLoop
    private let adapter: any ProviderAdapter
    private let link: ProviderLink
    private let limits: CallLimits
    private let metrics: GatewayMetrics
    private let errorLog: ThrottledErrorLog
    private var queue: CallQueue<UInt64>
    private var running: [UInt64: Running] = [:]
    private var lastID: UInt64 = 0
    /// The number of calls in flight.
    private var connections = 0
    private var random: PRNG
    private var timer: TimerID?
    private(set) var lastSuccessAt = MonotonicTime.zero
    var failures = CallFailures()

    init(
        loop: EventLoop, adapter: any ProviderAdapter, url: String, limits: CallLimits,
        metrics: GatewayMetrics, errorLog: ThrottledErrorLog, seed: UInt64
    ) {
        self.loop = loop
        self.adapter = adapter
        self.limits = limits
        self.metrics = metrics
        self.errorLog = errorLog
        link = ProviderLink(
            loop: loop, base: url, callsMax: limits.connectionsMax, timeout: limits.timeout)
        queue = CallQueue(limits)
        random = PRNG(seed: seed)
    }

    deinit {
        if let timer { loop.cancel(timer) }
    }

    /// The number of unfinished conversations.
    var count: Int { running.count }

    /// Runs a conversation. `completion` is called before this returns if no call is needed, or if
    /// too many are waiting. In both cases, nothing was sent to the provider.
    /// - Parameter isRefund: whether the conversation is a refund.
    func begin(
        _ conversation: any Conversation, isRefund: Bool = false,
        completion: @escaping (Finding) -> Void
    ) {
        var conversation = conversation
        switch conversation.begin() {
        case .end(let finding): completion(finding)
        case .call(let call):
            let recipient = Recipient.conversation(conversation, completion: completion)
            guard begin(recipient, isRefund: isRefund, with: call) else {
                return completion(
                    .problem(
                        ProviderProblem(
                            .tooManyRequests, "the provider's limits allow no more calls now")))
            }
        }
    }

    /// Makes a single call, and passes on the raw response. Nil means no response.
    func make(_ call: OutgoingCall, completion: @escaping (WebResponse?) -> Void) {
        if !begin(.single(completion: completion), isRefund: false, with: call) { completion(nil) }
    }

    /// Queues the first call. Returns false if too many calls are waiting already.
    private func begin(_ recipient: Recipient, isRefund: Bool, with call: OutgoingCall) -> Bool {
        guard running.count < limits.conversationsMax,
            !queue.isFull(for: call.operation, ofRefund: isRefund)
        else {
            metrics.refusedConversations.add()
            return false
        }
        lastID += 1
        running[lastID] = Running(recipient: recipient, isRefund: isRefund, call: call)
        queue.add(lastID, for: call.operation, ofRefund: isRefund)
        makeCalls()
        return true
    }

    /// Processes the answers that have arrived. Call it after each iteration of the loop.
    func takeAnswers() {
        for answer in link.takeAnswers() {
            connections -= 1
            if answer.response == nil { errorLog.recordNoResponse(answer.failure, at: loop.now) }
            handleResponse(answer.response, for: answer.call)
        }
        makeCalls()
    }

    private func handleResponse(_ response: WebResponse?, for id: UInt64) {
        guard let entry = running[id] else { return }
        if entry.isRefund { queue.endRefundCall() }
        metrics.count(entry.call.operation, response, from: entry.sentAt, to: loop.now)
        if response?.status == 200 { lastSuccessAt = loop.now }
        // A refused creation counts as a failure only when the conversation ends, because the
        // conversation may repeat the call without an optional field, and then succeed (see
        // `StripeCreation`).
        let isRefused = entry.call.operation == .createPayment && response?.status == 400
        let wasRefused = entry.wasRefused || isRefused
        if case .conversation = entry.recipient, !isRefused {
            failures.record(entry.call.operation, response?.status, at: loop.now)
        }
        if entry.tries < limits.triesMax, adapter.shouldRepeat(entry.call, after: response) {
            let pause = limits.pause(afterTries: entry.tries, random: random.next())
            loop.schedule(after: pause) { [weak self] in self?.enqueue(id) }
            return
        }
        switch entry.recipient {
        case .single(let completion):
            running[id] = nil
            completion(response)
        case .conversation(var conversation, let completion):
            switch conversation.takeResponse(response) {
            case .end(let finding):
                running[id] = nil
                // A conversation ends with 422 if the provider has refused the creation for good.
                // Count that failure now.
                if wasRefused, case .problem(let problem) = finding,
                    problem.status == .unprocessableContent
                {
                    failures.record(.createPayment, 400, at: loop.now)
                }
                if let rejection = conversation.rejection {
                    errorLog.record(rejection, at: loop.now)
                }
                completion(finding)
            case .call(let call):
                running[id] = Running(
                    recipient: .conversation(conversation, completion: completion),
                    isRefund: entry.isRefund, call: call, wasRefused: wasRefused)
                queue.add(id, for: call.operation, ofRefund: entry.isRefund)
            }
        }
    }

    private func enqueue(_ id: UInt64) {
        guard let entry = running[id] else { return }
        queue.add(id, for: entry.call.operation, ofRefund: entry.isRefund)
        makeCalls()
    }

    private func makeCalls() {
        while connections < limits.connectionsMax, let id = queue.next(at: loop.now) {
            guard let call = running[id]?.call else { continue }
            running[id]?.tries += 1
            running[id]?.sentAt = loop.now
            connections += 1
            link.send(call.request, as: id)
        }
        metrics.waitingCalls.set(Int64(queue.count))
        metrics.callsInFlight.set(Int64(connections))
        scheduleNext()
    }

    /// Sets a timer for when the rate limits allow the next call. If all connections are in use, no
    /// timer is needed, because the next answer leads to `makeCalls`.
    private func scheduleNext() {
        if let timer { loop.cancel(timer) }
        timer = nil
        guard connections < limits.connectionsMax, let opensAt = queue.nextCallAt else { return }
        timer = loop.schedule(after: opensAt.milliseconds(since: loop.now) + Milliseconds(1)) {
            [weak self] in self?.makeCalls()
        }
    }
}
