import HTTPProtocol
import PaymentProtocol
import PaymentProviders
import Primitives
import ProviderStandIns

/// An adapter connected directly to its provider's stand-in, for rules without randomness.
struct ProviderDriver<Account: ProviderAccount> {
    let adapter: any ProviderAdapter
    var standIn: ProviderStandIn<Account>
    var now = WallTime(1_800_000_000_000)
    /// The requests that the provider received, in order.
    private(set) var requests: [WebRequest] = []
    /// The rejection that the last conversation ended with, besides its finding.
    private(set) var rejection: ProviderRejection?
    private var serial = 0

    init(_ adapter: any ProviderAdapter, _ standIn: ProviderStandIn<Account>) {
        self.adapter = adapter
        self.standIn = standIn
    }

    /// The operations of `requests`, such as `POST confirm`.
    var calls: [String] {
        requests.map { request in
            let path = request.target.prefix { $0 != "?" }
            return "\(request.method) \(path.split(separator: "/").last ?? "")"
        }
    }

    /// The charges, as the stand-in's own page lists them.
    var charges: [ProviderPayment] {
        mutating get {
            let answer = standIn.respond(to: WebRequest("GET", "/charges"), at: now)
            guard case .array(let charges)? = (try? JSONValue(parsing: answer.body))?["data"] else {
                return []
            }
            return charges.compactMap { ProviderPayment($0) }
        }
    }

    /// A node's request, with its own key if the protocol requires one.
    @discardableResult
    mutating func ask(_ request: PaymentRequest) -> Finding {
        serial += 1
        let key: String
        switch request {
        case .create(let terms): key = "\(terms.id):create"
        case .fetch: key = ""
        case .confirm(let confirmation): key = "\(confirmation.id):confirm:\(serial)"
        case .cancel(let id, _): key = "\(id):cancel:\(serial)"
        case .refund(let terms): key = "\(terms.id):refund"
        }
        return hold(adapter.conversation(for: request, key: key, at: now))
    }

    /// The current state of a webhook's subject, or nil if the webhook reports nothing.
    mutating func read(_ webhook: WebRequest) -> PaymentEvent? {
        guard
            case .relevant(let conversation) = adapter.read(
                webhook: webhook.body, webhook.headers, at: now)
        else { return nil }
        return hold(conversation).event
    }

    mutating func hold(_ conversation: any Conversation) -> Finding {
        var conversation = conversation
        var step = conversation.begin()
        while case .call(let call) = step { step = conversation.takeResponse(answer(call)) }
        rejection = conversation.rejection
        guard case .end(let finding) = step else { return .problem(.noSuchResource) }
        return finding
    }

    /// Retries as the gateway does, where the provider's rules allow it.
    private mutating func answer(_ call: OutgoingCall) -> WebResponse? {
        for tries in 1... {
            requests.append(call.request)
            var request = call.request
            request.headers["Host"] = "provider"
            let response = standIn.respond(to: request, at: now)
            let heard = response.isLost ? nil : response
            if tries == 3 || !adapter.shouldRepeat(call, after: heard) { return heard }
            now = now + .seconds(1)
        }
        return nil
    }

    /// Creates a payment, and confirms it with its token.
    /// - Returns: the provider's id, and what the confirm found.
    mutating func pay(
        _ id: String = "pay_1", token: String, amount: Int64 = 4_500, currency: String = "EUR"
    ) -> (reference: String, Finding) {
        let terms = PaymentTerms(
            id: id, amount: amount, currency: currency, token: token, beganAt: now)
        guard case .payment(let payment) = ask(.create(terms)) else {
            return ("", ask(.create(terms)))
        }
        let confirmation = PaymentConfirmation(
            reference: payment.reference, id: id, token: token)
        return (payment.reference, ask(.confirm(confirmation)))
    }
}

extension Finding {
    var payment: ProviderPayment? { if case .payment(let payment) = self { payment } else { nil } }
    var refund: ProviderRefund? { if case .refund(let refund) = self { refund } else { nil } }
    var problem: HTTPStatus? { if case .problem(let it) = self { it.status } else { nil } }
    var status: ProviderPayment.Status? { payment?.status }
}
