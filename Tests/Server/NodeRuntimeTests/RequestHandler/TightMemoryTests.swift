import API
import HTTPConnections
import HTTPProtocol
import NodeCore
import NodeDirectory
import Primitives
import SystemIO
import Testing

@testable import NodeRuntime

@Suite struct TightMemoryTests {
    private static let hall = """
        POST /venues
        {"name": "H", "sections": [{"id": "A", "name": "A", "rows": [{"id": "1", "seats": ["1"]}]}]}
        """

    @Test func aHallKeepsItsMemoryUntilItIsAnswered() throws {
        let hash = Hex.encode(SHA256.digest(Array("boss".utf8)).bytes)
        let keys = #"[{"name": "boss", "sha256": "\#(hash)", "role": "admin"}]"#
        let stage = try HandlerStage(.onTheNodesThread, ["api_keys": keys])
        stage.memory.update(spareBytes: 30 << 20)
        let (first, second) = (try WireClient(stage), try WireClient(stage))
        try first.send([Self.hall], key: "boss", headers: "Idempotency-Key: a\r\n")
        stage.iterate { stage.node.submitted.count == 1 }
        try #require(stage.node.submitted.count == 1)
        try second.send([Self.hall], key: "boss", headers: "Idempotency-Key: b\r\n")
        #expect(second.await(1).first?.body?["code"]?.text == "memory_full")
        stage.answer(0, .unavailable(.overloaded))
        first.await(1)
        stage.iterate { stage.memory.spareBytes == 30 << 20 }
    }

    @Test func buffersAndCachesLeaveMostOfASmallMemoryToTheSale() throws {
        var small = try sampleConfiguration()
        small.fitBuffers(into: 128 << 20)
        let sizes = [
            small.server.outputBytesTotalMax, small.api.followedBytesMax,
            small.api.documentBytesCachedMax, 10 * small.api.seatMapSeatsCachedMax,
            small.core.coldOrders.cachedBytesMax,
        ]
        #expect(sizes.reduce(0, +) < 32 << 20)
    }
}
