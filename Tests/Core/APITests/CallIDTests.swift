import HTTPProtocol
import Inventory
import NodeCore
import Testing

@testable import API

/// Which requests the leader takes for attempts of one call.
struct CallIDTests {
    private let path = sampleTarget(of: .refundOrder)

    private func id(_ headers: (String, String)..., body: [UInt8] = []) throws -> CallID? {
        try Client().incoming("POST", path, headers: headers).callID(body: body)
    }

    /// A new leader of the next version must find its predecessor's calls.
    @Test func idOfACallIsUnchanged() throws {
        let call = try Client().incoming("PUT", "/shop", headers: [("Holdfast-Call", "1")])
        let id = CallID(high: 3_262_890_447_147_519_466, low: 17_310_810_815_612_832_891)
        #expect(call.callID(body: [1]) == id)
    }

    @Test func anotherRequestWithTheSameIDIsAnotherCall() throws {
        let call = ("Holdfast-Call", "1")
        let ids = try [
            id(call), id(("Holdfast-Call", "2")), id(call, body: [1]),
            id(call, ("Idempotency-Key", "k")), id(call, ("If-Match", "t")), id(),
        ]
        #expect(Set(ids).count == ids.count)
        #expect(try id(call, ("X-Request-Id", "r")) == ids[0])
    }

    @Test func keysThatAnEdgeMakesUpDoNotSplitACall() throws {
        let ids = try ["a", "b"].map { key in
            let headers = [("Holdfast-Call", "1"), ("Idempotency-Key", key)]
            return try Client().incoming("PATCH", sampleTarget(of: .amendHold), headers: headers)
                .callID(body: [])
        }
        #expect(ids[0] != nil && ids[0] == ids[1])
    }

    /// A caller repeats these with the same id, and would get the remembered answer for a minute.
    @Test(arguments: [WishRefusal.searchRuns, .beyondQuota, .ballotRuns, .closed, .full])
    func refusalIsRememberedUnlessItIsA503Or429(refusal: WishRefusal) throws {
        let refusal = Refusal.feature(.wishes(refusal))
        let incoming = try Client().incoming("POST", sampleTarget(of: .makeWish))
        let status = incoming.problemResponse(incoming.problem(refusal)).status
        let isTemporary = status == .serviceUnavailable || status == .tooManyRequests
        #expect(Answer.outcome(.refused(refusal)).isFinal != isTemporary)
    }
}
