import Inventory
import NodeCore
import Primitives
import Raft
import Testing
import Wire

/// Linearizable reads, iteration by iteration.
@Suite struct ReadBatchesTests {
    private static func time(_ milliseconds: UInt64) -> MonotonicTime {
        MonotonicTime(nanoseconds: milliseconds * 1_000_000)
    }
    private static let hold = ReadOperation.hold(HoldID(group: .first, shard: ShardID(0), bits: 1))
    private static let interval = Milliseconds(100)

    private static func read(_ number: UInt64) -> ConfirmedWork { .read(RequestID(number), hold) }

    private static func nextBatch(of queue: inout ReadBatches, at now: UInt64) throws -> ReadID {
        let id = queue.next(at: time(now), every: interval)
        return try #require(id)
    }

    private static func numbers(_ work: [ConfirmedWork]?) -> [UInt64]? {
        work?.map { piece in
            guard case .read(let request, _) = piece else { return 0 }
            return request.rawValue
        }
    }

    @Test func readsOfOneIterationShareAnIndexAndWaitUntilItIsApplied() throws {
        var queue = ReadBatches()
        queue.append(Self.read(1))
        queue.append(Self.read(2))
        let id = try Self.nextBatch(of: &queue, at: 1)
        #expect(queue.next(at: Self.time(1), every: Self.interval) == nil)
        #expect(queue.popReady(appliedThrough: LogIndex(99)) == nil)
        #expect(queue.resolve(ReadOutcome(id: id, index: LogIndex(5))).isEmpty)
        #expect(queue.popReady(appliedThrough: LogIndex(4)) == nil)
        #expect(queue.count == 2)
        #expect(Self.numbers(queue.popReady(appliedThrough: LogIndex(5))) == [1, 2])
        #expect(queue.count == 0)
    }

    @Test func unconfirmedReadIndexReturnsItsReads() throws {
        var queue = ReadBatches()
        queue.append(Self.read(1))
        let id = try Self.nextBatch(of: &queue, at: 1)
        #expect(Self.numbers(queue.resolve(ReadOutcome(id: id, index: nil))) == [1])
        #expect(queue.resolve(ReadOutcome(id: id, index: LogIndex(1))).isEmpty)
        #expect(queue.popReady(appliedThrough: LogIndex(9)) == nil)
        #expect(queue.freshAsOf == nil)
    }

    /// The first request's own answer may come late, or never.
    @Test func readConfirmationCoversEarlierRequests() throws {
        var queue = ReadBatches()
        queue.append(Self.read(1))
        let first = try Self.nextBatch(of: &queue, at: 1)
        queue.append(Self.read(2))
        let second = try Self.nextBatch(of: &queue, at: 2)
        queue.append(Self.read(3))
        let third = try Self.nextBatch(of: &queue, at: 3)
        _ = queue.resolve(ReadOutcome(id: second, index: LogIndex(8)))
        #expect(queue.unanswered == [third])
        #expect(queue.resolve(ReadOutcome(id: first, index: nil)).isEmpty)
        #expect(queue.popReady(appliedThrough: LogIndex(7)) == nil)
        #expect(Self.numbers(queue.popReady(appliedThrough: LogIndex(8))) == [1])
        #expect(Self.numbers(queue.popReady(appliedThrough: LogIndex(8))) == [2])
        #expect(queue.popReady(appliedThrough: LogIndex(99)) == nil)
        #expect(queue.count == 1)
    }

    /// The answer may have been delayed on its way, so its time can't be used.
    @Test func freshnessDatesFromTheRequestNotTheAnswer() throws {
        var queue = ReadBatches()
        let id = try Self.nextBatch(of: &queue, at: 10)
        _ = queue.resolve(ReadOutcome(id: id, index: LogIndex(1)))
        #expect(queue.freshAsOf == nil)
        #expect(queue.popReady(appliedThrough: LogIndex(1))?.isEmpty == true)
        #expect(queue.freshAsOf == Self.time(10))
    }

    /// A later request that is still open says nothing about an earlier request's answer.
    @Test func freshnessDoesNotDateFromALaterOpenRequest() throws {
        var queue = ReadBatches()
        let asked = [10, 300].map { queue.next(at: Self.time($0), every: Self.interval) }
        #expect(asked[1] != nil)
        let first = try #require(asked[0])
        _ = queue.resolve(ReadOutcome(id: first, index: LogIndex(1)))
        _ = queue.popReady(appliedThrough: LogIndex(1))
        #expect(queue.freshAsOf == Self.time(10))
    }

    @Test func withoutReadsFreshnessIsMeasuredNowAndThen() {
        var queue = ReadBatches()
        let times = (0..<50).filter {
            queue.next(at: Self.time(UInt64($0) * 10), every: Self.interval) != nil
        }
        #expect(times == [0, 10, 20, 30, 40])
        queue.measureSoon()
        #expect(queue.next(at: Self.time(491), every: Self.interval) != nil)
    }

    @Test func readsTimeOutWhetherConfirmedOrNot() throws {
        var queue = ReadBatches()
        for number in 1...3 as ClosedRange<UInt64> {
            queue.append(Self.read(number))
            let id = try Self.nextBatch(of: &queue, at: number)
            if number == 1 { _ = queue.resolve(ReadOutcome(id: id, index: LogIndex(9))) }
        }
        #expect(queue.unanswered.count == 2)
        #expect(Set(Self.numbers(queue.expire(askedBefore: Self.time(3))) ?? []) == [1, 2])
        #expect(queue.count == 1)
        #expect(queue.unanswered.count == 1)
    }
}

/// States compared at equal indexes.
@Suite struct StateDigestTests {
    private static func digests(_ peers: Int) -> StateDigests {
        var digests = StateDigests(peers: (2...(peers + 1)).map { NodeID(UInt16($0)) })
        for index in 1...100 as ClosedRange<UInt64> {
            digests.record(LogIndex(index), digest: index * 7)
        }
        return digests
    }
    private static func claim(_ index: UInt64, _ digest: UInt64) -> StateDigest {
        StateDigest(index: LogIndex(index), digest: digest)
    }

    @Test func equalDigestsRaiseNoFinding() {
        var digests = Self.digests(2)
        digests.claim(Self.claim(40, 280), by: NodeID(2))
        digests.claim(Self.claim(100, 700), by: NodeID(3))
        #expect(digests.compare() == .nothing)
    }

    @Test func aMajorityThatDiffersIsADivergence() {
        var digests = Self.digests(2)
        digests.claim(Self.claim(40, 1), by: NodeID(2))
        #expect(digests.compare() == .disputed(LogIndex(40)))
        digests.claim(Self.claim(50, 2), by: NodeID(3))
        #expect(digests.compare() == .diverged(LogIndex(40), own: 280, others: 1))
    }

    @Test func peerThatDiffersFromTheMajorityRaisesNoFinding() {
        var digests = Self.digests(2)
        digests.claim(Self.claim(50, 350), by: NodeID(3))
        digests.claim(Self.claim(40, 1), by: NodeID(2))
        #expect(digests.compare() == .nothing)
        digests.claim(Self.claim(60, 420), by: NodeID(2))
        #expect(digests.compare() == .nothing)
    }

    @Test func twoDifferingDigestsStayDisputedUntilTheyAgree() {
        var digests = Self.digests(1)
        digests.claim(Self.claim(40, 1), by: NodeID(2))
        #expect(digests.compare() == .disputed(LogIndex(40)))
        #expect(digests.compare() == .disputed(LogIndex(40)))
        digests.claim(Self.claim(41, 287), by: NodeID(2))
        #expect(digests.compare() == .nothing)
    }

    @Test func digestClaimWaitsUntilItsIndexIsApplied() {
        var digests = Self.digests(1)
        digests.claim(Self.claim(150, 1), by: NodeID(2))
        // Later claims don't replace it, because they would always be ahead too.
        digests.claim(Self.claim(160, 2), by: NodeID(2))
        #expect(digests.compare() == .nothing)
        for index in 101...155 as ClosedRange<UInt64> {
            digests.record(LogIndex(index), digest: index * 7)
        }
        #expect(digests.compare() == .disputed(LogIndex(150)))
    }

    @Test func claimsForForgottenIndexesAreNotCompared() {
        var digests = Self.digests(1)
        for index in 101...9_000 as ClosedRange<UInt64> {
            digests.record(LogIndex(index), digest: index * 7)
        }
        digests.claim(Self.claim(50, 1), by: NodeID(2))
        digests.claim(Self.claim(0, 1), by: NodeID(2))
        #expect(digests.compare() == .nothing)
        digests.claim(Self.claim(8_999, 1), by: NodeID(2))
        #expect(digests.compare() == .disputed(LogIndex(8_999)))
    }
}
