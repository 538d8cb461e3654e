import PaymentProviders
import Testing

@Test(arguments: [
    (#""code":"testmode_charges_only""#, "Activate"),
    (#""message":"Your account cannot currently make live charges.""#, "Activate"),
    (#""message":"No valid payment method types""#, "refuses to create a payment"),
    (#""code":"account_invalid""#, "account_invalid"), ("<html>", "--provider-url"),
    (#""param":"currency""#, nil), (#""param":"amount""#, nil),
])
func theCheckFindsAnAccountThatCannotTakePayments(error: String, advice: String?) throws {
    let problem = try stripeDriver().adapter.accountProblem(isRehearsal: false) { _ in
        WebResponse(400, body: Array(#"{"error":{\#(error)}}"#.utf8))
    }
    #expect(advice.map { problem?.contains($0) == true } ?? (problem == nil))
}
