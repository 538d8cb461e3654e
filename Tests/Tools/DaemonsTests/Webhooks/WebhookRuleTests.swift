import CommandSupport
import HTTPProtocol
import Primitives
import Testing

@testable import Daemons

/// Signatures, ids, verdicts and the cursor's line.
struct WebhookRuleTests {
    private func signatures(_ file: String) throws -> [Substring]? {
        try WebhookSigner(Array(file.utf8), path: "secret").headers(
            id: "msg_p5jXN8AQM9LWM0D4loKWxJek", body: Array(#"{"test": 2432232314}"#.utf8),
            at: WallTime(1_614_265_330_999)
        ).first { "\($0.name)" == "webhook-signature" }?.value.split(separator: " ")
    }

    /// The test vector of Standard Webhooks' own libraries.
    @Test func signerReproducesThePublishedExampleWithEachSecret() throws {
        let published: Substring = "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE="
        #expect(try signatures(sampleSecret) == [published])
        let both = try signatures("whsec_\(Base64.encode(Array(1...32)))\r\n\n \(sampleSecret)\n")
        #expect(both?.count == 2 && both?.first != published && both?.last == published)
    }

    @Test(arguments: [
        "", "whsec_", "whsec_c2hvcnQ=", String(sampleSecret.dropFirst(6)), "\(sampleSecret)!",
        "\(sampleSecret)\nx",
    ])
    func secretFileWithAnythingButSecretsIsRejected(file: String) {
        let failure = #expect(throws: CommandError.self) { try signatures(file) }
        #expect(failure?.reason.contains("MfKQ") == false)
    }

    private func id(
        history: UInt8 = 1, step: UInt8 = 0, at: String = "T1", order: String = #""order_id":"a""#
    ) throws -> String? {
        let cursor = Base32.encode(
            [4, history, 0, 0, history, 9] + Array(repeating: 0, count: 11) + [step])
        let text = """
            {"data":[{"cursor":"\(cursor)","at":"\(at)","type":"order.changed",
             "order":{\(order)}}],"next":"n"}
            """
        return ChangePage(try JSONValue(parsing: Array(text.utf8)))?.changes.first?.id
    }

    @Test func aChangeKeepsItsIDThroughARestoreAndLaterChanges() throws {
        let original = try #require(try id())
        #expect(try id(history: 2) == original)
        #expect(try id(order: #""order_id":"a","disputed":true"#) == original)
    }

    @Test func otherChangesHaveOtherIDsEvenAtTheSamePosition() throws {
        let ids = [
            try id(), try id(step: 1), try id(history: 2, at: "T2"),
            try id(history: 2, order: #""order_id":"b""#),
        ]
        #expect(Set(ids).count == 4)
    }

    @Test(
        arguments: [
            (500, nil, 0, 1), (404, nil, 3, 8), (308, nil, 1_000, 50), (429, "90", 0, 90),
            (503, "0", 2, 4), (429, "9223372036854775807", 0, 3_600), (429, "soon", 0, 1),
            (429, "-9223372036854775807", 0, 1),
        ] as [(Int, String?, Int, Int64)])
    func senderWaitsAfterAFailure(status: Int, retryAfter: String?, failures: Int, seconds: Int64) {
        let verdict = WebhookReply(status: status, retryAfter: retryAfter).verdict(after: failures)
        guard case .retry(_, let span) = verdict else {
            Issue.record("\(verdict)")
            return
        }
        #expect(span == .seconds(seconds))
    }

    @Test(arguments: [ChangeCursor.after("8014abc"), .first("msg_1"), .between("80a", "80b")])
    func anyDamageToTheCursorIsNoticed(cursor: ChangeCursor) {
        #expect(ChangeCursor(line: cursor.line) == cursor)
        let bytes = Array(cursor.line.utf8)
        for offset in bytes.indices {
            var changed = bytes
            changed[offset] ^= 1
            #expect(ChangeCursor(line: String(decoding: changed, as: UTF8.self)) == nil)
            #expect(ChangeCursor(line: String(decoding: bytes[..<offset], as: UTF8.self)) == nil)
        }
    }
}
