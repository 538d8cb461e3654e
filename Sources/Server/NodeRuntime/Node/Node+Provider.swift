import API
import Inventory
import NodeCore
import NodeDirectory
import PaymentProtocol
import Primitives
import SystemIO
import Telemetry

/// A node's link to the payment program, which talks to the payment provider on the node's behalf.
struct ProviderLink {
    enum Client {
        case onThisThread(PaymentClient)
        case onHTTPThread(Mailbox<PaymentTask>)
    }

    let address: String
    /// The provider's name, as in the configuration.
    let kind: String
    let client: Client
}

extension NodeConfiguration {
    /// The description of the payment form that pages show, if the configuration alone determines
    /// it. Nil if the payment program has to be asked.
    var paymentForm: PaymentForm? {
        payments.url == nil || payments.provider == .own
            ? PaymentForm(ofProvider: payments.provider.rawValue) : nil
    }
}

extension Node {
    /// How often the payment program's name is resolved again, because its address may change.
    private static let providerLookupInterval = Milliseconds.seconds(10)
    /// How often the payment program is asked for its form. This is also how soon a node notices
    /// that the program is gone while nobody pays.
    private static let formInterval = Milliseconds.seconds(20)
    /// How soon it is asked again after a call without an answer. Each such call adds to the metric
    /// of unanswered calls, so the alert on that metric depends on this rate.
    private static let formRetryInterval = Milliseconds.seconds(5)

    /// Looks up the payment program's address. Names are resolved on a separate thread, so that an
    /// unavailable name server can't delay a node's startup or its heartbeats.
    func resolveProviderAddress() {
        guard let provider else { return }
        let text = provider.address
        let inbox = inbox
        if let address = SocketAddress(text) { return post([.useAddresses([address])]) }
        _ = try? Thread.start(name: "holdfast-names") {
            let found = Result { () throws(AddressError) in try SocketAddress.resolve(text) }
            _ = inbox.offer(.providerFound(found))
        }
        loop.schedule(after: Self.providerLookupInterval) { [weak self] in
            self?.resolveProviderAddress()
        }
    }

    /// Passes the result of a lookup to the payment client, for its later calls.
    func callProvider(at addresses: Result<[SocketAddress], AddressError>) {
        switch addresses {
        case .success(let addresses): post([.useAddresses(addresses)])
        case .failure(let error):
            logger.warn("payment provider's address can't be resolved", ["reason": "\(error)"])
        }
    }

    func callProvider(_ calls: [ProviderCall]) {
        guard provider != nil else { return }
        metrics.queueDepth[.payments].add(Int64(calls.count))
        post(calls.map { .call($0) })
    }

    func receive(_ result: ProviderResult, of call: ProviderCallID) {
        metrics.queueDepth[.payments].add(-1)
        metrics.paymentCalls[result.isUsable ? .answered : .unanswered].add()
        handle(.provider(call, result))
    }

    private func post(_ tasks: [PaymentTask]) {
        switch provider?.client {
        case nil: break
        case .onThisThread(let client):
            for task in tasks { client.take(task) { [unowned self] in take($0) } }
        case .onHTTPThread(let mailbox):
            guard !mailbox.offer(contentsOf: tasks) else { return }
            // The mailbox is full. Retry later, because the core waits for the result of every
            // call.
            loop.schedule(after: NodeCoreConfiguration.tick) { [weak self] in self?.post(tasks) }
        }
    }

    /// Periodically asks the payment program how pages should show its provider's form. Without an
    /// answer, pages keep the last form.
    func pollPaymentForm() {
        // With the provider `own`, the shop takes the money itself. A payment program is then
        // needed only to finish a former provider's payments and refunds. Without a program, open
        // payments are an incident here. Refunds aren't, because `findingsOfRefunds` reports them,
        // and a person can pay them.
        if core.takesOwnPayments {
            let needsCheck =
                totals.paymentsAtProvider > 0 || (totals.refundsAtProvider > 0 && provider != nil)
            guard needsCheck else { return recordPaymentIncident(nil) }
            guard provider != nil else {
                return recordPaymentIncident(
                    "Payments are still open at the former provider, and their seats stay locked. "
                        + "Follow \"Change the provider\" in the runbook.")
            }
        }
        if let provider { post([.askForForm(provider: provider.kind)]) }
    }

    /// Handles the payment program's answer to `pollPaymentForm`. `form` is nil if there was no
    /// usable answer, and `incident` is the program's own report of trouble with its provider.
    func receive(_ form: PaymentForm?, incident: String?) {
        // If the shop takes the money itself, pages need no form. The call has only checked that
        // the former provider's program still works.
        if core.takesOwnPayments {
            return recordPaymentIncident(
                incident.map { "The former provider's payments and refunds fail: \($0)" }
                    ?? (form == nil ? HealthChecks.formerProgramSilence : nil))
        }
        let failure = incident.map { "Payments fail: \($0)" }
        guard let form else {
            metrics.paymentCalls[.unanswered].add()
            return recordPaymentIncident(failure ?? WatchedProgram.payments.silence)
        }
        for handler in handlers { handler.learn(form) }
        recordPaymentIncident(failure, askAgainIn: Self.formInterval)
    }

    /// Records what is wrong with payments, if anything, and schedules the next call for the form.
    private func recordPaymentIncident(
        _ incident: String?, askAgainIn delay: Milliseconds = Node.formRetryInterval
    ) {
        checks.paymentIncident = incident
        loop.schedule(after: delay) { [weak self] in self?.pollPaymentForm() }
    }
}
