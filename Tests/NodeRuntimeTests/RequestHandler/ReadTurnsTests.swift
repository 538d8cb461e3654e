import NodeCore
import Primitives
import Testing

@testable import NodeRuntime

@Suite struct ReadTurnsTests {
    private static func at(_ milliseconds: Int64) -> MonotonicTime {
        .zero + Milliseconds(milliseconds)
    }

    @Test func expensiveReadsGetHalfOfTheThreadAndTheRestAreRefused() {
        var turns = ReadTurns<Int>(limits: [8, 8])
        turns.spend(from: Self.at(0), to: Self.at(10), in: 0)
        for number in 0..<300 { _ = turns.wait(number, in: 0, at: Self.at(10)) }
        var (now, served, refused) = (Int64(10), [Int](), [Int]())
        while turns.waitingCount > 0 {
            let next = turns.next(at: Self.at(now))
            #expect(next.begun.count <= 1)
            (served, refused) = (served + next.begun, refused + next.refused)
            let end = now + (next.begun.isEmpty ? 1 : 10)
            if !next.begun.isEmpty {
                turns.spend(from: Self.at(now), to: Self.at(end), in: 0)
                turns.end(in: 0)
            }
            now = end
        }
        #expect(served == Array(0..<100) && refused == Array(100..<300))
    }

    @Test func aReleaseOvertakesWaitingLargeReads() throws {
        let stage = try HandlerStage(.onTheNodesThread)
        let readers = try (0..<30).map { _ in try WireClient(stage) }
        for reader in readers { try reader.send(["GET /events?limit=100"]) }
        stage.turn { !stage.node.submitted.isEmpty }
        let buyer = try WireClient(stage)
        try buyer.send(["DELETE /reservations/hold_001g0000000000000000000000006"])
        stage.turn { stage.node.submitted.contains { $0.operation.precedence == .payment } }
        #expect(stage.node.submitted.count <= 9)
        // The core answers none of the reads, so the others time out.
        #expect(readers[29].await(1).map(\.status) == [503])
    }

    @Test func cheapReadsDoNotWaitBehindExpensiveOnes() {
        var turns = ReadTurns<Int>(limits: [8, 64])
        turns.spend(from: Self.at(0), to: Self.at(10), in: 0)
        let begun = [0, 1].map { lane in
            (0..<100).count { _ in turns.begin(in: lane, at: Self.at(10)) }
        }
        #expect(begun == [0, 64])
    }
}
