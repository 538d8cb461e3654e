import PaymentProviders
import StripeDescription
import Testing

/// Stripe's API description validates requests as Stripe would.
struct DescriptionTests {
    private let description: StripeDescription
    init() throws { description = try StripeDescription.ofTheTests() }

    private func findings(_ method: String, _ target: String, _ body: String = "") -> [String] {
        description.findings(
            in: WebRequest(
                method, target, headers: ["content-type": "application/x-www-form-urlencoded"],
                body: Array(body.utf8)))
    }

    @Test(arguments: [
        "amount=4500&currency=eur",
        "amount=4500&currency=eur&payment_method_types[]=card&metadata[a]=b",
        "amount=4500&currency=eur&payment_method_types[0]=card&confirm=true",
        "amount=4500&currency=eur&automatic_payment_methods[enabled]=true",
    ])
    func requestsThatStripeAcceptsPass(body: String) {
        #expect(findings("POST", "/v1/payment_intents", body) == [])
    }

    @Test(arguments: [
        ("amount=10.99&currency=eur", "amount is no integer"),
        ("amount=1099", "currency is missing"),
        ("amount=1099&currency=EUR", "currency is no currency in lower case"),
        ("amount=1099&currency=eur&colour=red", "colour is unknown"),
        (
            "amount=1099&currency=eur&automatic_payment_methods[on]=true",
            "automatic_payment_methods[enabled] is missing"
        ),
        ("amount=1099&currency=eur&confirm=yes", "confirm is neither true nor false"),
        ("amount=1099&currency=eur&payment_method_types=card", "payment_method_types is no array"),
        ("amount=1099&currency=eur&metadata[a=b", "metadata[a has brackets that don't match"),
    ])
    func requestsThatStripeRefusesAreFlagged(body: String, finding: String) {
        #expect(findings("POST", "/v1/payment_intents", body).first == finding)
    }

    @Test func aReasonMustBeOneOfStripes() {
        let path = "/v1/payment_intents/pi_1/cancel"
        #expect(findings("POST", path, "cancellation_reason=abandoned") == [])
        #expect(
            findings("POST", path, "cancellation_reason=expired") == [
                "cancellation_reason is expired, which is none of the choices"
            ])
    }

    @Test func queriesAreValidatedToo() {
        #expect(findings("GET", "/v1/events?types[]=a&created[gte]=5&delivery_success=false") == [])
        #expect(findings("GET", "/v1/events?since=5") == ["since is unknown"])
        #expect(findings("GET", "/v1/payment_intents/search") == ["query is missing"])
        #expect(findings("GET", "/v1/payment_intents?limit=many") == ["limit is no integer"])
    }

    @Test func undescribedCallsAreFlagged() {
        #expect(findings("DELETE", "/v1/refunds/re_1") == ["there is no DELETE /v1/refunds/re_1"])
        #expect(findings("GET", "/v1/payment_intents/pi_1?limit=1") == ["limit is unknown"])
        #expect(findings("POST", "/v1/payment_methods", "type=card&card[token]=tok_visa") == [])
    }

    @Test func aJSONBodyIsFlagged() {
        let request = WebRequest(
            "POST", "/v1/refunds", headers: ["content-type": "application/json"],
            body: Array("{}".utf8))
        #expect(description.findings(in: request).first == "content-type is application/json")
    }
}
