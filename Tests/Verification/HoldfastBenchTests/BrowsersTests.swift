import HTTPProtocol
import Primitives
import Testing

@testable import holdfast_bench

struct BrowsersTests {
    private let secret = Array("secret".utf8)

    private func holds(run: String = "r") -> HoldWorkload {
        HoldWorkload(
            LoadOptions(), eventIDs: ["evt_1"], run: run,
            browsers: Browsers(secret: secret, run: run, now: WallTime(1_000_000)))
    }

    private func next(
        of load: some Workload, on connection: Int = 0
    ) throws -> (token: Substring, body: JSONValue) {
        var bytes: [UInt8] = []
        _ = load.next(on: connection, to: &bytes)
        let lines = String(decoding: bytes, as: UTF8.self).split(whereSeparator: \.isNewline)
        let prefix = "Authorization: Bearer "
        let body = Array(try #require(lines.last).utf8)
        #expect(lines.contains("Content-Length: \(body.count)"))
        let field = try #require(lines.first { $0.hasPrefix(prefix) })
        return (field.dropFirst(prefix.count), try JSONValue(parsing: body))
    }

    @Test func aBrowsersTokenIsSignedAndNamesAUUID() throws {
        let texts = try next(of: holds()).token.split(separator: ".")
        let parts = texts.compactMap {
            Base64.decode($0.replacing("-", with: "+").replacing("_", with: "/").utf8)
        }
        try #require(parts.count == 3)
        let signed = Array("\(texts[0]).\(texts[1])".utf8)
        #expect(parts[2] == HMACSHA256.authenticate(signed, key: secret))
        #expect(try JSONValue(parsing: parts[0])["kid"]?.text == "bench")
        let claims = try JSONValue(parsing: parts[1])
        #expect(claims["sub"]?.text?.split(separator: "-").map(\.count) == [8, 4, 4, 4, 12])
        #expect(claims["exp"]?.integer == 605_800)
    }

    @Test func everyBrowsersHoldHasItsOwnTokenAndKeyAndAHolder() throws {
        let requests = try [holds(run: "a"), holds(run: "b")].flatMap { load in
            try (0..<50).map { _ in try next(of: load) }
        }
        #expect(Set(requests.map(\.token)).count == 100)
        #expect(Set(requests.map { $0.body["client_reservation_id"]?.text }).count == 100)
        #expect(requests.allSatisfy { $0.body["holder"]?["email"] != nil })
    }

    @Test func aBuyerPaysWithTheTokenOfTheirHold() throws {
        let purchases = PurchaseWorkload(holds())
        let tokens = try (0..<3).map { try next(of: purchases, on: $0).token }
        let answer = Array(#"{"hold_id":"hold_1"}"#.utf8)
        _ = purchases.classify(201, answer.span, on: 1)
        let commit = try next(of: purchases, on: 1)
        #expect(commit.token == tokens[1])
        #expect(commit.body["idempotency_key"]?.text == "pay-hold_1-0")
    }

    @Test func eachCommitButNoHoldNamesANewCall() {
        var bytes: [UInt8] = []
        let load = holds()
        _ = load.next(on: 0, to: &bytes)
        for _ in 1...2 { load.browsers?.appendCommit(of: "hold_1", buyer: 0, to: &bytes) }
        let lines = String(decoding: bytes, as: UTF8.self).split(whereSeparator: \.isNewline)
        let ids = lines.filter { $0.hasPrefix("Holdfast-Call: ") }
        #expect(ids.count == 2 && Set(ids).count == 2)
    }

    @Test func aHoldsAmountIsNotConfusedWithThatOfASeat() {
        let body = Array(
            #"{"hold_id":"hold_1","a":"\"{","amount":90,"seats":[{"amount":45}]}"#.utf8)
        let answer = HoldAnswer(body.span)
        #expect(answer?.id == "hold_1" && answer?.amount == 90)
    }
}
