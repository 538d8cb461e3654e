import HTTPConnections
import HTTPProtocol
import PaymentPrograms
import PaymentProtocol
import PaymentProviders
import Primitives
import SystemIO

/// Creates and confirms payments. Only the confirmation takes money.
///
/// A node can ask for the two steps in separate requests, or allow an *early confirmation* in its
/// create request. For example, a node creates `pay_…` with the header `Holdfast-Confirm`. The
/// gateway creates `pi_…` at the provider, confirms it at once, and answers `succeeded`. If the
/// bank hasn't decided 2.5 s after the request arrived, the answer is `processing`, and the result
/// follows in a notice (the gateway's own webhook to the nodes).
///
/// `key` is an idempotency key, and `slot` is where a request's response goes. A `Finding` is the
/// provider's result: the payment's state, or a problem.
extension PaymentGateway {
    /// Only payments younger than this are confirmed early. An older create request may have been
    /// delayed on its way, and the nodes may have abandoned its payment meanwhile.
    private static let earlyConfirmationAgeMax = Milliseconds.seconds(10)

    /// Creates the payment, or waits for the call that is already creating it.
    func create(_ terms: PaymentTerms, _ key: String, _ slot: ResponseSlot) {
        let isFirst = !creates.isInFlight(terms.id)
        joinCall(terms.id, in: \.creates, slot)
        guard isFirst else { return }
        let deadline = loop.now + .paymentAnswerTimeout
        runner.begin(adapter.conversation(for: .create(terms), key: key, at: loop.instant.wall)) {
            [weak self] finding in
            guard let self else { return }
            record(finding)
            // Confirm only if the original request is still waiting. If it has timed out, its node
            // may be cancelling the payment.
            for waiter in creates.end(terms.id) {
                if waiter == slot, confirmEarly(finding, terms, slot, by: deadline) { continue }
                respond(maskingStaleStatus(finding), at: waiter)
            }
        }
        readReceiptAddress(for: terms)
    }

    /// Confirms the new payment at once, if the node has allowed that and there is time left. It
    /// doesn't while the address for the receipt is being fetched, because the confirmation has to
    /// carry that address.
    /// - Returns: false if the confirmation is left to a separate call.
    private func confirmEarly(
        _ finding: Finding, _ terms: PaymentTerms, _ slot: ResponseSlot,
        by deadline: MonotonicTime
    ) -> Bool {
        let age = terms.beganAt.map { loop.instant.wall - $0 } ?? .zero
        guard case .payment(let payment) = finding, let key = terms.earlyConfirmation?.key,
            let confirmation = terms.confirmation(of: payment), loop.now < deadline,
            age < Self.earlyConfirmationAgeMax, !receipts.pending.contains(terms.token)
        else { return false }
        confirm(
            confirmation, key, ConfirmWaiter(slot: slot, created: payment),
            within: deadline.milliseconds(since: loop.now))
        return true
    }

    /// Fetches the email address that the buyer typed into the provider's form. This runs in
    /// parallel with the payment's creation, so it adds no delay. If the address arrives after the
    /// node's separate confirm request, no receipt is sent.
    /// The fetch is skipped if the address is already known, or being fetched.
    private func readReceiptAddress(for terms: PaymentTerms) {
        guard terms.earlyConfirmation?.receiptAddress == nil, receipts[terms.token] == nil,
            let call = adapter.receiptCall(for: terms),
            receipts.pending.insert(terms.token).inserted
        else { return }
        runner.make(call) { [weak self] response in
            self?.receipts.pending.remove(terms.token)
            guard let self, let address = response.flatMap(adapter.receiptAddress) else { return }
            receipts.add(address, for: terms.token)
        }
    }

    /// Confirms the payment, or waits for the call that is already confirming it. After `timeout`,
    /// the node is told that the payment is still processing.
    func confirm(
        _ confirmation: PaymentConfirmation, _ key: String, _ waiter: ConfirmWaiter,
        within timeout: Milliseconds
    ) {
        let reference = confirmation.reference
        let token = confirmation.token
        var confirmation = confirmation
        confirmation.receiptAddress = confirmation.receiptAddress ?? receipts[token]
        let isFirst = !confirms.isInFlight(reference)
        let ticket = confirms.add(waiter, for: reference)
        loop.schedule(after: timeout) { [weak self] in
            guard let self, let waiter = confirms.remove(ticket) else { return }
            respond(stillProcessing(reference), at: waiter.slot)
        }
        guard isFirst else { return }
        let conversation = adapter.conversation(
            for: .confirm(confirmation), key: key, at: loop.instant.wall)
        runner.begin(conversation) { [weak self] finding in
            guard let self else { return }
            record(finding)
            if case .payment = finding { receipts.remove(token) }
            let waiting = confirms.end(reference)
            for waiter in waiting { respond(waiter.answer(for: finding), at: waiter.slot) }
            // All requests have timed out. A notice gives the nodes the result before they poll
            // again.
            if waiting.isEmpty, let event = finding.event { notifyNodes(event) { _ in } }
            // Handle the webhooks about this payment that were waiting for the confirm's answer.
            for resume in earlyEvents.end(reference) { resume() }
        }
    }

    /// Reports `requiresConfirmation` as `processing` while a confirm is in flight, so that the
    /// node doesn't confirm the payment again because of a stale status.
    func maskingStaleStatus(_ finding: Finding) -> Finding {
        guard case .payment(var payment) = finding, payment.status == .requiresConfirmation,
            confirms.isInFlight(payment.reference)
        else { return finding }
        payment.status = .processing
        return .payment(payment)
    }

    /// The answer to a confirm that has timed out.
    private func stillProcessing(_ reference: String) -> Finding {
        guard var payment = recent[reference] else { return .problem(Self.slowProviderProblem) }
        payment.status = .processing
        payment.action = nil
        return .payment(payment)
    }
}

/// A node's request that waits for a confirmation.
struct ConfirmWaiter {
    let slot: ResponseSlot
    /// The new payment, if the request is a create with an early confirmation.
    var created: ProviderPayment?

    /// The answer to this request, given the confirmation's result.
    ///
    /// A 4xx to a create request means that no payment exists, so the node may free the seats. If
    /// an early confirmation fails with a 4xx, the request therefore gets the unconfirmed payment,
    /// and the node confirms it separately.
    func answer(for finding: Finding) -> Finding {
        guard let created, case .problem(let problem) = finding, problem.status.rawValue < 500
        else { return finding }
        return .payment(created)
    }
}
