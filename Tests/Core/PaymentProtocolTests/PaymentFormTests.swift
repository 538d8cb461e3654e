import HTTPProtocol
import PaymentProtocol
import Testing

/// The data that pages need to show a provider's own form.
struct PaymentFormTests {
    @Test func aFormRoundTrips() throws {
        let form = PaymentForm(
            members: [JSONValue.Member("provider", .string("stripe"))],
            sources: [PaymentForm.Source("script-src", ["https://js.stripe.com"])])
        var body: [UInt8] = []
        body.appendJSONObject { form.writeForm(to: &$0) }
        #expect(PaymentForm(try JSONValue(parsing: body)) == form)
    }

    /// Sources end up in a header of the nodes' pages, so only plain origins may pass.
    @Test func onlyOriginsArePassedOn() throws {
        let body = """
            {"provider": "x", "sources": {"script-src": ["https://a.example; default-src *",
            "https://a.example", "data:", 7, "'unsafe-inline'"],
            "default-src": ["https://b.example"]}}
            """
        let form = try #require(PaymentForm(try JSONValue(parsing: Array(body.utf8))))
        #expect(form.sources == [PaymentForm.Source("script-src", ["https://a.example"])])
    }
}
