import Inventory
import Primitives
import Testing

@testable import NodeRuntime

@Suite struct StreamBudgetTests {
    private let budget = StreamBudget(bytesPerSecond: 20_000_000)

    private func event(_ number: Int) -> EventID {
        EventID(group: .first, shard: ShardID(1), bits: UInt128(number))
    }

    private func at(_ milliseconds: Int) -> MonotonicTime {
        .zero + Milliseconds(Int64(milliseconds))
    }

    private func round(of number: Int, bytes: Int, streams: Int, at time: Int) -> Int? {
        budget.demand(bytes, times: streams, for: event(number), at: at(time))
        return budget.grant(bytes, times: streams, for: event(number), at: at(time))
    }

    @Test func snapshotsAndChangesTogetherStayWithinTheStreamBudget() {
        var sent = 0
        for time in 0..<1_000 {
            for _ in 0..<10 where budget.hasSpaceForStream(at: at(time)) {
                budget.spend(60_000, at: at(time))
                sent += 60_000
            }
            sent += 9_000 * (round(of: 1, bytes: 9_000, streams: 2, at: time) ?? 0)
        }
        #expect((20_000_000...25_000_000).contains(sent))
    }

    @Test(arguments: [1, 20])
    func hotEventsLoseTheirStreamsAndNeverDelayAQuietOne(hotCount: Int) {
        var streams = Array(repeating: 1_500 / hotCount, count: hotCount)
        for time in stride(from: 0, to: 5_000, by: 150) {
            for hot in streams.indices
            where round(of: hot, bytes: 9_000, streams: streams[hot], at: time) == nil {
                streams[hot] = 0
            }
            #expect(round(of: 99, bytes: 80, streams: 1_500, at: time) == 1_500)
        }
        #expect(streams.allSatisfy { $0 == 0 })
        #expect(budget.isHot(event(0), at: at(6_000)))
        #expect(!budget.isHot(event(99), at: at(6_000)))
        #expect(!budget.isHot(event(0), at: at(40_000)))
    }

    @Test func oneLargeChangeDoesNotMakeAnEventHot() {
        _ = round(of: 1, bytes: 20_000, streams: 1_200, at: 0)
        for time in stride(from: 1_000, to: 5_000, by: 500) {
            #expect(round(of: 1, bytes: 80, streams: 1_200, at: time) == 1_200)
        }
    }

    @Test func aBusyEventWithFewListenersKeepsItsStreams() {
        for time in stride(from: 0, to: 60_000, by: 150) {
            #expect(round(of: 1, bytes: 9_000, streams: 20, at: time) == 20)
        }
    }
}
