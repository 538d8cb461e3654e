// Calls the payment provider about open payments and due refunds, until its answer is final. Only
// the leader does this, with one call at a time for each payment.
//
// A charge and a log entry can't be made in one transaction, and the leader may fail between them.
// So the log comes first. A payment is committed before the provider hears of it, and the calls'
// idempotency keys are derived from its id. The next leader finds the open payment and continues
// with the same keys, so nobody is charged twice. Everything in this type may be lost with the
// leadership.
//
// A call without an answer may still have moved money. So the driver never takes silence for
// failure, but asks what became of the payment. For the same reason, `payment_deadline_seconds`
// doesn't free the seats. The driver asks the provider to cancel, and waits for the result.
// Otherwise the payment could succeed after the seats had been sold again.

package import Inventory
package import PaymentProtocol
package import Primitives

/// The series of calls for one payment is a *conversation* (`PaymentConversation.swift`). This type
/// remembers how far each has come, but reads the payment itself from the inventory right before
/// each call. The driver remembers less about refunds (`RefundRounds`), because there may be very
/// many.
package struct PaymentDriver: Sendable {
    /// The subject of a conversation with the provider.
    package enum Subject: Hashable, Sendable {
        case payment(PaymentID)
        case refund(RefundID)
    }

    /// The consequence of a provider's answer.
    package enum Verdict: Sendable {
        /// There is nothing to write. The next call is scheduled.
        case goesOn
        case observed(ObservePayment)
        case refunded(ObserveRefund)
        /// The buyer has to act. `reference` is the provider's id for the payment.
        case waitsForBuyer(PaymentID, reference: String)
        /// The first of several calls in a row that got no usable answer.
        case unreachable(Subject, reason: String)
        /// The provider shows a payment that differs from ours, for the first time.
        case mismatched(PaymentID, found: ProviderPayment)
    }

    private struct Alarm: Comparable {
        var at: MonotonicTime
        var sequence: UInt64
        var payment: PaymentID
        static func < (a: Alarm, b: Alarm) -> Bool { (a.at, a.sequence) < (b.at, b.sequence) }
        static func == (a: Alarm, b: Alarm) -> Bool { a.sequence == b.sequence }
    }

    private static let pollInterval = Milliseconds(1_000)
    /// The interval between polls while the buyer has to act. It grows from 10 s to 20 s and 40 s.
    private static let actionPollInterval = Milliseconds(10_000)
    private static let backoffMin = Milliseconds(250)
    /// The backoff doubles up to 2 s, so the driver soon notices when the provider answers again.
    private static let backoffDoublingsMax = 3

    private var conversations: [PaymentID: Conversation] = [:]
    private var retries = RetryLimit()
    private var refunds = RefundRounds()
    private(set) var calls: [ProviderCallID: Subject] = [:]
    /// When each resting conversation is due. Outdated alarms stay, and `dueCalls` skips them.
    private var alarms = BinaryHeap<Alarm>()
    /// Goes through the payments that the last leader has left open.
    private var resumption = ShardWalk()
    /// Payments resumed per iteration.
    private static let resumedMax = 256
    /// Alarms handled per iteration. After a pause of the process, thousands are due together.
    private static let alarmsMax = 1_024
    private var lastCall = ProviderCallID(0)
    private var lastAlarm: UInt64 = 0

    package init() {}

    /// Payments whose end is still awaited.
    package var count: Int { conversations.count }

    /// Called when leadership is lost. Answers to this leadership's calls will be ignored.
    package mutating func reset() {
        conversations = [:]
        retries = RetryLimit()
        refunds = RefundRounds()
        calls = [:]
        alarms = BinaryHeap()
        resumption = ShardWalk()
    }

    /// A new leader continues where the last one stopped, with the same keys. It resumes some
    /// payments per iteration, because there may be tens of thousands.
    mutating func resume(_ inventory: Inventory, at now: MonotonicTime) {
        guard !resumption.isOver else { return }
        for _ in 0..<Self.resumedMax {
            guard let payment = inventory.nextOpenPayment(&resumption) else { return }
            guard conversations[payment.id] == nil else { continue }
            // A planted bug, which only the simulator can switch on.
            if Mutant.paymentsNotResumed.isPlanted { continue }
            drive(.payment(payment.id), reference: payment.reference, at: now)
        }
    }

    /// Starts to drive a payment or a refund. If its report has been applied but it is still open,
    /// the provider is asked again.
    /// - Parameters:
    ///   - reference: the provider's id for the payment, if the log has it. The payment is then
    ///     looked up and never created again, because the provider may have forgotten our key.
    ///   - isNew: whether it was started in this leadership, so that no other leader has made calls
    ///     for it.
    package mutating func drive(
        _ subject: Subject, reference: String = "", isNew: Bool = false, at now: MonotonicTime
    ) {
        if case .refund(let id) = subject { refunds.add(id, at: now) }
        guard case .payment(let id) = subject else { return }
        switch conversations[id]?.state {
        case nil:
            let existsAtProvider = !reference.isEmpty
            conversations[id] = Conversation(
                state: .resting(until: now, next: existsAtProvider ? .poll : .create),
                finding: existsAtProvider ? .asked(reference: reference) : .nothing,
                isUnknownToProvider: isNew)
            setAlarm(id, at: now)
        case .reported(let next):
            rest(id, for: Self.pollInterval, then: next, at: now)
        case .resting, .due, .calling:
            break
        }
    }

    /// Called when so many refunds are due at once that they are not listed.
    mutating func driveRefunds(at now: MonotonicTime) { refunds.markMoreDue(at: now) }

    /// Called when the log has the provider's final answer.
    package mutating func settled(_ subject: Subject) {
        switch subject {
        case .payment(let id): conversations[id] = nil
        case .refund(let id): refunds.settled(id)
        }
    }

    func isRefused(_ refund: RefundID) -> Bool { refunds.refused.contains(refund) }

    /// Whether the provider has refused the refund, or lacks the money for it.
    func isBlocked(_ refund: RefundID) -> Bool {
        isRefused(refund) || refunds.unfunded.contains(refund)
    }

    /// Called when the buyer is back, or the provider has sent a webhook. Brings the next call
    /// forward to 250 ms from now.
    package mutating func wake(
        _ id: PaymentID, proof: PaymentProof? = nil, at now: MonotonicTime
    ) {
        guard let conversation = conversations[id] else { return }
        if let proof { conversations[id]?.proof = proof }
        // Only the long pauses while the buyer has to act are cut short.
        guard case .resting(let until, let next) = conversation.state, conversation.action != nil,
            until > now + Self.backoffMin
        else { return }
        conversations[id]?.actionPolls = 0
        rest(id, for: Self.backoffMin, then: proof == nil ? next : .confirm, at: now)
    }

    /// Ends all pauses between calls.
    mutating func pollAll(at now: MonotonicTime) {
        for id in conversations.keys.sorted(by: { $0.bits < $1.bits }) {
            guard case .resting(_, let next)? = conversations[id]?.state else { continue }
            rest(id, for: .zero, then: next, at: now)
        }
        refunds.beginRound()
    }

    /// Whether no call is due or in progress, and every answer is in the log.
    func isResting(at now: MonotonicTime) -> Bool {
        refunds.isResting
            && conversations.values.allSatisfy {
                if case .resting(let until, _) = $0.state { until > now } else { false }
            }
    }

    /// The step that the buyer has to take. Nil if none is known.
    package func action(for id: PaymentID) -> PaymentAction? { conversations[id]?.action }

    /// Whether any call is due.
    func isDue(at now: MonotonicTime) -> Bool {
        guard resumption.isOver else { return true }
        if let alarm = alarms.min, alarm.at <= now { return true }
        return refunds.isDue(at: now)
    }

    // MARK: calls

    /// The calls for payments that are due. `NodeCore` first confirms that it still leads, and then
    /// gets each call's content from `request(of:)`.
    package mutating func dueCalls(at now: MonotonicTime) -> [ProviderCallID] {
        var due: [ProviderCallID] = []
        for _ in 0..<Self.alarmsMax {
            guard let alarm = alarms.min, alarm.at <= now else { break }
            _ = alarms.removeMin()
            guard let conversation = conversations[alarm.payment],
                case .resting(let until, let next) = conversation.state, until <= now
            else { continue }
            // A call that repeats a failed one may have to wait, because retries are rate-limited.
            guard conversation.failures == 0 || retries.takeRetry(at: now) else {
                rest(alarm.payment, for: RetryLimit.pause, then: next, at: now)
                continue
            }
            conversations[alarm.payment]?.state = .due(next)
            due.append(newCall(for: .payment(alarm.payment)))
        }
        return due
    }

    /// The same for refunds. Calls for payments come first.
    mutating func dueRefundCalls(
        at now: MonotonicTime, in inventory: Inventory
    ) -> [ProviderCallID] {
        var due: [ProviderCallID] = []
        while let refund = refunds.next(at: now, in: inventory) {
            due.append(newCall(for: .refund(refund)))
        }
        return due
    }

    private mutating func newCall(for subject: Subject) -> ProviderCallID {
        lastCall = ProviderCallID(lastCall.rawValue + 1)
        calls[lastCall] = subject
        return lastCall
    }

    /// Leadership could not be confirmed, so the call is not made now.
    package mutating func withdraw(_ call: ProviderCallID, at now: MonotonicTime) {
        switch calls.removeValue(forKey: call) {
        case .payment(let id):
            guard case .due(let step)? = conversations[id]?.state else { return }
            rest(id, for: Self.backoffMin, then: step, at: now)
        case .refund(let id): refunds.withdraw(id, at: now)
        case nil: break
        }
    }

    /// The call to make now. Nil if there is nothing left to ask.
    /// - Parameter isRestored: whether the provider may have refunds that the inventory lacks.
    package mutating func request(
        of call: ProviderCallID, in inventory: Inventory, isRestored: Bool = false
    ) -> ProviderCall? {
        let asked: ProviderCall?
        switch calls[call] {
        case .payment(let id): asked = request(of: call, for: id, in: inventory)
        case .refund(let id):
            asked = ProviderCall(call, for: id, in: inventory, isRestored: isRestored)
            if asked == nil { refunds.drop(id) }
        case nil: asked = nil
        }
        if asked == nil { calls[call] = nil }
        return asked
    }

    private mutating func request(
        of call: ProviderCallID, for id: PaymentID, in inventory: Inventory
    ) -> ProviderCall? {
        guard var conversation = conversations[id], case .due(let step) = conversation.state else {
            return nil
        }
        guard let request = Self.request(step, of: id, conversation.finding, in: inventory) else {
            conversations[id] = nil
            return nil
        }
        var asked = ProviderCall(id: call, request: request, proof: conversation.proof.take())
        conversation.state = .calling(request)
        conversations[id] = conversation
        if case .create(let payment) = request {
            // Creating and confirming in one call saves a round trip, but only the first call may
            // do that. After a lost answer or another leader's call, the driver first looks at what
            // exists.
            asked.confirmsAtOnce = conversation.isUnknownToProvider && payment.status != .cancelling
        }
        return asked
    }

    /// The request for a step, given the payment's current state. Nil if the payment has ended.
    private static func request(
        _ step: Step, of id: PaymentID, _ finding: Finding, in inventory: Inventory
    ) -> ProviderCall.Request? {
        guard var payment = inventory.annotatedPayment(id), payment.status.isOpen else {
            return nil
        }
        payment.reference = finding.reference
        // `cancelOnceMoved` means that the deadline was extended because the provider asked the
        // buyer to act. So the provider already has the card token, and it isn't sent again.
        if payment.deadlineRule == .cancelOnceMoved, step == .confirm { payment.token = "" }
        let isOverdue = payment.status == .cancelling
        return switch step {
        case .create: .create(payment)
        case .confirm: isOverdue ? .cancel(payment) : .confirm(payment)
        // A payment can only be cancelled if it has a reference.
        case .poll: isOverdue && !payment.reference.isEmpty ? .cancel(payment) : .fetch(payment)
        case .fetch: .fetch(payment)
        }
    }

    // MARK: answers

    /// Takes the provider's answer to a call. Answers to calls from earlier leaderships change
    /// nothing.
    package mutating func resolve(
        _ call: ProviderCallID, _ result: ProviderResult, in inventory: Inventory,
        at now: MonotonicTime
    ) -> Verdict {
        switch calls.removeValue(forKey: call) {
        case .payment(let id):
            retries.record(result)
            guard case .calling(let request)? = conversations[id]?.state else {
                return lateAnswer(result, for: id, inventory)
            }
            return resolve(id, request, result, in: inventory, at: now)
        case .refund(let id): return refunds.resolve(id, result, at: now)
        case nil: return .goesOn
        }
    }

    private mutating func resolve(
        _ id: PaymentID, _ request: ProviderCall.Request, _ result: ProviderResult,
        in inventory: Inventory, at now: MonotonicTime
    ) -> Verdict {
        let mayHaveArrived = if case .notTaken = result { false } else { true }
        if mayHaveArrived { conversations[id]?.isUnknownToProvider = false }
        switch result {
        case .payment(let payment):
            return handleFound(payment, for: id, request, in: inventory, at: now)
        case .absent:
            return handleAbsent(id, request, at: now)
        case .notTaken(let reason):
            // If the deadline has passed and no call has ever reached the provider, nothing was
            // charged. So the payment ends, and the buyer gets the hold back.
            let isUnheardOf = conversations[id]?.isUnknownToProvider ?? false
            if isUnheardOf, inventory.payment(id)?.status == .cancelling {
                return report(.nothingPaid(for: id, .tryAgain), request)
            }
            return fail(id, then: request.retryStep, reason, at: now)
        case .refused(let reason, let cause):
            // Look the payment up before giving up, because the provider may refuse only because it
            // has the payment with different terms.
            conversations[id]?.finding = .refusal(cause)
            return fail(id, then: request.checkStep, reason, at: now)
        case .unknown(let reason):
            if Mutant.lostAnswerDeclines.isPlanted { return report(.nothingPaid(for: id), request) }
            return fail(id, then: request.checkStep, reason, at: now)
        case .refunded, .refundPending, .refundFailed:
            return fail(
                id, then: request.checkStep, "received a refund instead of a payment", at: now)
        }
    }

    /// Handles an answer that arrives after a webhook has already settled the payment. A report
    /// that a payment took money always counts.
    private func lateAnswer(
        _ result: ProviderResult, for id: PaymentID, _ inventory: Inventory
    ) -> Verdict {
        guard case .payment(let found) = result, found.status == .succeeded,
            let observation = ObservePayment(payment: id, found: found)
        else { return .goesOn }
        // By now, the payment may have left memory with its order.
        guard let payment = inventory.payment(id), payment.status == .succeeded else {
            return .observed(observation)
        }
        return payment.reference == found.reference ? .goesOn : .mismatched(id, found: found)
    }

    /// Handles the answer that the provider has a payment under our payment's id.
    private mutating func handleFound(
        _ found: ProviderPayment, for id: PaymentID, _ request: ProviderCall.Request,
        in inventory: Inventory, at now: MonotonicTime
    ) -> Verdict {
        let payment = inventory.payment(id)
        let matchesOurs = payment.map(found.matches(_:)) ?? false
        let previousFinding = conversations[id]?.finding
        conversations[id]?.finding =
            matchesOurs ? .asked(reference: found.reference) : .mismatch(found)
        // A payment with another amount or currency is recorded in only two cases. One is that it
        // has succeeded, and the provider has now said so twice. The other is that it is the answer
        // to our cancellation. It then can't take money any more, and our idempotency key can
        // create no second payment.
        let mayRecord =
            matchesOurs
            || (found.status == .succeeded
                ? previousFinding == .mismatch(found) : request.isCancellation)
        if mayRecord, let observation = ObservePayment(payment: id, found: found) {
            return report(observation, request)
        }
        guard matchesOurs else {
            // The payment is left alone until somebody has corrected it or its deadline has passed.
            // Meanwhile, its seats stay locked for payment.
            rest(id, for: Self.pollInterval, then: request.checkStep, at: now)
            // Tell the operator only once. A mismatch that took money is reported when it is
            // recorded.
            if case .mismatch = previousFinding { return .goesOn }
            return found.status == .succeeded ? .goesOn : .mismatched(id, found: found)
        }
        if payment?.status == .cancelling {
            if Mutant.cancelNotAsked.isPlanted { return report(.nothingPaid(for: id), request) }
        }
        conversations[id]?.failures = 0
        if found.status == .requiresAction {
            conversations[id]?.action = found.action ?? .object([])
            let doublings = min(2, conversations[id]?.actionPolls ?? 0)
            conversations[id]?.actionPolls += 1
            let span = Milliseconds(Self.actionPollInterval.rawValue << Int64(doublings))
            rest(id, for: span, then: .poll, at: now)
            return .waitsForBuyer(id, reference: found.reference)
        }
        conversations[id]?.action = nil
        switch request {
        case .create where found.status == .requiresConfirmation,
            .fetch where found.status == .requiresConfirmation:
            rest(id, for: .zero, then: .confirm, at: now)
        case .create, .fetch, .confirm, .cancel, .refund:
            rest(id, for: Self.pollInterval, then: request.checkStep, at: now)
        }
        return .goesOn
    }

    /// Handles the answer that the provider has no such payment.
    private mutating func handleAbsent(
        _ id: PaymentID, _ request: ProviderCall.Request, at now: MonotonicTime
    ) -> Verdict {
        let step: Step
        switch (conversations[id]?.finding, request) {
        case (.refusal(let cause), _):
            // The provider has refused to create the payment, and doesn't have it. So nothing was
            // charged.
            return report(.nothingPaid(for: id, cause), request)
        case (.asked, .fetch):
            // Go on with the provider's own id, because it may know the payment by that id and
            // still not find it by ours.
            step = .confirm
        case (.mismatch, .fetch):
            step = .poll
        case (.nothing, _), (.asked, _), (.mismatch, _), (nil, _):
            conversations[id]?.finding = .nothing
            step = .create
        }
        return fail(id, then: step, "the provider doesn't know this payment", at: now)
    }

    private mutating func report(
        _ observation: ObservePayment, _ request: ProviderCall.Request
    ) -> Verdict {
        conversations[observation.payment]?.state = .reported(next: request.checkStep)
        return .observed(observation)
    }

    /// The call failed, as far as we know. Tries again with growing delays, which differ so that
    /// payments don't all retry at once.
    private mutating func fail(
        _ id: PaymentID, then step: Step, _ reason: String, at now: MonotonicTime
    ) -> Verdict {
        let failures = conversations[id]?.failures ?? 0
        conversations[id]?.failures = failures + 1
        let doublings = min(failures, Self.backoffDoublingsMax)
        let span = Self.backoffMin.rawValue << Int64(doublings)
        // Six bits of the payment's random id shorten the delay by up to half.
        let jitter = span * Int64(id.bits & 63) / 128
        rest(id, for: Milliseconds(span - jitter), then: step, at: now)
        return failures == 0 ? .unreachable(.payment(id), reason: reason) : .goesOn
    }

    private mutating func rest(
        _ id: PaymentID, for span: Milliseconds, then step: Step, at now: MonotonicTime
    ) {
        conversations[id]?.state = .resting(until: now + span, next: step)
        setAlarm(id, at: now + span)
    }

    private mutating func setAlarm(_ id: PaymentID, at time: MonotonicTime) {
        lastAlarm += 1
        alarms.insert(Alarm(at: time, sequence: lastAlarm, payment: id))
    }
}
