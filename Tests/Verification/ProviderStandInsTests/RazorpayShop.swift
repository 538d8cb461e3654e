import HTTPProtocol
import PaymentProviders
import Primitives
import ProviderStandIns
import Testing

/// A shop that calls the stand-in for Razorpay.
struct RazorpayShop {
    var razorpay: RazorpayStandIn
    var now = WallTime(1_800_000_000_000)

    init(_ misbehaviour: Misbehaviour = .none) {
        razorpay = RazorpayStandIn(
            key: "rzp_test_1:secret", webhookSecrets: WebhookSecrets("hook"),
            misbehaviour: misbehaviour)
    }

    mutating func call(
        _ method: String, _ target: String, _ body: String = "", refundKey: String? = nil
    ) -> RazorpayReply {
        // `rzp_test_1:secret` in Base64.
        var headers: WebHeaders = ["authorization": "Basic cnpwX3Rlc3RfMTpzZWNyZXQ="]
        headers["x-refund-idempotency"] = refundKey
        let request = WebRequest(method, target, headers: headers, body: Array(body.utf8))
        return RazorpayReply(razorpay.respond(to: request, at: now))
    }

    mutating func order(_ receipt: String = "pay_1", capture: String = "manual") -> String {
        call(
            "POST", "/v1/orders",
            """
            {"amount":450000,"currency":"INR","receipt":"\(receipt)",
             "notes":{"holdfast_attempt":"\(receipt)"},
             "payment":{"capture":"\(capture)","capture_options":
                        {"manual_expiry_period":20,"refund_speed":"normal"}}}
            """)["id"]?.text ?? ""
    }

    /// Acts as the buyer in the provider's window.
    /// - Parameter more: members such as `,"fee":100`.
    mutating func checkout(
        _ order: String, _ outcome: String = "success", _ more: String = ""
    ) -> RazorpayReply {
        let body = Array(#"{"order_id":"\#(order)","outcome":"\#(outcome)"\#(more)}"#.utf8)
        return RazorpayReply(
            razorpay.respond(to: WebRequest("POST", "/checkout", body: body), at: now))
    }

    /// A payment that the buyer has made.
    mutating func authorized(_ receipt: String = "pay_1") -> String {
        let order = order(receipt)
        return checkout(order)["razorpay_payment_id"]?.text ?? ""
    }

    mutating func capture(_ payment: String, amount: Int = 450_000) -> RazorpayReply {
        call(
            "POST", "/v1/payments/\(payment)/capture",
            #"{"amount":\#(amount),"currency":"INR"}"#)
    }

    mutating func refund(
        _ payment: String, _ body: String = "{}", key: String? = nil
    ) -> RazorpayReply {
        call("POST", "/v1/payments/\(payment)/refund", body, refundKey: key)
    }

    mutating func payment(_ id: String) -> RazorpayReply { call("GET", "/v1/payments/\(id)") }

    mutating func takeEvents() -> [String] {
        razorpay.takeWebhooks(at: now).compactMap {
            (try? JSONValue(parsing: $0.body))?["event"]?.text
        }
    }

    mutating func charges() -> JSONValue? {
        RazorpayReply(razorpay.respond(to: WebRequest("GET", "/charges"), at: now)).json
    }

    mutating func pass(_ seconds: Int64) { now = now + .seconds(seconds) }
}

struct RazorpayReply: Hashable {
    let status: Int
    let json: JSONValue?

    init(_ answer: WebResponse) {
        status = answer.status
        json = try? JSONValue(parsing: answer.body)
    }

    subscript(key: String) -> JSONValue? { json?[key] }
    var state: String? { json?["status"]?.text }
    var reason: String? { json?["error"]?["reason"]?.text }
    var field: String? { json?["error"]?["field"]?.text }
}
