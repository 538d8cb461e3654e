import PaymentProviders
import Testing

@Test(arguments: [
    (#""code":"testmode_charges_only""#, true), (#""param":"currency""#, false),
    (#""message":"Your account cannot currently make live charges.""#, true),
])
func theCheckFindsAnAccountThatIsNotActivated(error: String, isInactive: Bool) throws {
    let problem = try StripePaymentTests.driver().adapter.accountProblem(isRehearsal: false) { _ in
        WebResponse(400, body: Array(#"{"error":{\#(error)}}"#.utf8))
    }
    #expect(problem?.contains("Activate") == (isInactive ? true : nil))
}
