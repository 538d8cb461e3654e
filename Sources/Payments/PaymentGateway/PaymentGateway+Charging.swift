import HTTPConnections
import HTTPProtocol
import PaymentPrograms
import PaymentProtocol
import PaymentProviders
import Primitives
import SystemIO

/// Creates and confirms payments, in two calls from the node or in one.
extension PaymentGateway {
    /// An older create may have been stuck on its way while the nodes gave its payment up.
    private static let earlyConfirmationAgeMax = Milliseconds.seconds(10)

    func create(_ terms: PaymentTerms, _ key: String, _ place: ResponsePlace) {
        let isFirst = !creates.isUnderWay(terms.id)
        joinCall(terms.id, in: \.creates, place)
        guard isFirst else { return }
        let deadline = loop.now + .paymentAnswerTimeout
        runner.begin(adapter.conversation(for: .create(terms), key: key, at: loop.instant.wall)) {
            [weak self] finding in
            guard let self else { return }
            note(finding)
            // Only a node that still waits wants the confirmation. Otherwise it may be cancelling.
            for waiter in creates.end(terms.id) {
                if waiter == place, confirmEarly(finding, terms, place, by: deadline) { continue }
                respond(awaitingConfirm(finding), at: waiter)
            }
        }
        readReceiptAddress(for: terms)
    }

    /// - Returns: false if the confirmation is left to a separate call.
    private func confirmEarly(
        _ finding: Finding, _ terms: PaymentTerms, _ place: ResponsePlace,
        by deadline: MonotonicTime
    ) -> Bool {
        let age = terms.beganAt.map { loop.instant.wall - $0 } ?? .zero
        guard case .payment(let payment) = finding, let key = terms.earlyConfirmation?.key,
            let confirmation = terms.confirmation(of: payment), loop.now < deadline,
            age < Self.earlyConfirmationAgeMax, !receipts.pending.contains(terms.token)
        else { return false }
        confirm(
            confirmation, key, ConfirmWaiter(place: place, created: payment),
            within: deadline.milliseconds(since: loop.now))
        return true
    }

    /// Runs in parallel with the payment's creation, so it adds no delay. If it is later than the
    /// node's separate confirm, there is no receipt.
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

    func confirm(
        _ confirmation: PaymentConfirmation, _ key: String, _ waiter: ConfirmWaiter,
        within timeout: Milliseconds
    ) {
        let reference = confirmation.reference
        let token = confirmation.token
        var confirmation = confirmation
        confirmation.receiptAddress = confirmation.receiptAddress ?? receipts[token]
        let isFirst = !confirms.isUnderWay(reference)
        let ticket = confirms.add(waiter, for: reference)
        loop.schedule(after: timeout) { [weak self] in
            guard let self, let waiter = confirms.remove(ticket) else { return }
            respond(isProcessing(reference), at: waiter.place)
        }
        guard isFirst else { return }
        let conversation = adapter.conversation(
            for: .confirm(confirmation), key: key, at: loop.instant.wall)
        runner.begin(conversation) { [weak self] finding in
            guard let self else { return }
            note(finding)
            if case .payment = finding { receipts.remove(token) }
            let waiting = confirms.end(reference)
            for waiter in waiting { respond(waiter.answer(for: finding), at: waiter.place) }
            // The node was told that this takes longer. A notice saves it from polling.
            if waiting.isEmpty, let event = finding.event { tell(event) { _ in } }
            for resume in earlyNews.end(reference) { resume() }
        }
    }

    /// A payment that is being confirmed must not be confirmed again because of a stale status.
    func awaitingConfirm(_ finding: Finding) -> Finding {
        guard case .payment(var payment) = finding, payment.status == .requiresConfirmation,
            confirms.isUnderWay(payment.reference)
        else { return finding }
        payment.status = .processing
        return .payment(payment)
    }

    private func isProcessing(_ reference: String) -> Finding {
        guard var payment = recent[reference] else { return .problem(Self.isSlow) }
        payment.status = .processing
        payment.action = nil
        return .payment(payment)
    }
}

/// A node's call that waits for a confirmation.
struct ConfirmWaiter {
    let place: ResponsePlace
    /// The new payment, if the call is the create.
    var created: ProviderPayment?

    /// A 4xx to a create means that no payment exists, and the node may free the seats. So a create
    /// gets its payment instead, and the node confirms that separately.
    func answer(for finding: Finding) -> Finding {
        guard let created, case .problem(let problem) = finding, problem.status.rawValue < 500
        else { return finding }
        return .payment(created)
    }
}
