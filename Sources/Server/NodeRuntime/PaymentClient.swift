package import HTTPConnections
package import HTTPProtocol
import Inventory
package import NodeCore
import NodeDirectory
package import PaymentProtocol
package import Primitives
package import SystemIO

/// Makes the core's calls to the payment program over HTTP, on the given loop. That program talks
/// to the payment provider. Every call completes once, within twice the timeout for each of its
/// requests.
///
/// A wrong conclusion could free seats that are paid for. So anything but the provider's clear
/// answer about the requested payment is `unknown`, and a call that certainly had no effect is
/// `notTaken`. For example, when a payment is created:
///
/// | response | result |
/// |---|---|
/// | 200 with this payment | `payment` |
/// | 402 from the provider | `refused`, as declined |
/// | 402 from a proxy, 500, or a timeout | `unknown` |
/// | 429, or no connection | `notTaken` |
package final class PaymentClient {
    private let payments: HTTPClient
    /// A separate pool, so that refunds, which nobody waits for, never delay a payment.
    private let refunds: HTTPClient
    private let host: HTTPHost
    private let timeout: Milliseconds
    /// The terms of each refund that `reconcile` has sent, until the answer is final. A retry must
    /// send the same terms. If it calculated them again, the provider's refunded total would
    /// include the first attempt, which would be mistaken for a refund of the old cluster.
    private var openRefunds: [RefundID: RefundTerms] = [:]
    private static let openRefundsMax = 100_000

    /// - Parameters:
    ///   - addresses: empty until they are known. Meanwhile, calls are `notTaken`.
    ///   - host: the provider's `host:port`, for the `Host` header.
    ///   - connectionsMax: the limit on concurrent calls, excluding a few for refunds.
    ///   - allowance: lends the descriptors for these calls.
    ///   - waitingMax: calls that may wait for a connection. Any more are `notTaken`.
    ///   - timeout: for a connection, and again for the answer. The outcome of a call whose answer
    ///     was lost must be known within 10 s.
    package init(
        loop: EventLoop, addresses: [SocketAddress], host: HTTPHost, connectionsMax: Int,
        allowance: ConnectionAllowance? = nil, waitingMax: Int = 16_384,
        timeout: Milliseconds = .seconds(3)
    ) {
        payments = HTTPClient(
            loop: loop, addresses: addresses, connectionsMax: connectionsMax,
            waitingMax: waitingMax)
        payments.allowance = allowance
        // Close idle connections. Otherwise each former leader would keep thousands of them open.
        payments.idleMax = .seconds(30)
        refunds = HTTPClient(
            loop: loop, addresses: addresses, connectionsMax: RefundShare.callsMax,
            waitingMax: RefundShare.callsMax)
        self.host = host
        self.timeout = timeout
    }

    /// Sets the provider's addresses.
    package func call(at addresses: [SocketAddress]) {
        payments.addresses = addresses
        refunds.addresses = addresses
    }

    /// Makes the call. `completion` is called once, on the loop's thread.
    package func perform(
        _ call: ProviderCall, completion: @escaping (ProviderCallID, ProviderResult) -> Void
    ) {
        // Only the refunds of a restored cluster have `settledRefunds`.
        if case .refund(let refund) = call.request, let settled = call.settledRefunds {
            return reconcile(refund, with: settled) { completion(call.id, $0) }
        }
        let client = if case .refund = call.request { refunds } else { payments }
        client.send(call.http(to: host), timeout: timeout) { answer in
            completion(call.id, call.request.result(of: answer))
        }
    }

    /// Sends a restored cluster's refund. The old cluster may have made this refund already, in
    /// entries that the restore has lost.
    ///
    /// This first reads the payment. If its answer says that the payment program deducts such
    /// refunds itself, the whole refund is sent. Otherwise this function deducts them. For example,
    /// if 45 EUR are due, and the provider has refunded 20 EUR more than `settled` explains, it
    /// requests 25 EUR.
    /// - Parameter settled: the payment's refunds that this cluster knows to be complete.
    private func reconcile(
        _ refund: RefundView, with settled: [SettledRefund],
        completion: @escaping (ProviderResult) -> Void
    ) {
        if let terms = openRefunds[refund.id] { return send(terms, for: refund, completion) }
        let fetch = PaymentRequest.fetch(
            id: refund.payment.text, reference: refund.paymentReference)
        refunds.send(fetch.http(to: host, serial: ""), timeout: timeout) { [weak self] answer in
            guard let self else { return }
            guard case .success(let response) = answer, [200, 404].contains(response.status) else {
                return completion(.unknown(reason: "the payment can't be read"))
            }
            let whole = RefundTerms(refund, settled: settled)
            // Send the whole refund if the program accounts for lost refunds itself
            // (`supportField`), or if the answer has no payment to compare with.
            guard let body = try? JSONValue(parsing: response.body),
                body[RefundTerms.supportField] != .boolean(true),
                let payment = ProviderPayment(body)
            else { return send(whole, for: refund, completion) }
            // If the provider's total already covers this refund, the old cluster has made it.
            guard let rest = whole.remainder(afterTotal: payment.amountRefunded) else {
                return completion(.refunded(reference: RefundTerms.totalReference))
            }
            send(rest, for: refund, completion)
        }
    }

    private func send(
        _ terms: RefundTerms, for refund: RefundView,
        _ completion: @escaping (ProviderResult) -> Void
    ) {
        if openRefunds.count >= Self.openRefundsMax { openRefunds = [:] }
        openRefunds[refund.id] = terms
        let request = PaymentRequest.refund(terms).http(to: host, serial: "")
        refunds.send(request, timeout: timeout) { [weak self] answer in
            var result = ProviderCall.Request.refund(refund).result(of: answer, to: terms)
            switch result {
            case .refunded, .refundFailed, .refused: self?.openRefunds[refund.id] = nil
            case .payment, .absent, .refundPending, .notTaken, .unknown: break
            }
            // If only a part was requested, `RefundTerms.remainder` has given it another id. Then
            // say in the reference that the old cluster's refunds paid the rest.
            if case .refunded(let reference) = result, terms.id != refund.id.text {
                result = .refunded(reference: "\(RefundTerms.totalReference) and \(reference)")
            }
            completion(result)
        }
    }

    /// Asks for the details that pages need to show the provider's own form.
    /// - Parameters:
    ///   - provider: its name, which is the whole answer if the program lacks this call.
    ///   - completion: called once, with nil if there was no usable answer. It also gets the
    ///     incident that the program has with its provider, if any.
    package func askForForm(
        of provider: String, completion: @escaping (PaymentForm?, _ incident: String?) -> Void
    ) {
        guard let target = RequestTarget("/v1/form") else { return completion(nil, nil) }
        refunds.send(HTTPRequest(.get, target, host: host), timeout: timeout) { answer in
            guard case .success(let response) = answer else { return completion(nil, nil) }
            let form: PaymentForm? =
                switch response.status {
                case 200: (try? JSONValue(parsing: response.body)).flatMap { PaymentForm($0) }
                case 404: PaymentForm(ofProvider: provider)
                default: nil
                }
            completion(form, response.head.fields.text("holdfast-problem"))
        }
    }
}

extension PaymentForm {
    /// A form with only the provider's name.
    package init(ofProvider name: String) {
        self.init(members: [JSONValue.Member("provider", .string(name))], sources: [])
    }
}

extension ProviderCall {
    fileprivate func http(to host: HTTPHost) -> HTTPRequest {
        // `serial` is unique to this call, even across changes of leader and restores.
        let subject = request.subject
        let serial = "\(history.rawValue).\(term.rawValue).\(id.rawValue)"
        let asked: PaymentRequest
        switch request {
        case .create(let payment):
            var terms = PaymentTerms(
                id: subject, amount: payment.amount, currency: payment.currency,
                token: payment.token, beganAt: payment.createdAt == .zero ? nil : payment.createdAt,
                purpose: payment.purpose)
            if confirmsAtOnce {
                terms.earlyConfirmation = EarlyConfirmation(
                    key: "\(subject):confirm:\(serial)", receiptAddress: payment.receiptAddress)
            }
            asked = .create(terms)
        case .fetch(let payment):
            asked = .fetch(
                id: subject, reference: payment.reference.isEmpty ? nil : payment.reference)
        case .confirm(let payment):
            asked = .confirm(
                PaymentConfirmation(
                    reference: payment.reference, id: subject, token: payment.token, proof: proof,
                    receiptAddress: payment.receiptAddress))
        case .cancel(let payment): asked = .cancel(id: subject, reference: payment.reference)
        case .refund(let refund): asked = .refund(RefundTerms(refund))
        }
        return asked.http(to: host, serial: serial)
    }
}

extension ProviderCall.Request {
    /// Our id of the payment or the refund.
    fileprivate var subject: String {
        switch self {
        case .create(let payment), .confirm(let payment), .cancel(let payment),
            .fetch(let payment):
            payment.id.text
        case .refund(let refund): refund.id.text
        }
    }

    /// Interprets the response to this call. `refused` and `absent` can free seats, so they count
    /// only if the body shows that the provider has answered, and not a proxy on the way.
    /// - Parameter terms: what was sent for a refund, if that may differ from the refund.
    fileprivate func result(
        of answer: Result<ClientResponse, HTTPClientError>, to terms: RefundTerms? = nil
    ) -> ProviderResult {
        let response: ClientResponse
        switch answer {
        case .failure(.notSent(let reason)): return .notTaken(reason: "not sent: \(reason)")
        case .failure(.unanswered(let reason)): return .unknown(reason: "no response: \(reason)")
        case .failure(.timedOut): return .unknown(reason: "no response in time")
        case .success(let success): response = success
        }
        if response.status == 200 {
            return success(response.body, terms) ?? .unknown(reason: "unexpected response")
        }
        let body = try? JSONValue(parsing: response.body)
        let (isFromProvider, detail) = ProviderProblem.read(body, status: response.status)
        let reason = "status \(response.status): \(detail.prefix(200))"
        if response.status == 429 { return .notTaken(reason: reason) }
        guard isFromProvider else { return .unknown(reason: reason) }
        switch (self, response.status) {
        case (.create, 400), (.create, 422): return .refused(reason: reason)
        case (.create, 402): return .refused(reason: reason, cause: .declined)
        case (.confirm, 404), (.cancel, 404), (.fetch, 404): return .absent
        // The refund stays due, and is retried.
        case (.refund, 402): return .refused(reason: reason, cause: .insufficientFunds)
        case (.refund, 422): return .refused(reason: reason)
        // This includes a 404 for a create. If that counted as `absent`, the core would create the
        // payment again at once.
        default: return .unknown(reason: reason)
        }
    }

    /// Interprets a 200 response. Nil unless the body is about the requested payment, or about the
    /// requested refund in its full amount.
    private func success(_ body: [UInt8], _ terms: RefundTerms?) -> ProviderResult? {
        switch self {
        case .create, .confirm, .cancel, .fetch:
            ProviderPayment(parsing: body).flatMap { $0.id == subject ? .payment($0) : nil }
        case .refund(let view):
            (try? JSONValue(parsing: body)).flatMap(ProviderRefund.init).flatMap { refund in
                let asked = terms ?? RefundTerms(view)
                guard refund.id == asked.id, refund.amount == asked.amount else { return nil }
                return switch refund.status {
                case .succeeded: .refunded(reference: refund.reference)
                case .pending: .refundPending(lacksFunds: refund.lacksFunds)
                case .failed:
                    .refundFailed(reference: refund.reference, isDisputed: refund.isDisputed)
                }
            }
        }
    }
}

extension PaymentDetails {
    /// The description that people see at the provider. An organizer may rename the event between
    /// two calls for one payment, so a different description doesn't mean a different payment.
    fileprivate var purpose: PaymentPurpose? {
        guard let event, !eventName.isEmpty else { return nil }
        return PaymentPurpose(
            description: eventName, order: order.text, event: event.text,
            reference: shopReference ?? "")
    }
}

/// Work for the payment client. It is a value that can be sent between threads, because the client
/// runs on the first HTTP thread if there is one.
enum PaymentTask: Sendable {
    case useAddresses([SocketAddress])
    case call(ProviderCall)
    case askForForm(provider: String)
}

extension PaymentClient {
    /// Nil if there is no payment program.
    convenience init?(
        _ settings: PaymentSettings, on loop: EventLoop, _ allowance: ConnectionAllowance
    ) {
        guard let url = settings.url.flatMap({ HTTPURL($0) }) else { return nil }
        self.init(
            loop: loop, addresses: [], host: url.authority, connectionsMax: settings.callsMax,
            allowance: allowance)
    }

    /// - Parameter report: gets the task's result, if it has one, on the client's thread.
    func take(_ task: PaymentTask, report: @escaping (NodeMessage) -> Void) {
        switch task {
        case .useAddresses(let addresses): call(at: addresses)
        case .call(let call): perform(call) { report(.providerAnswered($0, $1)) }
        case .askForForm(let provider):
            askForForm(of: provider) { report(.paymentForm($0, incident: $1)) }
        }
    }
}
