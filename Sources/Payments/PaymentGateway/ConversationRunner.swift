import HTTPProtocol
import PaymentPrograms
import PaymentProtocol
import PaymentProviders
import Primitives
import SystemIO
import Telemetry

/// Runs conversations with the provider. It makes their calls when the provider's limits allow,
/// retries those that are safe to retry, and returns the answers. Everything runs on one loop.
final class ConversationRunner {
    /// The recipient of the answer.
    private enum Purpose {
        case conversation(any Conversation, completion: (Finding) -> Void)
        case single(completion: (WebResponse?) -> Void)
    }

    private struct Running {
        var purpose: Purpose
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

    /// Runs a conversation. `completion` may be called before this returns, if no call is needed or
    /// too many are waiting. In that case, nothing was done.
    /// - Parameter isRefund: whether the conversation is a refund.
    func begin(
        _ conversation: any Conversation, isRefund: Bool = false,
        completion: @escaping (Finding) -> Void
    ) {
        var conversation = conversation
        switch conversation.begin() {
        case .end(let finding): completion(finding)
        case .call(let call):
            let purpose = Purpose.conversation(conversation, completion: completion)
            guard begin(purpose, isRefund: isRefund, with: call) else {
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

    private func begin(_ purpose: Purpose, isRefund: Bool, with call: OutgoingCall) -> Bool {
        guard running.count < limits.underWayMax,
            !queue.isFull(for: call.operation, ofRefund: isRefund)
        else {
            metrics.refusedConversations.add()
            return false
        }
        lastID += 1
        running[lastID] = Running(purpose: purpose, isRefund: isRefund, call: call)
        queue.add(lastID, for: call.operation, ofRefund: isRefund)
        makeCalls()
        return true
    }

    /// Processes the answers that have arrived. Call it after each iteration of the loop.
    func takeAnswers() {
        for answer in link.takeAnswers() {
            connections -= 1
            if answer.response == nil { errorLog.noteSilence(answer.failure, at: loop.now) }
            take(answer.response, for: answer.call)
        }
        makeCalls()
    }

    private func take(_ response: WebResponse?, for id: UInt64) {
        guard let asked = running[id] else { return }
        if asked.isRefund { queue.endRefundCall() }
        metrics.count(asked.call.operation, response, from: asked.sentAt, to: loop.now)
        if response?.status == 200 { lastSuccessAt = loop.now }
        // Such a refusal counts only at the end, because it may be about an optional field.
        let isRefused = asked.call.operation == .createPayment && response?.status == 400
        let wasRefused = asked.wasRefused || isRefused
        if case .conversation = asked.purpose, !isRefused {
            failures.note(asked.call.operation, response?.status, at: loop.now)
        }
        if asked.tries < limits.triesMax, adapter.shouldRepeat(asked.call, after: response) {
            let pause = limits.pause(afterTries: asked.tries, share: random.next())
            loop.schedule(after: pause) { [weak self] in self?.enqueue(id) }
            return
        }
        switch asked.purpose {
        case .single(let completion):
            running[id] = nil
            completion(response)
        case .conversation(var conversation, let completion):
            switch conversation.takeResponse(response) {
            case .end(let finding):
                running[id] = nil
                if wasRefused, case .problem(let problem) = finding,
                    problem.status == .unprocessableContent
                {
                    failures.note(.createPayment, 400, at: loop.now)
                }
                if let rejection = conversation.rejection {
                    errorLog.note(rejection, at: loop.now)
                }
                completion(finding)
            case .call(let call):
                running[id] = Running(
                    purpose: .conversation(conversation, completion: completion),
                    isRefund: asked.isRefund, call: call, wasRefused: wasRefused)
                queue.add(id, for: call.operation, ofRefund: asked.isRefund)
            }
        }
    }

    private func enqueue(_ id: UInt64) {
        guard let asked = running[id] else { return }
        queue.add(id, for: asked.call.operation, ofRefund: asked.isRefund)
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
        metrics.callsUnderWay.set(Int64(connections))
        scheduleNext()
    }

    /// If all connections are in use, the next answer makes space.
    private func scheduleNext() {
        if let timer { loop.cancel(timer) }
        timer = nil
        guard connections < limits.connectionsMax, let opensAt = queue.opensAt else { return }
        timer = loop.schedule(after: opensAt.milliseconds(since: loop.now) + Milliseconds(1)) {
            [weak self] in self?.makeCalls()
        }
    }
}
