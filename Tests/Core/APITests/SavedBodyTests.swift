import NodeCore
import Testing

@testable import API

private let holds = "/events/\(Sample.eventText)/reservations"
private let body = #"{"client_reservation_id":"k","user_id":"Zoë","seat_ids":["P-A-1"]}"#

@Test func bodyInUTF16IsRefusedWithTheCause() throws {
    var client = Client()
    let (_, decision) = try client.decode(
        "POST", holds, body: body.utf16.flatMap { [UInt8($0), 0] })
    guard case .respond = decision else {
        Issue.record("\(decision)")
        return
    }
    let refusal = try #require(try client.refusal("POST", holds, "{\0}\0"))
    #expect(refusal.body.contains("is not text in UTF-8"))
}

@Test func bodyMayBeginWithAByteOrderMark() throws {
    let bytes = Array("\u{FEFF}\(body)".utf8)
    var client = Client()
    let (_, decision) = try client.decode("POST", holds, body: bytes)
    guard case .submit(.write(.hold(let hold))) = decision else {
        Issue.record("\(decision)")
        return
    }
    #expect(hold.user == "Zoë")
    #expect(hold.seats == ["P-A-1"])
}

@Test(arguments: [
    ("{\u{201C}user_id\u{201D}: 1}", "U+201C LEFT DOUBLE QUOTATION MARK"),
    ("{\"user_id\":\u{A0}1}", "U+00A0 NO-BREAK SPACE"),
    ("{\n  \"user_id\u{201D}: \"u\"}", "line 2, column 11: U+201D RIGHT DOUBLE QUOTATION MARK"),
    ("{\"user_id\": \"u\u{201D}}", "line 1, column 15: U+201D RIGHT DOUBLE QUOTATION MARK"),
    ("{\"say \u{201C}hi\u{201D}, u\": 1 \u{2013}2}", "line 1, column 19: is malformed"),
    ("{\"a\": \u{2212}1}", "U+2212 MINUS SIGN"), ("{\"a\": \"\u{9}\"}", "U+0009 TAB"),
])
func anOffendingCharacterIsNamed(_ body: String, _ message: String) throws {
    var client = Client()
    let refusal = try #require(try client.refusal("POST", holds, body))
    #expect(refusal.status == 400)
    #expect(refusal.code == "malformed_request")
    #expect(refusal.body.contains(message), "\(refusal.body)")
}

@Test func compressedBodyIsRefused() throws {
    var client = Client()
    for coding in ["gzip", "br", "deflate, gzip"] {
        let refusal = try #require(
            try client.refusal("POST", holds, headers: [("Content-Encoding", coding)], body))
        #expect(refusal.status == 415)
        #expect(refusal["accept-encoding"] == "identity")
        #expect(refusal.body.contains(coding))
    }
    for plain in ["identity", "", "UTF-8"] {
        #expect(
            try client.refusal("POST", holds, headers: [("Content-Encoding", plain)], body) == nil)
    }
    #expect(try client.refusal("GET", "/events", headers: [("Content-Encoding", "gzip")]) == nil)
}
