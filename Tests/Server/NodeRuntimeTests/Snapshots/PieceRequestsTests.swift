import Primitives
import Raft
import Testing
import Wire

@testable import NodeRuntime

/// Transfers a snapshot's pieces over a link of given latency and bandwidth, in simulated time.
struct PieceRequestsTests {
    private struct Transfer {
        var took = Milliseconds.zero
        /// How long a heartbeat behind the pieces would have waited: at most, and at the end.
        var longestQueue = Milliseconds.zero
        var lastQueue = Milliseconds.zero
    }

    private func move(
        pieces: Int, roundTrip: Int64, millisecondsPerPiece: Int64
    ) -> Transfer {
        func part(_ number: Int) -> SnapshotPart {
            .file(ShardID(0), snapshot: LogIndex(1), offset: number)
        }
        func time(_ milliseconds: Int64) -> MonotonicTime { .zero + Milliseconds(milliseconds) }
        var requests = PieceRequests()
        var arrivals: [Int64] = []
        var (asked, taken) = (0, 0)
        var now = Int64(0)
        var lineIsFreeAt = Int64(0)
        var transfer = Transfer()
        while taken < pieces {
            if taken < arrivals.count, arrivals[taken] <= now {
                taken += 1
                requests.finishFirst(at: time(now), next: part(taken))
            }
            while asked < pieces, requests.count < requests.countMax {
                requests.add(part(asked), at: time(now))
                let queue = max(0, lineIsFreeAt - now)
                transfer.lastQueue = Milliseconds(queue)
                transfer.longestQueue = max(transfer.longestQueue, transfer.lastQueue)
                lineIsFreeAt = now + queue + millisecondsPerPiece
                arrivals.append(lineIsFreeAt + roundTrip)
                asked += 1
            }
            now = max(now, taken < arrivals.count ? arrivals[taken] : now)
        }
        transfer.took = Milliseconds(now)
        return transfer
    }

    /// One piece per round trip would take 85 s.
    @Test func pieceRequestsFillAHighLatencyLink() {
        let transfer = move(pieces: 400, roundTrip: 200, millisecondsPerPiece: 13)
        #expect(transfer.took < .seconds(8))
        #expect(transfer.lastQueue <= Milliseconds(100))
    }

    /// The members' other messages queue behind the pieces.
    @Test func pieceRequestsKeepASlowLinksQueueShort() {
        let transfer = move(pieces: 100, roundTrip: 20, millisecondsPerPiece: 130)
        #expect(transfer.longestQueue <= Milliseconds(260))
        #expect(transfer.lastQueue <= Milliseconds(130))
    }
}
