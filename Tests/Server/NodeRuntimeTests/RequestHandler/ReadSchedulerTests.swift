import NodeCore
import Primitives
import SystemIO
import Testing

@testable import NodeRuntime

@Suite struct ReadSchedulerTests {
    private static func at(_ milliseconds: Int64) -> MonotonicTime {
        .zero + Milliseconds(milliseconds)
    }

    @Test func expensiveReadsGetHalfOfTheThreadAndTheRestAreRefused() {
        var scheduler = ReadScheduler<Int>(limits: [8, 8])
        scheduler.spend(from: Self.at(0), to: Self.at(10), in: 0)
        for number in 0..<300 { _ = scheduler.wait(number, in: 0, at: Self.at(10)) }
        var now = Int64(10)
        var served = [Int]()
        var refused = [Int]()
        while scheduler.waitingCount > 0 {
            let next = scheduler.next(at: Self.at(now))
            #expect(next.begun.count <= 1)
            (served, refused) = (served + next.begun, refused + next.refused)
            let end = now + (next.begun.isEmpty ? 1 : 10)
            if !next.begun.isEmpty {
                scheduler.spend(from: Self.at(now), to: Self.at(end), in: 0)
                scheduler.end(in: 0)
            }
            now = end
        }
        #expect(served == Array(0..<100) && refused == Array(100..<300))
    }

    @Test func aReleaseOvertakesWaitingLargeReads() throws {
        let stage = try HandlerStage(.onTheNodesThread)
        let readers = try (0..<30).map { _ in try WireClient(stage) }
        for reader in readers { try reader.send(["GET /events?limit=100"]) }
        stage.iterate { !stage.node.submitted.isEmpty }
        let buyer = try WireClient(stage)
        try buyer.send(["DELETE /reservations/hold_001g0000000000000000000000006"])
        stage.iterate { stage.node.submitted.contains { $0.operation.priority == .payment } }
        #expect(stage.node.submitted.count <= 9)
        // The core answers none of the reads, so the others time out.
        #expect(readers[29].await(1).map(\.status) == [503])
    }

    /// Sends these requests, and returns when the handler has read them all.
    private func readers(of paths: [String], at stage: HandlerStage) throws -> [WireClient] {
        try paths.map { path in
            let reader = try WireClient(stage)
            try reader.send(["GET /healthz", "GET \(path)"])
            reader.await(1)
            stage.iterate()
            return reader
        }
    }

    @Test func equalListsOfEventsShareTheNextQueryOfTheCore() throws {
        let stage = try HandlerStage(.onTheNodesThread, clock: .manual(ManualClock()))
        let readers = try readers(of: (0..<60).map { "/events?limit=\(1 + $0 % 2)" }, at: stage)
        let page = Answer.events(EventPage(events: [], next: nil))
        for number in 0..<8 { stage.answer(number, page) }
        stage.iterate { stage.node.submitted.count > 8 }
        try #require(stage.node.submitted.count == 10)
        stage.answer(8, page)
        for handler in stage.handlers { handler.abandon() }
        let expected = (0..<60).map { $0 < 8 || $0 % 2 == 0 ? 200 : 503 }
        #expect(readers.compactMap { $0.await(2).last?.status } == expected)
    }

    @Test func aListOfEventsOvertakesWaitingSearches() throws {
        let stage = try HandlerStage(.onTheNodesThread, clock: .manual(ManualClock()))
        _ = try readers(of: (0..<20).map { "/events?q=a\($0)" } + ["/events"], at: stage)
        #expect(stage.node.submitted.count == 9)
    }

    @Test func cheapReadsDoNotWaitBehindExpensiveOnes() {
        var scheduler = ReadScheduler<Int>(limits: [8, 64])
        scheduler.spend(from: Self.at(0), to: Self.at(10), in: 0)
        let begun = [0, 1].map { lane in
            (0..<100).count { _ in scheduler.begin(in: lane, at: Self.at(10)) }
        }
        #expect(begun == [0, 64])
    }
}
