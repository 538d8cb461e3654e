package import HTTPProtocol
package import Primitives

/// A webhook that tells a node about a payment, a refund or a dispute. Its body stays the same when
/// it is sent again:
///
///     {"id":"evt_…","type":"payment.succeeded","created":1795342530,
///      "data":{"object":"payment","payment_id":"pi_…","attempt_id":"pay_…",
///              "status":"succeeded","amount":4500,"currency":"EUR","amount_refunded":0}}
///
///     {"id":"evt_…","type":"refund.succeeded","created":1795342530,
///      "data":{"object":"refund","payment_id":"pi_…","attempt_id":"pay_…","status":"succeeded",
///              "amount":4500,"currency":"EUR","refund_id":"re_…","holdfast_refund_id":"ref_…"}}
///
///     {"id":"evt_…","type":"payment.disputed","created":1795342530,
///      "data":{"object":"dispute","dispute_id":"dp_…","payment_id":"pi_…","attempt_id":"pay_…",
///              "status":"open","amount":4500,"currency":"EUR"}}
///
/// A refund that fails after all has `"status":"failed"`. `created` is in seconds since 1970,
/// `amount` in minor units. Nodes ignore `type`, and read `object` and `status`. `payment_id` and
/// `refund_id` are the provider's ids, and `attempt_id` and `holdfast_refund_id` are ours. Note
/// that in a `ProviderRefund`'s own JSON, `refund_id` is ours.
package enum PaymentEvent: Hashable, Sendable {
    case payment(ProviderPayment)
    /// - Parameter of: our id of the payment.
    case refund(ProviderRefund, of: String, currency: String)
    case dispute(ProviderDispute)

    /// The webhook's body.
    package func body(id: String, at now: WallTime) -> [UInt8] {
        var body: [UInt8] = []
        body.appendJSONObject { event in
            event.field("id", id)
            event.field("type", type)
            event.field("created", now.rawValue / 1_000)
            event.object("data") { writePaymentEvent(to: &$0) }
        }
        return body
    }

    private var type: String {
        switch self {
        case .payment(let payment): "payment.\(payment.status.rawValue)"
        case .refund(let refund, _, _): "refund.\(refund.status.rawValue)"
        case .dispute(let dispute):
            dispute.status == .open ? "payment.disputed" : "payment.dispute_closed"
        }
    }

    private func writePaymentEvent(to data: inout JSONObjectWriter) {
        switch self {
        case .payment(let payment):
            data.field("object", "payment")
            payment.writeProviderPayment(to: &data)
        case .refund(let refund, let payment, let currency):
            data.field("object", "refund")
            data.field("payment_id", refund.paymentReference)
            data.field("attempt_id", payment)
            data.field("status", refund.status.rawValue)
            data.field("amount", refund.amount)
            data.field("currency", currency)
            data.field("refund_id", refund.reference)
            data.field("holdfast_refund_id", refund.id)
        case .dispute(let dispute):
            data.field("object", "dispute")
            dispute.writeDispute(to: &data)
        }
    }

    /// Parses a webhook's body. Returns nil if it is malformed, or reports a pending refund. Of a
    /// refund's fields, only its ids, status and amount are required, because an operator may have
    /// typed it.
    package init?(_ body: [UInt8]) {
        var reader = JSONReader(body)
        var found: PaymentEvent?
        do throws(JSONError) {
            try reader.beginObject()
            while try reader.skip(toMember: "data") {
                guard found == nil, let event = try Self(data: &reader) else { return nil }
                found = event
            }
            try reader.finish()
        } catch { return nil }
        guard let found else { return nil }
        self = found
    }

    private init?(data reader: inout JSONReader) throws(JSONError) {
        // Look ahead with a copy of the reader, because `object` may come after other members.
        var ahead = reader
        try ahead.beginObject()
        guard try ahead.skip(toMember: "object") else { return nil }
        switch try ahead.string() {
        case "payment":
            guard let payment = try ProviderPayment(from: &reader) else { return nil }
            self = .payment(payment)
        case "refund":
            let data = try reader.value()
            guard let status = data["status"]?.text.flatMap(ProviderRefund.Status.init(rawValue:)),
                status != .pending, let reference = data["refund_id"]?.text,
                let id = data["holdfast_refund_id"]?.text, let amount = data["amount"]?.integer
            else { return nil }
            let refund = ProviderRefund(
                id: id, reference: reference, paymentReference: data["payment_id"]?.text ?? "",
                amount: amount, status: status)
            self = .refund(
                refund, of: data["attempt_id"]?.text ?? "", currency: data["currency"]?.text ?? "")
        case "dispute":
            guard let dispute = ProviderDispute(try reader.value()) else { return nil }
            self = .dispute(dispute)
        default:
            return nil
        }
    }
}

/// A webhook's signature, in Stripe's format.
///
/// `Stripe-Signature: t=<unix seconds>,v1=<hex>[,v1=<hex>…]`: the HMAC-SHA256 of `<t>.<body>`
/// (docs.stripe.com/webhooks, "Verify webhook signatures manually"). Other schemes in the header
/// are ignored. There are several `v1` while a secret is being changed.
package struct WebhookSignature: Hashable, Sendable {
    /// How far the signer's clock may be from ours, either way.
    private static let tolerance = Milliseconds.seconds(300)

    /// The digits of `t`, as sent.
    package let timestamp: ArraySlice<UInt8>
    package let codes: [[UInt8]]

    /// Signs a body. Sign again for each attempt to send it, because old signatures are refused.
    ///
    /// A secret's file can yield more than one secret, depending on how it is read
    /// (`SavedSecret.readings`). The header gets a code for each, because the receiving node may
    /// use any of them.
    package init(_ body: [UInt8], secret: SavedSecret, at now: WallTime) {
        let timestamp = Array(String(now.rawValue / 1_000).utf8)[...]
        self.timestamp = timestamp
        codes = secret.readings.map { Self.code(body, timestamp, $0) }
    }

    /// Parses the header's value. Returns nil unless it has one time and at least one code.
    package init?(_ header: ArraySlice<UInt8>) {
        var timestamp: ArraySlice<UInt8>?
        var codes: [[UInt8]] = []
        for element in header.split(separator: UInt8(ascii: ",")) {
            let element = element.drop { $0 == UInt8(ascii: " ") }
            if element.starts(with: "t=".utf8) {
                guard timestamp == nil else { return nil }
                timestamp = element.dropFirst(2)
            } else if element.starts(with: "v1=".utf8) {
                if let code = Hex.decode(element.dropFirst(3)) { codes.append(code) }
            }
        }
        guard let timestamp, !codes.isEmpty else { return nil }
        self.timestamp = timestamp
        self.codes = codes
    }

    /// The headers to send with the signed body.
    package var headers: HeaderBlock {
        var headers = HeaderBlock()
        headers.add("Content-Type", "application/json")
        headers.add("Stripe-Signature") { value in
            value += "t=".utf8
            value += timestamp
            for code in codes { value += ",v1=\(Hex.encode(code))".utf8 }
        }
        return headers
    }

    /// Whether the body was signed with the secret recently. The time this takes depends only on
    /// the lengths.
    package func verifies(_ body: [UInt8], secret: [UInt8], at now: WallTime) -> Bool {
        guard let signedAt, signedAt - now <= Self.tolerance, now - signedAt <= Self.tolerance
        else { return false }
        let expected = Self.code(body, timestamp, secret)
        return codes.reduce(false) { constantTimeEqual($1, expected) || $0 }
    }

    private static func code(
        _ body: [UInt8], _ timestamp: ArraySlice<UInt8>, _ secret: [UInt8]
    ) -> [UInt8] {
        HMACSHA256.authenticate(Array(timestamp) + [UInt8(ascii: ".")] + body, key: secret)
    }

    /// The parsed `timestamp`. Nil if it isn't a time, or is after the year 9999.
    private var signedAt: WallTime? {
        guard let seconds = Int64(String(decoding: timestamp, as: UTF8.self)),
            0...WallTime.rfc3339Range.upperBound.rawValue / 1_000 ~= seconds
        else { return nil }
        return WallTime(seconds * 1_000)
    }
}
