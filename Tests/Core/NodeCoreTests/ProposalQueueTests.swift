import Inventory
import NodeCore
import Primitives
import Raft
import Testing

/// Commands on their way into the log, and the clients that wait for them.
@Suite struct ProposalQueueTests {
    private static func waiter(_ number: UInt64) -> Waiter { .client(RequestID(number)) }
    private static func position(_ term: UInt64, _ index: UInt64) -> LogPosition {
        LogPosition(term: Term(term), index: LogIndex(index))
    }
    private static let deadline = MonotonicTime(nanoseconds: 100)

    private static func command(_ number: Int) -> Command {
        .shard(
            ShardID(0),
            .releaseHold(HoldID(group: .first, shard: ShardID(0), bits: UInt128(number))))
    }

    /// A queue with the commands 0..<count, each of 10 bytes.
    private static func queue(_ count: Int) -> ProposalQueue {
        var queue = ProposalQueue()
        for number in 0..<count {
            queue.append(command(number), waiter(UInt64(number)), bytes: 10)
        }
        return queue
    }

    private typealias EntryWaiters = ProposalQueue.EntryWaiters

    @Test func batchTakesTheCommandsThatFitAndAtLeastOne() {
        let queue = Self.queue(5)
        #expect(queue.nextBatch(bytesMax: 1_000).count == 5)
        #expect(queue.nextBatch(bytesMax: 35).count == 3)
        #expect(queue.nextBatch(bytesMax: 30).count == 3)
        #expect(queue.nextBatch(bytesMax: 1).count == 1)
        #expect(ProposalQueue().nextBatch(bytesMax: 10).isEmpty)
    }

    @Test func commandsLeftOverFromABatchGoNext() {
        var queue = Self.queue(5)
        queue.proposed(at: Self.position(1, 7), count: 3)
        #expect(queue.nextBatch(bytesMax: 1_000) == [Self.command(3), Self.command(4)])
        #expect(queue.count == 5)
        #expect(queue.entriesInFlight == 1)
        queue.proposed(at: Self.position(1, 8), count: 2)
        #expect(queue.isEmpty)
        let first = queue.takeWaiters(at: Self.position(1, 7))
        #expect(first == EntryWaiters(committed: [Self.waiter(0), Self.waiter(1), Self.waiter(2)]))
        let second = queue.takeWaiters(at: Self.position(1, 8))
        #expect(second == EntryWaiters(committed: [Self.waiter(3), Self.waiter(4)]))
        #expect(queue.count == 0)
    }

    /// A crowd joins a waiting room. Holds and payments go first, and each entry takes a few joins.
    @Test func waitingRoomJoinsYieldToHoldsAndPayments() {
        var queue = ProposalQueue()
        for number in 0..<200 {
            queue.appendBackground(Self.command(number), Self.waiter(UInt64(number)), bytes: 10)
        }
        #expect(!queue.isEmpty && queue.count == 200)
        queue.append(Self.command(900), Self.waiter(900), bytes: 10)
        queue.takeNextBackground()
        // The entry could not be proposed yet.
        queue.append(Self.command(901), Self.waiter(901), bytes: 10)
        queue.takeNextBackground()
        let first = queue.nextBatch(bytesMax: 10_000)
        #expect(first.count == 34 && first[0] == Self.command(900) && first[1] == Self.command(0))
        #expect(first[33] == Self.command(901))
        queue.proposed(at: Self.position(1, 7), count: 34)
        queue.takeNextBackground()
        #expect(queue.nextBatch(bytesMax: 10_000).count == 128)
        // Every waiter is answered when the leadership ends.
        let answered = queue.endLeadership(waitingUntil: Self.deadline)
        #expect(answered.count == 168)
        #expect(queue.backgroundCount == 0)
    }

    /// A large venue is many entries long.
    @Test func aVenuesPartsGoOneByOneAndOthersOvertakeThem() {
        var queue = ProposalQueue()
        for number in 0..<3 {
            queue.appendImport(Self.command(number), Self.waiter(UInt64(number)), bytes: 30_000)
        }
        #expect(!queue.isEmpty)
        for number in 0..<2 {
            queue.append(Self.command(10 + number), Self.waiter(10), bytes: 10)
            queue.takeNextImports()
            queue.takeNextImports()
            let batch = [Self.command(10 + number), Self.command(number)]
            #expect(queue.nextBatch(bytesMax: 100_000) == batch)
            // The part doesn't fit into the same entry as the other command.
            queue.proposed(at: Self.position(1, UInt64(2 * number + 1)), count: 1)
            queue.takeNextImports()
            #expect(queue.nextBatch(bytesMax: 100_000) == [Self.command(number)])
            queue.proposed(at: Self.position(1, UInt64(2 * number + 2)), count: 1)
            #expect(queue.isEmpty)
            _ = queue.takeWaiters(at: Self.position(1, UInt64(2 * number + 1)))
            #expect(queue.isEmpty)
            _ = queue.takeWaiters(at: Self.position(1, UInt64(2 * number + 2)))
            #expect(!queue.isEmpty)
        }
        #expect(queue.count == 1)
        #expect(queue.endLeadership(waitingUntil: Self.deadline) == [Self.waiter(2)])
        #expect(queue.isEmpty && queue.count == 0)
    }

    @Test func aSmallVenueIsOneEntry() {
        var queue = ProposalQueue()
        for number in 0..<2 {
            queue.appendImport(Self.command(number), Self.waiter(UInt64(number)), bytes: 900)
        }
        queue.takeNextImports()
        #expect(queue.nextBatch(bytesMax: 1_000_000) == [Self.command(0), Self.command(1)])
    }

    @Test func nobodyWaitsForAnEntryOfAnotherNode() {
        var queue = Self.queue(1)
        queue.proposed(at: Self.position(2, 7), count: 1)
        #expect(queue.takeWaiters(at: Self.position(1, 6)) == EntryWaiters())
        #expect(queue.entriesInFlight == 1)
    }

    @Test func afterALeadershipAnEntryIsCommittedOrSuperseded() {
        var queue = Self.queue(4)
        queue.proposed(at: Self.position(2, 7), count: 1)
        queue.proposed(at: Self.position(2, 8), count: 1)
        let never = queue.endLeadership(waitingUntil: Self.deadline)
        #expect(never == [Self.waiter(2), Self.waiter(3)])
        #expect(queue.count == 2)
        #expect(queue.entriesInFlight == 0)
        let first = queue.takeWaiters(at: Self.position(2, 7))
        #expect(first == EntryWaiters(committed: [Self.waiter(0)]))
        let second = queue.takeWaiters(at: Self.position(3, 8))
        #expect(second == EntryWaiters(superseded: [Self.waiter(1)]))
        #expect(queue.count == 0)
    }

    /// A node may lead, lose and lead again, and propose twice for one index.
    @Test func proposalsOfTwoLeadershipsForOneIndexAreDistinguished() {
        for winner in [2, 4] as [UInt64] {
            var queue = Self.queue(1)
            queue.proposed(at: Self.position(2, 7), count: 1)
            _ = queue.endLeadership(waitingUntil: Self.deadline)
            queue.append(Self.command(9), Self.waiter(9), bytes: 10)
            queue.proposed(at: Self.position(4, 7), count: 1)
            _ = queue.endLeadership(waitingUntil: Self.deadline)
            let waiters = queue.takeWaiters(at: Self.position(winner, 7))
            let (own, other) = (Self.waiter(winner == 2 ? 0 : 9), Self.waiter(winner == 2 ? 9 : 0))
            #expect(waiters == EntryWaiters(committed: [own], superseded: [other]))
            #expect(queue.count == 0)
        }
    }

    @Test func aProposalOfThisLeadershipSupersedesAnEarlierOne() {
        var queue = Self.queue(1)
        queue.proposed(at: Self.position(2, 7), count: 1)
        _ = queue.endLeadership(waitingUntil: Self.deadline)
        queue.append(Self.command(9), Self.waiter(9), bytes: 10)
        queue.proposed(at: Self.position(4, 7), count: 1)
        #expect(
            queue.takeWaiters(at: Self.position(4, 7))
                == EntryWaiters(committed: [Self.waiter(9)], superseded: [Self.waiter(0)]))
        #expect(queue.count == 0)
        #expect(queue.entriesInFlight == 0)
    }

    @Test func proposalsOutcomeIsUnknownAfterTheDeadline() {
        var queue = Self.queue(2)
        queue.proposed(at: Self.position(2, 7), count: 2)
        _ = queue.endLeadership(waitingUntil: Self.deadline)
        #expect(queue.expire(at: MonotonicTime(nanoseconds: 99)) == [])
        #expect(queue.expire(at: Self.deadline) == [Self.waiter(0), Self.waiter(1)])
        #expect(queue.takeWaiters(at: Self.position(2, 7)) == EntryWaiters())
        #expect(queue.count == 0)
    }
}
