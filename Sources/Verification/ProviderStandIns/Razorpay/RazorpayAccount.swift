import HTTPProtocol
package import PaymentProviders
package import Primitives

/// A test double for the parts of Razorpay that an adapter needs for orders with manual capture.
/// `POST /checkout` replaces the buyer's payment in Razorpay's window.
package typealias RazorpayStandIn = ProviderStandIn<RazorpayAccount>

extension ProviderStandIn where Account == RazorpayAccount {
    /// - Parameter key: the key's id, a colon, and its secret.
    package init(
        key: String, webhookSecrets: WebhookSecrets, misbehaviour: Misbehaviour = .none
    ) {
        self.init(
            account: RazorpayAccount(key: key), secrets: webhookSecrets, misbehaviour: misbehaviour)
    }
}

/// A shop's account in that test double. This file routes requests and emits events. The extensions
/// have the rules for orders, payments and disputes.
package struct RazorpayAccount: ProviderAccount {
    /// Work that runs later, on a timer.
    enum Task: Sendable {
        /// The bank authorizes a payment late.
        case authorize(payment: String)
        /// Money that the shop didn't capture is returned.
        case returnUncaptured(payment: String)
        case settleRefund(String, RazorpayRefund.State)
        /// The cardholder disputes the payment with their bank.
        case dispute(payment: String, end: String)
        case closeDispute(String, end: String)
    }

    private let credentials: String
    let keySecret: String
    private var idempotencyKeys = IdempotencyKeys()
    var ids = IDMaker(length: 14)
    var orders = Records<RazorpayOrder>()
    /// Ids of orders by their receipts.
    var ordersByReceipt: [String: String] = [:]
    var payments = Records<RazorpayPayment>()
    var refunds = Records<RazorpayRefund>()
    var disputes = Records<RazorpayDispute>()
    /// The balance available for refunds. Nil means unlimited.
    var balance: Int64?
    var schedule = Schedule<Task>()
    private var unsentEvents: [ProviderEvent] = []

    /// Razorpay retries a webhook for a day, and then switches the endpoint off.
    package static let webhookPeriod = Milliseconds.seconds(24 * 3_600)
    package static let webhookPauseMin = Milliseconds(500)

    init(key: String) {
        credentials = BasicCredentials.header(key)
        keySecret = String(key.drop { $0 != ":" }.dropFirst())
    }

    package static func page(for request: WebRequest) -> WebResponse? {
        switch (request.method, request.path) {
        case ("GET", "/v1/checkout.js"): .page("text/javascript", PackageResources.checkout_js)
        case ("GET", "/checkout/window"): .page("text/html", PackageResources.checkout_window_html)
        default: nil
        }
    }

    package func kind(of request: WebRequest) -> RequestKind {
        if ["/checkout", "/dashboard/balance"].contains(request.path) { return .buyer }
        return request.method == "GET" ? .read : .write
    }

    package func refusal(
        of request: WebRequest, inFlight _: Int, at _: WallTime
    ) -> WebResponse? {
        request.headers["authorization"] == credentials ? nil : RazorpayProblem.wrongKey.response
    }

    package func refusal(for reason: Fault.Refusal) -> WebResponse {
        switch reason {
        case .tooManyRequests: RazorpayProblem.tooManyRequests.response
        case .conflict: RazorpayProblem.conflict.response
        }
    }

    // MARK: requests

    package mutating func respond(
        to request: WebRequest, failure: Fault.Failure?, at now: WallTime
    ) -> WebResponse {
        do throws(RazorpayProblem) {
            if request.path == "/checkout" { return try checkout(request, at: now) }
            if request.path == "/dashboard/balance" {
                balance = Int64(
                    String(decoding: request.body.dropFirst("available=".count), as: UTF8.self))
                return .json(200, Array("{}".utf8))
            }
            let endpoint = try RazorpayEndpoint(request)
            let fields = try RazorpayFields(of: request, known: endpoint.fields)
            guard case .createRefund = endpoint, let key = request.headers["x-refund-idempotency"]
            else { return execute(endpoint, fields, failure, at: now) }
            return try respond(to: request, endpoint, fields, key: key, failure, at: now)
        } catch {
            return error.response
        }
    }

    /// Answers a request with an idempotency key, which only refunds have.
    private mutating func respond(
        to request: WebRequest, _ endpoint: RazorpayEndpoint, _ fields: RazorpayFields,
        key: String, _ failure: Fault.Failure?, at now: WallTime
    ) throws(RazorpayProblem) -> WebResponse {
        guard key.utf8.count >= 10, key.utf8.allSatisfy(\.isAllowedInRefundKey) else {
            throw RazorpayProblem(
                field: "X-Refund-Idempotency",
                "The key must have at least 10 characters: letters, digits, hyphens, underscores.")
        }
        let content = "\(request.path) \(String(decoding: request.body, as: UTF8.self))"
        switch idempotencyKeys.find(key, content, at: now) {
        case .usedByOtherRequest:
            throw RazorpayProblem(400, "This key belongs to a request with another body.")
        case .inFlight: throw .conflict
        case .answered(let answer): return answer
        case .new:
            if failure == .beforeEffect { return RazorpayProblem.failure.response }
            let answer = execute(endpoint, fields, nil, at: now)
            guard answer.status == 200 else { return answer }
            idempotencyKeys.store(
                answer, of: content, under: key, at: now, isSlow: failure == .stillInFlight)
            return failure == .afterEffect ? RazorpayProblem.failure.response : answer
        }
    }

    private mutating func execute(
        _ endpoint: RazorpayEndpoint, _ fields: RazorpayFields, _ failure: Fault.Failure?,
        at now: WallTime
    ) -> WebResponse {
        if failure == .beforeEffect { return RazorpayProblem.failure.response }
        let answer: WebResponse
        do throws(RazorpayProblem) {
            answer = .json(200, try self.answer(endpoint, fields, at: now).bytes)
        } catch {
            answer = error.response
        }
        return failure == .afterEffect ? RazorpayProblem.failure.response : answer
    }

    private mutating func answer(
        _ endpoint: RazorpayEndpoint, _ fields: RazorpayFields, at now: WallTime
    ) throws(RazorpayProblem) -> JSONFragment {
        switch endpoint {
        case .createOrder: try createOrder(fields, at: now)
        case .listOrders: try listOrders(fields)
        case .fetchOrder(let id): try order(id).json
        case .updateOrder(let id): try updateNotes(id, fields)
        case .listPayments(let id): payments(of: id)
        case .fetchPayment(let id): try payment(id).json
        case .capture(let id): try capture(id, fields, at: now)
        case .createRefund(let id): try refund(id, fields, at: now)
        case .listRefunds(let id):
            Self.collection(refunds.rows.filter { $0.payment == id }.map(\.json))
        case .fetchRefund(let id): try refund(id).json
        case .fetchDispute(let id): try dispute(id).json
        }
    }

    func payments(of order: String) -> JSONFragment {
        Self.collection(payments.rows.filter { $0.order == order }.map(\.json))
    }

    static func collection(_ items: [JSONFragment]) -> JSONFragment {
        var bytes: [UInt8] = []
        bytes.appendJSONObject { collection in
            collection.field("entity", "collection")
            collection.field("count", items.count)
            collection.array("items") { array in
                for item in items { array.element(item) }
            }
        }
        return JSONFragment(bytes)
    }

    // MARK: events

    /// Emits an event.
    /// - Parameter entities: the event's subjects, by kind.
    mutating func emit(
        _ event: StaticString, _ entities: [(kind: StaticString, json: JSONFragment)],
        at now: WallTime
    ) {
        var body: [UInt8] = []
        body.appendJSONObject { envelope in
            envelope.field("entity", "event")
            envelope.field("event", event.description)
            envelope.array("contains") { kinds in
                for entity in entities { kinds.element(entity.kind.description) }
            }
            envelope.object("payload") { payload in
                for entity in entities {
                    payload.object(entity.kind) { $0.field("entity", entity.json) }
                }
            }
            envelope.field("created_at", now.rawValue / 1_000)
        }
        unsentEvents.append(ProviderEvent(id: ids.next("evt", at: now), body: body, time: now))
    }

    package mutating func takeEvents() -> [ProviderEvent] {
        defer { unsentEvents.removeAll(keepingCapacity: true) }
        return unsentEvents
    }

    package func recordDelivery(of event: String) {}

    /// Events from before a change of the secret are still signed with the former one.
    package static func webhook(
        _ event: ProviderEvent, secrets: WebhookSecrets, at now: WallTime
    ) -> WebRequest {
        let former = event.isOlderThanSecret ? secrets.former : nil
        return WebRequest(
            "POST", "/",
            headers: [
                "content-type": "application/json", "x-razorpay-event-id": event.id,
                "x-razorpay-signature": RazorpaySignature.header(
                    event.body, secret: former ?? secrets.current),
            ], body: event.body)
    }

    package static func event(of webhook: WebRequest) -> String? {
        webhook.headers["x-razorpay-event-id"]
    }

    package var charges: [Charge] {
        payments.rows.filter { $0.state == .captured }.map { payment in
            Charge(
                attempt: orders[payment.order]?.receipt, payment: payment.id,
                amount: payment.amount, refunded: payment.refunded, currency: payment.currency,
                lost: disputes.rows.first { $0.payment == payment.id && $0.isDeducted }?
                    .amount ?? 0)
        }
    }
}

extension UInt8 {
    fileprivate var isAllowedInRefundKey: Bool {
        switch self {
        case UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "a")...UInt8(ascii: "z"),
            UInt8(ascii: "A")...UInt8(ascii: "Z"), UInt8(ascii: "-"), UInt8(ascii: "_"):
            true
        default: false
        }
    }
}

/// Razorpay's signatures (razorpay.com/docs/webhooks/validate-test).
package enum RazorpaySignature {
    /// The value of `X-Razorpay-Signature`. It contains no timestamp.
    package static func header(_ body: [UInt8], secret: [UInt8]) -> String {
        Hex.encode(HMACSHA256.authenticate(body, key: secret))
    }

    /// The proof, passed from the buyer's window to the shop, that the payment belongs to the
    /// order.
    package static func proof(order: String, payment: String, keySecret: String) -> String {
        header(Array("\(order)|\(payment)".utf8), secret: Array(keySecret.utf8))
    }
}
