package import HTTPProtocol
package import Primitives

/// A node's request to the program that talks to its payment provider. `PaymentProtocol.md` in the
/// manual describes the calls for authors of such programs.
///
/// On the wire, `attempt_id` is our id of a payment and `payment_id` is the provider's. Here, the
/// provider's id is called a reference, except in `PaymentPurpose`.
///
/// A purchase usually takes two steps. `create` makes a payment of, say, 4500 EUR cents under our
/// id `pay_…`, and the answer has the reference `pi_…`. `confirm` then takes the money. If an
/// answer is lost, the node uses `fetch` to find out what has happened.
package enum PaymentRequest: Hashable, Sendable {
    /// Create the payment, or return it if it exists.
    case create(PaymentTerms)
    /// Find the payment, by the provider's id if it is known.
    case fetch(id: String, reference: String?)
    /// Collect the money of a created payment.
    case confirm(PaymentConfirmation)
    /// Cancel the payment, unless it has ended.
    case cancel(id: String, reference: String)
    /// Refund part or all of a payment that has succeeded.
    case refund(RefundTerms)

    /// The largest request body. The longest is that of a refund with all its `settled` refunds.
    package static let bodyBytesMax = 64 * 1_024

    /// The largest amount, in minor units. It is enough for 100 seats at the highest price. Ninety
    /// thousand such amounts can be added up without overflow.
    private static let amountMax: Int64 = 100_000_000_000_000
}

/// The data from which a payment is created. The node may send it several times with the same
/// idempotency key, and providers refuse a known key with other data. So don't add anything that
/// can change in between.
package struct PaymentTerms: Hashable, Sendable {
    /// Our id.
    package var id: String
    /// In minor units, as defined by ISO 4217.
    package var amount: Int64
    package var currency: String
    /// The buyer's means of payment. Empty if they pay in the provider's own window.
    package var token: String
    /// When the payment began. Nil if the node doesn't say. The program needs this because
    /// providers forget idempotency keys after some time, and would then create the payment again.
    package var beganAt: WallTime?
    /// The purchase that it pays for. Nil if the node doesn't say.
    package var purpose: PaymentPurpose?
    /// Set if the program may also confirm the payment. It is sent in headers, not in the body.
    package var earlyConfirmation: EarlyConfirmation?
    package init(
        id: String, amount: Int64, currency: String, token: String, beganAt: WallTime? = nil,
        purpose: PaymentPurpose? = nil
    ) {
        self.id = id
        self.amount = amount
        self.currency = currency
        self.token = token
        self.beganAt = beganAt
        self.purpose = purpose
    }
}

/// Lets a program confirm a payment in the call that creates it, which saves the node a call. It
/// travels in headers, because it can differ between repetitions of that call, whose body must not.
/// A program may ignore it.
package struct EarlyConfirmation: Hashable, Sendable {
    /// The `Idempotency-Key` that a separate confirm call would have.
    package var key: String
    package var receiptAddress: String?
    package init(key: String, receiptAddress: String? = nil) {
        self.key = key
        self.receiptAddress = receiptAddress
    }
}

extension PaymentTerms {
    /// Returns the confirmation to send as soon as `payment` has been created or found. Returns nil
    /// unless the node has allowed that, and the payment is unconfirmed and matches these terms.
    package func confirmation(of payment: ProviderPayment) -> PaymentConfirmation? {
        guard let earlyConfirmation, payment.status == .requiresConfirmation, payment.id == id,
            payment.amount == amount, payment.currency == currency
        else { return nil }
        return PaymentConfirmation(
            reference: payment.reference, id: id, token: token,
            receiptAddress: earlyConfirmation.receiptAddress)
    }
}

/// The purpose of a payment, as shown to people at the provider and on bank statements. The
/// purpose can differ between two calls for the same payment, because an organizer may rename the
/// event and a shop may change its reference. It is still the same payment.
package struct PaymentPurpose: Hashable, Sendable {
    /// A text such as the event's name. Never empty.
    package var description: String
    package var order: String
    package var event: String
    /// The shop's own id for the order. Empty if it has none.
    package var reference: String
    package init(description: String, order: String, event: String, reference: String = "") {
        self.reference = reference
        self.description = description
        self.order = order
        self.event = event
    }

    /// The ids that aren't empty, with the names under which providers store them.
    package var ids: [(name: String, id: String)] {
        [("order_id", order), ("event_id", event), ("reference", reference)]
            .filter { !$0.1.isEmpty }
    }
}

/// The data that confirms a payment.
package struct PaymentConfirmation: Hashable, Sendable {
    /// The provider's id of the payment.
    package var reference: String
    /// Our id. Empty if the node doesn't say.
    package var id: String
    /// The buyer's means of payment. Empty once the buyer has taken a step at the provider, such as
    /// a check by their bank, because the provider then has all it needs.
    package var token: String
    /// The proof that the buyer got from the provider's window.
    package var proof: PaymentProof?
    /// Where the provider sends its receipt. Nil for the address that the buyer typed into its
    /// form. The address can be erased between two calls, so it isn't among the `PaymentTerms`,
    /// which must stay the same for their idempotency key.
    package var receiptAddress: String?
    package init(
        reference: String, id: String = "", token: String = "", proof: PaymentProof? = nil,
        receiptAddress: String? = nil
    ) {
        self.reference = reference
        self.id = id
        self.token = token
        self.proof = proof
        self.receiptAddress = receiptAddress
    }
}

/// Proof that a buyer has paid in the provider's own window: the provider's id of the payment, and
/// its signature.
package struct PaymentProof: Hashable, Sendable {
    package var payment: String
    package var signature: String
    package init(payment: String, signature: String) {
        self.payment = payment
        self.signature = signature
    }
}

/// The data from which a refund is created.
package struct RefundTerms: Hashable, Sendable {
    /// Our id.
    package var id: String
    /// The provider's id of the payment.
    package var paymentReference: String
    /// In minor units, as defined by ISO 4217.
    package var amount: Int64
    /// Empty if the node doesn't say.
    package var currency: String
    /// The payment's other paid refunds. Nil unless the node's cluster was restored from a backup.
    /// See `ForgottenRefunds.swift`.
    package var settled: [SettledRefund]?
    /// How much of the payment persons have refunded without the node, as far as it knows.
    package var paidOut: Int64 = 0
    package init(
        id: String, paymentReference: String, amount: Int64, currency: String = "",
        settled: [SettledRefund]? = nil
    ) {
        self.settled = settled
        self.id = id
        self.paymentReference = paymentReference
        self.amount = amount
        self.currency = currency
    }
}

// MARK: the node's side

extension PaymentRequest {
    /// Encodes the request as HTTP.
    /// - Parameter serial: a text that differs from call to call. It goes into the idempotency keys
    ///   of confirms and cancels, because a provider may replay its first answer to a key, even if
    ///   that answer is outdated. Calls that create something keep their key, so that they create
    ///   it only once.
    package func http(to host: HTTPHost, serial: String) -> HTTPRequest {
        switch self {
        case .create(let terms):
            var request = Self.post("/v1/payments", host, key: "\(terms.id):create") { body in
                body.field("attempt_id", terms.id)
                body.field("amount", terms.amount)
                body.field("currency", terms.currency)
                body.field("token", terms.token)
                if let beganAt = terms.beganAt {
                    body.field("created", beganAt.rawValue / 1_000)
                }
                guard let purpose = terms.purpose else { return }
                body.field("description", purpose.description)
                body.field("order_id", purpose.order)
                body.field("event_id", purpose.event)
                if !purpose.reference.isEmpty { body.field("reference", purpose.reference) }
            }
            guard let early = terms.earlyConfirmation else { return request }
            request.headers.add("Holdfast-Confirm") { $0.appendUTF8(of: early.key) }
            if let address = early.receiptAddress {
                request.headers.add("Holdfast-Receipt-Email") {
                    $0.appendUTF8(of: percentEncoded(address))
                }
            }
            return request
        case .fetch(let id, let reference):
            let known = reference.map { "&payment_id=\(percentEncoded($0))" } ?? ""
            return HTTPRequest(
                .get, Self.target("/v1/payments?attempt_id=\(percentEncoded(id))\(known)"),
                host: host)
        case .confirm(let confirmation):
            let path = "/v1/payments/\(percentEncoded(confirmation.reference))/confirm"
            let key = "\(confirmation.id):confirm:\(serial)"
            return Self.post(path, host, key: key) { body in
                body.field("attempt_id", confirmation.id)
                body.field("token", confirmation.token)
                if let address = confirmation.receiptAddress {
                    body.field("receipt_email", address)
                }
                guard let proof = confirmation.proof else { return }
                body.field("proof", proof.payment)
                body.field("signature", proof.signature)
            }
        case .cancel(let id, let reference):
            let path = "/v1/payments/\(percentEncoded(reference))/cancel"
            return Self.post(path, host, key: "\(id):cancel:\(serial)") { body in
                body.field("attempt_id", id)
            }
        case .refund(let terms):
            return Self.post("/v1/refunds", host, key: "\(terms.id):refund") { body in
                body.field("refund_id", terms.id)
                body.field("payment_id", terms.paymentReference)
                body.field("amount", terms.amount)
                body.field("currency", terms.currency)
                if terms.paidOut > 0 { body.field("paid_out", terms.paidOut) }
                guard let settled = terms.settled else { return }
                body.array("settled_refunds") { list in
                    for refund in settled {
                        list.object { object in
                            object.field("refund_id", refund.id)
                            object.field("refund_reference", refund.reference)
                            object.field("amount", refund.amount)
                        }
                    }
                }
            }
        }
    }

    private static func post(
        _ path: String, _ host: HTTPHost, key: String, _ write: (inout JSONObjectWriter) -> Void
    ) -> HTTPRequest {
        var headers = HeaderBlock()
        headers.add("Content-Type", "application/json")
        headers.add("Idempotency-Key") { $0.appendUTF8(of: key) }
        var body: [UInt8] = []
        body.reserveCapacity(384)
        body.appendJSONObject(write)
        return HTTPRequest(.post, target(path), host: host, headers: headers, body: body)
    }

    private static func target(_ path: String) -> RequestTarget {
        guard let target = RequestTarget(path) else {
            invariantFailure("INV-63: \(path) is not a valid target")
        }
        return target
    }
}

// MARK: the provider's side

extension PaymentRequest {
    /// Decodes an HTTP request. Returns nil if the protocol has nothing at its path.
    package init?(_ head: RequestHead, _ body: [UInt8]) throws(ProviderProblem) {
        let path = PathSegments(head.path)
        guard path.segment(0, is: "v1"), path.count == 2 || path.count == 4 else { return nil }
        let isUnderPayments = path.segment(1, is: "payments")
        switch (isUnderPayments, path.count) {
        // POST /v1/payments
        case (true, 2) where head.method == .post:
            let body = try BodyFields(body)
            var terms = PaymentTerms(
                id: try body.text("attempt_id", bytes: 1...128), amount: try body.amount(),
                currency: try body.text("currency", bytes: 3...3),
                token: try body.text("token", bytes: 0...128),
                beganAt: body.optionalTime("created"), purpose: try body.purpose())
            if let key = head.fields.text("holdfast-confirm"), !key.isEmpty {
                let address = head.fields.first("holdfast-receipt-email")
                terms.earlyConfirmation = EarlyConfirmation(
                    key: key, receiptAddress: address.flatMap { try? percentDecoded($0, .plus) })
            }
            self = .create(terms)
        // GET /v1/payments?attempt_id=…
        case (true, 2):
            try head.require(.get, .head, .post)
            guard let id = try head.parameter("attempt_id") else {
                throw ProviderProblem(.badRequest, "attempt_id is missing")
            }
            self = .fetch(id: id, reference: try head.parameter("payment_id"))
        // POST /v1/payments/{reference}/confirm, or …/cancel
        case (true, _):
            let isConfirm = path.segment(3, is: "confirm")
            guard isConfirm || path.segment(3, is: "cancel"), let reference = try? path.text(2)
            else { return nil }
            try head.require(.post)
            let body = try BodyFields(body.isEmpty ? Array("{}".utf8) : body)
            let id = try body.optionalText("attempt_id") ?? ""
            guard isConfirm else {
                self = .cancel(id: id, reference: reference)
                return
            }
            self = .confirm(
                PaymentConfirmation(
                    reference: reference, id: id, token: try body.optionalText("token") ?? "",
                    proof: try body.proof(), receiptAddress: body.receiptAddress()))
        // POST /v1/refunds
        case (false, 2) where path.segment(1, is: "refunds"):
            try head.require(.post)
            let body = try BodyFields(body)
            var terms = RefundTerms(
                id: try body.text("refund_id", bytes: 1...128),
                paymentReference: try body.text("payment_id", bytes: 1...128),
                amount: try body.amount(), currency: try body.optionalText("currency") ?? "",
                settled: try body.settledRefunds())
            terms.paidOut = try body.amount("paid_out", default: 0)
            self = .refund(terms)
        case (false, _):
            return nil
        }
    }

    /// The members of a body. Errors name the member that is wrong.
    private struct BodyFields {
        private let value: JSONValue

        init(_ body: [UInt8]) throws(ProviderProblem) {
            do throws(JSONError) {
                value = try JSONValue(parsing: body)
            } catch {
                throw ProviderProblem(.badRequest, "the body \(error.message)")
            }
        }

        func text(_ name: String, bytes: ClosedRange<Int>) throws(ProviderProblem) -> String {
            guard let text = value[name]?.text, bytes.contains(text.utf8.count) else {
                throw ProviderProblem(
                    .badRequest,
                    "\(name) must be a string of \(bytes.lowerBound) to \(bytes.upperBound) bytes")
            }
            return text
        }

        func optionalText(_ name: String) throws(ProviderProblem) -> String? {
            value[name] == nil ? nil : try text(name, bytes: 0...256)
        }

        func optionalTime(_ name: String) -> WallTime? {
            guard let seconds = value[name]?.integer,
                0...WallTime.rfc3339Range.upperBound.rawValue / 1_000 ~= seconds
            else { return nil }
            return WallTime(seconds * 1_000)
        }

        func amount(_ name: String = "amount", default fallback: Int64? = nil)
            throws(ProviderProblem) -> Int64
        {
            guard let amount = value[name] == nil ? fallback : value[name]?.integer,
                0...amountMax ~= amount
            else {
                throw ProviderProblem(
                    .badRequest, "\(name) must be an integer from 0 to \(amountMax)")
            }
            return amount
        }

        func settledRefunds() throws(ProviderProblem) -> [SettledRefund]? {
            guard let list = value["settled_refunds"] else { return nil }
            let problem = ProviderProblem(
                .badRequest,
                "settled_refunds must list at most \(SettledRefund.countMax) refunds, each with "
                    + "refund_id, refund_reference and amount")
            guard case .array(let refunds) = list, refunds.count <= SettledRefund.countMax else {
                throw problem
            }
            return try refunds.map { refund throws(ProviderProblem) in
                guard let id = refund["refund_id"]?.text,
                    let reference = refund["refund_reference"]?.text,
                    let amount = refund["amount"]?.integer, 0...amountMax ~= amount
                else { throw problem }
                return SettledRefund(id: id, reference: reference, amount: amount)
            }
        }

        /// The description isn't read with `optionalText`, because it may have 300 bytes, like an
        /// event's name.
        func purpose() throws(ProviderProblem) -> PaymentPurpose? {
            guard let description = value["description"]?.text, !description.isEmpty else {
                return nil
            }
            return PaymentPurpose(
                description: description, order: try optionalText("order_id") ?? "",
                event: try optionalText("event_id") ?? "",
                reference: try optionalText("reference") ?? "")
        }

        func receiptAddress() -> String? {
            value["receipt_email"]?.text.flatMap { $0.isEmpty ? nil : $0 }
        }

        func proof() throws(ProviderProblem) -> PaymentProof? {
            guard let payment = try optionalText("proof"), !payment.isEmpty else { return nil }
            return PaymentProof(
                payment: payment, signature: try optionalText("signature") ?? "")
        }
    }
}

extension RequestHead {
    /// Refuses any other method.
    package func require(_ methods: HTTPMethod...) throws(ProviderProblem) {
        guard !methods.contains(method) else { return }
        let names = methods.map(\.name.description).joined(separator: ", ")
        throw ProviderProblem(.methodNotAllowed, "this path supports only \(names)", allow: names)
    }

    /// The query parameter with this name. Nil if there is none.
    package func parameter(_ name: StaticString) throws(ProviderProblem) -> String? {
        do throws(QueryError) {
            return try QueryParameters(query).value(name)
        } catch {
            throw ProviderProblem(.badRequest, "\(error.parameter) \(error.message)")
        }
    }
}
