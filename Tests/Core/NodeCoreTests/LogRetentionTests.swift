import NodeCore
import Primitives
import Testing

/// When entries may be removed from the front of the log.
struct LogRetentionTests {
    private func time(_ seconds: UInt64) -> MonotonicTime {
        MonotonicTime(nanoseconds: seconds * 1_000_000_000)
    }

    /// One entry a second.
    private func retention(after seconds: UInt64) -> LogRetention {
        var retention = LogRetention(keepingFor: .seconds(100))
        for second in 0...seconds { retention.record(LogIndex(second), at: time(second)) }
        return retention
    }

    @Test func storedEntriesMayBeCompactedAndOldOnesShouldBe() throws {
        var retention = retention(after: 250)
        let compaction = retention.compaction(
            safeThrough: LogIndex(200), snapshot: nil, at: time(250))
        #expect(compaction?.safeIndex == LogIndex(200))
        // A hundred seconds ago, to within a sixteenth of that.
        #expect((LogIndex(143)...LogIndex(150)).contains(try #require(compaction).targetIndex))
    }

    @Test func entriesThatAShardNeedsAreKept() throws {
        var retention = retention(after: 250)
        let compaction = retention.compaction(
            safeThrough: LogIndex(20), snapshot: nil, at: time(250))
        #expect(compaction == LogCompaction(safeIndex: LogIndex(20), targetIndex: LogIndex(20)))
        let again = retention.compaction(safeThrough: LogIndex(20), snapshot: nil, at: time(251))
        #expect(again == nil)
    }

    /// A node that receives a snapshot continues from its index.
    @Test func entriesAfterASnapshotInTransferAreKept() throws {
        var retention = retention(after: 250)
        let compaction = retention.compaction(
            safeThrough: LogIndex(200), snapshot: LogIndex(120), at: time(250))
        #expect(compaction == LogCompaction(safeIndex: LogIndex(120), targetIndex: LogIndex(120)))
        let rest = retention.compaction(safeThrough: LogIndex(200), snapshot: nil, at: time(251))
        #expect(rest?.safeIndex == LogIndex(200))
    }

    @Test func recentEntriesAreKeptWhileThereIsSpace() throws {
        var retention = retention(after: 50)
        let compaction = retention.compaction(
            safeThrough: LogIndex(40), snapshot: nil, at: time(50))
        #expect(compaction == LogCompaction(safeIndex: LogIndex(40), targetIndex: .zero))
    }
}
