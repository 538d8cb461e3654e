import Foundation
import HoldfastClient
import Testing

private let secret = "whsec_" + String(repeating: "A", count: 32)
private let otherSecret = "whsec_" + String(repeating: "B", count: 32)
private let body = #"{"data":{"cursor":"c","at":"2027-01-15T08:00:00.000Z","type":"new"}}"#
/// Made by the Standard Webhooks library for Python.
private let signature = "v1,NVNKk/uk/CtBjSF2G/7sdKwAakkbbA56aUQh0EM0XqA="

private func verify(
    secret: String = secret, body: String = body, signature: String = signature,
    age: TimeInterval = 0
) throws -> (id: String, change: Change) {
    let headers = [
        "Webhook-Id": "msg_1", "webhook-timestamp": "1800000000", "webhook-signature": signature,
    ]
    return try HoldfastClient.verifyWebhook(
        secret: secret, body: Data(body.utf8), headers: headers,
        now: Date(timeIntervalSince1970: 1_800_000_000 + age))
}

@Test func aWebhookNeedsOneRightSignatureByOneOfTheSecrets() throws {
    #expect(try verify(secret: "\(otherSecret)\r\n\(secret)\n").id == "msg_1")
    #expect(try verify(signature: "v1,other \(signature)", age: 300).change.type == "new")
}

@Test func aForgedOrStaleWebhookIsRejected() {
    #expect(throws: InvalidWebhook.signature) { try verify(secret: otherSecret) }
    #expect(throws: InvalidWebhook.signature) { try verify(body: body + " ") }
    #expect(throws: InvalidWebhook.signature) { try verify(signature: "") }
    #expect(throws: InvalidWebhook.timestamp) { try verify(age: 301) }
    #expect(throws: InvalidWebhook.timestamp) { try verify(age: -301) }
    #expect(throws: InvalidWebhook.secret) { try verify(secret: "whsec_") }
}
