import HTTPProtocol
import Primitives
import SystemIO
import TestSupport
import Testing

@testable import holdfast_bench

final class AudienceTests {
    private let loop: EventLoop
    private let node: StubServer
    private var now = MonotonicTime.zero
    private var requests: [Substring?: Int] = [:]

    init() throws {
        loop = try EventLoop(wakeup: Wakeup())
        node = try StubServer(loop: loop) { _ in .silence }
    }

    /// One visitor, who has a map of revision 7 and an answer to their request for a stream.
    private func visitor(stream: StubServer.Answer) -> Audience {
        node.answer = { [unowned self] request in
            requests[request.pathText.split(separator: "/").last, default: 0] += 1
            return request.pathText.hasSuffix("/stream") ? stream : .tagged(#"W/"7-3f2a91c4.b""#)
        }
        let audience = Audience(
            loop: loop, nodes: ClusterNodes([node.address]), event: "evt_1", count: 1,
            streamsMax: 1, connections: 1, now: { [unowned self] in now })
        advance(audience, toSecond: 0)
        advance(audience, toSecond: 1)
        iterate { audience.measure().streams + audience.measure().streamsRefused == 0 }
        return audience
    }

    private func advance(_ audience: Audience, toSecond second: Int64) {
        now = .zero + .seconds(second)
        audience.sendDueRequests()
        iterate { audience.isCalling }
    }

    private func iterate(while condition: () -> Bool) {
        for _ in 0..<2_000 where condition() { loop.iterate(waitingAtMost: Milliseconds(5)) }
    }

    @Test func aVisitorWithoutAStreamPollsAndAsksAgainLater() {
        let audience = visitor(stream: .answer(.serviceUnavailable))
        for second in Int64(2)...29 { advance(audience, toSecond: second) }
        let maps = 1 + 29_000 / Int(Audience.pollEvery.rawValue)
        #expect(requests == ["seatmap": maps, "stream": 1, "evt_1": 1])
        advance(audience, toSecond: 61)
        iterate { audience.measure().streamsRefused < 2 }
        #expect(requests["stream"] == 2)
    }

    @Test func aPolledMapIsAsOldAsTheFirstHoldThatItLacks() {
        let audience = visitor(stream: .answer(.serviceUnavailable))
        for revision in 6...9 {
            audience.history.recordChange(to: revision, at: .zero + .seconds(Int64(revision)))
        }
        advance(audience, toSecond: 20)
        #expect(audience.measure().oldestMap == Nanoseconds(12_000_000_000))
    }

    @Test func aVisitorWithAStreamNeverPollsAndHasItsLastRevision() {
        let audience = visitor(stream: .answer(.ok, body: "id: 8-3f2a91c4\n\nid: 9-3f2a91c4\n\n"))
        audience.history.recordChange(to: 9, at: now)
        audience.history.recordChange(to: 10, at: .zero + .seconds(19))
        advance(audience, toSecond: 20)
        #expect(requests == ["seatmap": 1, "stream": 1])
        #expect(audience.measure().oldestMap == Nanoseconds(1_000_000_000))
    }
}
