import Inventory
import NodeCore
import Testing

@testable import API

private let hold = "/reservations/\(Sample.holdText)"
private let pay = #"{"payment_token":"t"}"#

/// The keys that an operation may go by, the former one first.
private func keys(_ operation: WriteOperation) -> [String] {
    switch operation {
    case .remembered(let former, otherwise: let present): keys(former) + keys(present)
    case .amendHold(let amendment): [amendment.key ?? ""]
    case .purchase(let payment): [payment.key]
    default: []
    }
}

@Test(arguments: [
    (#""k-1""#, [#""k-1""#, "k-1"]), (#""k-1"; v=1"#, [#""k-1"; v=1"#, "k-1"]),
    (#""a\"b""#, [#""a\"b""#, #"a"b"#]), ("k-1", ["k-1"]), (#""k-1"#, [#""k-1"#]),
    (#"k"1""#, [#"k"1""#]), (#""""#, [#""""#]),
])
func quotedIdempotencyKeyIsUnquoted(_ header: String, _ expected: [String]) throws {
    var client = Client()
    let headers = [("Idempotency-Key", header)]
    let amendment = try client.write(
        "PATCH", hold, headers: headers, #"{"extend_seconds":60}"#)
    #expect(keys(amendment) == expected)
    #expect(keys(try client.write("POST", hold + "/commit", headers: headers, pay)) == expected)
}

@Test func quotedHeaderKeyMatchesTheBodysKey() throws {
    var client = Client()
    let headers = [("Idempotency-Key", #""k-1""#)]
    for (key, isSame) in [("k-1", true), (#"\"k-1\""#, true), ("k-2", false)] {
        let body = #"{"payment_token":"t","idempotency_key":"\#(key)"}"#
        let refusal = try client.refusal("POST", hold + "/commit", headers: headers, body)
        #expect((refusal == nil) == isSame, "\(key)")
    }
}
