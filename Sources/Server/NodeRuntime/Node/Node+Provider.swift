import API
import Inventory
import NodeCore
import NodeDirectory
import PaymentProtocol
import Primitives
import SystemIO
import Telemetry

/// The payment provider, and its configured `host:port`.
struct ProviderLink {
    let address: String
    /// As in the configuration.
    let kind: String
    let client: PaymentClient
}

extension NodeConfiguration {
    /// How buyers pay if no payment program has a say in it.
    var paymentForm: PaymentForm? {
        payments.url == nil || payments.provider == .own
            ? PaymentForm(ofProvider: payments.provider.rawValue) : nil
    }
}

extension Node {
    /// How often the name is resolved again, because its address may change.
    private static let providerLookupInterval = Milliseconds.seconds(10)
    /// Also how soon a node notices that the payment program is gone while nobody pays.
    private static let formInterval = Milliseconds.seconds(20)
    /// After a call without an answer. An alert counts these.
    private static let formRetryInterval = Milliseconds.seconds(5)

    /// Names are resolved on a separate thread, so that an unavailable name server can't delay a
    /// node's start or its heartbeats.
    func findProvider() {
        guard let provider else { return }
        let (text, inbox) = (provider.address, inbox)
        if let address = SocketAddress(text) { return provider.client.call(at: [address]) }
        _ = try? Thread.start(name: "holdfast-names") {
            let found = Result { () throws(AddressError) in try SocketAddress.resolve(text) }
            _ = inbox.offer(.providerFound(found))
        }
        loop.schedule(after: Self.providerLookupInterval) { [weak self] in self?.findProvider() }
    }

    func callProvider(at addresses: Result<[SocketAddress], AddressError>) {
        switch addresses {
        case .success(let addresses): provider?.client.call(at: addresses)
        case .failure(let error):
            logger.warn("payment provider's address can't be resolved", ["reason": "\(error)"])
        }
    }

    /// Periodically asks the payment program how pages should show its provider's form. Without an
    /// answer, pages keep the last one.
    func learnPaymentForm() {
        guard !core.takesOwnPayments else { return watchFormerProvider() }
        provider?.client.askForForm(of: provider?.kind ?? "") { [weak self] form, problem in
            guard let self else { return }
            checks.paymentProblem =
                problem.map { "Payments fail: \($0)" }
                ?? (form == nil ? WatchedProgram.payments.silence : nil)
            if let form {
                for handler in handlers { handler.learn(form) }
            } else {
                metrics.paymentCalls[.unanswered].add()
            }
            loop.schedule(after: form == nil ? Self.formRetryInterval : Self.formInterval) {
                [weak self] in self?.learnPaymentForm()
            }
        }
    }
}

extension Node {
    /// With `own`, a payment program is missed only while a former provider has work left.
    private func watchFormerProvider() {
        func note(_ problem: String?) {
            checks.paymentProblem = problem
            loop.schedule(after: Self.formRetryInterval) { [weak self] in
                self?.watchFormerProvider()
            }
        }
        let work = core.inventory.workOfProvider
        // Without a program, refunds are a problem of their own, because a person can pay them.
        guard work.payments > 0 || work.refunds > 0 && provider != nil else { return note(nil) }
        guard let provider else {
            return note(
                "Payments are still open at the former provider, and their seats stay locked. "
                    + "Follow \"Change the provider\" in the runbook.")
        }
        provider.client.askForForm(of: provider.kind) { form, problem in
            note(
                problem.map { "The former provider's payments and refunds fail: \($0)" }
                    ?? (form == nil ? HealthChecks.formerProgramSilence : nil))
        }
    }
}
