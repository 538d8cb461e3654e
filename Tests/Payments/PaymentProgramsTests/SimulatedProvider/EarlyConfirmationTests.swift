import HTTPProtocol
import Primitives
import TestSupport
import Testing

/// A node may let the provider confirm a payment in the call that creates it.
struct EarlyConfirmationTests {
    @Test(arguments: [
        ("tok_visa", "succeeded", 1), ("tok_declined", "declined", 0),
        ("tok_3ds", "requires_action", 0), ("tok_slow_0", "succeeded", 1), ("tok_unknown", nil, 1),
    ])
    func aCreateThatMayConfirmIsAnsweredLikeAConfirm(
        token: String, status: String?, charges: Int
    ) throws {
        let directory = try TemporaryDirectory()
        let provider = try ProviderFixture(in: directory)
        var headers = HeaderBlock()
        headers.add("Holdfast-Confirm", fixed: "pay_1:confirm:1")
        let body = #"{"attempt_id":"pay_1","amount":700,"currency":"EUR","token":"\#(token)"}"#
        var replies: [Reply] = []
        for count in 1...2 {
            try provider.send(.post, "/v1/payments", body, headers: headers) { replies.append($0) }
            try provider.iterate { replies.count == count }
        }
        #expect(replies[0]["status"]?.text == status)
        #expect(try provider.charges().count == charges)
    }
}
